#include "lib/operations/grants/resources.hpp"

#include "lib/operations/guest/commands.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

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

void add_alua_portals(GrantingTarget& target, site::Values& parameters) {
    auto addresses = split(parameters["alua_portals"], " \t\n,");
    if (addresses.empty()) {
        return;
    }
    for (std::string& portal : addresses) { // the first of a node begins with "NODE="
        portal = grant_service_host(portal.substr(portal.find('=') + 1), nullptr);
    }
    set_grant_hosts(target.endpoint, addresses);
    for (const std::string& volume : split(parameters["luns"])) {
        const auto number = parse_integer(volume.substr(0, volume.find('=')), 0, UINT16_MAX);
        target.multipath_ids.push_back(scsi::naa_of_serial(scsi::derived_serial(
            target.endpoint.iqn, static_cast<std::uint64_t>(number.value_or(0)))));
    }
}

/// "" if it is stopped.
Result<std::string> node_of_instance(const Live& live, const std::string& resource) {
    const site::ResourceState* state = live.state.resource(resource);
    if (state == nullptr || state->running.empty()) {
        return "";
    }
    const site::NodeState* node = live.state.node(state->running.front().node);
    if (state->running.size() > 1 || node == nullptr || !node->online || node->unclean) {
        return fail(ErrorKind::conflict, "it is active on several nodes, or on one that is lost");
    }
    return node->name;
}

Result<std::string> live_xml_on(Environment& env, const std::string& node,
                                site::Values& parameters) {
    auto config = read_file(env.path(parameters["config"]));
    if (!config) { // this may be a storage node
        config = TRY(env.remote.run_ok(node, {{"cat", "--", parameters["config"]}, {}}));
    }
    site::Xml domain = TRY(cluster::parse_xml(*config));
    parameters.emplace("hypervisor", "qemu:///system");
    return env.remote.run_ok(
        node, {DomainCommands(domain.ensure("name").text).dump_xml(parameters["hypervisor"]), {}});
}

} // namespace

std::map<std::string, site::Values> parameters_by_resource(const site::Xml& cib,
                                                           std::string_view agent) {
    std::map<std::string, site::Values> found;
    collect_agent_parameters(cib, agent, found);
    return found;
}

grant::Targets grant_targets_in(const site::Topology& topology) {
    grant::Targets targets;
    for (const site::Lun& lun : topology.luns) {
        if (lun.has_grants()) {
            targets.emplace(lun.target.iqn, static_cast<std::uint16_t>(lun.target.grant_port));
        }
    }
    return targets;
}

void set_grant_hosts(grant::Endpoint& endpoint, const std::vector<std::string>& addresses) {
    endpoint.host = addresses.front();
    endpoint.other_hosts.assign(addresses.begin() + 1, addresses.end());
}

Result<std::vector<GrantingTarget>> granting_targets(Environment& env, const Live& live,
                                                     const std::string& lun) {
    std::vector<GrantingTarget> targets;
    for (auto& [id, parameters] : parameters_by_resource(live.cib, "iscsi-target")) {
        const bool named =
            lun.empty() || lun == id || site::target_id(lun) == id || lun == parameters["iqn"];
        if (!named || parameters["grant_lun"].empty() || parameters["alua_role"] == "standby") {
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
        add_alua_portals(targets.back(), parameters);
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
    const std::string node = TRY(node_of_instance(live, resource));
    if (node.empty()) {
        return std::nullopt;
    }
    const std::string xml = TRY(live_xml_on(env, node, parameters));
    const auto holdings = TRY(grant::holdings_of(xml, {{target.iqn, target.port}}));
    for (const grant::Holding& holding : holdings) {
        if (holding.endpoint.iqn == target.iqn) {
            return holding;
        }
    }
    return std::nullopt;
}

Result<std::optional<deploy::Step>> multipath_registration(Environment& env, const Live& live,
                                                           const std::string& resource,
                                                           site::Values parameters,
                                                           const GrantingTarget& target) {
    const std::string node = TRY(node_of_instance(live, resource));
    if (node.empty() || target.multipath_ids.empty()) {
        return std::nullopt;
    }
    const std::string xml = TRY(live_xml_on(env, node, parameters));
    if (std::ranges::none_of(target.multipath_ids, [&](const std::string& id) {
            return xml.find(id) != std::string::npos;
        })) {
        return std::nullopt;
    }
    site::Xml domain = TRY(cluster::parse_xml(xml));
    const auto helper = [&](const char* verb) {
        return deploy::Program{
            {multipath_helper, verb, domain.ensure("name").text}, {}, 2 * grant_change_timeout};
    };
    if (trim(TRY(env.remote.run(node, helper("standing"))).out) == "held") {
        return std::nullopt;
    }
    return deploy::Step{
        node,
        fmt::format("register the multipath devices of {} with {}", resource, target.resource),
        helper("adopt")};
}

} // namespace twinsite::operations
