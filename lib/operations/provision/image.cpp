#include "lib/operations/provision/image.hpp"

#include "lib/operations/provision/image_integrity.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/process/watched.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes image_query_timeout{10};
constexpr std::chrono::minutes volume_export_timeout{2};
constexpr std::chrono::seconds fabric_probe_timeout{20};
constexpr std::int64_t largest_text_file = 1 << 20;

/// VERB: info or measure.
process::Command image_query(std::vector<std::string> verb, const std::string& path) {
    verb.insert(verb.begin(), "qemu-img");
    verb.insert(verb.end(), {"--output=json", "--", path});
    return {.argv = std::move(verb), .input = {}, .environment = {}};
}

Result<Json> image_report(Environment& env, const process::Command& command,
                          Milliseconds timeout = image_query_timeout) {
    const auto output = TRY(env.commands.run(command, env.deadline(timeout)));
    Json report = try_parse_json<Json>(output.out);
    if (!report.is_object()) {
        return fail(ErrorKind::invalid_config, one_line(trim(output.err), 600));
    }
    return report;
}

/// qemu-img would take an archive for a raw image.
Status check_image_is_unpacked(const std::string& path) {
    struct Signature {
        std::size_t offset = 0;
        std::string_view bytes;
        std::string_view unpack;
    };
    constexpr std::array<Signature, 10> signatures{{{0, "\x1f\x8b\x08", "gunzip"},
                                                    {0, "\3757zXZ", "unxz"},
                                                    {0, "\x28\xb5\x2f\xfd", "unzstd"},
                                                    {0, "BZh", "bunzip2"},
                                                    {0, "\x04\x22\x4d\x18", "unlz4"},
                                                    {0, "\x89LZO", "lzop -d"},
                                                    {0, "PK\x03\x04", "unzip"},
                                                    {0, "7z\xbc\xaf\x27\x1c", "7z x"},
                                                    {0, {"VMA\0", 4}, "vma extract"},
                                                    {257, "ustar", "tar xf"}}};
    std::error_code error;
    const auto status = std::filesystem::status(path, error);
    if (!is_regular_file(status) && !is_block_file(status)) {
        return fail(ErrorKind::invalid_config,
                    error ? error.message() : "it is neither a regular file nor a block device");
    }
    std::string head(512, '\0');
    std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
    for (const Signature& each : signatures) {
        if (std::string_view(head).substr(each.offset).starts_with(each.bytes)) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("it is compressed or an archive; unpack it with \"{}\" first",
                                    each.unpack));
        }
    }
    return {};
}

/// Such as a VM's description, or the error page of a failed download.
bool is_text_file(const std::string& path) {
    const auto content = read_file(path, largest_text_file);
    return content && std::ranges::all_of(*content, [](unsigned char byte) {
               return byte >= ' ' || (byte >= '\t' && byte <= '\r');
           });
}

Result<SourceImage> read_image_facts(Environment& env, const std::string& name) {
    SourceImage image;
    const bool is_url = name.find("://") != std::string::npos;
    // In a relative path, QEMU takes what precedes a colon for a protocol.
    image.path = is_url ? name : std::filesystem::absolute(name).string();
    TRY(is_url ? Status() : check_image_is_unpacked(image.path));
    const Json info = TRY(image_report(env, image_query({"info"}, image.path)));
    image.format = info.value("format", "");
    image.bytes = info.value("virtual-size", std::int64_t{0});
    const std::string other = info.value(
        "backing-filename", info.value(Json::json_pointer("/format-specific/data/data-file"), ""));
    if (!other.empty()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("it depends on the backing file \"{}\"; create a standalone image "
                                "with \"qemu-img convert\" first",
                                printable(other, 200)));
    }
    if (info.value("encrypted", false)) {
        return fail(ErrorKind::invalid_config,
                    "it is encrypted; decrypt it with \"qemu-img convert\" first");
    }
    if (image.bytes <= 0) {
        return fail(ErrorKind::invalid_config, "it is empty; download or copy it again");
    }
    if (image.format == "raw" && image.bytes < largest_text_file && is_text_file(image.path)) {
        return fail(ErrorKind::invalid_config,
                    "it is a text file, not a disk image; for a VMX or OVF file, use \"twinsite vm "
                    "import\"");
    }
    if (const Status whole = check_image_is_whole(env, image.path, info); !whole) {
        const bool is_damaged = whole.error().kind == ErrorKind::invalid_config;
        return fail(whole.error().kind,
                    whole.error().message + (is_damaged ? "; download or copy it again" : ""));
    }
    // As qcow2, it would occupy little more than its data.
    const Json sizes = TRY(image_report(env, image_query({"measure", "-O", "qcow2"}, image.path)));
    image.data_bytes = std::min(image.bytes, sizes.value("required", image.bytes));
    return image;
}

