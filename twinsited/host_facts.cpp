#include "twinsited/host_facts.hpp"

#include "twinsited/instance_survey.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/ids.hpp>

#include <algorithm>
#include <charconv>
#include <ctime>
#include <fstream>

namespace twinsite::daemon {

namespace {

/// The kernel lists the listening sockets first (proc_net_tcp.rst), so the rest is not read.
std::optional<std::set<unsigned>> read_listening_ports() {
    std::optional<std::set<unsigned>> ports;
    for (const char* path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
        std::ifstream table(path);
        std::string line;
        if (!std::getline(table, line)) {
            continue;
        }
        std::set<unsigned>& found = ports ? *ports : ports.emplace();
        while (std::getline(table, line)) {
            const auto fields = split(line);
            if (fields.size() < 4 || fields[3] != "0A") {
                break;
            }
            const std::string digits = fields[1].substr(fields[1].find(':') + 1);
            unsigned port = 0;
            std::from_chars(digits.data(), digits.data() + digits.size(), port, 16);
            found.insert(port);
        }
    }
    return ports;
}

Result<std::vector<HostFacts::Address>> read_own_addresses() {
    const auto kernel = TRY(network::open_network("/run/twinsite"));
    std::vector<HostFacts::Address> all;
    std::map<unsigned, network::Interface> interfaces;
    for (const network::Family family : {network::Family::ipv4, network::Family::ipv6}) {
        for (const network::AssignedAddress& each : TRY(kernel->addresses(family))) {
            if (each.address.is_link_local()) {
                continue; // each guest's tap device has one
            }
            if (!interfaces.contains(each.interface)) {
                interfaces[each.interface] = TRY(kernel->interface_at(each.interface));
            }
            const network::Interface& link = interfaces[each.interface];
            all.push_back({each.address, each.prefix, link.name, network::link_fault(link)});
        }
    }
    return all;
}

void add_topology_settings(const std::filesystem::path& file, HostConfiguration& host) {
    const auto loaded = config::load_topology(file);
    if (!loaded || !loaded->topology) {
        return;
    }
    host.delay = std::chrono::seconds(loaded->topology->policy.failback_delay);
    if (const site::Node* node = loaded->topology->node(host.node)) {
        if (const auto address = network::parse_ip_address(node->storage_address)) {
            host.storage_address = *address;
        }
    }
}

} // namespace

Result<HostConfiguration> read_host_configuration(const std::filesystem::path& topology,
                                                  process::CommandRunner& runner,
                                                  const Clock& clock) {
    const std::string cib =
        TRY(guard::query_live_or_saved(cibadmin::query("/cib/configuration"), runner, clock));
    bool hangs = false; // a file server must not cost one timeout for each VM
    const auto read = [&hangs](const std::string& file) -> Result<hypervisor::Definition> {
        if (hangs) {
            return fail(ErrorKind::timeout, file + " was not read");
        }
        const auto text = bounded_by_files<std::string>(file, [file] { return read_file(file); });
        hangs = !text && text.error().kind == ErrorKind::timeout;
        return text.and_then(hypervisor::parse_definition);
    };
    HostConfiguration host{cluster_node_name(runner, clock)};
    host.needs = TRY(parse_host_needs(cib, host.node, read));
    if (!host.needs.tls_services.empty()) {
        for (const deploy::TlsCredentials& each : deploy::read_tls_credentials("/")) {
            if (host.needs.tls_services.contains(each.service)) {
                host.certificates.push_back(deploy::first_expiry(each));
            }
        }
    }
    add_topology_settings(topology, host);
    return host;
}

HostFacts read_host_facts(const HostConfiguration& host) {
    HostFacts facts{.unix_time = std::time(nullptr),
                    .certificates = host.certificates,
                    .storage_address = host.storage_address};
    if (!host.needs.transports.empty()) {
        facts.listening_ports = read_listening_ports();
    }
    for (const auto& each : host.needs.bridges) {
        const auto path = std::filesystem::path("/sys/class/net") / each.first / "bridge";
        if (std::error_code unknown; !std::filesystem::exists(path, unknown) && !unknown) {
            facts.missing_bridges.insert(each.first);
        }
    }
    if (!host.needs.storage_addresses.empty() || host.storage_address) {
        // A dump fails if an address changes meanwhile.
        for (int attempt = 0; attempt < 2 && !facts.addresses; ++attempt) {
            if (auto addresses = read_own_addresses()) {
                facts.addresses = std::move(*addresses);
            }
        }
    }
    return facts;
}

std::set<std::string> read_unreached_luns(const HostConfiguration& host,
                                          process::CommandRunner& runner,
                                          const Deadline& deadline) {
    const auto values = [&](const std::string& name) {
        return attrd::values_of(name, runner, deadline).value_or(attrd::Values());
    };
    std::set<std::string> unreached;
    for (const std::string& lun : host.needs.multipath_luns) {
        if (lacks_paths(values(site::paths_attribute(lun)), host.node)) {
            unreached.insert(lun);
        }
    }
    for (const std::string& name : host.needs.datastores) {
        if (!values(datastore::mount_attribute(name)).contains(host.node)) {
            continue;
        }
        const auto reaching = values(datastore::reachable_attribute(name));
        if (!reaching.empty() && !reaching.contains(host.node)) {
            unreached.insert(name);
        }
    }
    return unreached;
}

std::string attribute_daemon_identity() {
    constexpr std::size_t flags = 3;
    constexpr std::size_t inode = 6;
    std::ifstream table("/proc/net/unix");
    for (std::string line; std::getline(table, line);) {
        if (line.find("attrd") == std::string::npos) {
            continue;
        }
        if (const auto fields = split(line); fields.size() > inode && fields[flags] == "00010000") {
            return fields[inode]; // of its listening socket
        }
    }
    return {};
}

} // namespace twinsite::daemon
