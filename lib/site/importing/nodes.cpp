// Sites and nodes: from node attributes, and from what the admin said.
#include "lib/site/importing/working.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::importing {

namespace {

class NodeImport {
public:
    explicit NodeImport(Working& work)
        : work_(work) {}

    void run() {
        for (const Xml& element : work_.section("nodes").children) {
            if (element.name == "node") {
                add(element);
            }
        }
        for (const Item& item : work_.inventory.items()) { // one without attributes has no entry
            if (item.is_connection() && work_.topology.node(item.id) == nullptr) {
                add({"node", {{"id", item.id}, {"uname", item.id}, {"type", "remote"}}, {}});
            }
        }
        for (const Values& values : work_.node_attributes) {
            for (const auto& [name, value] : values) {
                work_.known_attributes.insert(name);
            }
        }
        for (const auto& [node, site] : work_.sources.sites) {
            if (work_.topology.node(node) == nullptr) {
                work_.not_known(
                    "--site",
                    fmt::format("it refers to {}, which is not a cluster member", printable(node)),
                    "Use the node names shown by \"crm_node --list\".");
            }
        }
        report_unknown();
    }

private:
    Working& work_;
    std::vector<std::string> without_site_;

    /// Remote nodes are also used for other things than VMs.
    [[nodiscard]] bool has_site(const Xml& node) const {
        return work_.sources.sites.contains(std::string(node.get("uname"))) ||
               work_.inventory.references()
                   .values(node, "instance_attributes")
                   .contains(work_.sources.site_attribute);
    }

    /// False for a guest node or a bundle, which have no resource of their name.
    bool take_connection(Node& node) {
        for (Item& item : work_.inventory.items()) {
            if (item.is_connection() && item.id == node.name) {
                const std::string server = item.take("server");
                item.take("reconnect_interval");
                node.cluster_addresses = {server.empty() ? node.name : server};
                item.placed = true;
                return true;
            }
        }
        return false;
    }

    void add(const Xml& element) {
        Node node;
        node.name = element.get("uname");
        node.remote = element.get("type") == "remote";
        if ((node.remote && !(has_site(element) && take_connection(node))) ||
            element.get("type") == "ping" || node.name.empty()) {
            work_.not_placed(std::string(element.get("id")),
                             "it is a remote node that is not assigned to a site",
                             "If it should run VMs, assign it to a site like the other nodes. "
                             "Otherwise no action is needed.");
            return;
        }
        if (work_.topology.node(node.name) != nullptr) {
            work_.not_placed(node.name, "the CIB has two nodes with this name",
                             "Remove the obsolete node: crm_node --remove.");
            return;
        }
        node.id = static_cast<std::uint32_t>(
            parse_integer(node.remote ? "" : element.get("id"), 1, 0x7fffffff).value_or(0));
        bool under_a_rule = false;
        Values attributes =
            work_.inventory.references().values(element, "instance_attributes", &under_a_rule);
        const Values utilization =
            work_.inventory.references().values(element, "utilization", &under_a_rule);
        if (under_a_rule) {
            work_.means_less(node.name, "it has rule-based values, which were not imported",
                             "Nothing to do, unless they define its site or memory.");
        }
        report_rest(node.name, attributes);
        node.site = site_of(node.name, attributes);
        node.compute = true;
        // A CIB knows what VMs may use, not what the host has.
        node.memory_mib = mib(node.name, utilization);
        if (const auto cpus = utilization.find("cpu"); cpus != utilization.end()) {
            node.cpus = parse_integer(cpus->second, 0, 65536).value_or(0);
        }
        if (!node.site.empty() &&
            std::find(work_.topology.sites.begin(), work_.topology.sites.end(), node.site) ==
                work_.topology.sites.end()) {
            work_.topology.sites.push_back(node.site);
        }
        attributes["#uname"] = node.name;
        attributes["#id"] = element.get("id");
        attributes["#kind"] = node.remote ? "remote" : "cluster";
        attributes["#cluster-name"] = work_.topology.cluster;
        if (!node.site.empty()) {
            attributes[work_.sources.site_attribute] = node.site;
        }
        work_.node_attributes.push_back(std::move(attributes));
        work_.topology.nodes.push_back(std::move(node));
    }

