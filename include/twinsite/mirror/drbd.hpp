// DRBD on this node, through drbd-utils: the kernel's answers are believed, exit codes are not.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/kernel.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

/// DRBD's block device major (Linux Documentation/admin-guide/devices.txt).
inline constexpr int drbd_major = 147;

/// What this node's half of a mirror can be asked and told. Every call is bounded by DEADLINE.
class LocalReplica {
public:
    LocalReplica() = default;
    LocalReplica(const LocalReplica&) = delete;
    LocalReplica& operator=(const LocalReplica&) = delete;
    virtual ~LocalReplica() = default;

    /// Never loads the module, never changes anything. Errors mean that the state is unknown. When
    /// the kernel does not answer drbdsetup in time, 8.4 is read from /proc/drbd: what that shows
    /// is there, what it does not show is unknown. Error not_installed: older than 8.4.
    virtual Result<Observation> observe(const Deadline& deadline) = 0;
    /// Errors: not_found when drbd.conf does not define the resource for this node;
    /// not_installed when this node's configuration cannot be read.
    virtual Status check_configured(const Deadline& deadline) = 0;
    /// Load the module, create, attach, connect; from any half-way state. Errors: not_installed
    /// (module or tools), unreachable when a disk is not there, else what drbdadm complains of.
    virtual Status bring_up(const Deadline& deadline) = 0;
    /// Remove the resource from the kernel. conflict: held open.
    virtual Status bring_down(const Deadline& deadline) = 0;
    /// One attempt. Errors: conflict when the kernel refuses the change in the present state.
    virtual Status promote(const Deadline& deadline) = 0;
    /// As promote, also with data that are Consistent or Outdated: what the peer wrote last is
    /// lost.
    virtual Status promote_stale(const Deadline& deadline) = 0;
    /// One attempt. Errors: conflict when the device is held open.
    virtual Status demote(const Deadline& deadline) = 0;
    /// Have the blocks that are marked as different fetched from the connected peer. A promoted
    /// side sends them instead. 8.4 ends the connection for it and makes it anew, also when it has
    /// ended already: a promoted peer then counts this copy as outdated, and does not have its node
    /// fenced. 9 would forget the marks of a peer that wrote nothing meanwhile: error
    /// conflict, with what an operator can do.
    virtual Status fetch_marked(const Deadline& deadline) = 0;
    /// Let held back I/O go, on all volumes of SEEN. 8.4 begins a new generation (current UUID)
    /// first, so that a peer that returns is known to lack it. Only with the proof that the peer
    /// cannot write; it ends every kind of suspension.
    virtual Status resume_io(const Observation& seen, const Deadline& deadline) = 0;
    /// As the kernel has them. Only where the resource is configured.
    virtual Result<Options> options(const Deadline& deadline) = 0;
    /// All volumes' generation identifiers, as parse_generations takes them. On 9 those kept for
    /// the first peer of SEEN: see pair_with().
    virtual Result<std::string> generation(const Observation& seen, const Deadline& deadline) = 0;
};

/// The line of OUTPUT that a person looks for. drbdadm ends with "Command ... terminated with exit
/// code", which says nothing, and breaks a parse error in two: the first half names the file.
std::string what_went_wrong(const process::Output& output);

class Drbd final : public LocalReplica {
public:
    struct Paths {
        std::filesystem::path proc_drbd = "/proc/drbd";
    };

    Drbd(std::string resource, process::CommandRunner& runner);
    Drbd(std::string resource, process::CommandRunner& runner, Paths paths);

    Result<Observation> observe(const Deadline& deadline) override;
    Status check_configured(const Deadline& deadline) override;
    Status bring_up(const Deadline& deadline) override;
    Status bring_down(const Deadline& deadline) override;
    Status promote(const Deadline& deadline) override;
    Status promote_stale(const Deadline& deadline) override;
    Status demote(const Deadline& deadline) override;
    Status fetch_marked(const Deadline& deadline) override;
    Status resume_io(const Observation& seen, const Deadline& deadline) override;
    Result<Options> options(const Deadline& deadline) override;
    Result<std::string> generation(const Observation& seen, const Deadline& deadline) override;
    /// The kernel module's major version, 0 when it is not loaded.
    [[nodiscard]] Result<int> module_version() const;

private:
    Status drbdadm(std::string_view verb, const Deadline& deadline);
    /// ROLE: a verb and its options.
    Status promote_by(const std::vector<std::string>& role, const Deadline& deadline);
    /// The same without drbdadm, which needs every resource's file. To 8.4 each volume has a role
    /// of its own, to 9 the resource has one.
    Status set_role(const std::vector<std::string>& role, const Deadline& deadline);
    /// None unless there are several, and the kernel can be asked directly.
    [[nodiscard]] std::vector<KernelVolume> many_volumes(const Deadline& deadline) const;
    /// drbdsetup gets the first of VOLUMES, whose change may wait for the fence handler, and those
    /// from the first failure on, which it explains.
    Status change_all(const std::vector<KernelVolume>& volumes, KernelCommand change,
                      const char* verb, const Deadline& deadline);
    Result<Observation> ask_drbdsetup(bool nine, const Deadline& deadline);
    Result<Observation> read_proc(const Deadline& deadline);
    /// Error not_installed: the module is 9 and the tools are known to be older.
    Status check_tools(const Deadline& deadline);

    std::string resource_;
    process::CommandRunner& runner_;
    Paths paths_;
};

/// A DRBD resource name that can be passed to drbdadm without becoming something else ("all", an
/// option, a volume or peer suffix). Error: invalid_config.
Status check_resource_name(std::string_view name);

} // namespace twinsite::mirror
