#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/guest_load.hpp>
#include <twinsite/operations/listings.hpp>
#include <twinsite/operations/load_history.hpp>

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

using std::chrono::seconds;

constexpr const char* last_reading_file = "/run/twinsite-load";
constexpr std::size_t largest_load_file = 64 * default_file_limit;

/// One file for each of the last periods.
struct Ring {
    const char* directory;
    const char* unit;
    std::int64_t period_s;
    std::int64_t periods;

    [[nodiscard]] std::int64_t current(const Environment& env) const {
        return env.unix_time_ms() / 1000 / period_s;
    }
    [[nodiscard]] std::string file(const Environment& env, std::int64_t period) const {
        return fmt::format("{}/{:03}", env.path(directory).string(), period % periods);
    }
    [[nodiscard]] std::string heading(std::int64_t period) const {
        return fmt::format("{} {}\n", unit, period);
    }
};
constexpr Ring hour_ring{"/var/lib/twinsite/load", "hour", 3600, std::int64_t{7} * 24};
constexpr Ring minute_ring{"/run/twinsite-load.minutes", "minute", 60, 60};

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

/// Empty when its place has an earlier period's, or what a wrong clock has put there.
Result<site::History> load_in(const Environment& env, const Ring& ring, std::int64_t period) {
    const std::string text = TRY(read_load_file(ring.file(env, period)));
    return text.starts_with(ring.heading(period)) ? site::parse_history(text) : site::History();
}

Status record_load(const Environment& env, const Ring& ring, const site::History& load) {
    const std::int64_t period = ring.current(env);
    site::History history = TRY(load_in(env, ring, period));
    site::add(history, load);
    TRY(make_state_folder(env.path(ring.directory)));
    return replace_file(ring.file(env, period), ring.heading(period) + site::to_text(history),
                        0600);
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

Result<std::string> local_periods(Environment& env, const Ring& ring, const std::string& vm) {
    const auto topology = TRY(load_topology(env));
    const site::Vm* found = TRY(find_vm(topology, vm));
    const site::Xml domain = TRY(read_domain(*found));
    site::History periods;
    const std::int64_t now = ring.current(env);
    for (std::int64_t period = now - ring.periods + 1; period <= now; ++period) {
        const site::History all = TRY(or_bad_request(load_in(env, ring, period)));
        for (const auto& [metric, series] : all) {
            if (metric.name == domain.child("name")->text && metric.detail.empty()) {
                periods[{metric.kind, vm, std::to_string(period)}] = series;
            }
        }
    }
    return site::to_text(periods);
}

Result<Json> collect_periods(Environment& env, const Ring& ring, const std::string& name) {
    const auto topology = TRY(load_topology(env));
    const site::Vm& vm = *TRY(find_vm(topology, name));
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : topology.nodes) {
        if (node.compute) {
            requests[node.name].run = {.argv = {"twinsite", "load-history", vm.name}, .input = {}};
            if (&ring == &minute_ring) {
                requests[node.name].run->argv.emplace_back("--minutes");
            }
        }
    }
    const std::string key = fmt::format("{}s", ring.unit);
    Json document{{"vm", name}, {key, Json::array()}, {"unreachable", Json::array()}};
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
        const auto period = parse_integer(each.first.detail, 0, INT32_MAX);
        if (!period || each.first.kind != "cpu") {
            continue;
        }
        Json& sample = document[key].emplace_back(Json{{"time", *period * ring.period_s},
                                                       {"cpus", mean("cpu")},
                                                       {"memory_mib", mean("memory")},
                                                       {"disk_mib_s", mean("disk")},
                                                       {"network_mib_s", mean("network")}});
        if (&ring == &minute_ring) {
            const Json iops = mean(disk_requests);
            const Json waited = mean(disk_wait_ms);
            sample["disk_iops"] = iops;
            sample["disk_latency_ms"] = iops.is_number() && iops > 0 && waited.is_number()
                                            ? Json(waited.get<double>() / iops.get<double>())
                                            : Json();
        }
    }
    return document;
}

} // namespace

Status sample_load(Environment& env, const site::Topology& topology) {
    const site::Node* node = topology.node(env.node);
    if (node == nullptr) {
        return fail(ErrorKind::conflict, env.node + " is not a node of the topology");
    }
    TRY(make_state_folder(env.path(hour_ring.directory)));
    const std::string last_reading = env.path(last_reading_file);
    const auto lock = TRY(try_lock_file(fmt::format("{}.lock", last_reading)));
    const Clock& clock = env.clock;
    site::Reading now = node->compute ? TRY(read_guest_counters(env, topology)) : site::Reading();
    const double uptime = std::chrono::duration<double>(clock.now().time_since_epoch()).count();
    read_writes(env, now, topology);
    read_traffic(env, now);
    const site::Metric time{"uptime", node->name};
    now[time].total = uptime;

    const site::Reading before = site::parse_history(TRY(read_load_file(last_reading)));
    TRY(replace_file(last_reading, site::to_text(now), 0600));
    if (!before.contains(time)) {
        return {};
    }
    site::History load = site::between(before, now, uptime - before.at(time).total);
    site::History of_guests = load;
    std::erase_if(of_guests, [](const auto& each) { return !each.first.detail.empty(); });
    std::erase_if(load, [](const auto& each) {
        return each.first.kind == disk_requests || each.first.kind == disk_wait_ms;
    });
    TRY(record_load(env, hour_ring, load));
    return record_load(env, minute_ring, of_guests);
}

Result<std::string> local_load_history(const Environment& env) {
    site::History week;
    const std::int64_t now = hour_ring.current(env);
    for (std::int64_t age = 0; age < hour_ring.periods; ++age) {
        site::add(week, TRY(or_bad_request(load_in(env, hour_ring, now - age))));
    }
    return site::to_text(week);
}

Result<std::string> local_load_history(Environment& env, const std::string& vm) {
    return local_periods(env, hour_ring, vm);
}

Result<std::string> local_load_minutes(Environment& env, const std::string& vm) {
    return local_periods(env, minute_ring, vm);
}

Result<Json> vm_load_history(Environment& env, const std::string& name) {
    return collect_periods(env, hour_ring, name);
}

Result<Json> vm_load_minutes(Environment& env, const std::string& name) {
    return collect_periods(env, minute_ring, name);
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
