#include "agents/vip/settings.hpp"

#include <twinsite/base/service_addresses.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/value_rules.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::vip {

namespace {

using network::Family;
using network::IpAddress;

Error named(std::string_view parameter, const Error& error) {
    return error.in(fmt::format("parameter {}", parameter));
}

/// "ADDRESS" or "ADDRESS/PREFIX".
Result<WantedAddress> parse_wanted(std::string_view word) {
    const auto slash = word.find('/');
    auto address = TRY(network::parse_ip_address(word.substr(0, slash)));
    TRY(value_rules::unicast_address(address.text()));
    WantedAddress wanted{.address = address, .prefix = {}};
    if (slash != std::string_view::npos) {
        auto prefix = TRY(network::parse_prefix_length(word.substr(slash + 1), address.family()));
        wanted.prefix = prefix;
    }
    return wanted;
}

/// cidr_netmask is for the addresses that bring no prefix; of two families, for IPv4.
Status take_netmask(std::vector<WantedAddress>& addresses, std::string_view netmask) {
    if (netmask.empty()) {
        return {};
    }
    const bool both = std::any_of(addresses.begin(), addresses.end(), [&](const auto& wanted) {
        return wanted.address.family() != addresses.front().address.family();
    });
    for (WantedAddress& wanted : addresses) {
        if (wanted.prefix || (both && wanted.address.family() == Family::ipv6)) {
            continue;
        }
        const auto prefix = network::parse_prefix_length(netmask, wanted.address.family());
        if (!prefix) {
            return fail(named("cidr_netmask", prefix.error()));
        }
        wanted.prefix = *prefix;
    }
    return {};
}

Status add_clone_number(std::vector<WantedAddress>& addresses, const ocf::Request& request) {
    if (!request.values.boolean("unique_clone_address")) {
        return {};
    }
    const auto number = parse_integer(request.meta("clone"), 0, 255).value_or(0);
    for (WantedAddress& wanted : addresses) {
        auto moved = wanted.address.plus(static_cast<unsigned>(number));
        if (!moved) {
            return fail(named("unique_clone_address", moved.error()));
        }
        wanted.address = *moved;
    }
    return {};
}

Status in_parameter(std::string_view parameter, const Status& rule) {
    return rule ? rule : fail(named(parameter, rule.error()));
}

Status take_nic_and_label(Settings& settings, const ocf::Request& request) {
    const std::string& nic = request.values.text("nic");
    settings.nic = nic_name(request);
    settings.label = request.values.text("iflabel");
    if (settings.nic.size() != nic.size()) {
        settings.label = nic.substr(settings.nic.size() + 1);
    }
    TRY(in_parameter("nic", value_rules::network_name(settings.nic)));
    return in_parameter("iflabel", value_rules::address_label(settings.nic, settings.label));
}

Status take_broadcast(Settings& settings, const std::string& text) {
    if (text.empty() || text == "+") {
        settings.broadcast = Broadcast::all_ones;
    } else if (text == "-") {
        settings.broadcast = Broadcast::all_zeros;
    } else if (text == "none") {
        settings.broadcast = Broadcast::none;
    } else {
        const auto address = network::parse_ip_address(text);
        if (!address) {
            return fail(named("broadcast", address.error()));
        }
        if (address->family() != Family::ipv4) {
            return fail(ErrorKind::invalid_config,
                        "parameter broadcast: IPv6 has no broadcast addresses");
        }
        settings.broadcast = Broadcast::given;
        settings.broadcast_address = *address;
    }
    return {};
}

Status take_lifetime(Settings& settings, const std::string& text) {
    if (text.empty()) {
        return {};
    }
    if (text == "forever") {
        settings.preferred_lifetime = network::lifetime_forever;
        return {};
    }
    const auto seconds = parse_integer(text, 0, network::lifetime_forever - 1);
    if (!seconds) {
        return fail(named("preferred_lft", seconds.error()));
    }
    settings.preferred_lifetime = static_cast<std::uint32_t>(*seconds);
    return {};
}

/// The routes' sources are the addresses, so there must be one of the same family.
Status take_routes(Settings& settings, const ocf::Values& values) {
    auto routes = parse_routes(values.text("routes"));
    if (!routes) {
        return fail(named("routes", routes.error()));
    }
    for (const WantedRoute& route : *routes) {
        const bool served = std::any_of(
            settings.addresses.begin(), settings.addresses.end(), [&](const auto& wanted) {
                return wanted.address.family() == route.destination.family();
            });
        if (!served) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("parameter routes: ip has no address in the same family as {}",
                                    route.destination.text()));
        }
    }
    settings.routes = std::move(*routes);
    if (values.is_set("rule_table")) {
        settings.rule_table = static_cast<std::uint32_t>(values.integer("rule_table"));
        settings.rule_priority = static_cast<std::uint32_t>(values.integer("rule_priority"));
    }
    return {};
}

