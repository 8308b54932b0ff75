#include <twinsite/base/text.hpp>
#include <twinsite/site/addition.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace twinsite::site {

namespace {

using Values = std::vector<std::string>;

/// A name, and the KEY=VALUE that follow it.
struct Description {
    std::string name;
    std::map<std::string, Values> values{};
};

Error wrong(std::string sentence) {
    return {ErrorKind::invalid_config, std::move(sentence)};
}

Result<std::vector<Description>> descriptions_in(const Values& arguments) {
    const Values keys{"like", "addr", "outlet", "bmc", "memory_mib", "cpus", "remote"};
    std::vector<Description> all;
    for (const std::string& argument : arguments) {
        const auto equals = argument.find('=');
        if (equals == std::string::npos) {
            all.push_back({argument});
            continue;
        }
        const std::string key = argument.substr(0, equals);
        if (all.empty()) {
            return fail(wrong(fmt::format("a node name must precede {}", printable(argument))));
        }
        if (std::find(keys.begin(), keys.end(), key) == keys.end()) {
            return fail(wrong(no_such("key", key, keys)));
        }
        Values& values = all.back().values[key];
        if (!values.empty() && key != "addr" && key != "outlet") {
            return fail(wrong(fmt::format("{} has {}= twice", printable(all.back().name), key)));
        }
        values.push_back(argument.substr(equals + 1));
    }
    return all;
}

/// Where the model uses one address for several things, the new node does so too.
Status set_addresses(Node& node, const Values& addresses) {
    const Values old = node.addresses();
    if (addresses.size() != old.size()) {
        return fail(wrong(fmt::format("specify one addr=ADDRESS for each of {}, in that order",
                                      join(old, ", "))));
    }
    const auto replace = [&](std::string& address) {
        if (const auto found = std::find(old.begin(), old.end(), address); found != old.end()) {
            address = addresses[static_cast<std::size_t>(found - old.begin())];
        }
    };
    std::for_each(node.cluster_addresses.begin(), node.cluster_addresses.end(), replace);
    replace(node.storage_address);
    replace(node.migration_address);
    return {};
}

/// An outlet that is forgotten keeps a node alive that counts as dead.
Status set_power(Node& node, const Values& outlets, const Values& bmc) {
    if (outlets.size() < node.power.size()) {
        return fail(wrong(fmt::format("specify outlet=PDU:OUTLET for each power supply: {} has {}",
                                      node.name, node.power.size())));
    }
    if (node.bmc.has_value() == bmc.empty()) {
        return fail(wrong(
            node.bmc ? fmt::format("specify bmc=ADDRESS: {} has a BMC", node.name)
                     : fmt::format("{} has no BMC to take the user and password from", node.name)));
    }
    if (node.bmc) {
        node.bmc->address = bmc.front();
    }
    node.power.clear();
    for (const std::string& outlet : outlets) {
        const auto colon = outlet.find(':');
        if (colon == std::string::npos) {
            return fail(
                wrong(fmt::format("\"{}\" is not of the form PDU:OUTLET", printable(outlet))));
        }
        node.power.push_back({outlet.substr(0, colon), outlet.substr(colon + 1)});
    }
    return {};
}

Result<Node> node_from(const Topology& topology, Description said) {
    const Values& like = said.values["like"];
    const Node* model = like.empty() ? nullptr : topology.node(like.front());
    if (model == nullptr) {
        return fail(wrong("like=NODE has to name an existing node of the same site"));
    }
    Node node = *model;
    TRY(set_addresses(node, said.values["addr"]));
    TRY(set_power(node, said.values["outlet"], said.values["bmc"]));
    for (const std::string& value : said.values["memory_mib"]) {
        node.memory_mib = TRY(parse_integer(value, 1, INT32_MAX));
    }
    for (const std::string& value : said.values["cpus"]) {
        node.cpus = TRY(parse_integer(value, 1, INT32_MAX));
    }
    for (const std::string& value : said.values["remote"]) {
        node.remote = TRY(parse_boolean(value));
    }
    if (node.remote) {
        node.storage = false;
        node.compute = true;
        node.pool.clear();
        node.pool_mib = 0;
    }
    node.name = said.name;
    return node;
}

} // namespace

Result<std::vector<Node>> new_nodes(const Topology& topology, const Values& arguments) {
    std::uint32_t id = 0;
    for (const Node& node : topology.nodes) {
        id = std::max(id, node.id);
    }
    std::vector<Node> nodes;
    const auto descriptions = TRY(descriptions_in(arguments));
    for (const Description& said : descriptions) {
        if (topology.node(said.name) != nullptr ||
            std::any_of(nodes.begin(), nodes.end(),
                        [&](const Node& each) { return each.name == said.name; })) {
            return fail(ErrorKind::conflict,
                        fmt::format("the node {} already exists", printable(said.name)));
        }
        auto node = node_from(topology, said);
        if (!node) {
            return fail(node.error().in(printable(said.name)));
        }
        node->id = node->remote ? 0 : ++id;
        nodes.push_back(*std::move(node));
    }
    return nodes;
}

} // namespace twinsite::site
