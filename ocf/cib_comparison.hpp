// Finds that this node's copy of the CIB refuses the DC's for good, because it counts higher. Then
// crm_mon, the command and the fence handler here see a cluster that does not exist
// (docs/dev/decisions/0090).
#pragma once

#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>

namespace twinsite::ocf {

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
