// The virtual machine daemon of this host, at the level the agent thinks in.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/hypervisor/domain.hpp>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::hypervisor {

enum class ShutdownMode {
    agent,
    acpi,
    initctl,
    signal,
    paravirt,
    automatic, ///< by the driver's own choice; no parameter names it
};
std::string_view to_string(ShutdownMode mode);

enum class DestroyMode {
    gently, ///< the process is asked to end (SIGTERM) and may flush; it may refuse
    firmly, ///< SIGKILL when it does not
};

/// How to live-migrate. Absent values are the daemon's defaults.
struct MigrationRequest {
    std::string daemon_uri;    ///< of the target's daemon, as the source's daemon reaches it
    std::string migration_uri; ///< where memory goes; "" = the daemon chooses
    unsigned downtime_ms = 0;
    unsigned bandwidth_mib = 0;
    unsigned connections = 0; ///< parallel streams; 0 or 1 = one
    std::string compression{};
    bool tls = false;
    bool auto_converge = false;
    bool post_copy = false;
    bool unsafe = false; ///< also when libvirt does not hold its disks' caches for safe
    /// It arrives paused (VIR_MIGRATE_PAUSED) and is resumed when this host has let go of it.
    /// Without, a connection that breaks in the last moment leaves it running on both hosts:
    /// libvirt resumes the source without knowing whether the target runs it (libvirt,
    /// qemu_migration.c, qemuMigrationSrcPerformPeer2Peer3: "ddomain could in fact be running on
    /// the dest").
    bool arrive_paused = false;
    /// Asked about once a second, on the caller's thread, while the migration can be aborted: true
    /// ends it as if its time were over.
    std::function<bool()> in_vain{};
    /// The permitted downtime doubles up to this while the migration does not converge.
    unsigned max_downtime_ms = 0;
    /// The memory goes over a parallel stream (qemu's multifd) even if there is only one.
    bool separate_stream = false;
    /// Asked while an abort is unconfirmed. True breaks the return path from the target, so that
    /// the migration fails once qemu continues, and returns without waiting for that.
    std::function<bool()> cannot_wait{};

    [[nodiscard]] bool parallel() const { return connections > 1 || separate_stream; }
};

/// What is written into a live domain besides the resource's name.
enum class Mark {
    settled,
    /// A migration of it has begun. Whoever finds it paused with this mark must not resume it,
    /// unless the migration is known to have ended well: it may run on the other host.
    in_migration,
    /// A start created it and has not let it go yet. Whoever finds it paused with this mark must
    /// not resume it: that start was given up, and the guest may run on another host since.
    in_start,
};

/// Whether what keeps a domain from starting may pass by itself: a host that died holds its locks
/// until their lease ends, and systemd may remember a machine that has this domain's number, which
/// the next try does not have.
bool may_pass(const Error& refusal);

struct MigrationProgress {
    std::uint64_t total_bytes = 0;
    std::uint64_t remaining_bytes = 0;
    std::uint64_t iteration = 0;
    bool post_copy = false; ///< it cannot be aborted any more
    std::uint64_t bytes_per_second = 0;
};

struct HostResources {
    std::uint64_t free_memory_kib = 0; ///< without swapping
};

/// One daemon. Every call returns at its deadline at the latest, also when the daemon hangs; then
/// the error is of kind timeout and the outcome of the call unknown. A daemon that does not answer
/// is unreachable, a library or driver that is not there not_installed.
class Hypervisor {
public:
    Hypervisor() = default;
    Hypervisor(const Hypervisor&) = delete;
    Hypervisor& operator=(const Hypervisor&) = delete;
    virtual ~Hypervisor() = default;

    /// nullopt is positive evidence: the daemon answered and knows no such domain.
    virtual Result<std::optional<DomainView>> find(const DomainIdentity& identity,
                                                   const Deadline& deadline) = 0;
    /// The active domain that was marked with this resource's name; see mark().
    virtual Result<std::optional<DomainView>> find_marked(std::string_view resource,
                                                          const Deadline& deadline) = 0;
    /// Write the resource's name into the live domain; it travels along with a migration.
    virtual Status mark(const DomainIdentity& identity, std::string_view resource, Mark mark,
                        const Deadline& deadline) = 0;

    /// Create a transient domain, paused and with Mark::in_start for the resource: a call that the
    /// daemon carries out long after its deadline runs nothing. resume() and mark() let it go. A
    /// driver that cannot create a domain paused starts it at once. Definitions of the same name
    /// and UUID stay as they are.
    virtual Status create(const std::string& xml, std::string_view resource,
                          const Deadline& deadline) = 0;
    virtual Status resume(const DomainIdentity& identity, const Deadline& deadline) = 0;
    virtual Status wake_up(const DomainIdentity& identity, const Deadline& deadline) = 0;
    /// Ask the guest to shut down. Success says only that the request was delivered.
    /// Error conflict: this guest cannot be asked this way.
    virtual Status request_shutdown(const DomainIdentity& identity, ShutdownMode mode,
                                    const Deadline& deadline) = 0;
    virtual Status destroy(const DomainIdentity& identity, DestroyMode mode,
                           const Deadline& deadline) = 0;
    /// Abort what the daemon is doing with the domain, e.g. a migration out of this host.
    virtual Status abort_job(const DomainIdentity& identity, const Deadline& deadline) = 0;
    /// What the daemon is doing with the domain.
    virtual Result<Job> job(const DomainIdentity& identity, const Deadline& deadline) = 0;

