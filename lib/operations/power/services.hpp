// The systemd units of the cluster, on several nodes at once.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations::powering {

using Names = std::vector<std::string>;

inline constexpr const char* lock_object = "the power state";
inline constexpr std::chrono::seconds poll_interval{1};

struct Services {
    Names enabled{};
    bool corosync_runs = false;
    bool pacemaker_runs = false;
};

/// The nodes of SITE, or all for "". The local node comes last.
Result<Names> nodes_in(const Environment& env, const site::Topology& topology,
                       const std::string& site);
/// NODES without the remote ones.
Names members_among(const site::Topology& topology, Names nodes);
bool is_among(const Names& names, const std::string& name);
/// Error: this host is not a Corosync node of TOPOLOGY, or the CIB is a file.
Status require_member(const Environment& env, const site::Topology& topology);

std::map<std::string, Result<Services>>
read_services(Environment& env, const site::Topology& topology, const Names& nodes);

/// Runs each node's argument vector in parallel. The error names every node that failed.
Status run_on_each(Environment& env, const std::map<std::string, Names>& commands);
Status run_on_all(Environment& env, const Names& nodes, const Names& argv);
Names systemctl(const std::string& verb, Names units);

/// Polls until PENDING returns "", and reports each new answer. An error ends the wait.
Status wait_while(Environment& env, Milliseconds timeout,
                  const std::function<Result<std::string>()>& pending);

} // namespace twinsite::operations::powering
