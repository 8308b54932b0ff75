#include <twinsite/arbiter/activity.hpp>

#include <algorithm>

namespace twinsite::arbiter {

namespace {

const Presence* reporting_presence(const WitnessState& seen, const std::string& host) {
    const auto found = seen.present.find(host);
    return found != seen.present.end() && found->second.activity.known ? &found->second : nullptr;
}

bool site_is_led_here(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                      const std::string& host) {
    return !both(seen.lead(hosts, hosts.site_of(host)).hosts, here.members).empty();
}

} // namespace

Names users_elsewhere(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                      const std::string& lun, const Names& vms, Unreported unreported) {
    Names users;
    for (const std::string& host : without(hosts.all(), here.members)) {
        if (seen.is_dead(host) || site_is_led_here(hosts, here, seen, host)) {
            continue;
        }
        const Presence* report = reporting_presence(seen, host);
        const bool uses = report != nullptr && (report->activity.luns.contains(lun) ||
                                                !both(report->activity.vms, vms).empty());
        const bool current =
            report != nullptr && report->activity.settled && !report->members.contains(here.host);
        if (uses || (!current && unreported == Unreported::blocks)) {
            users.insert(host);
        }
    }
    return users;
}

std::string other_host_of(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                          const std::string& vm, const Names& stragglers) {
    for (const std::string& host : hosts.all()) {
        if (host == here.host || seen.is_dead(host)) {
            continue;
        }
        const Presence* report = reporting_presence(seen, host);
        const bool complete = report != nullptr && report->activity.settled;
        if ((report != nullptr && report->activity.vms.contains(vm)) ||
            (!complete && stragglers.contains(host) && site_is_led_here(hosts, here, seen, host))) {
            return host;
        }
    }
    return {};
}

Names alive_despite_record(const Standing& here, const WitnessState& seen) {
    Names alive;
    for (const auto& record : seen.dead) {
        const std::string& host = record.first;
        // The presence of a dead host remains until its lease expires, and proves nothing.
        const auto lists_host = [&](const auto& other) {
            return !here.members.contains(other.first) && !seen.is_dead(other.first) &&
                   other.second.members.contains(host);
        };
        if (here.members.contains(host) ? here.quorate
                                        : std::ranges::any_of(seen.present, lists_host)) {
            alive.insert(host);
        }
    }
    return alive;
}

} // namespace twinsite::arbiter
