// What is said of the losses that do not fit.
#include "lib/site/model/reach.hpp"
#include "lib/site/predict/normal_load.hpp"

#include <twinsite/site/capacity.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

std::string proof(const LossReport& loss) {
    if (!loss.reason.empty()) {
        return loss.reason;
    }
    return loss.packing == Packing::impossible
               ? fmt::format("that is proven ({} MiB displaced, {} MiB free)", loss.displaced_mib,
                             loss.free_mib)
               : fmt::format("no plan was found ({} MiB displaced, {} MiB free)",
                             loss.displaced_mib, loss.free_mib);
}

void check_losses(const Topology& topology, const NormalLoad& load,
                  std::vector<Finding>& findings) {
    for (const LossReport& loss : load.all_losses()) {
        const Node* node = topology.node(loss.name);
        if (loss.is_site && loss.verdict == LossVerdict::does_not_fit) {
            findings.push_back(
                {"site-loss-does-not-fit", Severity::warning, fmt::format("/sites/{}", loss.name),
                 fmt::format("when {} is lost its VMs do not all fit into the other site; {}",
                             loss.name, proof(loss)),
                 "Add memory, or give the VMs that may stay down the lowest \"priority\"."});
        } else if (!loss.is_site && loss.verdict == LossVerdict::does_not_fit) {
            findings.push_back(
                {"host-loss-does-not-fit", Severity::warning, fmt::format("/nodes/{}", loss.name),
                 fmt::format("when {} is lost its VMs do not all fit on other hosts; {}", loss.name,
                             proof(loss)),
                 "Add memory or a host, or run fewer VMs there."});
        } else if (!loss.is_site && loss.verdict == LossVerdict::leaves_site && node != nullptr &&
                   load.hosts_in(node->site) > 1) {
            findings.push_back(
                {"host-loss-leaves-site", Severity::warning, fmt::format("/nodes/{}", loss.name),
                 fmt::format("when {} is lost some of its VMs have to leave {}, away from their "
                             "LUNs ({} MiB displaced, {} MiB free there)",
                             loss.name, node->site, loss.displaced_mib, loss.free_mib),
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
            if (vm.home == site && !reach.is_local(vm) &&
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
                 fmt::format(
                     "{} needs {} MiB, but no other host of {} keeps more than {} MiB free: "
                     "when its host dies it cannot stay in its site",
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
        all += cpus;
    }
    const auto tell = [&](std::string_view when, std::int64_t needed, std::int64_t room) {
        findings.push_back(
            {"cpu-overcommitted", Severity::warning, fmt::format("/sites/{}", site),
             fmt::format("{}the VMs in {} have {} CPUs, and its hosts may carry {}", when, site,
                         needed, room),
             "State \"cpus\" of every host, give VMs fewer, or raise \"cpu_overcommit\"."});
    };
    if (own > offered) {
        tell("", own, offered);
        findings.back().severity = Severity::error;
    } else if (offered > largest && own > offered - largest) {
        tell("when its largest host is lost ", own, offered - largest);
    } else if (all > offered) {
        tell("when the other site is lost ", all, offered);
    }
}

} // namespace

std::vector<Finding> check_capacity(const Topology& topology) {
    std::vector<Finding> findings = check_home_capacity(topology);
    if (topology.policy.cpu_overcommit > 0) {
        for (const std::string& site : topology.sites) {
            check_cpus(topology, site, findings);
        }
    }
    const NormalLoad load(topology);
    if (load.known()) {
        check_losses(topology, load, findings);
        check_largest(topology, load, findings);
    }
    return findings;
}

} // namespace twinsite::site
