// The guests that Xen itself reports. They are not processes of the host, and libvirt knows only
// those that it has started.
#pragma once

#include <twinsite/hypervisor/guest_process.hpp>
#include <twinsite/process/command.hpp>

#include <functional>
#include <vector>

namespace twinsite::hypervisor {

/// Whether the libvirt URI names the Xen driver of this host.
bool is_local_xen(std::string_view uri);

struct XenDomain {
    DomainIdentity identity;
    GuestProcess guest;
};

/// The guests in the output of `xl list --verbose`. Errors: protocol.
Result<std::vector<XenDomain>> parse_xen_domains(std::string_view listing);

/// Uses xl(1), because libxenlight has to match the version of the running hypervisor.
class XenDomains final : public GuestProcesses {
public:
    using ReadDefinition = std::function<Result<Definition>()>;

    /// No command outlasts DEADLINE. ROOT is "/" except in tests.
    XenDomains(process::CommandRunner& commands, const Clock& clock, const Deadline& deadline,
               ReadDefinition definition, std::filesystem::path root = "/");

    /// xl gives a domain a random UUID by default, so one that libvirt has not started also matches
    /// if it has the guest's name and one of its disks.
    Result<std::optional<GuestProcess>> find(const DomainIdentity& identity) override;
    std::optional<GuestProcess> glance(const DomainIdentity& identity) override;
    Status ask_to_shut_down(const DomainIdentity& identity) override;
    /// Destroys the domain in either mode.
    Status signal(const DomainIdentity& identity, KillMode mode) override;
    Result<bool> any(std::string_view resource) override;
    std::optional<DomainIdentity> find_marked(std::string_view resource) override;
    std::optional<Definition> copied_from(const DomainIdentity& identity,
                                          std::string_view resource) override;

private:
    Result<std::string> run(std::vector<std::string> argv, Milliseconds timeout);
    Result<std::vector<XenDomain>> list();
    Result<bool> matches(const XenDomain& domain, const DomainIdentity& identity);

    process::CommandRunner& commands_;
    const Clock& clock_;
    Deadline deadline_;
    ReadDefinition definition_;
    std::filesystem::path root_;
    std::filesystem::path status_files_ = root_ / "run/libvirt/libxl";
};

} // namespace twinsite::hypervisor
