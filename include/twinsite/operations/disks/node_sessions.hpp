// Sessions with the nodes of the cluster, opened on first use.
#pragma once

#include <twinsite/operations/disks/guests.hpp>

#include <map>
#include <string>

namespace twinsite::operations {

class NodeSessions {
public:
    explicit NodeSessions(Environment& env)
        : env_(env) {}

    [[nodiscard]] Environment& env() const { return env_; }
    /// Never null; valid as long as this object.
    Result<Session*> open(const std::string& node);
    /// The same, but null for an unreachable node that the cluster knows to be down.
    Result<Session*> unless_down(const std::string& node);
    /// The error of the first node that could not be reached.
    [[nodiscard]] Status all_reached() const;

    Status all_reached_unless_down();

private:
    bool is_down(const std::string& node);

    Environment& env_;
    std::optional<std::set<std::string>> down_;
    std::map<std::string, Result<Session>> sessions_;
};

} // namespace twinsite::operations
