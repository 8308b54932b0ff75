// What VMs and LUNs have used over time. Each node counts what runs on it, and the histories of all
// nodes add up. Pure.
#pragma once

#include <twinsite/site/topology.hpp>

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace twinsite::site {

struct Metric {
    /// Of a domain: "cpu" (seconds), "disk" and "network" (MiB); "memory" (MiB in use); "address",
    /// with one of its own for DETAIL; "traffic" (MiB), with the address that it has called.
    /// Of a LUN: "written" (MiB), with the node for DETAIL.
    std::string kind;
    std::string name;
    std::string detail{};
    // NOLINTNEXTLINE(modernize-use-nullptr): clang-tidy 14 takes the 0 of <=> for a pointer
    auto operator<=>(const Metric&) const = default;
};

struct Series {
    double seconds = 0; ///< for which it was watched
    double total = 0;
    double peak = 0; ///< the highest mean between two readings

    /// Per second; of memory, how much.
    [[nodiscard]] double mean() const { return seconds > 0 ? total / seconds : 0; }
    bool operator==(const Series&) const = default;
};
using History = std::map<Metric, Series>;

void add(History& history, const History& more);
std::string to_text(const History& history);
/// Lines that make no sense are left out.
History parse_history(std::string_view text);

/// The counters of one moment, each in its series' total.
using Reading = History;
/// Of `virsh domstats --raw`.
Reading read_domstats(std::string_view text);
/// Adds what `virsh domifaddr` says of DOMAIN.
void read_addresses(Reading& reading, const std::string& domain, std::string_view text);
/// Adds a line of /proc/net/nf_conntrack, where one of CALLERS (domains by address) has called.
void read_connection(Reading& reading, const std::map<std::string, std::string>& callers,
                     std::string_view line);
/// Domains by address. One that several claim, such as a container bridge's, is nobody's.
std::map<std::string, std::string> owners_of_addresses(const History& history);
/// What happened in the SECONDS between two readings.
History between(const Reading& before, const Reading& now, double seconds);

struct VmLoad {
    Series cpus;
    Series memory_mib;
    Series disk_mib;
    Series network_mib;
};

struct Load {
    std::map<std::string, VmLoad> vms;     ///< one that was never seen is missing
    std::map<std::string, double> written; ///< MiB per second, by LUN
    std::map<std::pair<std::string, std::string>, double> traffic; ///< MiB per second between VMs
};
/// VM_OF: the VMs by the names of their domains.
Load load_of(const History& history, const std::map<std::string, std::string>& vm_of);

/// A sentence for each VM that has far more than it needs, or too little, after at least SECONDS.
std::vector<std::string> sizing_hints(const Topology& topology, const Load& load, double seconds);

} // namespace twinsite::site
