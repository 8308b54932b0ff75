#include "lib/operations/witness/replacement.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::chrono::seconds go_live_tool_timeout{120};
constexpr std::chrono::seconds quorum_change_timeout{20};
/// A new arbiter leaves other hosts a minute to start.
constexpr std::chrono::seconds new_vote_timeout{120};

std::string last_contact_text(const Environment& env, const site::Takeover& takeover) {
    if (takeover.node != env.node) {
        return fmt::format("; run this command on {} to see the time of the last contact",
                           takeover.node);
    }
    const auto record = mirror::read_record(env.path(mirror::run_folder), takeover.lun);
    if (record && !record->contacts.empty()) {
        std::string all;
        for (const auto& [peer, last] : record->contacts) {
            all += fmt::format("; last contact with {}: {}", printable(peer),
                               last.at == 0 ? "not known" : local_time(last.at));
        }
        return all;
    }
    const auto contact = mirror::read_contact(env.path(mirror::run_folder), takeover.lun);
    if (!contact) {
        return "; the time of the last contact is unknown on this node";
    }
    return fmt::format("; its last contact with the other copy, then {}, was at {}",
                       mirror::to_string(contact->peer), local_time(contact->at));
}

void report_go_live(Environment& env, const site::Topology& topology,
                    const site::GoLive& decision) {
    Reporter& out = env.reporter;
    std::vector<std::string> confirmed = decision.dead;
    if (decision.witness_dead) {
        confirmed.emplace_back(site::witness_word);
    }
    out.note("You confirm that these are DEAD (no power): " + join(confirmed, ", "));
    for (const std::string& name : decision.dead) {
        if (const site::Node* node = topology.node(name);
            node != nullptr && !node->cannot_be_fenced()) {
            out.note(fmt::format("  {}: off at {}?", name, site::outlets_of(*node)));
        }
    }
    out.note("If any of them is still running, its LUNs will be written on both sides and data "
             "WILL be lost.");
    const std::string votes =
        fmt::format("continue with {} of {} vote(s) and ", decision.votes, decision.expected_votes);
    out.note(fmt::format("The surviving nodes then {}take over{}",
                         decision.lacks_quorum ? votes : "",
                         decision.takes_over.empty() ? " no LUN" : ":"));
    std::vector<std::string> takeovers;
    for (const site::Takeover& takeover : decision.takes_over) {
        takeovers.push_back(takeover.text + last_contact_text(env, takeover));
        out.note("  " + takeovers.back());
    }
    if (!decision.left_out.empty()) {
        out.note("Skipped, because --lun does not name them: " + join(decision.left_out, ", "));
    }
    if (!decision.stays_down.empty()) {
        out.note("These stay down, because no surviving node has a copy of them: " +
                 join(decision.stays_down, ", "));
    }
    out.result("confirmed_dead", confirmed);
    out.result("expected_votes", decision.expected_votes);
    out.result("takes_over", takeovers);
    out.result("left_out", decision.left_out);
    out.result("stays_down", decision.stays_down);
}

Status confirm_fencing(Environment& env, const std::string& node, bool arbitrated) {
    if (Status told = arbitrated ? env.cluster.confirm_to_witness(node) : Status(); !told) {
        if (!env.cluster.arbiter().witness) {
            env.step_had_no_effect = true;
            told.error().message += " (if it is lost, add --new-witness HOST)";
        }
        return told;
    }
    const auto done = env.commands.run_ok({{"stonith_admin", "--confirm", node}, {}, {}},
                                          env.deadline(go_live_tool_timeout));
    return done ? Status() : fail(done.error().in("could not confirm the fencing of " + node));
}

/// Succeeds once Corosync has kept quorum for two seconds.
Status take_quorum(Environment& env, unsigned votes) {
    TRY(env.cluster.expect_votes(votes));
    int quorate = 0;
    const bool kept =
        poll_until(env.clock, env.deadline(quorum_change_timeout), Milliseconds(500), [&] {
            const auto quorum = env.cluster.quorum();
            quorate = quorum && quorum->quorate ? quorate + 1 : 0;
            return quorate >= 4;
        });
    return kept ? Status()
                : fail(ErrorKind::timeout,
                       fmt::format("{} votes are expected now, and Corosync still has no quorum: "
                                   "see corosync-quorumtool -s",
                                   votes));
}

