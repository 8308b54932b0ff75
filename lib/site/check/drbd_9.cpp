// What is left to do in an upgrade to DRBD 9, and what must not change afterwards.
#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

namespace twinsite::site {
namespace {

/// "rz1-a 0, rz2-a 1"
std::string listed(const std::map<std::string, int>& ids) {
    std::vector<std::string> all;
    all.reserve(ids.size());
    for (const auto& [name, id] : ids) {
        all.push_back(fmt::format("{} {}", name.empty() ? "(no name)" : printable(name), id));
    }
    return join(all, ", ");
}

} // namespace

std::vector<Finding> check_mixed_drbd(const Topology& topology, const ClusterState& state) {
    std::vector<Finding> findings;
    for (const Lun& lun : topology.luns) {
        const ResourceState* mirror = state.resource(mirror_id(lun.name));
        if (mirror == nullptr) {
            continue;
        }
        std::vector<std::string> nine;
        std::vector<std::string> others;
        for (const Instance& instance : mirror->running) {
            const NodeState* node = state.node(instance.node);
            if (node != nullptr && node->online && !node->unclean) {
                (node->attributes.contains("mirror-version-" + lun.name) ? nine : others)
                    .push_back(node->name);
            }
        }
        if (!nine.empty() && !others.empty()) {
            findings.push_back(
                {"drbd-versions-mixed", Severity::warning, mirror_id(lun.name),
                 fmt::format("{} uses mixed versions: DRBD 9 runs on {}, but is not reported by {}",
                             lun.name, join(nine, ", "), join(others, ", ")),
                 fmt::format("Upgrade {} as soon as all copies are up to date.",
                             join(others, ", "))});
        }
    }
    return findings;
}

std::vector<Finding> check_drbd_9(const Topology& topology, const Lun& lun, const std::string& node,
                                  const MirrorFacts& facts) {
    std::vector<Finding> findings;
    std::map<std::string, int> wanted;
    for (const std::string& member : lun.members()) {
        wanted.emplace(member, topology.drbd_node_id(lun, member));
    }
    if (!facts.node_ids.empty() && facts.node_ids != wanted) {
        findings.push_back(
            {"drbd-members-differ", Severity::error, mirror_id(lun.name),
             fmt::format("DRBD runs {} with the node ids {}; the topology says {}", lun.name,
                         listed(facts.node_ids), listed(wanted)),
             "Restore the mirror's nodes in the topology, and the order of sites and copies."});
    }
    if (!facts.file_fault.empty()) {
        findings.push_back({"drbd-file-unusable", Severity::error, mirror_id(lun.name),
                            fmt::format("{} cannot start {}: {}", node, lun.name, facts.file_fault),
                            "Install drbd-utils 9, and the file that \"twinsite render --format "
                            "drbd\" writes for \"drbd\": \"9\"."});
    }
    if (!facts.old_metadata.empty()) {
        findings.push_back(
            {"drbd-metadata-not-converted", Severity::error, mirror_id(lun.name),
             fmt::format("{} runs DRBD 9, but the metadata on {} is still in the 8.4 format", node,
                         join(facts.old_metadata, ", ")),
             fmt::format("Run \"drbdadm create-md {}\" in a terminal, and continue only if it "
                         "offers to convert the metadata. Never use --force.",
                         lun.name)});
    }
    return findings;
}

} // namespace twinsite::site
