// Placement rules as constraints. An import recognizes them by their IDs.
#pragma once

#include "lib/site/render/cib_parts.hpp"

namespace twinsite::site::cib {

inline constexpr std::string_view unscored_prefix = "twinsite-unscored-";
inline constexpr std::string_view allowed_hosts_prefix = "twinsite-allowed-";
/// The ban of a LUN's group from the nodes without a replica.
inline constexpr std::string_view storage_only_prefix = "twinsite-storage-only-";
/// The colocation of two partners.
inline constexpr std::string_view avoid_prefix = "twinsite-avoid-";
/// Of the location constraint that lists the VMs of RULE. It ends with the rule's name.
std::string anti_affinity_id(const AntiAffinity& rule);

/// HOSTS: the preferred host of each VM.
void add_placement_rules(const Topology& topology, const std::vector<std::string>& hosts,
                         const Scores& scores, Section& constraints);

} // namespace twinsite::site::cib
