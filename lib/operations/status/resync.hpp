// The progress of resyncs, which only the nodes with the promoted replicas know.
#pragma once

#include <twinsite/operations/inspection.hpp>

namespace twinsite::operations {

struct Resync {
    std::int64_t size_kib = 0;
    std::int64_t left_kib = 0;

    [[nodiscard]] std::int64_t percent() const {
        return 100 * std::max<std::int64_t>(size_kib - left_kib, 0) / size_kib;
    }
};
using Resyncs = std::map<std::string, Resync>; ///< by LUN

/// For the nodes that may be the source of one.
std::map<std::string, deploy::Errand> resync_queries(const Environment& env,
                                                     const site::SiteMap& map);
Resyncs read_resyncs(Remote& remote, const std::map<std::string, deploy::Errand>& queries,
                     Milliseconds timeout);

} // namespace twinsite::operations
