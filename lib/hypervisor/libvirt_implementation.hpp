// What the parts of the adapter share.
#pragma once

#include "lib/hypervisor/libvirt_connection.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/hypervisor/domain.hpp>
#include <twinsite/hypervisor/hypervisor.hpp>
#include <twinsite/hypervisor/libvirt.hpp>

#include <libvirt/libvirt.h>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace twinsite::hypervisor {

class Libvirt::Implementation {
public:
    Implementation(std::string uri, Clock& clock)
        : connection(std::move(uri), clock) {}

    /// One call on one domain; FUNCTION returns what libvirt does: negative is a failure.
    Status act(const DomainIdentity& identity, const Deadline& deadline, const std::string& what,
               const std::function<int(virDomainPtr)>& function) {
        return connection.call<void>(deadline,
                                     [identity, what, function](virConnectPtr open) -> Status {
                                         const auto domain = TRY(look_up(open, identity));
                                         if (function(domain.get()) < 0) {
                                             return fail(last_error(what));
                                         }
                                         return {};
                                     });
    }

    LibvirtConnection connection;
};

// libvirt's numbers for states, in our words.

DomainState state_of(int state);
PauseReason pause_reason_of(int reason);
/// In a few words, for a domain that is shut off or crashed.
std::string shut_off_detail(int reason);

/// What the daemon does with the domain.
Result<Job> job_of(virDomainPtr domain);

/// What /proc/meminfo says can be had without swapping; 0 when it does not say.
std::uint64_t available_kib(std::string_view meminfo);
/// The same of ZFS' cache, which the kernel counts as in use (/proc/spl/kstat/zfs/arcstats).
std::uint64_t reclaimable_kib(std::string_view arcstats);

// Live migration with libvirt: the look at the target, the transfer, the abort.

Result<HostResources> resources_of(virConnectPtr connection);

Result<TargetView> inspect_target(Clock& clock, const std::string& daemon_uri,
                                  const Definition& definition, const Deadline& deadline);

Result<bool> destroy_on(Clock& clock, const std::string& daemon_uri, const DomainIdentity& identity,
                        const Deadline& deadline);

/// The flags of virDomainMigrateToURI3; QEMU: by its driver.
unsigned migration_flags(const MigrationRequest& request, bool qemu);

Status migrate(LibvirtConnection& connection, const DomainIdentity& identity,
               const MigrationRequest& request, const Migrator::OnProgress& progress,
               const Deadline& deadline);

} // namespace twinsite::hypervisor
