#include "lab/campaign/planner.hpp"

#include "lab/campaign/dice.hpp"
#include "lab/campaign/kinds.hpp"

#include <algorithm>

namespace twinsite::lab {

namespace {

/// Longer than most failure detectors need, in a third of all cases.
constexpr double longest_pause_between_waves = 8;
constexpr double longest_pause_in_a_wave = 5;

const FaultKind& choose_kind(Dice& dice, const SitePlan& plan) {
    std::vector<const FaultKind*> lots;
    for (const FaultKind& kind : fault_kinds()) {
        if (!kind.targets(plan).empty()) {
            lots.insert(lots.end(), kind.weight, &kind);
        }
    }
    return *dice.one_of(lots);
}

const FaultKind& choose_command(Dice& dice, const SitePlan& plan) {
    std::vector<const FaultKind*> commands{find_kind("drain"), find_kind("standby"),
                                           find_kind("move")};
    std::erase_if(commands, [&](const FaultKind* kind) { return kind->targets(plan).empty(); });
    return *dice.one_of(commands);
}

Fault choose_fault(Dice& dice, const SitePlan& plan, const FaultKind& kind, double at) {
    return {std::string(kind.name), dice.one_of(kind.targets(plan)), at,
            dice.between(kind.shortest, kind.longest)};
}

} // namespace

std::uint64_t seed_of_round(std::uint64_t seed, unsigned number) {
    return Dice(seed ^ (std::uint64_t{number} << 32U)).next();
}

std::vector<Fault> plan_round(std::uint64_t seed, const SitePlan& plan, std::size_t limit) {
    Dice dice(seed);
    std::vector<Fault> faults;
    double begin = 0;
    for (std::size_t waves = 3 + dice.below(6); waves > 0; --waves) {
        double at = begin;
        for (std::size_t count = 1 + dice.below(3); count > 0 && faults.size() < limit; --count) {
            const FaultKind& kind = choose_kind(dice, plan);
            faults.push_back(choose_fault(dice, plan, kind, at));
            if (kind.needs_migration && faults.size() < limit) {
                // The next wave follows the command, and so meets its migrations.
                at += dice.between(1, longest_pause_in_a_wave);
                faults.push_back(choose_fault(dice, plan, choose_command(dice, plan), at));
            }
            begin = std::max(begin, faults.back().ends());
            at += dice.between(0, longest_pause_in_a_wave);
        }
        begin += dice.between(0, longest_pause_between_waves);
    }
    std::stable_sort(faults.begin(), faults.end(),
                     [](const Fault& one, const Fault& other) { return one.at < other.at; });
    return faults;
}

} // namespace twinsite::lab
