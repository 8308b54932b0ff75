#include "lib/deploy/subnet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/first_topology.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace twinsite::deploy {

namespace {

using OptionValues = std::vector<std::string>;

template <typename... Arguments>
auto bad_option(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    return fail(ErrorKind::invalid_config,
                fmt::format(format, std::forward<Arguments>(arguments)...));
}

struct OptionSyntax {
    std::string_view option;
    std::string_view key;   ///< "SITE" or "HOST"
    std::string_view value; ///< ends in "..." if it is a list
};

Result<std::pair<std::string, OptionValues>> parse_assignment(const OptionSyntax& syntax,
                                                              std::string_view text) {
    const auto equals = text.find('=');
    OptionValues values;
    if (equals != std::string_view::npos) {
        for (const std::string& value : split(text.substr(equals + 1), ",")) {
            values.emplace_back(trim(value));
        }
    }
    if (equals == 0 || values.empty() || std::ranges::count(values, "") > 0) {
        return bad_option("{} expects {}={}, not \"{}\"", syntax.option, syntax.key, syntax.value,
                          printable(text));
    }
    return std::pair(std::string(trim(text.substr(0, equals))), std::move(values));
}

Result<std::map<std::string, OptionValues>> parse_assignments(const OptionSyntax& syntax,
                                                              const OptionValues& given,
                                                              const site::Topology& topology) {
    OptionValues known = topology.sites;
    if (syntax.key == "HOST") {
        known.clear();
        std::ranges::transform(topology.nodes, std::back_inserter(known), &site::Node::name);
    }
    std::map<std::string, OptionValues> all;
    for (const std::string& text : given) {
        const auto [key, values] = TRY(parse_assignment(syntax, text));
        if (std::ranges::count(known, key) == 0) {
            return bad_option("{}: {}", syntax.option, no_such(to_lower(syntax.key), key, known));
        }
        std::ranges::copy(values, std::back_inserter(all[key]));
        if (all[key].size() > 1 && !syntax.value.ends_with("...")) {
            return bad_option("{} has more than one value for {}", syntax.option, key);
        }
    }
    return all;
}

bool is_host_name(const std::string& name) {
    return !name.starts_with('-') && packed_ip(name).empty() &&
           std::ranges::all_of(name, [](unsigned char each) {
               return std::isalnum(each) != 0 || each == '-' || each == '.' || each == '_';
           });
}

Status add_requested_pdus(site::Topology& topology, const InitRequest& request) {
    auto addresses =
        TRY(parse_assignments({"--pdu", "SITE", "ADDRESS,..."}, request.pdus, topology));
    site::Snmp snmp = request.snmp;
    if (snmp.version != "3") {
        snmp.user = snmp.auth = snmp.priv = "";
    } else if (!addresses.empty() && snmp.user.empty()) {
        return bad_option("--fence-user is required: the SNMPv3 user of the PDUs");
    }
    if (!addresses.empty() && snmp.secret_file.empty()) {
        return bad_option(
            "--fence-secret-file is required: a file that contains the PDUs' password");
    }
    for (const std::string& site : topology.sites) {
        int number = 0;
        for (const std::string& address : addresses[site]) {
            const std::string suffix = ++number == 1 ? "" : fmt::format("-{}", number);
            topology.pdus.push_back(
                {.name = "pdu-" + site + suffix, .site = site, .address = address, .snmp = snmp});
        }
    }
    return {};
}

Result<site::Outlet> parse_outlet(const site::Topology& topology, const site::Node& node,
                                  const std::string& text) {
    const auto colon = text.rfind(':');
    if (colon != std::string::npos) {
        const auto pdu =
            std::ranges::find(topology.pdus, text.substr(0, colon), &site::Pdu::address);
        if (pdu == topology.pdus.end()) {
            return bad_option("--outlet: no --pdu has the address \"{}\"",
                              printable(text.substr(0, colon)));
        }
        return site::Outlet{pdu->name, text.substr(colon + 1)};
    }
    const auto count = std::ranges::count(topology.pdus, node.site, &site::Pdu::site);
    if (count == 0) {
        return bad_option("{} has outlets, but its site has no PDU: add --pdu {}=ADDRESS",
                          node.name, node.site);
    }
    if (count > 1) {
        return bad_option("{} has several PDUs: use --outlet {}=ADDRESS:OUTLET,...", node.site,
                          node.name);
    }
    return site::Outlet{std::ranges::find(topology.pdus, node.site, &site::Pdu::site)->name, text};
}

Status add_requested_power(site::Topology& topology, const InitRequest& request) {
    auto outlets =
        TRY(parse_assignments({"--outlet", "HOST", "OUTLET,..."}, request.outlets, topology));
    auto bmcs = TRY(parse_assignments({"--bmc", "HOST", "ADDRESS"}, request.bmcs, topology));
    site::Bmc bmc = request.bmc;
    bmc.user = bmc.user.empty() ? request.snmp.user : bmc.user;
    bmc.secret_file = bmc.secret_file.empty() ? request.snmp.secret_file : bmc.secret_file;
    if (!bmcs.empty() && (bmc.user.empty() || bmc.secret_file.empty())) {
        return bad_option("--bmc requires --bmc-user and --bmc-secret-file");
    }
    for (site::Node& node : topology.nodes) {
        for (const std::string& outlet : outlets[node.name]) {
            node.power.push_back(TRY(parse_outlet(topology, node, outlet)));
        }
        for (const std::string& address : bmcs[node.name]) {
            bmc.address = address;
            node.bmc = bmc;
        }
        if (node.cannot_be_fenced() && !request.fencing_optional) {
            return bad_option(
                "{0} has no fence device: add --outlet {0}=OUTLET,... or --bmc {0}=ADDRESS, or "
                "--witness HOST to rely on its watchdog",
                node.name);
        }
    }
    return {};
}

Status add_requested_luns(site::Topology& topology, const InitRequest& request) {
    auto ips = TRY(parse_assignments({"--lun-ip", "SITE", "IP,..."}, request.lun_ips, topology));
    if (!ips.empty() && !request.portal_networks.empty()) {
        return bad_option("--lun-ip and --portal-network are mutually exclusive");
    }
    for (const std::string& site : topology.sites) {
        if (!request.portal_networks.empty()) {
            ips[site] = {""};
        } else if (ips[site].empty()) {
            return bad_option(
                "--lun-ip {}=IP is required: an unused address in the storage network", site);
        }
        for (const std::string& ip : ips[site]) {
            if (!ip.empty() && packed_ip(ip).empty()) {
                return bad_option("--lun-ip: \"{}\" is not an IP address", printable(ip));
            }
            site::Lun& lun = topology.luns.emplace_back();
            lun.name = lun.home = site;
            lun.address.ip = ip;
            if (request.link_mbit > 0) { // 90%, in MiB per second
                lun.mirror.resync_mib =
                    std::clamp<std::int64_t>(request.link_mbit * 107 / 1000, 1, 100'000);
            }
        }
    }
    topology.migration.link_mbit = request.link_mbit;
    return {};
}

Status check_network_option(std::string_view option, const OptionValues& networks) {
    for (const std::string& network : networks) {
        if (!subnet_contains(network, network.substr(0, network.find('/')))) {
            return bad_option("{} expects a network like 192.0.2.0/24, not \"{}\"", option,
                              printable(network));
        }
    }
    return {};
}

} // namespace

Result<site::Topology> requested_hosts(const InitRequest& request) {
    site::Topology topology;
    topology.cluster = request.cluster;
    for (const std::string& text : request.sites) {
        const auto [site, hosts] = TRY(parse_assignment({"--site", "SITE", "HOST,..."}, text));
        if (std::ranges::count(topology.sites, site) == 0) {
            topology.sites.push_back(site);
        }
        for (const std::string& host : hosts) {
            if (!is_host_name(host)) {
                return bad_option(
                    "--site: \"{}\" is not a host name; use the name that \"uname -n\" prints",
                    printable(host));
            }
            if (topology.node(host) != nullptr) {
                return bad_option("--site: the host {} is listed twice", host);
            }
            site::Node& node = topology.nodes.emplace_back();
            node.name = host;
            node.site = site;
        }
    }
    if (topology.sites.size() != 2) {
        return bad_option("exactly two sites are required: use --site SITE=HOST,... for each");
    }
    return topology;
}

Result<site::Topology> requested_topology(const InitRequest& request) {
    site::Topology topology = TRY(requested_hosts(request));
    TRY(add_requested_pdus(topology, request));
    TRY(add_requested_power(topology, request));
    TRY(add_requested_luns(topology, request));
    auto pools = TRY(parse_assignments({"--pool", "HOST", "VG[/THIN]"}, request.pools, topology));
    for (site::Node& node : topology.nodes) {
        node.pool = join(pools[node.name], "");
    }
    TRY(check_network_option("--cluster-network", request.cluster_networks));
    for (const std::string& fabric : request.portal_networks) {
        TRY(check_network_option("--portal-network", split(fabric, ", ")));
    }
    return topology;
}

} // namespace twinsite::deploy
