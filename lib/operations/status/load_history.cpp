#include "lib/operations/guest/commands.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/listings.hpp>
#include <twinsite/operations/load_history.hpp>
#include <twinsite/site/xen_load.hpp>

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

using std::chrono::seconds;

constexpr const char* ring_directory = "/var/lib/twinsite/load";
constexpr const char* last_reading_file = "/run/twinsite-load";
constexpr std::int64_t ring_hours = std::int64_t{7} * 24;
constexpr std::size_t largest_load_file = 64 * default_file_limit;

std::int64_t this_hour(const Environment& env) {
    return env.unix_time_ms() / 3'600'000;
}

std::string hour_file(const Environment& env, std::int64_t hour) {
    return fmt::format("{}/{:03}", env.path(ring_directory).string(), hour % ring_hours);
}

std::string heading_of(std::int64_t hour) {
    return fmt::format("hour {}\n", hour);
}

/// The text of FILE after its version line; empty if it is missing or damaged.
/// Error: a newer release wrote it, so it must not be replaced.
Result<std::string> read_load_file(const std::string& file) {
    const std::string text = read_file(file, largest_load_file).value_or("");
    const auto body = skip_version_line(text, file);
    if (!body && is_newer_format(body.error())) {
        return fail(body.error());
    }
    return std::string(body.value_or(""));
}

/// Empty when its place has another week's, or what a wrong clock has put there.
Result<site::History> load_of_hour(const Environment& env, std::int64_t hour) {
    const std::string text = TRY(read_load_file(hour_file(env, hour)));
    return text.starts_with(heading_of(hour)) ? site::parse_history(text) : site::History();
}

Result<std::string> query_local_virsh(Environment& env, std::vector<std::string> words,
                                      const Deadline& deadline) {

    return env.commands.run_ok({std::move(words), {}, {{"LC_ALL", "C"}}}, deadline);
}

Result<site::Reading> read_guest_counters(Environment& env, const site::Topology& topology) {
    const Deadline deadline = Deadline::after(env.clock, seconds(20));
    if (topology.xen()) {
        return env.commands.run_ok({site::xentop_command(), {}, {}}, deadline)
            .map(site::read_xentop);
    }
    return query_local_virsh(env, DomainCommands::all_counters(), deadline)
        .map(site::read_domstats);
}

/// Lines with them, from the host's ARP table and the guest's agent. (libvirt 9.0 cannot read that
/// table from newer kernels: "wrong nlmsg len".)
std::string guest_addresses(Environment& env, const std::string& domain, const Deadline& deadline) {
    const std::string cards =
        query_local_virsh(env, DomainCommands(domain).interfaces(), deadline).value_or("");
    const std::string neighbours = read_file("/proc/net/arp").value_or("");
    std::string found;
    for (const std::string_view line : lines(neighbours)) {
        const auto fields = split(line); // address, type, flags, MAC
        if (fields.size() > 3 && cards.find(fields[3]) != std::string::npos) {
            found += fields[0] + "\n";
        }
    }
    return found +
           query_local_virsh(env, DomainCommands(domain).agent_addresses(), deadline).value_or("");
}

/// Only where the kernel counts the bytes of connections.
void read_traffic(Environment& env, site::Reading& reading) {
    if (trim(read_file("/proc/sys/net/netfilter/nf_conntrack_acct").value_or("")) != "1") {
        return;
    }
    const Clock& clock = env.clock;
    const Deadline deadline = Deadline::after(clock, seconds(20));
    for (const auto& [metric, counter] : site::Reading(reading)) {
        if (metric.kind == "network" && !deadline.passed(clock)) {
            site::read_addresses(
                reading, metric.name,
                guest_addresses(env, metric.name, deadline.within(clock, seconds(3))));
        }
    }
    const auto callers = site::owners_of_addresses(reading);
    std::ifstream connections("/proc/net/nf_conntrack");
    for (std::string line; std::getline(connections, line);) {
        site::read_connection(reading, callers, line);
    }
}

/// The seventh field of a block device's stat has sectors; an unpromoted DRBD counts none.
void read_writes(const Environment& env, site::Reading& reading, const site::Topology& topology) {
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            auto fields = split(
                read_file(fmt::format("/sys/block/drbd{}/stat", volume.drbd_minor())).value_or(""));
            fields.resize(7);
            const auto sectors = parse_integer(fields[6], 0, std::int64_t{1} << 62);
            if (sectors && lun.has_replica_on(env.node)) {
                reading[{"written", lun.name, env.node}].total +=
                    static_cast<double>(*sectors) / 2048;
            }
        }
    }
}

} // namespace