/// Runs qemu-img with OPTIONS, then SOURCES, then DISK as its arguments. GRANTED: the initiator
/// name on a LUN with grants.
Result<process::Command> volume_command(const std::vector<std::string>& options,
                                        const std::vector<std::string>& sources,
                                        const NamedDisk& disk, const std::string& vm,
                                        const std::string& granted, const std::string& address) {
    // If this process is killed, no writer may remain when the next attempt starts the VM.
    process::Command command{
        .argv = {"setpriv", "--pdeathsig", "KILL", "qemu-img"}, .input = {}, .environment = {}};
    auto& argv = command.argv;
    argv.insert(argv.end(), options.begin(), options.end());
    const site::Target& target = disk.lun->target;
    Json file{{"driver", "iscsi"},
              {"transport", "tcp"},
              {"portal", iscsi_portal(address)},
              {"target", target.iqn},
              {"lun", std::to_string(disk.volume->number)}};
    if (!granted.empty()) {
        file["initiator-name"] = granted;
    } else if (!target.initiators.empty()) {
        file["initiator-name"] = site::initiator_for(*disk.lun, vm);
    }
    if (!target.chap_secret_file.empty()) {
        command.input = TRY(read_secret_file(target.chap_secret_file));
        argv.insert(argv.end(), {"--object", "secret,id=chap,file=/dev/stdin"});
        file["user"] = target.chap_user;
        file["password-secret"] = "chap";
    }
    argv.emplace_back("--");
    argv.insert(argv.end(), sources.begin(), sources.end());
    argv.push_back(!site::capabilities_of(*disk.lun).iscsi ? driver_of(disk.lun).location(disk)
                                                           : "json:" + Json{{"file", file}}.dump());
    return command;
}

struct ReachedVolume {
    std::string address;
    std::int64_t bytes = 0;
};

/// Over the first fabric that works.
Result<ReachedVolume> reach_volume(Environment& env, const NamedDisk& disk, const std::string& vm) {
    const std::string granted = TRY(grant_reader(env, *disk.lun));
    const auto addresses = TRY(driver_of(disk.lun).addresses(env, *disk.lun));
    Error error{ErrorKind::unreachable, "the promoted node has no portal"};
    for (const std::string& address : addresses) {
        const auto command = TRY(
            volume_command({"info", "--output=json", "-f", "raw"}, {}, disk, vm, granted, address));
        const auto info = image_report(
            env, command, addresses.size() > 1 ? fabric_probe_timeout : volume_export_timeout);
        if (info) {
            return ReachedVolume{address, info->value("virtual-size", std::int64_t{0})};
        }
        error = info.error();
    }
    return fail(error);
}

bool lacks_iscsi_driver(const Result<ReachedVolume>& reached) {
    return !reached &&
           (reached.error().message.find("Unknown driver 'iscsi'") != std::string::npos ||
            reached.error().message.find("Unknown protocol 'iscsi'") != std::string::npos);
}

/// The reason in a message of qemu-img, without the options that it quotes.
std::string volume_error_reason(const std::string& message) {
    constexpr std::string_view end_of_options = "}}': ";
    const std::size_t at = message.find(end_of_options);
    return at == std::string::npos ? message : message.substr(at + end_of_options.size());
}

/// In hundredths of a per cent. OUTPUT consists of "    (12.34/100%)\r".
std::int64_t import_progress(std::string_view output) {
    output.remove_prefix(output.rfind('(') + 1);
    const std::size_t end = output.find('/');
    const std::string digits = join(split(output.substr(0, end), "."), "");
    return end == std::string_view::npos ? 0 : parse_integer(digits, 0, 10000).value_or(0);
}

} // namespace

Result<SourceImage> inspect_image(Environment& env, const std::string& name) {
    return read_image_facts(env, name).map_error(
        [&](const Error& error) { return error.in("cannot import " + one_line(name)); });
}

Status check_image_fits(const SourceImage& image, const NamedDisk& disk, std::int64_t capacity) {
    if (image.bytes <= capacity) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("{} ({} MiB) is smaller than the image {} ({}); use a larger "
                            "--disk-size, or grow the volume if it exists",
                            site::disk_name(*disk.lun, *disk.volume, disk.file), capacity >> 20,
                            one_line(image.path), in_mib(image.bytes)));
}

