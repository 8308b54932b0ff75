// A VM's volumes on multipath LUNs. Their sessions and maps exist only while an instance of the VM
// is on this host, so nothing that the kernel has queued outlives it (docs/dev/decisions/0112).
#pragma once

#include <twinsite/grant/domain.hpp>
#include <twinsite/multipath/host.hpp>

namespace twinsite::multipath {

struct Use {
    Volume volume{};
    grant::Claim claim{};
};

enum class Occasion {
    start,     ///< new grants, which lock out every earlier instance
    hotplug,   ///< further grants for a running instance; may be repeated
    migration, ///< the grants to which the source host has admitted this one
};

/// Returns when all devices are readable. After an error, detach() removes what was begun.
/// Error conflict: one of them is in use on this host.
Status attach(const Host& host, const std::string& owner, std::vector<Use> uses, Occasion occasion,
              const Deadline& deadline);

using Attachments = std::vector<Attachment>;

Result<Attachments> attachments_of(const Host& host, const std::string& owner);

/// After success, no write that this host has accepted can reach these volumes. Needs no path.
Status detach(const Host& host, const Attachments& all, const Deadline& deadline);

/// Lets a killed guest exit although its volumes have no path. Cannot be undone.
void fail_queued_io(const Host& host, const Attachments& all, const Deadline& deadline);

/// Whether a process or a request has one of the devices open. True if that is unknown.
[[nodiscard]] bool is_any_open(const Host& host, const Attachments& all, const Deadline& deadline);

/// Waits until the device has at least this size.
Status resize(const Host& host, const Volume& volume, std::uint64_t bytes,
              const Deadline& deadline);

/// Logs in where a portal was unreachable, adds missing paths, and removes abandoned attachments.
/// A problem with one volume is only logged.
Status maintain(const Host& host, const Target& target, const Deadline& deadline);

// These do nothing for a target without grants.

/// Before a live migration to NODE. Error conflict: this instance has lost a grant.
Status admit_destination(const Host& host, const Attachments& all, const std::string& node,
                         const Deadline& deadline);

/// Registers the initiator names again after the grant record was lost.
Status adopt(const Host& host, const Attachments& all, const Deadline& deadline);

/// As grant::check_domain().
Result<grant::Verdict> check_grants(const Host& host, const Attachments& all,
                                    const Deadline& deadline);

} // namespace twinsite::multipath
