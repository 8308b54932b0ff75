// What every subcommand gets, and what it gives back.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::cli {

/// The exit codes of docs/admin/topology.md.
enum class Exit { fine = 0, findings = 1, usage = 2, cluster = 3 };

struct Options {
    std::string topology = "/etc/twinsite/topology.json";
    bool json = false;
    bool one_line = false;      ///< each JSON document in a line of its own
    bool colour = false;        ///< text goes to a terminal that shows it
    std::string command_line{}; ///< tells a command that is run again from another one
};

/// The topology, or the exit code after its problems were printed.
struct LoadedTopology {
    std::optional<site::Topology> topology;
    Exit exit = Exit::fine;
};
LoadedTopology load(const Options& options);

/// Loads the topology for WORK, and reports WORK's error.
Exit with_topology(const Options& options,
                   const std::function<Status(const site::Topology&)>& work);

/// "twinsite: SENTENCE" on stderr, as JSON on stdout when that was asked for.
Exit report(const Options& options, const Error& error, Exit exit);

/// For people or for programs, on stdout.
void print_findings(const Options& options, const std::vector<site::Finding>& findings);

/// Whether a finding is worse than a notice.
Exit exit_for(const std::vector<site::Finding>& findings);

// The node this command runs on, and its clock's zone.

/// The host name, "" when it cannot be told.
std::string own_name();

/// Seconds since 1970 as "2026-11-03 03:12:05" in this node's zone; "" for 0.
std::string local_time(std::int64_t at);

} // namespace twinsite::cli