Status take_peers(Settings& settings, const std::string& text) {
    for (const std::string& word : split(text, " \t\r\n,")) {
        const auto peer = network::parse_ip_address(word);
        if (!peer) {
            return fail(named("check_peer", peer.error()));
        }
        settings.peers.push_back(*peer);
    }
    return {};
}

Status check_link_local(const Settings& settings) {
    for (const WantedAddress& wanted : settings.addresses) {
        if (wanted.address.family() == Family::ipv6 && wanted.address.is_link_local() &&
            settings.nic.empty()) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("{} is a link-local address: parameter nic is required",
                                    wanted.address.text()));
        }
    }
    return {};
}

bool has_family(const Settings& settings, Family family) {
    return std::any_of(settings.addresses.begin(), settings.addresses.end(),
                       [family](const auto& wanted) { return wanted.address.family() == family; });
}

Status take_lvs(Settings& settings, const ocf::Values& values) {
    settings.lvs = values.boolean("lvs_support");
    if (values.boolean("lvs_ipv6_addrlabel")) {
        if (!has_family(settings, Family::ipv6)) {
            return fail(ErrorKind::invalid_config,
                        "parameter lvs_ipv6_addrlabel: ip has no IPv6 address");
        }
        settings.address_label =
            static_cast<std::uint32_t>(values.integer("lvs_ipv6_addrlabel_value"));
    }
    return {};
}

using network::IpAddress;

/// RT_TABLE_LOCAL of linux/rtnetlink.h is the kernel's own.
constexpr std::int64_t local_table = 255;

Status take_destination(WantedRoute& route, const std::string& word) {
    const auto slash = word.find('/');
    const auto address = TRY(network::parse_ip_address(word.substr(0, slash)));
    route.destination = address;
    route.prefix = address.bits();
    if (slash != std::string::npos) {
        const auto prefix = TRY(network::parse_prefix_length(
            std::string_view(word).substr(slash + 1), address.family()));
        route.prefix = prefix;
    }
    if (route.destination.with_host_bits(route.prefix, false) != route.destination) {
        return fail(ErrorKind::invalid_config, fmt::format("{} has host bits set", word));
    }
    return {};
}

Status take_option(WantedRoute& route, const std::string& name, const std::string& value) {
    if (name == "via") {
        const auto gateway = TRY(network::parse_ip_address(value));
        route.gateway = gateway;
        return {};
    }
    if (name != "metric" && name != "table") {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not one of via, metric, table", printable(name)));
    }
    const auto number = parse_integer(value, name == "table" ? 1 : 0, UINT32_MAX);
    if (!number) {
        return fail(number.error().in(name));
    }
    if (name == "table" && *number == local_table) {
        return fail(ErrorKind::invalid_config, "table 255 is reserved for the kernel");
    }
    (name == "table" ? route.table : route.metric) = static_cast<std::uint32_t>(*number);
    return {};
}

Result<WantedRoute> parse_route(const std::vector<std::string>& words) {
    WantedRoute route;
    const bool everywhere = words.front() == "default";
    if (!everywhere) {
        TRY(take_destination(route, words.front()));
    }
    if (words.size() % 2 == 0) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" has no value", printable(words.back())));
    }
    for (std::size_t i = 1; i < words.size(); i += 2) {
        TRY(take_option(route, words[i], words[i + 1]));
    }
    if (everywhere) {
        if (!route.gateway) {
            return fail(ErrorKind::invalid_config, "default needs \"via GATEWAY\"");
        }
        const std::array<std::uint8_t, 16> zero{};
        route.destination = IpAddress(route.gateway->family(), zero.data());
    }
    if (route.gateway && route.gateway->family() != route.destination.family()) {
        return fail(ErrorKind::invalid_config,
                    "destination and gateway have different address families");
    }
    return route;
}

} // namespace

