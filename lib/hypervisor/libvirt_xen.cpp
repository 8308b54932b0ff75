#include "lib/hypervisor/libvirt_xen.hpp"

#include "lib/hypervisor/libvirt_implementation.hpp"

#include <twinsite/process/command.hpp>

#include <netdb.h>

#include <array>

namespace twinsite::hypervisor {

namespace {

/// "" if HOST has none.
std::string ipv4_address_of(const std::string& host) {
    addrinfo hints{};
    hints.ai_family = AF_INET;
    addrinfo* first = nullptr;
    if (::getaddrinfo(host.c_str(), nullptr, &hints, &first) != 0) {
        return {};
    }
    const CHandle<addrinfo, ::freeaddrinfo> found(first);
    std::array<char, NI_MAXHOST> text{};
    return ::getnameinfo(first->ai_addr, first->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0,
                         NI_NUMERICHOST) == 0
               ? text.data()
               : "";
}

} // namespace

bool is_xen(virConnectPtr connection) {
    const char* type = virConnectGetType(connection);
    return type != nullptr && std::string_view(type) == "Xen";
}

Result<HostResources> xen_resources(virConnectPtr connection) {
    const DomainHandle dom0(virDomainLookupByID(connection, 0));
    virDomainInfo size{};
    virNodeInfo host{};
    if (!dom0 || virDomainGetInfo(dom0.get(), &size) != 0 ||
        virNodeGetInfo(connection, &host) != 0) {
        return fail(last_error("host memory"));
    }
    const std::uint64_t free_bytes = virNodeGetFreeMemory(connection);
    if (free_bytes == 0) {
        return fail(last_error("host memory"));
    }
    HostResources resources;
    resources.free_memory_kib = free_bytes / 1024 + (size.maxMem >= host.memory ? size.memory : 0);
    return resources;
}

Status detect_xen_transition(virDomainPtr domain, int reason, DomainView& view) {
    if (TRY(job_of(domain)) == Job::none) {
        return {};
    }
    if (reason == VIR_DOMAIN_SHUTOFF_SHUTDOWN) {
        view.state = DomainState::shutting_down;
    } else {
        view.state = DomainState::paused;
        view.pause = PauseReason::starting;
    }
    return {};
}

bool xen_can_migrate_live(virDomainPtr domain) {
    const CText text(virDomainGetOSType(domain));
    if (const std::string_view type = text ? text.get() : ""; type != "xen" && type != "linux") {
        return true;
    }
    const auto capabilities =
        process::SystemCommandRunner().run_ok({{"xl", "info", "virt_caps"}, {}, {}},
                                              Deadline::after(SystemClock(), Milliseconds(10'000)));
    return !capabilities || capabilities->find("shadow") != std::string::npos;
}

std::string xen_migration_uri(const MigrationRequest& request) {
    const bool given = !request.migration_uri.empty();
    const std::string& uri = given ? request.migration_uri : request.daemon_uri;
    const std::size_t slashes = uri.find("://");
    if (slashes == std::string::npos) {
        return request.migration_uri;
    }
    std::string authority = uri.substr(slashes + 3);
    authority = authority.substr(0, authority.find_first_of("/?"));
    authority.erase(0, authority.find('@') + 1);
    const std::string host = authority.substr(0, authority.find(':'));
    const std::string address = host.starts_with('[') ? "" : ipv4_address_of(host);
    return address.empty() ? request.migration_uri
                           : "tcp://" + address + (given ? authority.substr(host.size()) : "");
}

} // namespace twinsite::hypervisor
