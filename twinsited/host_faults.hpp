// Compares what a host provides with what the cluster's VMs need. Pure.
#pragma once

#include "twinsited/host_needs.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/deploy/local_certificates.hpp>
#include <twinsite/network/network.hpp>

#include <optional>

namespace twinsite::daemon {

/// Longer than a switch port takes to come back, and than the other hosts take to report the same.
inline constexpr Milliseconds uplink_grace{15'000};

struct HostFault {
    std::string text; ///< one line with the cause and the remedy
    /// It makes a working host unready only after this time.
    Milliseconds grace{};
};

/// What has no value could not be determined, and is no fault.
struct HostFacts {
    std::int64_t unix_time = 0;
    std::set<std::string> silent_libvirts{};
    std::optional<std::set<unsigned>> listening_ports{};
    std::vector<deploy::CertificateExpiry> certificates{};
    std::set<std::string> missing_bridges{};
    /// Each address with network::link_fault() and the name of its interface.
    struct Address {
        network::IpAddress address;
        unsigned prefix = 0;
        std::string interface {};
        std::string fault{};
    };
    std::optional<std::vector<Address>> addresses{};
    std::optional<network::IpAddress> storage_address{}; ///< according to the topology
    std::set<std::string> unreached_luns{};              ///< that other hosts reach
    std::set<std::string> lost_uplinks{}; ///< bridges that another host has an uplink for
};

/// The most basic fault comes first.
[[nodiscard]] std::vector<HostFault> host_faults(const HostNeeds& needs, const HostFacts& facts);

/// For a certificate that will soon be a fault; otherwise "".
[[nodiscard]] std::string expiry_warning(const std::vector<deploy::CertificateExpiry>& certificates,
                                         std::int64_t unix_time);

/// Whether NODE has no working path to a multipath LUN although another host has one.
[[nodiscard]] bool lacks_paths(const attrd::Values& path_states, const std::string& node);

} // namespace twinsite::daemon
