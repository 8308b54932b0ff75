// Split-brain recovery. Each copy is judged separately, and both verdicts must agree.
#include "lib/operations/cluster/copies.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

struct JudgedCopy {
    std::string node;
    site::CopyFacts facts;
    site::Resolution resolution{};
};

Result<std::vector<site::Lun>> luns_to_resolve(const Environment& env,
                                               const site::Topology& topology,
                                               const ResolveRequest& request) {
    if (!request.keep.empty() && std::ranges::count(topology.sites, request.keep) == 0) {
        return bad_request(unknown_object("site", request.keep, topology.sites));
    }
    const auto is_local = [&](const site::Lun& lun) { return lun.has_replica_on(env.node); };
    const bool has_copies = std::ranges::any_of(topology.luns, is_local);
    std::vector<std::string> known;
    std::vector<site::Lun> chosen;
    for (const site::Lun& lun : topology.luns) {
        known.push_back(lun.name);
        if (request.luns.empty() ? !has_copies || is_local(lun)
                                 : std::ranges::count(request.luns, lun.name) > 0) {
            chosen.push_back(lun);
        }
    }
    for (const std::string& name : request.luns) {
        if (std::ranges::count(known, name) == 0) {
            return bad_request(unknown_object("LUN", name, known));
        }
    }
    if (topology.node(env.node) == nullptr) {
        return bad_request(
            Error{ErrorKind::not_found,
                  env.node + " holds no copy of any LUN and is not a node; run this on a node"});
    }
    return chosen;
}

/// What the cluster says of the peer; all unknown when it cannot be asked.
void add_published_facts(const site::Lun& lun, const std::string& node, const Result<Live>& live,
                         site::CopyFacts& facts) {
    if (!live) {
        return;
    }
    facts.bans = site::admin_bans(live->cib, lun, node);
    for (const site::Replica& replica : lun.replicas()) {
        if (replica.node == node) {
            continue;
        }
        facts.peer = site::side_facts(lun, replica.node, live->state);
        const site::NodeState* peer = live->state.node(replica.node);
        const auto marker = peer == nullptr
                                ? std::map<std::string, std::string>::const_iterator{}
                                : peer->attributes.find(site::split_marker_name(lun.name));
        if (peer != nullptr && marker != peer->attributes.end()) {
            const auto said = site::parse_split_marker(marker->second);
            facts.peer.found_at = said ? zoned_time(said->found_at) : "";
        }
    }
}

Json resolution_json(const site::Resolution& resolution) {
    Json commands = Json::array();
    for (const auto& command : resolution.commands) {
        commands.push_back(join(command, " "));
    }
    return {{"lun", resolution.lun},
            {"verdict", std::string(site::to_string(resolution.verdict))},
            {"reason", resolution.reason},
            {"sides", resolution.sides},
            {"loss", join(resolution.losses, "; ")},
            {"commands", std::move(commands)},
            {"steps", resolution.steps},
            {"elsewhere", resolution.elsewhere}};
}

/// What PEER reports directly never lowers what it has published in the CIB.
void add_peer_facts(site::CopyFacts& facts, const site::CopyFacts& peer) {
    facts.peer.written_kib = std::max(facts.peer.written_kib, peer.own.written_kib);
    facts.peer.promoted = std::max(facts.peer.promoted, peer.own.promoted);
    facts.peer.found_at = peer.own.found_at.empty() ? facts.peer.found_at : peer.own.found_at;
    // Often only one side is StandAlone, while the other keeps trying to connect.
    facts.split_brain |= peer.split_brain || peer.refuses_peer;
    facts.connected |= peer.connected;
}

/// The copies that could be observed, the local one first.
Result<std::vector<JudgedCopy>> judge_copies(Environment& env, const site::Topology& topology,
                                             const site::Lun& lun, const ObservedCopies& observed,
                                             const Result<Live>& live, const std::string& keep) {
    std::vector<JudgedCopy> copies;
    for (const site::Replica& replica : lun.replicas()) {
        if (auto facts = observed.at(lun.name).at(replica.node)) {
            add_published_facts(lun, replica.node, live, *facts);
            copies.insert(replica.node == env.node ? copies.begin() : copies.end(),
                          {replica.node, *facts});
        } else {
            env.reporter.warning(fmt::format("The state of {} on {} is unknown: {}", lun.name,
                                             replica.node, facts.error().message));
        }
    }
    if (copies.empty()) {
        return fail({.kind = ErrorKind::unreachable,
                     .message = fmt::format("no copy of {} is reachable", lun.name),
                     .source = ErrorSource::cluster});
    }
    const bool both = lun.replicas().size() == 2 && copies.size() == 2 &&
                      copies[0].facts.configured && copies[1].facts.configured;
    if (both) {
        add_peer_facts(copies[0].facts, copies[1].facts);
        add_peer_facts(copies[1].facts, copies[0].facts);
    }
    for (JudgedCopy& copy : copies) {
        copy.resolution = site::resolve(topology, lun, copy.node, copy.facts, keep);
        if (both) {
            copy.resolution.elsewhere.clear();
        }
    }
    const auto refused =
        std::ranges::find(copies, site::Verdict::refuse,
                          [](const JudgedCopy& copy) { return copy.resolution.verdict; });
    return refused == copies.end() ? copies : std::vector{*refused};
}

