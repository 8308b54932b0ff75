#include "twinsited/manual_moves.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/manual_moves.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::daemon {

namespace {

constexpr Milliseconds move_poll_interval{30'000};
constexpr Milliseconds move_quiet_time{3000};
constexpr Milliseconds move_round_timeout{60'000};

using MoveAttributes = std::map<std::string, std::string>;

/// What crm_mon shows.
struct VmLocations {
    std::map<std::string, std::string> host_of{};
    std::map<std::string, std::string> site_of{};
    MoveAttributes attributes{}; ///< those of this host that are maintained here
    bool online = false;         ///< and neither drained, unready nor settling
    bool in_flux = false;
    std::set<std::string> too_large{}; ///< for the memory that is free on this host
};

Result<VmLocations> parse_vm_locations(std::string_view text, const std::string& node) {
    const auto document = TRY(xml::parse(text));
    const xml::Element root = xml::root_of(document);
    if (!root.child("resources")) {
        return fail(ErrorKind::protocol, "crm_mon did not list the resources");
    }
    VmLocations seen;
    seen.in_flux = root.child("summary").child("current_dc").attribute("present") != "true";
    for (const xml::Element& resource : root.child("resources").children("resource")) {
        const auto hosts = resource.children("node");
        // Between migrate_to and migrate_from, a VM is active on both hosts.
        seen.in_flux = seen.in_flux || resource.attribute("pending") == "Migrating" ||
                       (hosts.size() > 1 && resource.attribute("managed") == "true" &&
                        resource.attribute("failed") != "true");
        // After an interrupted migration it is listed on both too, and may not have arrived here.
        for (const xml::Element& each : hosts) {
            std::string& host = seen.host_of[resource.attribute("id")];
            host = host.empty() || host == node ? each.attribute("name") : host;
        }
    }
    for (const xml::Element& each : root.child("nodes").children("node")) {
        if (each.attribute("name") == node) {
            seen.online = each.attribute("online") == "true" && each.attribute("standby") != "true";
        }
    }
    for (const xml::Element& each : root.child("node_attributes").children("node")) {
        const std::string host = each.attribute("name");
        for (const xml::Element& pair : each.children("attribute")) {
            const std::string name = pair.attribute("name");
            if (name == site::site_attribute) {
                seen.site_of[host] = pair.attribute("value");
            } else if (host == node && (name == site::drained_attribute ||
                                        (name == readiness::attribute &&
                                         pair.attribute("value") != readiness::ready))) {
                seen.online = false;
            } else if (host == node && (name == site::settled_attribute ||
                                        name.starts_with(site::moved_attribute("")))) {
                seen.attributes[name] = pair.attribute("value");
            }
        }
    }
    return seen;
}

std::optional<std::int64_t> memory_utilization(const xml::Element& owner) {
    for (const xml::Element& pair : owner.child("utilization").children("nvpair")) {
        if (pair.attribute("name") == "hv_memory") {
            return parse_integer(pair.attribute("value"), 0, INT32_MAX).value_or(0);
        }
    }
    return {};
}

/// The VMs among those of PATTERN that are elsewhere, and for which NODE has no room. Pacemaker can
/// let such a VM evict one that prefers this host too, and then the reverse, without end.
Result<std::set<std::string>> vms_without_room(const std::string& node, const std::string& pattern,
                                               VmLocations seen, process::CommandRunner& runner,
                                               const Deadline& deadline) {
    auto away = site::yielded_resources(pattern);
    std::erase_if(away, [&](const std::string& vm) {
        return seen.host_of[vm].empty() || seen.host_of[vm] == node;
    });
    std::set<std::string> found;
    if (away.empty() || !seen.online) {
        return found;
    }
    const std::string text = TRY(runner.run_ok(
        {cibadmin::query(fmt::format("/cib/configuration/nodes/node[@uname='{}']"
                                     "|/cib/configuration/resources/primitive[utilization]",
                                     node)),
         {},
         {}},
        deadline));
    const auto document = TRY(xml::parse(text));
    std::optional<std::int64_t> capacity;
    std::int64_t used = 0;
    std::map<std::string, std::int64_t> needs;
    for (const xml::Element& each : xml::root_of(document).children()) {
        if (each.is("node")) {
            capacity = memory_utilization(each);
        } else {
            const std::string id = each.attribute("id");
            needs[id] = memory_utilization(each).value_or(0);
            used += seen.host_of[id] == node ? needs[id] : 0;
        }
    }
    std::ranges::copy_if(away, std::inserter(found, found.end()),
                         [&](const auto& vm) { return capacity && used + needs[vm] > *capacity; });
    return found;
}

/// PATTERN lists the VMs that prefer this host.
MoveAttributes wanted_move_attributes(const ManualMoves& moves, const std::string& pattern,
                                      VmLocations seen) {
    MoveAttributes wanted;
    bool settled = seen.online && !pattern.empty();
    for (const std::string& vm : site::yielded_resources(pattern)) {
        const std::string& host = seen.host_of[vm];
        const std::string mark = site::moved_attribute(vm);
        if (host.empty() || host == moves.node) {
            continue;
        }
        if (seen.site_of[host] == seen.site_of[moves.node] &&
            (moves.requested.contains(vm) || seen.attributes.contains(mark))) {
            wanted[mark] = moves.node;
        } else if (!seen.too_large.contains(vm)) {
            settled = false;
        }
    }
    if (settled) {
        wanted[std::string(site::settled_attribute)] = site::settled_value(moves.node, pattern);
    }
    return wanted;
}

/// Additions come first, so that a moved VM is always covered by one of the attributes.
Status write_move_attributes(const MoveAttributes& current, const MoveAttributes& wanted,
                             process::CommandRunner& runner, const Deadline& deadline) {
    for (const auto& [name, value] : wanted) {
        if (const auto found = current.find(name);
            found == current.end() || found->second != value) {
            TRY(attrd::NodeAttribute(name, runner).set(value, deadline));
        }
    }
    for (const auto& each : current) {
        if (!wanted.contains(each.first)) {
            TRY(attrd::NodeAttribute(each.first, runner).remove(deadline));
        }
    }
    return {};
}

struct MoveConstraints {
    std::string text{}; ///< the whole answer
    std::string pattern{};
    std::set<std::string> requested{};
    bool has_attributes = false;
};

Result<MoveConstraints> query_move_constraints(const std::string& node,
                                               process::CommandRunner& runner,
                                               const Deadline& deadline) {
    const std::string id = std::string(site::yield_prefix) + node;
    const std::string path = fmt::format(
        "/cib/configuration/constraints/rsc_location[@id='{}' or starts-with(@id,'cli-')]"
        "|/cib/status/node_state[@uname='{}']/transient_attributes/*/nvpair[@name='{}' or "
        "starts-with(@name,'{}')]",
        id, node, site::settled_attribute, site::moved_attribute(""));
    const auto answer = TRY(runner.run({cibadmin::query(path), {}, {}}, deadline));
    if (answer.exit_code == cibadmin::no_such_object) {
        return MoveConstraints{};
    }
    if (!answer.ok()) {
        return fail(ErrorKind::unreachable, answer.error_text());
    }
    const auto document = TRY(xml::parse(answer.out));
    const xml::Element root = xml::root_of(document);
    MoveConstraints found{.text = answer.out};
    for (const xml::Element& each : root.is("xpath-query") ? root.children() : std::vector{root}) {
        if (each.is("nvpair")) {
            found.has_attributes = true;
        } else if (each.attribute("id") == id) {
            found.pattern = each.attribute("rsc-pattern");
        } else if (each.attribute("id").starts_with("cli-prefer-") ||
                   each.attribute("id").ends_with("-on-" + node)) {
            found.requested.insert(each.attribute("rsc"));
        }
    }
    return found;
}

} // namespace

Status update_manual_moves(ManualMoves& moves, MoveRound round, process::CommandRunner& runner,
                           const Deadline& deadline) {
    moves.postponed = false;
    if (round != MoveRound::routine) {
        moves.at_rest.clear();
    }
    if (moves.node.empty()) {
        moves.node = trim(TRY(runner.run_ok({{"crm_node", "--name"}, {}, {}}, deadline)));
    }
    const auto constraints = TRY(query_move_constraints(moves.node, runner, deadline));
    if (constraints.pattern.empty() && !constraints.has_attributes) {
        moves = {}; // the name may be from Debian's default cluster, which deploy replaces
        return {};
    }
    moves.requested.insert(constraints.requested.begin(), constraints.requested.end());
    if (round == MoveRound::requests || constraints.text == moves.at_rest) {
        return {};
    }
    moves.at_rest.clear();
    const auto status =
        TRY(runner.run_ok({{"crm_mon", "--output-as=xml", "--inactive", "--exclude=all",
                            "--include=dc,nodes,resources,attributes"},
                           {},
                           {}},
                          deadline));
    auto seen = TRY(parse_vm_locations(status, moves.node));
    seen.too_large = TRY(vms_without_room(moves.node, constraints.pattern, seen, runner, deadline));
    const MoveAttributes wanted = wanted_move_attributes(moves, constraints.pattern, seen);
    // A request counts until its VM has arrived. VMs that evict each other never stop migrating.
    moves.postponed = seen.in_flux;
    if (moves.postponed) {
        const auto settled = wanted.find(std::string(site::settled_attribute));
        return seen.too_large.empty() || settled == wanted.end() ||
                       seen.attributes.contains(settled->first)
                   ? Status()
                   : attrd::NodeAttribute(settled->first, runner).set(settled->second, deadline);
    }
    TRY(write_move_attributes(seen.attributes, wanted, runner, deadline));
    moves.requested.clear();
    moves.settled = wanted.contains(std::string(site::settled_attribute));
    // A VM that is stopped or elsewhere can change its place without an action on this host.
    const auto is_here = [&](const std::string& vm) {
        const auto host = seen.host_of.find(vm);
        return host != seen.host_of.end() && host->second == moves.node;
    };
    if (moves.settled && wanted == seen.attributes &&
        std::ranges::all_of(site::yielded_resources(constraints.pattern), is_here)) {
        moves.at_rest = constraints.text;
    }
    return {};
}

void ManualMoveWatch::take(const Message& message) {
    const bool leaves = message.action == "migrate_to" || message.action == "stop";
    if (message.agent != "vm" ||
        !(leaves || message.action == "start" || message.action == "migrate_from")) {
        return;
    }
    activity_ = true;
    const bool begins = message.kind == Message::Kind::begin;
    due_ = clock_.now() + (begins ? move_poll_interval : move_quiet_time);
    if (leaves && begins) {
        departure_ = true;
        turn();
    }
}

void ManualMoveWatch::review() {
    activity_ = true;
    due_ = {};
}

void ManualMoveWatch::turn() {
    if (round_) {
        const auto ended = round_->wait(clock_, Deadline(clock_.now()));
        if (!ended) {
            return;
        }
        round_.reset();
        moves_ = ended->value_or(moves_);
        if (moves_.postponed) {
            due_ = std::min(due_, clock_.now() + move_quiet_time);
        }
    }
    MoveRound kind = MoveRound::requests;
    if (!std::exchange(departure_, false)) {
        if (clock_.now() < due_) {
            return;
        }
        due_ = clock_.now() + move_poll_interval;
        kind = std::exchange(activity_, false) ? MoveRound::full : MoveRound::routine;
    }
    round_.emplace([moves = moves_, kind]() mutable -> Result<ManualMoves> {
        process::SystemCommandRunner runner;
        const SystemClock clock;
        if (const Status done = update_manual_moves(moves, kind, runner,
                                                    Deadline::after(clock, move_round_timeout));
            !done) {
            log::debug("cannot track manual moves: {}", done.error().message);
        }
        return moves;
    });
}

void ManualMoveWatch::withdraw(process::CommandRunner& runner) {
    if (round_) {
        if (const auto ended = round_->wait(clock_, Deadline::after(clock_, Milliseconds(500)))) {
            moves_ = ended->value_or(moves_);
        }
        round_.reset();
    }
    if (moves_.settled) {
        // If Pacemaker has stopped, the attribute is gone already.
        static_cast<void>(attrd::NodeAttribute(std::string(site::settled_attribute), runner)
                              .remove(Deadline::after(clock_, move_quiet_time)));
    }
}

} // namespace twinsite::daemon