    /// A node that takes nothing now is a host in the topology all the same.
    void report_rest(const std::string& node, const Values& attributes) {
        for (const char* name : {"standby", "maintenance"}) {
            const auto found = attributes.find(name);
            if (found != attributes.end() && parse_boolean(found->second).value_or(false)) {
                work_.means_less(
                    node,
                    fmt::format("it is in {} mode, but a topology still counts its capacity", name),
                    "apply does not change this. To check the capacity of the remaining nodes, run "
                    "\"twinsite whatif --fail\".");
            }
        }
    }

    std::int64_t mib(const std::string& node, const Values& utilization) {
        for (const char* name : {"hv_memory", "memory", "host_memory"}) {
            const auto found = utilization.find(name);
            if (found == utilization.end()) {
                continue;
            }
            const auto number = parse_integer(found->second, 0, std::int64_t{1} << 40);
            if (!number) {
                work_.not_known(fmt::format("/nodes/{}/memory_mib", node),
                                fmt::format("its utilization {} is not an integer", name),
                                "Specify the memory available to its VMs, in MiB.");
            }
            return number.value_or(0);
        }
        return 0;
    }

    std::string site_of(const std::string& node, const Values& attributes) {
        const auto said = work_.sources.sites.find(node);
        const auto attribute = attributes.find(work_.sources.site_attribute);
        if (said != work_.sources.sites.end()) {
            return said->second;
        }
        if (attribute != attributes.end() && !attribute->second.empty()) {
            return attribute->second;
        }
        without_site_.push_back(node);
        return {};
    }

    /// An attribute that every node has, with two values: it may well mean the site.
    [[nodiscard]] std::string likely_attribute() const {
        for (const std::string& name : work_.known_attributes) {
            std::set<std::string> values;
            const bool everywhere = std::all_of(
                work_.node_attributes.begin(), work_.node_attributes.end(), [&](const auto& node) {
                    const auto found = node.find(name);
                    return found != node.end() && !values.insert(found->second).first->empty();
                });
            if (everywhere && values.size() == 2 && !name.starts_with('#') && name != "standby" &&
                name != "maintenance") {
                return name;
            }
        }
        return {};
    }

    void report_unknown() {
        for (const std::string& node : without_site_) {
            work_.not_known(fmt::format("/nodes/{}/site", node), "its site is unknown",
                            fmt::format("Pass --site SITE={}, or set the node attribute \"{}\".",
                                        join(without_site_, ","), work_.sources.site_attribute));
        }
        if (work_.topology.sites.size() != 2) {
            const std::string attribute = work_.topology.nodes.size() > 2 ? likely_attribute() : "";
            work_.not_known(
                "/sites",
                fmt::format("the nodes are in {} sites, but a topology has two",
                            work_.topology.sites.size()),
                work_.topology.sites.size() > 2
                    ? "Pass --site SITE=NODE,NODE for two of them. A third site can host a witness "
                      "(docs/admin/isolation.md), but no nodes."
                : attribute.empty()
                    ? "Assign the nodes to sites with --site SITE=NODE,NODE, once for each site."
                    : fmt::format("If the node attribute \"{0}\" holds the site name, pass "
                                  "--site-attribute {0}; otherwise pass --site SITE=NODE,NODE, "
                                  "once for each site.",
                                  printable(attribute)));
        }
    }
};

} // namespace

void import_nodes(Working& work) {
    const Values properties = work.properties();
    const auto name = properties.find("cluster-name");
    work.topology.cluster = name == properties.end() ? std::string{} : name->second;
    NodeImport(work).run();
}

} // namespace twinsite::site::importing