std::string nic_name(const ocf::Request& request) {
    const std::string& nic = request.values.text("nic");
    return nic.substr(0, nic.find(':'));
}

Result<std::vector<WantedAddress>> read_addresses(const ocf::Request& request) {
    std::vector<WantedAddress> addresses;
    for (const std::string& word : split(request.values.text("ip"), " \t\r\n,")) {
        auto wanted = parse_wanted(word);
        if (!wanted) {
            return fail(named("ip", wanted.error()));
        }
        const bool twice = std::any_of(addresses.begin(), addresses.end(), [&](const auto& other) {
            return other.address == wanted->address;
        });
        if (twice) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("parameter ip: {} is listed twice", wanted->address.text()));
        }
        addresses.push_back(*wanted);
    }
    if (addresses.empty()) {
        return fail(ErrorKind::invalid_config, "parameter ip is required and not set");
    }
    TRY(add_clone_number(addresses, request));
    TRY(take_netmask(addresses, trim(request.values.text("cidr_netmask"))));
    return addresses;
}

std::uint16_t read_service_port(const ocf::Request& request) {
    return static_cast<std::uint16_t>(request.values.integer("service_port"));
}

Result<Settings> read_settings(const ocf::Request& request) {
    const ocf::Values& values = request.values;
    Settings settings;
    auto addresses = TRY(read_addresses(request));
    settings.addresses = std::move(addresses);
    for (const Status& taken :
         {take_nic_and_label(settings, request), take_broadcast(settings, values.text("broadcast")),
          take_lifetime(settings, values.text("preferred_lft")), check_link_local(settings),
          take_routes(settings, values), take_lvs(settings, values),
          take_peers(settings, values.text("check_peer")),
          in_parameter("network_namespace",
                       value_rules::network_name(values.text("network_namespace"), 255))}) {
        if (!taken) {
            return fail(taken.error());
        }
    }
    settings.no_prefix_route = values.boolean("noprefixroute");
    settings.no_dad = values.boolean("nodad");
    settings.probe.count = static_cast<unsigned>(values.integer("arp_probe_count"));
    settings.probe.interval = Milliseconds(values.integer("arp_probe_interval"));
    settings.announcements = static_cast<unsigned>(values.integer("arp_count"));
    settings.announcement_interval = Milliseconds(values.integer("arp_interval"));
    settings.refresh_announcements = static_cast<unsigned>(values.integer("arp_count_refresh"));
    settings.announce_in_background = values.boolean("arp_bg");
    settings.watch = values.boolean("conflict_watch");
    settings.conflict_fails = values.text("on_conflict") == "fail";
    settings.reset_connections = values.boolean("reset_connections");
    settings.service_port = read_service_port(request);
    settings.check_link = values.boolean("check_link_status");
    settings.network_namespace = values.text("network_namespace");
    return settings;
}

// The parameter "routes", in the words of ip-route(8).

Result<std::vector<WantedRoute>> parse_routes(std::string_view text) {
    std::vector<WantedRoute> routes;
    for (const std::string& part : split(text, ",;\n")) {
        const auto words = split(part);
        if (words.empty()) {
            continue;
        }
        auto route = TRY(parse_route(words));
        routes.push_back(route);
    }
    return routes;
}

std::string fatal_link_fault(const Settings& settings, const network::Interface& interface) {
    const std::string fault = settings.check_link ? network::link_fault(interface) : "";
    const auto is_watched = [](const WantedAddress& each) {
        return service_addresses::is_watched(each.address.text());
    };
    return !fault.empty() && interface.up && std::ranges::any_of(settings.addresses, is_watched)
               ? ""
               : fault;
}

} // namespace twinsite::vip
