#include "agents/vm/keeper.hpp"

#include "agents/vm/handover.hpp"
#include "agents/vm/host_disks.hpp"
#include "agents/vm/source_stop.hpp"
#include "agents/vm/storage_watch.hpp"

#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/cluster/simulation.hpp>
#include <twinsite/daemon/protocol.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/process/background.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vm {

namespace {

using std::chrono::seconds;

/// Longer than the longest back-off, with room for the difference between two nodes' clocks.
constexpr seconds hold_lifetime{900};
constexpr seconds hold_renewal{660};
constexpr Milliseconds keeper_interval{1000};
constexpr Milliseconds keeper_idle_interval{3000};
constexpr Milliseconds keeper_glance{300};
constexpr Milliseconds result_timeout{10000};
constexpr Milliseconds keeper_monitor_interval{10000};
constexpr Milliseconds keeper_monitor_timeout{30000};
constexpr Milliseconds keeper_target_timeout{3000};
constexpr Milliseconds quiet_time{2000};
/// Work that Pacemaker has not begun by then, such as fencing, may never succeed.
constexpr Milliseconds work_patience{60000};
/// For a LUN's failover, with slow fencing. It must be shorter than hold_renewal.
constexpr Milliseconds abort_patience{600000};
/// Several of libiscsi's attempts. A qemu that has not continued by then no longer tries.
constexpr Milliseconds reconnection_patience{120000};

/// Without what keepers change themselves.
std::string without_holds(site::Xml element) {
    site::remove_leased(element, site::is_hold_or_block);
    for (site::Xml& set : element.ensure("crm_config").children) {
        std::erase_if(set.children,
                      [](const site::Xml& pair) { return pair.get("name") == "last-lrm-refresh"; });
    }
    return site::to_text(element);
}

/// The parts of the CIB whose change ends a wait.
struct Circumstances {
    std::string resource;
    std::string configuration;
    std::vector<std::string> members;
    std::string readiness; ///< of the destination
};

class Keeper {
public:
    explicit Keeper(const Context& context)
        : context_(context)
        , follower_(context)
        , definition_(read_definition(context.settings.config)) {}

    void hold(bool transfer_is_unfinished);
    void await_migrate_from(const std::string& inputs);

private:
    [[nodiscard]] const site::Xml& cib() const { return follower_.cib(); }
    [[nodiscard]] bool has_call(const std::function<bool(const RecordedCall&)>& matches) const {
        return std::ranges::any_of(calls_, [&](const RecordedCall& call) {
            return call.resource == resource_ && matches(call);
        });
    }
    [[nodiscard]] bool has_failed_migration() const {
        return has_call([this](const RecordedCall& call) {
            return call.node == node_ && call.operation == "migrate_to" && !call.succeeded;
        });
    }
    /// The end of the hold would call a migration to another host back.
    [[nodiscard]] bool is_migrating() const {
        return has_call([](const RecordedCall& call) { return call.pending && !call.recurring; });
    }
    [[nodiscard]] std::string fail_count() const {
        return fmt::format("fail-count-{}#migrate_to_0", resource_);
    }
    [[nodiscard]] bool has_pending_action() const {
        return std::ranges::any_of(
            calls_, [](const RecordedCall& call) { return call.pending && !call.recurring; });
    }

    bool look();
    bool pause(Milliseconds interval);
    [[nodiscard]] Circumstances circumstances() const;
    [[nodiscard]] bool is_due() const;
    bool is_busy();
    BlockedVm see_blocked();
    bool guest_has_failed();
    [[nodiscard]] std::optional<bool> target_has_guest() const;
    Status record_running(const std::string& host) const;
    Status reprobe(const std::vector<std::string>& nodes);
    void recover();
    void renew();
    void end(const std::string& token) const;
    void await_abort();
    bool stay_blocked();
    void request_reload() const;
    void await_retry();

