// Grants for commands that read or write a volume. On a LUN without grants these functions do
// nothing, and the initiator name is "".
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>

#include <string>

namespace twinsite::cli {

/// The owner of the grants for image imports. No domain name contains a slash.
inline constexpr const char* import_owner = "twinsite/import";

/// A new initiator name that may write VOLUME. OWNER, a domain name, keeps its other volumes.
/// Fails while another owner is logged in to VOLUME. It needs no release.
Result<std::string> grant_writer(const site::Lun& lun, const site::Volume& volume,
                                 const std::string& owner);

/// The initiator name that may read all volumes of LUN.
Result<std::string> grant_reader(const site::Lun& lun);

/// Locks every VM instance out of VOLUME. The target must be running.
Status revoke_grants(const site::Lun& lun, const site::Volume& volume);

} // namespace twinsite::cli
