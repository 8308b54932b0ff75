#include "agents/vm/evidence.hpp"

#include "agents/vm/host_disks.hpp"
#include "agents/vm/saving.hpp"
#include "agents/vm/storage_watch.hpp"
#include "agents/vm/watched_paths.hpp"
#include "ocf/node_daemon.hpp"

#include <twinsite/base/bounded.hpp>

namespace twinsite::vm {

namespace {

/// "" on a shared file system: a server that hangs would take the daemon with it.
std::string local_stamp_of(const std::string& file) {
    if (on_shared_file_system(file).value_or(true)) {
        return {};
    }
    return bounded_by_files<std::string>(file, [file] { return daemon::stamp_of(file); })
        .value_or("");
}

} // namespace

Evidence::Evidence(const Context& context)
    : context_(context)
    , wanted_(ocf::is_watched_monitor(context.request.action, context.request.environment) &&
              !daemon::stamp_of(daemon::socket_file).empty())
    , config_stamp_(wanted_ ? local_stamp_of(context.settings.config) : "") {}

void Evidence::before_look_at(const DomainIdentity& identity) {
    if (wanted_) {
        status_file_ = context_.processes.status_file(identity);
        status_stamp_ = daemon::stamp_of(status_file_);
    }
}

/// Each of these has the next monitor do more than look.
bool Evidence::leaves_nothing_to_do(const Definition& definition, const Observation& seen) const {
    if (!context_.settings.monitor_scripts.empty() || context_.loss.read() ||
        context_.newest.untold() || context_.migration.exists() ||
        context_.note.read() != seen.domain.identity) {
        return false;
    }
    // A monitor succeeds also when it did not learn which disks the guest has.
    const auto running = running_definition(context_, definition.identity, briefly(context_));
    return running && hypervisor::disk_drift(definition, *running).empty() &&
           WatchedPaths(context_.request.environment).write(host_disk_paths(*running));
}

ocf::Outcome Evidence::added_to(ocf::Outcome outcome, const Definition* definition,
                                const Observation& seen) const {
    if (!wanted_ || seen.daemon != Answer::present || !seen.domain.active()) {
        return outcome;
    }
    // Given the status file, the daemon reports a dead process without running the monitor, which a
    // restart policy depends on.
    const bool restarts =
        context_.settings.restart_on_failure && context_.settings.restart_on_shutdown;
    outcome.guest = {.uri = context_.settings.hypervisor,
                     .uuid = seen.domain.identity.uuid,
                     .process = seen.guest_process.pid,
                     .status_file = restarts ? std::string(status_file_) : ""};
    if (outcome.code == ocf::ExitCode::success && definition != nullptr &&
        seen.process == Answer::present && !config_stamp_.empty() && !status_stamp_.empty() &&
        leaves_nothing_to_do(*definition, seen)) {
        outcome.guest->proof = {
            .stamps = {{context_.settings.config, config_stamp_}, {status_file_, status_stamp_}},
            .iscsi_ports = hypervisor::iscsi_ports(*definition),
            .longest_silence = suspicious_silence};
    }
    return outcome;
}

} // namespace twinsite::vm
