// Pacemaker's scheduler: what is, and what would happen.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/xml.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::cluster {

// What may happen to nodes, written into a CIB as the cluster itself would write it.

/// A copy that its agent no longer offers for promotion, on a node that lives.
struct FailedMirror {
    std::string node;
    std::string mirror; ///< id of the primitive
};

struct Event {
    std::vector<std::string> failed_nodes = {};
    std::vector<std::string> lost_nodes = {}; ///< out of sight, not to be fenced now
    std::vector<FailedMirror> failed_mirrors = {};
    bool quorum_lost = false;
};

/// CIB (configuration and status) as it is right after EVENT. crm_simulate's options --node-fail,
/// --node-down and --quorum mean the same, but copy the whole CIB several times for each node.
void happen(site::Xml& cib, const Event& event);

// Pacemaker's own answer to "what would happen": its scheduler, through crm_simulate.

/// What the cluster would do next, given CIB (configuration and status).
/// Errors: not_installed without Pacemaker's command line tools; timeout; protocol.
Result<std::vector<site::Movement>> simulate(process::CommandRunner& runner, const site::Xml& cib,
                                             const Deadline& deadline);
/// The same, when EVENT has just happened to it.
Result<std::vector<site::Movement>> simulate(process::CommandRunner& runner, site::Xml cib,
                                             const Event& event, const Deadline& deadline);

/// The <actions> of crm_simulate --output-as=xml.
Result<std::vector<site::Movement>> parse_simulation(std::string_view xml);

// What Pacemaker's own scheduler makes of a CIB: who is there and what runs where.

/// Error protocol when the CIB cannot be interpreted.
Result<site::ClusterState> interpret(process::CommandRunner& runner, const site::Xml& cib,
                                     const Deadline& deadline);

/// ANSWER is what crm_simulate --output-as=xml printed of CIB.
Result<site::ClusterState> parse_state(const site::Xml& cib, std::string_view answer);

} // namespace twinsite::cluster
