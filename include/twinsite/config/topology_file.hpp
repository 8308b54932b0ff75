// Reads the topology file: JSON with comments, checked to the last key; and writes one.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <filesystem>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::config {

/// What reading gave. TOPOLOGY is there when no finding is an error.
struct Loaded {
    std::optional<site::Topology> topology;
    /// Codes schema-invalid, unknown-reference; each with its JSON path (RFC 6901).
    std::vector<site::Finding> findings;
    /// For each finding about a missing key, by index: the path that the key would have.
    std::map<std::size_t, std::string> missing_keys{};
};

/// Error invalid_config: the text is no JSON (line and column are named), or exceeds a limit of
/// docs/admin/input.md.
Result<Loaded> parse_topology(std::string_view text);

/// Errors: those of read_file, and of parse_topology. Files above 64 MiB are refused.
Result<Loaded> load_topology(const std::filesystem::path& file);

/// TOPOLOGY as JSON in one line. Keys that hold nothing are left out, required ones included:
/// reading it names what is missing. Bytes that are no UTF-8 are replaced.
std::string to_text(const site::Topology& topology);
/// What stands behind its name in the file.
std::string to_text(const site::Lun& lun);
std::string to_text(const site::Volume& volume);
std::string to_text(const site::Vm& vm);
std::string to_text(const site::Node& node);

/// share/topology.schema.json, with which editors complete and check.
std::string topology_schema();

// Changes one value in a topology file and leaves every other byte, comments included, as it is.
// TEXT must be what parse_topology accepts; a PATH is the keys of nested objects.

/// TEXT with the string at PATH replaced by VALUE. Errors: not_found when there is no such string.
Result<std::string> set_string(std::string_view text, std::span<const std::string_view> path,
                               std::string_view value);

/// TEXT with the value at PATH replaced by JSON; what is not there yet is added behind its
/// siblings.
Result<std::string> set_member(std::string_view text, std::span<const std::string_view> path,
                               std::string_view json);

/// TEXT without the member at PATH, and the comments beside and directly above it. Errors:
/// not_found.
Result<std::string> remove_member(std::string_view text, std::span<const std::string_view> path);

struct MemberEdit {
    std::vector<std::string> path;
    std::string json; ///< "": remove the member if it exists
};
/// Makes many such edits without scanning the whole text for each. No path may be a prefix of
/// another. Error not_found: the object that should hold a member does not exist.
Result<std::string> edit_members(std::string_view text, const std::vector<MemberEdit>& edits);

} // namespace twinsite::config
