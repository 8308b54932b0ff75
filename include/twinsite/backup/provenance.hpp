// How a backup was taken. The manifest lists this as a file, so earlier releases still read it.
#pragma once

#include <twinsite/backup/store.hpp>

namespace twinsite::backup {

inline constexpr const char* provenance_file = "backup.info";

struct Provenance {
    struct Source {
        std::string node;
        std::string snapshot; ///< its path, which is never used twice
        std::int64_t offset = 0;
        bool operator==(const Source&) const = default;
    };
    std::string consistency = "unknown";     ///< or "crash-consistent", "frozen", "stopped"
    std::map<std::string, Source> sources{}; ///< by disk; only those that may serve as a base
    bool operator==(const Provenance&) const = default;
};

std::string to_text(const Provenance& provenance);
/// Error protocol, also for a newer format.
Result<Provenance> parse_provenance(std::string_view text);
/// Nothing is known about a backup whose file is absent or unreadable.
Provenance provenance_of(Store& store, const Manifest& manifest);

} // namespace twinsite::backup
