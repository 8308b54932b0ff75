#include "lib/deploy/look.hpp"

#include "lib/deploy/corosync_settings.hpp"
#include "lib/deploy/host_probe.hpp"
#include "lib/deploy/running_mirrors.hpp"
#include "lib/deploy/xen_host.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/deploy/generations.hpp>
#include <twinsite/deploy/new_host.hpp>
#include <twinsite/deploy/node_files.hpp>

#include <fcntl.h>
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <nlohmann/json.hpp>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds timeout{10000};
/// TCP sends its first packet three times in this period.
constexpr Milliseconds port_timeout{4000};

struct Installed {
    const char* name;
    std::vector<std::string> argv;
};
/// Of several with one name, the first that is installed counts.
const std::array<Installed, 7> programs{{{"Pacemaker", {"pacemakerd", "--version"}},
                                         {"Pacemaker Remote", {"pacemaker-remoted", "--version"}},
                                         {"Corosync", {"corosync", "-v"}},
                                         {"DRBD", {"modinfo", "-F", "version", "drbd"}},
                                         {"libvirt", {"libvirtd", "--version"}},
                                         {"libvirt", {"virtqemud", "--version"}},
                                         {"libvirt", {"virtxend", "--version"}}}};

/// The first word that looks like a version: "3.1.7" of "version '3.1.7'".
std::string version_in(std::string_view text) {
    for (const std::string& word : split(text, " \t\r\n'\",()")) {
        if (word.front() >= '0' && word.front() <= '9' && word.find('.') != std::string::npos) {
            return printable(word, 24);
        }
    }
    return {};
}

/// VALUE of the line `KEY=VALUE` or `KEY: VALUE` of a file.
std::string value_in(const char* file, std::string_view key) {
    const auto text = read_file(file);
    for (const std::string_view line : text ? lines(*text) : std::vector<std::string_view>()) {
        if (line.starts_with(key)) {
            return std::string(trim(line.substr(key.size())));
        }
    }
    return {};
}

void compare_files(const std::vector<NodeFile>& files, NodeReport& report) {
    for (const NodeFile& file : files) {
        const auto there = read_file(path_on_this_host(file.path), largest_node_file);
        if (!there || *there != file.content) {
            report.differing.push_back(file.path);
        }
        struct stat status {};
        if (there && file.origin == Origin::copied && ::stat(file.path.c_str(), &status) == 0) {
            report.files[file.path] = {content_digest(*there),
                                       status.st_mtim.tv_sec * 1000 +
                                           status.st_mtim.tv_nsec / 1'000'000};
        }
    }
    if (std::ranges::count(files, Origin::copied, &NodeFile::origin) > 0) {
        const auto record = read_file(generations_file, largest_node_file);
        const bool missing = !record && record.error().kind == ErrorKind::not_found;
        report.generations = record.value_or(missing ? "" : "unreadable");
    }
}

/// The network card over which ADDRESS is reached; "" when there is no way.
std::string card_towards(const std::string& address, process::CommandRunner& runner,
                         const Clock& clock) {
    const auto route = runner.run_ok(
        {.argv = {"ip", "-o", "route", "get", address}, .input = {}, .environment = {}},
        Deadline::after(clock, timeout));
    const auto words = route ? split(*route) : std::vector<std::string>();
    const auto dev = std::find(words.begin(), words.end(), "dev");
    return dev == words.end() || dev + 1 == words.end() ? std::string() : *(dev + 1);
}

Status ping(const std::string& address, std::int64_t size, process::CommandRunner& runner,
            const Clock& clock, const char* count = "2") {
    return runner
        .run_ok({.argv = {"ping", "-n", "-q", "-c", count, "-i", "0.2", "-W", "1", "-M", "do", "-s",
                          std::to_string(size), address},
                 .input = {},
                 .environment = {}},
                Deadline::after(clock, timeout))
        .map([](const std::string&) {});
}

bool has_pacemaker_remote(process::CommandRunner& runner, const Clock& clock) {
    return runner
        .run_ok({{"pacemaker-remoted", "--version"}, {}, {}}, Deadline::after(clock, timeout))
        .has_value();
}

