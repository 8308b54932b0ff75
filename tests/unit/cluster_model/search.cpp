#include "tests/unit/cluster_model/search.hpp"

#include <random>

namespace twinsite::cluster_model {

void Search::run(int depth, const std::string& path) {
    if (depth == 0 || !cluster_.state().violation.empty()) {
        return;
    }
    const Cluster::Snapshot before = cluster_.snapshot();
    for (const Event& event : events_) {
        play(event, depth, path);
        cluster_.restore(before);
    }
}

void Search::play(const Event& event, int depth, const std::string& path) {
    if (!cluster_.apply(event)) {
        return;
    }
    ++sequences_;
    const std::string here = path + cluster_.describe(event);
    cluster_.run(tick);
    run(depth - 1, here + ", 0.5 s, ");
    cluster_.run(7'000 - tick);
    run(depth - 1, here + ", 7 s, ");
    cluster_.settle();
    if (cluster_.state().violation.empty() &&
        settled_.emplace(cluster_.fingerprint(), depth).second) {
        run(depth - 1, here + ", settled, ");
        cluster_.repair();
    }
    if (!cluster_.state().violation.empty()) {
        report_(here, cluster_.state());
    }
}

void play_random(unsigned seed, bool mistakes, const Report& report) {
    std::mt19937 random(seed);
    const auto ticks = [&](unsigned least, unsigned most) {
        return tick * static_cast<Time>(least + random() % (most - least + 1));
    };
    Cluster cluster({.hosts = {1 + random() % 3, 1 + random() % 3},
                     .detection = ticks(5, 10),
                     .guest_shutdown = ticks(2, 300),
                     .reboot = ticks(24, 120),
                     .grants = mistakes});
    const std::vector<Event> events = cluster.events(mistakes);
    for (auto left = 2 + random() % 7; left > 0; --left) {
        // Choosing the kind first keeps the faults of single hosts from crowding out partitions.
        const auto kind = static_cast<Fault>(random() % (static_cast<Id>(events.back().fault) + 1));
        std::vector<Event> choice = events;
        std::erase_if(choice, [&](const Event& each) { return each.fault != kind; });
        cluster.apply(choice[random() % choice.size()]);
        cluster.run(ticks(1, random() % 2 == 0 ? 24 : 200));
    }
    cluster.run(100'000);
    cluster.repair();
    if (!cluster.state().violation.empty()) {
        report("seed " + std::to_string(seed), cluster.state());
    }
}

} // namespace twinsite::cluster_model
