// The ids that twinsite gives to what it puts into the cluster. Admins type these at 3 a.m. and
// other tools refer to them: they never change.
#pragma once

#include <string>
#include <string_view>

namespace twinsite::site {

std::string mirror_id(std::string_view lun);          ///< mirror_red, the primitive
std::string mirror_clone_id(std::string_view lun);    ///< mirror_red-clone
std::string lun_group_id(std::string_view lun);       ///< lun_red
std::string address_id(std::string_view lun);         ///< address_red
std::string second_address_id(std::string_view lun);  ///< address2_red
std::string target_id(std::string_view lun);          ///< target_red
std::string portals_id(std::string_view lun);         ///< portals_red, on both storage nodes
std::string portals_clone_id(std::string_view lun);   ///< portals_red-clone
std::string initiator_id(std::string_view lun);       ///< initiator_red, on the compute nodes
std::string initiator_clone_id(std::string_view lun); ///< initiator_red-clone
std::string vm_id(std::string_view vm);               ///< vm_rot
/// fence_rz1-a for the first PDU of a node, fence_rz1-a_2 for the second.
std::string fence_id(std::string_view node, std::size_t nth);
std::string bmc_fence_id(std::string_view node); ///< fence_rz1-a_bmc
/// Pacemaker knows fencing by the nodes' own watchdogs by this id only (fence_watchdog(8)).
inline constexpr std::string_view watchdog_id = "watchdog";

/// Constraints carry this in front, so that their owner is plain.
inline constexpr std::string_view constraint_prefix = "twinsite-";
/// DRBD's handler bans a stale copy from promotion with a constraint of its own; it lifts it again.
inline constexpr std::string_view mirror_fence_prefix = "twinsite-mirror-fence-";
/// What a drain puts into the cluster, and only an undrain takes out.
inline constexpr std::string_view drain_prefix = "twinsite-drain-";
/// The node attribute of one that is drained, and keeps its mirrors.
inline constexpr const char* drained_attribute = "twinsite-drained";
/// The rules by which VMs and LUNs prefer hosts that are not red.
inline constexpr std::string_view health_prefix = "twinsite-health-";
/// Node attributes of twinsited's: "yellow" or "red", and why. A host that is well has neither.
inline constexpr std::string_view health_attribute = "#health-twinsite";
inline constexpr std::string_view health_reason_attribute = "twinsite-health";
/// The node attribute in which a host reports its paths: "192.0.2.1=up 192.0.2.2=down".
std::string paths_attribute(std::string_view lun);
/// Whether a constraint or fencing level of this id is rendered from the topology.
bool is_rendered_constraint(std::string_view id);
/// Whether a constraint is a promotion ban of DRBD's handler: ours, or the one DRBD ships.
bool is_mirror_ban(std::string_view id);
/// twinsite's fencing levels have the indices up to this one. Pacemaker adds up levels of one
/// index, so those of an admin begin above it.
inline constexpr int last_fencing_level = 4;
/// The tag that lists every resource of twinsite's.
inline constexpr std::string_view ownership_tag = "twinsite";
/// The node attribute that says where a node stands.
inline constexpr std::string_view site_attribute = "site";

} // namespace twinsite::site
