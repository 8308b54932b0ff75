#include "agents/nfs/server.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/network/network.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <net/if.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>

namespace twinsite::nfs {

namespace {

/// Of both ends of the link to the host, which therefore needs no neighbor discovery.
constexpr const char* host_link_mac = "02:74:73:6e:66:73";

/// An interface name has at most 15 characters.
std::string host_link_name(const std::string& name) {
    return fmt::format("tsnfs{:.8}", scsi::derived_serial(name, 0));
}

struct Uplink {
    std::string nic;
    std::string host_address;
};

Result<Uplink> find_uplink(const Server& server, const Host& host) {
    std::vector<std::string> argv{"ip", "route", "get", server.ip};
    if (!server.nic.empty()) {
        argv.insert(argv.end(), {"oif", server.nic});
    }
    const auto words = split(TRY(host.output_of(argv)));
    const auto after = [&](std::string_view key) {
        const auto at = std::ranges::find(words, key);
        return words.end() - at < 2 ? std::string() : at[1];
    };
    if (!after("local").empty()) {
        return fail(ErrorKind::conflict, server.ip + " is an address of this host");
    }
    if (!after("via").empty() || after("dev").empty() || after("src").empty()) {
        return fail(ErrorKind::unreachable,
                    "this host has no address in the subnet of " + server.ip);
    }
    return Uplink{after("dev"), after("src")};
}

/// Brings INTERFACES up, and routes PEER through the last one.
Status connect_to(const network::IpAddress& peer, const std::vector<std::string>& interfaces,
                  const std::optional<network::IpAddress>& source = {}) {
    const auto kernel = TRY(network::open_network(runtime_root));
    unsigned index = 0;
    for (const std::string& name : interfaces) {
        index = TRY(kernel->interface_named(name)).index;
        TRY(kernel->bring_up(index));
    }
    return kernel->add_route(
        {.destination = peer, .prefix = peer.bits(), .interface = index, .source = source});
}

Status remove_host_link(const std::string& name, const Host& host) {
    if (const std::string link = host_link_name(name); ::if_nametoindex(link.c_str()) != 0) {
        const Status deleted = host.run({"ip", "link", "delete", link});
        TRY(::if_nametoindex(link.c_str()) == 0 ? Status() : deleted);
    }
    return {};
}

} // namespace

Status create_network(const Server& server, const Host& host) {
    const Uplink uplink = TRY(find_uplink(server, host));
    const std::string space = datastore::network_namespace(server.name);
    const std::string link = host_link_name(server.name);
    const std::string nic = datastore::server_interface;
    TRY(host.run({"ip", "netns", "add", space}));
    TRY(host.run({"ip", "link", "add", "link", uplink.nic, "name", nic, "netns", space, "type",
                  "macvlan", "mode", "bridge"}));
    // A host cannot reach a macvlan on its own interface.
    TRY(host.run({"ip", "link", "add", link, "address", host_link_mac, "arp", "off", "type", "veth",
                  "peer", "name", "host0", "address", host_link_mac, "arp", "off", "netns",
                  space}));
    const auto server_ip = TRY(network::parse_ip_address(server.ip));
    const auto host_ip = TRY(network::parse_ip_address(uplink.host_address));
    TRY(in_server_namespaces(server, [&] { return connect_to(host_ip, {"lo", nic, "host0"}); }));
    return connect_to(server_ip, {link}, host_ip);
}

Status disconnect_network(const std::string& name, const Host& host) {
    TRY(remove_host_link(name, host));
    const std::string space = datastore::network_namespace(name);
    const std::string nic = datastore::server_interface;
    const std::string links = TRY(host.output_of({"ip", "-netns", space, "-brief", "link"}));
    return links.find(nic) == std::string::npos
               ? Status()
               : host.run({"ip", "-netns", space, "link", "delete", nic});
}

Status remove_network(const std::string& name, const Host& host) {
    // The kernel dismantles a namespace later, but the host's route has to go now.
    TRY(remove_host_link(name, host));
    const std::string space = datastore::network_namespace(name);
    return ::access(("/run/netns/" + space).c_str(), F_OK) == 0
               ? host.run({"ip", "netns", "delete", space})
               : Status();
}

Status in_server_namespaces(const Server& server, const std::function<Status()>& work) {
    const FileDescriptor own_network(::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC));
    const FileDescriptor own_name(::open("/proc/self/ns/uts", O_RDONLY | O_CLOEXEC));
    if (!own_network.valid() || !own_name.valid()) {
        return fail(error_from_errno(errno, "/proc/self/ns"));
    }
    const ScopeExit leave([&] {
        ::setns(own_network.get(), CLONE_NEWNET);
        ::setns(own_name.get(), CLONE_NEWUTS);
    });
    TRY(network::enter_network_namespace(datastore::network_namespace(server.name)));
    const std::string name = "twinsite-" + canonical_address(server.ip);
    if (::unshare(CLONE_NEWUTS) != 0 || ::sethostname(name.data(), name.size()) != 0) {
        return fail(error_from_errno(errno, "setting the name of the NFS server"));
    }
    return work();
}

Result<bool> has_address(const Server& server) {
    const auto wanted = TRY(network::parse_ip_address(server.ip));
    const auto kernel = TRY(network::open_network(runtime_root));
    const auto assigned = TRY(kernel->addresses(wanted.family()));
    return std::ranges::any_of(assigned, [&](const network::AssignedAddress& each) {
        return each.address == wanted && !each.tentative;
    });
}

} // namespace twinsite::nfs
