// The one place that locks, confirms, executes, resumes and journals operations.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct Operation {
    /// The request's values as a canonical command line, such as "drain node a". Equal requests
    /// have equal text.
    std::string request;
    std::function<Result<Plan>(Environment&)> plan;
    std::function<Result<Locks>(Environment&)> locks{};
    /// False if a failed or killed run leaves nothing to finish, as with a backup.
    bool resumable = true;
    /// The canonical form of a command line that release 0.1.0 recorded as it was typed.
    std::function<std::string(const std::string&)> canonical{};
    std::string command_line{}; ///< with all options, for the journal; "": REQUEST
};

template <typename Request>
Operation make_operation(std::string text, const Request& request) {
    Operation operation{std::move(text),
                        [request](Environment& env) { return plan(env, request); }};
    if constexpr (requires(Environment & env) { locks(env, request); }) {
        operation.locks = [request](Environment& env) { return locks(env, request); };
    }
    if constexpr (requires { request.resumable(); }) {
        operation.resumable = request.resumable();
    }
    return operation;
}

enum class StepState { planned, skipped, done, failed };

struct StepOutcome {
    Step step; ///< without its function
    StepState state = StepState::planned;
};

struct Outcome {
    std::vector<StepOutcome> steps{};
    std::optional<Error> error{}; ///< also set when a change was not confirmed
    /// Whether anything was changed. None: partly, or unknown.
    std::optional<bool> applied = false;
    bool resumed = false;
    bool findings_remain = false;
};

/// Previews OPERATION, or executes it if env.options confirms it.
Outcome run(Environment& env, const Operation& operation);

struct UnfinishedOperation {
    std::string request; ///< "twinsite REQUEST --yes" continues it
    std::string node{};
    std::string user{};
    std::int64_t started = 0; ///< Unix time; 0: unknown
    std::string step{};       ///< the last one that was started
    std::string error{};      ///< "": killed, or still running
    bool running = false;
};

/// Those that were started on this node. Reads local files only.
Result<std::vector<UnfinishedOperation>> unfinished_operations(const Environment& env);
/// The same for all reachable nodes, over ssh.
Result<std::vector<UnfinishedOperation>> unfinished_operations(Environment& env,
                                                               const site::Topology& topology);

} // namespace twinsite::operations