Status wait_for_new_vote(Environment& env) {
    return poll_until(env.clock, env.deadline(new_vote_timeout), Milliseconds(2'000),
                      [&] {
                          const auto live = read_cluster(env);
                          return live && live->state.quorate;
                      })
               ? Status()
               : fail(ErrorKind::timeout,
                      "the new witness has not given quorum: " + env.cluster.arbiter().reason);
}

/// Pacemaker accepts the change only when it knows of the quorum, shortly after Corosync.
Status lift_promotion_bans(Environment& env, const site::Takeover& takeover) {
    for (const std::string& ban : takeover.bans) {
        const auto argv = cibadmin::remove(fmt::format("//rsc_location[@id='{}']", ban));
        Result<std::string> done;
        if (!poll_until(env.clock, env.deadline(quorum_change_timeout), Milliseconds(500), [&] {
                done = env.commands.run_ok({argv, {}, {}}, env.deadline(go_live_tool_timeout));
                return done.has_value();
            })) {
            return fail(done.error().in(fmt::format("the constraint {} was not removed", ban)));
        }
    }
    return {};
}

Error with_completed_steps(const Error& error, const std::vector<std::string>& completed) {
    return {.kind = error.kind,
            .message =
                fmt::format("{}. Completed steps: {}. Fix the cause and run the same command "
                            "again; the steps are safe to repeat",
                            error.message, completed.empty() ? "nothing" : join(completed, "; ")),
            .source = ErrorSource::cluster};
}

Plan go_live_steps(Environment& env, const site::GoLive& decision, bool arbitrated,
                   const std::optional<WitnessReplacement>& witness) {
    Plan result = witness ? witness->install : Plan();
    const auto completed = std::make_shared<std::vector<std::string>>();
    const auto add = [&](std::string name, Effect effect, const std::string& fact,
                         const std::function<Status()>& work) {
        const auto step = [&env, completed, fact, work]() -> Status {
            if (const Status done = work(); !done) {
                return fail(with_completed_steps(done.error(), *completed));
            }
            if (!fact.empty()) {
                env.reporter.note("done: " + completed->emplace_back(fact));
            }
            return {};
        };
        result.add({.name = std::move(name), .effect = effect, .run = step, .quiet = true});
    };
    for (const std::string& node : decision.dead) {
        add(fmt::format("confirm that {} is powered off", node), Effect::destructive,
            node + " is confirmed as dead",
            [&env, node, arbitrated] { return confirm_fencing(env, node, arbitrated); });
    }
    if (witness) {
        add("wait for quorum", Effect::none, "the new witness gives quorum",
            [&env] { return wait_for_new_vote(env); });
        result.add(witness->distribute);
    }
    // Withdrawn when the plan is destroyed, unless its last change has succeeded.
    const auto losses = std::make_shared<mirror::AcceptedLosses>(env.commands);
    for (const site::Takeover& each : decision.takes_over) {
        add(fmt::format("accept missing writes of {} on {}", each.lun, each.node),
            Effect::destructive, "", [&env, losses, each] {
                return losses
                    ->accept(each.lun, each.node, env.unix_time_ms() / 1000,
                             env.deadline(go_live_tool_timeout))
                    .map_error([&](const Error& error) { return error.in(each.lun); });
            });
    }
    if (const unsigned votes = decision.expected_votes; decision.lacks_quorum) {
        add(fmt::format("lower the expected votes to {}", votes), Effect::change,
            fmt::format("{} of {} vote(s) are enough for the quorum", decision.votes, votes),
            [&env, votes] { return take_quorum(env, votes); });
    }
    for (const site::Takeover& each : decision.takes_over) {
        if (!each.bans.empty()) {
            add("remove " + join(each.bans, ", "), Effect::change,
                fmt::format("{} may be promoted on {} again", each.lun, each.node),
                [&env, each] { return lift_promotion_bans(env, each); });
        }
    }
    if (!result.steps.empty()) {
        result.steps.back().run = [losses, last = result.steps.back().run] {
            return last().map([&] { losses->keep(); });
        };
    }
    return result;
}

Status wait_for_takeovers(Environment& env, const site::GoLive& decision) {
    return wait_for_state(env, *env.options.wait, [&](const site::ClusterState& state) {
        for (const site::Takeover& takeover : decision.takes_over) {
            const site::ResourceState* mirror = state.resource(site::mirror_id(takeover.lun));
            if (mirror == nullptr || mirror->promoted_on().empty() ||
                std::ranges::count(decision.dead, mirror->promoted_on()) > 0) {
                return fmt::format("{}: promote on {}", takeover.lun, takeover.node);
            }
        }
        return std::string();
    });
}

} // namespace

Result<Plan> plan(Environment& env, const GoLiveRequest& request) {
    const auto topology = TRY(load_topology(env));
    const auto live = TRY(read_cluster(env));
    const auto quorum = env.cluster.quorum();
    // An interrupted run may have left nothing to confirm, which is then no reason to refuse.
    GoLiveRequest wanted = request;
    wanted.force |=
        env.checkpoint.resumed && std::ranges::none_of(live.state.nodes, &site::NodeState::unclean);
    const bool arbitrated = topology.policy.isolation == site::Isolation::arbitrated;
    const bool replaces_witness = !request.new_witness.empty();
    const bool names_witness = arbitrated && topology.node(site::witness_word) == nullptr &&
                               std::erase(wanted.without, site::witness_word) > 0;
    if (names_witness && !replaces_witness) {
        return fail(ErrorKind::conflict,
                    "the failover needs a witness: restore it, or add --new-witness HOST");
    }
    wanted.force |= replaces_witness;
    const auto found = site::plan_go_live(topology, live.cib, live.state,
                                          quorum ? std::optional(*quorum) : std::nullopt, wanted);
    auto decision = TRY(
        found || found.error().kind == ErrorKind::conflict ? found : bad_request(found.error()));
    std::optional<WitnessReplacement> witness;
    if (replaces_witness) {
        witness = TRY(plan_witness_replacement(env, topology, live.state, decision.dead,
                                               request.new_witness));
        decision.witness_dead = true;
        decision.lacks_quorum = false; // the new witness gives it
    }
    env.reporter.result("site", request.site);
    report_go_live(env, topology, decision);
    if (witness) {
        env.reporter.note("Keep the old witness off, or erase it: it could give a returning node "
                          "a vote of its own.");
    }
    Plan result = go_live_steps(env, decision, arbitrated, witness);
    if (env.options.wait) {
        result.add({.name = "wait for the failover",
                    .effect = Effect::none,
                    .run = [&env, decision] { return wait_for_takeovers(env, decision); }});
    }
    if (!env.options.yes && !env.options.dry_run) {
        result.refusal =
            conflict(ErrorCode::confirmation_required,
                     "nothing was done; verify that they are powered off, then add --yes");
    }
    result.summary = "Done. \"twinsite status\" shows what is still pending. When the failed nodes "
                     "are repaired, start them one at a time.";
    return result;
}

Result<Locks> locks(Environment& /*env*/, const GoLiveRequest& /*request*/) {
    return Locks{Locks::Mode::none, {"a failover"}, true};
}

} // namespace twinsite::operations
