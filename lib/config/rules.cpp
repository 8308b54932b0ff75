#include "lib/config/rules.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::config {

void check_rules(ObjectReader& object, const site::Bmc& bmc, Findings& findings) {
    for (const char* key : {"system", "self_signed"}) {
        if (bmc.type != "redfish" && object.has(key)) {
            findings.add("schema-invalid", object.at(key),
                         fmt::format("\"{}\" applies only to a Redfish BMC", key),
                         "Remove it, or set \"type\": \"redfish\".");
        }
    }
}

void check_rules(ObjectReader& object, const site::Outlet& outlet, Findings& findings) {
    // One device gets its outlets as a comma-separated list.
    if (outlet.outlet.find_first_of(",;= \t\"'") != std::string::npos) {
        findings.add("schema-invalid", object.at("outlet"),
                     "an outlet's name must not contain spaces, commas, semicolons, '=' or quotes",
                     "Use the outlet's number.");
    }
}

void check_rules(ObjectReader& object, const site::Node& node, Findings& findings) {
    if (node.memory_mib > 0 && node.reserve_mib >= node.memory_mib) {
        findings.add("schema-invalid", object.at("reserve_mib"),
                     "the reserve is not smaller than the memory",
                     "Set reserve_mib below memory_mib; VMs get the difference.");
    }
}

void check_rules(ObjectReader& object, const site::Snmp& snmp, Findings& findings) {
    const bool has_users = snmp.version == "3";
    if (has_users) {
        object.need("user", snmp.user);
    }
    if (!snmp.priv.empty() && snmp.auth.empty()) {
        findings.add("schema-invalid", object.at("priv"), "\"priv\" needs \"auth\"",
                     "Add \"auth\", for example \"SHA-256\".");
    }
    if (!has_users || !snmp.auth.empty()) {
        object.need("secret_file", snmp.secret_file);
    }
}

namespace {

/// With named volumes, KEY of the only disk says nothing.
void refuse_beside_volumes(const ObjectReader& object, std::string_view key, Findings& findings) {
    if (object.has(key)) {
        findings.add(
            "schema-invalid", object.at(key),
            fmt::format("\"{}\" applies only to a single-disk LUN, but this LUN has \"volumes\"",
                        key),
            "Set it for each volume, and remove it here.");
    }
}

void check_grant_keys(const ObjectReader& object, const site::Lun& lun, Findings& findings) {
    const site::Target& target = lun.target;
    const auto refuse = [&](const char* key, const char* problem, const char* remedy) {
        findings.add("schema-invalid", object.at(key), problem, remedy);
    };
    if (!target.external_volumes.empty() && (!lun.has_grants() || target.initiators.empty())) {
        refuse("external_volumes", "external volumes need \"grant_volume\" and \"initiators\"",
               "Set both, or remove \"external_volumes\".");
    }
    if (!lun.has_grants()) {
        return;
    }
    if (target.implementation == "tgt") {
        refuse("grant_volume", "tgt cannot enforce grants",
               "Use \"implementation\": \"lio\", or remove \"grant_volume\".");
    }
    if (std::ranges::count(target.external_volumes, target.grant_volume) > 0) {
        refuse("external_volumes", "the grant volume cannot be external",
               "Remove it from the list.");
    }
    const auto volume = std::ranges::find(lun.volumes, target.grant_volume, &site::Volume::name);
    if (volume != lun.volumes.end() && (volume->size_mib == 1 || volume->size_mib > 256)) {
        refuse("grant_volume", "the grant volume must have 2 to 256 MiB",
               "Add a small volume for the grant record, and specify that one.");
    }
}

} // namespace

void check_rules(ObjectReader& object, const site::MirrorOf& mirror, Findings& findings) {
    if (mirror.lun.has_named_volumes()) {
        refuse_beside_volumes(object, "nodes", findings);
        refuse_beside_volumes(object, "device", findings);
        return;
    }
    object.need("nodes", "-");
    object.need("device", mirror.lun.volumes.front().device);
}

void check_rules(ObjectReader& object, const site::TargetOf& target, Findings& findings) {
    const site::Lun& lun = target.lun;
    if (lun.has_named_volumes()) {
        refuse_beside_volumes(object, "lun", findings);
    }
    check_grant_keys(object, lun, findings);
    const bool zero = std::any_of(lun.volumes.begin(), lun.volumes.end(),
                                  [](const site::Volume& volume) { return volume.number == 0; });
    if (lun.target.implementation == "tgt" && zero) {
        findings.add("schema-invalid", object.at("lun"), "tgt reserves LUN 0 for its controller",
                     "Use LUN 1 or above, or \"implementation\": \"lio\".");
    }
}