void look_at_cluster(NodeReport& report, process::CommandRunner& runner, const Clock& clock) {
    judge_cluster(
        report,
        runner.run(
            {.argv = {"corosync-cmapctl", "totem.", "nodelist."}, .input = {}, .environment = {}},
            Deadline::after(clock, timeout)),
        read_file(corosync_file), read_file(fmt::format("{}/cib.xml", cib_folder)));
    if (!report.cluster_runs && !report.sample_cluster &&
        (report.versions.empty() ? has_pacemaker_remote(runner, clock)
                                 : report.versions.contains("Pacemaker Remote"))) {
        // Pacemaker's tools work there only through a member's connection.
        const auto name =
            runner.run_ok({{"crm_attribute", "--name=cluster-name", "--query", "--quiet"}, {}, {}},
                          Deadline::after(clock, timeout));
        report.connected = name.has_value();
        report.cluster = name ? printable(trim(*name), 255) : report.cluster;
    }
    std::error_code error;
    report.qdevice_certificates =
        std::filesystem::exists(fmt::format("{}/cert9.db", qdevice_folder), error);
}

std::string try_hypervisors(const std::vector<std::string>& uris, process::CommandRunner& runner,
                            const Clock& clock) {
    for (const std::string& uri : uris) {
        // no_tty: the daemon has no terminal on which ssh could ask, and no agent with keys.
        const auto said = runner.run({.argv = {"virsh", "--connect", uri + "?no_tty=1", "hostname"},
                                      .input = {},
                                      .environment = {{"SSH_AUTH_SOCK", ""}}},
                                     Deadline::after(clock, 3 * timeout));
        if (!said || !said->ok()) {
            return fmt::format("{}: {}", uri,
                               printable(said ? said->error_text() : said.error().message, 200));
        }
    }
    return {};
}

constexpr Milliseconds storage_timeout{15000};
constexpr off_t mib = 1024L * 1024L;
/// A disk that was used before has something in some of these.
constexpr off_t samples = 256;

struct Content {
    std::int64_t size_mib = 0;
    bool blank = false;
};

