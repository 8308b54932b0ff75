// What must hold between the fields of the topology file.
#pragma once

#include "lib/config/object_reader.hpp"

#include <twinsite/site/topology_fields.hpp>

#include <string>
#include <string_view>

namespace twinsite::config {

// Between those of one object, which was read into the second argument.
void check_rules(ObjectReader& object, const site::Bmc& bmc, Findings& findings);
void check_rules(ObjectReader& object, const site::Outlet& outlet, Findings& findings);
void check_rules(ObjectReader& object, const site::Node& node, Findings& findings);
void check_rules(ObjectReader& object, const site::Snmp& snmp, Findings& findings);
void check_rules(ObjectReader& object, const site::MirrorOf& mirror, Findings& findings);
void check_rules(ObjectReader& object, const site::TargetOf& target, Findings& findings);
void check_rules(ObjectReader& object, const site::Lun& lun, Findings& findings);
void check_rules(ObjectReader& object, const site::Vm& vm, Findings& findings);
void check_rules(ObjectReader& object, const site::Policy& policy, Findings& findings);
void check_rules(ObjectReader& object, const site::Witness& witness, Findings& findings);
void check_rules(ObjectReader& object, const site::BackupSchedule& backup, Findings& findings);
void check_rules(ObjectReader& object, const site::Network& network, Findings& findings);
template <typename Other>
void check_rules(ObjectReader& /*object*/, const Other& /*free*/, Findings& /*findings*/) {}

/// Names that refer to nothing, with the nearest that exists.
void check_references(const site::Topology& topology, Findings& findings);

/// What a third copy, a tiebreaker and paths require of the rest of the file.
void check_members(const site::Topology& topology, Findings& findings);

/// What fixed portals, clients, persistent reservations and datastores require of their LUN.
void check_exports(const site::Topology& topology, Findings& findings);

// What single values must look like.

/// "", or the reason why TEXT has not this FORM.
std::string wrong_value(site::Form form, std::string_view text);

/// Report WHERE when TEXT is not empty and has not this FORM.
void require(Findings& findings, const std::string& where, std::string_view text, site::Form form);

} // namespace twinsite::config
