// A change to the CIB, and how Pacemaker would react to it.
#pragma once

#include <twinsite/operations/plan.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/utilization.hpp>

namespace twinsite::operations {

struct Prediction {
    site::Xml before;
    site::Xml after;
    std::vector<site::ConfigChange> changes;
    std::vector<site::Movement> movements;
    std::vector<site::Movement> interruptions; ///< a subset of the movements
    /// Foreign resources that no node can host once utilization counts. No movement shows this.
    std::vector<site::Unoffered> starved{};
    /// In maintenance mode: what Pacemaker would do when it ends.
    std::optional<std::vector<site::Movement>> when_maintenance_ends{};
    std::vector<std::string> notes{}; ///< settings that are kept although the topology lacks them
};

/// What applying TOPOLOGY would change, without running the scheduler.
Result<std::vector<site::ConfigChange>> changes_by(Environment& env,
                                                   const site::Topology& topology);
Result<Prediction> predict(Environment& env, const site::Topology& topology);
Result<Prediction> predict_change(Environment& env, site::Xml before, site::Xml after);

Json to_json(const Prediction& prediction);
std::vector<std::string> to_lines(const Prediction& prediction);
/// As notes, and as the results "changes", "movements" and "interruptions".
void report_prediction(Environment& env, const Prediction& prediction);

struct ChangeOptions {
    bool allow_restarts = false;
    std::optional<Milliseconds> wait{}; ///< for Pacemaker to complete the change
};
/// Those that the operator gave.
ChangeOptions change_options(const Environment& env);

/// Reports PREDICTION and returns the steps that make the change and wait for it. The change fails
/// if an admin has changed the CIB's configuration since the prediction.
Plan plan_change(Environment& env, Prediction prediction, const ChangeOptions& options);

/// Checks TOPOLOGY, then predict() and plan_change().
Result<Plan> plan_apply(Environment& env, const site::Topology& topology,
                        const ChangeOptions& options);
/// Plans and executes it inside a step.
Status apply_topology(Environment& env, const site::Topology& topology,
                      const ChangeOptions& options);

} // namespace twinsite::operations
