#pragma once

#include "tests/unit/cluster_model/cluster.hpp"

#include <functional>
#include <set>

namespace twinsite::cluster_model {

/// Receives the events that led to a violation.
using Report = std::function<void(const std::string& events, const State& state)>;

/// Plays every sequence of up to DEPTH events. Each follows the previous one after 0.5 s (before
/// anything is detected), after 7 s (during recovery), or once the cluster has settled.
class Search {
public:
    Search(Cluster& cluster, std::vector<Event> events, Report report)
        : cluster_(cluster)
        , events_(std::move(events))
        , report_(std::move(report)) {}

    void run(int depth, const std::string& path = "");
    /// Only the sequences that begin with EVENT.
    void play(const Event& event, int depth, const std::string& path = "");
    [[nodiscard]] std::size_t sequences() const { return sequences_; }

private:
    Cluster& cluster_;
    std::vector<Event> events_;
    Report report_;
    std::size_t sequences_ = 0;
    std::set<std::pair<std::uint64_t, int>> settled_{}; ///< with the remaining depth
};

/// Up to eight random events, with random site sizes and timing. Checks safety throughout, and
/// recovery after the repair. With MISTAKES, grants are enabled.
void play_random(unsigned seed, bool mistakes, const Report& report);

} // namespace twinsite::cluster_model
