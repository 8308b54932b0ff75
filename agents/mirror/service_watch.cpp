#include "agents/mirror/service_watch.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/service_addresses.hpp>
#include <twinsite/block/holders.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/peers.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace twinsite::mirror {

namespace {

constexpr const char* unfit_fact = "unfit";
constexpr Milliseconds fitness_timeout{3000};
constexpr Milliseconds handover_step_timeout{15'000};

} // namespace

ServiceWatch::ServiceWatch(const std::string& resource, const Folders& folders,
                           ServicePolicy policy, process::CommandRunner& runner, Clock& clock)
    : resource_(resource)
    , folders_(folders)
    , policy_(std::move(policy))
    , runner_(runner)
    , clock_(clock)
    , facts_(resource, folders.run, runner, clock)
    , handover_(folders.run, resource) {}

void ServiceWatch::note_addresses() const {
    const auto note = service_addresses::note_of(folders_.run, resource_);
    if (policy_.addresses.empty()) {
        remove_file(note);
    } else if (read_file(note).value_or("") != policy_.addresses) {
        const Status noted = make_state_folder(folders_.run).and_then([&] {
            return replace_file(note, policy_.addresses);
        });
        if (!noted) {
            log::warning("{}: {}", resource_, noted.error().message);
        }
    }
}

std::string ServiceWatch::fault(const Observation& seen) const {
    if (std::ranges::all_of(seen.volumes, &Volume::client)) {
        return {}; // a tiebreaker serves nothing
    }
    if (!policy_.addresses.empty() && lacks_carrier(policy_.addresses, local_networks())) {
        return no_carrier;
    }
    const auto issues_no_grants = [&](const Volume& volume) {
        return GrantFault(folders_.devices, fmt::format("{}:{}", drbd_major, volume.minor))
            .stands();
    };
    return std::ranges::any_of(seen.volumes, issues_no_grants) ? no_grants : "";
}

/// A peer's link watcher reports a lost carrier long before its monitor does. Without an answer,
/// the LUN stays.
bool ServiceWatch::has_fit_peer(const Observation& seen, const Deadline& deadline) const {
    const Deadline soon = deadline.within(clock_, fitness_timeout);
    std::set<std::string> unfit;
    for (const std::string& name : {facts_.attribute(unfit_fact), offer_attribute(resource_)}) {
        const auto values = attrd::values_of(name, runner_, soon);
        if (!values) {
            return false;
        }
        for (const auto& [node, value] : *values) {
            if (value != takes_over) {
                unfit.insert(to_lower(node));
            }
        }
    }
    unfit.erase(to_lower(policy_.node));
    return unfit.size() < seen.peers.size();
}

Assessment ServiceWatch::weigh(const Observation& seen, Assessment now, UnixTime time,
                               const Deadline& deadline) const {
    note_addresses();
    ServiceFacts facts{.fault = fault(seen), .handover = handover_.state(clock_.now())};
    if (facts.fault.empty()) {
        facts_.withdraw(unfit_fact, deadline);
    } else {
        facts_.show(unfit_fact, facts.fault, time, deadline);
        facts.peer_is_fit =
            seen.role == Role::primary && is_whole(seen) && has_fit_peer(seen, deadline);
    }
    return weigh_service(seen, std::move(now), facts);
}

void ServiceWatch::prepare_demotion(const Observation& seen, const Deadline& deadline) const {
    const auto is_open = [](const Volume& volume) {
        return !block::holders(drbd_major, volume.minor).empty();
    };
    if (seen.role != Role::primary || seen.suspended.empty() ||
        handover_.state(clock_.now()) == Handover::State::none ||
        std::ranges::any_of(seen.volumes, is_open) || !handover_.take(clock_.now())) {
        return;
    }
    if (const Status dropped = drop_suspended_writes(
            resource_, runner_, {clock_, deadline.within(clock_, handover_step_timeout)});
        !dropped) {
        log::warning("{}", dropped.error().message);
    }
}

void ServiceWatch::finish_handover(LocalReplica& mirror, const Deadline& deadline) const {
    if (handover_.state(clock_.now()) != Handover::State::taken) {
        return;
    }
    if (const Status up = mirror.bring_up(deadline.within(clock_, handover_step_timeout)); !up) {
        log::warning("{}: cannot attach its disks again: {}", resource_, up.error().message);
        return; // the next monitor tries again
    }
    handover_.forget();
}

void ServiceWatch::withdraw(const Deadline& deadline) const {
    remove_file(service_addresses::note_of(folders_.run, resource_));
    handover_.forget();
    facts_.withdraw(unfit_fact, deadline);
}

} // namespace twinsite::mirror
