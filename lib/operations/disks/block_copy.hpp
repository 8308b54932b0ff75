// The first phase of a disk move: QEMU copies the disk, and thin volumes are kept thin behind it.
#pragma once

#include <twinsite/operations/disks/node_sessions.hpp>
#include <twinsite/site/domain.hpp>

namespace twinsite::operations {

/// The size of a running guest's DEVICE. Error conflict: it is already being copied.
Result<std::int64_t> copyable_bytes(Session& host, const site::Xml& domain,
                                    const std::string& device);

/// Error conflict: on LUN, the host would cache the writes to DEVICE of DOMAIN.
Status check_movable_to(site::Xml domain, const std::string& device, const site::Lun& lun);

class BlockCopy {
public:
    BlockCopy(Environment& env, site::Xml domain, site::DomainDisk from, NamedDisk to,
              std::int64_t bytes)
        : env_(env)
        , domain_(std::move(domain))
        , from_(std::move(from))
        , to_(std::move(to))
        , bytes_(bytes) {}

    /// Comes first, and changes nothing. Error conflict: the destination lacks the space.
    Status prepare();
    /// Copies to DISK until the guest can be switched to it. Keeps GUARD alive.
    Status run(Session& host, const site::Xml& disk, Session& guard);
    /// Once the guest is paused, waits for what run() has left to copy.
    Status catch_up(Session& host);

private:
    Status start(Session& host, const site::Xml& disk);
    Result<std::int64_t> copied_bytes(Session& host);
    Status follow(Session& host, std::int64_t copied);
    Status open_devices();
    bool is_being_zeroed();
    Status trim_until(std::int64_t end);

    Environment& env_;
    site::Xml domain_;
    site::DomainDisk from_;
    NamedDisk to_;
    std::int64_t bytes_;
    std::optional<NodeSessions> nodes_;
    Session* source_ = nullptr; ///< both in NODES_, with the promoted nodes
    Session* copy_ = nullptr;
    std::int64_t chunk_ = 0;   ///< 0: zeros stay allocated
    std::int64_t trimmed_ = 0; ///< the copy is usable only when this reaches BYTES_
    std::int64_t job_bytes_ = 0;
    bool in_doubt_ = false; ///< the block at TRIMMED_ may have lost a write
    int recopied_ = 0;
    bool synchronous_ = false;
    bool lagging_ = false; ///< the job exists, and is not ready
    int polls_near_end_ = 0;
    bool throttled_ = false;
    std::string last_error_;
    std::map<std::string, std::string> written_sectors_; ///< of the destination, by node
};

} // namespace twinsite::operations
