#include "lib/config/rules.hpp"

#include <twinsite/base/text.hpp>

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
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
    if (object.has("target", JsonKind::object) != object.has("address", JsonKind::object)) {
        findings.add(
            "schema-invalid", object.path(), "\"target\" and \"address\" must be set together",
            "Set both, or omit both to let VMs use the mirror's device on their own host.");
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
}

void check_rules(ObjectReader& object, const site::Policy& policy, Findings& findings) {
    if (!policy.vm_follows_lun && !policy.overflow) {
        findings.add("schema-invalid", object.at("overflow"),
                     "\"overflow\": false needs \"vm_follows_lun\": true, because it keeps each VM "
                     "in the site of its LUN",
                     "Remove one of the two settings.");
    }
}

namespace {

bool is_alnum(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool only(std::string_view text, std::string_view extra) {
    return std::all_of(text.begin(), text.end(), [extra](char c) {
        return is_alnum(c) || extra.find(c) != std::string_view::npos;
    });
}

/// Site, node, LUN, VM, PDU names: they become ids, attributes, file names and command arguments.
std::string wrong_name(std::string_view text) {
    constexpr std::size_t longest = 63;
    if (text.empty() || text.size() > longest || !is_alnum(text.front()) || !only(text, "-_.")) {
        return fmt::format("\"{}\" is not a valid name: use up to {} letters, digits, '-', '_' and "
                           "'.', beginning with a letter or digit",
                           printable(text), longest);
    }
    return {};
}

std::string wrong_ip(std::string_view text) {
    const std::string ip(text);
    std::array<unsigned char, sizeof(in6_addr)> bytes{};
    if (::inet_pton(AF_INET, ip.c_str(), bytes.data()) == 1 ||
        ::inet_pton(AF_INET6, ip.c_str(), bytes.data()) == 1) {
        return {};
    }
    return fmt::format("\"{}\" is not an IP address", printable(text));
}

std::string wrong_host(std::string_view text) {
    if (wrong_ip(text).empty()) {
        return {};
    }
    if (text.empty() || text.size() > 253 || !is_alnum(text.front()) || !only(text, "-.")) {
        return fmt::format("\"{}\" is neither an IP address nor a host name", printable(text));
    }
    return {};
}

std::string wrong_absolute_path(std::string_view text) {
    if (text.empty() || text.front() != '/' ||
        text.find_first_of(" \t\"'\\;{}#") != std::string_view::npos) {
        return fmt::format("\"{}\" is not an absolute path without spaces or quotes",
                           printable(text));
    }
    return {};
}

std::string wrong_iscsi_name(std::string_view text) {
    constexpr std::size_t longest = 223; // RFC 3720
    const bool prefix =
        text.starts_with("iqn.") || text.starts_with("eui.") || text.starts_with("naa.");
    if (!prefix || text.size() > longest || text.size() < 5 || !only(text, "-.:_")) {
        return fmt::format("\"{}\" is not an iSCSI name (iqn.YYYY-MM.reversed.domain:name)",
                           printable(text));
    }
    return {};
}

std::string wrong_drbd_device(std::string_view text) {
    constexpr std::string_view prefix = "/dev/drbd";
    constexpr std::int64_t highest_minor = 1048575;
    if (!text.starts_with(prefix) || !parse_integer(text.substr(prefix.size()), 0, highest_minor)) {
        return fmt::format("\"{}\" is not a DRBD device of the form /dev/drbdN", printable(text));
    }
    return {};
}

std::string wrong_word(std::string_view text) {
    if (text.empty() || text.find_first_of(" \t\"'\\;{}#<>&$`|") != std::string_view::npos) {
        return fmt::format("\"{}\" must be one word without quotes or special characters",
                           printable(text));
    }
    return {};
}

/// As vgcreate(8) takes names.
std::string wrong_pool(std::string_view text) {
    const auto parts = split(text, "/");
    const bool named = std::all_of(parts.begin(), parts.end(), [](const std::string& part) {
        return is_alnum(part.front()) && only(part, "-_.+");
    });
    if (parts.empty() || parts.size() > 2 || !named || join(parts, "/") != text) {
        return fmt::format("\"{}\" is neither a volume group nor VG/POOL", printable(text));
    }
    return {};
}

std::string wrong_window(std::string_view text) {
    const auto minute = [](std::string_view clock) {
        return clock.size() == 5 && clock[2] == ':' && parse_integer(clock.substr(0, 2), 0, 23) &&
               parse_integer(clock.substr(3), 0, 59);
    };
    if (text.size() != 11 || text[5] != '-' || !minute(text.substr(0, 5)) ||
        !minute(text.substr(6)) || text.substr(0, 5) == text.substr(6)) {
        return fmt::format("\"{}\" is not a time window of the form 22:00-05:00", printable(text));
    }
    return {};
}

} // namespace

std::string wrong_value(site::Form form, std::string_view text) {
    switch (form) {
    case site::Form::text:
    case site::Form::reference: // references.cpp looks for what it names
        return {};
    case site::Form::name:
        return wrong_name(text);
    case site::Form::ip:
        return wrong_ip(text);
    case site::Form::host:
        return wrong_host(text);
    case site::Form::path:
        return wrong_absolute_path(text);
    case site::Form::pool:
        return wrong_pool(text);
    case site::Form::iscsi_name:
        return wrong_iscsi_name(text);
    case site::Form::drbd_device:
        return wrong_drbd_device(text);
    case site::Form::window:
        return wrong_window(text);
    case site::Form::word:
        return wrong_word(text);
    }
    return {};
}

void require(Findings& findings, const std::string& where, std::string_view text, site::Form form) {
    if (text.empty()) {
        return; // that it is missing was reported where it is required
    }
    if (std::string why = wrong_value(form, text); !why.empty()) {
        findings.add("schema-invalid", where, std::move(why), "Correct the value.");
    }
}

} // namespace twinsite::config
