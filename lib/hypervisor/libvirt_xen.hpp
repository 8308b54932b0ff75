// Where libvirt's Xen driver behaves differently from its QEMU driver.
#pragma once

#include <twinsite/hypervisor/hypervisor.hpp>

#include <libvirt/libvirt.h>

namespace twinsite::hypervisor {

bool is_xen(virConnectPtr connection);

/// Xen's free memory. Unless dom0 has a fixed size, libvirt takes more from it on demand.
Result<HostResources> xen_resources(virConnectPtr connection);

/// A domain is reported as shut off while it is being created, rebooted or received. Corrects VIEW,
/// which is shut off for libvirt's REASON.
Status detect_xen_transition(virDomainPtr domain, int reason, DomainView& view);

/// Xen needs shadow paging to track the writes of a PV guest, and may be built without it. Such a
/// guest can only be migrated while it is suspended. DOMAIN runs on this host.
bool xen_can_migrate_live(virDomainPtr domain);

/// The destination listens only on the address that the host in the URI resolves to there, which on
/// Debian is 127.0.1.1 for its own name. Returns a URI with the IPv4 address that it has here.
std::string xen_migration_uri(const MigrationRequest& request);

} // namespace twinsite::hypervisor