Result<Content> read_samples(const std::string& device) {
    const FileDescriptor disk(::open(device.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    struct stat file {};
    if (!disk.valid() || ::fstat(disk.get(), &file) != 0) {
        return fail(error_from_errno(errno, device));
    }
    if (!S_ISBLK(file.st_mode)) {
        return fail(ErrorKind::conflict, device + " is not a block device");
    }
    // DRBD's writes bypass this page cache, which wipefs and blkid also read.
    if (const int error = ::posix_fadvise(disk.get(), 0, 0, POSIX_FADV_DONTNEED); error != 0) {
        return fail(error_from_errno(error, device));
    }
    const off_t size = ::lseek(disk.get(), 0, SEEK_END);
    // DRBD's metadata come last: a bit for every 4 KiB, the activity log, and a block.
    const off_t data = std::max<off_t>(0, size - size / 32768 - mib / 8);
    std::array<char, 4096> block{};
    bool blank = true;
    for (off_t i = 0; i <= samples && blank; ++i) {
        const off_t length = std::ssize(block);
        const off_t at = std::max<off_t>(0, std::min(data / samples * i, data - length));
        const ssize_t got = ::pread(disk.get(), block.data(), block.size(), at / length * length);
        if (got < 0) {
            return fail(error_from_errno(errno, device));
        }
        blank =
            std::all_of(block.begin(), block.begin() + got, [](char each) { return each == 0; });
    }
    return Content{.size_mib = size / mib, .blank = blank};
}

/// What libblkid recognises.
Result<std::vector<std::string>> signatures(const std::string& device,
                                            process::CommandRunner& runner, const Clock& clock) {
    const std::string text = TRY(runner.run_ok(
        {.argv = {"wipefs", "--json", "--no-act", device}, .input = {}, .environment = {}},
        Deadline::after(clock, storage_timeout)));
    std::vector<std::string> types;
    const auto json = try_parse_json<nlohmann::json>(text);
    const auto list = json.is_object() ? json.find("signatures") : json.end();
    if (!json.is_object() || list == json.end() || !list->is_array()) {
        return fail(ErrorKind::protocol, "cannot parse the output of wipefs for " + device);
    }
    for (const auto& each : *list) {
        const auto type = each.is_object() ? each.find("type") : each.end();
        types.push_back(each.is_object() && type != each.end() && type->is_string()
                            ? printable(type->get<std::string>())
                            : "something");
    }
    return types;
}

/// The second where /etc/drbd.d is empty.
bool says_not_configured(const std::string& text) {
    return text.find("not defined in your config") != std::string::npos ||
           text.find("no resources defined") != std::string::npos;
}

/// 8.4 says it of each volume, a line each: "Primary/Secondary".
Promoted promotion_of(const std::string& name, process::CommandRunner& runner, const Clock& clock) {
    const auto said =
        runner.run({.argv = drbdadm::command({"role", name}), .input = {}, .environment = {}},
                   Deadline::after(clock, storage_timeout));
    const auto roles = said && said->ok() ? lines(said->out) : std::vector<std::string_view>();
    const auto primary = std::count_if(roles.begin(), roles.end(), [](std::string_view role) {
        return role.starts_with("Primary");
    });
    return primary == 0                   ? Promoted::no
           : primary == std::ssize(roles) ? Promoted::yes
                                          : Promoted::partly;
}

void look_at_storage(const Questions& questions, NodeReport& report, process::CommandRunner& runner,
                     Clock& clock) {
    std::vector<mirror::KernelVolume> running;
    if (!questions.mirrors.empty()) {
        running = mirror::kernel_volumes(Deadline::after(SystemClock(), timeout)).value_or(running);
    }
    for (const std::string& disk : questions.disks) {
        const auto known = attached_disk(running, disk);
        report.disks.push_back(known ? *known : look_at_disk(disk, runner, clock));
    }
    for (const std::string& name : questions.mirrors) {
        std::error_code absent;
        const auto known = std::filesystem::exists(fmt::format("/etc/drbd.d/{}.res", name), absent)
                               ? running_mirror(running, name)
                               : std::nullopt;
        report.mirrors.push_back(known ? *known : look_at_mirror(name, runner, clock));
    }
}

} // namespace

bool is_undeployed(const std::filesystem::path& root) {
    const auto file = read_file(root.string() + corosync_file);
    if (!file) {
        return file.error().kind == ErrorKind::not_found;
    }
    return is_unused_sample(settings_in(*file), read_file(root.string() + cib_folder + "/cib.xml"));
}

void judge_cluster(NodeReport& report, const Result<process::Output>& in_force,
                   const Result<std::string>& file, const Result<std::string>& cib) {
    const bool runs = in_force && in_force->ok();
    // What the library says when nobody listens on Corosync's socket.
    const bool stopped = in_force ? in_force->err.find("CS_ERR_LIBRARY") != std::string::npos
                                  : in_force.error().kind == ErrorKind::not_installed;
    if (!runs && !stopped) {
        report.cluster_error =
            "Corosync does not answer: " +
            printable(in_force ? in_force->error_text() : in_force.error().message, 200);
        return;
    }
    if (!runs && !file && file.error().kind != ErrorKind::not_found) {
        report.cluster_error = printable(file.error().message, 200);
        return;
    }
    const Settings settings =
        runs ? settings_in_force(in_force->out) : settings_in(file.value_or(""));
    report.sample_cluster = is_unused_sample(settings, cib);
    if (report.sample_cluster) {
        return;
    }
    report.cluster_runs = runs;
    report.cluster = printable(cluster_name(settings), 255);
    if (report.cluster.empty() && (runs || !settings.empty())) {
        report.cluster_error = fmt::format("{} has no cluster_name", corosync_file);
    }
}

ReachReport look_for(const std::string& address, process::CommandRunner& runner, Clock& clock) {
    constexpr std::int64_t smallest = 56;
    constexpr std::int64_t usual_mtu = 1500;
    const std::int64_t headers = address.find(':') == std::string::npos ? 28 : 48;
    const std::string card = card_towards(address, runner, clock);
    if (card.empty()) {
        return {.address = address, .error = "there is no route to this address"};
    }
    const auto text = read_file(fmt::format("/sys/class/net/{}/mtu", card));
    const std::int64_t mtu =
        text ? parse_integer(trim(*text), 68, 65536).value_or(usual_mtu) : usual_mtu;
    auto whole = ping(address, mtu - headers, runner, clock, "1");
    if (!whole) {
        whole = ping(address, mtu - headers, runner, clock);
    }
    if (whole) {
        return {.address = address, .error = {}};
    }
    if (whole.error().kind == ErrorKind::not_installed) {
        return {.address = address, .error = "not tested: ping is missing (package iputils-ping)"};
    }
    return {.address = address,
            .error = ping(address, smallest, runner, clock)
                         ? fmt::format("packets of {} bytes, the MTU of {}, are dropped: use the "
                                       "same MTU on both nodes and all switches between them",
                                       mtu, card)
                         : fmt::format("unreachable through {}", card)};
}

std::map<std::string, std::string> look_for_programs(process::CommandRunner& runner, Clock& clock) {
    std::map<std::string, std::string> versions;
    for (const Installed& program : programs) {
        if (versions.contains(program.name)) {
            continue;
        }
        if (const auto said =
                runner.run_ok({program.argv, {}, {}}, Deadline::after(clock, storage_timeout))) {
            versions[program.name] = version_in(*said);
        }
    }
    if (const auto loaded = read_file("/sys/module/drbd/version");
        loaded && versions.contains("DRBD")) {
        versions["loaded DRBD"] = version_in(*loaded);
    }
    constexpr std::string_view key = "DRBDADM_VERSION=";
    const auto tools = runner.run({drbdadm::command({"--version"}), {}, {}},
                                  Deadline::after(clock, storage_timeout));
    if (const auto at = tools ? tools->out.find(key) : std::string::npos; at != std::string::npos) {
        versions["drbd-utils"] = version_in(tools->out.substr(at + key.size()));
    } else if (!tools && tools.error().kind == ErrorKind::not_installed) {
        versions["drbd-utils"] = "";
    }
    if (const auto qemu = run_emulator({"--version"}, runner, clock); qemu && qemu->ok()) {
        versions["QEMU"] = version_in(qemu->out);
    }
    return versions;
}

std::string path_on_this_host(const std::string& path, const std::string& root) {
    const std::string other = "/etc/sysconfig/sbd";
    std::error_code absent;
    return path == sbd_file && std::filesystem::exists(root + other, absent) ? other : path;
}

NodeReport look(const Questions& questions, process::CommandRunner& runner, Clock& clock) {
    NodeReport report;
    compare_files(questions.files, report);
    report.ports = probe_ports(questions.ports, Deadline::after(SystemClock(), port_timeout));
    if (questions.only_files) {
        return report;
    }
    utsname system{};
    report.name = ::uname(&system) == 0 ? system.nodename : "";
    const auto said = split(value_in("/etc/os-release", "PRETTY_NAME="), "\"");
    report.system = said.empty() ? "an unknown system" : printable(said.front());
    if (questions.versions) {
        report.versions = look_for_programs(runner, clock);
    }
    const auto memory =
        parse_integer(split(value_in("/proc/meminfo", "MemTotal:") + " 0").front(), 0, INT64_MAX);
    report.memory_mib = memory.value_or(0) / 1024;
    std::error_code error;
    report.watchdog = !questions.watchdog.empty() &&
                      std::filesystem::is_character_file(questions.watchdog, error);
    look_at_cluster(report, runner, clock);
    look_at_storage(questions, report, runner, clock);
    for (const std::string& address : questions.addresses) {
        report.reach.push_back(look_for(address, runner, clock));
    }
    report.migration_error = try_hypervisors(questions.hypervisors, runner, clock);
    if (questions.inventory) {
        report.inventory = take_inventory(questions.pools, runner, clock);
    }
    if (questions.versions) {
        probe_xen(report, runner, clock);
    }
    if (questions.libvirt) {
        report.libvirt = probe_libvirt(runner, clock);
    }
    // Last: whoever asked compares it with the time at which the answer came.
    const auto now = std::chrono::system_clock::now();
    report.time_ms = std::chrono::duration_cast<Milliseconds>(now.time_since_epoch()).count();
    report.zone =
        fmt::format("{:%Z %z}", fmt::localtime(std::chrono::system_clock::to_time_t(now)));
    return report;
}

DiskReport look_at_disk(const std::string& device, process::CommandRunner& runner, Clock& clock) {
    DiskReport report{.device = device};
    const auto content =
        bounded<Content>(clock, Deadline::after(clock, storage_timeout), device,
                         [device]() -> Result<Content> { return read_samples(device); });
    const auto holds = content ? signatures(device, runner, clock) : fail(content.error());
    if (!holds) {
        report.missing = !content && content.error().kind == ErrorKind::not_found;
        report.error = holds.error().message;
        return report;
    }
    report.size_mib = content->size_mib;
    report.blank = content->blank;
    report.holds = *holds;
    return report;
}

MirrorReport look_at_mirror(const std::string& name, process::CommandRunner& runner, Clock& clock) {
    /// Of metadata just made (DRBD, UUID_JUST_CREATED).
    constexpr std::string_view just_created = "0000000000000004:0000000000000000:";
    MirrorReport report{.name = name};
    const auto said =
        runner.run({.argv = drbdadm::command({"get-gi", name}), .input = {}, .environment = {}},
                   Deadline::after(clock, storage_timeout));
    if (!said) {
        report.copy =
            said.error().kind == ErrorKind::not_installed ? Copy::not_configured : Copy::unknown;
        report.error = said.error().message;
        return report;
    }
    const auto generations = lines(said->out);
    if (said->ok() && !generations.empty()) {
        const bool fresh =
            std::all_of(generations.begin(), generations.end(),
                        [&](std::string_view line) { return line.starts_with(just_created); });
        report.copy = fresh ? Copy::fresh : Copy::data;
        report.promoted = promotion_of(name, runner, clock);
    } else if (says_not_configured(said->out + said->err)) {
        report.copy = Copy::not_configured;
    } else if (trim(said->out + said->err).empty()) {
        report.copy = Copy::none;
    } else {
        report.error = printable(said->error_text(), 200);
    }
    return report;
}

} // namespace twinsite::deploy
