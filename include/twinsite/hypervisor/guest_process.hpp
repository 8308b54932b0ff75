// The process that is the guest, found without the daemon: the evidence that is left when the
// daemon hangs or died.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/hypervisor/domain.hpp>

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string_view>
#include <utility>

namespace twinsite::hypervisor {

struct GuestProcess {
    pid_t pid = -1;
    char state = '?'; ///< as in proc(5): R, S, D, T, Z, ...
    /// A Xen guest has a domain ID instead of a PID. Its states are R, T (paused), Z (shut down or
    /// crashed) and D (being destroyed).
    int xen_id = -1;

    [[nodiscard]] bool is_xen_domain() const { return xen_id >= 0; }

    /// Stopped by a signal or a debugger: it is there, and the guest stands still.
    [[nodiscard]] bool stopped() const { return state == 'T' || state == 't'; }
};

enum class KillMode { terminate, kill };

class GuestProcesses {
public:
    GuestProcesses() = default;
    GuestProcesses(const GuestProcesses&) = delete;
    GuestProcesses& operator=(const GuestProcesses&) = delete;
    virtual ~GuestProcesses() = default;

    /// nullopt is positive evidence: every process of this host was looked at, none is this guest.
    /// Errors: not_installed when this kind of guest has no process one could look for; timeout
    /// when a process does not let itself be looked at within seconds.
    virtual Result<std::optional<GuestProcess>> find(const DomainIdentity& identity) = 0;
    /// Only a short look at the usual place: nullopt proves nothing.
    virtual std::optional<GuestProcess> glance(const DomainIdentity& identity) = 0;
    /// Without the daemon. Errors: not_installed if only the daemon can ask this kind of guest.
    virtual Status ask_to_shut_down(const DomainIdentity& /*identity*/) {
        return fail(ErrorKind::not_installed, "only libvirt can ask this guest to shut down");
    }
    /// Signal the guest's process; success when there is none.
    virtual Status signal(const DomainIdentity& identity, KillMode mode) = 0;
    /// Whether a guest runs here that may be this resource's: any but those that bear the mark of
    /// another one (Hypervisor::mark). Errors as find().
    virtual Result<bool> any(std::string_view resource) = 0;
    /// The domain that the daemon's files about its active domains say is marked with this resource
    /// (Hypervisor::mark). Nullopt proves nothing, and the domain may be gone.
    virtual std::optional<DomainIdentity> find_marked(std::string_view resource) = 0;
    /// The active domain that has IDENTITY's UUID, another name, and by the daemon's files the mark
    /// of another resource than this: its UUID was copied, unless both have the same disks. Nullopt
    /// proves nothing.
    virtual std::optional<Definition> copied_from(const DomainIdentity& identity,
                                                  std::string_view resource) = 0;
    /// Where the daemon keeps all that it knows of the active domain; it writes that file anew with
    /// each change. Empty where there is none.
    [[nodiscard]] virtual std::filesystem::path
    status_file(const DomainIdentity& /*identity*/) const {
        return {};
    }
};

/// Where libvirt and the kernel tell about guests.
struct GuestFolders {
    std::filesystem::path pid_files = "/run/libvirt/qemu"; ///< with the daemon's status files
    std::filesystem::path proc = "/proc";
    std::filesystem::path state = "/var/lib/libvirt/qemu"; ///< its owner is who qemu runs as
};

/// qemu processes as libvirt starts them: its pid file names the process, the process's own
/// arguments (-uuid, -name guest=) and its owner prove it. Other users' processes, however they
/// call themselves, are not looked at.
class QemuProcesses final : public GuestProcesses {
public:
    QemuProcesses() = default;
    explicit QemuProcesses(GuestFolders folders)
        : folders_(std::move(folders)) {}

    Result<std::optional<GuestProcess>> find(const DomainIdentity& identity) override;
    std::optional<GuestProcess> glance(const DomainIdentity& identity) override;
    Status signal(const DomainIdentity& identity, KillMode mode) override;
    Result<bool> any(std::string_view resource) override;
    std::optional<DomainIdentity> find_marked(std::string_view resource) override;
    std::optional<Definition> copied_from(const DomainIdentity& identity,
                                          std::string_view resource) override;
    [[nodiscard]] std::filesystem::path status_file(const DomainIdentity& identity) const override {
        return folders_.pid_files / (identity.name + ".xml");
    }

private:
    GuestFolders folders_;
};

/// For drivers whose guests are no processes of this host.
class NoGuestProcesses final : public GuestProcesses {
public:
    Result<std::optional<GuestProcess>> find(const DomainIdentity& identity) override;
    std::optional<GuestProcess> glance(const DomainIdentity& identity) override;
    Status signal(const DomainIdentity& identity, KillMode mode) override;
    Result<bool> any(std::string_view resource) override;
    std::optional<DomainIdentity> find_marked(std::string_view resource) override;
    std::optional<Definition> copied_from(const DomainIdentity& identity,
                                          std::string_view resource) override;
};

/// Whether by its STATUS_FILE libvirt takes PROCESS for a guest that runs or is paused, and has no
/// job with it: then the end of that process is not libvirt's doing. False when that is not known.
bool is_meant_to_live(const std::filesystem::path& status_file, pid_t process);

/// The process with this number, whatever it is. Errors: those of read_file().
Result<GuestProcess> process_with_id(pid_t process);

/// Whether a process with these arguments (NUL-separated, as in /proc/PID/cmdline) is this guest.
bool is_guest(std::string_view command_line, const DomainIdentity& identity);

} // namespace twinsite::hypervisor
