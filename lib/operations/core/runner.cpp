#include "lib/operations/core/records.hpp"
#include "lib/operations/core/takeover.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/operations/locks.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

void Plan::append(Plan other) {
    std::ranges::move(other.steps, std::back_inserter(steps));
    if (!refusal) {
        refusal = std::move(other.refusal);
    }
}

bool Plan::changes_anything() const {
    return std::ranges::any_of(steps, [](const Step& step) { return step.effect != Effect::none; });
}

Status run_steps(Environment& env, const Plan& plan) {
    if (plan.refusal) {
        return fail(*plan.refusal);
    }
    for (const Step& step : plan.steps) {
        if (!step.quiet) {
            env.reporter.activity(step.node, step.name);
        }
        const Status done = step.run();
        env.step_had_no_effect = false; // says nothing about the enclosing step
        TRY(done);
    }
    return {};
}

namespace {

constexpr std::int64_t completed_lifetime_s = 86'400;

class OperationRun {
public:
    OperationRun(Environment& env, const Operation& operation)
        : env_(env)
        , operation_(operation)
        , confirmed_(env.options.yes && !env.options.dry_run)
        , started_ms_(env.unix_time_ms())
        , record_{{operation.request, env.node, env.user, started_ms_ / 1000}} {}

    Outcome run() {
        env_.checkpoint = {.command = operation_.request + " --yes"};
        env_.findings_remain = env_.absence_reported = false;
        env_.absent = env_.awaited = {};
        env_.locked_objects.clear();
        if (const Status done = plan_and_execute(); !done) {
            outcome_.error = done.error();
        }
        if (announced_steps_) { // the last one stands for the second plan
            outcome_.steps.resize(*announced_steps_);
            outcome_.steps.back().state = outcome_.error ? StepState::failed : StepState::done;
        }
        outcome_.findings_remain = env_.findings_remain;
        if (executing_) {
            close_record();
        }
        if (outcome_.error) {
            journal(executing_ ? "failed" : "refused");
        } else {
            journal(outcome_.findings_remain ? "incomplete" : "ok");
        }
        if (recording_) {
            remove_object_lock(env_, id_);
        }
        env_.checkpoint = {};
        return std::move(outcome_);
    }

private:
    Environment& env_;
    const Operation& operation_;
    bool confirmed_;
    std::int64_t started_ms_;
    OperationRecord record_;
    std::string id_ = deploy::random_hex(16);
    Outcome outcome_;
    Locks locks_;
    std::vector<std::string> other_nodes_;
    RecordCopies copies_{env_};
    std::set<std::string> long_steps_done_;
    bool outdated_plan_ = false;
    std::optional<std::size_t> announced_steps_; ///< before Step::replans
    HeldLocks held_;
    HeldLocks step_locks_;
    HeldLocks markers_;      ///< show that this run is alive
    bool recording_ = false; ///< false in a preview, and outside the cluster
    bool executing_ = false;
    bool warned_ = false;

    Status plan_and_execute() {
        if (confirmed_) {
            TRY(lock());
        }
        TRY(take_over_operation(env_, operation_.request, recording_));
        TRY(load_checkpoint());
        TRY(follow_plan());
        while (std::exchange(outdated_plan_, false)) {
            std::erase_if(outcome_.steps,
                          [](const StepOutcome& each) { return each.state == StepState::planned; });
            TRY(follow_plan());
        }
        return {};
    }

    Status follow_plan() {
        Plan plan = TRY(operation_.plan(env_));
        const std::vector<std::size_t> places = drop_completed(plan);
        if (plan.refusal || env_.options.dry_run || (!confirmed_ && plan.changes_anything())) {
            env_.reporter.preview(plan);
            if (plan.refusal) {
                return fail(*plan.refusal);
            }
            return env_.options.dry_run
                       ? Status()
                       : fail(conflict(ErrorCode::confirmation_required,
                                       "nothing was changed; add --yes to proceed"));
        }
        executing_ = confirmed_;
        env_.checkpoint.persist = [this] { return save_record(); };
        journal("running");
        for (std::size_t i = 0; i < places.size() && (confirmed_ || env_.options.wait); ++i) {
            const Step& step = plan.steps[i];
            StepState& state = outcome_.steps[places[i]].state;
            TRY(step.only_locks.empty() || !recording_ ? execute(step, state)
                                                       : execute_unlocked(step, state));
            if (step.replans) {
                TRY(lock_for_new_plan());
            }
            if (outdated_plan_) {
                return {};
            }
        }
        if (!plan.summary.empty()) {
            env_.reporter.note(plan.summary);
        }
        return {};
    }

