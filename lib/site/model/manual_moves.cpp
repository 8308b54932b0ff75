#include "lib/site/model/quoting.hpp"
#include "lib/site/model/readiness_rules.hpp"
#include "lib/site/model/scores.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/manual_moves.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

std::string moved_attribute(std::string_view resource) {
    return fmt::format("twinsite-moved-{}", resource);
}

Xml yield_constraint(const std::string& host, std::vector<std::string> resources) {
    std::ranges::sort(resources);
    const std::string id = std::string(yield_prefix) + host;
    const std::string pattern = fmt::format("^({})$", alternatives(resources));
    // One rule for all reasons, so that the preference is lowered only once.
    return rule_for_resources(
        id, std::move(resources), Scores().vm_host_yield, "or",
        {attribute_expression(id + ".settled", settled_attribute, "eq",
                              settled_value(host, pattern)),
         attribute_expression(id + ".moved", moved_attribute("%1"), "eq", host),
         while_not_ready(id, host)});
}

std::vector<std::string> yielded_resources(std::string_view pattern) {
    std::string plain(pattern);
    std::erase_if(plain, [](char letter) { return letter == '[' || letter == ']'; });
    return split(plain, "^(|)$");
}

std::string settled_value(std::string_view host, std::string_view pattern) {
    std::uint32_t hash = 2166136261U; // FNV-1a, which is the same on every node
    for (const char letter : pattern) {
        hash = (hash ^ static_cast<unsigned char>(letter)) * 16777619U;
    }
    return fmt::format("{}-{:08x}", host, hash);
}

std::string yielding_host(const Xml& cib, std::string_view resource) {
    const Xml* configuration = cib.child("configuration");
    const Xml* constraints =
        configuration == nullptr ? nullptr : configuration->child("constraints");
    if (constraints == nullptr) {
        return {};
    }
    for (const Xml& each : constraints->children) {
        if (each.get("id").starts_with(yield_prefix) &&
            std::ranges::count(yielded_resources(each.get("rsc-pattern")), resource) > 0) {
            return std::string(each.get("id").substr(yield_prefix.size()));
        }
    }
    return {};
}

Xml with_moved_mark(Xml cib, std::string_view resource) {
    const std::string host = yielding_host(cib, resource);
    const std::string name = moved_attribute(resource);
    for (Xml& node : cib.ensure("status").children) {
        if (host.empty() || node.get("uname") != host) {
            continue;
        }
        Xml& attributes = node.ensure("transient_attributes");
        attributes.set("id", node.get("id"));
        Xml& set = attributes.ensure("instance_attributes");
        set.set("id", fmt::format("status-{}", node.get("id")));
        std::erase_if(set.children, [&](const Xml& pair) { return pair.get("name") == name; });
        set.add({"nvpair", {{"id", name}, {"name", name}, {"value", host}}, {}});
    }
    return cib;
}

std::map<std::string, std::string> manually_moved(const Topology& topology,
                                                  const ClusterState& state) {
    std::map<std::string, std::string> moved;
    for (const Vm& vm : topology.vms) {
        const ResourceState* resource = state.resource(vm_id(vm.name));
        if (resource == nullptr || resource->running.size() != 1 || !vm.host.empty()) {
            continue;
        }
        const Node* host = topology.node(resource->running.front().node);
        const std::string mark = moved_attribute(vm_id(vm.name));
        if (host != nullptr && host->site == vm.home &&
            std::ranges::any_of(state.nodes, [&](const NodeState& node) {
                return node.name != host->name && node.attributes.contains(mark);
            })) {
            moved.emplace(vm.name, host->name);
        }
    }
    return moved;
}

} // namespace twinsite::site
