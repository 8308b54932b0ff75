// One of Pacemaker's node attributes, by its own tool: what an agent loads must not grow by
// Pacemaker's libraries.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/process/command.hpp>

#include <map>
#include <string>
#include <string_view>

namespace twinsite::attrd {

/// By node; none is empty.
using Values = std::map<std::string, std::string>;

/// What all nodes have as NAME. Error: pacemaker-attrd did not answer. An attribute that nobody has
/// set has no values.
Result<Values> values_of(const std::string& name, process::CommandRunner& runner,
                         const Deadline& deadline);

class NodeAttribute {
public:
    /// Of this node, or of NODE.
    NodeAttribute(std::string name, process::CommandRunner& runner, std::string node = {})
        : name_(std::move(name))
        , node_(std::move(node))
        , runner_(runner) {}

    // Errors: attrd_updater's.
    Status set(std::string_view value, const Deadline& deadline);
    Status remove(const Deadline& deadline);
    /// On this node. Error not_found as well, when it has no value.
    Result<std::string> get(const Deadline& deadline);
    /// pacemaker-attrd forgets the values of a node that leaves the partition.
    Result<bool> is_set_on_another_node(const Deadline& deadline);

private:
    std::string name_;
    std::string node_;
    process::CommandRunner& runner_;

    Result<std::string> ask(std::string what, const Deadline& deadline);
};

/// One that lives in pacemaker-attrd alone: changing it aborts no transition, and no CIB brings it
/// back. A node's value ends when the node, or its pacemaker-attrd, leaves.
struct PrivateAttribute {
    std::string name;
    process::CommandRunner& runner;

    [[nodiscard]] Result<Values> values(const Deadline& deadline) const {
        return values_of(name, runner, deadline);
    }
    /// Success says that the local daemon took the request. Once values() shows it, every member
    /// has been sent it.
    [[nodiscard]] Status set(const std::string& node, const std::string& value,
                             const Deadline& deadline) const;
    [[nodiscard]] Status remove(const std::string& node, const Deadline& deadline) const;
};

} // namespace twinsite::attrd
