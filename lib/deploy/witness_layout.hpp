// Where the witness host keeps what twinsite installs, and where its etcd listens.
#pragma once

#include <twinsite/deploy/witness.hpp>

namespace twinsite::deploy::etcd {

/// Written first. Its first line says which cluster owns this etcd.
inline constexpr const char* drop_in = "/etc/systemd/system/etcd.service.d/50-twinsite.conf";
inline constexpr const char* ca_file = "/etc/twinsite-witness/ca.pem";
inline constexpr const char* key_file = "/etc/twinsite-witness/server.key";
inline constexpr const char* certificate_file = "/etc/twinsite-witness/server.pem";
/// The configuration and certificates with which etcd was last restarted.
inline constexpr const char* applied_file = "/etc/twinsite-witness/applied";
inline constexpr const char* data_directory = "/var/lib/etcd/twinsite";
inline constexpr int peer_port = 2380;

struct Listener {
    std::vector<std::string> names{};
    std::set<std::int64_t> ports{};
};
/// From the witness's URLs. Error invalid_config.
Result<Listener> listener_of(const site::Arbitration& witness);

} // namespace twinsite::deploy::etcd
