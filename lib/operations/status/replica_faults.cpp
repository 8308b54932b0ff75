// Why a replica is degraded. The CIB has only its score, so its node is asked.
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/events.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr Milliseconds replica_query_timeout{5000};

/// The nodes that run a replica whose state is known to be bad. A resync is explained already.
std::vector<std::string> nodes_to_ask(const site::LunEntry& lun) {
    std::vector<std::string> nodes;
    for (const site::CopyEntry& copy : lun.copies) {
        if (!lun.resync_percent && copy.running && copy.state != site::CopyState::good &&
            copy.state != site::CopyState::unknown) {
            nodes.push_back(copy.node);
        }
    }
    return nodes;
}

/// SEEN is what NODE reports of LUN.
void add_faults(site::Finding& finding, const std::string& lun, const std::string& node,
                const mirror::Observation& seen) {
    std::vector<std::string> detached;
    for (const mirror::Volume& volume : seen.volumes) {
        if (volume.disk == mirror::Disk::diskless && !volume.client) {
            detached.push_back(fmt::format("/dev/drbd{}", volume.minor));
        }
    }
    if (!detached.empty()) {
        finding.problem +=
            fmt::format("; {} has no backing disk for {} (Diskless)", node, join(detached, ", "));
        finding.remedy = fmt::format(
            "Keep the other replica online, and check the kernel log on {} for I/O errors. If the "
            "disk is intact, run \"drbdadm attach {}\" there; otherwise, replace it "
            "(docs/admin/runbook.md).",
            node, lun);
    }
    for (const mirror::Peer& peer : seen.peers) {
        if (peer.connection != mirror::Connection::connected) {
            // DRBD 8.4 has no names for peers.
            const bool named = !peer.name.empty() && peer.name != "peer";
            finding.problem += fmt::format("; {} is not connected to {} ({})", node,
                                           named ? printable(peer.name) : "its peer",
                                           mirror::to_string(peer.connection));
        }
    }
}

} // namespace

void add_replica_faults(Environment& env, StatusReport& report) {
    std::map<std::string, deploy::Errand> queries;
    for (const site::LunEntry& lun : report.map.luns) {
        for (const std::string& node : nodes_to_ask(lun)) {
            queries[node].run = {.argv = {"drbdsetup", "events2", "--now", "all"}, .input = {}};
        }
    }
    if (queries.empty() || !env.cluster.acts()) {
        return;
    }
    const auto answers = env.remote.ask_each(queries, replica_query_timeout);
    for (const site::LunEntry& lun : report.map.luns) {
        const std::string& name = lun.lun->name;
        const auto finding = std::ranges::find_if(report.findings, [&](const site::Finding& each) {
            return each.code == "mirror-degraded" && each.where == site::mirror_id(name);
        });
        for (const std::string& node : nodes_to_ask(lun)) {
            const auto& answer = answers.at(node);
            const auto seen = mirror::parse_events(answer ? answer->output.out : "", name);
            if (seen && finding != report.findings.end()) {
                add_faults(*finding, name, node, *seen);
            }
        }
    }
}

} // namespace twinsite::operations
