// The version of the protocol of `twinsite on-node` and `twinsite session`.
//   1  release 0.1.0, which does not negotiate
//   2  negotiation; the inventory and libvirt parts of a report
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace twinsite::deploy {

inline constexpr int oldest_protocol = 1;
inline constexpr int newest_protocol = 2;

/// A peer that speaks only protocol 1 demands this version string, and ignores extra fields.
inline constexpr const char* protocol_1_version = "0.1.0";

struct ProtocolOffer {
    int oldest = 0;
    int newest = 0;
    std::string release;
};

/// The newest protocol that both the caller and this program, of version RELEASE, speak.
inline Result<int> negotiate(const ProtocolOffer& caller, std::string_view release) {
    const int common = std::min(caller.newest, newest_protocol);
    if (common < std::max(caller.oldest, oldest_protocol)) {
        return fail(ErrorKind::conflict,
                    fmt::format("the node runs twinsite {} (protocol {} to {}) and this host runs "
                                "{} (protocol {} to {}): upgrade the older one",
                                release, oldest_protocol, newest_protocol,
                                printable(caller.release), caller.oldest, caller.newest));
    }
    return common;
}

} // namespace twinsite::deploy
