#include "cli/load_history.hpp"

#include "cli/command.hpp"
#include "cli/disks/guests.hpp"
#include "cli/fleet.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <ctime>
#include <fstream>

namespace twinsite::cli {

namespace {

using std::chrono::seconds;

constexpr const char* ring_folder = "/var/lib/twinsite/load";
constexpr const char* last_reading = "/run/twinsite-load";
constexpr std::int64_t ring_hours = std::int64_t{7} * 24;
constexpr std::size_t largest_file = 64 * default_file_limit;

std::int64_t this_hour() {
    return std::time(nullptr) / 3600;
}

std::string file_of(std::int64_t hour) {
    return fmt::format("{}/{:03}", ring_folder, hour % ring_hours);
}

std::string heading_of(std::int64_t hour) {
    return fmt::format("hour {}\n", hour);
}

/// The text of FILE after its version line; empty if it is missing or damaged.
/// Error: a newer release wrote it, so it must not be replaced.
Result<std::string> read_load_file(const std::string& file) {
    const std::string text = read_file(file, largest_file).value_or("");
    const auto body = skip_version_line(text, file);
    if (!body && is_newer_format(body.error())) {
        return fail(body.error());
    }
    return std::string(body.value_or(""));
}

/// Empty when its place has another week's, or what a wrong clock has put there.
Result<site::History> history_of(std::int64_t hour) {
    const std::string text = TRY(read_load_file(file_of(hour)));
    return text.starts_with(heading_of(hour)) ? site::parse_history(text) : site::History();
}

Result<std::string> ask_libvirt(std::vector<std::string> words, const Deadline& deadline) {
    words.insert(words.begin(), "virsh");
    return process::SystemCommandRunner().run_ok({std::move(words), {}, {{"LC_ALL", "C"}}},
                                                 deadline);
}

/// Lines with them, from the host's ARP table and the guest's agent. (libvirt 9.0 cannot read that
/// table from newer kernels: "wrong nlmsg len".)
std::string addresses_of(const std::string& domain, const Deadline& deadline) {
    const std::string cards = ask_libvirt({"domiflist", "--domain", domain}, deadline).value_or("");
    const std::string neighbours = read_file("/proc/net/arp").value_or("");
    std::string found;
    for (const std::string_view line : lines(neighbours)) {
        const auto fields = split(line); // address, type, flags, MAC
        if (fields.size() > 3 && cards.find(fields[3]) != std::string::npos) {
            found += fields[0] + "\n";
        }
    }
    return found + ask_libvirt({"domifaddr", "--source", "agent", "--domain", domain}, deadline)
                       .value_or("");
}

/// Only where the kernel counts the bytes of connections.
void read_traffic(site::Reading& reading) {
    if (trim(read_file("/proc/sys/net/netfilter/nf_conntrack_acct").value_or("")) != "1") {
        return;
    }
    const SystemClock clock;
    const Deadline deadline = Deadline::after(clock, seconds(20));
    for (const auto& [metric, counter] : site::Reading(reading)) {
        if (metric.kind == "network" && !deadline.passed(clock)) {
            site::read_addresses(reading, metric.name,
                                 addresses_of(metric.name, deadline.within(clock, seconds(3))));
        }
    }
    const auto callers = site::owners_of_addresses(reading);
    std::ifstream connections("/proc/net/nf_conntrack");
    for (std::string line; std::getline(connections, line);) {
        site::read_connection(reading, callers, line);
    }
}

/// The seventh field of a block device's stat has sectors; an unpromoted DRBD counts none.
void read_writes(site::Reading& reading, const site::Topology& topology) {
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            auto fields = split(
                read_file(fmt::format("/sys/block/drbd{}/stat", volume.drbd_minor())).value_or(""));
            fields.resize(7);
            const auto sectors = parse_integer(fields[6], 0, std::int64_t{1} << 62);
            if (sectors && lun.has_replica_on(own_name())) {
                reading[{"written", lun.name, own_name()}].total +=
                    static_cast<double>(*sectors) / 2048;
            }
        }
    }
}

} // namespace

Status sample_load(const site::Topology& topology) {
    const site::Node* node = topology.node(own_name());
    if (node == nullptr) {
        return fail(ErrorKind::conflict, own_name() + " is not a node of the topology");
    }
    TRY(make_state_folder(ring_folder));
    const auto lock = TRY(try_lock_file(fmt::format("{}.lock", last_reading)));
    const SystemClock clock;
    const std::string stats =
        TRY(node->compute ? ask_libvirt({"domstats", "--raw", "--nowait", "--list-active",
                                         "--cpu-total", "--balloon", "--block", "--interface"},
                                        Deadline::after(clock, seconds(20)))
                          : std::string());
    const double uptime = std::chrono::duration<double>(clock.now().time_since_epoch()).count();
    site::Reading now = site::read_domstats(stats);
    read_writes(now, topology);
    read_traffic(now);
    const site::Metric time{"uptime", node->name};
    now[time].total = uptime;

    const std::int64_t hour = this_hour();
    site::History history = TRY(history_of(hour));
    const site::Reading before = site::parse_history(TRY(read_load_file(last_reading)));
    TRY(replace_file(last_reading, site::to_text(now), 0600));
    if (!before.contains(time)) {
        return {};
    }
    site::add(history, site::between(before, now, uptime - before.at(time).total));
    return replace_file(file_of(hour), heading_of(hour) + site::to_text(history), 0600);
}

Exit run_load_history() {
    site::History week;
    const std::int64_t now = this_hour();
    for (std::int64_t age = 0; age < ring_hours; ++age) {
        const auto history = history_of(now - age);
        if (!history) {
            return report({}, history.error(), Exit::usage);
        }
        site::add(week, *history);
    }
    fmt::print("{}", site::to_text(week));
    return Exit::fine;
}

Result<site::Load> collect_load(const site::Topology& topology) {
    std::map<std::string, deploy::Errand> errands;
    for (const site::Node& node : topology.nodes) {
        errands[node.name].run = {.argv = {"twinsite", "load-history"}, .input = {}};
    }
    site::History all;
    for (const auto& [node, answer] : ask_each(errands, seconds(60))) {
        if (!answer) {
            return fail(answer.error().in(node));
        }
        if (!answer->output.ok()) {
            return fail(ErrorKind::protocol,
                        fmt::format("cannot read the load history of {}: {}", node,
                                    printable(trim(answer->output.err), 300)));
        }
        const site::History its = site::parse_history(
            TRY(skip_version_line(answer->output.out, "the load history of " + node)));
        if (its.empty()) {
            return fail(ErrorKind::not_found,
                        node + " has recorded no load: run \"systemctl enable --now "
                               "twinsite-load.timer\" on every node");
        }
        site::add(all, its);
    }
    std::map<std::string, std::string> vm_of;
    for (const site::Vm& vm : topology.vms) {
        const auto domain = read_domain(vm);
        vm_of[domain ? domain->child("name")->text : vm.name] = vm.name;
    }
    return site::load_of(all, vm_of);
}

} // namespace twinsite::cli
