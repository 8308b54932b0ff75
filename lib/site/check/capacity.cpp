// The findings on VMs that do not fit: at home, or after a loss.
#include "lib/site/model/placement.hpp"
#include "lib/site/predict/normal_load.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/capacity.hpp>
#include <twinsite/site/check.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// What SITE's own hosts offer, and what its VMs need.
struct Demand {
    std::vector<std::int64_t> room;
    std::vector<std::int64_t> needs;
    std::int64_t room_mib = 0;
    std::int64_t needed_mib = 0;
};

Demand demand_of(const Topology& topology, std::string_view site) {
    Demand demand;
    for (const Node& node : topology.nodes) {
        if (node.compute && node.site == site) {
            demand.room.push_back(node.usable_mib());
            demand.room_mib += node.usable_mib();
        }
    }
    for (const Vm& vm : topology.vms) {
        if (vm.home == site) {
            demand.needs.push_back(vm.memory_mib);
            demand.needed_mib += vm.memory_mib;
        }
    }
    return demand;
}

/// "big (20000 MiB) runs in rz2, huge (90000 MiB) nowhere", the first few.
std::string told(const Topology& topology, const std::vector<std::size_t>& strays,
                 const std::vector<std::string>& hosts) {
    constexpr std::size_t most = 3;
    std::vector<std::string> words;
    for (std::size_t i = 0; i < std::min(strays.size(), most); ++i) {
        const Vm& vm = topology.vms[strays[i]];
        const Node* node = topology.node(hosts[strays[i]]);
        words.push_back(
            fmt::format("{} ({} MiB) {}", vm.name, vm.memory_mib,
                        node == nullptr ? "cannot run" : fmt::format("runs in {}", node->site)));
    }
    if (strays.size() > most) {
        words.push_back(fmt::format("and {} more", strays.size() - most));
    }
    return join(words, ", ");
}

std::string proof(const Demand& demand) {
    switch (pack(demand.needs, demand.room)) {
    case Packing::impossible:
        return fmt::format("no placement exists ({} MiB needed, {} MiB available)",
                           demand.needed_mib, demand.room_mib);
    case Packing::no_plan_found:
        return fmt::format("no placement was found ({} MiB needed, {} MiB available)",
                           demand.needed_mib, demand.room_mib);
    case Packing::fits:
        break;
    }
    return "a placement exists, but Pacemaker would not find it";
}

/// The normal state is not one.
void check_homes(const Topology& topology, std::vector<Finding>& findings) {
    if (std::any_of(topology.nodes.begin(), topology.nodes.end(),
                    [](const Node& node) { return node.compute && node.memory_mib == 0; })) {
        return;
    }
    const auto hosts = normal_hosts(topology);
    for (const std::string& site : topology.sites) {
        std::vector<std::size_t> strays;
        for (std::size_t i = 0; i < hosts.size(); ++i) {
            const Node* node = topology.node(hosts[i]);
            if (topology.vms[i].home == site && (node == nullptr || node->site != site)) {
                strays.push_back(i);
            }
        }
        if (!strays.empty()) {
            const Separation separation(topology);
            const bool ruled = std::ranges::any_of(strays, [&](std::size_t at) {
                return !topology.vms[at].allowed_hosts.empty() ||
                       separation.has_strict_partner(topology.vms[at]);
            });
            findings.push_back(
                {"home-does-not-fit", Severity::error, fmt::format("/sites/{}", site),
                 fmt::format(
                     "the VMs of {} do not all fit on its hosts even when nothing fails: {}; {}",
                     site, told(topology, strays, hosts),
                     ruled ? "placement rules limit the choice of hosts"
                           : proof(demand_of(topology, site))),
                 fmt::format("Add memory or a host in {}, move VMs to the other site, or set their "
                             "\"host\".",
                             site)});
        }
    }
}

std::string proof(const LossReport& loss) {
    if (!loss.reason.empty()) {
        return loss.reason;
    }
    return loss.packing == Packing::impossible
               ? fmt::format("no placement exists ({} MiB displaced, {} MiB free)",
                             loss.displaced_mib, loss.free_mib)
               : fmt::format("no placement was found ({} MiB displaced, {} MiB free)",
                             loss.displaced_mib, loss.free_mib);
}

void check_exclusions(const LossReport& loss, std::vector<Finding>& findings) {
    if (!loss.excluded_vms.empty()) {
        findings.push_back({"rule-prevents-failover", Severity::notice,
                            fmt::format("/{}/{}", loss.is_site ? "sites" : "nodes", loss.name),
                            fmt::format("if {} fails, placement rules leave no host for {}",
                                        loss.name, join(loss.excluded_vms, ", ")),
                            "If that is not intended, extend \"allowed_hosts\" or remove "
                            "\"strict\"; see \"twinsite whatif\"."});
    }
}

