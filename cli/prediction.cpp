#include "cli/prediction.hpp"

#include "cli/live.hpp"
#include "cli/local_checks.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/simulation.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/quorum/votes.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/preserved.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {
constexpr auto timeout = std::chrono::seconds(120);
}

Exit exit_for_error(const Error& error) {
    return error.kind == ErrorKind::conflict || error.kind == ErrorKind::invalid_config
               ? Exit::findings
               : Exit::cluster;
}

namespace {

Result<Prediction> ask_pacemaker(site::Xml before, site::Xml after, bool nodes_answer) {
    Prediction prediction;
    prediction.changes = site::differences(before, after);
    if (!prediction.changes.empty()) {
        process::SystemCommandRunner runner;
        const SystemClock clock;
        const auto deadline = Deadline::after(clock, timeout);
        const auto anyway = TRY(cluster::simulate(runner, before, deadline));
        prediction.movements = TRY(cluster::simulate(runner, after, deadline));
        prediction.interruptions = site::interruptions(prediction.movements, anyway, before, after);
        if (!nodes_answer) {
            std::erase_if(prediction.interruptions, [](const site::Movement& movement) {
                return movement.kind == site::MovementKind::fence;
            });
        }
    }
    if (const auto ended = site::after_maintenance(after)) {
        process::SystemCommandRunner runner;
        const SystemClock clock;
        prediction.when_maintenance_ends =
            TRY(cluster::simulate(runner, *ended, Deadline::after(clock, timeout)));
    }
    prediction.starved = site::newly_unoffered(before, after);
    prediction.before = std::move(before);
    prediction.after = std::move(after);
    return prediction;
}

/// BEFORE, which LIVE has, as it is when TOPOLOGY is applied.
Result<site::Xml> with_topology(const cluster::Configuration& live, const site::Xml& before,
                                const site::Topology& topology) {
    const auto quorum = live.acts() ? quorum::read_quorum() : fail(ErrorKind::unreachable, "");
    site::Topology in_force =
        quorum ? site::with_times_in_force(topology, quorum->options) : topology;
    // Corosync returns to its file at the next restart, so the longer of the two counts.
    const site::Node* here = topology.node(own_name());
    const auto file = quorum || (here != nullptr && !here->remote)
                          ? read_file("/etc/corosync/corosync.conf")
                          : fail(ErrorKind::not_found, "");
    if (file) {
        in_force =
            site::with_times_in_force(std::move(in_force), site::read_corosync_file(*file).options);
    }
    site::Xml after = TRY(site::merge_cib(before, site::render_cib(in_force)));
    std::optional<std::int64_t> excess_ms;
    const bool token_known = !live.acts() || (quorum && quorum->options.token_ms > 0);
    if (const auto sbd = sbd_timeout_here(); sbd && file && token_known) {
        excess_ms = site::self_fencing_excess_ms(topology, *file, *sbd);
    }
    site::preserve_fencing_timeouts(before, after, excess_ms);
    return after;
}

} // namespace

Result<Prediction> predict_change(cluster::Configuration& live, site::Xml before, site::Xml after) {
    // In a file no node answers, so all of them look as if they had to be fenced.
    return ask_pacemaker(std::move(before), std::move(after), live.acts());
}

Result<std::vector<site::ConfigChange>> changes_by(cluster::Configuration& live,
                                                   const site::Topology& topology) {
    const site::Xml before = TRY(live.read());
    return site::differences(before, TRY(with_topology(live, before, topology)));
}

Result<Prediction> predict(cluster::Configuration& live, const site::Topology& topology) {
    site::Xml before = TRY(live.read());
    site::Xml after = TRY(with_topology(live, before, topology));
    Prediction prediction = TRY(predict_change(live, std::move(before), std::move(after)));
    prediction.notes = site::preserved_timeouts(topology, prediction.after);
    std::ranges::move(site::preserved_parameters(prediction.after),
                      std::back_inserter(prediction.notes));
    return prediction;
}

