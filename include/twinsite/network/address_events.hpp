// Addresses that leave the interfaces of this network namespace, as the kernel tells of them.
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/network/address.hpp>

#include <utility>
#include <vector>

namespace twinsite::network {

class AddressEvents {
public:
    /// Errors: those of errno.
    static Result<AddressEvents> open();

    [[nodiscard]] int descriptor() const { return socket_.get(); }
    /// Some of those that wait; it does not block. What the kernel had no room for is lost.
    [[nodiscard]] std::vector<IpAddress> take_removed() const;

private:
    explicit AddressEvents(FileDescriptor socket)
        : socket_(std::move(socket)) {}

    FileDescriptor socket_;
};

} // namespace twinsite::network
