#include "lib/site/model/fence_devices.hpp"
#include "lib/site/model/ours.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

namespace twinsite::site {

namespace {

/// One thing that must be unique, with the path of its first owner.
class Unique {
public:
    Unique(std::string what, std::vector<Finding>& findings, std::string remedy = {})
        : what_(std::move(what))
        , remedy_(remedy.empty() ? fmt::format("Give each its own {}.", what_) : std::move(remedy))
        , findings_(findings) {}

    void claim(const std::string& value, const std::string& path) {
        if (value.empty()) {
            return;
        }
        const auto [owner, first] = owners_.emplace(value, path);
        if (!first) {
            findings_.push_back({"duplicate-identity", Severity::error, path,
                                 fmt::format("the {} \"{}\" is used by {} as well", what_,
                                             printable(value, longest_shown), owner->second),
                                 remedy_});
        }
    }

private:
    static constexpr std::size_t longest_shown = 80;
    std::string what_;
    std::string remedy_;
    std::vector<Finding>& findings_;
    std::unordered_map<std::string, std::string> owners_;
};

/// A node may use one of its addresses for several things, but not for two links of Corosync.
void claim_addresses(const Node& node, Unique& addresses) {
    const std::string path = fmt::format("/nodes/{}/addresses", node.name);
    std::vector<std::string> own;
    for (std::size_t i = 0; i < node.cluster_addresses.size(); ++i) {
        own.push_back(to_lower(node.cluster_addresses[i]));
        addresses.claim(own.back(), fmt::format("{}/cluster/{}", path, i));
    }
    for (const auto& [address, use] : {std::pair(node.storage_address, "storage"),
                                       std::pair(node.migration_address, "migration")}) {
        const std::string name = to_lower(address);
        if (std::find(own.begin(), own.end(), name) == own.end()) {
            own.push_back(name);
            addresses.claim(name, fmt::format("{}/{}", path, use));
        }
    }
}

/// The whole cluster shares one network, or networks that are routed: whoever answers to an
/// address must be the only one.
void check_addresses(const Topology& topology, std::vector<Finding>& findings) {
    Unique addresses("address", findings);
    for (const Node& node : topology.nodes) {
        claim_addresses(node, addresses);
        if (node.bmc) { // one may serve several hosts, at one port or several
            const std::string port =
                node.bmc->port == 0 ? "" : fmt::format(" port {}", node.bmc->port);
            addresses.claim(to_lower(node.bmc->address) + port + node.bmc->system,
                            fmt::format("/nodes/{}/power/0/bmc", node.name));
        }
    }
    addresses.claim(to_lower(topology.witness), "/witness/address");
    for (const Pdu& pdu : topology.pdus) {
        addresses.claim(to_lower(pdu.address), fmt::format("/pdus/{}/address", pdu.name));
    }
    for (const Lun& lun : topology.luns) {
        addresses.claim(to_lower(lun.address.ip), fmt::format("/luns/{}/address/ip", lun.name));
        addresses.claim(to_lower(lun.second_address.ip),
                        fmt::format("/luns/{}/second_address/ip", lun.name));
    }
}

void check_storage(const Topology& topology, std::vector<Finding>& findings) {
    // Not iqn and LUN number: each LUN is a target of its own, because it moves by itself, and
    // whatever is under its iqn on a host is taken for its own.
    Unique iqns(
        "iqn", findings,
        "Give each LUN its own iqn, regardless of its LUN number: each LUN is a separate target.");
    Unique devices("DRBD device", findings);
    Unique ports("DRBD port", findings);
    Unique disks("backing device", findings);
    for (const Lun& lun : topology.luns) {
        const std::string path = fmt::format("/luns/{}", lun.name);
        iqns.claim(lun.target.iqn, path + "/target/iqn");
        for (const Volume& volume : lun.volumes) {
            for (const Replica& replica : volume.replicas) {
                const std::string at =
                    fmt::format("{}/nodes/{}", lun.place_of(volume), replica.node);
                devices.claim(fmt::format("{} on {}", volume.device, replica.node), at);
                disks.claim(fmt::format("{} on {}", replica.disk, replica.node), at);
            }
        }
        for (const Replica& replica : lun.replicas()) {
            ports.claim(
                fmt::format("{} on {}", lun.mirror.port, replica.node),
                fmt::format("{}/nodes/{}", lun.place_of(lun.volumes.front()), replica.node));
        }
        if (const std::string& node = lun.mirror.tiebreaker; !node.empty()) {
            const std::string at = path + "/mirror/tiebreaker";
            ports.claim(fmt::format("{} on {}", lun.mirror.port, node), at);
            for (const Volume& volume : lun.volumes) {
                devices.claim(fmt::format("{} on {}", volume.device, node), at);
            }
        }
    }
}

/// Names that differ can still make one id in the cluster, where each may be there once only.
void check_rendered_ids(const Topology& topology, std::vector<Finding>& findings) {
    Unique ids("id", findings, "Rename one of them: both would get this resource ID.");
    for (const Node& node : topology.nodes) {
        ids.claim(node.remote ? node.name : "", fmt::format("/nodes/{}", node.name));
        for (const FenceDevice& device : fence_devices(topology, node)) {
            ids.claim(device.id, fmt::format("/nodes/{}/power", node.name));
        }
        if (node.bmc) {
            ids.claim(bmc_fence_id(node.name), fmt::format("/nodes/{}/power/0", node.name));
        }
    }
    for (const Lun& lun : topology.luns) {
        const std::string path = fmt::format("/luns/{}", lun.name);
        ids.claim(mirror_id(lun.name), path);
        ids.claim(mirror_clone_id(lun.name), path);
    }
    if (topology.has_remote_nodes()) { // whose ids have no prefix
        const OurResources others(topology);
        for (const Node& node : topology.nodes) {
            const OurResource* other = node.remote ? others.find(node.name) : nullptr;
            if (other != nullptr && !other->mirror) {
                ids.claim(node.name, other->vm != nullptr ? "/vms/" + other->vm->name
                                                          : "/luns/" + other->lun->name);
            }
        }
    }
}

} // namespace

std::vector<Finding> check_identities(const Topology& topology) {
    std::vector<Finding> findings;
    check_addresses(topology, findings);
    check_storage(topology, findings);
    check_rendered_ids(topology, findings);
    Unique outlets("outlet", findings);
    for (const Node& node : topology.nodes) {
        for (const Outlet& outlet : node.power) {
            outlets.claim(fmt::format("{} outlet {}", outlet.pdu, outlet.outlet),
                          node.place_of(outlet));
        }
    }
    Unique configs("domain XML", findings);
    for (const Vm& vm : topology.vms) {
        configs.claim(vm.config, fmt::format("/vms/{}/config", vm.name));
    }
    return findings;
}

} // namespace twinsite::site
