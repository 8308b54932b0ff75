// What tgt answers to "show", taken apart without trust.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace twinsite::target::tgt {

struct ListedLun {
    std::uint64_t number = 0;
    std::string scsi_id{};
    std::string serial{};
    std::string path{};
    bool online = false;
    bool read_only = false;
    bool thin = false;
    std::string block_size{}; ///< bytes
};

struct ListedTarget {
    std::int64_t id = 0;
    std::string name{};
    std::vector<ListedLun> luns{};                                      ///< without tgt's own LUN 0
    std::vector<std::pair<std::uint64_t, std::uint32_t>> connections{}; ///< session and connection
    std::vector<std::string> incoming_users{};
    std::vector<std::string> outgoing_users{};
    std::vector<std::string> access{}; ///< addresses, names, or ALL
    std::string mark{};                ///< that it was found by (marks.hpp), or ""
};

/// Whether the daemon has a target of this number.
using Exists = std::function<bool(std::int64_t id)>;

/// The answer to show --mode target (1.0.85). Lines it does not know are passed over. Initiators
/// write into it: tgt prints the names that they give themselves as they are, line ends too.
std::vector<ListedTarget> parse_targets(std::string_view text, const Exists& exists);

/// Of the same answer, the target ID by its MARK: the serial number of tgt's own LUN 0, which only
/// that target has. Nothing when none has it.
std::optional<ListedTarget> parse_marked_target(std::string_view text, std::int64_t id,
                                                std::string_view mark);

/// The answer to show --mode portal: ADDRESS:PORT each.
std::vector<std::string> parse_portals_listing(std::string_view text);

// Initiators write into tgt's answers: it prints the names that they give themselves as they are,
// line ends too. What is ours there bears a mark that only this node knows, and those who may log
// in to that target.

/// The mark of this node's target IQN; "" when this node has made none since it booted.
std::string mark_of(const std::filesystem::path& folder, std::string_view iqn);

/// The same, and from now on this node has marks. "" when they cannot be kept.
std::string make_mark(const std::filesystem::path& folder, std::string_view iqn);

} // namespace twinsite::target::tgt
