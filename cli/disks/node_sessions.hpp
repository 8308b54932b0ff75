// Sessions with the nodes of the cluster, opened on first use.
#pragma once

#include "cli/disks/guests.hpp"

#include <map>
#include <string>

namespace twinsite::cli {

class NodeSessions {
public:
    /// Never null; valid as long as this object.
    Result<Session*> open(const std::string& node);
    /// The same, but null for an unreachable node that the cluster knows to be down.
    Result<Session*> unless_down(const std::string& node);
    /// The error of the first node that could not be reached.
    [[nodiscard]] Status all_reached() const;

private:
    std::map<std::string, Result<Session>> sessions_;
};

} // namespace twinsite::cli
