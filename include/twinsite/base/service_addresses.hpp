// The addresses at which a mirror's data is served. A mirror that knows them moves the LUN when
// their carrier is lost, and only if another node can serve it. The resources above it then have no
// reason to fail, which would stop the LUN in any case.
#pragma once

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

namespace twinsite::service_addresses {

inline constexpr const char* note_directory = "/run/twinsite/mirror";

/// Exists while the mirror RESOURCE is started, and holds its words "IP[%INTERFACE]".
inline std::filesystem::path note_of(const std::filesystem::path& directory,
                                     std::string_view resource) {
    return directory / (std::string(resource) + ".service");
}

inline std::string_view ip_of(std::string_view word) {
    return word.substr(0, word.find('%'));
}

/// "" if WORD names none.
inline std::string_view interface_of(std::string_view word) {
    const std::size_t at = word.find('%');
    return at == std::string_view::npos ? "" : word.substr(at + 1);
}

/// Whether a mirror on this node monitors the carrier for IP.
inline bool is_watched(std::string_view ip,
                       const std::filesystem::path& directory = note_directory) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        if (entry->path().extension() != ".service") {
            continue;
        }
        for (const std::string& word : split(read_file(entry->path()).value_or(""))) {
            if (canonical_address(ip_of(word)) == canonical_address(ip)) {
                return true;
            }
        }
    }
    return false;
}

} // namespace twinsite::service_addresses