Status sample_load(Environment& env, const site::Topology& topology) {
    const site::Node* node = topology.node(env.node);
    if (node == nullptr) {
        return fail(ErrorKind::conflict, env.node + " is not a node of the topology");
    }
    TRY(make_state_folder(env.path(ring_directory)));
    const std::string last_reading = env.path(last_reading_file);
    const auto lock = TRY(try_lock_file(fmt::format("{}.lock", last_reading)));
    const Clock& clock = env.clock;
    site::Reading now = node->compute ? TRY(read_guest_counters(env, topology)) : site::Reading();
    const double uptime = std::chrono::duration<double>(clock.now().time_since_epoch()).count();
    read_writes(env, now, topology);
    read_traffic(env, now);
    const site::Metric time{"uptime", node->name};
    now[time].total = uptime;

    const std::int64_t hour = this_hour(env);
    site::History history = TRY(load_of_hour(env, hour));
    const site::Reading before = site::parse_history(TRY(read_load_file(last_reading)));
    TRY(replace_file(last_reading, site::to_text(now), 0600));
    if (!before.contains(time)) {
        return {};
    }
    site::add(history, site::between(before, now, uptime - before.at(time).total));
    return replace_file(hour_file(env, hour), heading_of(hour) + site::to_text(history), 0600);
}

Result<std::string> local_load_history(const Environment& env) {
    site::History week;
    const std::int64_t now = this_hour(env);
    for (std::int64_t age = 0; age < ring_hours; ++age) {
        site::add(week, TRY(or_bad_request(load_of_hour(env, now - age))));
    }
    return site::to_text(week);
}

Result<std::string> local_load_history(Environment& env, const std::string& vm) {
    const auto topology = TRY(load_topology(env));
    const site::Vm* found = TRY(find_vm(topology, vm));
    const site::Xml domain = TRY(read_domain(*found));
    site::History hours;
    const std::int64_t now = this_hour(env);
    for (std::int64_t hour = now - ring_hours + 1; hour <= now; ++hour) {
        const site::History all = TRY(or_bad_request(load_of_hour(env, hour)));
        for (const auto& [metric, series] : all) {
            if (metric.name == domain.child("name")->text && metric.detail.empty()) {
                hours[{metric.kind, vm, std::to_string(hour)}] = series;
            }
        }
    }
    return site::to_text(hours);
}

Result<Json> vm_load_history(Environment& env, const std::string& name) {
    const auto topology = TRY(load_topology(env));
    const site::Vm& vm = *TRY(find_vm(topology, name));
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : topology.nodes) {
        if (node.compute) {
            requests[node.name].run = {.argv = {"twinsite", "load-history", vm.name}, .input = {}};
        }
    }
    Json document{{"vm", name}, {"hours", Json::array()}, {"unreachable", Json::array()}};
    site::History all;
    for (const auto& [node, answer] : ask_each_briefly(env, requests, seconds(60))) {
        if (answer && answer->output.ok()) {
            site::add(all, site::parse_history(TRY(skip_version_line(
                               answer->output.out, "the load history of " + node))));
        } else {
            document["unreachable"].push_back(node);
        }
    }
    for (const auto& each : all) {
        const auto mean = [&](const char* kind) {
            const auto found = all.find({kind, name, each.first.detail});
            return found == all.end() ? Json() : Json(found->second.mean());
        };
        if (const auto hour = parse_integer(each.first.detail, 0, INT32_MAX);
            hour && each.first.kind == "cpu") {
            document["hours"].push_back({{"time", *hour * 3600},
                                         {"cpus", mean("cpu")},
                                         {"memory_mib", mean("memory")},
                                         {"disk_mib_s", mean("disk")},
                                         {"network_mib_s", mean("network")}});
        }
    }
    return document;
}

Result<site::Load> collect_load(Environment& env, const site::Topology& topology) {
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : topology.nodes) {
        requests[node.name].run = {.argv = {"twinsite", "load-history"}, .input = {}};
    }
    site::History all;
    for (const auto& [node, answer] : ask_each_briefly(env, requests, seconds(60))) {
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
        const auto domain = read_file(vm.config).and_then(cluster::parse_xml);
        const site::Xml* name = domain ? domain->child("name") : nullptr;
        vm_of[name != nullptr ? name->text : vm.name] = vm.name;
    }
    return site::load_of(all, vm_of);
}

} // namespace twinsite::operations
