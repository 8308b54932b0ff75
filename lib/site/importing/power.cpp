// Outlets and PDUs from fence devices.
#include "lib/site/importing/fence_agents.hpp"
#include "lib/site/importing/working.hpp"
#include "lib/site/model/fence_devices.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace twinsite::site::importing {

namespace {

class PowerImport {
public:
    explicit PowerImport(Working& work)
        : work_(work) {}

    void run() {
        for (Item& item : work_.inventory.items()) {
            if (item.is_fence_device()) {
                device(item);
            }
        }
        const auto& nodes = work_.topology.nodes;
        if (ends_itself_by_default() &&
            std::all_of(nodes.begin(), nodes.end(),
                        [](const Node& node) { return node.watchdog.empty(); })) {
            watchdogs({});
        }
    }

private:
    Working& work_;
    std::unordered_map<std::string, std::size_t> known_; ///< PDUs, by address and port
    std::unordered_map<std::string, std::size_t> names_; ///< how many PDUs begin with it

    void device(Item& item) {
        const std::string type = item.kind.substr(item.kind.rfind(':') + 1);
        if (type == "fence_watchdog" && item.id == watchdog_id) {
            item.placed = true;
            return watchdogs(split(item.parameter("pcmk_host_list"), ",; \t"));
        }
        item.placed = true;
        if (const BmcAgent* agent = bmc_agent(type)) {
            return import_bmc(work_, item, *agent);
        }
        const PowerAgent* agent = power_agent(type);
        if (agent == nullptr) {
            return leave(item, "it does not control PDU outlets",
                         "List each node's outlets in \"power\". apply does not change the "
                         "existing device.");
        }
        auto feeds = feeds_of(item);
        const auto others = take_others(feeds);
        const std::string address = take_first(item, {"ip", "ipaddr", "pduip"});
        if (feeds.empty() || address.empty()) {
            return leave(item, "it does not map cluster nodes to PDU outlets",
                         "Add \"pdus\" and each node's \"power\" manually. Use outlet numbers, "
                         "even if the old agent used outlet names.");
        }
        for (const std::string& other : others) {
            work_.means_less(
                item.id, other,
                "Make sure that nothing else relies on this device before you remove it.");
        }
        const std::string pdu = pdu_of(item, *agent, address, feeds);
        work_.outlet_devices.insert(item.id);
        for (const Feed& feed : feeds) {
            for (Node& node : work_.topology.nodes) {
                for (const std::string& outlet : feed.outlets) {
                    if (node.name == feed.node) {
                        add_outlet(node, {pdu, outlet});
                    }
                }
            }
            ban_from_victim(work_, item, feed.node);
        }
    }

    /// Leaves those FEEDS that name a node of the cluster and its outlets; a sentence for each
    /// other. Pacemaker minds no upper and lower case here.
    std::vector<std::string> take_others(std::vector<Feed>& feeds) {
        std::vector<std::string> others;
        std::erase_if(feeds, [&](Feed& feed) {
            const auto& nodes = work_.topology.nodes;
            const auto found = std::find_if(nodes.begin(), nodes.end(), [&](const Node& node) {
                return to_lower(node.name) == to_lower(feed.node);
            });
            if (found == nodes.end()) {
                others.push_back(fmt::format("it also fences {}, which is not a cluster member",
                                             printable(feed.node)));
                return true;
            }
            feed.node = found->name;
            if (feed.outlets.empty()) {
                others.push_back(fmt::format("it lists no outlets for {}", feed.node));
            }
            return feed.outlets.empty();
        });
        return others;
    }

    void leave(const Item& item, std::string why, std::string what_to_do) {
        work_.refused.emplace(item.id, why);
        work_.not_placed(item.id, std::move(why), std::move(what_to_do));
    }

    /// Older clusters have one device to switch off and another one to switch on.
    static void add_outlet(Node& node, Outlet outlet) {
        const bool known =
            std::any_of(node.power.begin(), node.power.end(), [&](const Outlet& each) {
                return each.pdu == outlet.pdu && each.outlet == outlet.outlet;
            });
        if (!known) {
            node.power.push_back(std::move(outlet));
        }
    }

    /// With this option Pacemaker counts on every node's watchdog, without any device for it. A
    /// cluster of twinsite's has one for those with a watchdog.
    [[nodiscard]] bool ends_itself_by_default() const {
        const auto& items = work_.inventory.items();
        if (std::any_of(items.begin(), items.end(),
                        [](const Item& item) { return item.kind.starts_with("ocf:twinsite:"); })) {
            return false;
        }
        const Values options = work_.properties();
        const auto timeout = options.find("stonith-watchdog-timeout");
        const auto has = options.find("have-watchdog");
        return timeout != options.end() && milliseconds_in(timeout->second) != 0 &&
               (has == options.end() || parse_boolean(has->second).value_or(true));
    }

