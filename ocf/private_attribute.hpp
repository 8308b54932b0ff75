// A node attribute that lives in pacemaker-attrd alone: changing it aborts no transition, and no
// CIB brings it back. A node's value ends when the node, or its pacemaker-attrd, leaves.
#pragma once

#include <twinsite/process/command.hpp>

#include <map>
#include <string>

namespace twinsite::ocf {

struct PrivateAttribute {
    /// By node; none is empty.
    using Values = std::map<std::string, std::string>;

    std::string name;
    process::CommandRunner& runner;

    /// Error: pacemaker-attrd did not answer. An attribute that nobody has set has no values.
    [[nodiscard]] Result<Values> values(const Deadline& deadline) const;
    /// Success says that the local daemon took the request. Once values() shows it, every member
    /// has been sent it.
    [[nodiscard]] Status set(const std::string& node, const std::string& value,
                             const Deadline& deadline) const;
    [[nodiscard]] Status remove(const std::string& node, const Deadline& deadline) const;
};

} // namespace twinsite::ocf
