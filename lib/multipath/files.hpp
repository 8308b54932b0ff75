// Helpers for sysfs and small state files.
#pragma once

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <algorithm>
#include <filesystem>
#include <vector>

namespace twinsite::multipath {

using Paths = std::vector<std::filesystem::path>;

/// Those whose name begins with PREFIX, sorted. A missing directory has none.
inline Result<Paths> entries_in(const std::filesystem::path& directory,
                                std::string_view prefix = "") {
    Paths found;
    std::error_code error;
    for (std::filesystem::directory_iterator each(directory, error);
         !error && each != std::filesystem::directory_iterator(); each.increment(error)) {
        if (each->path().filename().native().starts_with(prefix)) {
            found.push_back(each->path());
        }
    }
    if (error && error != std::errc::no_such_file_or_directory) {
        return fail(error_from_errno(error.value(), directory.string()));
    }
    std::ranges::sort(found);
    return found;
}

/// "" if the attribute is unset, or its object has just been removed.
inline std::string attribute_text(const std::filesystem::path& file) {
    const std::string text(trim(read_file(file).value_or("")));
    return text == "(null)" ? "" : text;
}

inline std::uint64_t attribute_number(const std::filesystem::path& file) {
    return static_cast<std::uint64_t>(
        parse_integer(attribute_text(file), 0, INT64_MAX).value_or(0));
}

/// DEVICE is a directory in /sys/block. If a session fails while its disk is being probed, the
/// kernel assumes that there is no write cache, which a mirror always has.
inline bool drops_flushes(const std::filesystem::path& device) {
    return attribute_text(device / "queue/write_cache") == "write through" &&
           attribute_number(device / "ro") == 0;
}

/// Only root can read the file.
inline Status write_if_changed(const std::filesystem::path& file, const std::string& text) {
    if (read_file(file) == text) {
        return {};
    }
    TRY(make_state_folder(file.parent_path()));
    return replace_file(file, text, 0600);
}

} // namespace twinsite::multipath
