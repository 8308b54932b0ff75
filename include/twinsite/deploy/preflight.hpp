// Whether the machines are what the topology says. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/deploy/node_report.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::deploy {

enum class Verdict { fine, warning, error };

struct Check {
    std::string node;
    std::string subject; ///< a word or two: "system", "disk red"
    Verdict verdict = Verdict::fine;
    std::string text; ///< what is, and for an error what to do
};

using Reports = std::map<std::string, NodeReport>;

/// What has to be asked of NODE; the files are the caller's.
Questions questions_for(const site::Topology& topology, const site::Node& node);

/// NODE cannot connect to another node's libvirt.
Check migration_warning(const std::string& node, const std::string& error);

/// Error: the machine is, or may be, a node of another cluster, so its files must stay.
Status check_membership(const site::Topology& topology, const NodeReport& report);

/// One line for each thing looked at, node by node. NOW_MS: of the machine that asks. NAMED:
/// "NODE:DEVICE" of disks that may be used although they hold something.
std::vector<Check> preflight(const site::Topology& topology, const Reports& reports,
                             std::int64_t now_ms, const std::set<std::string>& named);

/// configuration-differs, for each node with other files than those that were asked for.
std::vector<site::Finding> check_files(const Reports& reports);

/// clock-differs, for each node whose clock is not that of most. The reports were made at the same
/// time.
std::vector<site::Finding> check_clocks(const Reports& reports);

} // namespace twinsite::deploy
