#include "cli/setup/init.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

namespace twinsite::cli {

namespace {

enum class Reply { required, optional };

Result<std::string> prompt_line(const std::string& question, Reply reply = Reply::required) {
    std::string line;
    do {
        fmt::print(stderr, "{}: ", question);
        if (!std::getline(std::cin, line)) {
            fmt::print(stderr, "\n");
            return fail(ErrorKind::invalid_config, "the input ended; nothing was written");
        }
    } while (reply == Reply::required && trim(line).empty());
    return std::string(trim(line));
}

bool has_assignment(const std::vector<std::string>& given, const std::string& key) {
    return std::ranges::any_of(
        given, [&](const std::string& each) { return each.starts_with(key + "="); });
}

Status prompt_assignment(std::vector<std::string>& given, const std::string& key,
                         const std::string& question, Reply reply = Reply::required) {
    if (!has_assignment(given, key)) {
        if (const std::string value = TRY(prompt_line(question, reply)); !value.empty()) {
            given.push_back(key + "=" + value);
        }
    }
    return {};
}

Status prompt_fence_devices(deploy::InitRequest& request, const site::Topology& hosts) {
    std::set<std::string> asked;
    for (const site::Node& node : hosts.nodes) {
        if (has_assignment(request.bmcs, node.name)) {
            continue;
        }
        if (asked.insert(node.site).second) {
            TRY(prompt_assignment(
                request.pdus, node.site,
                fmt::format("Address of the PDU in {} (empty to use BMCs)", node.site),
                Reply::optional));
        }
        if (has_assignment(request.pdus, node.site)) {
            TRY(prompt_assignment(
                request.outlets, node.name,
                fmt::format("All outlets that feed {}, separated by commas", node.name)));
        } else {
            TRY(prompt_assignment(request.bmcs, node.name, "Address of the BMC of " + node.name));
        }
    }
    return {};
}

Status prompt_credentials(deploy::InitRequest& request) {
    const bool pdus = !request.pdus.empty();
    const bool bmcs = !request.bmcs.empty();
    if (request.snmp.user.empty() &&
        ((pdus && request.snmp.version == "3") || (bmcs && request.bmc.user.empty()))) {
        request.snmp.user = TRY(prompt_line("User name on the fence devices"));
    }
    if (request.snmp.secret_file.empty() && (pdus || request.bmc.secret_file.empty())) {
        request.snmp.secret_file =
            TRY(prompt_line("Path of the file that contains their password"));
    }
    return {};
}

} // namespace

Result<deploy::InitRequest> prompt_for_missing(deploy::InitRequest request) {
    while (request.sites.size() < 2) {
        const std::string site = TRY(prompt_line(
            fmt::format("Name of the {} site", request.sites.empty() ? "first" : "second")));
        TRY(prompt_assignment(request.sites, site,
                              fmt::format("Hosts in {}, separated by commas", site)));
    }
    const site::Topology hosts = TRY(deploy::requested_hosts(request));
    TRY(prompt_fence_devices(request, hosts));
    TRY(prompt_credentials(request));
    for (const std::string& site : hosts.sites) {
        TRY(prompt_assignment(request.lun_ips, site,
                              "Unused IP address in the storage network for the LUN of " + site));
    }
    return request;
}

} // namespace twinsite::cli
