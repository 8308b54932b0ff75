#include "lib/site/model/ours.hpp"

#include <twinsite/base/copy_scores.hpp>
#include <twinsite/base/failback.hpp>
#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/paths.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

namespace twinsite::site {

namespace {

/// Until an admin asks for it, as docs/admin/site-affinity.md tells.
std::string send_home(const Policy& policy) {
    return fmt::format(
        "To fail back all resources, set \"failback\": \"automatic\", run \"twinsite apply --yes "
        "--wait 600\", then restore {} and run \"twinsite apply --yes\".",
        policy.failback == Failback::window ? "the window" : "\"manual\"");
}

/// Why the failback to COPY waits, and until when.
std::string delayed_failback(const Policy& policy, const LunEntry& lun, const CopyEntry& copy) {
    const auto end = parse_integer(copy.failback_wait, 0, INT64_C(1) << 33);
    std::string until;
    if (copy.readiness == readiness::unready || copy.failback_wait == failback::host_unready) {
        until = fmt::format("{} is ready, and then for {} s", copy.node, policy.failback_delay);
    } else if (!end) {
        until = fmt::format("its copy on {} has been up to date for {} s", copy.node,
                            policy.failback_delay);
    } else {
        until = fmt::format("{:%H:%M:%S}{}", fmt::localtime(static_cast<std::time_t>(*end)),
                            copy.readiness == readiness::settling
                                ? fmt::format(", and until {} has settled", copy.node)
                                : "");
    }
    return fmt::format("The failback waits until {} (\"failback_delay\"). To skip the wait, run "
                       "\"twinsite move lun {} --to {} --yes\".",
                       until, lun.lun->name, lun.lun->home);
}

const LunEntry* lun_away(const SiteMap& map, const Vm& vm) {
    const auto found = std::find_if(map.luns.begin(), map.luns.end(), [&](const LunEntry& entry) {
        return entry.place != Place::home && capabilities_of(*entry.lun).fails_over &&
               std::find(vm.luns.begin(), vm.luns.end(), entry.lun->name) != vm.luns.end();
    });
    return found == map.luns.end() ? nullptr : &*found;
}

/// Whether a LUN with a target draws it, more than it clings to its host (see scores.hpp).
bool follows_a_lun(const Topology& topology, const Vm& vm) {
    return topology.policy.vm_follows_lun &&
           std::any_of(topology.luns.begin(), topology.luns.end(), [&](const Lun& lun) {
               return capabilities_of(lun).fails_over &&
                      std::find(vm.luns.begin(), vm.luns.end(), lun.name) != vm.luns.end();
           });
}

} // namespace

std::string_view to_string(Place place) {
    switch (place) {
    case Place::home:
        return "home";
    case Place::away:
        return "away";
    case Place::stopped:
        return "stopped";
    case Place::unknown:
        return "unknown";
    case Place::beyond:
        return "beyond";
    }
    return "unknown";
}

std::string_view to_string(CopyState state) {
    switch (state) {
    case CopyState::good:
        return "up to date";
    case CopyState::alone:
        return "up to date, peer unknown";
    case CopyState::poor:
        return "not up to date";
    case CopyState::never:
        return "must not be promoted";
    case CopyState::unknown:
        return "unknown";
    }
    return "unknown";
}

namespace {

std::string node_word(const NodeState* state) {
    if (state == nullptr) {
        return "not in the cluster";
    }
    if (state->unclean) {
        return "UNCLEAN";
    }
    if (!state->online) {
        return "OFFLINE";
    }
    if (state->pending) {
        return "joining";
    }
    if (state->maintenance) {
        return "maintenance";
    }
    if (!state->standby && state->attributes.contains(drained_attribute)) {
        return "drained";
    }
    return state->standby ? "standby" : "online";
}

CopyState copy_state(const Lun& lun, const NodeState* node) {
    if (node == nullptr || !node->online) {
        return CopyState::unknown;
    }
    const auto found = node->attributes.find("master-" + mirror_id(lun.name));
    if (found == node->attributes.end()) {
        return CopyState::unknown;
    }
    if (found->second == "-INFINITY") {
        return CopyState::never;
    }
    const auto score = parse_integer(found->second, -1000000, 1000000);
    constexpr CopyScores known;
    if (!score) {
        return CopyState::unknown;
    }
    if (*score >= known.good) {
        return CopyState::good;
    }
    return *score >= known.peer_unknown ? CopyState::alone
                                        : (*score < 0 ? CopyState::never : CopyState::poor);
}

std::string fault_of(const ResourceState* state) {
    if (state == nullptr) {
        return "not configured";
    }
    if (state->blocked) {
        return "FAILED and blocked";
    }
    if (state->failed) {
        return "FAILED";
    }
    if (!state->managed) {
        return "unmanaged";
    }
    return state->pending;
}

std::string degraded_reason(const ResourceState& state) {
    const auto found = std::ranges::find_if(
        state.failures, [](const FailedAction& each) { return each.degraded && each.current; });
    return found == state.failures.end() ? "" : found->reason;
}

bool is_planned(const NodeState* node) {
    return node != nullptr && !node->unclean &&
           (node->standby || node->maintenance || node->attributes.contains(drained_attribute));
}

/// Places by site, with the doubt that an unclean node brings.
class Where {
public:
    Where(const Topology& topology, const ClusterState& state)
        : state_(state) {
        for (const Node& node : topology.nodes) {
            site_of_.emplace(node.name, node.site);
        }
    }
    [[nodiscard]] std::string site(std::string_view node) const {
        const auto found = site_of_.find(node);
        return found == site_of_.end() ? std::string{} : found->second;
    }
    [[nodiscard]] Place place(std::string_view node, std::string_view home) const {
        if (node.empty()) {
            return Place::stopped;
        }
        const NodeState* state = state_.node(node);
        if (state == nullptr || state->unclean) {
            return Place::unknown;
        }
        return site(node) == home ? Place::home : Place::away;
    }

private:
    const ClusterState& state_;
    std::unordered_map<std::string_view, std::string> site_of_;
};

/// What the mirror agent on NODE shows of LUN: the node attribute mirror-FACT-LUN.
std::optional<std::int64_t> shown(std::string_view fact, const Lun& lun, const NodeState* node) {
    if (node == nullptr || !node->online) {
        return {};
    }
    const auto told = node->attributes.find(fmt::format("mirror-{}-{}", fact, lun.name));
    const auto value = told == node->attributes.end() ? fail(ErrorKind::not_found, "not told")
                                                      : parse_integer(told->second, 0, INT64_MAX);
    return value ? std::optional(*value) : std::nullopt;
}

std::string online_attribute(const NodeState* node, const std::string& name) {
    return node != nullptr && node->online && node->attributes.contains(name)
               ? node->attributes.at(name)
               : "";
}

bool runs_on(const ResourceState* mirror, std::string_view node) {
    return mirror != nullptr &&
           std::any_of(mirror->running.begin(), mirror->running.end(),
                       [&](const Instance& each) { return each.node == node; });
}

/// "" unless all of PARTS run on the same node.
std::string common_node(const std::vector<const ResourceState*>& parts) {
    const bool together = std::ranges::all_of(parts, [&](const ResourceState* part) {
        return part != nullptr && !part->running.empty() &&
               part->running.front().node == parts.front()->running.front().node;
    });
    return together && !parts.empty() ? parts.front()->running.front().node : "";
}

LunEntry lun_entry(const Lun& lun, const ClusterState& state, const Where& where) {
    LunEntry entry;
    entry.lun = &lun;
    const ResourceState* mirror = state.resource(mirror_id(lun.name));
    std::vector<const ResourceState*> parts;
    for (const std::string& id : service_resources(lun)) {
        parts.push_back(state.resource(id));
    }
    entry.served_on = common_node(parts);
    entry.datastore_percent = datastore_usage(lun, state);
    parts.insert(parts.begin(), mirror);
    if (mirror != nullptr) {
        entry.promoted_on = mirror->promoted_on();
    }
    if (!capabilities_of(lun).fails_over && mirror != nullptr) {
        for (const Instance& instance : mirror->running) {
            if (instance.promoted && where.site(instance.node) == lun.home) {
                entry.promoted_on = instance.node;
            }
        }
        entry.served_on = entry.promoted_on;
    }
    entry.site = where.site(entry.promoted_on);
    // What the promoted copy says; another one's word would be an old one.
    entry.behind_kib = shown("behind", lun, state.node(entry.promoted_on));
    entry.place = where.place(entry.promoted_on, lun.home);
    for (const Replica& replica : lun.replicas()) {
        const NodeState* node = state.node(replica.node);
        entry.copies.push_back(
            {.node = replica.node,
             .state = copy_state(lun, node),
             .running = runs_on(mirror, replica.node),
             .pool_percent = shown("pool", lun, node),
             .failback_wait = online_attribute(node, failback::attribute(lun.name)),
             .readiness = online_attribute(node, readiness::attribute)});
        entry.verified = std::max(entry.verified, shown("verified", lun, node));
    }
    if (const std::string& node = lun.mirror.tiebreaker; !node.empty()) {
        entry.tiebreaker_missing =
            !runs_on(mirror, node) || where.place(node, lun.home) == Place::unknown;
    }
    for (const ResourceState* part : parts) {
        if (part != nullptr) {
            entry.disabled = entry.disabled || part->disabled;
            entry.degraded = entry.degraded.empty() ? degraded_reason(*part) : entry.degraded;
        }
        if (const std::string fault = fault_of(part); !fault.empty() && entry.fault.empty()) {
            entry.fault = part == nullptr ? fault : fmt::format("{} {}", part->id, fault);
        }
    }
    return entry;
}

VmEntry vm_entry(const Vm& vm, const ClusterState& state, const Where& where) {
    VmEntry entry;
    entry.vm = &vm;
    const ResourceState* resource = state.resource(vm_id(vm.name));
    if (resource != nullptr && !resource->running.empty()) {
        entry.node = resource->running.front().node;
    }
    entry.site = where.site(entry.node);
    entry.place = where.place(entry.node, vm.home);
    entry.fault = fault_of(resource);
    if (resource != nullptr) {
        entry.disabled = resource->disabled;
        entry.degraded = degraded_reason(*resource);
    }
    if (resource != nullptr && resource->running.size() > 1 && !resource->blocked) {
        entry.fault = resource->migrating ? "Migrating" : "seen on several nodes";
    }
    return entry;
}

} // namespace

SiteMap map_sites(const Topology& topology, const ClusterState& state) {
    SiteMap map;
    map.cluster = topology.cluster;
    map.quorate = state.quorate;
    map.dc = state.dc;
    map.witness = topology.witness;
    if (topology.policy.isolation == Isolation::arbitrated) {
        map.witness = topology.arbitration.urls.empty() ? "" : topology.arbitration.urls.front();
    }
    map.sites = topology.sites;
    const Where where(topology, state);
    std::unordered_map<std::string_view, std::size_t> node_index;
    for (const Node& node : topology.nodes) {
        node_index.emplace(node.name, map.nodes.size());
        map.nodes.push_back(
            {&node, node_word(state.node(node.name)), 0, is_planned(state.node(node.name))});
    }
    std::unordered_map<std::string_view, std::string> lun_site;
    for (const Lun& lun : topology.luns) {
        map.luns.push_back(lun_entry(lun, state, where));
        map_paths(topology, state, map.luns.back());
        // A converged LUN is on both sides: no VM can be apart from it.
        lun_site.emplace(lun.name,
                         !capabilities_of(lun).fails_over ? std::string() : map.luns.back().site);
    }
    for (const Vm& vm : topology.vms) {
        VmEntry entry = vm_entry(vm, state, where);
        for (const std::string& lun : vm.luns) {
            const auto found = lun_site.find(lun);
            if (found != lun_site.end() && !found->second.empty() && !entry.site.empty() &&
                found->second != entry.site) {
                entry.apart = true;
            }
        }
        if (const auto at = node_index.find(entry.node); at != node_index.end()) {
            map.nodes[at->second].used_mib += vm.memory_mib;
        }
        map.vms.push_back(std::move(entry));
    }
    return map;
}

std::string missing_in(const SiteMap& map) {
    for (const NodeEntry& node : map.nodes) {
        if (node.state != "online") {
            return fmt::format("{} is {}", node.node->name, node.state);
        }
    }
    for (const LunEntry& lun : map.luns) {
        if (lun.disabled && lun.fault.empty() &&
            std::ranges::none_of(lun.copies, &CopyEntry::running)) {
            continue;
        }
        for (const CopyEntry& copy : lun.copies) {
            if (!copy.running || copy.state != CopyState::good) {
                return fmt::format("{} on {}: {}", lun.lun->name, copy.node,
                                   copy.running ? to_string(copy.state) : "its mirror is stopped");
            }
            if (std::string why = why_unreachable(lun, copy.node); !why.empty() && !lun.disabled) {
                return why;
            }
        }
        if (lun.tiebreaker_missing) {
            return fmt::format("{}: its tiebreaker is not running", lun.lun->name);
        }
        if (!lun.fault.empty()) {
            return fmt::format("{}: {}", lun.lun->name, lun.fault);
        }
    }
    for (const VmEntry& vm : map.vms) {
        if ((vm.place == Place::stopped && !vm.disabled) || vm.place == Place::unknown ||
            !vm.fault.empty()) {
            return fmt::format("{}: {}", vm.vm->name,
                               vm.fault.empty() ? to_string(vm.place) : vm.fault);
        }
    }
    return {};
}

std::string how_it_returns(const Topology& topology, const LunEntry& lun) {
    const Policy& policy = topology.policy;
    for (const CopyEntry& copy : lun.copies) {
        if (policy.failback == Failback::automatic && !lun.promoted_on.empty() &&
            !copy.failback_wait.empty() && topology.node(copy.node)->site == lun.lun->home) {
            return delayed_failback(policy, lun, copy);
        }
    }
    // Where it is promoted nowhere nothing holds it, and a converged one is promoted on both sides.
    if (policy.failback == Failback::automatic || lun.promoted_on.empty() ||
        !capabilities_of(*lun.lun).fails_over) {
        return "It fails back automatically when its home copy is up to date; see the mirror's "
               "state.";
    }
    if (policy.failback == Failback::window) {
        return fmt::format("It returns in the failback window {}, when its home copy is up to "
                           "date{}; see the mirror's state.",
                           policy.window,
                           policy.failback_delay == 0 ? ""
                                                      : fmt::format(" and has been stable for {} s",
                                                                    policy.failback_delay));
    }
    return fmt::format("\"failback\" is manual: it stays there. {}", send_home(policy));
}

std::string how_it_returns(const Topology& topology, const SiteMap& map, const VmEntry& vm) {
    const Policy& policy = topology.policy;
    const bool follows = follows_a_lun(topology, *vm.vm);
    const LunEntry* away = lun_away(map, *vm.vm);
    if (policy.failback == Failback::automatic || vm.node.empty() || (follows && away == nullptr)) {
        return "It fails back automatically when its LUN and a host are available; see \"crm_mon "
               "-1\" for failures.";
    }
    if (policy.failback == Failback::window && !policy.vm_follows_lun) {
        return fmt::format("It returns in the failback window {}; see \"crm_mon -1\" for failures.",
                           policy.window);
    }
    if (!follows) {
        return fmt::format("\"failback\" is {}: it stays there. {}",
                           policy.failback == Failback::manual ? "manual" : "a window for LUNs",
                           send_home(policy));
    }
    if (policy.failback == Failback::window) {
        return fmt::format("It returns with its LUN {}, in the failback window {}; see \"crm_mon "
                           "-1\" for failures.",
                           away->lun->name, policy.window);
    }
    return fmt::format("\"failback\" is manual: it stays with its LUN {}. {}", away->lun->name,
                       send_home(policy));
}

} // namespace twinsite::site
