// What the cluster writes into its configuration without an admin: promotion bans, the holds of
// VMs, and the time of the last cleanup. Pure.
#pragma once

#include <twinsite/site/xml.hpp>

namespace twinsite::operations {

/// The <configuration> of CIB.
site::Xml without_automatic_entries(const site::Xml& cib);

bool has_automatic_changes(const site::Xml& before, const site::Xml& now);

/// The CIB NOW with the configuration of AFTER, to which the automatic changes from BEFORE to NOW
/// are applied. Entries of resources that AFTER lacks are left out.
site::Xml with_automatic_changes(const site::Xml& before, const site::Xml& after, site::Xml now);

} // namespace twinsite::operations
