// The daemon's end of the socket at which agents and admins write.
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/daemon/protocol.hpp>

#include <functional>
#include <optional>
#include <string>

namespace twinsite::daemon {

class Mailbox {
public:
    /// What it returns is sent back.
    using Reader = std::function<std::optional<std::string>(const Message&)>;

    /// Errors: as listen_locally().
    static Result<Mailbox> open(const std::filesystem::path& file);

    [[nodiscard]] int descriptor() const { return socket_.get(); }
    /// In the order in which they were sent. False when more are waiting than are read at once.
    bool read(const Reader& reader);

private:
    explicit Mailbox(FileDescriptor socket)
        : socket_(std::move(socket)) {}

    FileDescriptor socket_;
    std::string buffer_ = std::string(longest_message, '\0');
    bool complained_ = false;
};

} // namespace twinsite::daemon