    const Context& context_;
    std::string resource_{context_.request.resource()};
    std::string node_ = context_.request.node();
    std::string target_{context_.request.meta("migrate_target")};
    CibFollower follower_;
    Result<Definition> definition_;
    std::vector<RecordedCall> calls_;
    Circumstances first_;
    Circumstances now_;
    site::MigrationHold hold_;
    std::optional<bool> has_work_; ///< what the scheduler says of this CIB
    TimePoint busy_at_ = context_.clock.now();
    TimePoint written_at_ = busy_at_;
    TimePoint retry_at_ = busy_at_;
    TimePoint monitor_at_ = busy_at_;
};

/// False when there is no point in going on.
bool Keeper::look() {
    const auto changed = follower_.refresh();
    if (changed.value_or(false)) {
        calls_ = recorded_calls(cib());
        now_ = circumstances();
        has_work_.reset();
    }
    if (!changed || has_pending_action()) {
        busy_at_ = context_.clock.now();
    }
    return !follower_.is_lost() && !context_.request.deadline.passed(context_.clock);
}

bool Keeper::pause(Milliseconds interval) {
    context_.clock.pause(interval);
    return look();
}

Circumstances Keeper::circumstances() const {
    const site::Xml* primitive = site::find_primitive(cib(), resource_);
    const site::Xml* configuration = cib().child("configuration");
    return {.resource = primitive == nullptr ? "" : without_holds(*primitive),
            .configuration = configuration == nullptr ? "" : without_holds(*configuration),
            .members = member_nodes(cib()),
            .readiness = attribute_of(cib(), target_, readiness::attribute)};
}

/// A command removes the hold to have the migration retried.
bool Keeper::is_due() const {
    return context_.clock.now() >= retry_at_ || !site::migration_hold(cib(), resource_, 0) ||
           (first_.readiness == readiness::unready && now_.readiness != first_.readiness);
}

/// The agent's own monitor decides. It also resumes a guest whose storage has returned.
bool Keeper::guest_has_failed() {
    Clock& clock = context_.clock;
    if (clock.now() < monitor_at_) {
        const auto process = definition_ ? context_.processes.find(definition_->identity)
                                         : fail(definition_.error());
        if (!process || *process) {
            return false;
        }
    }
    monitor_at_ = clock.now() + keeper_monitor_interval;
    if (definition_) { // a standby stops the initiator resource, which does this otherwise
        restore_paths(context_, *definition_, Deadline::after(clock, keeper_monitor_interval));
    }
    const auto said = context_.commands.run(
        {{context_.program.string(), "monitor"},
         {},
         {{"OCF_RESKEY_CRM_meta_interval", std::to_string(keeper_monitor_interval.count())},
          {"OCF_RESKEY_CRM_meta_timeout", std::to_string(keeper_monitor_timeout.count())},
          {std::string("OCF_RESKEY_") + daemon::check_parameter, "true"}}},
        Deadline::after(clock, keeper_monitor_timeout));
    if (!said) { // the program may be missing for a moment during an upgrade
        return said.error().kind == ErrorKind::timeout;
    }
    return !ocf::is_running(static_cast<ocf::ExitCode>(said->exit_code));
}

/// Nothing if its libvirt does not say.
std::optional<bool> Keeper::target_has_guest() const {
    const auto uri = daemon_uri_for(context_.settings, target_);
    if (!uri || !definition_) {
        return {};
    }
    const auto view = context_.migrator.inspect_target(
        *uri, *definition_, Deadline::after(context_.clock, keeper_target_timeout));
    return view ? std::optional(view->already_active) : std::nullopt;
}

/// No action is pending between two transitions either, so the scheduler is asked as well.
bool Keeper::is_busy() {
    const auto quiet = context_.clock.now() - busy_at_;
    if (has_pending_action() || quiet >= work_patience) {
        return has_pending_action();
    }
    if (!has_work_) {
        const auto movements = cluster::simulate(context_.commands, cib(),
                                                 Deadline::after(context_.clock, work_patience));
        has_work_ = !movements || std::ranges::any_of(*movements, [this](const auto& each) {
            return each.resource != resource_;
        });
    }
    return *has_work_;
}

BlockedVm Keeper::see_blocked() {
    const bool moved = hold_.host != node_;
    // Pacemaker takes the VM to be active on its destination too.
    const bool leaving = shutdown_time(cib(), node_) || shutdown_time(cib(), target_);
    const bool partitioned =
        now_.members != first_.members && is_away_from_its_lun(context_, cib(), target_);
    BlockedVm seen{.guest_failed = !moved && guest_has_failed(),
                   .urgent = moved || partitioned || now_.resource != first_.resource ||
                             (leaving && hold_.insisted),
                   .insisted = hold_.insisted,
                   .due = is_due(),
                   .reconfigured = now_.configuration != first_.configuration};
    // The monitor takes time, and asking the scheduler is expensive.
    seen.cluster_busy =
        !seen.urgent && next_keeper_step(seen) == KeeperStep::reprobe && (!look() || is_busy());
    return seen;
}

/// Instead of a probe. Pacemaker shuts a node down without waiting for probes, so it would leave a
/// guest without a history running there, and start it again elsewhere.
Status Keeper::record_running(const std::string& host) const {
    const auto history = history_of_running(cib(), resource_, node_, host);
    if (!history) {
        return {};
    }
    const std::string path =
        fmt::format("/cib/status/node_state[@uname='{}']//lrm_resource[@id='{}']", host, resource_);
    TRY(run_pacemaker_tool(context_, {"cibadmin", "--modify", "--xpath", path, "--xml-pipe"},
                           site::to_text(*history)));
    return delete_from_cib(context_,
                           fmt::format("{}/lrm_rsc_op[@id!='{}_last_0']", path, resource_));
}

/// The guest is expected on the first of NODES.
Status Keeper::reprobe(const std::vector<std::string>& nodes) {
    // Without its migrate_from, an earlier migration would look half done, and cost a restart.
    TRY(delete_from_cib(context_, fmt::format("/cib/status//lrm_resource[@id='{}']/lrm_rsc_op"
                                              "[@operation='migrate_to'][@rc-code='0']",
                                              resource_)));
    for (const std::string& node : nodes) {
        if (node == nodes.front() && shutdown_time(cib(), node)) {
            TRY(record_running(node));
        } else if (std::ranges::count(now_.members, node) > 0) {
            TRY(run_pacemaker_tool(
                context_, {"crm_resource", "--refresh", "--resource", resource_, "--node", node}));
        }
    }
    const bool erased =
        poll_until(context_.clock, Deadline::after(context_.clock, result_timeout), keeper_glance,
                   [this] { return look() && !has_failed_migration(); });
    return erased ? Status()
                  : fail(ErrorKind::timeout, "Pacemaker did not erase the failed migration");
}

/// The failed migration alone may have expired, and it must not count towards a ban.
void Keeper::recover() {
    log::warning("the guest has failed while its migration was waiting: Pacemaker recovers it");
    static_cast<void>(run_pacemaker_tool(
        context_, {"attrd_updater", "--node", node_, "--name", fail_count(), "--delete"}));
    static_cast<void>(run_pacemaker_tool(
        context_, {"crm_resource", "--fail", "--resource", resource_, "--node", node_}));
    end(site::hold_token(resource_));
    end(site::block_token(resource_));
}

void Keeper::renew() {
    if (context_.clock.now() - written_at_ < hold_renewal) {
        return;
    }
    auto outdated = site::leases_in(cib(), resource_, site::hold_token(resource_));
    const auto hold = outdated.empty() ? std::nullopt : std::optional(hold_);
    std::ranges::copy(site::leases_in(cib(), resource_, site::block_token(resource_)),
                      std::back_inserter(outdated));
    if (write_hold(context_, cib(), hold, outdated)) {
        written_at_ = context_.clock.now();
    }
}

/// What is left after an error expires.
void Keeper::end(const std::string& token) const {
    Status ended = end_leases(context_, site::leases_in(cib(), resource_, token));
    const std::string added = site::added_operation_id(resource_);
    if (ended && token == site::block_token(resource_) &&
        now_.resource.find(added) != std::string::npos) {
        ended = delete_from_cib(context_, fmt::format("/cib/configuration//op[@id='{}']", added));
    }
    if (!ended) {
        log::warning("cannot remove the CIB entries {}: {}", token, ended.error().message);
    }
}

/// A monitor would take the paused guest for a failed one. libvirt resumes it when qemu has reached
/// its disks again, and has failed the migration.
void Keeper::await_abort() {
    const Deadline patience = Deadline::after(context_.clock, abort_patience);
    const auto is_unfinished = [this] {
        const Observation seen = observe(context_, definition_->identity,
                                         Deadline::after(context_.clock, keeper_monitor_interval));
        return !is_gone(seen) &&
               (seen.daemon == Answer::silent || judge(seen).verdict == Verdict::settling);
    };
    const auto must_stop = [this] {
        const bool partitioned = std::ranges::count(now_.members, target_) == 0 &&
                                 is_away_from_its_lun(context_, cib(), target_);
        return partitioned || now_.resource != first_.resource || shutdown_time(cib(), node_) ||
               shutdown_time(cib(), target_);
    };
    Deadline limit = patience.within(context_.clock, reconnection_patience);
    while (definition_ && is_unfinished() && !limit.passed(context_.clock) &&
           pause(keeper_interval) && !must_stop()) {
        restore_paths(context_, *definition_,
                      Deadline::after(context_.clock, keeper_monitor_interval));
        if (!probe_disks(context_, *definition_, patience, keeper_target_timeout)) {
            limit = patience.within(context_.clock, reconnection_patience);
        }
    }
}

/// Whether the block has ended with a probe.
bool Keeper::stay_blocked() {
    do {
        const BlockedVm seen = see_blocked();
        const KeeperStep step = next_keeper_step(seen);
        if (step == KeeperStep::recover) {
            recover();
            return false;
        }
        if (step == KeeperStep::reprobe) {
            // First, so that the next attempt is not refused. Otherwise other hosts get their turn.
            if (seen.due && (hold_.insisted || hold_.targets.empty())) {
                end(site::hold_token(resource_));
            }
            const Status probed =
                reprobe(hold_.host == node_ ? std::vector{node_} : std::vector{hold_.host, node_});
            if (probed || now_.resource.empty()) {
                end(site::block_token(resource_));
                return true;
            }
            log::warning("cannot have the guest probed: {}", probed.error().message);
        }
        renew();
    } while (pause(hold_.insisted ? keeper_idle_interval : keeper_interval));
    return false;
}

/// Pacemaker records a probe that finds a guest twice, once without the restart digest. That entry
/// would turn every later change of a parameter into a restart, unless a reload supersedes it.
void Keeper::request_reload() const {
    const std::string probe =
        fmt::format("/cib/status/node_state[@uname='{}']//lrm_resource[@id='{}']"
                    "[lrm_rsc_op[@operation='monitor'][@interval='0'][not(@op-restart-digest)]]"
                    "/lrm_rsc_op[@operation='monitor'][@interval='0'][@op-restart-digest]",
                    hold_.host, resource_);
    static_cast<void>(run_pacemaker_tool(
        context_, {"cibadmin", "--modify", "--xpath", probe, "--xml-pipe"},
        fmt::format("<lrm_rsc_op id='{}_last_0' op-digest='twinsite-reload'/>", resource_)));
}

/// Another migration can keep Pacemaker from starting the monitor.
void Keeper::await_retry() {
    bool held = site::migration_hold(cib(), resource_, 0).has_value();
    bool tidy = false;
    busy_at_ = context_.clock.now();
    while ((held || !tidy) && pause(tidy ? keeper_idle_interval : keeper_interval)) {
        const bool monitored = has_call(
            [this](const RecordedCall& call) { return call.node == hold_.host && call.recurring; });
        const auto quiet = context_.clock.now() - busy_at_;
        // Anything but a probe or a monitor makes the history somebody else's concern.
        tidy = tidy || quiet >= result_timeout || has_call([this](const RecordedCall& call) {
                   return call.node == hold_.host && call.operation != "monitor";
               });
        if (!tidy && monitored && quiet >= quiet_time) {
            request_reload();
            tidy = true;
        } else if (!tidy && !monitored && hold_.host == node_ && guest_has_failed()) {
            recover();
            return;
        } else if (held && tidy && is_due() && !is_migrating()) {
            end(site::hold_token(resource_));
            held = false;
        }
    }
}

void Keeper::hold(bool transfer_is_unfinished) {
    poll_until(context_.clock, Deadline::after(context_.clock, result_timeout), keeper_glance,
               [this] { return look() && has_failed_migration(); });
    if (!cib().name.empty() &&
        site::leases_in(cib(), resource_, site::block_token(resource_)).empty()) {
        return; // the agent was killed
    }
    hold_ = site::migration_hold(cib(), resource_, 0).value_or(site::MigrationHold{node_});
    retry_at_ =
        context_.clock.now() + seconds(std::max<std::int64_t>(hold_.retry - unix_time(), 0));
    first_ = now_;
    if (transfer_is_unfinished) {
        await_abort();
    }
    if (hold_.host != node_ || target_has_guest() == false) {
        close_handover(context_);
    }
    if (stay_blocked()) {
        await_retry();
    }
}

void Keeper::await_migrate_from(const std::string& inputs) {
    const auto is_open = [this] {
        return has_pending_action() && !has_call([this](const RecordedCall& call) {
                   return call.node == target_ &&
                          (call.operation == "migrate_from" || call.pending);
               });
    };
    while (pause(keeper_glance) && is_open()) {
        bool lost = false;
        if (context_.clock.now() >= monitor_at_) {
            monitor_at_ = context_.clock.now() + keeper_monitor_interval;
            lost = target_has_guest() == false;
        }
        if (lost || transition_inputs(cib()) != inputs) {
            log::notice("Pacemaker may not finish the migration to {}: probing both hosts",
                        target_);
            if (const Status probed = reprobe({target_, node_}); !probed) {
                log::warning("cannot have the guest probed: {}", probed.error().message);
            }
            hold_.host = target_;
            await_retry();
            return;
        }
    }
}

} // namespace