Result<std::int64_t> probe_volume(Environment& env, const NamedDisk& disk, const std::string& vm,
                                  bool is_new) {
    Result<ReachedVolume> info;
    const bool ended =
        poll_until(env.clock, env.deadline(volume_export_timeout), Milliseconds(2000), [&] {
            info = reach_volume(env, disk, vm);
            return info.has_value() || !is_new || lacks_iscsi_driver(info);
        });
    if (lacks_iscsi_driver(info)) {
        NodeSessions nodes(env);
        return site::capabilities_of(*disk.lun).several_paths
                   ? driver_of(disk.lun).capacity_for(nodes, disk, 0)
                   : fail(ErrorKind::not_installed,
                          fmt::format("qemu-img on {} has no iSCSI driver: install the package "
                                      "qemu-block-extra, or use a multipath LUN",
                                      env.node));
    }
    if (!ended || !info) {
        return fail(ErrorKind::unreachable,
                    fmt::format("cannot open {}: {}; check that the LUN is running (\"twinsite "
                                "status\") and reachable from this host",
                                driver_of(disk.lun).location(disk),
                                volume_error_reason(info.error().message)));
    }
    return info->bytes;
}

namespace {

/// COMMAND is "qemu-img convert -p".
Status convert_image(Environment& env, const SourceImage& image, const process::Command& command) {
    // Time for a LUN failover, and for one per cent of the image at 1 MiB/s.
    const Milliseconds patience =
        std::chrono::minutes(10) + std::chrono::seconds((image.bytes >> 20) / 100);
    Deadline stalled = env.deadline(patience);
    const auto total = static_cast<std::uint64_t>(image.bytes);
    Progress progress{env.node, "import", 0, total};
    const auto watch = [&](std::string_view printed) {
        // The final flush is still to come.
        const auto parts = std::min<std::int64_t>(import_progress(printed), 9999);
        if (const auto done = total / 10000 * static_cast<std::uint64_t>(parts);
            done > progress.done_bytes) {
            progress.done_bytes = done;
            stalled = env.deadline(patience);
        }
        env.reporter.progress(progress);
        return stalled.passed(env.clock);
    };
    const auto output = process::run_watched(command, patience * 100, watch);
    if (!output) {
        return stalled.passed(env.clock)
                   ? fail(ErrorKind::timeout, "qemu-img has stopped making progress")
                   : fail(output.error());
    }
    if (!output->ok()) {
        return fail(ErrorKind::internal,
                    fmt::format("qemu-img exited with status {}: {}", output->exit_code,
                                volume_error_reason(one_line(trim(output->err), 600))));
    }
    env.reporter.progress({env.node, "import", total, total});
    env.reporter.activity(env.node, "imported 100%");
    return {};
}

/// Through this host's multipath device, attached as for VM. One that stays behind is replaced when
/// VM starts.
Status convert_to_device(Environment& env, const SourceImage& image, const NamedDisk& disk,
                         const std::string& vm, std::vector<std::string> convert) {
    const site::Xml domain{"domain", {}, {{"name", {}, {}, vm}}};
    Session host = TRY(env.remote.open_session(env.node));
    if (const Status attached = driver_of(disk.lun).log_in(host, domain, disk); !attached) {
        return fail(attached.error().in(
            "without QEMU's iSCSI driver, only a compute node can import an image"));
    }
    convert.insert(convert.begin(), {"setpriv", "--pdeathsig", "KILL", "qemu-img"});
    convert.insert(convert.end(),
                   {"--", image.path, site::multipath_device(*disk.lun, *disk.volume)});
    const Status written = convert_image(env, image, {std::move(convert), {}, {}});
    const Status released = driver_of(disk.lun).log_out(host, domain, disk);
    return written ? released : written;
}

} // namespace

Status write_image(Environment& env, const SourceImage& image, const NamedDisk& disk,
                   const std::string& vm, bool is_zero) {
    // With its default cache mode, qemu-img would never flush the target.
    std::vector<std::string> convert{
        "convert", "-p", "-n",         "-W", "-t",
        "none",    "-f", image.format, "-O", holds_image_files(disk.lun) ? "qcow2" : "raw"};
    if (is_zero) {
        convert.emplace_back("--target-is-zero");
    }
    std::string address = disk.lun->address.ip;
    if (site::capabilities_of(*disk.lun).several_paths) {
        const auto reached = reach_volume(env, disk, vm);
        if (lacks_iscsi_driver(reached)) {
            return convert_to_device(env, image, disk, vm, std::move(convert));
        }
        address = TRY(reached).address;
    }
    const std::string granted = TRY(grant_writer(env, *disk.lun, *disk.volume, import_owner));
    return convert_image(env, image,
                         TRY(volume_command(convert, {image.path}, disk, vm, granted, address)));
}

} // namespace twinsite::operations
