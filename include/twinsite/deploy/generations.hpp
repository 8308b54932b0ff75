// Generations of the configuration files that are copied between nodes. A node may replace a file
// on another node only if its own copy descends from the one there.
#pragma once

#include <twinsite/deploy/preflight.hpp>

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::deploy {

inline constexpr const char* generations_file = "/etc/twinsite/generations.json";
inline constexpr const char* earlier_versions_directory = "/var/lib/twinsite/earlier";

/// SHA-256, in hexadecimal.
std::string content_digest(std::string_view content);

using FilesByNode = std::map<std::string, std::vector<NodeFile>>;

struct Succession {
    /// A sentence for each file whose replacement would discard a change.
    std::vector<std::string> conflicts;
    /// The new generations_file of each node where it changes. Write it after the other files.
    std::map<std::string, NodeFile> records;
    /// The same conflicts, by node and path.
    std::map<std::pair<std::string, std::string>, std::string> conflicting{};
    /// The paths whose content on the writing node is newer than its last recorded generation.
    std::set<std::string> edited{};
};

/// What follows if SELF writes FILES to the nodes that gave REPORTS about them. Pure.
/// Error protocol: the record of a node is damaged or has a newer format.
Result<Succession> plan_succession(const std::string& self, const FilesByNode& files,
                                   const Reports& reports);

// These work on the local host, below ROOT.

/// Copies PATH, if it exists, to earlier_versions_directory.
Status keep_earlier_version(const std::string& path, const std::filesystem::path& root = "/");

/// The digests of all recorded contents of PATH, oldest first. None if the record is unreadable.
std::vector<std::string> ancestors_of(const std::string& path,
                                      const std::filesystem::path& root = "/");
/// Records those of DIGESTS that it lacks as further generations of PATH.
Status add_ancestors(const std::string& path, const std::vector<std::string>& digests,
                     const std::filesystem::path& root = "/");
/// As rewrite_file(), but keeps the old content and records both contents as generations.
Status rewrite_with_generation(const std::string& path, std::string_view content,
                               const std::filesystem::path& root = "/");

} // namespace twinsite::deploy
