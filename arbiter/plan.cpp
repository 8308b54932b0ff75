#include "arbiter/plan.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::arbiter {

namespace {

constexpr Milliseconds time_to_fence{120'000};

} // namespace

Result<Plan> plan_of(const site::Topology& topology, const std::string& own) {
    if (topology.policy.isolation != site::Isolation::arbitrated) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("the isolation policy is {}: no arbiter is needed",
                                to_string(topology.policy.isolation)));
    }
    if (topology.node(own) == nullptr) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("host {} is not in the topology", printable(own)));
    }
    const site::Times times = site::times(topology);
    Plan plan{.own = own,
              .bounds = {.gone = Milliseconds(times.gone_dead_ms()),
                         .no_life = Milliseconds(times.silent_dead_ms())},
              .notice = Milliseconds(times.noticed_ms()),
              .lease = std::chrono::seconds(topology.arbitration.lease_s),
              .witness = {.urls = topology.arbitration.urls,
                          .cluster = topology.cluster,
                          .ca_file = topology.arbitration.ca_file,
                          .certificate_file = topology.arbitration.certificate_file,
                          .key_file = topology.arbitration.key_file,
                          .client = own}};
    for (const site::Node& node : topology.nodes) {
        plan.hosts.by_site[node.site].insert(node.name);
        plan.names[node.id] = node.name;
    }
    for (const site::Lun& lun : topology.luns) {
        LunPlan& its = plan.luns[lun.name];
        its.home = lun.home;
        for (const site::Replica& copy : lun.replicas()) {
            its.copies.insert(copy.node);
        }
    }
    for (const site::Vm& vm : topology.vms) {
        plan.stopped =
            std::max(plan.stopped, Milliseconds(vm.stop_timeout * 1'000) + time_to_fence);
        plan.vms[vm.name] = {vm.luns.begin(), vm.luns.end()};
    }
    return plan;
}

} // namespace twinsite::arbiter
