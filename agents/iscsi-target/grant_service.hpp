// The background process that issues a target's grants. Guest I/O does not depend on it, so its
// failures degrade the target but never restart it. They are reported to the mirror below.
#pragma once

#include "agents/iscsi-target/grant_access.hpp"

#include <twinsite/grant/client.hpp>
#include <twinsite/process/background.hpp>

#include <filesystem>
#include <string>

namespace twinsite::iscsi_target {

/// Without the parameter grant_lun, only stop() has an effect.
class GrantService {
public:
    GrantService(const ocf::Request& request, const std::filesystem::path& run_directory,
                 target::ConfigTree& tree, Clock& clock);

    /// Fills WANTED's access list from the record. An unusable record grants nothing. A standby
    /// node asks the active one instead.
    Status load_access(target::Specification& wanted) const;
    /// Starts the service, or replaces it if it is outdated or does not answer. An error says why
    /// the target cannot issue grants.
    Status keep_running(const target::Specification& wanted) const;
    /// Starts a standby node's service, if the target exists. Failures are left to the monitor.
    void follow(const target::Specification& wanted) const;
    /// Before the LUNs change; sessions are not affected.
    Status interrupt() const;
    /// Before the target is removed.
    Status stop() const;
    /// WANTED as the login check may use it.
    [[nodiscard]] target::Specification as_reader(target::Specification wanted) const;

private:
    /// The answer of the service, which is started first if necessary.
    [[nodiscard]] Result<grant::Reply> probe(const target::Specification& wanted,
                                             const GrantSettings& settings) const;
    Status restart(const target::Specification& wanted, const GrantSettings& settings,
                   bool standby) const;

    const ocf::Request& request_;
    target::ConfigTree& tree_;
    Clock& clock_;
    process::LockedBackground process_;
};

} // namespace twinsite::iscsi_target
