// An operation is a request type with `Result<Plan> plan(Environment&, const Request&)`. Planning
// changes nothing. The runner previews or executes the same steps.
#pragma once

#include <twinsite/operations/environment.hpp>

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::operations {

enum class Effect {
    change,
    destructive, ///< erases data, or interrupts a VM or a node
    none,        ///< waits or verifies; needs no confirmation
};

struct Step {
    std::string node{}; ///< "": the whole cluster
    std::string name;   ///< imperative: "create the metadata of red"
    Effect effect = Effect::change;
    std::vector<std::string> details{}; ///< lines for the preview, such as "NODE$ COMMAND"
    /// Skipped if an unfinished run completed the step with this node and name. All other steps
    /// must be idempotent.
    bool once = false;
    /// May probe again. Owns what it captures, except the Environment, which outlives it.
    std::function<Status()> run;
    bool quiet = false; ///< the operation's notes describe it, so text output need not
    /// For a long step: the objects that it needs. The locks of the cluster and the topology are
    /// released while it runs, and the rest is planned again if the topology has changed by then.
    std::vector<std::string> only_locks{};
    /// It stands for what cannot be planned yet: the runner locks the cluster and plans again.
    bool replans = false;
};

struct Plan {
    std::vector<Step> steps{};
    std::string summary{}; ///< reported after the last step
    /// The plan is shown but not executed, for example because it needs --allow-restarts.
    std::optional<Error> refusal{};

    void add(Step step) { steps.push_back(std::move(step)); }
    /// Takes the steps and the refusal of OTHER.
    void append(Plan other);
    [[nodiscard]] bool changes_anything() const;
};

/// Held from before planning until the last step. Previews take none. The default excludes every
/// other operation; `Result<Locks> locks(Environment&, const Request&)` narrows it.
struct Locks {
    enum class Mode { none, shared, exclusive };
    Mode cluster = Mode::exclusive;
    std::vector<std::string> objects{}; ///< each exclusive: "vm:web", "volume:red/data"
    bool local_only = false;            ///< other nodes are not asked
};

/// Executes PLAN inside a step, for work that cannot be planned before earlier steps have run.
Status run_steps(Environment& env, const Plan& plan);

} // namespace twinsite::operations
