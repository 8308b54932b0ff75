// Topologies for tests: two sites with two hosts each, and small changes to them.
#pragma once

#include <twinsite/site/topology.hpp>

#include <string>
#include <string_view>

namespace twinsite::testing {

/// The text of tests/support/two-sites.json.
std::string example_text();
/// The example with the first WHAT replaced by WITH; throws when there is no WHAT.
std::string example_with(std::string_view what, std::string_view with);
/// The example's TEXT with the isolation policy "majority", and all that it needs.
std::string with_majority(std::string text);
/// The same with "arbitrated".
std::string with_arbitration(std::string text);
/// TEXT with DRBD 9 as the cluster's version.
std::string on_drbd_9(std::string text);
/// The same, and red has a third copy on rz2-b, or its tiebreaker on NODE.
std::string with_third_copy(std::string text);
std::string with_tiebreaker(std::string text, std::string_view node = "rz2-b");
/// TEXT as a topology; a test fails when it is none.
site::Topology topology_from(std::string_view text);
site::Topology example_topology();
/// lab/config/NAME.
site::Topology lab_topology(const std::string& name);
/// lab/config/converged.json: one LUN without a target, promoted in both sites.
site::Topology converged_topology();

} // namespace twinsite::testing
