// Pure: which operations on LIO's tree build a target or take one down, in an order in which no
// initiator ever reaches an incomplete one.
#pragma once

#include "lib/target/backings.hpp"
#include "lib/target/lio/inventory.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/target/exported.hpp>
#include <twinsite/target/lio.hpp>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace twinsite::target::lio {

struct Step {
    enum class Verb { make_directory, write, link, remove_link, remove_directory, await_zero };
    Verb verb;
    std::string path;
    std::string value{};   ///< of write; the target of link
    std::string purpose{}; ///< what an admin would call it: "portal 192.0.2.1:3260"
    bool secret = false;   ///< VALUE is never shown
    /// A folder that other targets share (it may exist, and must stay while they use it), or an
    /// attribute that older kernels lack.
    bool optional = false;
    /// While another target on the same address and port is being stopped, the kernel refuses it
    /// for a moment with EINVAL (iscsit_reset_np_thread and iscsit_get_np in
    /// drivers/target/iscsi/iscsi_target.c: a portal that is being reset is not found, and then
    /// bound a second time; target_core_fabric_configfs.c turns every error into EINVAL).
    bool contended = false;
    bool best_effort = false; ///< a failure is only logged
    std::string opens{};      ///< the device or file that this step makes the kernel open
};

/// What the step that opens LUN's path is called.
std::string opening(const Lun& lun);

/// Backing stores and their identity, the target, its LUNs, access and CHAP, then enable, and the
/// portals last: until then a connection is refused, and from then on everything is there.
std::vector<Step> build_steps(const Specification& wanted, const Backings& backings);

/// The LUNs of WANTED join its target, which serves with others.
std::vector<Step> joining_steps(const Specification& wanted, const Backings& backings);

/// Adds ACCESS to a running target. The ACLs in EXISTING only get further LUNs.
std::vector<Step> admission_steps(const Specification& wanted, const AccessList& access,
                                  std::set<std::string> existing);

std::vector<Step> acl_removal_steps(const AclFolder& acl);
std::vector<Step> unmapping_steps(const LunFolder& mapped);

/// The beginning of removal_steps(): afterwards no initiator is connected.
std::vector<Step> closing_steps(const Inventory& inventory);

/// One LUN leaves the target, which goes on with the others.
std::vector<Step> leaving_steps(const Inventory& inventory, std::uint64_t lun);

/// Portals first, then disable (which drops the sessions), then the rest. Only what INVENTORY has.
/// A session that was closing already is not waited for by the kernel, and it dies of a portal
/// group that is gone before it (iscsit_release_sessions_for_tpg, transport_free_session).
std::vector<Step> removal_steps(const Inventory& inventory);

// Performs planned steps on the tree.

/// Stops at the first failure, and then stores that step in FAILED if it is given.
Status build(ConfigTree& tree, const std::vector<Step>& steps, const Progress& progress,
             const TimeLimit& limit, Step* failed = nullptr);

/// Goes on after failures, so that as little as possible stays; the first failure is the result.
/// What is gone already is fine.
Status remove(ConfigTree& tree, const std::vector<Step>& steps, const Progress& progress,
              const TimeLimit& limit);

} // namespace twinsite::target::lio