    /// The step's objects are taken before the cluster is released, and kept to the end.
    Status execute_unlocked(const Step& step, StepState& state) {
        Locks own{Locks::Mode::none, step.only_locks};
        std::erase_if(own.objects, [this](const std::string& object) {
            return std::ranges::count(env_.locked_objects, object) > 0;
        });
        std::ranges::move(TRY(acquire_locks(env_, own, other_nodes_)),
                          std::back_inserter(step_locks_));
        std::ranges::copy(own.objects, std::back_inserter(env_.locked_objects));
        const std::string before = TRY(read_topology_text(env_));
        const bool committed = topology_committed(env_);
        release_cluster();
        TRY(execute(step, state));
        TRY(regain_cluster());
        long_steps_done_.insert(completion_key(step));
        const std::string now = TRY(read_topology_text(env_));
        if (now != before) {
            env_.reporter.note("The topology has changed meanwhile, so the rest is planned again.");
            outdated_plan_ = env_.checkpoint.resumed = true;
        }
        return committed && !topology_committed(env_) ? commit_topology(env_, now) : Status();
    }

    Status lock_for_new_plan() {
        outdated_plan_ = env_.checkpoint.replanned = true;
        announced_steps_ = outcome_.steps.size();
        if (!recording_) {
            held_.clear();
            held_ = TRY(lock_topology_file(env_, Locks::Mode::exclusive));
            return {};
        }
        release_cluster();
        locks_.cluster = Locks::Mode::exclusive;
        return regain_cluster();
    }

    void release_cluster() {
        std::ranges::move(keep_object_locks(std::exchange(held_, {}), locks_),
                          std::back_inserter(step_locks_));
        Locks kept{Locks::Mode::none, env_.locked_objects};
        std::erase(kept.objects, "topology");
        publish(kept);
    }

    /// Giving up would waste what may have taken hours.
    Status regain_cluster() {
        constexpr Milliseconds shortest_wait = std::chrono::hours(6);
        held_ = TRY(await_locks(env_, locks_, other_nodes_,
                                std::max(env_.options.lock_timeout, shortest_wait)));
        publish({locks_.cluster, env_.locked_objects});
        return {};
    }

    void publish(const Locks& locks) const {
        publish_lock_holder(env_, id_, operation_.request, locks);
    }

    Status lock() {
        std::error_code unreadable; // a pipe can be read only once
        const auto loaded = std::filesystem::is_regular_file(env_.topology_file, unreadable)
                                ? config::load_topology(env_.topology_file)
                                : fail(ErrorKind::not_found, "");
        const bool member =
            loaded && loaded->topology && loaded->topology->node(env_.node) != nullptr;
        recording_ = member || env_.topology_file == env_.path(default_topology_file);
        locks_ = TRY(operation_.locks ? operation_.locks(env_) : Locks{});
        const Locks& locks = locks_;
        env_.locked_objects = locks.objects;
        if (!recording_) {
            held_ = TRY(lock_topology_file(env_, locks.cluster));
            return {};
        }
        if (member && !locks.local_only) {
            const site::NodeNames down = down_nodes(env_);
            const auto is_up = [&](const std::string& node) { return !down.contains(node); };
            std::ranges::copy_if(other_node_names(env_, *loaded->topology),
                                 std::back_inserter(other_nodes_), is_up);
            for (const std::string& node : other_nodes_) {
                if (!loaded->topology->node(node)->remote) {
                    copies_.add_node(node);
                }
            }
        }
        held_ = TRY(await_locks(env_, locks, other_nodes_, env_.options.lock_timeout));
        Locks markers{Locks::Mode::none, {id_}, true};
        if (operation_.resumable) {
            markers.objects.push_back(request_object(operation_.request));
        }
        markers_ = TRY(acquire_locks(env_, markers, {}));
        publish(locks);
        const bool writes_topology = locks.cluster == Locks::Mode::exclusive ||
                                     std::ranges::count(locks.objects, "topology") > 0;
        const auto unfinished = unfinished_topology_command(env_);
        return unfinished || !writes_topology ? Status() : fail(unfinished.error());
    }