    /// A list that is missing means all of them.
    void watchdogs(const std::vector<std::string>& listed) {
        for (Node& node : work_.topology.nodes) {
            if (listed.empty() ||
                std::find(listed.begin(), listed.end(), node.name) != listed.end()) {
                node.watchdog = "/dev/watchdog";
            }
        }
        work_.not_known("/nodes/*/watchdog",
                        "the cluster configuration does not specify sbd's watchdog device; "
                        "assuming /dev/watchdog",
                        "Compare with SBD_WATCHDOG_DEV in sbd's configuration.");
    }

    std::string pdu_of(Item& item, const PowerAgent& agent, const std::string& address,
                       const std::vector<Feed>& feeds) {
        const std::string port = take_first(item, {"ipport", "udpport"});
        const std::string key = address + " " + port;
        const std::string model = item.take("model");
        const Access access = access_of(item, agent);
        if (const auto known = known_.find(key); known != known_.end()) {
            Pdu& pdu = work_.topology.pdus[known->second];
            if (const std::string site = site_of(feeds); site != pdu.site) {
                pdu.site = "";
                work_.not_known(fmt::format("/pdus/{}/site", pdu.name),
                                "it powers nodes in both sites", "Specify its site.");
            }
            return pdu.name;
        }
        Pdu pdu;
        pdu.site = site_of(feeds);
        pdu.name = name_for(pdu.site);
        pdu.address = address;
        pdu.port = agent.version.empty() ? 161 : parse_integer(port, 1, 65535).value_or(161);
        if (!model.empty() && agent.type == "fence_netpdu") {
            pdu.model = model;
        }
        snmp(item, agent, access, pdu);
        known_.emplace(key, work_.topology.pdus.size());
        work_.topology.pdus.push_back(pdu);
        return pdu.name;
    }

    [[nodiscard]] std::string site_of(const std::vector<Feed>& feeds) const {
        const std::string site = work_.site_of(feeds.front().node);
        const bool same = std::all_of(feeds.begin(), feeds.end(), [&](const Feed& feed) {
            return work_.site_of(feed.node) == site;
        });
        return same ? site : std::string{};
    }

    std::string name_for(const std::string& site) {
        const std::string base = site.empty() ? "pdu" : "pdu-" + site;
        const std::size_t nth = ++names_[base];
        return nth == 1 ? base : fmt::format("{}-{}", base, nth);
    }

    /// Secrets never leave the CIB: only the paths of files that hold them.
    struct Access {
        Snmp snmp;
        bool left_behind = false; ///< a password or community that was not copied
    };

    static Access access_of(Item& item, const PowerAgent& agent) {
        Access access;
        Snmp& snmp = access.snmp;
        const std::string version = item.take("snmp_version");
        const std::string community = take_first(item, {"community", "snmp_community"});
        const std::string community_file = item.take("community_file");
        const std::string user = take_first(item, {"username", "login"});
        const std::string password = take_first(item, {"password", "passwd", "snmp_priv_passwd"});
        const std::string password_file = item.take("password_file");
        const std::string auth = item.take("snmp_auth_prot");
        const std::string priv = item.take("snmp_priv_prot");
        const std::string priv_file = item.take("snmp_priv_passwd_file");
        static_cast<void>(item.take("snmp_sec_level"));
        const bool any_community = !community.empty() || !community_file.empty();
        const bool ours = agent.type == "fence_netpdu";
        snmp.version = !version.empty()        ? version
                       : ours && any_community ? "1"
                       : agent.version.empty() ? "3"
                                               : std::string(agent.version);
        const bool three = snmp.version == "3";
        if (three && !agent.version.empty()) {
            snmp.user = user;
            snmp.auth = auth;
            snmp.priv = priv;
        }
        snmp.secret_file = three ? password_file : community_file;
        snmp.priv_secret_file = priv_file == snmp.secret_file ? "" : priv_file;
        access.left_behind =
            snmp.secret_file.empty() && (!three || !auth.empty() || !ours || !password.empty());
        return access;
    }

    void snmp(const Item& item, const PowerAgent& agent, const Access& access, Pdu& pdu) {
        pdu.snmp = access.snmp;
        if (access.left_behind) {
            pdu.snmp.secret_file = fmt::format("/etc/twinsite/{}.secret", pdu.name);
            work_.means_less(item.id, "its password or community was not copied from the CIB",
                             "Write it into the PDU's \"secret_file\" on every node, readable by "
                             "root only.");
        }
        if (agent.version.empty()) {
            work_.not_known(fmt::format("/pdus/{}/snmp", pdu.name),
                            fmt::format("{} does not use SNMP, but fence_netpdu does", agent.type),
                            "Enable SNMP on the PDU, and set the user and \"secret_file\".");
        } else if (agent.type != "fence_netpdu") {
            work_.means_less(item.id, fmt::format("{} becomes fence_netpdu", agent.type),
                             "Check \"snmp\", then test it: fence_netpdu -o status.");
        }
    }
};

class LevelImport {
public:
    explicit LevelImport(Working& work)
        : work_(work) {}

