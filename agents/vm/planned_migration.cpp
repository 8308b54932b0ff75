#include "agents/vm/planned_migration.hpp"

#include "agents/vm/keeper.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/migration_progress.hpp>
#include <twinsite/base/readiness.hpp>
#include <twinsite/hypervisor/libvirt.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/site/cib_values.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr Milliseconds report_interval{3000};
/// attrd_updater needs several seconds on a host whose guests use all of its processors.
constexpr Milliseconds longest_attribute_timeout{8000};
constexpr Milliseconds shortest_attribute_timeout{2000};
/// That is of any use.
constexpr Milliseconds shortest_failure_timeout{30000};
/// For finding the guest after the transfer, and for the hold.
constexpr Milliseconds conclusion_reserve{5000};
constexpr Milliseconds hold_reserve{25000};
/// Pacemaker abandons a node's shutdown after 20 minutes, and the guests need time to shut down.
constexpr std::chrono::minutes longest_evacuation{16};

attrd::PrivateAttribute progress_attribute(const Context& context) {
    return {PublishedProgress::attribute(context.request.resource()), context.commands};
}

Deadline for_attribute(const Context& context) {
    return Deadline::after(context.clock,
                           std::clamp(context.request.deadline.left(context.clock) / 3,
                                      shortest_attribute_timeout, longest_attribute_timeout));
}

std::int64_t in_mib(std::uint64_t bytes) {
    return static_cast<std::int64_t>(bytes >> 20U);
}

} // namespace

PlannedMigration::PlannedMigration(const Context& context, std::string target)
    : context_(context)
    , resource_(context.request.resource())
    , target_(std::move(target))
    , keeper_task_(hold_task) {
    if (context.program.empty() || !context.request.is_from_pacemaker()) {
        return;
    }
    attempts_ = MigrationAttempts::read(context);
    earlier_ = site::migration_hold(cluster_.emplace(context).cib(), resource_, unix_time());
    if (earlier_ && earlier_->retry <= unix_time() && !has_keeper(context)) {
        earlier_.reset(); // nobody is left to remove it
    }
    if (const auto blocks = own_leases(site::block_token(resource_)); !blocks.empty()) {
        // It would hide this attempt's result from Pacemaker, and its keeper would erase that.
        repeats_yield_ = end_keeper(context) && earlier_ && earlier_->targets.empty();
        if (!repeats_yield_) {
            static_cast<void>(end_leases(context, blocks));
        }
    }
}

std::vector<site::Lease> PlannedMigration::own_leases(const std::string& token) const {
    return cluster_ ? site::leases_in(cluster_->cib(), resource_, token)
                    : std::vector<site::Lease>();
}

bool PlannedMigration::was_refused() const {
    return earlier_ && earlier_->host == context_.request.node() &&
           std::ranges::count(earlier_->targets, target_) > 0;
}

std::string PlannedMigration::why_it_must_leave() const {
    if (!cluster_) {
        return {};
    }
    if (shutdown_time(cluster_->cib(), context_.request.node())) {
        return "its host is shutting down";
    }
    return was_refused() && is_away_from_its_lun(context_, cluster_->cib(), target_)
               ? "the isolation policy keeps it in its LUN's site"
               : "";
}

std::optional<ocf::Outcome> PlannedMigration::postpone() {
    if (!cluster_) {
        return {};
    }
    attempts_.arrived_on.clear();
    attempts_.write(context_);
    const auto refusal = [](const std::string& reason) {
        return ocf::Outcome::of(ocf::ExitCode::error, reason);
    };
    if (earlier_ && repeats_yield_) {
        return hold(refusal(earlier_->reason), *earlier_);
    }
    if (!why_it_must_leave().empty()) {
        return {};
    }
    if (earlier_ && was_refused()) {
        earlier_->insisted = true;
        return hold(refusal(fmt::format("not migrated: the next attempt is due in {} s",
                                        std::max<std::int64_t>(earlier_->retry - unix_time(), 0))),
                    *earlier_);
    }
    if (attribute_of(cluster_->cib(), target_, readiness::attribute) == readiness::unready) {
        return stay(refusal(
            fmt::format("not migrated: {} is not ready: {}", target_,
                        attribute_of(cluster_->cib(), target_, readiness::reason_attribute))));
    }
    return {};
}

void PlannedMigration::begin() {
    if (cluster_) {
        attempts_.began_on = target_;
        attempts_.write(context_);
    }
}

Deadline PlannedMigration::deadline() const {
    const Deadline& end = context_.request.deadline;
    const Milliseconds reserve =
        cluster_ ? std::clamp(context_.request.timeout / 10, conclusion_reserve, hold_reserve)
                 : conclusion_reserve;
    const Deadline own = end.before(hypervisor::abort_timeout + reserve);
    const auto since =
        cluster_ ? shutdown_time(cluster_->cib(), context_.request.node()) : std::nullopt;
    if (!since) {
        return own;
    }
    const std::chrono::seconds elapsed(std::max<std::int64_t>(unix_time() - *since, 0));
    return own.within(context_.clock, std::max<Milliseconds>(longest_evacuation - elapsed, {}));
}

bool PlannedMigration::must_yield() {
    if (cluster_ && held_up_.empty()) {
        held_up_ = cluster_->held_up_by_migration(target_, attempts_.yielded);
    }
    return has_yielded();
}

bool PlannedMigration::can_abort() const {
    return !context_.settings.hypervisor.starts_with("xen");
}

bool PlannedMigration::must_abort() {
    if (cluster_ && !can_abort() &&
        (!cluster_->is_aborted() ||
         std::ranges::count(member_nodes(cluster_->cib()), target_) > 0)) {
        return false;
    }
    return must_yield();
}

