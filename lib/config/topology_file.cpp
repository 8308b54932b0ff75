#include "lib/config/field_reader.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <unordered_set>

namespace twinsite::config {

namespace {

constexpr std::size_t largest_file = 64UL * 1024 * 1024;

/// Nodes without an "id" get the lowest free ones in the order of the file.
void number_nodes(site::Topology& topology, Findings& findings) {
    std::unordered_set<std::uint32_t> taken;
    for (const site::Node& node : topology.nodes) {
        if (node.id != 0 && !taken.insert(node.id).second) {
            findings.add("duplicate-identity", below(below("/nodes", node.name), "id"),
                         fmt::format("another node already has the id {}", node.id),
                         "Give each node a unique id.");
        }
    }
    std::uint32_t next = 1;
    for (site::Node& node : topology.nodes) {
        while (node.id == 0 && !node.remote) {
            if (taken.insert(next).second) {
                node.id = next;
            }
            ++next;
        }
    }
}

/// A password without a user is for one that is called like the LUN.
void name_chap_users(site::Topology& topology) {
    for (site::Lun& lun : topology.luns) {
        if (!lun.target.chap_secret_file.empty() && lun.target.chap_user.empty()) {
            lun.target.chap_user = lun.name;
        }
    }
}

void choose_drbd_versions(site::Topology& topology) {
    for (site::Lun& lun : topology.luns) {
        if (lun.mirror.drbd.empty()) {
            lun.mirror.drbd = topology.drbd.empty() ? site::Mirror{}.drbd : topology.drbd;
        }
    }
}

/// An etcd that deploy installs has a default URL and default certificate files.
void complete_witness(site::Topology& topology, Findings& findings) {
    site::Arbitration& etcd = topology.arbitration;
    if (etcd.host.empty()) {
        return;
    }
    if (etcd.urls.empty()) {
        const bool ipv6 = etcd.host.find(':') != std::string::npos;
        etcd.urls = {fmt::format("https://{}:2379", ipv6 ? "[" + etcd.host + "]" : etcd.host)};
    }
    const auto default_to = [](std::string& file, const char* name) {
        file = file.empty() ? fmt::format("/etc/twinsite/witness/{}", name) : file;
    };
    default_to(etcd.ca_file, "ca.pem");
    default_to(etcd.certificate_file, "client.pem");
    default_to(etcd.key_file, "client.key");
    for (const site::Node& node : topology.nodes) {
        auto names = node.addresses();
        names.push_back(node.name);
        if (std::ranges::count(names, canonical_address(etcd.host), canonical_address) > 0) {
            findings.add("schema-invalid", "/witness/host",
                         fmt::format("the witness cannot run on the cluster node {}", node.name),
                         "Specify a host at a third site.");
        }
    }
}

/// Each entry becomes a constraint, whose ID must be unique.
void drop_repeated_predecessors(site::Topology& topology) {
    for (site::Vm& vm : topology.vms) {
        std::unordered_set<std::string> seen;
        std::erase_if(vm.after, [&](const std::string& name) { return !seen.insert(name).second; });
    }
}

/// Bounds the work of the rules that compare entries with each other.
Status check_entry_counts(const Json& json, int depth) {
    const bool top = depth == 1;
    const bool many = (top && json.name == "luns") || json.name == "volumes" ||
                      json.name == "after" || json.name == "external_volumes";
    const std::size_t most = top && json.name == "vms" ? most_json_members : many ? 16384 : 1024;
    if (json.items.size() > most) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} has {} entries; the limit is {}",
                                json.name.empty() ? std::string(describe(json.kind))
                                                  : "\"" + printable(json.name) + "\"",
                                json.items.size(), most));
    }
    for (const Json& item : json.items) {
        TRY(check_entry_counts(item, depth + 1));
    }
    return {};
}

