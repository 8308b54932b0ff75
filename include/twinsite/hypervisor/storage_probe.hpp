// Whether a disk of a guest would answer if the guest started now, asked without the daemon.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/hypervisor/definition.hpp>

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <vector>

namespace twinsite::hypervisor {

/// qemu pings its iSCSI servers every 5 s; one ping may be lost.
inline constexpr Milliseconds suspicious_silence{8000};

class StorageProbe {
public:
    StorageProbe() = default;
    StorageProbe(const StorageProbe&) = delete;
    StorageProbe& operator=(const StorageProbe&) = delete;
    virtual ~StorageProbe() = default;

    /// Success when the disk answers, or when nothing can be asked about this kind of disk.
    /// Errors: not_found, unreachable, timeout: not there yet; permission: the target is there and
    /// refuses us.
    virtual Status probe(const Definition& definition, const Disk& disk,
                         const Deadline& deadline) = 0;

    /// How long the servers of the running guest's iSCSI disks have said nothing to it, GUEST being
    /// its process: qemu asks them every 5 s (block/iscsi.c, NOP_INTERVAL). Nullopt: one of them
    /// has no connection. A login in progress counts as suspicious_silence. Costs no packet.
    /// Errors: the process cannot be looked at.
    virtual Result<std::optional<Milliseconds>> silence(const Definition& definition,
                                                        pid_t guest) = 0;

    /// Whether a file or block device that a running guest uses still completes I/O.
    virtual Status read_path(const std::string& /*path*/, const Deadline& /*deadline*/) {
        return {};
    }
};

/// The port of each iSCSI disk that the guest cannot do without.
std::vector<std::uint16_t> iscsi_ports(const Definition& definition);

/// StorageProbe::silence() of a guest with such disks.
Result<std::optional<Milliseconds>> iscsi_silence(const std::vector<std::uint16_t>& ports,
                                                  pid_t guest);

/// Files and block devices: they can be read, or are there and refuse only us. iSCSI: a login as
/// the guest would do it, and the LUN is ready; without libiscsi, or with CHAP, the portal accepts
/// a connection. Other network disks: one of the hosts accepts a connection.
class SystemStorageProbe final : public StorageProbe {
public:
    explicit SystemStorageProbe(Clock& clock)
        : clock_(clock) {}
    Status probe(const Definition& definition, const Disk& disk, const Deadline& deadline) override;
    Result<std::optional<Milliseconds>> silence(const Definition& definition, pid_t guest) override;
    Status read_path(const std::string& path, const Deadline& deadline) override;

private:
    Clock& clock_;
};

} // namespace twinsite::hypervisor
