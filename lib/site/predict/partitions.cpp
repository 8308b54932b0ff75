#include "lib/site/predict/partitions.hpp"

#include <algorithm>

namespace twinsite::site {

Partitions::Partitions(const Topology& topology, const Failure& failure)
    : topology_(topology)
    , failure_(failure) {
    for (const Node& node : topology.nodes) {
        State state;
        state.node = &node;
        state.alive = !failure.nodes.contains(node.name) && !failure.sites.contains(node.site);
        // Without the link each site is a part of its own.
        state.part = failure.link && node.site != topology.sites.front() ? 1 : 0;
        nodes_.emplace(node.name, state);
    }
    find_quorum();
    if (topology.policy.isolation != Isolation::keep_home) {
        for (auto& [name, state] : nodes_) {
            // Without quorum a member ends itself within its watchdog's time.
            state.alive = state.alive &&
                          (state.node->remote || quorate_[static_cast<std::size_t>(state.part)]);
        }
    }
    if (topology.policy.isolation == Isolation::arbitrated) {
        return; // the witness knows who lives: nobody is switched off who does
    }
    // A part with quorum switches off whom it cannot see, where it reaches the power.
    std::vector<std::string_view> victims;
    for (const auto& [viewer, seen_from] : nodes_) {
        for (const auto& [name, state] : nodes_) {
            if (state.alive && quorate(viewer) && !together(viewer, name) &&
                can_be_fenced(viewer, *state.node)) {
                victims.push_back(name);
            }
        }
    }
    for (const std::string_view victim : victims) {
        nodes_.at(victim).alive = false;
    }
}

void Partitions::find_quorum() {
    const std::size_t partitions = failure_.link ? 2 : 1;
    std::vector<std::size_t> votes(partitions, 0);
    std::vector<std::uint32_t> lowest(partitions, UINT32_MAX);
    for (const auto& [name, state] : nodes_) {
        if (state.alive && !state.node->remote) {
            const auto part = static_cast<std::size_t>(state.part);
            ++votes[part];
            lowest[part] = std::min(lowest[part], state.node->id);
        }
    }
    const std::vector<Node> members = topology_.members();
    std::size_t total = members.size();
    // A confirmed site no longer counts.
    for (const Node& node : members) {
        if (failure_.confirmed_dead.contains(node.site) ||
            failure_.confirmed_nodes.contains(node.name)) {
            --total;
        }
    }
    if (!topology_.witness.empty()) {
        ++total;
        // ffsplit: the vote goes to the larger part, in a tie to the one with the lowest id.
        std::size_t winner = 0;
        for (std::size_t part = 1; part < partitions; ++part) {
            if (votes[part] > votes[winner] ||
                (votes[part] == votes[winner] && lowest[part] < lowest[winner])) {
                winner = part;
            }
        }
        if (votes[winner] > 0 && failure_.witness_vote) {
            ++votes[winner];
        }
    }
    const std::size_t all = members.size() + (topology_.witness.empty() ? 0 : 1);
    const bool arbitrated = topology_.policy.isolation == Isolation::arbitrated;
    for (const std::size_t count : votes) {
        // Each part has a vote of the arbiter, which makes it quorate.
        quorate_.push_back(arbitrated ? count > 0 : count > total / 2);
        half_.push_back(2 * count >= all);
        frozen_ = frozen_ || (count > 0 && !quorate_.back());
    }
}

bool Partitions::alive(std::string_view node) const {
    const auto found = nodes_.find(node);
    return found != nodes_.end() && found->second.alive;
}

bool Partitions::together(std::string_view a, std::string_view b) const {
    return alive(a) && alive(b) && nodes_.at(a).part == nodes_.at(b).part;
}

bool Partitions::quorate(std::string_view node) const {
    return alive(node) && quorate_[static_cast<std::size_t>(nodes_.at(node).part)];
}

bool Partitions::holds_half(std::string_view node) const {
    return alive(node) && half_[static_cast<std::size_t>(nodes_.at(node).part)];
}

bool Partitions::reaches(std::string_view viewer, std::string_view site) const {
    return !failure_.sites.contains(site) &&
           (!failure_.link || site == nodes_.at(viewer).node->site);
}

bool Partitions::can_be_fenced(std::string_view viewer, const Node& victim) const {
    if (victim.bmc && !failure_.unpowered.contains(victim.name) && reaches(viewer, victim.site)) {
        return true;
    }
    return !victim.power.empty() &&
           std::all_of(victim.power.begin(), victim.power.end(), [&](const Outlet& outlet) {
               const Pdu* pdu = topology_.pdu(outlet.pdu);
               return pdu != nullptr && !failure_.pdus.contains(pdu->name) &&
                      reaches(viewer, pdu->site);
           });
}

Standing Partitions::standing(std::string_view viewer, std::string_view node) const {
    if (together(viewer, node)) {
        return Standing::member;
    }
    const auto found = nodes_.find(node);
    if (found == nodes_.end()) {
        return Standing::unproven;
    }
    const Node& victim = *found->second.node;
    if (failure_.confirmed_dead.contains(victim.site) || failure_.confirmed_nodes.contains(node)) {
        return Standing::proven_dead;
    }
    if (!quorate(viewer)) {
        return Standing::unproven;
    }
    if (topology_.policy.isolation == Isolation::arbitrated) {
        return alive(node) ? Standing::unproven : Standing::proven_dead; // after a time
    }
    // With "majority" the watchdog is the last fencing level and always answers.
    const bool self_fenced =
        topology_.policy.isolation == Isolation::majority && !victim.watchdog.empty();
    return self_fenced || can_be_fenced(viewer, victim) ? Standing::proven_dead
                                                        : Standing::unproven;
}

} // namespace twinsite::site
