// Disks that the guest reaches through this host's kernel: multipath volumes, other block devices
// and files. Unlike qemu's own connections, the kernel's queues outlive the guest.
#pragma once

#include "agents/vm/context.hpp"

#include <twinsite/multipath/volumes.hpp>

#include <set>

namespace twinsite::vm {

/// The files and block devices that the guest cannot do without.
[[nodiscard]] std::vector<std::string> host_disk_paths(const Definition& definition);

/// Reads each of them.
[[nodiscard]] Status read_host_disks(const Context& context, const Definition& running,
                                     const Deadline& deadline);

/// For a multipath volume that has no device yet, whether its target is reachable. Nullopt for
/// every other disk. STARTING: an existing device is an earlier instance's.
[[nodiscard]] std::optional<Status> probe_unattached(const Context& context,
                                                     const hypervisor::Disk& disk, bool starting,
                                                     const Deadline& deadline);

/// The hosts that report access to all host disks that fail here. Nullopt if none fails.
[[nodiscard]] std::optional<std::set<std::string>>
hosts_with_failing_disks(const Context& context, const Definition& definition,
                         const Deadline& deadline);

/// Whether the server of a disk withdraws the locks of a host that it cannot reach.
[[nodiscard]] bool has_expiring_locks(const Context& context, const Definition& definition);

/// Replaces what an earlier instance has left. Every error is a conflict, so that Pacemaker tries
/// another node.
[[nodiscard]] Status attach_volumes(const Context& context, const Definition& definition,
                                    const Deadline& deadline);

/// Logs in to portals that were down, without waiting for the initiator's next monitor.
void restore_paths(const Context& context, const Definition& definition, const Deadline& deadline);

/// Those that the running guest uses.
[[nodiscard]] Result<multipath::Attachments>
attached_volumes(const Context& context, const DomainIdentity& identity, const Deadline& deadline);

/// Lets NODE attach them for a live migration.
[[nodiscard]] Status share_volumes_with(const Context& context, const DomainIdentity& identity,
                                        const std::string& node);

/// Whether the kernel may still hold writes of a guest that is gone.
[[nodiscard]] bool has_outstanding_writes(const Context& context, const DomainIdentity& identity,
                                          const Definition* definition);

struct StoppingGuest {
    std::set<std::string> names{}; ///< under which it may have run
    std::string running_name{};
    std::optional<std::vector<std::string>> paths{}; ///< of its host disks; nullopt: unknown
    bool ran_here = false;
};

/// Ensures during a stop that no write of the guest lands afterwards.
class DiskRelease {
public:
    /// DEFINITION may be null.
    DiskRelease(const Context& context, const DomainIdentity& identity,
                const Definition* definition);

    /// The guest may run under another name than its file says.
    void take(const Observation& seen);
    /// Before each forced step: a guest cannot exit while its I/O waits for storage. KILLED: it has
    /// survived SIGKILL.
    void unblock(bool killed);
    /// Once the guest is gone. CLEANLY: it has shut down on request. Error: a write may still land.
    [[nodiscard]] Status finish(bool cleanly);

private:
    const Context& context_;
    StoppingGuest guest_;
    bool unblocked_ = false;
};

} // namespace twinsite::vm
