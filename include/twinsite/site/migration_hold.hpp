// What the VM agent leaves in the CIB while a guest stays where an unfinished migration left it.
//
// There are two leases. The block gives migrate_to on-fail=block, so that Pacemaker does not
// restart the guest before it has been probed again. The hold says why the migration waits, and
// keeps the VM off the destinations that failed until it is time to retry.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/lease.hpp>
#include <twinsite/site/state.hpp>

namespace twinsite::site {

struct MigrationHold {
    std::string host;                   ///< where the guest is
    std::vector<std::string> targets{}; ///< that have failed; none if the migration yielded
    std::int64_t retry = 0;             ///< Unix time
    /// Pacemaker has asked again for one of the targets, so only the block holds the VM.
    bool insisted = false;
    std::string reason{};

    friend bool operator==(const MigrationHold&, const MigrationHold&) = default;
};

/// In a group too. Null if the CIB has none.
const Xml* find_primitive(const Xml& cib, std::string_view resource);

/// The default of 20 s if the operation has none.
std::int64_t migrate_to_timeout_s(const Xml& cib, std::string_view resource);

std::string hold_token(std::string_view resource);
std::string block_token(std::string_view resource);
/// Of any resource.
bool is_hold_or_block(const Lease& lease);
/// The leases with TOKEN that have an entry in RESOURCE, expired or not.
std::vector<Lease> leases_in(const Xml& cib, std::string_view resource, std::string_view token);

/// Nothing if RESOURCE has none that is in effect at NOW.
std::optional<MigrationHold> migration_hold(const Xml& cib, std::string_view resource,
                                            std::int64_t now);

/// The <configuration> that "cibadmin --modify" merges to add the block until EXPIRY. The HOLD, if
/// given, lasts longer by the time of a migration to another host. Error conflict: the resource is
/// missing, or sets its own on-fail.
Result<Xml> hold_entries(const Xml& cib, const std::string& resource, std::int64_t expiry,
                         const std::optional<MigrationHold>& hold);
/// The ID of the operation that hold_entries() adds to a resource without a migrate_to.
std::string added_operation_id(std::string_view resource);

/// Pacemaker lists a blocked VM as failed, and as active on its destination too. Its guest is
/// running and watched, and a change to the resource ends the block, so STATE shows it as running.
void see_held_vms(ClusterState& state, const Xml& cib);

} // namespace twinsite::site
