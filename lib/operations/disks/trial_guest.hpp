// A backup that is running as an isolated guest on this host.
#pragma once

#include "lib/operations/disks/stored_backups.hpp"

#include <twinsite/site/trial_domain.hpp>

namespace twinsite::operations {

/// All that it sets up is removed by end(), by its destructor, or after this process is killed.
class RunningTrial {
public:
    RunningTrial(Environment& env, Session session)
        : env_(env)
        , session_(std::move(session)) {}
    RunningTrial(const RunningTrial&) = delete;
    RunningTrial& operator=(const RunningTrial&) = delete;
    ~RunningTrial() { static_cast<void>(end()); }

    /// Boots the selected backup of WORK, which is of VM and outlives this.
    Status start(RestoreWork& work, const std::string& vm, const RestoreRequest& request);
    /// Error protocol: the guest has stopped. Any other error may pass.
    Status check(const std::string& program, const std::vector<std::string>& guest_check);
    Status end();

private:
    Status create_directory();
    Status write_saved_files(RestoreWork& work, const site::Xml& domain);
    Status write(const std::string& path, const std::string& contents);
    Status boot(const site::Xml& domain);
    Result<Json> ask_agent(const Json& command);
    Status run_in_guest(const std::vector<std::string>& argv);

    Environment& env_;
    Session session_;
    site::TrialGuest guest_;
    std::shared_ptr<void> mount_;
    std::int64_t check_pid_ = -1; ///< of the command that is running in the guest
};

} // namespace twinsite::operations