    Status load_checkpoint() {
        Checkpoint& checkpoint = env_.checkpoint;
        const std::string command = unfinished_topology_command(env_).value_or("");
        if (command == checkpoint.command ||
            (!command.empty() && operation_.canonical &&
             operation_.canonical(command) == operation_.request)) {
            checkpoint.command = command;
            checkpoint.resumed = true;
        }
        if (auto stored = TRY(read_operation_record(env_, operation_.request))) {
            checkpoint.resumed = true;
            checkpoint.values = std::move(stored->values);
            record_.operation.started = stored->operation.started;
            if (started_ms_ / 1000 - stored->updated > completed_lifetime_s) {
                std::erase_if(checkpoint.values, [](const auto& each) {
                    return each.first.starts_with(completed_prefix);
                });
            }
            env_.reporter.warning(fmt::format("This continues the unfinished run of {}.",
                                              local_time(stored->operation.started)));
        }
        outcome_.resumed = checkpoint.resumed;
        return {};
    }

    static std::string completion_key(const Step& step) {
        return fmt::format("{}{}: {}", completed_prefix, step.node, step.name);
    }

    /// Lists all steps in the outcome. Returns where those that remain in PLAN are in that list.
    std::vector<std::size_t> drop_completed(Plan& plan) {
        const auto completed = [this](const Step& step) {
            return long_steps_done_.contains(completion_key(step)) ||
                   (step.once && env_.checkpoint.values.contains(completion_key(step)));
        };
        std::vector<std::size_t> places;
        for (const Step& step : plan.steps) {
            if (!completed(step)) {
                places.push_back(outcome_.steps.size());
            }
            outcome_.steps.push_back(
                {{step.node, step.name, step.effect, step.details, step.once, {}},
                 completed(step) ? StepState::skipped : StepState::planned});
        }
        std::erase_if(plan.steps, completed);
        return places;
    }

    Status execute(const Step& step, StepState& state) {
        record_.operation.step = step.node.empty() ? step.name : step.node + ": " + step.name;
        warn_unless(save_record());
        env_.reporter.step_started(step);
        env_.step_had_no_effect = false;
        Status done = step.run();
        state = done ? StepState::done : StepState::failed;
        if (done && step.once) {
            warn_unless(env_.checkpoint.save(completion_key(step), "yes"));
        }
        if (step.effect != Effect::none && (done || !env_.step_had_no_effect)) {
            const bool more = std::ranges::any_of(outcome_.steps, [](const StepOutcome& each) {
                return each.state == StepState::planned && each.step.effect != Effect::none;
            });
            outcome_.applied = done && !more && !step.replans ? std::optional(true) : std::nullopt;
        }
        return done;
    }

    Status save_record() {
        if (!recording_ || !operation_.resumable) {
            return {};
        }
        record_.updated = env_.unix_time_ms() / 1000;
        record_.values = env_.checkpoint.values;
        record_.values["command"] = env_.checkpoint.command;
        TRY(write_operation_record(env_, record_));
        if (!env_.checkpoint.values.empty() || topology_committed(env_)) {
            copies_.update(record_);
        }
        return {};
    }

    /// A failure leaves nothing to continue if it came before the first change or after the last.
    void close_record() {
        const bool committed = topology_committed(env_);
        const bool partial =
            !outcome_.applied.has_value() || (outcome_.resumed && outcome_.applied == false);
        if (outcome_.error && (partial || committed || !env_.checkpoint.values.empty())) {
            record_.operation.error = outcome_.error->message;
            warn_unless(save_record());
            if (operation_.resumable) {
                env_.reporter.warning("The command is not finished, run it again to continue.");
            }
            return;
        }
        // The record last: this takes a while, and a run that is killed must remain repeatable.
        copies_.remove(operation_.request, outcome_.resumed);
        remove_operation_record(env_, operation_.request);
        if (committed) {
            remove_unfinished_topology_command(env_);
        }
    }

    void journal(const char* result) {
        // Timers run such operations every few minutes, mostly with nothing to do.
        const bool idle = !operation_.resumable && outcome_.steps.empty() &&
                          (!outcome_.error || outcome_.error->source == ErrorSource::cluster);
        if (!recording_ || idle) {
            return;
        }
        warn_unless(append_to_journal(
            env_, id_,
            {.time_ms = started_ms_,
             .node = env_.node,
             .kind = "operation",
             .text = "twinsite " + (operation_.command_line.empty() ? operation_.request
                                                                    : operation_.command_line),
             .user = env_.user,
             .result = result,
             .error = outcome_.error ? outcome_.error->message : "",
             .duration_ms = env_.unix_time_ms() - started_ms_}));
    }

    /// A full disk must not prevent a drain or a recovery.
    void warn_unless(const Status& stored) {
        if (!stored && !std::exchange(warned_, true)) {
            env_.reporter.warning("This operation cannot be recorded: " + stored.error().message);
        }
    }
};

} // namespace

Outcome run(Environment& env, const Operation& operation) {
    return OperationRun(env, operation).run();
}

} // namespace twinsite::operations
