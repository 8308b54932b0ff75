// The settings that a domain needs in order to survive a LUN failover.
#pragma once

#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

inline constexpr std::string_view qemu_namespace = "http://libvirt.org/schemas/domain/qemu/1.0";

/// The prefix that DOMAIN declares for that namespace; "qemu" if it declares none.
std::string qemu_prefix(const Xml& domain);

/// An environment variable of libiscsi.
struct IscsiTimeout {
    std::string_view name;
    std::int64_t value = 0;   ///< recommended
    std::int64_t highest = 0; ///< still acceptable
};

/// Those that are unset, disabled or too long. None if QEMU opens no iSCSI disk itself, unless
/// ANTICIPATE is set and a disk could be moved to one: a running QEMU cannot get them.
std::vector<IscsiTimeout> unsuitable_iscsi_timeouts(const Xml& domain, bool anticipate = false);

bool bypasses_host_cache(std::string_view cache_mode);

} // namespace twinsite::site
