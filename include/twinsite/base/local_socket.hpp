// Sockets in the file system, at which a daemon of this host answers root. None of them blocks.
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <filesystem>

namespace twinsite {

enum class SocketKind { stream, datagram };

/// Errors: those of errno; permission when FILE belongs to neither root nor this process's user.
Result<FileDescriptor> connect_locally(const std::filesystem::path& file, SocketKind kind);

/// Makes FILE, mode 0600, and its folder. It changes the umask for a moment: call it before there
/// are threads. Errors: permission; conflict when somebody answers there.
Result<FileDescriptor> listen_locally(const std::filesystem::path& file, SocketKind kind);

} // namespace twinsite
