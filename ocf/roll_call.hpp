// Finds a node that has rebooted while Pacemaker still believes what it ran before. Nothing is
// monitored there, so nothing ever fails (docs/dev/decisions/0088).
#pragma once

#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>

namespace twinsite::ocf {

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

} // namespace twinsite::ocf
