// The iSCSI target, and its floating addresses.
#include "lib/site/model/ours.hpp"
#include "lib/site/storage/cib/resources.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/lun_size.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::cib {

namespace {

constexpr const char* iscsi_port = "3260";

/// A second network may be lost without a move: the first one is there.
Xml address_resource(const std::string& id, const Address& address, bool second, bool before_target,
                     const Scores& scores) {
    Xml xml = primitive(id, "ocf", "twinsite", "vip");
    add_pairs(xml, "instance_attributes", fmt::format("{}-instance_attributes", id),
              {{"ip", address.ip},
               {"cidr_netmask", address.prefix > 0 ? std::to_string(address.prefix) : ""},
               {"nic", address.nic},
               {"check_link_status", second ? "false" : ""},
               {"service_port", before_target ? iscsi_port : ""}});
    add_operations(xml, {{.name = "start", .timeout = "30s"},
                         {.name = "stop", .timeout = "30s"},
                         {.name = "monitor", .interval = "10s", .timeout = "20s"}});
    add_pairs(xml, "meta_attributes", fmt::format("{}-meta_attributes", id),
              member_meta(scores.lun_member_stickiness));
    return xml;
}

/// "0=/dev/drbd0 1=/dev/drbd1"
std::string exported_devices(const Lun& lun) {
    std::vector<std::string> all;
    all.reserve(lun.volumes.size());
    for (const Volume& volume : lun.volumes) {
        all.push_back(fmt::format("{}={}", volume.number, volume.device));
    }
    return join(all, " ");
}

/// "1 3"
std::string volume_numbers(const Lun& lun, const std::vector<std::string>& names) {
    std::vector<std::string> numbers;
    for (const Volume& volume : lun.volumes) {
        if (!volume.name.empty() && std::ranges::count(names, volume.name) > 0) {
            numbers.push_back(std::to_string(volume.number));
        }
    }
    return join(numbers, " ");
}

std::string with_iscsi_port(const std::string& ip) {
    return (ip.find(':') == std::string::npos ? ip + ":" : "[" + ip + "]:") + iscsi_port;
}

/// "192.0.2.1:3260 [2001:db8::1]:3260"
std::string portals(const Lun& lun) {
    std::vector<std::string> all = lun.service_ips();
    std::ranges::transform(all, all.begin(), with_iscsi_port);
    return join(all, " ");
}

/// "INITIATOR,1+3,USER,FILE ..."
std::string client_list(const Lun& lun) {
    std::vector<std::string> all;
    all.reserve(lun.target.clients.size());
    for (const Client& client : lun.target.clients) {
        all.push_back(fmt::format("{},{},{},{}", client.initiator,
                                  join(split(volume_numbers(lun, client.volumes)), "+"),
                                  client.chap_user, client.chap_secret_file));
    }
    return join(all, " ");
}

Xml floating_group(const Topology& /*topology*/, const Lun& lun, const Scores& scores) {
    Xml group{"group", {{"id", lun_group_id(lun.name)}}, {}};
    const auto add_addresses = [&](bool before_target) {
        group.add(
            address_resource(address_id(lun.name), lun.address, false, before_target, scores));
        if (!lun.second_address.ip.empty()) {
            group.add(address_resource(second_address_id(lun.name), lun.second_address, true,
                                       before_target, scores));
        }
    };
    // LIO binds its portal to the address and opens it last, so the address comes first. tgt
    // listens on every address, so there the address is the door and comes last.
    if (lun.target.implementation == "tgt") {
        group.add(target_resource(lun, scores.lun_member_stickiness));
        add_addresses(false);
    } else {
        add_addresses(true);
        group.add(target_resource(lun, scores.lun_member_stickiness));
    }
    return group;
}

constexpr LunResources floating_resources{.group = floating_group};

} // namespace

std::string portals_by_node(const Lun& lun) {
    std::vector<std::string> all;
    for (const Portal& portal : lun.portals()) {
        if (portal.fabric == 0 || all.empty()) {
            all.push_back(portal.node + "=" + with_iscsi_port(portal.ip));
        } else {
            all.back() += "," + with_iscsi_port(portal.ip);
        }
    }
    std::ranges::sort(all);
    return join(all, " ");
}

Xml target_resource(const Lun& lun, int stickiness, const std::string& alua_role) {
    const std::string id = alua_role == "standby" ? portals_id(lun.name) : target_id(lun.name);
    Xml xml = primitive(id, "ocf", "twinsite", "iscsi-target");
    add_pairs(
        xml, "instance_attributes", fmt::format("{}-instance_attributes", id),
        {{"iqn", lun.target.iqn},
         {"luns", exported_devices(lun)},
         {"portals", lun.multipath() ? "" : portals(lun)},
         {"alua_role", alua_role},
         {"alua_portals", portals_by_node(lun)},
         {"alua_id", lun.multipath() ? std::to_string(alua_id(lun)) : ""},
         {"implementation", lun.target.implementation},
         {"allowed_initiators", join(lun.target.initiators, " ")},
         {"incoming_username", lun.target.chap_secret_file.empty() ? "" : lun.target.chap_user},
         {"incoming_password_file", lun.target.chap_secret_file},
         {"grant_lun", volume_numbers(lun, {lun.target.grant_volume})},
         {"grant_enforce", lun.has_grants() && !lun.target.grant_enforce ? "false" : ""},
         {"external_luns", volume_numbers(lun, lun.target.external_volumes)},
         {"grant_port", custom_grant_port(lun)},
         {"clients", client_list(lun)},
         {"reservation_luns", volume_numbers(lun, lun.target.reservation_volumes)}});
    add_operations(xml, {{.name = "start", .timeout = lun_timeout(lun, 60)},
                         {.name = "stop", .timeout = lun_timeout(lun, 100)},
                         {.name = "monitor", .interval = "10s", .timeout = lun_timeout(lun, 20)}});
    add_pairs(xml, "meta_attributes", fmt::format("{}-meta_attributes", id),
              member_meta(stickiness));
    return xml;
}

const LunResources& resources_of(const Lun& lun) {
    if (lun.is_datastore()) {
        return datastore_resources;
    }
    return lun.multipath() ? multipath_resources : floating_resources;
}

} // namespace twinsite::site::cib
