// Working without the nodes that the cluster knows to be down.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/absence.hpp>

namespace twinsite::operations {

/// Exists on the members with current files while a node has a backlog. It triggers
/// twinsite-catch-up.service.
inline constexpr const char* catch_up_flag = "/var/lib/twinsite/nodes-outdated";

/// None if the cluster cannot be read.
site::NodeNames down_nodes(Environment& env);
/// The nodes that are down, or were earlier in this operation, and that it does not await. They are
/// not contacted: one that returns in the meantime must not get half of a change.
const site::NodeNames& absent_nodes(Environment& env);
std::vector<site::Node> present_nodes(Environment& env, std::vector<site::Node> nodes);
std::vector<std::string> present_nodes(Environment& env, std::vector<std::string> names);
/// As Remote::ask_each(), for queries that may be incomplete. A node that is down gets a second.
Answers ask_each_briefly(Environment& env, std::map<std::string, deploy::Errand> requests,
                         Milliseconds timeout);
/// Error conflict: hosts continue in another partition, where they could make other changes.
Status check_not_partitioned(Environment& env);

/// None if the cluster cannot be read.
site::Backlogs read_backlogs(Environment& env);
/// Error conflict: this node has missed changes, so its files must not be built upon.
Status check_not_outdated(Environment& env);
/// Adds MISSED to the backlogs of those nodes. Call it before the change that they will miss.
Status record_backlogs(Environment& env, const site::Topology& topology,
                       const site::Backlogs& missed);
/// The same for every absent node.
Status record_missed(Environment& env, const site::Topology& topology,
                     const site::Backlog& missed = {});

} // namespace twinsite::operations
