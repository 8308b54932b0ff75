#include "lib/operations/guest/commands.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/guest_load.hpp>
#include <twinsite/site/xen_load.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

using std::chrono::seconds;

Result<std::string> query_local_virsh(Environment& env, std::vector<std::string> words,
                                      const Deadline& deadline) {
    return env.commands.run_ok({std::move(words), {}, {{"LC_ALL", "C"}}}, deadline);
}

} // namespace

site::Reading read_disk_waits(std::string_view text) {
    constexpr std::string_view heading = "Domain: '";
    site::Reading reading;
    std::string domain;
    for (const std::string_view line : lines(text)) {
        const auto words = split(line, " =");
        if (line.starts_with(heading)) {
            domain = line.substr(heading.size(), line.size() - heading.size() - 1);
        } else if (words.size() == 2 && words[0].starts_with("block.")) {
            const auto number =
                static_cast<double>(parse_integer(words[1], 0, INT64_MAX).value_or(0));
            if (words[0].ends_with(".reqs")) {
                reading[{disk_requests, domain}].total += number;
            } else if (words[0].ends_with(".times")) { // nanoseconds
                reading[{disk_wait_ms, domain}].total += number / 1e6;
            }
        }
    }
    return reading;
}

Result<site::Reading> read_guest_counters(Environment& env, const site::Topology& topology) {
    const Deadline deadline = env.deadline(seconds(20));
    if (topology.xen()) {
        return env.commands.run_ok({site::xentop_command(), {}, {}}, deadline)
            .map(site::read_xentop);
    }
    const std::string text = TRY(query_local_virsh(env, DomainCommands::all_counters(), deadline));
    site::Reading reading = site::read_domstats(text);
    reading.merge(read_disk_waits(text));
    return reading;
}

// libvirt 9.0 cannot read the ARP table of newer kernels: "wrong nlmsg len".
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

Result<std::string> local_guest_load(Environment& env) {
    const site::Topology topology = TRY(load_topology(env));
    const site::Reading before = TRY(read_guest_counters(env, topology));
    const TimePoint began = env.clock.now();
    const Deadline shortest = env.deadline(seconds(1));
    const Deadline longest = env.deadline(seconds(20));
    site::Reading addresses;
    for (const auto& [metric, counter] : before) {
        if (metric.kind == "network" && !longest.passed(env.clock)) {
            site::read_addresses(
                addresses, metric.name,
                guest_addresses(env, metric.name, longest.within(env.clock, seconds(3))));
        }
    }
    env.clock.pause(shortest.left(env.clock));
    const site::Reading now = TRY(read_guest_counters(env, topology));
    site::History load =
        site::between(before, now, std::chrono::duration<double>(env.clock.now() - began).count());
    load.merge(addresses);
    return site::to_text(load);
}

std::vector<std::string> addresses_in(const site::History& history, const std::string& domain) {
    std::vector<std::string> found;
    for (auto at = history.lower_bound({"address", domain});
         at != history.end() && at->first.kind == "address" && at->first.name == domain; ++at) {
        found.push_back(at->first.detail);
    }
    return found;
}

Status add_guest_load(Environment& env, Json& listing) {
    const site::Topology topology = TRY(load_topology(env));
    std::map<std::string, deploy::Errand> requests;
    for (const Json& vm : listing["vms"]) {
        if (vm["state"] == "running") {
            requests[vm["node"].get<std::string>()].run = {
                {"twinsite", "load-history", "--now"}, {}, seconds(60)};
        }
    }
    listing["unreachable"] = Json::array();
    std::map<std::string, site::History> hosts;
    for (const auto& [node, answer] : ask_each_briefly(env, requests, seconds(70))) {
        if (answer && answer->output.ok()) {
            hosts[node] = site::parse_history(answer->output.out);
        } else {
            listing["unreachable"].push_back(node);
        }
    }
    for (Json& vm : listing["vms"]) {
        const auto host = hosts.find(vm["node"].get<std::string>());
        vm.update({{"addresses", nullptr}, {"used_cpus", nullptr}, {"used_memory_mib", nullptr}});
        if (host == hosts.end()) {
            continue;
        }
        const site::Vm& known = *TRY(find_vm(topology, vm["name"].get<std::string>()));
        const auto domain = read_domain(known);
        const std::string name = domain ? domain->child("name")->text : known.name;
        const site::History& load = host->second;
        if (const auto addresses = addresses_in(load, name); !addresses.empty()) {
            vm["addresses"] = addresses; // a guest without an agent may have some all the same
        }
        if (const auto cpu = load.find({"cpu", name}); cpu != load.end()) {
            vm["used_cpus"] = cpu->second.mean();
        }
        if (const auto memory = load.find({"memory", name}); memory != load.end()) {
            vm["used_memory_mib"] = static_cast<std::int64_t>(memory->second.mean());
        }
    }
    return {};
}

} // namespace twinsite::operations
