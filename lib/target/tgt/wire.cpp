#include "lib/target/tgt/wire.hpp"

#include <twinsite/base/handle.hpp>

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace twinsite::target::tgt {

namespace {

/// struct tgtadm_req, field by field.
struct RequestLayout {
    std::uint32_t mode = 0;
    std::uint32_t operation = 0;
    std::array<char, 64> driver{};
    std::uint32_t length = 0;
    std::int32_t target = 0;
    std::uint64_t session = 0;
    std::uint64_t lun = 0;
    std::uint32_t connection = 0;
    std::uint32_t host = 0;
    std::uint32_t device_type = 0;
    std::uint32_t outgoing = 0;
    std::uint32_t pack = 0;
    std::uint32_t force = 0;
};
static_assert(sizeof(RequestLayout) == request_size);

struct ResponseLayout {
    std::uint32_t error = 0;
    std::uint32_t length = 0;
};
static_assert(sizeof(ResponseLayout) == response_size);

constexpr std::size_t text_limit = 16UL * 1024UL * 1024UL;

struct Meaning {
    ErrorKind kind;
    std::string_view text;
};

/// Never invalid_config: that would keep the resource from every node for what one daemon refuses.
constexpr std::array<Meaning, 25> meanings{{
    {ErrorKind::internal, "no error"},
    {ErrorKind::internal, "tgt reported an unknown error"},
    {ErrorKind::internal, "tgt is out of memory"},
    {ErrorKind::unreachable, "tgt's iSCSI driver is not ready"},
    {ErrorKind::not_found, "no such target"},
    {ErrorKind::not_found, "no such LUN"},
    {ErrorKind::not_found, "no such session"},
    {ErrorKind::not_found, "no such connection"},
    {ErrorKind::not_found, "no such binding"},
    {ErrorKind::conflict, "the target exists"},
    {ErrorKind::conflict, "the LUN exists"},
    {ErrorKind::conflict, "the binding exists"},
    {ErrorKind::conflict, "the access rule exists"},
    {ErrorKind::not_found, "no such access rule"},
    {ErrorKind::conflict, "the account exists"},
    {ErrorKind::not_found, "no such account"},
    {ErrorKind::conflict, "too many accounts"},
    {ErrorKind::internal, "tgt rejected the request as invalid"},
    {ErrorKind::conflict, "the target has an outgoing account"},
    {ErrorKind::conflict, "the target is in use"},
    {ErrorKind::conflict, "the LUN is in use"},
    {ErrorKind::conflict, "tgt's driver is in use"},
    {ErrorKind::internal, "tgt does not support this operation"},
    {ErrorKind::internal, "tgt does not recognize a parameter"},
    {ErrorKind::conflict, "an initiator prevents the LUN's removal"},
}};

} // namespace

std::string encode(const TgtRequest& request) {
    RequestLayout layout;
    constexpr std::string_view driver = "iscsi";
    driver.copy(layout.driver.data(), driver.size());
    const bool has_text = !request.parameters.empty();
    layout.mode = static_cast<std::uint32_t>(request.mode);
    layout.operation = static_cast<std::uint32_t>(request.operation);
    layout.length =
        static_cast<std::uint32_t>(request_size + (has_text ? request.parameters.size() + 1 : 0));
    layout.target = request.target;
    layout.session = request.session;
    layout.lun = request.lun;
    layout.connection = request.connection;
    layout.outgoing = request.outgoing ? 1 : 0;
    layout.force = request.force ? 1 : 0;
    std::string bytes(request_size, '\0');
    std::memcpy(bytes.data(), &layout, request_size);
    if (has_text) {
        bytes += request.parameters;
        bytes += '\0';
    }
    return bytes;
}

Result<Response> decode(std::string_view header) {
    ResponseLayout layout;
    if (header.size() != response_size) {
        return fail(ErrorKind::protocol, "tgt's reply is truncated");
    }
    std::memcpy(&layout, header.data(), response_size);
    if (layout.length < response_size || layout.length - response_size > text_limit) {
        return fail(ErrorKind::protocol,
                    fmt::format("tgt's reply has an invalid length of {} bytes", layout.length));
    }
    return Response{layout.error, layout.length - response_size};
}

Error error_of(std::uint32_t number) {
    if (number >= meanings.size()) {
        return {ErrorKind::internal, fmt::format("tgt failed with error {}", number)};
    }
    return {meanings[number].kind, std::string(meanings[number].text)};
}

} // namespace twinsite::target::tgt

