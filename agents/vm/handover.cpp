#include "agents/vm/handover.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>

namespace twinsite::vm {

namespace {

using Holders = attrd::Values;

constexpr Milliseconds poll_interval{300};
constexpr Milliseconds cluster_timeout{30000};
/// What a failover pays when a target died in the middle of a migration.
constexpr Milliseconds dead_target_timeout{3000};
constexpr Milliseconds target_timeout{15000};

/// Its value is the target. Several nodes hold it, because a node takes its values along.
attrd::PrivateAttribute record(const Context& context) {
    return {fmt::format("twinsite-migration-{}", context.request.resource()), context.commands};
}

Deadline for_the_cluster(const Context& context) {
    const Deadline& deadline = context.request.deadline;
    return deadline.within(context.clock,
                           std::min(cluster_timeout, deadline.left(context.clock) / 2));
}

/// The last result of ATTEMPT, which is made until it succeeds: daemons are respawned.
template <typename Attempt>
auto persist(const Context& context, const Deadline& deadline, const Attempt& attempt) {
    decltype(attempt()) result;
    poll_until(context.clock, deadline, poll_interval, [&] {
        auto next = attempt();
        // A last attempt without time would hide the reason.
        if (next || result || !deadline.passed(context.clock)) {
            result = std::move(next);
        }
        return result.has_value();
    });
    return result;
}

Result<std::string> run(const Context& context, std::vector<std::string> argv,
                        const Deadline& deadline) {
    return context.commands.run_ok({std::move(argv), {}, {}}, deadline);
}

/// "" when the CIB does not say.
std::string node_state(const Context& context, const std::string& node, const Deadline& deadline) {
    const std::string path = fmt::format("/cib/status/node_state[@uname='{}']", node);
    return run(context, {"cibadmin", "--query", "--xpath", path}, deadline).value_or("");
}

Standing standing(const Context& context, const std::string& node, const Deadline& deadline) {
    return standing_of(node_state(context, node, deadline), context.request.resource());
}

/// Its calls on that node.
std::vector<xml::Element> history(const xml::Element& state, std::string_view resource) {
    for (const xml::Element& entry :
         state.child("lrm").child("lrm_resources").children("lrm_resource")) {
        if (entry.attribute("id") == resource) {
            return entry.children("lrm_rsc_op");
        }
    }
    return {};
}

/// A shutdown stops them all, and fencing erases their history.
bool has_active_resources(const xml::Element& state) {
    const auto left_it_active = [](const xml::Element& call) {
        const std::string result = call.attribute("rc-code");
        return call.attribute("id").ends_with("_last_0") && call.attribute("operation") != "stop" &&
               (result == "0" || result == "8" || call.attribute("op-status") == "-1");
    };
    return std::ranges::any_of(state.child("lrm").child("lrm_resources").children("lrm_resource"),
                               [&](const xml::Element& resource) {
                                   return std::ranges::any_of(resource.children("lrm_rsc_op"),
                                                              left_it_active);
                               });
}

/// Pacemaker 2.1 writes words, 3 the time since when it holds.
bool holds(const std::string& value) {
    return !value.empty() && value != "0" && value != "false" && value != "offline";
}

/// Pacemaker Remote: in no partition, and without a controller.
bool is_remote(const xml::Element& state) {
    return state.attribute("remote_node") == "true";
}

bool is_told_to_shut_down(const xml::Element& state) {
    return std::ranges::any_of(
        state.child("transient_attributes").child("instance_attributes").children("nvpair"),
        [](const xml::Element& pair) {
            return pair.attribute("name") == "shutdown" && holds(pair.attribute("value"));
        });
}

/// The nodes that hold the record, by the target that it names.
using Handovers = std::map<std::string, std::vector<std::string>>;

/// It goes into an XPath and a URI. A node without a name goes by its address.
bool is_node_name(std::string_view name) {
    return !name.starts_with('-') && std::ranges::all_of(name, [](unsigned char letter) {
        return std::isalnum(letter) != 0 || letter == '-' || letter == '_' || letter == '.' ||
               letter == ':';
    });
}

Result<Handovers> open_handovers(const Context& context, const Deadline& deadline) {
    const Holders holders = TRY(record(context).values(deadline));
    Handovers open;
    for (const auto& [holder, target] : holders) {
        if (is_node_name(target)) {
            open[target].push_back(holder);
        } else {
            log::warning("ignoring {} of {}: the value is not a node name", record(context).name,
                         printable(holder, 64));
        }
    }
    return open;
}

Status write_record(const Context& context, const std::string& target, const Deadline& deadline) {
    const std::string source = context.request.node();
    TRY(record(context).set(target, target, deadline));
    TRY(record(context).set(source, target, deadline));
    Holders holders = TRY(record(context).values(deadline));
    if (holders[target] != target || holders[source] != target) {
        return fail(ErrorKind::timeout, "pacemaker-attrd did not record the migration");
    }
    return {};
}

void withdraw(const Context& context, const std::vector<std::string>& holders,
              const Deadline& deadline) {
    for (const std::string& holder : holders) {
        if (const auto removed = record(context).remove(holder, deadline); !removed) {
            log::info("cannot remove the migration record of {}: {}", holder,
                      removed.error().message);
        }
    }
}

/// Pacemaker starts a resource nowhere before it has probed every node without a history of it.
Status have_probed(const Context& context, const std::string& target, const Deadline& deadline) {
    const std::string resource(context.request.resource());
    log::notice("Pacemaker did not finish the migration on {0}: crm_resource --refresh "
                "--resource {1} --node {0}",
                target, resource);
    TRY(run(context, {"crm_resource", "--refresh", "--resource", resource, "--node", target},
            deadline));
    const bool erased = poll_until(context.clock, deadline, poll_interval, [&] {
        const auto state = xml::parse(node_state(context, target, deadline));
        return state && history(xml::root_of(*state), resource).empty();
    });
    if (!erased) {
        return fail(ErrorKind::timeout,
                    "Pacemaker did not clear the resource history on that node");
    }
    // Each of them would now look half done, and cost the guest a restart.
    const std::string migrations =
        fmt::format("/cib/status//lrm_resource[@id='{}']/lrm_rsc_op[@operation='migrate_to']"
                    "[@rc-code='0']",
                    resource);
    static_cast<void>(
        run(context, {"cibadmin", "--delete-all", "--force", "--xpath", migrations}, deadline));
    return {};
}

Status end_on(const Context& context, const std::string& target, const DomainIdentity& identity,
              Standing where, const Deadline& deadline) {
    const std::string uri = TRY(daemon_uri_for(context.settings, target));
    const Milliseconds timeout = where == Standing::down ? dead_target_timeout : target_timeout;
    if (TRY(context.migrator.destroy_on(uri, identity, deadline.within(context.clock, timeout)))) {
        log::warning("stopped domain {} on {}, where an unfinished migration had left it",
                     identity.name, target);
    }
    return {};
}

Status settle_after_stop(const Context& context, const std::string& target,
                         const DomainIdentity& identity, const Deadline& deadline) {
    switch (const Standing where = standing(context, target, deadline)) {
    case Standing::online:
        return have_probed(context, target, deadline);
    case Standing::stopping_guest:
        return {};
    case Standing::leaving:
    case Standing::down:
        return end_on(context, target, identity, where, deadline);
    case Standing::unknown: // it may be on the side that has the quorum, and run it by right
        break;
    }
    return fail(ErrorKind::unreachable, "that node is not in this partition");
}

Status settle_before_start(const Context& context, const std::string& target,
                           const std::vector<std::string>& holders, const DomainIdentity& identity,
                           const Deadline& deadline) {
    const Standing where = standing(context, target, deadline);
    const Status ended = end_on(context, target, identity, where, deadline);
    if (ended || where == Standing::down) {
        withdraw(context, holders, deadline);
        return {};
    }
    log::error("cannot determine whether the guest is running on {}: {}", target,
               ended.error().message);
    if (where == Standing::online && have_probed(context, target, deadline)) {
        withdraw(context, holders, deadline); // the next start comes after that probe
    }
    return fail(
        ErrorKind::conflict,
        fmt::format(
            "an unfinished migration may have left it running on {}, where libvirt is unreachable",
            target));
}

} // namespace

Standing standing_of(std::string_view node_state, std::string_view resource) {
    const auto document = xml::parse(node_state);
    if (!document) {
        return Standing::unknown;
    }
    const xml::Element state = xml::root_of(*document);
    const bool remote = is_remote(state);
    const bool expected_down =
        remote ? holds(state.attribute("node_fenced")) : state.attribute("expected") == "down";
    if (!holds(state.attribute(remote ? "in_ccm" : "crmd"))) {
        // A new DC also expects the nodes that it has never seen to be down.
        return expected_down && (remote || !has_active_resources(state)) ? Standing::down
                                                                         : Standing::unknown;
    }
    if (!remote && state.attribute("join") != "member") {
        return Standing::unknown;
    }
    const bool stopping = std::ranges::any_of(history(state, resource), [](const auto& call) {
        return call.attribute("operation") == "stop" && call.attribute("op-status") == "-1";
    });
    if (stopping) {
        return Standing::stopping_guest;
    }
    return expected_down || is_told_to_shut_down(state) ? Standing::leaving : Standing::online;
}

std::vector<std::string> remote_nodes_in(std::string_view node_states) {
    const auto document = xml::parse(node_states);
    if (!document) {
        return {};
    }
    auto states = xml::root_of(*document).children("node_state");
    states.push_back(xml::root_of(*document)); // a single one comes without a wrapper
    std::vector<std::string> names;
    for (const xml::Element& state : states) {
        if (is_remote(state) && holds(state.attribute("in_ccm")) &&
            is_node_name(state.attribute("uname"))) {
            names.push_back(state.attribute("uname"));
        }
    }
    return names;
}

Status announce_handover(const Context& context, const std::string& target) {
    if (!context.request.is_from_pacemaker()) {
        return {};
    }
    const Deadline deadline = for_the_cluster(context);
    TRY(persist(context, deadline, [&] { return write_record(context, target, deadline); }));
    // Asked afterwards: whoever is a member now has been sent it.
    auto members = split(TRY(persist(context, deadline, [&] {
        return run(context, {"crm_node", "--partition"}, deadline);
    })));
    if (std::erase(members, target) == 0) {
        const auto state = xml::parse(node_state(context, target, deadline));
        if (!state || !is_remote(xml::root_of(*state))) {
            return fail(ErrorKind::unreachable, fmt::format("{} is not in this partition", target));
        }
    }
    std::erase(members, context.request.node());
    if (!members.empty()) { // for when the source dies while the target's daemon restarts
        static_cast<void>(record(context).set(members.front(), target, deadline));
    }
    return {};
}

void close_handover(const Context& context) {
    if (!context.request.is_from_pacemaker()) {
        return;
    }
    const Deadline deadline = briefly(context);
    for (const auto& [target, holders] : open_handovers(context, deadline).value_or(Handovers())) {
        withdraw(context, holders, deadline);
    }
}

void settle_source_by_probe(const Context& context, const std::string& source) {
    if (const Status probed = have_probed(context, source, for_the_cluster(context)); !probed) {
        log::warning("cannot have {} probed: {}", source, probed.error().message);
    }
}

void settle_handover_after_stop(const Context& context, const DomainIdentity& identity) {
    if (!context.request.is_from_pacemaker()) {
        return;
    }
    const Deadline deadline = for_the_cluster(context);
    auto open = open_handovers(context, soon(context, deadline));
    if (!open) {
        log::warning("deferring the check for an unfinished migration until the next start: {}",
                     open.error().message);
        return;
    }
    open->erase(context.request.node()); // a source that has lost the cluster may yet deliver it
    for (const auto& [target, holders] : *open) {
        if (const auto settled = settle_after_stop(context, target, identity, deadline); settled) {
            withdraw(context, holders, deadline);
        } else {
            log::warning("an unfinished migration may have left it running on {}: {}", target,
                         settled.error().message);
        }
    }
}

Status settle_handover_before_start(const Context& context, const DomainIdentity& identity,
                                    const Deadline& deadline) {
    if (!context.request.is_from_pacemaker()) {
        return {};
    }
    const auto open = persist(context, deadline, [&] { return open_handovers(context, deadline); });
    if (!open) {
        return fail(ErrorKind::unreachable,
                    "cannot check for an unfinished migration to another host: " +
                        open.error().message);
    }
    for (const auto& [target, holders] : *open) {
        if (target == context.request.node()) {
            withdraw(context, holders, deadline);
        } else {
            TRY(settle_before_start(context, target, holders, identity, deadline));
        }
    }
    return {};
}

} // namespace twinsite::vm
