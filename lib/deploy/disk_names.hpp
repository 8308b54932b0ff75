// What the name of a backing disk says about it. Pure.
#pragma once

#include <regex.h>

#include <algorithm>
#include <string>

namespace twinsite::deploy {

inline bool path_matches(const std::string& path, const std::string& expression) {
    regex_t compiled{};
    if (::regcomp(&compiled, expression.c_str(), REG_EXTENDED | REG_NOSUB) != 0) {
        return false;
    }
    const bool matches = ::regexec(&compiled, path.c_str(), 0, nullptr, 0) == 0;
    ::regfree(&compiled);
    return matches;
}

/// After a reboot, it may belong to the host's own disk.
inline bool has_unstable_name(const std::string& path) {
    return path_matches(path, "^/dev/((sd|vd|hd|xvd)[a-z]|nvme|dm-|md[0-9]|loop)[^/]*$");
}

/// /dev/VG/LV
inline bool names_logical_volume(const std::string& path) {
    return std::ranges::count(path, '/') == 3 && !path_matches(path, "^/dev/(mapper|md|cciss)/");
}

} // namespace twinsite::deploy