    /// The first node that has both kinds of device determines the order. Call it before add().
    void find_order(const std::vector<Xml>& levels) {
        std::map<std::string_view, std::pair<std::string_view, std::string_view>> indexes;
        for (const Xml& level : levels) {
            auto& [bmc, outlets] = indexes[level.get("target")];
            for (const std::string& device : split(level.get("devices"), ", ")) {
                bmc = work_.bmc_devices.contains(device) ? level.get("index") : bmc;
                outlets = work_.outlet_devices.contains(device) ? level.get("index") : outlets;
            }
            if (!bmc.empty() && !outlets.empty()) {
                work_.topology.policy.pdu_before_bmc = outlets < bmc;
                return;
            }
        }
    }

    void add(const Xml& level) {
        const std::string id(level.get("id"));
        if (is_rendered_constraint(id)) {
            return; // apply writes it again
        }
        const auto devices = split(level.get("devices"), ", ");
        const Node* victim = work_.topology.node(level.get("target"));
        if (victim == nullptr) {
            return work_.not_placed(
                id,
                level.has("target") ? "its target is not a cluster member"
                                    : "it selects nodes by pattern or attribute, but a topology "
                                      "lists each node's outlets",
                "Remove it when each node's \"power\" is complete: as long as a "
                "node has levels, Pacemaker uses only the devices in them.");
        }
        const auto all = [&](const auto& known) {
            return std::all_of(devices.begin(), devices.end(),
                               [&](const auto& device) { return known.contains(device); });
        };
        const bool watchdog = !victim->watchdog.empty() && level.get("devices") == watchdog_id;
        const bool bmc = all(work_.bmc_devices);
        const bool outlets = all(work_.outlet_devices);
        const std::string index(level.get("index"));
        const int last = last_switching_level(*victim);
        const bool pdus_first = work_.topology.policy.pdu_before_bmc;
        if (((pdus_first ? outlets : bmc) && index == "1") ||
            ((pdus_first ? bmc : outlets) && index == std::to_string(last)) ||
            (watchdog && index == std::to_string(last + 1))) {
            return;
        }
        if (bmc || outlets) {
            return work_.not_placed(
                id,
                "a topology has one level with a node's BMC and one with all its PDUs, in the same "
                "order on every node",
                "Remove it together with its devices when you apply.");
        }
        others(level, id, *victim);
    }

private:
    Working& work_;

    /// The BMC has one, if there is one, and all PDUs have another.
    static int last_switching_level(const Node& node) {
        return node.bmc && !node.power.empty() ? 2 : 1;
    }

    /// Levels with devices that a topology does not know.
    void others(const Xml& level, const std::string& id, const Node& victim) {
        const int last = last_switching_level(victim);
        const bool makes_some = last > 1 || fence_devices(work_.topology, victim).size() > 1;
        const auto index = parse_integer(level.get("index"), 1, 9);
        if (makes_some && index && *index <= last) {
            return work_.in_the_way(
                id,
                "twinsite creates a level with the same index for a node that has several PDUs or "
                "a BMC, and Pacemaker merges such levels: all devices in both must then succeed",
                fmt::format("Before you apply, remove it or give it an index above {}; it is then "
                            "tried when the other levels fail.",
                            last_fencing_level));
        }
        if (makes_some) {
            return work_.not_placed(id, "its devices do not control outlets",
                                    "Keep it: it is tried when the earlier levels fail.");
        }
        work_.not_placed(
            id,
            "as long as a node has levels, Pacemaker uses only the devices in them, and twinsite "
            "creates levels only for nodes with several PDUs, or with a BMC and a PDU",
            "Remove it, or add a level with twinsite's fence device for the node.");
    }
};

} // namespace

void ban_from_victim(Working& work, const Item& device, const std::string& victim) {
    const auto found = work.preferences_of.find(device.id);
    if (found == work.preferences_of.end()) {
        return;
    }
    for (const std::size_t index : found->second) {
        Preference& each = work.preferences[index];
        each.placed = each.placed || (each.node == victim && each.score == -infinity);
    }
}

void import_power(Working& work) {
    PowerImport(work).run();
}

// Fencing levels: a topology makes one of a node's BMC, and one of all PDUs that feed it.

void import_fencing_levels(Working& work) {
    LevelImport levels(work);
    levels.find_order(work.section("fencing-topology").children);
    for (const Xml& level : work.section("fencing-topology").children) {
        if (level.name == "fencing-level") {
            levels.add(level);
        }
    }
}

} // namespace twinsite::site::importing
