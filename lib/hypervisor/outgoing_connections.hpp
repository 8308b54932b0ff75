// The TCP connections that another process opened, and how long their peers may be silent.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <sys/types.h>

#include <climits>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace twinsite::hypervisor {

/// What a process hears from the servers it is connected to.
struct ServerSilence {
    unsigned connections = 0;            ///< without those that the server has closed
    unsigned fewest_segments = UINT_MAX; ///< with data, received on any one of them
    Milliseconds longest{}; ///< since the last byte, on the connection that is silent longest
};

class OutgoingConnections {
public:
    /// PROCESS's connections to servers at PORTS, its storage. They are told to drop what they have
    /// not sent when they close (socket(7), SO_LINGER): otherwise the kernel goes on trying to send
    /// the writes of a guest that was killed, while that guest runs on another host.
    /// Errors as from_now_on().
    static Result<ServerSilence> watch_servers(pid_t process, const std::set<std::uint16_t>& ports);

    /// What PROCESS connects to from now on; the peers it has now (its storage), also when it
    /// connects to them again, are left alone.
    /// Errors: permission without CAP_SYS_PTRACE; not_found when there is no such process.
    static Result<OutgoingConnections> from_now_on(pid_t process);

    /// Each connection to a new peer breaks with ETIMEDOUT once its peer has acknowledged nothing
    /// for TIMEOUT, or taken nothing (tcp(7), TCP_USER_TIMEOUT). The kernel sees to it, also when
    /// the caller is gone. Returns how many connections there are.
    /// Errors: not_found when the process has ended.
    Result<unsigned> break_when_silent(Milliseconds timeout);
    /// The process reads the end of each connection to a new peer. It can write on into a larger
    /// buffer until the timeout of break_when_silent(), even if the peer closes. Errors as there.
    Status stop_receiving();

private:
    struct Connection {
        FileDescriptor socket; ///< the process's own, shared (pidfd_getfd(2))
        std::string peer;
        std::uint16_t port = 0; ///< the peer's
    };
    explicit OutgoingConnections(pid_t process);
    [[nodiscard]] Result<std::vector<Connection>> connections() const;

    pid_t process_;
    FileDescriptor handle_;
    std::set<std::string> old_peers_;
};

} // namespace twinsite::hypervisor
