// The calls that differ between releases. Replace this file to run the model on an earlier one.
#include "tests/unit/cluster_model/cluster.hpp"

#include <twinsite/arbiter/self_fencing.hpp>

namespace twinsite::cluster_model {

void Cluster::start_arbiter(Id id, arbiter::Arbiter::Adapters adapters) {
    adapters.activity = [this, id] {
        arbiter::Activity activity{.known = true};
        const Set vms = vms_on(id);
        const Set luns = luns_on(id);
        for (Id each = 0; each < size(); ++each) {
            if (vms[each]) {
                activity.vms.insert(vm_name(each));
            }
            if (luns[each]) {
                activity.luns.insert(state_->luns.at(each).name);
            }
        }
        return activity;
    };
    adapters.is_armed = [](bool /*idle*/) { return true; };
    host(id).arbiter.emplace(plan_for(id), std::to_string(host(id).boots),
                             disks_.path() / host(id).name, std::move(adapters));
}

void Cluster::stop_arbiter(Id id) {
    host(id).arbiter->depart();
}

bool Cluster::must_self_fence(Id id) {
    Runtime& node = host(id).run;
    const auto at = [](Time time) { return TimePoint(Milliseconds(time)); };
    arbiter::SelfFencing rule(node.last_quorum == 0 ? std::nullopt
                                                    : std::optional(at(node.last_quorum)));
    rule.observe({.corosync_responds = true, .quorate = node.quorate, .executor_runs = true},
                 at(now()));
    node.last_quorum = rule.last_quorum() == at(now()) ? now() : node.last_quorum;
    return rule.is_due(at(now()));
}

} // namespace twinsite::cluster_model
