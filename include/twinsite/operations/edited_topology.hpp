// A change to the topology file, validated before anything depends on it.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct EditedTopology {
    std::string text;
    site::Topology topology;
};

using Edit = std::function<Result<std::string>(const std::string&)>;

inline Result<std::string> unchanged(const std::string& text) {
    return text;
}
/// The member at PATH, such as {"luns", "red"}, becomes JSON.
Edit setting(const std::vector<std::string>& path, const std::string& json);
Edit removing(const std::vector<std::string>& path);
Edit in_sequence(std::vector<Edit> edits);

/// The result of EDIT, which is not written. Error invalid_config: it would have a new error.
Result<EditedTopology> edit_topology(const Environment& env, const Edit& edit);
/// Applies EDIT to the file as it is when the step runs, so that a manual edit is not lost.
Step commit_step(Environment& env, std::string name, Edit edit);

} // namespace twinsite::operations
