#include "lab/scenario/site_plan.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::lab {

namespace {

using Json = nlohmann::ordered_json;

bool has_role(const Json& node, const char* role) {
    const auto& roles = node.at("roles");
    return std::find(roles.begin(), roles.end(), role) != roles.end();
}

unsigned minor_of(const std::string& device) {
    const auto digits = device.find_last_not_of("0123456789") + 1;
    return static_cast<unsigned>(
        parse_integer(std::string_view(device).substr(digits), 0, 1048575).value_or(0));
}

SitePlan plan_from(const Json& topology) {
    SitePlan plan;
    for (const auto& [name, node] : topology.at("nodes").items()) {
        plan.node_names.push_back(name);
        plan.nodes[name] = {node.at("site"), has_role(node, "storage"), has_role(node, "compute"),
                            node.value("remote", false)};
    }
    for (const auto& [name, lun] : topology.at("luns").items()) {
        SitePlan::Lun entry{lun.at("home"), {}, {}, false};
        const Json volumes = lun.value("volumes", Json{{name, lun.at("mirror")}});
        for (const auto& [volume, said] : volumes.items()) {
            entry.minors.push_back(minor_of(said.at("device")));
        }
        for (const auto& [node, disk] : volumes.front().at("nodes").items()) {
            entry.replicas.push_back(node);
        }
        entry.converged = !lun.contains("target");
        entry.multipath = !entry.converged && lun.at("target").contains("portals");
        plan.luns[name] = std::move(entry);
    }
    std::map<std::string, unsigned> guests_on;
    for (const auto& [name, guest] : topology.at("vms").items()) {
        std::string disk = guest.at("luns").at(0);
        const std::string lun = disk.substr(0, disk.find('/'));
        std::replace(disk.begin(), disk.end(), '/', '-');
        plan.guests[name] = {guest.at("home"), lun, disk, guests_on[disk]++};
    }
    const Json pdus = topology.value("pdus", Json::object());
    for (const auto& [name, pdu] : pdus.items()) {
        plan.pdus.push_back(name);
    }
    const Json& luns = topology.at("luns");
    plan.grants = std::all_of(luns.begin(), luns.end(), [](const Json& lun) {
        return lun.contains("target") && lun.at("target").contains("grant_volume");
    });
    plan.witness = topology.contains("witness");
    plan.arbitrated = plan.witness && topology.at("witness").contains("etcd");
    return plan;
}

} // namespace

std::string SitePlan::site_of(const std::string& node) const {
    const auto found = nodes.find(node);
    return found == nodes.end() ? std::string() : found->second.site;
}

std::vector<std::string> SitePlan::guest_names() const {
    std::vector<std::string> names;
    for (const auto& [name, guest] : guests) {
        names.push_back(name);
    }
    return names;
}

std::string SitePlan::home_replica(const std::string& lun) const {
    const Lun& entry = luns.at(lun);
    for (const std::string& node : entry.replicas) {
        if (site_of(node) == entry.home) {
            return node;
        }
    }
    return {};
}

Result<SitePlan> read_site_plan(const std::filesystem::path& topology) {
    const auto text = TRY(read_file(topology));
    try {
        return plan_from(Json::parse(text, nullptr, true, true));
    } catch (const Json::exception& broken) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{}: {}", topology.string(), broken.what()));
    }
}

} // namespace twinsite::lab
