#include "lib/site/importing/fence_agents.hpp"

#include "lib/site/model/fence_devices.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::site::importing {

namespace {

// Versions: the agents' own defaults (fence-agents 4, cluster-glue 1.0).
constexpr std::array agents = std::to_array<PowerAgent>({
    {"fence_netpdu", "3"},     {"fence_apc_snmp", "1"},
    {"fence_eaton_snmp", "1"}, {"fence_tripplite_snmp", "1"},
    {"fence_emerson", "2c"},   {"fence_ipdu", "3"},
    {"fence_ibm_pdu", "1"},    {"external/rackpdu", "1"},
    {"apcmastersnmp", "1"},    {"fence_apc", ""},
    {"fence_cdu", ""},         {"fence_cyberpower_ssh", ""},
    {"fence_eaton_ssh", ""},   {"fence_eps", ""},
    {"fence_lindypdu", ""},    {"fence_netio", ""},
    {"fence_raritan", ""},     {"fence_raritan_px3", ""},
    {"fence_shelly_gen2", ""}, {"fence_wti", ""},
    {"apcmaster", ""},         {"baytech", ""},
    {"cyclades", ""},          {"wti_mpc", ""},
    {"wti_nps", ""},
});

/// "node:1,2;other=3", where a backslash keeps the next character from being a mark.
std::vector<Feed> read_map(std::string_view map, std::string_view between_outlets) {
    std::vector<Feed> feeds;
    std::string word;
    std::string node;
    const auto end_entry = [&] {
        if (!node.empty()) {
            feeds.push_back({node, split(word, between_outlets)});
        } else if (!word.empty()) {
            feeds.push_back({word, {}});
        }
        node.clear();
        word.clear();
    };
    for (std::size_t i = 0; i < map.size(); ++i) {
        const char c = map[i];
        if (c == '\\' && i + 1 < map.size()) {
            word += map[++i];
        } else if (c == ';' || c == ' ' || c == '\t' || c == '\n') {
            end_entry();
        } else if ((c == ':' || c == '=') && node.empty()) {
            node = std::exchange(word, {});
        } else {
            word += c;
        }
    }
    end_entry();
    return feeds;
}

/// The second of several linked PDUs is in the outlet's number here: "2:5", or "5" on switch 2, is
/// 2.5.
std::vector<Feed> on_switch(Item& device, std::vector<Feed> feeds) {
    const std::string number = device.take("switch");
    const std::string unit = number.empty() || number == "1" ? "" : number + ".";
    for (Feed& feed : feeds) {
        for (std::string& outlet : feed.outlets) {
            const auto colon = outlet.find(':');
            if (outlet.find_first_not_of("0123456789:") != std::string::npos) {
                continue; // a name
            }
            if (colon != std::string::npos) {
                outlet =
                    outlet.starts_with("1:") ? outlet.substr(2) : outlet.replace(colon, 1, ".");
            } else {
                outlet.insert(0, unit);
            }
        }
    }
    return feeds;
}

} // namespace

const PowerAgent* power_agent(std::string_view type) {
    const auto found = std::find_if(agents.begin(), agents.end(),
                                    [type](const PowerAgent& each) { return each.type == type; });
    return found == agents.end() ? nullptr : &*found;
}

std::string take_first(Item& device, std::initializer_list<const char*> names) {
    std::string first;
    for (const char* name : names) {
        const std::string value = device.take(name);
        first = first.empty() ? value : first;
    }
    return first;
}

std::vector<Feed> feeds_of(Item& device) {
    for (const char* name : {"pcmk_host_check", "pcmk_host_argument", "action"}) {
        static_cast<void>(device.take(name)); // twinsite's devices have their outlets fixed
    }
    const std::string separator = device.take("plug_separator");
    const std::string between = separator.empty() ? "," : separator;
    // What apcmastersnmp calls port is the one of SNMP.
    const bool by_name = device.kind.ends_with("apcmastersnmp");
    const std::string plugs =
        by_name ? std::string{} : take_first(device, {"plug", "port", "outletlist"});
    const std::string nodes = take_first(device, {"pcmk_host_list", "hostlist"});
    if (const std::string map = device.take("pcmk_host_map"); !map.empty()) {
        return on_switch(device, read_map(map, between));
    }
    std::vector<Feed> feeds;
    const auto outlets = split(plugs, separator.empty() ? ",; \t" : separator);
    for (std::string& node : split(nodes, ",; \t")) {
        feeds.push_back({std::move(node), outlets});
    }
    return on_switch(device, std::move(feeds));
}

