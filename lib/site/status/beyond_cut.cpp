#include "lib/site/status/site_map_votes.hpp"

#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace twinsite::site {

namespace {

template <typename Names>
bool has(const Names& names, std::string_view name) {
    return std::find(names.begin(), names.end(), name) != names.end();
}

} // namespace

bool is_beyond_cut(const SiteMap& map, std::string_view node) {
    return map.arbiter && has(map.arbiter->beyond, node);
}

void see_beyond_cut(SiteMap& map, std::vector<Finding>& findings) {
    if (!map.arbiter || map.arbiter->beyond.empty()) {
        return;
    }
    const auto& nodes = map.arbiter->beyond;
    std::set<std::string, std::less<>> sites;
    for (NodeEntry& entry : map.nodes) {
        if (has(nodes, entry.node->name)) {
            entry.state = "beyond the cut";
            sites.insert(entry.node->site);
        }
    }
    std::set<std::string, std::less<>> theirs;
    std::set<std::string, std::less<>> luns;
    std::set<std::string, std::less<>> apart;
    for (LunEntry& entry : map.luns) {
        if (std::all_of(entry.copies.begin(), entry.copies.end(), [&](const CopyEntry& copy) {
                return has(nodes, copy.node) || (copy.running && copy.state == CopyState::good);
            })) {
            apart.insert(mirror_id(entry.lun->name));
        }
        const auto alone = map.arbiter->written_alone.find(entry.lun->name);
        if (entry.promoted_on.empty() && alone != map.arbiter->written_alone.end() &&
            sites.contains(alone->second)) {
            entry.place = Place::beyond;
            entry.site = alone->second;
            luns.insert(entry.lun->name);
            theirs.insert({mirror_id(entry.lun->name), lun_group_id(entry.lun->name)});
        }
    }
    for (VmEntry& entry : map.vms) {
        if (entry.node.empty() &&
            std::any_of(entry.vm->luns.begin(), entry.vm->luns.end(),
                        [&](const auto& lun) { return luns.contains(lun); })) {
            entry.place = Place::beyond;
            theirs.insert(vm_id(entry.vm->name));
        }
    }
    // The other site's PDUs are out of reach, and so is the other copy of each LUN.
    std::erase_if(findings, [&](const Finding& finding) {
        return theirs.contains(finding.where) || finding.code == "fencing-untested" ||
               (finding.code == "mirror-degraded" && apart.contains(finding.where));
    });
    findings.push_back({"sites-apart", Severity::warning, map.cluster,
                        fmt::format("the sites do not see each other: {} goes on by itself, and so "
                                    "does this one",
                                    fmt::join(sites, ", ")),
                        "Repair the link. Until both copies of a LUN are the same again, a site "
                        "that dies is not taken over."});
    sort_findings(findings);
}

std::optional<std::string> change_may_be_lost(const Arbiter& arbiter, const ClusterState& state) {
    std::vector<std::string> apart = arbiter.beyond;
    for (const NodeState& node : state.nodes) {
        if (!arbiter.answers && !node.online) {
            apart.push_back(node.name);
        }
    }
    if (apart.empty()) {
        return {};
    }
    return fmt::format("{} cannot be reached and may change the cluster too, and only one side's "
                       "changes are kept when the sites meet again; nothing was changed. {}",
                       fmt::join(apart, ", "),
                       arbiter.answers ? "Repair the link first."
                                       : "twinsite-arbiter would know, but does not answer on "
                                         "this host: start it, or use another host.");
}

} // namespace twinsite::site