void check_links(const site::Topology& topology, Findings& findings) {
    constexpr std::size_t most_links = 8; // knet
    const auto first = std::ranges::find(topology.nodes, false, &site::Node::remote);
    for (const site::Node& node : topology.nodes) {
        const std::size_t links = node.cluster_addresses.size();
        if (links == 0 || links > most_links ||
            (!node.remote && links != first->cluster_addresses.size())) {
            findings.add("schema-invalid",
                         below(below(below("/nodes", node.name), "addresses"), "cluster"),
                         links == 0 ? "a node needs at least one cluster address"
                                    : "every node needs the same number of cluster addresses",
                         "List one address per network, for every node in the same order.");
        }
    }
}

/// What needs Corosync's memberships cannot be on a node without them.
void check_remote_node(const site::Topology& topology, const site::Node& node, Findings& findings) {
    const auto refuse = [&](std::string_view key, std::string_view why, std::string remedy) {
        findings.add("schema-invalid", below(below("/nodes", node.name), key),
                     fmt::format("{} is a remote node: {}", node.name, why), std::move(remedy));
    };
    const bool breaks_ties = std::ranges::any_of(
        topology.luns, [&](const site::Lun& lun) { return lun.mirror.tiebreaker == node.name; });
    if (node.storage || breaks_ties) {
        refuse(node.storage ? "roles" : "remote", "a mirror there could not detect a loss of votes",
               "Give it only the role \"compute\" and remove it from all mirrors, or make it a "
               "cluster member.");
    }
    if (!node.watchdog.empty()) {
        refuse("watchdog", "sbd may never fire there, and its VMs would then run twice",
               "Remove \"watchdog\"; a remote node is fenced through its outlets or its BMC.");
    }
    if (node.id != 0) {
        refuse("id", "it has no Corosync node id", "Remove \"id\".");
    }
    if (std::isdigit(static_cast<unsigned char>(node.name.c_str()[0])) != 0) {
        refuse("remote", "its name becomes the id of a resource, which cannot begin with a digit",
               "Rename the host, or make it a member.");
    }
    if (std::ranges::none_of(topology.nodes, [&](const site::Node& each) {
            return !each.remote && each.site == node.site;
        })) {
        refuse("remote", "no member of its site could manage it during a network partition",
               "Make one node of each site a member.");
    }
}

/// Comes before all other keys, which a newer format may define differently.
Status check_topology_version(const Json& json) {
    const auto version = std::ranges::find(json.items, "version", &Json::name);
    if (version == json.items.end()) {
        return {};
    }
    auto supported =
        check_format_version(version->kind == JsonKind::integer
                                 ? std::to_string(version->integer)
                                 : fmt::format("{} instead of an integer", describe(version->kind)),
                             "the topology");
    if (!supported) {
        supported.error().kind = ErrorKind::invalid_config;
    }
    return supported;
}

} // namespace

Result<Loaded> parse_topology(std::string_view text) {
    auto json = TRY(parse_json(text));
    TRY(check_topology_version(json));
    TRY(check_entry_counts(json, 0));
    Findings findings;
    site::Topology topology;
    FieldReader file(json, "", findings);
    file.allow("$schema"); // for editors
    file.allow("version");
    file.read(topology);
    name_chap_users(topology);
    choose_drbd_versions(topology);
    number_nodes(topology, findings);
    check_links(topology, findings);
    for (const site::Node& node : topology.nodes) {
        if (node.remote) {
            check_remote_node(topology, node, findings);
        }
    }
    check_references(topology, findings);
    check_members(topology, findings);
    check_exports(topology, findings);
    complete_witness(topology, findings);
    drop_repeated_predecessors(topology);

    Loaded loaded;
    if (findings.all.empty()) {
        loaded.topology = std::move(topology);
    }
    loaded.findings = std::move(findings.all);
    loaded.missing_keys = std::move(findings.missing_keys);
    return loaded;
}

Result<Loaded> load_topology(const std::filesystem::path& file) {
    const auto text = TRY(read_file(file, largest_file));
    auto loaded = parse_topology(text);
    if (!loaded) {
        return fail(loaded.error().in(file.string()));
    }
    return loaded;
}

} // namespace twinsite::config