Json to_json(const Prediction& prediction) {
    Json changes = Json::array();
    for (const auto& change : prediction.changes) {
        changes.push_back({{"kind", std::string(site::to_string(change.kind))},
                           {"section", change.section},
                           {"object", change.object},
                           {"detail", change.detail}});
    }
    Json json = {{"changes", std::move(changes)},
                 {"movements", to_json(prediction.movements)},
                 {"interruptions", to_json(prediction.interruptions)}};
    for (const auto& each : prediction.starved) {
        json["without_a_host"].push_back(
            {{"resource", each.resource}, {"utilization", each.names}});
    }
    if (prediction.when_maintenance_ends) {
        json["when_maintenance_ends"] = to_json(*prediction.when_maintenance_ends);
    }
    if (!prediction.notes.empty()) {
        json["notes"] = prediction.notes;
    }
    return json;
}

namespace {

void print_maintenance(const std::vector<site::Movement>& movements) {
    fmt::print("The cluster is in maintenance mode: nothing is started or stopped until it ends. "
               "If it ended now, Pacemaker would{}\n",
               movements.empty() ? " do nothing." : ":");
    for (const auto& movement : movements) {
        fmt::print("  {}\n", site::to_text(movement));
    }
    if (!movements.empty()) {
        fmt::print("This is based on the recorded resource state. After removing or adopting "
                   "resources, run \"crm_resource --refresh\" to probe them again.\n");
    }
}

} // namespace

void print_prediction(const Prediction& prediction) {
    for (const std::string& note : prediction.notes) {
        fmt::print("note: {}\n", note);
    }
    if (prediction.changes.empty()) {
        fmt::print("nothing to change\n");
        if (prediction.when_maintenance_ends) {
            print_maintenance(*prediction.when_maintenance_ends);
        }
        return;
    }
    fmt::print("The configuration would change:\n");
    for (const auto& change : prediction.changes) {
        fmt::print("  {}\n", site::to_text(change));
    }
    fmt::print("{}", prediction.movements.empty() ? "Pacemaker would do nothing.\n"
                                                  : "Pacemaker would then:\n");
    for (const auto& movement : prediction.movements) {
        fmt::print("  {}\n", site::to_text(movement));
    }
    for (const auto& movement : prediction.interruptions) {
        fmt::print("INTERRUPTED: {}\n", site::to_text(movement));
    }
    for (const auto& each : prediction.starved) {
        fmt::print("INTERRUPTED: {}\n    {}\n", site::to_text(each), site::remedy_for(each));
    }
    if (prediction.when_maintenance_ends) {
        print_maintenance(*prediction.when_maintenance_ends);
    }
}

namespace {

Error would_interrupt(std::size_t count) {
    return {ErrorKind::conflict,
            fmt::format(
                "{} running resource(s) would be stopped or restarted, or nodes fenced "
                "(INTERRUPTED in the plan); nothing was changed. Add --allow-restarts to proceed.",
                count)};
}

/// VMs may have migrated since PREDICTION was made: what would the change interrupt now?
Status still_harmless(cluster::Configuration& live, const Prediction& prediction, site::Xml now) {
    const site::Xml* wanted = prediction.after.child("configuration");
    site::Xml after = now;
    if (site::Xml* mine = after.child("configuration"); mine != nullptr && wanted != nullptr) {
        *mine = *wanted;
    }
    const auto again = TRY(predict_change(live, std::move(now), std::move(after)));
    return again.interruptions.empty() ? Status{}
                                       : fail(would_interrupt(again.interruptions.size()));
}

/// Under "arbitrated" both sides of a cut have the quorum, and a CIB of their own.
Status refuse_in_a_cut(const cluster::Configuration& live, const site::Xml& cib) {
    if (!live.acts() || !arbiter::is_in_charge()) {
        return {};
    }
    const site::Arbiter arbiter = arbiter_state();
    const auto why = site::change_may_be_lost(arbiter, arbiter.answers ? site::ClusterState{}
                                                                       : TRY(state_in(cib)));
    return why ? Status(fail(ErrorKind::conflict, *why)) : Status{};
}

} // namespace

Status permitted(const Prediction& prediction, const Consent& consent) {
    const auto count = prediction.interruptions.size() + prediction.starved.size();
    if (count > 0 && !consent.allow_restarts) {
        return fail(would_interrupt(count));
    }
    return consent.yes ? Status{}
                       : fail(ErrorKind::conflict, "nothing was changed; add --yes to proceed");
}

