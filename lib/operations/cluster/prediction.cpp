#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/effects.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/operations/local_checks.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/preserved.hpp>
#include <twinsite/site/probe_history.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

Result<site::Xml> cib_with_topology(Environment& env, const site::Xml& before,
                                    const site::Topology& topology) {
    const auto quorum =
        env.cluster.acts() ? env.cluster.quorum() : fail(ErrorKind::unreachable, "");
    site::Topology in_force =
        quorum ? site::with_times_in_force(topology, quorum->options) : topology;
    // Corosync returns to its file at the next restart, so the longer of the two counts.
    const site::Node* here = topology.node(env.node);
    const auto file = quorum || (here != nullptr && !here->remote)
                          ? read_file(env.path("/etc/corosync/corosync.conf"))
                          : fail(ErrorKind::not_found, "");
    if (file) {
        in_force =
            site::with_times_in_force(std::move(in_force), site::read_corosync_file(*file).options);
    }
    site::Xml after = TRY(site::merge_cib(before, site::render_cib(in_force)));
    std::optional<std::int64_t> excess_ms;
    const bool token_known = !env.cluster.acts() || (quorum && quorum->options.token_ms > 0);
    if (const auto sbd = sbd_timeout_here(env); sbd && file && token_known) {
        excess_ms = site::self_fencing_excess_ms(topology, *file, *sbd);
    }
    site::preserve_fencing_timeouts(before, after, excess_ms);
    return after;
}

/// The agent keeps every other guest running after a failed migration.
std::vector<std::string> policy_restart_notes(const site::Xml& cib,
                                              const std::vector<site::Movement>& movements) {
    std::vector<std::string> vms;
    const auto migrating = site::migrating_vms(movements);
    auto attributes =
        migrating.empty() ? decltype(site::node_attributes(cib))() : site::node_attributes(cib);
    const std::string key(site::site_attribute);
    for (const site::Movement& each : migrating) {
        if (attributes[each.from][key] != attributes[each.to][key]) {
            vms.push_back(each.resource);
        }
    }
    if (vms.empty() || !arbiter::is_in_charge()) {
        return {};
    }
    return {fmt::format("the policy \"arbitrated\" keeps a VM in its LUN's site, so Pacemaker "
                        "restarts these there if their migration fails twice: {}",
                        join(vms, ", "))};
}

} // namespace

Result<Prediction> predict_change(Environment& env, site::Xml before, site::Xml after) {
    Prediction prediction;
    prediction.changes = site::differences(before, after);
    if (!prediction.changes.empty()) {
        site::erase_duplicate_probes(after); // as the change will
        prediction.movements = TRY(env.cluster.simulate(after));
        prediction.interruptions = site::interruptions(prediction.movements, {}, before, after);
    }
    if (!prediction.interruptions.empty()) {
        const auto anyway = TRY(env.cluster.simulate(before));
        prediction.interruptions = site::interruptions(prediction.movements, anyway, before, after);
    }
    if (!env.cluster.acts()) { // in a file, every node appears to need fencing
        std::erase_if(prediction.interruptions, [](const site::Movement& movement) {
            return movement.kind == site::MovementKind::fence;
        });
    }
    if (const auto ended = site::after_maintenance(after)) {
        prediction.when_maintenance_ends = TRY(env.cluster.simulate(*ended));
    }
    prediction.notes = policy_restart_notes(after, prediction.movements);
    prediction.starved = site::newly_unoffered(before, after);
    prediction.before = std::move(before);
    prediction.after = std::move(after);
    return prediction;
}

Result<std::vector<site::ConfigChange>> changes_by(Environment& env,
                                                   const site::Topology& topology) {
    const site::Xml before = TRY(env.cluster.read());
    return site::differences(before, TRY(cib_with_topology(env, before, topology)));
}

Result<Prediction> predict(Environment& env, const site::Topology& topology) {
    site::Xml before = TRY(env.cluster.read());
    site::Xml after = TRY(cib_with_topology(env, before, topology));
    Prediction prediction = TRY(predict_change(env, std::move(before), std::move(after)));
    std::ranges::move(site::preserved_timeouts(topology, prediction.after),
                      std::back_inserter(prediction.notes));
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

std::vector<std::string> to_lines(const Prediction& prediction) {
    std::vector<std::string> text;
    text.reserve(prediction.notes.size() + prediction.changes.size());
    const auto list = [&](const char* prefix, const auto& items) {
        for (const auto& item : items) {
            text.push_back(prefix + site::to_text(item));
        }
    };
    for (const std::string& note : prediction.notes) {
        text.push_back("note: " + note);
    }
    if (prediction.changes.empty()) {
        text.emplace_back("nothing to change");
    } else {
        text.emplace_back("The configuration would change:");
        list("  ", prediction.changes);
        text.emplace_back(prediction.movements.empty() ? "Pacemaker would do nothing."
                                                       : "Pacemaker would then:");
        list("  ", prediction.movements);
        list("INTERRUPTED: ", prediction.interruptions);
        for (const auto& each : prediction.starved) {
            text.insert(text.end(),
                        {"INTERRUPTED: " + site::to_text(each), "    " + site::remedy_for(each)});
        }
    }
    if (const auto& later = prediction.when_maintenance_ends) {
        text.push_back(fmt::format("The cluster is in maintenance mode: nothing is started or "
                                   "stopped until it ends. If it ended now, Pacemaker would{}",
                                   later->empty() ? " do nothing." : ":"));
        list("  ", *later);
        if (!later->empty()) {
            text.emplace_back(
                "This is based on the recorded resource state. After removing or adopting "
                "resources, run \"crm_resource --refresh\" to probe them again.");
        }
    }
    return text;
}

void report_prediction(Environment& env, const Prediction& prediction) {
    report_effects(env.reporter, effects_of(prediction), to_lines(prediction));
    const Json json = to_json(prediction);
    for (const auto& member : json.items()) {
        env.reporter.result(member.key(), member.value());
    }
}

} // namespace twinsite::operations
