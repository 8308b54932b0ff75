#include <twinsite/base/file.hpp>
#include <twinsite/base/local_socket.hpp>

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>

namespace twinsite {

namespace {

constexpr int backlog = 128;

Result<sockaddr_un> address_of(const std::string& file) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (file.size() >= sizeof address.sun_path) {
        return fail(ErrorKind::invalid_config, "the socket path is too long");
    }
    file.copy(address.sun_path, file.size());
    return address;
}

const sockaddr* generic(const sockaddr_un& address) {
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): the sockets API is made so.
    return reinterpret_cast<const sockaddr*>(&address);
}

FileDescriptor make_socket(SocketKind kind) {
    const int type = kind == SocketKind::stream ? SOCK_STREAM : SOCK_DGRAM;
    return FileDescriptor(::socket(AF_UNIX, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

} // namespace

Result<FileDescriptor> connect_locally(const std::filesystem::path& file, SocketKind kind) {
    const sockaddr_un address = TRY(address_of(file));
    struct stat info {};
    if (::lstat(file.c_str(), &info) != 0) {
        return fail(error_from_errno(errno, file.string()));
    }
    if (info.st_uid != 0 && info.st_uid != ::geteuid()) {
        return fail(ErrorKind::permission, file.string() + " belongs to another user");
    }
    FileDescriptor socket = make_socket(kind);
    // An answer needs an address to go to: given only the family, the kernel chooses one (unix(7)).
    const bool named = kind == SocketKind::stream ||
                       ::bind(socket.get(), generic(address), sizeof address.sun_family) == 0;
    if (!named || ::connect(socket.get(), generic(address), sizeof address) != 0) {
        return fail(error_from_errno(errno, file.string()));
    }
    return socket;
}

Result<FileDescriptor> listen_locally(const std::filesystem::path& file, SocketKind kind) {
    TRY(make_state_folder(file.parent_path()));
    const sockaddr_un address = TRY(address_of(file));
    if (connect_locally(file, kind)) {
        return fail(ErrorKind::conflict,
                    "another instance is already listening on " + file.string());
    }
    ::unlink(file.c_str());
    FileDescriptor socket = make_socket(kind);
    const mode_t before = ::umask(0177);
    const bool bound = ::bind(socket.get(), generic(address), sizeof address) == 0;
    ::umask(before);
    if (!bound || (kind == SocketKind::stream && ::listen(socket.get(), backlog) != 0)) {
        return fail(error_from_errno(errno, file.string()));
    }
    return socket;
}

} // namespace twinsite
