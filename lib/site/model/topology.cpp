#include <twinsite/base/text.hpp>
#include <twinsite/site/topology.hpp>

#include <algorithm>
#include <iterator>

namespace twinsite::site {

namespace {

template <typename Items>
auto* find_named(const Items& items, std::string_view name) {
    const auto found = std::find_if(items.begin(), items.end(),
                                    [name](const auto& item) { return item.name == name; });
    return found == items.end() ? nullptr : &*found;
}

} // namespace

std::vector<std::string> Node::addresses() const {
    std::vector<std::string> all = cluster_addresses;
    for (const std::string& more : {storage_address, migration_address}) {
        if (!more.empty() && std::find(all.begin(), all.end(), more) == all.end()) {
            all.push_back(more);
        }
    }
    return all;
}

std::string Node::place_of(const Outlet& outlet) const {
    const auto nth = &outlet - power.data() + (bmc ? 1 : 0);
    return "/nodes/" + name + "/power/" + std::to_string(nth);
}

std::vector<Node> Topology::members() const {
    std::vector<Node> all;
    std::ranges::remove_copy_if(nodes, std::back_inserter(all), &Node::remote);
    return all;
}

bool Topology::has_remote_nodes() const {
    return std::ranges::any_of(nodes, &Node::remote);
}

std::int64_t Volume::drbd_minor() const {
    constexpr std::string_view prefix = "/dev/drbd";
    constexpr std::int64_t highest = 1'048'575; // MINORBITS of linux/kdev_t.h
    return device.starts_with(prefix)
               ? parse_integer(device.substr(prefix.size()), 0, highest).value_or(-1)
               : -1;
}

std::int64_t Lun::drbd_volume(const Volume& volume) const {
    return has_named_volumes() ? volume.number : 0;
}

bool Lun::has_replica_on(std::string_view node) const {
    return std::any_of(replicas().begin(), replicas().end(),
                       [node](const Replica& replica) { return replica.node == node; });
}

std::vector<std::string> Lun::members() const {
    std::vector<std::string> all;
    for (const Replica& replica : replicas()) {
        all.push_back(replica.node);
    }
    if (!mirror.tiebreaker.empty()) {
        all.push_back(mirror.tiebreaker);
    }
    return all;
}

bool Lun::has_member(std::string_view node) const {
    return has_replica_on(node) || (!node.empty() && node == mirror.tiebreaker);
}

std::vector<Address> Lun::addresses() const {
    std::vector<Address> all{address, second_address};
    std::erase_if(all, [](const Address& each) { return each.ip.empty(); });
    return all;
}

std::vector<Portal> Lun::portals() const {
    std::vector<Portal> all;
    for (const Replica& replica : replicas()) {
        for (std::size_t fabric = 0; fabric < target.portals.size(); ++fabric) {
            if (target.portals[fabric].contains(replica.node)) {
                all.push_back({replica.node, target.portals[fabric].at(replica.node), fabric});
            }
        }
    }
    return all;
}

std::vector<std::string> Lun::service_ips() const {
    std::vector<std::string> all;
    std::ranges::transform(addresses(), std::back_inserter(all), &Address::ip);
    std::ranges::transform(portals(), std::back_inserter(all), &Portal::ip);
    return all;
}

const Client* Lun::client_of(const Volume& volume) const {
    const auto found = std::ranges::find_if(target.clients, [&](const Client& client) {
        return std::ranges::count(client.volumes, volume.name) > 0;
    });
    return found == target.clients.end() ? nullptr : &*found;
}

std::string Lun::place_of(const Volume& volume) const {
    return "/luns/" + name + (has_named_volumes() ? "/volumes/" + volume.name : "/mirror");
}

bool Vm::uses(const Lun& lun, const Volume& volume) const {
    const auto all = disks();
    return !lun.is_grant_volume(volume) &&
           std::any_of(all.begin(), all.end(), [&](const std::string& disk) {
               return disk == lun.name || disk == lun.name + "/" + volume.name;
           });
}

std::vector<std::string> Vm::disks() const {
    std::vector<std::string> all;
    for (const std::string& lun : luns) {
        const std::size_t before = all.size();
        std::copy_if(volumes.begin(), volumes.end(), std::back_inserter(all),
                     [&](const std::string& volume) { return volume.starts_with(lun + "/"); });
        if (all.size() == before) {
            all.push_back(lun);
        }
    }
    return all;
}

const Network* Topology::network(std::string_view name) const {
    const auto found = std::ranges::find(networks, name, &Network::name);
    return found == networks.end() ? nullptr : &*found;
}

const Node* Topology::node(std::string_view name) const {
    return find_named(nodes, name);
}

const Lun* Topology::lun(std::string_view name) const {
    return find_named(luns, name);
}

const Pdu* Topology::pdu(std::string_view name) const {
    return find_named(pdus, name);
}

int Topology::drbd_node_id(const Lun& lun, std::string_view member) const {
    for (std::size_t nth = 0; nth < sites.size(); ++nth) {
        const auto first =
            std::find_if(lun.replicas().begin(), lun.replicas().end(), [&](const Replica& replica) {
                const Node* holder = node(replica.node);
                return holder != nullptr && holder->site == sites[nth];
            });
        if (first != lun.replicas().end() && first->node == member) {
            return static_cast<int>(nth);
        }
    }
    return 2;
}

std::string_view to_string(Isolation isolation) {
    switch (isolation) {
    case Isolation::keep_home:
        return "keep-home";
    case Isolation::majority:
        return "majority";
    case Isolation::arbitrated:
        return "arbitrated";
    }
    return "keep-home";
}

Isolation isolation_of(std::string_view word) {
    return word == "majority"     ? Isolation::majority
           : word == "arbitrated" ? Isolation::arbitrated
                                  : Isolation::keep_home;
}

std::string_view to_string(Failback failback) {
    switch (failback) {
    case Failback::automatic:
        return "automatic";
    case Failback::manual:
        return "manual";
    case Failback::window:
        return "window";
    }
    return "automatic";
}

} // namespace twinsite::site