namespace {

/// The mirror is one: its volumes have one number each, and lie on the same nodes.
void check_volumes(const ObjectReader& object, const site::Lun& lun, Findings& findings) {
    std::set<std::int64_t> numbers;
    for (const site::Volume& volume : lun.volumes) {
        const std::string where = below(object.at("volumes"), volume.name);
        if (!numbers.insert(volume.number).second) {
            findings.add(
                "schema-invalid", below(where, "number"),
                fmt::format("another volume of {} has the number {}", lun.name, volume.number),
                "Give each volume a unique number, without changing those that guests use.");
        }
        const bool elsewhere =
            std::any_of(volume.replicas.begin(), volume.replicas.end(),
                        [&](const site::Replica& each) { return !lun.has_replica_on(each.node); });
        if (elsewhere) {
            findings.add(
                "schema-invalid", below(where, "nodes"),
                fmt::format("{} and {} are on different nodes, but belong to the same mirror",
                            volume.name, lun.volumes.front().name),
                "Use the same two nodes, or make it a LUN of its own.");
        }
    }
}

} // namespace

void check_rules(ObjectReader& object, const site::Lun& lun, Findings& findings) {
    if (!lun.multipath() && !lun.datastore &&
        object.has("target", JsonKind::object) != object.has("address", JsonKind::object)) {
        findings.add("schema-invalid", object.path(),
                     "\"target\" and \"address\" must be set together",
                     "Set both, give the target \"portals\" instead of an address, or omit both to "
                     "let VMs use the mirror's device on their own host.");
    }
    if (object.has("second_address", JsonKind::object) &&
        !object.has("address", JsonKind::object)) {
        findings.add("schema-invalid", object.at("second_address"),
                     "a second address requires a first address",
                     "Use \"address\" for a single address.");
    }
    if (lun.has_named_volumes()) {
        refuse_beside_volumes(object, "size_mib", findings);
        check_volumes(object, lun, findings);
    } else if (object.has("volumes", JsonKind::object)) {
        findings.add("schema-invalid", object.at("volumes"), "a LUN needs at least one volume",
                     "Add a volume, or omit \"volumes\" and define the disk under \"mirror\".");
    }
}

void check_rules(ObjectReader& object, const site::Vm& vm, Findings& findings) {
    if (vm.luns.empty() && object.has("luns", JsonKind::array)) {
        findings.add("schema-invalid", object.at("luns"), "a VM needs at least one LUN",
                     "List the LUNs that hold its disks.");
    }
    if (vm.allowed_hosts.empty() && object.has("allowed_hosts", JsonKind::array)) {
        findings.add("schema-invalid", object.at("allowed_hosts"), "no host is allowed",
                     "List at least one host, or omit \"allowed_hosts\" to allow all.");
    }
}

void check_rules(ObjectReader& object, const site::Network& network, Findings& findings) {
    constexpr std::size_t longest_interface_name = 15;
    if (network.bridge.empty() == network.uplink.empty()) {
        findings.add("schema-invalid", object.at("bridge"),
                     "a network needs either \"bridge\" or \"uplink\"", "Set one of them.");
    } else if (network.has_own_bridge() && network.guest_bridge().size() > longest_interface_name) {
        findings.add("schema-invalid", object.at(network.vlan > 0 ? "vlan" : "uplink"),
                     fmt::format("{} is too long for the name of a bridge", network.guest_bridge()),
                     "Give the network a name of at most 12 characters.");
    }
}

void check_rules(ObjectReader& object, const site::Policy& policy, Findings& findings) {
    if (!policy.vm_follows_lun && !policy.overflow) {
        findings.add("schema-invalid", object.at("overflow"),
                     "\"overflow\": false needs \"vm_follows_lun\": true, because it keeps each VM "
                     "in the site of its LUN",
                     "Remove one of the two settings.");
    }
}

void check_rules(ObjectReader& object, const site::Witness& witness, Findings& findings) {
    const site::Arbitration& etcd = witness.arbitration;
    if (object.has("lease") && etcd.urls.empty() && etcd.host.empty()) {
        findings.add("schema-invalid", object.at("lease"), "\"lease\" applies only to etcd",
                     "Remove it, or set \"host\" or \"etcd\".");
    }
    for (std::size_t i = 0; !etcd.host.empty() && i < etcd.urls.size(); ++i) {
        if (!etcd.urls[i].starts_with("https://")) {
            findings.add("schema-invalid", below(object.at("etcd"), i),
                         "an etcd that twinsite installs accepts only https",
                         "Use an https URL, or omit \"etcd\".");
        }
    }
}

void check_rules(ObjectReader& object, const site::BackupSchedule& backup, Findings& /*findings*/) {
    if (object.has("at")) {
        object.need("at", backup.at);
    }
}

} // namespace twinsite::config
