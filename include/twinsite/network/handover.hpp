// Lets TCP clients reconnect as soon as a service has moved with its address.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/network/address.hpp>
#include <twinsite/network/network.hpp>

#include <cstddef>
#include <cstdint>

namespace twinsite::network {

/// Whether a TCP socket listens on PORT of ADDRESS or of a wildcard address.
Result<bool> is_listening(const IpAddress& address, std::uint16_t port);

/// Holds the TCP SYN segments that INTERFACE still receives for ADDRESS and PORT, and forwards them
/// to the host that announces ADDRESS. Returns their number: 0 if there is no announcement by
/// DEADLINE, or if the interface is not Ethernet.
Result<std::size_t> forward_connection_requests(const Interface& interface,
                                                const IpAddress& address, std::uint16_t port,
                                                const Clock& clock, const Deadline& deadline);

} // namespace twinsite::network
