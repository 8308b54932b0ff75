#include "lib/operations/grants/resources.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

void collect_agent_parameters(const site::Xml& element, std::string_view agent,
                              std::map<std::string, site::Values>& found) {
    const bool matches = element.name == "primitive" && element.get("provider") == "twinsite" &&
                         element.get("type") == agent;
    for (const site::Xml& child : element.children) {
        if (matches && child.name == "instance_attributes") {
            for (const site::Xml& pair : child.children) {
                found[std::string(element.get("id"))].emplace(pair.get("name"), pair.get("value"));
            }
        } else if (child.name != "status") {
            collect_agent_parameters(child, agent, found);
        }
    }
}

/// The address of the first portal, or the target's node if it listens on all addresses.
std::string grant_service_host(const std::string& portals, const site::ResourceState* state) {
    const auto all = split(portals);
    const std::string first = all.empty() ? "0.0.0.0" : all.front();
    const std::string address = first.starts_with('[') ? first.substr(1, first.find(']') - 1)
                                                       : first.substr(0, first.find(':'));
    const bool wildcard = address == "0.0.0.0" || address == "::";
    return wildcard && state != nullptr && !state->running.empty() ? state->running.front().node
                                                                   : address;
}

Result<std::string> live_xml_on(Environment& env, const std::string& node,
                                site::Values& parameters) {
    auto config = read_file(env.path(parameters["config"]));
    if (!config) { // this may be a storage node
        config = TRY(env.remote.run_ok(node, {{"cat", "--", parameters["config"]}, {}}));
    }
    site::Xml domain = TRY(cluster::parse_xml(*config));
    parameters.emplace("hypervisor", "qemu:///system");
    return env.remote.run_ok(node, {{"virsh", "--connect", parameters["hypervisor"], "dumpxml",
                                     "--domain", domain.ensure("name").text},
                                    {}});
}

} // namespace

std::map<std::string, site::Values> parameters_by_resource(const site::Xml& cib,
                                                           std::string_view agent) {
    std::map<std::string, site::Values> found;
    collect_agent_parameters(cib, agent, found);
    return found;
}

Result<std::vector<GrantingTarget>> granting_targets(Environment& env, const Live& live,
                                                     const std::string& lun) {
    std::vector<GrantingTarget> targets;
    for (auto& [id, parameters] : parameters_by_resource(live.cib, "iscsi-target")) {
        const bool named =
            lun.empty() || lun == id || site::target_id(lun) == id || lun == parameters["iqn"];
        if (!named || parameters["grant_lun"].empty()) {
            continue;
        }
        parameters.emplace("grant_key_file", grant::default_key_file);
        const auto port =
            parse_integer(parameters["grant_port"], 1, UINT16_MAX).value_or(grant::default_port);
        targets.push_back({id,
                           {grant_service_host(parameters["portals"], live.state.resource(id)),
                            parameters["iqn"], static_cast<std::uint16_t>(port)},
                           std::make_shared<grant::NetworkClient>(
                               env.clock, env.path(parameters["grant_key_file"]))});
    }
    if (targets.empty() && !lun.empty()) {
        return bad_request(fmt::format(
            R"(the cluster has no LUN "{}" that issues grants; see "twinsite grant list")",
            printable(lun)));
    }
    return targets;
}

Result<std::optional<grant::Holding>> running_holding(Environment& env, const Live& live,
                                                      const std::string& resource,
                                                      site::Values parameters,
                                                      const grant::Endpoint& target) {
    const site::ResourceState* state = live.state.resource(resource);
    if (state == nullptr || state->running.empty()) {
        return std::nullopt;
    }
    const site::NodeState* node = live.state.node(state->running.front().node);
    if (state->running.size() > 1 || node == nullptr || !node->online || node->unclean) {
        return fail(ErrorKind::conflict, "it is active on several nodes, or on one that is lost");
    }
    const std::string xml = TRY(live_xml_on(env, node->name, parameters));
    const auto holdings = TRY(grant::holdings_of(xml, {{target.iqn, target.port}}));
    for (const grant::Holding& holding : holdings) {
        if (holding.endpoint.iqn == target.iqn) {
            return holding;
        }
    }
    return std::nullopt;
}

} // namespace twinsite::operations