Status make_change(const Options& options, cluster::Configuration& live,
                   const Prediction& prediction, const Consent& consent, Json& document) {
    const auto tell = [&](const std::string& who) {
        if (!options.json) {
            fmt::print("waiting: {}\n", who);
            std::fflush(stdout);
        }
    };
    const auto waited = TRY(wait_for_migrations(live, tell));
    TRY(refuse_in_a_cut(live, prediction.before));
    if (waited && !consent.allow_restarts) {
        TRY(still_harmless(live, prediction, *waited));
    }
    bool changed = false;
    const auto begin =
        stop_what_goes(live, prediction.before, prediction.after, consent, tell, changed);
    if (changed) {
        document["applied"] = nullptr; // in part, until all of it is
    }
    if (!begin) {
        return fail(begin.error());
    }
    auto done = live.change(*begin, prediction.after);
    if (done) {
        document["applied"] = true;
    } else if (done.error().kind == ErrorKind::timeout) {
        document["applied"] = nullptr;
    }
    return done;
}

Status await_settled(cluster::Configuration& live, const Consent& consent) {
    return consent.wait_s == 0 ? Status{}
                               : wait_until_settled(live, std::chrono::seconds(consent.wait_s));
}

namespace {

/// A cluster also settles when it has given up on a VM.
Status check_vms_started(const Prediction& prediction, const site::ClusterState& state) {
    for (const site::Movement& movement : prediction.movements) {
        const auto found = state.resources.find(movement.resource);
        if (movement.kind != site::MovementKind::start || !movement.resource.starts_with("vm_") ||
            (found != state.resources.end() && !found->second.running.empty() &&
             !found->second.failed)) {
            continue;
        }
        for (const site::NodeState& node : state.nodes) {
            if (node.attributes.contains(fmt::format("fail-count-{}#start_0", movement.resource))) {
                return fail(ErrorKind::conflict,
                            fmt::format("the configuration was changed, but {} failed to start on "
                                        "{}. Run \"crm_mon -1\" to find the cause.",
                                        movement.resource, node.name));
            }
        }
    }
    return {};
}

Status await_outcome(cluster::Configuration& live, const Prediction& prediction,
                     const Consent& consent) {
    if (consent.wait_s == 0 || !live.acts() ||
        std::ranges::count(prediction.movements, site::MovementKind::start,
                           &site::Movement::kind) == 0) {
        return await_settled(live, consent);
    }
    const auto before = TRY(state_in(prediction.before));
    TRY(wait_until_settled(live, std::chrono::seconds(consent.wait_s), before));
    const site::Xml cib = TRY(live.read());
    const auto now = TRY(state_in(cib));
    return check_vms_started(prediction, now);
}

} // namespace

Exit carry_out(const Options& options, cluster::Configuration& live, const Prediction& prediction,
               const Consent& consent, Json document) {
    document.update(to_json(prediction));
    document["applied"] = false;
    const auto refuse = [&](const Error& error, Exit exit) {
        return report(options, error, exit, std::move(document));
    };
    if (!options.json) {
        print_prediction(prediction);
    }
    if (!prediction.changes.empty()) {
        if (const auto may = permitted(prediction, consent); !may) {
            return refuse(may.error(), Exit::findings);
        }
        if (const auto done = make_change(options, live, prediction, consent, document); !done) {
            return refuse(done.error(), exit_for_error(done.error()));
        }
        if (!options.json) {
            fmt::print("applied\n");
            std::fflush(stdout);
        }
    }
    // Without a change as well: a run that was interrupted may have made it.
    if (const auto settled = await_outcome(live, prediction, consent); !settled) {
        return refuse(settled.error(), Exit::findings);
    }
    if (options.json) {
        print_json(document);
    }
    return Exit::fine;
}

Exit carry_out(const Options& options, cluster::Configuration& live, const Prediction& prediction,
               const Consent& consent) {
    return carry_out(options, live, prediction, consent, Json::object());
}

} // namespace twinsite::cli
