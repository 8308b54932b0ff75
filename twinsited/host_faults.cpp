#include "twinsited/host_faults.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>

namespace twinsite::daemon {

namespace {

/// Long enough for a restart of libvirtd.
constexpr Milliseconds libvirt_grace{15'000};
/// Two consecutive checks.
constexpr Milliseconds bridge_grace{1500};
constexpr Milliseconds link_grace{5000};
/// The hosts report their paths at different times while a LUN moves.
constexpr Milliseconds path_grace{30'000};
/// Those that twinsite manages should have been renewed a month earlier.
constexpr std::int64_t expiry_warning_s = 60L * 86400;

constexpr unsigned libvirt_tls_port = 16514;
constexpr unsigned libvirt_tcp_port = 16509;

std::string certificate_trouble(const deploy::CertificateExpiry& certificate, std::int64_t now) {
    const char* remedy = !certificate.managed       ? "install a new one"
                         : certificate.expires == 0 ? "run twinsite deploy --yes"
                                                    : "run twinsite certificate renew --yes";
    if (certificate.expires == 0) {
        return fmt::format("{} or its key is missing; {}", certificate.path, remedy);
    }
    return fmt::format("{} {} on {:%Y-%m-%d}; {}", certificate.path,
                       certificate.expires <= now ? "expired" : "expires",
                       fmt::gmtime(certificate.expires), remedy);
}

/// A LUN that is not in any local subnet is reached through a router, or through the storage
/// address.
void add_link_faults(const HostNeeds& needs, const HostFacts& facts,
                     const std::vector<HostFacts::Address>& own, std::vector<HostFault>& faults) {
    for (const auto& [lun, addresses] : needs.storage_addresses) {
        std::vector<HostFacts::Address> links;
        for (const HostFacts::Address& each : own) {
            if (std::ranges::any_of(addresses, [&](const network::IpAddress& address) {
                    return address.in_network(each.address, each.prefix);
                })) {
                links.push_back(each);
            }
        }
        if (links.empty() && facts.storage_address) {
            const auto link =
                std::ranges::find(own, *facts.storage_address, &HostFacts::Address::address);
            if (link == own.end()) {
                faults.push_back({fmt::format("the storage address {} is missing; bring up the "
                                              "storage interface",
                                              facts.storage_address->text()),
                                  link_grace});
                continue;
            }
            links.push_back(*link);
        }
        if (!links.empty() && std::ranges::count(links, "", &HostFacts::Address::fault) == 0) {
            faults.push_back({fmt::format("the storage interface {} {}; restore its link",
                                          links.front().interface, links.front().fault),
                              link_grace});
        }
    }
}

} // namespace

std::vector<HostFault> host_faults(const HostNeeds& needs, const HostFacts& facts) {
    std::vector<HostFault> faults;
    // First, because libvirtd does not start without them.
    for (const deploy::CertificateExpiry& each : facts.certificates) {
        if (each.expires <= facts.unix_time) {
            faults.push_back({certificate_trouble(each, facts.unix_time)});
        }
    }
    for (const std::string& uri : facts.silent_libvirts) {
        faults.push_back(
            {fmt::format("libvirt ({}) does not respond; see systemctl status libvirtd virtqemud",
                         uri),
             libvirt_grace});
    }
    for (const std::string& transport : needs.transports) {
        const unsigned port = transport == "tls" ? libvirt_tls_port : libvirt_tcp_port;
        if (facts.listening_ports && !facts.listening_ports->contains(port)) {
            faults.push_back({fmt::format("the migration port {0} is closed; see systemctl status "
                                          "libvirtd-{1}.socket virtproxyd-{1}.socket",
                                          port, transport),
                              libvirt_grace});
        }
    }
    for (const auto& [bridge, vm] : needs.bridges) {
        if (facts.missing_bridges.contains(bridge)) {
            faults.push_back(
                {fmt::format("the bridge {}, which {} needs, is missing; create it", bridge, vm),
                 bridge_grace});
        }
    }
    for (const std::string& bridge : facts.lost_uplinks) {
        faults.push_back(
            {fmt::format("the bridge {} has no working uplink; restore its link", bridge),
             uplink_grace});
    }
    if (facts.addresses) {
        add_link_faults(needs, facts, *facts.addresses, faults);
    }
    for (const std::string& lun : facts.unreached_luns) {
        faults.push_back({fmt::format("{} is reachable only from other hosts; check the storage "
                                      "network of this host",
                                      lun),
                          path_grace});
    }
    return faults;
}

std::string expiry_warning(const std::vector<deploy::CertificateExpiry>& certificates,
                           std::int64_t unix_time) {
    const auto first =
        std::ranges::min_element(certificates, {}, &deploy::CertificateExpiry::expires);
    return first != certificates.end() && first->expires > unix_time &&
                   first->expires < unix_time + expiry_warning_s
               ? certificate_trouble(*first, unix_time)
               : "";
}

bool lacks_paths(const attrd::Values& path_states, const std::string& node) {
    const auto has_path = [](const auto& host) {
        return host.second.find("=up") != std::string::npos &&
               host.second.find("multipathd=down") == std::string::npos;
    };
    const auto own = path_states.find(node);
    return own != path_states.end() && !has_path(*own) &&
           std::ranges::any_of(path_states, has_path);
}

} // namespace twinsite::daemon
