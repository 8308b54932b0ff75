#include "lib/site/model/fence_devices.hpp"
#include "lib/site/model/ours.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>
#include <unordered_set>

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
        own.push_back(canonical_address(node.cluster_addresses[i]));
        addresses.claim(own.back(), fmt::format("{}/cluster/{}", path, i));
    }
    for (const auto& [address, use] : {std::pair(node.storage_address, "storage"),
                                       std::pair(node.migration_address, "migration")}) {
        const std::string name = canonical_address(address);
        if (std::find(own.begin(), own.end(), name) == own.end()) {
            own.push_back(name);
            addresses.claim(name, fmt::format("{}/{}", path, use));
        }
    }
}

/// LUNs may share a portal, which may also be one of its node's other addresses.
void claim_portals(const Topology& topology, Unique& addresses, std::vector<Finding>& findings) {
    Unique ports("grant port", findings, "Give each LUN on these portals its own \"grant_port\".");
    Unique ids("ALUA ID", findings, "Choose DRBD ports that do not differ by a multiple of 16384.");
    std::set<std::pair<std::string, std::string>> known;
    for (const Node& node : topology.nodes) {
        for (const std::string& address : node.addresses()) {
            known.emplace(node.name, canonical_address(address));
        }
    }
    for (const Lun& lun : topology.luns) {
        const std::string path = fmt::format("/luns/{}/target", lun.name);
        const std::size_t reported = findings.size();
        for (const Portal& portal : lun.portals()) {
            const std::string ip = canonical_address(portal.ip);
            if (known.emplace(portal.node, ip).second) {
                addresses.claim(ip,
                                fmt::format("{}/portals/{}/{}", path, portal.fabric, portal.node));
            }
            if (lun.has_grants() && findings.size() == reported) {
                ports.claim(fmt::format("{} on {}", lun.target.grant_port, ip),
                            path + "/grant_port");
            }
            if (portal.fabric == 0) {
                ids.claim(fmt::format("{} on {}", alua_id(lun), portal.node),
                          fmt::format("/luns/{}/mirror/port", lun.name));
            }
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
            const std::int64_t usual = node.bmc->type == "redfish" ? 443 : 623;
            const std::string port = node.bmc->port == 0 || node.bmc->port == usual
                                         ? ""
                                         : fmt::format(" port {}", node.bmc->port);
            addresses.claim(canonical_address(node.bmc->address) + port +
                                canonical_path(node.bmc->system),
                            fmt::format("/nodes/{}/power/0/bmc", node.name));
        }
    }
    addresses.claim(canonical_address(topology.witness), "/witness/address");
    for (const Pdu& pdu : topology.pdus) {
        addresses.claim(canonical_address(pdu.address), fmt::format("/pdus/{}/address", pdu.name));
    }
    for (const Lun& lun : topology.luns) {
        addresses.claim(canonical_address(lun.address.ip),
                        fmt::format("/luns/{}/address/ip", lun.name));
        addresses.claim(canonical_address(lun.second_address.ip),
                        fmt::format("/luns/{}/second_address/ip", lun.name));
    }
    claim_portals(topology, addresses, findings);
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
        iqns.claim(to_lower(lun.target.iqn), path + "/target/iqn");
        for (const Volume& volume : lun.volumes) {
            for (const Replica& replica : volume.replicas) {
                const std::string at =
                    fmt::format("{}/nodes/{}", lun.place_of(volume), replica.node);
                devices.claim(fmt::format("{} on {}", volume.device, replica.node), at);
                disks.claim(fmt::format("{} on {}", canonical_device(replica.disk), replica.node),
                            at);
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

/// The place of each node, LUN and VM, by name.
using NamedPlaces = std::map<std::string, std::string, std::less<>>;

void find_repeated_ids(const Xml& element, std::unordered_set<std::string_view>& seen,
                       std::vector<std::string_view>& repeated) {
    const bool defines_id =
        element.has("id") && element.name != "node" && !element.name.ends_with("_ref");
    if (defines_id && !seen.insert(element.get("id")).second) {
        repeated.push_back(element.get("id"));
        return;
    }
    for (const Xml& child : element.children) {
        find_repeated_ids(child, seen, repeated);
    }
}

/// The longest name in ID.
std::string place_of_id(std::string_view id, const NamedPlaces& places) {
    for (std::size_t length = id.size(); length > 0; --length) {
        for (std::size_t at = 0; at + length <= id.size(); ++at) {
            const bool begins = at == 0 || id[at - 1] == '_' || id[at - 1] == '-';
            const auto place = begins ? places.find(id.substr(at, length)) : places.end();
            if (place != places.end()) {
                return place->second;
            }
        }
    }
    return "/";
}

/// The IDs of constraints, rules and attributes consist of a prefix, a name and a suffix. They can
/// collide only if a name extends another ("web", "web-rule") or has no prefix (a remote node).
void check_derived_ids(const Topology& topology, std::vector<Finding>& findings) {
    NamedPlaces places;
    const auto add = [&](const auto& items, const char* path) {
        for (const auto& item : items) {
            places.emplace(item.name, path + item.name);
        }
    };
    add(topology.nodes, "/nodes/");
    add(topology.luns, "/luns/");
    add(topology.vms, "/vms/");
    const auto has_prefix = [&](const std::string& prefix) {
        const auto next = places.lower_bound(prefix);
        return next != places.end() && next->first.starts_with(prefix);
    };
    const bool extended = std::ranges::any_of(places, [&](const auto& place) {
        return has_prefix(place.first + "-") || has_prefix(place.first + "_");
    });
    if (!extended && !topology.has_remote_nodes()) {
        return;
    }
    const Xml cib = render_cib(topology);
    std::unordered_set<std::string_view> seen;
    std::vector<std::string_view> repeated;
    find_repeated_ids(cib, seen, repeated);
    std::unordered_set<std::string> reported;
    for (const std::string_view id : repeated) {
        if (const auto [place, first] = reported.insert(place_of_id(id, places)); first) {
            findings.push_back(
                {"duplicate-identity", Severity::error, *place,
                 fmt::format("with this name, the ID \"{}\" would occur twice in the CIB", id),
                 "Choose another name."});
        }
    }
}

void check_names(const Topology& topology, std::vector<Finding>& findings) {
    constexpr const char* remedy = "Rename one of them: Pacemaker ignores case in these names.";
    Unique sites("site name", findings, remedy);
    for (const std::string& site : topology.sites) {
        sites.claim(to_lower(site), "/sites/" + site);
    }
    Unique nodes("node name", findings, remedy);
    for (const Node& node : topology.nodes) {
        nodes.claim(to_lower(node.name), "/nodes/" + node.name);
    }
    Unique members("etcd member", findings, "List each member once.");
    for (std::size_t i = 0; i < topology.arbitration.urls.size(); ++i) {
        if (const auto url = value_rules::witness_url(topology.arbitration.urls[i])) {
            members.claim(fmt::format("{} port {}", canonical_address(url->host), url->port),
                          fmt::format("/witness/etcd/{}", i));
        }
    }
}

/// "1.03" is "1.3". Names are compared as they are.
std::string canonical_outlet(const std::string& outlet) {
    std::vector<std::string> parts = split(outlet, ".");
    for (std::string& part : parts) {
        const auto number = parse_integer(part, 0, INT64_MAX);
        if (!number) {
            return outlet;
        }
        part = std::to_string(*number);
    }
    return join(parts, ".");
}

} // namespace

std::vector<Finding> check_identities(const Topology& topology) {
    std::vector<Finding> findings;
    check_addresses(topology, findings);
    check_storage(topology, findings);
    check_names(topology, findings);
    const std::size_t before = findings.size();
    check_rendered_ids(topology, findings);
    if (findings.size() == before) {
        check_derived_ids(topology, findings);
    }
    Unique outlets("outlet", findings);
    for (const Node& node : topology.nodes) {
        for (const Outlet& outlet : node.power) {
            outlets.claim(fmt::format("{} outlet {}", outlet.pdu, canonical_outlet(outlet.outlet)),
                          node.place_of(outlet));
        }
    }
    Unique configs("domain XML", findings);
    for (const Vm& vm : topology.vms) {
        configs.claim(canonical_path(vm.config), fmt::format("/vms/{}/config", vm.name));
    }
    return findings;
}

} // namespace twinsite::site
