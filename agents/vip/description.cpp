#include "agents/vip/settings.hpp"

namespace twinsite::vip {

namespace {

using ocf::Parameter;
using ocf::Type;

std::vector<Parameter> where_it_lives() {
    return {{.name = "ip",
             .shortdesc = "IP addresses",
             .longdesc = "The IPv4 or IPv6 address. Multiple addresses, separated by spaces or "
                         "commas, start, stop and fail together. Each may include a prefix length: "
                         "\"192.0.2.5/24 2001:db8::5/64\".",
             .required = true,
             .unique_group = "address",
             .identity = true},
            {.name = "cidr_netmask",
             .shortdesc = "Prefix length",
             .longdesc =
                 "Prefix length (24) or netmask (255.255.255.0) for addresses that do not include "
                 "one. If both address families are used, it applies to IPv4 only. The default is "
                 "the prefix length of the connected route that contains the address."},
            {.name = "nic",
             .shortdesc = "Network interface",
             .longdesc =
                 "Name or alternative name of the interface. The default is the interface of the "
                 "most specific connected route (main table, no gateway) that contains the first "
                 "address. Ties are broken by the lowest metric, then the lowest interface index. "
                 "Ports of a bridge or bond are rejected; use the bridge or bond itself."},
            {.name = "broadcast",
             .shortdesc = "Broadcast address",
             .longdesc = "IPv4 broadcast address. Use + (the default) to set all host bits, - to "
                         "clear them, or none for no broadcast address."},
            {.name = "iflabel",
             .shortdesc = "Interface label",
             .longdesc = "Label of the IPv4 address, appended to the interface name after a colon. "
                         "The result must not exceed 15 characters."},
            {.name = "preferred_lft",
             .shortdesc = "Preferred lifetime",
             .longdesc =
                 "Number of seconds for which the address is preferred as a source address, or "
                 "forever. With 0, it is used only if the node has no other address (RFC 4862, "
                 "5.5.4). The default is forever for IPv4 and 0 for IPv6, where the node's own "
                 "connections would otherwise use the floating address and break when it moves."},
            {.name = "noprefixroute",
             .type = Type::boolean,
             .shortdesc = "Do not add a prefix route",
             .longdesc = "Do not let the kernel add the route to the address's network.",
             .default_value = "false"},
            {.name = "network_namespace",
             .shortdesc = "Network namespace",
             .longdesc = "Name of an existing network namespace (ip-netns(8)) to work in."},
            {.name = "unique_clone_address",
             .type = Type::boolean,
             .shortdesc = "One address per clone instance",
             .longdesc = "Add the clone's number to the last byte of the address.",
             .default_value = "false"}};
}

std::vector<Parameter> how_it_is_claimed() {
    return {
        {.name = "arp_probe_count",
         .type = Type::integer,
         .shortdesc = "Number of duplicate address probes",
         .longdesc = "Number of probes sent to detect another host using the address before it is "
                     "added (RFC 5227, RFC 4862). 0 disables duplicate address detection.",
         .default_value = "3",
         .reloadable = true,
         .low = 0,
         .high = 20},
        {.name = "arp_probe_interval",
         .type = Type::integer,
         .shortdesc = "Probe interval in ms",
         .longdesc = "Time to wait for a reply after each probe, in milliseconds.",
         .default_value = "100",
         .reloadable = true,
         .low = 10,
         .high = 2000},
        {.name = "nodad",
         .type = Type::boolean,
         .shortdesc = "Skip IPv6 duplicate address detection",
         .longdesc = "Add IPv6 addresses without checking whether another host uses them.",
         .default_value = "false"},
        {.name = "arp_count",
         .type = Type::integer,
         .shortdesc = "Number of announcements at start",
         .longdesc =
             "Number of announcements (gratuitous ARP request and reply, or unsolicited neighbour "
             "advertisement) sent after the address is added, so that neighbours update their "
             "caches. The first is sent immediately and the rest in the background.",
         .default_value = "5",
         .reloadable = true,
         .low = 1,
         .high = 100},
        {.name = "arp_interval",
         .type = Type::integer,
         .shortdesc = "Initial announcement interval in ms",
         .longdesc = "Time between the first two announcements, in milliseconds. The interval "
                     "doubles after each announcement.",
         .default_value = "200",
         .reloadable = true,
         .low = 1,
         .high = 60000},
        {.name = "arp_bg",
         .type = Type::boolean,
         .shortdesc = "Send announcements in the background",
         .longdesc = "If true, start returns after the first announcement and the rest are sent in "
                     "the background. If false, start returns after the last one.",
         .default_value = "true",
         .reloadable = true},
        {.name = "arp_count_refresh",
         .type = Type::integer,
         .shortdesc = "Number of announcements per monitor",
         .longdesc = "Number of announcements sent by each monitor operation.",
         .default_value = "0",
         .reloadable = true,
         .low = 0,
         .high = 10}};
}

std::vector<Parameter> how_it_is_watched() {
    return {
        {.name = "check_link_status",
         .type = Type::boolean,
         .shortdesc = "Fail if the link is down",
         .longdesc = "Start and monitor fail when the interface is down, has no carrier, or is not "
                     "operational.",
         .default_value = "true",
         .reloadable = true},
        {.name = "check_peer",
         .shortdesc = "Neighbours to check",
         .longdesc = "Addresses on the same segment, at least one of which must respond to a "
                     "monitor with OCF_CHECK_LEVEL 10. If unset, the default gateway is checked if "
                     "it is on this interface, and otherwise any neighbour.",
         .reloadable = true},
        {.name = "conflict_watch",
         .type = Type::boolean,
         .shortdesc = "Watch for address conflicts",
         .longdesc = "Run a small background process that detects other hosts using the address, "
                     "defends it at most once every ten seconds, and reports conflicts to the next "
                     "monitor. After being frozen, for example on a hung node, the process probes "
                     "the network and releases the address if another host has taken it over.",
         .default_value = "true",
         .reloadable = true},
        {.name = "on_conflict",
         .type = Type::select,
         .shortdesc = "How the monitor reports an address conflict",
         .longdesc = "degraded: the monitor succeeds and the cluster shows a warning; fail: the "
                     "monitor fails and the cluster recovers the resource.",
         .default_value = "degraded",
         .reloadable = true,
         .options = {"degraded", "fail"}}};
}

std::vector<Parameter> what_comes_along() {
    return {
        {.name = "routes",
         .shortdesc = "Routes to add and remove with the address",
         .longdesc = "Comma-separated list of routes, each as DESTINATION[/PREFIX] [via GATEWAY] "
                     "[metric N] [table N], for example \"default via 192.0.2.254 table 100\". "
                     "They use the floating address as their source."},
        {.name = "rule_table",
         .type = Type::integer,
         .shortdesc = "Routing table for traffic from the address",
         .longdesc = "Adds the rule \"from ADDRESS lookup TABLE\".",
         .low = 1,
         .high = 4294967295},
        {.name = "rule_priority",
         .type = Type::integer,
         .shortdesc = "Routing rule priority",
         .longdesc = "Priority of the rule added for rule_table. With 0, the kernel chooses it.",
         .default_value = "0",
         .low = 0,
         .high = 32765},
        {.name = "service_port",
         .type = Type::integer,
         .shortdesc = "TCP port of a service that starts after the address",
         .longdesc = "After a move, announce the address once a service listens on this port, and "
                     "forward the connection requests that the previous node has received. 0 "
                     "disables both.",
         .default_value = "0",
         .reloadable = true,
         .low = 0,
         .high = 65535},
        {.name = "reset_connections",
         .type = Type::boolean,
         .shortdesc = "Reset TCP connections on stop",
         .longdesc = "Reset the address's established TCP connections when it is stopped, so that "
                     "clients reconnect at once instead of waiting for a timeout.",
         .default_value = "false",
         .reloadable = true},
        {.name = "lvs_support",
         .type = Type::boolean,
         .shortdesc = "LVS direct routing: keep the address on lo when stopped",
         .longdesc = "A director that is also a real server keeps the address on its loopback "
                     "interface (as /32, or /128 for IPv6) while another node is active. Start "
                     "removes it from the loopback interface, and stop restores it.",
         .default_value = "false"},
        {.name = "lvs_ipv6_addrlabel",
         .type = Type::boolean,
         .shortdesc = "LVS direct routing: add an IPv6 address label",
         .longdesc = "Add a label for the IPv6 addresses to the kernel's policy table (RFC 6724) "
                     "while the resource is running, so that they are not selected as the source "
                     "of traffic to other networks.",
         .default_value = "false"},
        {.name = "lvs_ipv6_addrlabel_value",
         .type = Type::integer,
         .shortdesc = "IPv6 address label value",
         .longdesc = "The label used by lvs_ipv6_addrlabel.",
         .default_value = "99",
         .low = 0,
         .high = 4294967294}};
}

std::vector<Parameter> parameters() {
    std::vector<Parameter> all = where_it_lives();
    for (const auto& more : {how_it_is_claimed(), how_it_is_watched(), what_comes_along()}) {
        all.insert(all.end(), more.begin(), more.end());
    }
    return all;
}

} // namespace

const ocf::Description& description() {
    static const ocf::Description it{
        .name = "vip",
        .shortdesc = "Floating IPv4 or IPv6 address",
        .longdesc = "Manages a floating IP address through netlink. The agent refuses to start if "
                    "another host on the segment is using the address. After adding it, the agent "
                    "announces it so that neighbours switch to the new node immediately. "
                    "Parameters that have an equivalent in IPaddr2 use the same name.",
        .parameters = parameters(),
        .actions = {{.name = "start", .timeout = 20},
                    {.name = "stop", .timeout = 20},
                    {.name = "monitor", .timeout = 20, .interval = 10},
                    {.name = "monitor", .timeout = 20, .interval = 60, .depth = 10},
                    {.name = "reload-agent", .timeout = 20},
                    {.name = "validate-all", .timeout = 20}}};
    return it;
}

} // namespace twinsite::vip
