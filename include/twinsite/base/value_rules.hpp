// Rules for values that appear both in the topology and in the parameters of an agent or daemon.
// Both sides call these functions. Errors have the kind invalid_config.
#pragma once

#include <twinsite/base/result.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace twinsite::value_rules {

Status absolute_path(std::string_view text);
/// An absolute path in a Unix or Windows guest.
Status guest_program(std::string_view text);
/// The user name or host name suffix in a migration URI; may be empty.
Status uri_component(std::string_view text);

Status drbd_resource_name(std::string_view text);

Status target_name(std::string_view text);
Status initiator_name(std::string_view text);
Status chap_user(std::string_view text);
/// The error does not contain TEXT.
Status chap_password(std::string_view text);

inline constexpr std::size_t shortest_snmp_password = 8; ///< RFC 3414, 11.2

/// An IP address that can be assigned to an interface.
Status unicast_address(std::string_view text);
/// An IP address on which a target can listen, or the wildcard address.
Status portal_address(std::string_view text);
/// Fails if ADDRESS is the broadcast address of its IPv4 subnet.
Status address_in_subnet(std::string_view address, unsigned prefix);
/// A unicast address or a DNS name.
Status host(std::string_view text);

/// The name of an interface or a network namespace; may be empty.
Status network_name(std::string_view text, std::size_t limit = 127);
/// The LABEL of an address on the interface NIC; both may be empty.
Status address_label(std::string_view nic, std::string_view label);

/// A directory, or ssh://[USER@]HOST[:PORT]/DIRECTORY.
Status backup_destination(std::string_view text);

/// Minutes since midnight.
struct TimeWindow {
    int begin = 0;
    int end = 0;
};
/// "22:00-05:00"
Result<TimeWindow> time_window(std::string_view text);

struct WitnessUrl {
    bool tls = true;
    std::string host{}; ///< without brackets
    std::uint16_t port = 2379;
};
/// "http[s]://HOST[:PORT]", with an IPv6 address in brackets.
Result<WitnessUrl> witness_url(std::string_view text);

} // namespace twinsite::value_rules
