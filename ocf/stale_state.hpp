// Where what Pacemaker believes is out of date, and it does not notice by itself.
#pragma once

#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>

namespace twinsite::ocf {

/// A look can hang when the DC has failed, and then delays the monitor. Only a repair may use the
/// rest of the caller's deadline.
inline constexpr Milliseconds look_timeout{3000};

// Finds a node that has rebooted while Pacemaker still believes what it ran before. Nothing is
// monitored there, so nothing ever fails (docs/dev/decisions/0088).

struct RollCall {
    /// However many monitors a node runs.
    static constexpr Milliseconds interval{20000};
    /// A node that monitors anything has answered by then.
    static constexpr Milliseconds grace{60000};

    std::string node;             ///< this one
    std::filesystem::path folder; ///< shared by this node's agents; it must not outlast a boot
    process::CommandRunner& runner;
    const Clock& clock;

    /// A recurring monitor of RESOURCE runs here.
    void answer(std::string_view resource) const;
    /// When it is due: has Pacemaker probe the nodes whose history has monitors that never ran.
    /// Errors: the cluster or the folder could not be read; nothing follows from that.
    [[nodiscard]] Status take(const Deadline& deadline) const;
};

// Finds that this node's copy of the CIB refuses the DC's for good, because it counts higher. Then
// crm_mon, the command and the fence handler here see a cluster that does not exist
// (docs/dev/decisions/0090).

struct CibComparison {
    /// However many monitors a node runs.
    static constexpr Milliseconds interval{60000};

    std::string node;             ///< this one
    std::filesystem::path folder; ///< shared by this node's agents; it must not outlast a boot
    process::CommandRunner& runner;
    const Clock& clock;

    /// When it is due: compares the versions. When this copy is ahead twice in a row, all copies
    /// get one version, and Pacemaker replaces what differs from the DC's.
    /// Errors: the cluster or the folder could not be read; nothing follows from that.
    [[nodiscard]] Status make(const Deadline& deadline) const;
};

} // namespace twinsite::ocf
