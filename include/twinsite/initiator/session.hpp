// An iSCSI session with one LUN, as qemu would have it: through libiscsi, which is loaded when it
// is first needed, so that a monitor does not pay for it.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <chrono>
#include <memory>
#include <string>

namespace twinsite::initiator {

/// CHAP (RFC 7143, 12.1); none without a user. The password appears in no message.
struct Credentials {
    std::string user;
    std::string password;

    [[nodiscard]] bool empty() const { return user.empty(); }
    friend bool operator==(const Credentials&, const Credentials&) = default;
};

struct Login {
    std::string portal; ///< ADDRESS:PORT, an IPv6 address in brackets
    std::string target; ///< IQN
    int lun = 0;
    std::string initiator;  ///< the name to log in with
    Credentials incoming{}; ///< with which the initiator proves itself
    Credentials outgoing{}; ///< with which the target does
};

/// Logs out when it ends, which takes half a second at most.
class Session {
public:
    /// Log in, and see that the LUN is ready. CLOCK has to outlive the session. Errors:
    /// not_installed without libiscsi, not_found (the target, or the LUN in it), permission,
    /// unreachable, timeout.
    static Result<Session> open(const Login& login, Clock& clock, const Deadline& deadline);
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;
    Session(Session&&) noexcept;
    Session& operator=(Session&&) noexcept;
    ~Session();

    /// The unit serial number (SPC-4, 7.8.15). Error internal when the LUN does not tell it.
    Result<std::string> serial(std::chrono::seconds timeout);
    /// A block that somebody has reserved counts as read. TIMEOUT is for each of two commands.
    /// Errors: timeout when the read is not answered, internal when it fails.
    Status read_first_block(std::chrono::seconds timeout);

    // Offsets and sizes are in bytes, and multiples of the block size. After an error, the outcome
    // is unknown and the session cannot be used any more.
    Result<std::string> read(std::size_t offset, std::size_t bytes, const Deadline& deadline);
    Status write(std::size_t offset, std::string_view data, const Deadline& deadline);
    Status flush(const Deadline& deadline);

private:
    class Connection;
    explicit Session(std::unique_ptr<Connection> connection);
    std::unique_ptr<Connection> connection_;
};

} // namespace twinsite::initiator