Json report_resolutions(Environment& env, const std::vector<JudgedCopy>& copies) {
    const auto list = [&](const char* prefix, const std::vector<std::string>& texts) {
        for (const std::string& text : texts) {
            env.reporter.note(fmt::format("    {}{}", prefix, text));
        }
    };
    Json json = resolution_json(copies.front().resolution);
    for (const JudgedCopy& copy : copies) {
        const site::Resolution& its = copy.resolution;
        json["copies"][copy.node] = resolution_json(its);
        env.reporter.note(fmt::format("{}{}: {}: {}", its.lun,
                                      copy.node == env.node ? "" : " on " + copy.node,
                                      site::to_string(its.verdict), its.reason));
        if (&copy == &copies.front() && !its.sides.empty()) {
            list("", its.sides);
            list(its.losses.size() > 1 ? "" : "data lost: ", its.losses);
            list("", {"(amounts are DRBD's out-of-sync counts; after a crash they include whole 4 "
                      "MiB extents)"});
        }
        for (const auto& command : its.commands) {
            list("", {join(command, " ")});
        }
        for (std::size_t i = 0; i < its.steps.size(); ++i) {
            list("", {fmt::format("{}. {}", i + 1, its.steps[i])});
        }
        list("", its.elsewhere);
        env.findings_remain |=
            its.verdict == site::Verdict::refuse || its.verdict == site::Verdict::not_running;
    }
    return json;
}

/// Probes again: DRBD 8.4 rejects a connect or disconnect that does not match the current state.
Status reconnect_copy(Environment& env, const site::Topology& topology, const site::Lun& lun,
                      const JudgedCopy& copy, const std::string& keep) {
    site::CopyFacts now =
        TRY(observe_copies(env, {lun.name}, {copy.node}).at(lun.name).at(copy.node));
    now.peer = copy.facts.peer;
    now.split_brain = true;
    const auto again = site::resolve(topology, lun, copy.node, now, keep);
    if (!now.connected && again.verdict != copy.resolution.verdict) {
        return fail(ErrorKind::conflict, fmt::format("the state of {} on {} has changed: {}",
                                                     lun.name, copy.node, again.reason));
    }
    for (const auto& command : again.commands) {
        if (auto done = env.remote.run_ok(copy.node, {command, {}}); !done) {
            done.error().source = ErrorSource::cluster;
            return fail(done.error());
        }
    }
    return {};
}

/// With --wait, also until COPY is up to date.
Status wait_until_resolved(Environment& env, const JudgedCopy& copy) {
    const site::Resolution& its = copy.resolution;
    // Without ssh between the nodes, scripts run the command here first and then on the survivor.
    if (!its.elsewhere.empty() && its.verdict == site::Verdict::discard_this && !env.options.wait) {
        env.reporter.warning(fmt::format("The split brain of {} remains until the same command has "
                                         "run on the other copy's node.",
                                         its.lun));
        return {};
    }
    // DRBD retries a connection every 10 s by default.
    const auto timeout = env.options.wait.value_or(std::chrono::seconds(25));
    bool connected = false;
    if (poll_until(env.clock, env.deadline(timeout), Milliseconds(500), [&] {
            const auto facts =
                observe_copies(env, {its.lun}, {copy.node}).at(its.lun).at(copy.node);
            // Twice in a row, because a handshake that finds a split brain also connects briefly.
            return std::exchange(connected, facts && facts->connected) && connected &&
                   (!env.options.wait || facts->up_to_date);
        })) {
        return {};
    }
    return fail(
        ErrorKind::timeout,
        connected
            ? fmt::format("{} is still resynchronizing after {} s", its.lun, timeout.count() / 1000)
            : fmt::format("the split brain of {} is not resolved yet, because its copies have not "
                          "connected: {}",
                          its.lun,
                          its.elsewhere.empty() ? "check the replication link"
                                                : "run the same command on the other copy's node"));
}

} // namespace

Result<Plan> plan(Environment& env, const ResolveRequest& request) {
    const auto topology = std::make_shared<const site::Topology>(TRY(load_topology(env)));
    Json documents = Json::array();
    env.reporter.result("node", env.node);
    env.reporter.result("luns", documents);
    const auto luns = TRY(luns_to_resolve(env, *topology, request));
    std::vector<std::string> names;
    std::vector<std::string> nodes;
    for (const site::Lun& lun : luns) {
        names.push_back(lun.name);
        std::ranges::transform(lun.replicas(), std::back_inserter(nodes), &site::Replica::node);
    }
    const auto live = read_cluster(env);
    const ObservedCopies observed = observe_copies(env, names, nodes);
    Plan result;
    Plan waits;
    for (const site::Lun& lun : luns) {
        auto copies = TRY(judge_copies(env, *topology, lun, observed, live, request.keep));
        documents.push_back(report_resolutions(env, copies));
        const std::size_t first = result.steps.size();
        for (const bool discard : {true, false}) {
            for (const JudgedCopy& copy : copies) {
                if (copy.resolution.verdict !=
                    (discard ? site::Verdict::discard_this : site::Verdict::keep_this)) {
                    continue;
                }
                if (result.steps.size() == first) {
                    waits.add({.name = fmt::format("wait until the copies of {} connect", lun.name),
                               .effect = Effect::none,
                               .run = [&env, copy] { return wait_until_resolved(env, copy); }});
                }
                result.add({.node = copy.node,
                            .name = (discard ? "discard its changes to " : "reconnect ") + lun.name,
                            .effect = discard ? Effect::destructive : Effect::change,
                            .run = [&env, topology, lun, copy, keep = request.keep] {
                                return reconnect_copy(env, *topology, lun, copy, keep);
                            }});
            }
        }
    }
    env.reporter.result("luns", documents);
    result.append(std::move(waits));
    return result;
}

/// Two operators must not discard both copies.
Result<Locks> locks(Environment& /*env*/, const ResolveRequest& /*request*/) {
    return Locks{Locks::Mode::none, {"a split brain"}};
}

} // namespace twinsite::operations
