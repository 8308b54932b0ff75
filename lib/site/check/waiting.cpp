#include "lib/site/model/fence_devices.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::site {

namespace {

using Names = std::vector<std::string>;

Finding waits(std::string where, std::string problem, std::string remedy) {
    return {"cluster-waits", Severity::error, std::move(where), std::move(problem),
            std::move(remedy)};
}

std::string go_live_without(const Names& names) {
    return fmt::format("\"twinsite go-live --without {}\"", join(names, ","));
}

/// "rz1-b (outlet 3 of pdu-rz1), rz2-b (...)"
std::string with_outlets(const Topology& topology, const Names& names) {
    Names words;
    for (const std::string& name : names) {
        const Node* node = topology.node(name);
        const std::string outlets = node == nullptr ? "" : outlets_of(*node);
        words.push_back(outlets.empty() ? name : fmt::format("{} ({})", name, outlets));
    }
    return join(words, ", ");
}

std::string votes_words(const std::optional<Quorum>& quorum) {
    if (!quorum) {
        return "this partition has no quorum";
    }
    if (quorum->total_votes >= quorum->needed_votes && quorum->options.wait_for_all) {
        return fmt::format("Corosync has {} of {} votes and waits for all (wait_for_all)",
                           quorum->total_votes, quorum->expected_votes);
    }
    return fmt::format("{} of {} votes are present, {} are needed", quorum->total_votes,
                       quorum->expected_votes, quorum->needed_votes);
}

Finding waits_for_votes(const Topology& topology, const Names& missing,
                        const std::optional<Quorum>& quorum) {
    Names all = missing;
    if (!topology.witness.empty() && quorum && !quorum->witness) {
        all.emplace_back("witness");
    }
    if (all.empty()) {
        return waits(
            "quorum",
            fmt::format("resources cannot start or fail over: {}, although every node is a member",
                        votes_words(quorum)),
            "See \"corosync-quorumtool -s\".");
    }
    return waits(
        "quorum",
        fmt::format("resources cannot start or fail over: {}. Missing: {}", votes_words(quorum),
                    join(all, ", ")),
        fmt::format("Recovery continues automatically when enough of them return. Otherwise verify "
                    "that the power is off for {}: {} shows what would be lost.",
                    with_outlets(topology, all), go_live_without(all)));
}

/// A LUN that is promoted nowhere because the copy that is away may be newer.
void waits_for_copies(const Topology& topology, const ClusterState& state, const Names& missing,
                      std::vector<Finding>& findings) {
    for (const LunEntry& lun : map_sites(topology, state).luns) {
        Names away;
        Names here;
        for (const CopyEntry& copy : lun.copies) {
            const bool is_away =
                std::find(missing.begin(), missing.end(), copy.node) != missing.end();
            (is_away ? away : here).push_back(copy.node);
        }
        if (!lun.promoted_on.empty() || away.empty() || here.empty() ||
            state.resource(mirror_id(lun.lun->name)) == nullptr) {
            continue;
        }
        findings.push_back(
            waits(mirror_id(lun.lun->name),
                  fmt::format("{} waits for {}: the copy there may be newer than the one on {}",
                              lun.lun->name, join(away, " and "), join(here, " and ")),
                  fmt::format("Start {}; the copies then resynchronize automatically. If it cannot "
                              "be started, {} shows what would be lost.",
                              join(away, " and "), go_live_without(away))));
    }
}

} // namespace

std::string outlets_of(const Node& node) {
    std::map<std::string, Names> by_pdu;
    for (const Outlet& outlet : node.power) {
        by_pdu[outlet.pdu].push_back(outlet.outlet);
    }
    Names words;
    if (node.bmc) {
        words.push_back("BMC " + node.bmc->address);
    }
    for (const auto& [pdu, outlets] : by_pdu) {
        words.push_back(fmt::format("outlet{} {} of {}", outlets.size() == 1 ? "" : "s",
                                    join(outlets, " and "), pdu));
    }
    return join(words, ", ");
}

std::vector<Finding> check_waiting(const Topology& topology, const ClusterState& state,
                                   const std::optional<Quorum>& quorum) {
    Names missing;
    Names unclean;
    for (const Node& node : topology.nodes) {
        if (!is_member(state, node.name)) {
            missing.push_back(node.name);
            const NodeState* live = state.node(node.name);
            if (live != nullptr && live->unclean) {
                unclean.push_back(node.name);
            }
        }
    }
    std::vector<Finding> findings;
    if (!(quorum ? quorum->quorate : state.quorate)) {
        findings.push_back(waits_for_votes(topology, missing, quorum));
        return findings; // nothing else is decided before
    }
    if (state.dc.empty() && missing.size() == topology.nodes.size()) {
        return {waits("quorum",
                      "Pacemaker is starting and has not elected a Designated Controller yet",
                      "Wait a minute. If this persists, see \"journalctl -u pacemaker\".")};
    }
    for (const std::string& name : unclean) {
        findings.push_back(waits(
            name,
            fmt::format("the resources of {0} cannot be recovered until {0} is fenced{1}", name,
                        only_bmc_proves(topology, *topology.node(name))
                            ? "; its BMC is unreachable if it has lost power"
                            : ""),
            fmt::format("Pacemaker is fencing {}. If that keeps failing (\"pcs stonith history\") "
                        "and you have verified that the power is off, run {}.",
                        with_outlets(topology, {name}), go_live_without({name}))));
    }
    if (unclean.empty()) {
        waits_for_copies(topology, state, missing, findings);
    }
    return findings;
}

} // namespace twinsite::site