void check_losses(const Topology& topology, const NormalLoad& load,
                  std::vector<Finding>& findings) {
    for (const LossReport& loss : load.all_losses()) {
        check_exclusions(loss, findings);
        if (!load.known()) {
            continue;
        }
        const Node* node = topology.node(loss.name);
        if (loss.is_site && loss.verdict == LossVerdict::does_not_fit) {
            findings.push_back(
                {"site-loss-does-not-fit", Severity::warning, fmt::format("/sites/{}", loss.name),
                 fmt::format("if {} fails, its VMs do not all fit into the other site; {}",
                             loss.name, proof(loss)),
                 "Add memory, or give the VMs that may stay down the lowest \"priority\"."});
        } else if (!loss.is_site && loss.verdict == LossVerdict::does_not_fit) {
            findings.push_back(
                {"host-loss-does-not-fit", Severity::warning, fmt::format("/nodes/{}", loss.name),
                 fmt::format("if {} fails, its VMs do not all fit on other hosts; {}", loss.name,
                             proof(loss)),
                 "Add memory or a host, or run fewer VMs there."});
        } else if (!loss.is_site && loss.verdict == LossVerdict::leaves_site && node != nullptr &&
                   load.hosts_in(node->site) > 1) {
            findings.push_back(
                {"host-loss-leaves-site", Severity::warning, fmt::format("/nodes/{}", loss.name),
                 fmt::format(
                     "if {} fails, some of its VMs must leave {}, away from their LUNs ({})",
                     loss.name, node->site,
                     loss.reason.empty() ? fmt::format("{} MiB displaced, {} MiB free there",
                                                       loss.displaced_mib, loss.free_mib)
                                         : loss.reason),
                 fmt::format("Add memory or a host in {}.", node->site)});
        }
    }
}

/// The VM of a converged LUN is not meant: it leaves its site whenever its host dies.
void check_largest(const Topology& topology, const NormalLoad& load,
                   std::vector<Finding>& findings) {
    const Reach reach(topology);
    for (const std::string& site : topology.sites) {
        const Vm* largest = nullptr;
        std::string host;
        for (std::size_t i = 0; i < topology.vms.size(); ++i) {
            const Vm& vm = topology.vms[i];
            if (vm.home == site && vm.restart_on_failure && !reach.is_local(vm) &&
                (largest == nullptr || vm.memory_mib > largest->memory_mib)) {
                largest = &vm;
                host = load.host_of()[i];
            }
        }
        if (largest == nullptr || load.hosts_in(site) < 2) {
            continue;
        }
        std::int64_t hole = 0;
        for (const NormalLoad::Host& other : load.hosts()) {
            if (other.node->site == site && other.node->name != host) {
                hole = std::max(hole, other.left_mib);
            }
        }
        if (largest->memory_mib > hole) {
            findings.push_back(
                {"largest-vm-exceeds-reserve", Severity::warning,
                 fmt::format("/vms/{}", largest->name),
                 fmt::format("{} needs {} MiB, but no other host of {} has more than {} MiB free: "
                             "if its host fails, it cannot restart in its site",
                             largest->name, largest->memory_mib, site, hole),
                 "Keep that much free on one other host of the site."});
        }
    }
}

/// Pacemaker is not told: after a failure a slow VM is better than none.
void check_cpus(const Topology& topology, const std::string& site, std::vector<Finding>& findings) {
    const std::int64_t ratio = topology.policy.cpu_overcommit;
    std::int64_t offered = 0;
    std::int64_t largest = 0;
    for (const Node& node : topology.nodes) {
        const std::int64_t cpus = node.compute && node.site == site ? node.cpus * ratio : 0;
        offered += cpus;
        largest = std::max(largest, cpus);
    }
    std::int64_t own = 0;
    std::int64_t all = 0;
    for (const Vm& vm : topology.vms) {
        const std::int64_t cpus = std::max<std::int64_t>(vm.cpus, 1);
        own += vm.home == site ? cpus : 0;
        all += vm.home == site || vm.restart_on_failure ? cpus : 0;
    }
    const auto tell = [&](std::string_view when, std::int64_t needed, std::int64_t room) {
        findings.push_back(
            {"cpu-overcommitted", Severity::warning, fmt::format("/sites/{}", site),
             fmt::format("{}the VMs in {} have {} CPUs, but its hosts allow {}", when, site, needed,
                         room),
             "Set \"cpus\" for every host, reduce the VMs' CPUs, or raise \"cpu_overcommit\"."});
    };
    if (own > offered) {
        tell("", own, offered);
        findings.back().severity = Severity::error;
    } else if (offered > largest && own > offered - largest) {
        tell("if its largest host fails, ", own, offered - largest);
    } else if (all > offered) {
        tell("if the other site fails, ", all, offered);
    }
}

} // namespace

std::vector<Finding> check_capacity(const Topology& topology) {
    std::vector<Finding> findings;
    check_homes(topology, findings);
    if (topology.policy.cpu_overcommit > 0) {
        for (const std::string& site : topology.sites) {
            check_cpus(topology, site, findings);
        }
    }
    const NormalLoad load(topology);
    check_losses(topology, load, findings);
    if (load.known()) {
        check_largest(topology, load, findings);
    }
    return findings;
}

} // namespace twinsite::site
