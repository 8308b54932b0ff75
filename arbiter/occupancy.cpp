// Answers about what may be active on other hosts.
#include "arbiter/arbiter.hpp"

#include <twinsite/arbiter/activity.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace twinsite::arbiter {

const WitnessState& Arbiter::current_state() const {
    static const WitnessState unknown;
    return has_lease() ? seen_ : unknown;
}

/// Without the witness, there is no telling whether they have self-fenced or lead their site.
Names Arbiter::stragglers() const {
    Names hosts;
    if (!has_lease() || adapters_.clock.now() - last_join_ < plan_.bounds.gone + plan_.lease) {
        for (const auto& [host, since] : gone_since_) {
            if (since <= last_join_ && !seen_.is_dead(host)) {
                hosts.insert(host);
            }
        }
    }
    return hosts;
}

Reply Arbiter::about_users(const std::string& lun) const {
    const WitnessState& seen = current_state();
    Names vms;
    for (const auto& [vm, luns] : plan_.vms) {
        if (luns.contains(lun)) {
            vms.insert(vm);
        }
    }
    // A site that already writes the LUN must be able to restart it, whatever the other reports.
    const auto solo = seen.solos.find(lun);
    const bool ours =
        solo != seen.solos.end() && solo->second.site == plan_.hosts.site_of(plan_.own);
    Names users = users_elsewhere(plan_.hosts, standing(), seen, lun, vms,
                                  ours ? Unreported::is_ignored : Unreported::blocks);
    if (!has_lease()) {
        users.merge(stragglers());
    }
    if (users.empty()) {
        return {Proof::refused, 0, "no other partition uses the LUN"};
    }
    const bool being_fenced = std::ranges::all_of(users, [&](const std::string& host) {
        return seen.condemned.contains(host) && !seen.shows_life(host, members_);
    });
    return {Proof::given, being_fenced ? hint::being_fenced : 0,
            fmt::format("the LUN or its VMs may still be active on {}", fmt::join(users, ", "))};
}

Reply Arbiter::about_vm(const std::string& vm) {
    const auto find = [&] {
        return other_host_of(plan_.hosts, standing(), current_state(), vm, stragglers());
    };
    if (!find().empty()) {
        refresh();
    }
    const std::string host = find();
    return host.empty()
               ? Reply{Proof::refused, joins_, "no other host reports the VM"}
               : Reply{Proof::given, joins_, fmt::format("the VM may still be active on {}", host)};
}

} // namespace twinsite::arbiter