    virtual Result<HostResources> resources(const Deadline& deadline) = 0;
};

// Live migration out of this host.

enum class Fit { yes, no, unknown };

/// What the target's daemon says about taking a guest.
struct TargetView {
    bool already_active = false; ///< a domain of this UUID or name is active there
    std::string active_name{};
    std::uint64_t free_memory_kib = 0; ///< 0: it did not say
    std::vector<std::string> missing_networks{};
    std::vector<std::string> missing_bridges{};
    Fit cpu = Fit::unknown;
};

class Migrator {
public:
    Migrator() = default;
    Migrator(const Migrator&) = delete;
    Migrator& operator=(const Migrator&) = delete;
    virtual ~Migrator() = default;

    /// Ask the target's daemon. Error unreachable or timeout when it does not answer.
    virtual Result<TargetView> inspect_target(const std::string& daemon_uri,
                                              const Definition& definition,
                                              const Deadline& deadline) = 0;

    /// Whether the guest's iSCSI disks open on another host: its daemon starts a domain that has
    /// them read-only, never runs it, and destroys it at once (also when this connection breaks).
    /// Success is positive evidence; an error is none for the contrary.
    virtual Status open_disks_on(const std::string& daemon_uri, const Definition& definition,
                                 const Deadline& deadline) = 0;

    /// End the domain on another host; whether it was active there. Success is positive evidence
    /// that it is not any more.
    virtual Result<bool> destroy_on(const std::string& daemon_uri, const DomainIdentity& identity,
                                    const Deadline& deadline) = 0;

    using OnProgress = std::function<void(const MigrationProgress&)>;
    /// Migrate live, this host's daemon talking to the target's. At the deadline the migration is
    /// aborted, and the guest stays here; the call returns after the abort was confirmed, or, with
    /// kind timeout, when ABORT_TIMEOUT after the deadline it was not. A guest that was to arrive
    /// paused is then resumed at the target, if the target's daemon can be asked.
    virtual Status migrate(const DomainIdentity& identity, const MigrationRequest& request,
                           const OnProgress& progress, const Deadline& deadline) = 0;
};

// What a hypervisor offers around the life of a domain.

class Maintenance {
public:
    Maintenance() = default;
    Maintenance(const Maintenance&) = delete;
    Maintenance& operator=(const Maintenance&) = delete;
    virtual ~Maintenance() = default;

    /// Write the running guest's memory to a file and end it.
    virtual Status save(const DomainIdentity& identity, const std::filesystem::path& file,
                        const Deadline& deadline) = 0;
    /// Bring a saved guest back, paused like Hypervisor::create. The file stays.
    virtual Status restore(const std::filesystem::path& file, const Deadline& deadline) = 0;
    /// The domain XML in a saved state.
    virtual Result<std::string> saved_description(const std::filesystem::path& /*file*/,
                                                  const Deadline& /*deadline*/) {
        return fail(ErrorKind::not_installed, "this hypervisor cannot read a saved state");
    }
    /// Like restore(), with XML that differs from the saved one only in what the guest cannot see.
    virtual Status restore_as(const std::filesystem::path& /*file*/, const std::string& /*xml*/,
                              const Deadline& /*deadline*/) {
        return fail(ErrorKind::not_installed, "this hypervisor cannot modify a saved state");
    }
    /// Bring a defined domain back from one of its snapshots, paused like Hypervisor::create.
    virtual Status revert(const DomainIdentity& identity, const std::string& snapshot,
                          const Deadline& deadline) = 0;
    /// Start a virtual network, or a storage pool, unless it is active.
    virtual Status activate_network(const std::string& name, const Deadline& deadline) = 0;
    virtual Status activate_pool(const std::string& name, const Deadline& deadline) = 0;
    /// The XML with which the running domain would start again as it is now, without our mark.
    /// Error conflict when there is a definition of its own for it: that says how it starts next.
    virtual Result<std::string> configuration(const DomainIdentity& identity,
                                              const Deadline& deadline) = 0;
    /// The XML of the domain as it runs.
    virtual Result<std::string> live_description(const DomainIdentity& identity,
                                                 const Deadline& deadline) = 0;
    /// Whether the daemon itself starts the domain at boot.
    virtual Result<bool> autostarts(const DomainIdentity& identity, const Deadline& deadline) = 0;
    /// The target of a disk that a write failed on for want of space, while the guest is paused for
    /// it; "" when there is none.
    virtual Result<std::string> full_disk(const DomainIdentity& identity,
                                          const Deadline& deadline) = 0;
    /// Delete the memory of it that an administrator or libvirt-guests saved (virsh managedsave):
    /// the next start by hand would go on from there. Whether there was any.
    virtual Result<bool> drop_managed_save(const DomainIdentity& identity,
                                           const Deadline& deadline) = 0;
};

// The qemu guest agent: a program inside the guest that answers questions from outside.

class GuestAgent {
public:
    GuestAgent() = default;
    GuestAgent(const GuestAgent&) = delete;
    GuestAgent& operator=(const GuestAgent&) = delete;
    virtual ~GuestAgent() = default;

    /// Success when the agent answers. Errors: conflict when the guest has none or it is not
    /// connected, timeout when it does not answer.
    virtual Status ping(const DomainIdentity& identity, const Deadline& deadline) = 0;
    /// Run a program inside the guest; its exit code, 128 + signal when it was killed by one.
    virtual Result<int> run(const DomainIdentity& identity, const std::vector<std::string>& argv,
                            const Deadline& deadline) = 0;
};

} // namespace twinsite::hypervisor
