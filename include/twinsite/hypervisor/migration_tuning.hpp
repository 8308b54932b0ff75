// The limits that a running migration is given. Pure.
#pragma once

#include <algorithm>
#include <cstdint>

namespace twinsite::hypervisor {

/// With parallel connections, QEMU sends packets of 512 KiB until it has exceeded the limit for a
/// tenth of a second. It thus rounds a limit up to a multiple of so many MiB/s.
inline constexpr unsigned parallel_bandwidth_step = 5;

/// The limit in MiB/s with which QEMU does not exceed WANTED, if there is one. 0 is no limit.
constexpr unsigned bandwidth_to_request(unsigned wanted, unsigned connections) {
    return connections > 1 && wanted > parallel_bandwidth_step
               ? wanted - wanted % parallel_bandwidth_step
               : wanted;
}

/// The downtime in ms for this PASS over the guest's memory. 0 is the hypervisor's default, both as
/// the INITIAL value and as the result.
constexpr unsigned permitted_downtime(unsigned initial, unsigned limit, std::uint64_t pass) {
    constexpr std::uint64_t qemu_default = 300;
    const std::uint64_t base = initial == 0 ? qemu_default : initial;
    const std::uint64_t doublings = pass < 4 ? 0 : std::min<std::uint64_t>(pass / 2 - 1, 24);
    return doublings == 0 || limit <= base
               ? initial
               : static_cast<unsigned>(std::min<std::uint64_t>(base << doublings, limit));
}

} // namespace twinsite::hypervisor
