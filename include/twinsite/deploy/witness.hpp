// An etcd from Debian's package on a third host, and the certificates for it.
#pragma once

#include <twinsite/deploy/migration.hpp>

namespace twinsite::deploy {

/// Contents by path. A file that does not exist has no entry.
using FileContents = std::map<std::string, std::string>;

/// The output of a command on the witness host. Error: it could not be run.
using WitnessShell = std::function<Result<process::Output>(const Program&)>;

struct WitnessHost {
    FileContents files{};
    bool installed = false; ///< the package
    bool enabled = false;
    bool active = false;
    std::string other_etcd{}; ///< a sign of an etcd that twinsite did not set up; "" for none
};

/// Uses only programs of a minimal Debian system, and no argument that a shell would interpret.
Result<WitnessHost> probe_witness_host(const site::Topology& topology, const WitnessShell& shell);

/// The files of each member that plan_witness_setup() needs.
[[nodiscard]] std::vector<std::string> witness_client_files(const site::Topology& topology);

/// A missing file is omitted, and any other failure is an error.
Result<FileContents> read_files_through(const WitnessShell& shell,
                                        const std::vector<std::string>& paths);

struct WitnessSetup {
    /// These come first, so that the witness never trusts a CA that an interrupted run has lost.
    std::vector<Step> on_members{};
    std::vector<Step> on_host{};
};

/// The steps that are still missing. Error conflict: they would overwrite another etcd, another
/// cluster's witness or an administrator's certificate. NOW is in seconds since 1970.
Result<WitnessSetup> plan_witness_setup(const site::Topology& topology, const WitnessHost& host,
                                        const std::map<std::string, FileContents>& members,
                                        Renewal renewal, std::int64_t now);

/// Writes STEP's files atomically, then runs its program.
Status run_on_witness_host(const Step& step, const WitnessShell& shell);

} // namespace twinsite::deploy