KeeperStep next_keeper_step(const BlockedVm& vm) {
    if (vm.guest_failed) {
        return KeeperStep::recover;
    }
    // A probe aborts the transition, and other migrations would yield to it.
    const bool wanted = !vm.insisted || vm.due || vm.reconfigured;
    return vm.urgent || (wanted && !vm.cluster_busy) ? KeeperStep::reprobe : KeeperStep::wait;
}

bool is_away_from_its_lun(const Context& context, const site::Xml& cib, const std::string& target) {
    return context.arbitrated && attribute_of(cib, context.request.node(), site::site_attribute) !=
                                     attribute_of(cib, target, site::site_attribute);
}

Status write_hold(const Context& context, const site::Xml& cib,
                  const std::optional<site::MigrationHold>& hold,
                  const std::vector<site::Lease>& outdated) {
    std::int64_t expiry = unix_time() + hold_lifetime.count();
    const std::int64_t longer = site::migrate_to_timeout_s(cib, context.request.resource());
    while (std::ranges::any_of(outdated, [&](const site::Lease& lease) {
        return lease.expiry == expiry || lease.expiry == expiry + longer;
    })) {
        ++expiry; // it tells them apart
    }
    const site::Xml entries =
        TRY(site::hold_entries(cib, std::string(context.request.resource()), expiry, hold));
    TRY(run_pacemaker_tool(context, cibadmin::edit("--modify", "configuration"),
                           site::to_text(entries)));
    static_cast<void>(end_leases(context, outdated)); // or they expire
    return {};
}

std::filesystem::path keeper_file(const std::filesystem::path& note_folder,
                                  std::string_view resource) {
    return note_folder / file_name(resource, "keeper");
}

bool has_keeper(const Context& context) {
    return process::LockedBackground(keeper_file(context.note_folder, context.request.resource()),
                                     context.clock)
        .alive();
}

bool end_keeper(const Context& context) {
    const process::LockedBackground keeper(
        keeper_file(context.note_folder, context.request.resource()), context.clock);
    return keeper.alive() && keeper.end(briefly(context), {}).has_value();
}

Status start_keeper(const Context& context, const std::string& task) {
    end_keeper(context);
    return run_pacemaker_tool(context, {context.program.string(), std::string(keeper_verb), task});
}

void keep_guest(const Context& context, const std::string& task) {
    if (task.starts_with(await_stop_task)) {
        await_source_stop(context, task.substr(await_stop_task.size()));
        return;
    }
    Keeper keeper(context);
    if (task == hold_task || task == await_abort_task) {
        keeper.hold(task == await_abort_task);
    } else {
        keeper.await_migrate_from(task);
    }
}

} // namespace twinsite::vm
