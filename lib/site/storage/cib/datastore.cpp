// The resources of a datastore.
#include "lib/site/model/address_bits.hpp"
#include "lib/site/storage/cib/resources.hpp"

#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/ids.hpp>

#include <algorithm>

namespace twinsite::site::cib {

namespace {

Xml datastore_part(Xml xml, const Pairs& parameters, int stickiness) {
    const std::string id(xml.get("id"));
    add_pairs(xml, "instance_attributes", id + "-instance_attributes", parameters);
    add_operations(xml, {{.name = "start", .timeout = "60s"},
                         {.name = "stop", .timeout = "100s"},
                         {.name = "monitor", .interval = "10s", .timeout = "40s"}});
    add_pairs(xml, "meta_attributes", id + "-meta_attributes", member_meta(stickiness));
    return xml;
}

std::string datastore_clients(const Topology& topology, const Lun& lun) {
    std::vector<std::string> clients;
    for (const Node& node : topology.nodes) {
        if (node.compute) {
            std::ranges::move(addresses_in_subnet(node, lun.address), std::back_inserter(clients));
        }
    }
    return join(clients, " ");
}

Xml datastore_group(const Topology& topology, const Lun& lun, const Scores& scores) {
    const std::string directory = datastore::server_directory(lun.name);
    Xml group{"group", {{"id", lun_group_id(lun.name)}}, {}};
    group.add(datastore_part(primitive(target_id(lun.name), "ocf", "twinsite", "nfs-server"),
                             {{"datastore", lun.name},
                              {"device", lun.volumes.front().device},
                              {"directory", directory},
                              {"ip", lun.address.ip},
                              {"nic", lun.address.nic},
                              {"clients", datastore_clients(topology, lun)}},
                             scores.lun_member_stickiness));
    // Last, because a client that is refused waits 3 s before it connects again.
    group.add(datastore_part(primitive(address_id(lun.name), "ocf", "twinsite", "vip"),
                             {{"ip", lun.address.ip},
                              {"cidr_netmask", std::to_string(lun.address.prefix)},
                              {"nic", datastore::server_interface},
                              {"network_namespace", datastore::network_namespace(lun.name)}},
                             scores.lun_member_stickiness));
    return group;
}

void add_mounts(const Topology& topology, const Lun& lun, const Scores& /*scores*/,
                Section& resources, Section& constraints) {
    if (std::ranges::none_of(topology.nodes, &Node::compute)) {
        return;
    }
    add_host_clone(topology,
                   datastore_part(primitive(mount_id(lun.name), "ocf", "twinsite", "nfs-mount"),
                                  {{"datastore", lun.name}, {"ip", lun.address.ip}}, 1),
                   resources, constraints);
    Xml order = path_order(lun_group_id(lun.name), mount_clone_id(lun.name), "Optional");
    order.set("symmetrical", "false");
    constraints.add(std::move(order));
}

} // namespace

const LunResources datastore_resources{datastore_group, add_mounts, mount_clone_id};

} // namespace twinsite::site::cib