void PlannedMigration::report(const hypervisor::MigrationProgress& progress) {
    const TimePoint began = context_.clock.now();
    if (!cluster_ || progress.total_bytes == 0 || (next_report_ && began < *next_report_)) {
        return;
    }
    const PublishedProgress published{
        .target = target_,
        .total_mib = in_mib(progress.total_bytes),
        .remaining_mib = in_mib(progress.remaining_bytes),
        .kib_per_second = static_cast<std::int64_t>(progress.bytes_per_second >> 10U),
        .pass = static_cast<std::int64_t>(progress.iteration)};
    static_cast<void>(progress_attribute(context_).set(
        context_.request.node(), published.value(),
        deadline().within(context_.clock, longest_attribute_timeout)));
    // The migration cannot yield during a report, so reports get at most a third of the time.
    next_report_ = std::max(began + report_interval, began + 3 * (context_.clock.now() - began));
}

void PlannedMigration::withdraw_progress() {
    if (std::exchange(next_report_, std::nullopt)) {
        static_cast<void>(
            progress_attribute(context_).remove(context_.request.node(), for_attribute(context_)));
    }
}

/// Pacemaker dates a failure from the beginning of its action, and does not count those of
/// migrations. After a long one, it would ignore the failure as expired, unless there is a count.
void PlannedMigration::count_failure() const {
    if (!cluster_ || context_.clock.now() - began_ < shortest_failure_timeout) {
        return;
    }
    const auto set = [&](const char* name, std::int64_t value) {
        return attrd::NodeAttribute(fmt::format("{}-{}#migrate_to_0", name, resource_),
                                    context_.commands, context_.request.node())
            .set(std::to_string(value), for_attribute(context_));
    };
    if (const Status done =
            set("last-failure", unix_time()).and_then([&] { return set("fail-count", 1); });
        !done) {
        log::warning("Pacemaker may ignore this failure: {}", done.error().message);
    }
}

ocf::Outcome PlannedMigration::hold(ocf::Outcome failure, const site::MigrationHold& wanted) {
    std::vector<site::Lease> outdated = own_leases(site::hold_token(resource_));
    std::ranges::copy(own_leases(site::block_token(resource_)), std::back_inserter(outdated));
    const Status held = start_keeper(context_, std::string(keeper_task_)).and_then([&] {
        return write_hold(context_, cluster_ ? cluster_->cib() : site::Xml(), wanted, outdated);
    });
    if (!held) {
        log::error("cannot keep Pacemaker from restarting the guest: {}", held.error().message);
        end_keeper(context_);
    }
    count_failure(); // after the hold, which needs the remaining time more
    withdraw_progress();
    return failure;
}

ocf::Outcome PlannedMigration::stay(ocf::Outcome failure, const std::string& cause) {
    if (!cluster_) {
        return failure;
    }
    static_cast<void>(cluster_->is_aborted()); // the host may have begun to shut down since
    if (const std::string why = why_it_must_leave(); !why.empty()) {
        log::warning("the guest cannot stay, because {}: Pacemaker restarts it", why);
        return give_up(std::move(failure));
    }
    ++attempts_.failures;
    attempts_.write(context_);
    site::MigrationHold wanted{.host = context_.request.node(),
                               .targets = {target_},
                               .retry = unix_time() + back_off(attempts_.failures).count(),
                               .reason = cause.empty() ? failure.reason : cause};
    if (earlier_) {
        std::ranges::copy_if(earlier_->targets, std::back_inserter(wanted.targets),
                             [this](const std::string& each) { return each != target_; });
    }
    return hold(std::move(failure), wanted);
}

ocf::Outcome PlannedMigration::yield() {
    attempts_.yielded.push_back(held_up_);
    attempts_.write(context_);
    const std::string reason =
        "the migration was interrupted so that Pacemaker can " + one_line(held_up_, 120);
    return hold(ocf::Outcome::of(ocf::ExitCode::error, reason),
                {.host = context_.request.node(), .retry = unix_time(), .reason = reason});
}

ocf::Outcome PlannedMigration::yield_unfinished() {
    keeper_task_ = await_abort_task;
    return yield();
}

ocf::Outcome PlannedMigration::give_up(ocf::Outcome failure) {
    count_failure();
    withdraw_progress();
    if (repeats_yield_) {
        static_cast<void>(end_leases(context_, own_leases(site::block_token(resource_))));
    }
    return failure;
}

ocf::Outcome PlannedMigration::arrive() {
    if (!cluster_) {
        return ocf::Outcome::ok();
    }
    MigrationAttempts{.arrived_on = target_}.write(context_);
    withdraw_progress();
    if (!cluster_->is_aborted()) {
        return ocf::Outcome::ok();
    }
    // The scheduler would take the migrate_from of an earlier migration for that of this one.
    static_cast<void>(delete_from_cib(
        context_, fmt::format("/cib/status/node_state[@uname='{}']//lrm_resource[@id='{}']"
                              "/lrm_rsc_op[@operation='migrate_from']",
                              target_, resource_)));
    static_cast<void>(cluster_->is_aborted());
    if (!cluster_->would_continue(target_).value_or(false)) {
        const std::string reason =
            fmt::format("the guest arrived on {} after Pacemaker had changed its plan", target_);
        return hold(ocf::Outcome::of(ocf::ExitCode::error, reason),
                    {.host = target_, .retry = unix_time(), .reason = reason});
    }
    // migrate_from has to wait for these.
    if (cluster_->has_other_actions()) {
        if (const Status kept = start_keeper(context_, transition_inputs(cluster_->cib())); !kept) {
            log::warning("the guest is not watched until migrate_from: {}", kept.error().message);
        }
    }
    return ocf::Outcome::ok();
}

} // namespace twinsite::vm
