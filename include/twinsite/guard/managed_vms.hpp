// Which libvirt domains are ocf:twinsite:vm resources, according to the CIB.
#pragma once

#include <twinsite/hypervisor/live_domain.hpp>
#include <twinsite/process/command.hpp>

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::guard {

using Domain = hypervisor::LiveDomain;

struct ManagedVm {
    std::string resource{};
    std::map<std::string, std::string, std::less<>> parameters{};
    bool guarded = false; ///< by the libvirt hook

    /// "" if it is not set.
    [[nodiscard]] std::string parameter(std::string_view name) const;
};

/// TEXT is the <resources> section of a CIB.
Result<std::vector<ManagedVm>> parse_managed_vms(std::string_view text);

/// The output of one of Pacemaker's query tools. If Pacemaker does not answer, the tool reads the
/// configuration that it last saved, which has no status section.
Result<std::string> query_live_or_saved(std::vector<std::string> argv,
                                        process::CommandRunner& runner, const Clock& clock);

/// A snapshot. Reads the CIB and each domain XML on demand, and at most once.
class ManagedVms {
public:
    enum class Scope { all, guarded };

    ManagedVms(Scope scope, process::CommandRunner& runner, const Clock& clock)
        : scope_(scope)
        , runner_(runner)
        , clock_(clock) {}

    /// The resource of which DOMAIN is an instance. Error: the CIB cannot be read.
    Result<std::optional<ManagedVm>> find(const Domain& domain);

private:
    const Result<hypervisor::Definition>& definition_of(const ManagedVm& vm);

    Scope scope_;
    process::CommandRunner& runner_;
    const Clock& clock_;
    std::optional<Result<std::vector<ManagedVm>>> vms_;
    std::map<std::string, Result<hypervisor::Definition>> definitions_; ///< by resource
    unsigned timeouts_ = 0;
};

} // namespace twinsite::guard
