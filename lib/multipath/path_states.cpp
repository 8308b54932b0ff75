#include "lib/multipath/grant_requests.hpp"
#include "lib/multipath/maps.hpp"
#include "lib/multipath/sessions.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/initiator/connection.hpp>
#include <twinsite/multipath/path_states.hpp>

#include <algorithm>
#include <cerrno>
#include <future>
#include <set>

namespace twinsite::multipath {

namespace {

constexpr Milliseconds portal_timeout{2000};
/// Until then, missing sessions may still be logging in.
constexpr std::chrono::seconds established_after{15};
constexpr const char* daemon_down = "multipathd=down";

std::string state_word(const Portal& portal, bool up) {
    return portal.address + (up ? "=up" : "=down");
}

/// Not the portal's port: LIO logs an error for each connection that does not log in.
std::string states_by_connecting(const Host& host, const Target& target, const Deadline& deadline) {
    const Deadline limit = deadline.within(host.clock, portal_timeout);
    const auto connect = [&](const Portal& portal) {
        const auto socket =
            initiator::connect_to(portal.address, target.grant_port, host.clock, limit);
        return state_word(
            portal, socket || (!target.grants && socket.error().error_number == ECONNREFUSED));
    };
    std::vector<std::future<std::string>> attempts(target.portals.size());
    std::ranges::transform(target.portals, attempts.begin(), [&](const Portal& portal) {
        return std::async(std::launch::async, connect, portal);
    });
    std::vector<std::string> words(attempts.size());
    std::ranges::transform(attempts, words.begin(), [](auto& attempt) { return attempt.get(); });
    return join(words, " ");
}

std::set<unsigned> reached_groups(const Target& target, std::string_view states) {
    const auto words = split(states);
    std::set<unsigned> groups;
    for (const Portal& portal : target.portals) {
        if (std::ranges::count(words, state_word(portal, true)) != 0) {
            groups.insert(portal.group);
        }
    }
    return groups;
}

} // namespace

Result<std::string> path_states(const Host& host, const Target& target, const Deadline& deadline) {
    const auto sessions = TRY(sessions_of(host, ""));
    const Attachments all = TRY(attachments(host));
    std::set<std::string> established;
    for (const Attachment& each : all) {
        if (each.volume.iqn == target.iqn && !each.closing &&
            host.clock.now() - each.since >= established_after) {
            established.insert(each.volume.wwid());
        }
    }
    std::vector<std::string> words(target.portals.size());
    std::ranges::transform(target.portals, words.begin(), [&](const Portal& portal) {
        // One volume that lacks the path is enough to make a failover stall.
        return state_word(portal, std::ranges::count_if(sessions, [&](const Session& each) {
                                      return each.up && each.mapped && each.leads_to(portal) &&
                                             established.contains(each.wwid);
                                  }) >= std::ssize(established));
    });
    if (established.empty()) {
        words = {states_by_connecting(host, target, deadline)};
    }
    if (!check_multipathd(host, deadline)) {
        words.emplace_back(daemon_down);
    }
    return join(words, " ");
}

Status check_reachable(const Host& host, const Target& target, const Deadline& deadline) {
    if (target.grants) { // only the active node answers
        return list_grants(host, target, "", {}, deadline).map([](const grant::Reply&) {});
    }
    for (const Portal& portal : target.portals) {
        const auto share =
            std::max(deadline.left(host.clock) / std::ssize(target.portals), Milliseconds(1));
        if (initiator::connect_to(portal.address, portal.port, host.clock,
                                  deadline.within(host.clock, share))) {
            return {};
        }
    }
    return fail(ErrorKind::unreachable, "no portal of " + target.iqn + " is reachable");
}

bool reaches_more(const Target& target, std::string_view other, std::string_view own) {
    const auto theirs = reached_groups(target, other);
    return other.find(daemon_down) == std::string_view::npos &&
           !std::ranges::includes(reached_groups(target, own), theirs);
}

Result<std::vector<std::string>> better_connected_hosts(const Host& host, const Target& target,
                                                        const Deadline& deadline) {
    std::vector<std::string> better;
    // Sessions also fail while the mirror suspends I/O, which no other host would cure.
    if (target.grants &&
        check_reachable(host, target, deadline.within(host.clock, portal_timeout))) {
        return better;
    }
    const std::string own = states_by_connecting(host, target, deadline);
    const auto published = TRY(attrd::values_of(target.attribute, host.runner, deadline));
    for (const auto& [node, states] : published) {
        if (node != target.node && reaches_more(target, states, own)) {
            better.push_back(node);
        }
    }
    return better;
}

} // namespace twinsite::multipath