namespace {

constexpr std::array bmc_agents = std::to_array<BmcAgent>({
    {"fence_ipmilan", "ipmi"},
    {"fence_ipmilanplus", "ipmi", true},
    {"fence_idrac", "ipmi"},
    {"fence_imm", "ipmi"},
    {"fence_ilo3", "ipmi", true},
    {"fence_ilo4", "ipmi", true},
    {"fence_ilo5", "ipmi", true},
    {"fence_redfish", "redfish"},
    {"fence_ilo", ""},
    {"fence_ilo2", ""},
    {"fence_ilo_ssh", ""},
    {"fence_ilo3_ssh", ""},
    {"fence_ilo4_ssh", ""},
    {"fence_ilo5_ssh", ""},
});

class BmcImport {
public:
    BmcImport(Working& work, Item& item, const BmcAgent& agent)
        : work_(work)
        , item_(item)
        , agent_(agent) {}

    void run() {
        Node* node = victim();
        Bmc bmc;
        bmc.address = address();
        if (node == nullptr || bmc.address.empty()) {
            return leave("it does not map a cluster node to a BMC address",
                         "Add the BMC to the node's \"power\" manually.");
        }
        if (node->bmc && node->bmc->address != bmc.address) {
            return leave(fmt::format("{} already has a BMC, and a topology supports one per node",
                                     node->name),
                         "It remains in the cluster; apply does not change it.");
        }
        bmc.type = agent_.speaks == "redfish" ? "redfish" : "ipmi";
        const std::string port = item_.take("ipport");
        if (!agent_.speaks.empty()) {
            bmc.port = parse_integer(port, 1, 65535).value_or(0);
        }
        bmc.user = take_first(item_, {"username", "login"});
        secret(*node, bmc);
        protocol(bmc);
        node->bmc = std::move(bmc);
        work_.bmc_devices.insert(item_.id);
        ban_from_victim(work_, item_, node->name);
    }

private:
    Working& work_;
    Item& item_;
    const BmcAgent& agent_;

    void leave(std::string why, std::string what_to_do) {
        work_.refused.emplace(item_.id, why);
        work_.not_placed(item_.id, std::move(why), std::move(what_to_do));
    }

    /// The only one that it fences; null where it says none, or several.
    Node* victim() {
        const auto feeds = feeds_of(item_);
        auto& nodes = work_.topology.nodes;
        const auto found = std::find_if(nodes.begin(), nodes.end(), [&](const Node& node) {
            return feeds.size() == 1 && to_lower(node.name) == to_lower(feeds.front().node);
        });
        return found == nodes.end() ? nullptr : &*found;
    }

    std::string address() {
        std::string address = take_first(item_, {"ip", "ipaddr"});
        if (address.starts_with('[') && address.ends_with(']')) {
            address = address.substr(1, address.size() - 2);
        }
        return address;
    }

    /// Only the path of a file leaves the CIB.
    void secret(const Node& node, Bmc& bmc) {
        const std::string script = take_first(item_, {"password_script", "passwd_script"});
        static_cast<void>(take_first(item_, {"password", "passwd"}));
        bmc.secret_file = file_in_password_script(script);
        if (bmc.secret_file.empty()) {
            bmc.secret_file = fmt::format("/etc/twinsite/bmc-{}.secret", node.name);
            work_.means_less(
                item_.id,
                script.empty()
                    ? "its password was not copied from the CIB"
                    : "it uses password_script, but a topology supports only password files",
                "Write the password into the BMC's \"secret_file\" on every node, "
                "readable by root only.");
        }
    }

    void protocol(Bmc& bmc) {
        for (const char* implied : {"ssl", "ssl_secure"}) {
            static_cast<void>(item_.take(implied));
        }
        if (to_lower(item_.take("method")) == "cycle") {
            work_.means_less(item_.id, "it power-cycled the node without verifying that it was off",
                             "Nothing to do: twinsite's device powers the node off, verifies this, "
                             "and powers it on.");
        }
        const std::string lanplus = item_.take("lanplus");
        if (agent_.speaks == "redfish") {
            bmc.system = take_first(item_, {"systems_uri", "systems-uri"});
            bmc.self_signed = parse_boolean(item_.take("ssl_insecure")).value_or(false);
        } else if (agent_.speaks.empty()) {
            work_.means_less(
                item_.id, fmt::format("{} becomes fence_ipmilan", agent_.type),
                "Enable IPMI over LAN on the BMC, and test it: fence_ipmilan --lanplus -o status.");
        } else if (!parse_boolean(lanplus).value_or(agent_.lanplus)) {
            work_.means_less(item_.id,
                             "it used IPMI 1.5, but twinsite's device uses IPMI 2.0 (lanplus)",
                             "Test it: fence_ipmilan --lanplus -o status.");
        }
    }
};

} // namespace

const BmcAgent* bmc_agent(std::string_view type) {
    const auto* found = std::find_if(bmc_agents.begin(), bmc_agents.end(),
                                     [type](const BmcAgent& each) { return each.type == type; });
    return found == bmc_agents.end() ? nullptr : &*found;
}

void import_bmc(Working& work, Item& item, const BmcAgent& agent) {
    BmcImport(work, item, agent).run();
}

} // namespace twinsite::site::importing
