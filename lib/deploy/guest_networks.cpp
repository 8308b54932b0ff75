// The bridge ts-NAME has the guests of a network, and tv-NAME, which leads to its VLAN.
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/guest_networks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::deploy {

namespace {

/// Begins the alias of a bridge that twinsite has completed. The definition of its network follows.
constexpr std::string_view network_mark = "twinsite: ";

using Commands = std::vector<Program>;

const Link* link_named(const Links& links, std::string_view name) {
    const auto found = std::ranges::find(links, name, &Link::name);
    return found == links.end() ? nullptr : &*found;
}

Link link_from(const nlohmann::json& json) {
    const auto info = json.value("linkinfo", nlohmann::json::object());
    const auto data = info.value("info_data", nlohmann::json::object());
    Link link{.name = json.at("ifname"),
              .kind = info.value("info_kind", ""),
              .master = json.value("master", ""),
              .alias = json.value("ifalias", ""),
              .mtu = json.value("mtu", 1500)};
    if (link.kind == "vlan") {
        link.lower = json.value("link", "");
        link.vlan = data.value("id", 0);
    }
    link.up = std::ranges::count(json.value("flags", std::vector<std::string>()), "UP") > 0;
    link.filters_vlans = link.kind == "bridge" && data.value("vlan_filtering", 0) != 0;
    for (const auto& address : json.value("addr_info", nlohmann::json::array())) {
        link.has_address |= address.value("scope", "") != "link";
    }
    return link;
}

void add_ip_link(Commands& commands, std::vector<std::string> words) {
    words.insert(words.begin(), {"ip", "link"});
    commands.push_back({std::move(words), {}});
}

bool is_guest_port(const Link& link) {
    return link.kind == "tun" || link.name.starts_with("vif");
}

tl::unexpected<Error> unsuitable(std::string why) {
    return fail(ErrorKind::conflict, std::move(why));
}

void add_disconnection(Commands& commands, const Link& port) {
    if (port.kind == "openvswitch") {
        commands.push_back(
            {{"ovs-vsctl", "--timeout=20", "--if-exists", "del-port", port.name}, {}});
    } else if (port.name.starts_with("tv-")) {
        add_ip_link(commands, {"delete", "dev", port.name});
    } else {
        add_ip_link(commands, {"set", "dev", port.name, "nomaster"});
    }
}

class NetworkBuilder {
public:
    NetworkBuilder(const site::Network& network, const Links& links)
        : network_(network)
        , links_(links) {}

    Result<Commands> build() {
        const Link& parent = *TRY(find_parent());
        if (!network_.has_own_bridge()) {
            return commands_;
        }
        const Link* bridge = link_named(links_, bridge_);
        const Link* port = link_named(links_, port_);
        if (bridge != nullptr && (bridge->kind != "bridge" || bridge->has_address)) {
            return unsuitable(bridge_ + " exists and is not twinsite's: rename the network");
        }
        const bool is_current = bridge != nullptr && bridge->alias == alias_;
        if (is_current && bridge->up && port != nullptr && port->up && port->master == bridge_) {
            return commands_;
        }
        for (const Link& old : links_) {
            if (old.name == "tv-" + network_.name ||
                (old.master == bridge_ && !is_guest_port(old))) {
                add_disconnection(commands_, old);
            }
        }
        if (bridge == nullptr) {
            add_ip_link(commands_, {"add", "name", bridge_, "type", "bridge"});
        }
        // The host itself takes no part in the guests' network.
        commands_.push_back({{"sysctl", "--quiet", "--ignore",
                              fmt::format("net/ipv6/conf/{}/disable_ipv6=1", bridge_)},
                             {}});
        TRY(network_.vlan == 0 ? check_free_uplink(parent) : add_vlan_port(parent));
        add_ip_link(commands_, {"set", "dev", port_, "master", bridge_, "up"});
        add_ip_link(commands_, {"set", "dev", bridge_, "arp", "off", "alias", alias_, "up"});
        return commands_;
    }

private:
    [[nodiscard]] Result<const Link*> find_parent() const {
        const bool wants_bridge = network_.uplink.empty();
        const std::string& name = wants_bridge ? network_.bridge : network_.uplink;
        const Link* parent = link_named(links_, name);
        const bool is_bridge =
            parent != nullptr && (parent->kind == "bridge" || parent->kind == "openvswitch");
        if (parent == nullptr || (wants_bridge && !is_bridge)) {
            return unsuitable(fmt::format("there is no {} {}: create it on every compute host",
                                          wants_bridge ? "bridge" : "interface", name));
        }
        if (is_bridge && !wants_bridge) {
            return unsuitable(name + " is a bridge: name it as one, and not as an uplink");
        }
        if (!is_bridge && !parent->master.empty() && parent->master != bridge_) {
            const Link* master = link_named(links_, parent->master);
            if (network_.vlan == 0 || master == nullptr || master->kind != "bridge" ||
                master->filters_vlans) {
                return unsuitable(fmt::format("{} is a port of {}: use that bridge or bond instead",
                                              name, parent->master));
            }
        }
        return parent;
    }

    /// As a port of a bridge, it would no longer pass anything to the host.
    [[nodiscard]] Status check_free_uplink(const Link& uplink) const {
        return uplink.has_address
                   ? unsuitable(fmt::format("{} has an address of the host: give the network a "
                                            "VLAN, or put that address on a bridge and use that",
                                            uplink.name))
                   : Status();
    }

    Status add_vlan_port(const Link& parent) {
        const std::string id = std::to_string(network_.vlan);
        if (parent.kind == "openvswitch") {
            commands_.push_back({{"ovs-vsctl", "--timeout=20", "--if-exists", "del-port", port_,
                                  "--", "add-port", parent.name, port_, "tag=" + id, "--", "set",
                                  "interface", port_, "type=internal"},
                                 {}});
            return {};
        }
        if (parent.filters_vlans) {
            add_access_port(parent, id);
            return {};
        }
        const Link& uplink = parent.kind == "bridge" ? *TRY(uplink_of(parent)) : parent;
        // A second interface for that VLAN would take its frames.
        for (const Link& other : links_) {
            if (other.vlan == network_.vlan && other.name != port_ &&
                (other.lower == uplink.name || other.lower == uplink.master)) {
                return unsuitable(
                    fmt::format("{} already has VLAN {}: use a bridge on {} without a "
                                "VLAN",
                                uplink.name, id, other.name));
            }
        }
        if (!uplink.up && !uplink.has_address) {
            add_ip_link(commands_, {"set", "dev", uplink.name, "up"});
        }
        add_ip_link(commands_,
                    {"add", "link", uplink.name, "name", port_, "type", "vlan", "id", id});
        return {};
    }

    /// A bridge takes the lowest address and the lowest MTU of its ports, so this one has neither.
    void add_access_port(const Link& bridge, const std::string& id) {
        const std::string peer = "tp-" + network_.name;
        const std::string mtu = std::to_string(bridge.mtu);
        add_ip_link(commands_, {"add", "name", port_, "mtu", mtu, "type", "veth", "peer", "name",
                                peer, "mtu", mtu, "address",
                                fmt::format("fe:ff:ff:ff:{:02x}:{:02x}", network_.vlan >> 8,
                                            network_.vlan & 255)});
        add_ip_link(commands_, {"set", "dev", peer, "master", bridge.name});
        commands_.push_back({{"bridge", "vlan", "del", "dev", peer, "vid", "1-4094"}, {}});
        commands_.push_back(
            {{"bridge", "vlan", "add", "dev", peer, "vid", id, "pvid", "untagged"}, {}});
        add_ip_link(commands_, {"set", "dev", peer, "up"});
    }

    [[nodiscard]] Result<const Link*> uplink_of(const Link& bridge) const {
        std::vector<const Link*> ports;
        for (const Link& link : links_) {
            if (link.master == bridge.name && !is_guest_port(link)) {
                ports.push_back(&link);
            }
        }
        if (ports.size() > 1) { // those of containers
            std::erase_if(ports, [](const Link* port) { return port->kind == "veth"; });
        }
        if (ports.size() != 1 || ports.front()->kind == "vlan") {
            return unsuitable(fmt::format("{} does not have exactly one untagged uplink: name the "
                                          "interface or bond as the network's uplink",
                                          bridge.name));
        }
        return ports.front();
    }

    const site::Network& network_;
    const Links& links_;
    std::string bridge_ = network_.guest_bridge();
    std::string port_ = network_.vlan == 0 ? network_.uplink : "tv-" + network_.name;
    std::string alias_ = std::string(network_mark) + describe(network_);
    Commands commands_;
};

} // namespace

Program list_links() {
    return {{"ip", "-json", "-details", "address"}, {}};
}

Result<Links> parse_links(std::string_view json) {
    try {
        Links links;
        for (const auto& each : parse_json<nlohmann::json>(json)) {
            links.push_back(link_from(each));
        }
        return links;
    } catch (const nlohmann::json::exception&) {
        return fail(ErrorKind::protocol, "the output of \"ip -json address\" cannot be parsed");
    }
}

bool is_open_vswitch(const Links& links, std::string_view name) {
    const Link* link = link_named(links, name);
    return link != nullptr && link->kind == "openvswitch";
}

std::string describe(const site::Network& network) {
    const std::string parent = network.bridge + network.uplink;
    return network.vlan == 0 ? parent : fmt::format("VLAN {} on {}", network.vlan, parent);
}

Result<Commands> network_commands(const site::Network& network, const Links& links) {
    return NetworkBuilder(network, links).build();
}

Result<Commands> removal_commands(const std::vector<site::Network>& kept, const Links& links) {
    Commands commands;
    for (const Link& bridge : links) {
        if (!bridge.alias.starts_with(network_mark) || bridge.has_address ||
            std::ranges::count(kept, bridge.name, &site::Network::guest_bridge) > 0) {
            continue;
        }
        for (const Link& port : links) {
            if (port.master == bridge.name && is_guest_port(port)) {
                return unsuitable(
                    fmt::format("a guest is still connected to {}: stop it, or connect "
                                "it to another network",
                                bridge.name));
            }
            if (port.master == bridge.name) {
                add_disconnection(commands, port);
            }
        }
        add_ip_link(commands, {"delete", "dev", bridge.name});
    }
    return commands;
}

} // namespace twinsite::deploy
