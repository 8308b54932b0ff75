// Reaching a storage server as a guest's qemu does, without an iSCSI session.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <cstdint>
#include <string>

namespace twinsite::initiator {

/// A connected, non-blocking TCP socket. Name resolution also observes DEADLINE.
/// Errors: unreachable, timeout, not_found (the name).
Result<FileDescriptor> connect_to(const std::string& host, std::uint16_t port, Clock& clock,
                                  const Deadline& deadline);

/// The initiator name of a disk that specifies none (qemu, block/iscsi.c).
inline std::string qemu_default_name(const std::string& uuid, const std::string& domain) {
    return "iqn.2008-11.org.linux-kvm:" + (uuid.empty() ? domain : uuid);
}

} // namespace twinsite::initiator
