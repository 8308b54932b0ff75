// The agents mark what is active on this host with empty files, and the arbiter reports it at the
// witness. Unlike a query of libvirt or DRBD, reading them cannot hang.
#pragma once

#include <twinsite/arbiter/client.hpp>
#include <twinsite/arbiter/witness_state.hpp>

#include <filesystem>
#include <string_view>
#include <utility>

namespace twinsite::arbiter {

[[nodiscard]] inline bool is_idle(const Activity& activity) {
    return activity.known && activity.vms.empty() && activity.luns.empty();
}

class LocalActivity {
public:
    /// The marks are kept next to the arbiter's SOCKET.
    explicit LocalActivity(std::filesystem::path socket = socket_file)
        : socket_(std::move(socket)) {}

    /// A LUN is active from before its promotion until it has been demoted.
    [[nodiscard]] Status mark_lun(std::string_view lun, bool active) const;
    /// A VM is active from before its start until it is known to be stopped. RESOURCE is its ID.
    [[nodiscard]] Status mark_vm(std::string_view resource, bool active) const;
    /// Marks the VM, then waits until no other host may be running it. Errors: conflict if one
    /// still may; unreachable without an arbiter.
    [[nodiscard]] Status claim_vm(std::string_view resource, Clock& clock,
                                  const Deadline& deadline) const;

    /// Only what the agents have marked. Activity::known is false after an error.
    [[nodiscard]] Activity read_marks() const;
    /// Also includes the domains in libvirt's PID_FILES, such as an incoming migration.
    [[nodiscard]] Activity read(const std::filesystem::path& pid_files = "/run/libvirt/qemu") const;

private:
    [[nodiscard]] std::filesystem::path directory() const { return socket_.string() + ".active"; }
    [[nodiscard]] Status mark(std::string_view name, bool active) const;

    std::filesystem::path socket_;
};

} // namespace twinsite::arbiter