// The daemon's control socket.

namespace twinsite::target {

namespace {

/// A connection whose every wait ends at the deadline.
class Connection {
public:
    explicit Connection(const Deadline& deadline)
        : deadline_(deadline) {}

    Status open(const std::filesystem::path& path) {
        sockaddr_un address{};
        address.sun_family = AF_UNIX;
        const std::string text = path.string();
        if (text.size() >= sizeof(address.sun_path)) {
            return fail(ErrorKind::invalid_config, text + " is too long for a socket");
        }
        text.copy(static_cast<char*>(address.sun_path), text.size());
        socket_ = FileDescriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
        if (!socket_.valid()) {
            return fail(error_from_errno(errno, "socket"));
        }
        const auto* generic = reinterpret_cast<const sockaddr*>(&address);
        if (::connect(socket_.get(), generic, sizeof(address)) != 0) {
            const bool absent = errno == ENOENT || errno == ECONNREFUSED;
            return absent ? Status(fail(ErrorKind::not_found, "tgtd is not running"))
                          : Status(fail(error_from_errno(errno, text)));
        }
        return {};
    }

    Status send(std::string_view bytes) {
        while (!bytes.empty()) {
            TRY(wait(POLLOUT));
            const ssize_t sent = ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
            if (sent < 0 && errno != EAGAIN && errno != EINTR) {
                return fail(error_from_errno(errno, "tgtd's control socket"));
            }
            bytes.remove_prefix(sent < 0 ? 0 : static_cast<std::size_t>(sent));
        }
        return {};
    }

    Result<std::string> receive(std::size_t size) {
        std::string bytes;
        std::array<char, 65536> buffer{};
        while (bytes.size() < size) {
            TRY(wait(POLLIN));
            const ssize_t got = ::recv(socket_.get(), buffer.data(),
                                       std::min(buffer.size(), size - bytes.size()), 0);
            if (got == 0) {
                return fail(ErrorKind::protocol, "tgtd closed the connection during its reply");
            }
            if (got < 0 && errno != EAGAIN && errno != EINTR) {
                return fail(error_from_errno(errno, "tgtd's control socket"));
            }
            bytes.append(buffer.data(), got < 0 ? 0 : static_cast<std::size_t>(got));
        }
        return bytes;
    }

private:
    Status wait(short events) {
        pollfd one{socket_.get(), events, 0};
        const auto left = deadline_.left(clock_).count();
        if (::poll(&one, 1, static_cast<int>(std::min<std::int64_t>(left, INT32_MAX))) == 0) {
            return fail(ErrorKind::timeout, "tgtd is not responding");
        }
        return {};
    }

    SystemClock clock_;
    Deadline deadline_;
    FileDescriptor socket_;
};

} // namespace

Result<bool> TgtSocket::runs() {
    Connection connection(deadline_);
    const auto open = connection.open(socket_);
    if (open) {
        return true;
    }
    if (open.error().kind == ErrorKind::not_found) {
        return false;
    }
    return fail(open.error());
}

Result<std::string> TgtSocket::ask(const TgtRequest& request) {
    if (request.parameters.size() > tgt::parameters_limit) {
        return fail(ErrorKind::invalid_config, "the parameters are too long for tgt");
    }
    Connection connection(deadline_);
    Status sent = connection.open(socket_);
    if (sent) {
        sent = connection.send(tgt::encode(request));
    }
    if (!sent) {
        return fail(sent.error());
    }
    const auto header = TRY(connection.receive(tgt::response_size));
    const auto response = TRY(tgt::decode(header));
    if (response.error != 0) {
        return fail(tgt::error_of(response.error));
    }
    auto text = connection.receive(response.text_size);
    if (text) {
        text->resize(std::min(text->find('\0'), text->size()));
    }
    return text;
}

std::string TgtSocket::incarnation() {
    struct stat info {};
    // The daemon makes its socket anew.
    return ::stat(socket_.c_str(), &info) == 0
               ? fmt::format("{} {}.{}", info.st_ino, info.st_ctim.tv_sec, info.st_ctim.tv_nsec)
               : std::string();
}

} // namespace twinsite::target
