// Plans moves on the load model, then verifies each batch of them on a real topology.
#include "lib/site/change/load_model.hpp"
#include "lib/site/predict/normal_load.hpp"

#include <twinsite/site/check.hpp>

#include <algorithm>
#include <set>
#include <span>
#include <utility>

namespace twinsite::site {

namespace {

using VmOnHost = std::pair<std::size_t, std::size_t>;

struct BalanceStep {
    std::vector<VmOnHost> places{};
    const StorageGroup* group = nullptr; ///< nullptr: one VM changes its host
    std::size_t site = 0;                ///< where the group goes

    void apply(LoadModel& model) const {
        for (const auto& [vm, host] : places) {
            model.move_vm(vm, host);
        }
        for (std::size_t i = 0; group != nullptr && i < group->luns.size(); ++i) {
            model.move_lun(group->luns[i], site);
        }
    }
};
using BalanceSteps = std::vector<BalanceStep>;

/// What a plan must not make worse.
class FailoverSafety {
public:
    explicit FailoverSafety(const Topology& topology) {
        if (const NormalLoad load(topology); load.known()) {
            losses_ = load.all_losses();
        }
        for (const Finding& finding : check(topology)) {
            findings_.emplace(finding.code, finding.where);
        }
    }

    [[nodiscard]] bool is_as_good_as(const FailoverSafety& before) const {
        const auto no_worse = [](const LossReport& now, const LossReport& then) {
            return now.verdict <= then.verdict &&
                   now.excluded_vms.size() <= then.excluded_vms.size() &&
                   (now.verdict != LossVerdict::does_not_fit ||
                    now.displaced_mib - now.free_mib <= then.displaced_mib - then.free_mib);
        };
        return std::ranges::includes(before.findings_, findings_) &&
               std::ranges::equal(losses_, before.losses_, no_worse);
    }

private:
    std::vector<LossReport> losses_;
    std::set<std::pair<std::string, std::string>> findings_;
};

/// VMs without a "host" are spread anew after any change. Those that would not end up on their
/// WANTED host get one, which may displace others in turn.
void pin_displaced(Topology& topology, const std::vector<std::string>& wanted) {
    constexpr unsigned selective_rounds = 8;
    for (unsigned round = 0; round <= selective_rounds; ++round) {
        const auto preferred = preferred_hosts(topology);
        std::set<std::string_view> unsettled;
        for (std::size_t i = 0; i < wanted.size(); ++i) {
            Vm& vm = topology.vms[i];
            if (vm.host.empty() && !wanted[i].empty() && preferred[i] != wanted[i]) {
                vm.host = wanted[i];
                unsettled.insert(vm.home);
            }
        }
        if (unsettled.empty()) {
            return;
        }
        for (std::size_t i = 0; round == selective_rounds && i < wanted.size(); ++i) {
            Vm& vm = topology.vms[i];
            if (vm.host.empty() && unsettled.contains(vm.home)) {
                vm.host = wanted[i];
            }
        }
    }
}

class BalancePlanner {
public:
    BalancePlanner(const Topology& topology, const Load& load, const BalanceLimits& limits)
        : topology_(topology)
        , limits_(limits)
        , groups_(limits.within_site ? std::vector<StorageGroup>() : storage_groups(topology))
        , safety_(topology)
        , start_(topology, load)
        , model_(start_)
        , most_(limits.max_moves.value_or(std::numeric_limits<std::size_t>::max())) {}

    /// Hosts come first: a migration within a site disturbs less than the move of a LUN.
    Balance plan() {
        add_batch(&BalancePlanner::host_steps);
        while (add_batch(&BalancePlanner::site_steps) && add_batch(&BalancePlanner::host_steps)) {
        }
        return {moves(), steps_.empty() ? topology_ : topology_for(model_)};
    }

private:
    using Search = BalanceSteps (BalancePlanner::*)(LoadModel, std::size_t) const;

    struct Candidate {
        double gain = 0;
        VmOnHost place{};
    };

    [[nodiscard]] Candidate best_of(const LoadModel& model,
                                    const std::vector<std::size_t>& vms) const {
        Candidate best;
        for (const std::size_t vm : vms) {
            for (const std::size_t host : model.hosts_in(model.site_of_vm(vm))) {
                const BalanceGain gain = model.host_gain(vm, host);
                if (gain.value() > best.gain && gain.useful() && model.accepts(host, vm) &&
                    !unsafe_places_.contains({vm, host})) {
                    best = {gain.value(), {vm, host}};
                }
            }
        }
        return best;
    }

    /// Each step searches one host: the one whose last search promised the most.
    [[nodiscard]] BalanceSteps host_steps(LoadModel model, std::size_t most) const {
        std::vector<std::vector<std::size_t>> movable(topology_.nodes.size());
        for (std::size_t vm = 0; vm < topology_.vms.size(); ++vm) {
            if (model.host_of(vm) != LoadModel::nowhere &&
                !limits_.moved.contains(topology_.vms[vm].name)) {
                movable[model.host_of(vm)].push_back(vm);
            }
        }
        BalanceSteps steps;
        std::vector<double> promised(movable.size());
        const auto exhausted = [&] { return promised.empty() || std::ranges::max(promised) <= 0; };
        while (steps.size() < most) {
            if (exhausted()) {
                std::ranges::transform(movable, promised.begin(),
                                       [&](const auto& vms) { return best_of(model, vms).gain; });
            }
            if (exhausted()) {
                break;
            }
            const auto host =
                static_cast<std::size_t>(std::ranges::max_element(promised) - promised.begin());
            const Candidate best = best_of(model, movable[host]);
            promised[host] = best.gain;
            if (best.gain > 0) {
                std::erase(movable[host], best.place.first);
                steps.push_back({.places = {best.place}});
                steps.back().apply(model);
            }
        }
        return steps;
    }

    static std::size_t best_host_in(const LoadModel& model, std::size_t site, std::size_t vm) {
        std::size_t best = LoadModel::nowhere;
        for (const std::size_t host : model.hosts_in(site)) {
            if (model.host_of(vm) != LoadModel::nowhere && model.accepts(host, vm) &&
                (best == LoadModel::nowhere ||
                 model.host_gain(vm, host).value() > model.host_gain(vm, best).value())) {
                best = host;
            }
        }
        return best;
    }

    /// The move of GROUP to the other site, and its gain: 0 if it is useless. Restores MODEL.
    std::pair<double, BalanceStep> try_group(LoadModel& model, const StorageGroup& group) const {
        const std::size_t from = model.site_of_lun(group.luns.front());
        BalanceStep step{.group = &group, .site = from == 0 ? topology_.sites.size() - 1 : 0};
        const auto in_source = [&](std::size_t lun) { return model.site_of_lun(lun) == from; };
        if (from != start_.site_of_lun(group.luns.front()) || unsafe_groups_.contains(&group) ||
            !std::ranges::all_of(group.luns, in_source)) {
            return {};
        }
        const bool useful = model.site_gain(group, step.site).useful();
        const double before = model.imbalance();
        BalanceStep undo{.group = &group, .site = from};
        std::vector<std::size_t> vms = group.vms;
        std::ranges::stable_sort(vms, std::greater<>(),
                                 [&](std::size_t vm) { return topology_.vms[vm].memory_mib; });
        for (const std::size_t vm : vms) {
            const std::size_t host = best_host_in(model, step.site, vm);
            if (host == LoadModel::nowhere) {
                undo.apply(model);
                return {};
            }
            undo.places.emplace_back(vm, model.host_of(vm));
            step.places.emplace_back(vm, host);
            model.move_vm(vm, host);
        }
        step.apply(model);
        const double gain = before - model.imbalance();
        undo.apply(model);
        return {useful || gain >= least_gain ? gain : 0, std::move(step)};
    }

    [[nodiscard]] BalanceSteps site_steps(LoadModel model, std::size_t most) const {
        BalanceSteps steps;
        for (bool moved = true; std::exchange(moved, false) && steps.size() < most;) {
            std::multimap<double, const StorageGroup*, std::greater<>> ranked;
            for (const StorageGroup& group : groups_) {
                ranked.emplace(try_group(model, group).first, &group);
            }
            for (const auto& [promised, group] : ranked) {
                if (promised <= 0 || steps.size() == most) {
                    break;
                }
                // A group that has lost much of its gain waits for the next ranking.
                if (auto [gain, step] = try_group(model, *group); gain > 0.9 * promised) {
                    step.apply(model);
                    steps.push_back(std::move(step));
                    moved = true;
                }
            }
        }
        return steps;
    }

    [[nodiscard]] std::vector<std::string> host_names(const LoadModel& model) const {
        std::vector<std::string> names(topology_.vms.size());
        for (std::size_t vm = 0; vm < names.size(); ++vm) {
            if (model.host_of(vm) != LoadModel::nowhere) {
                names[vm] = topology_.nodes[model.host_of(vm)].name;
            }
        }
        return names;
    }

    [[nodiscard]] Topology topology_for(const LoadModel& model) const {
        Topology next = topology_;
        const auto hosts = host_names(model);
        for (std::size_t i = 0; i < next.luns.size(); ++i) {
            if (model.site_of_lun(i) != start_.site_of_lun(i)) {
                next.luns[i].home = next.sites[model.site_of_lun(i)];
            }
        }
        for (std::size_t i = 0; i < next.vms.size(); ++i) {
            if (model.host_of(i) != start_.host_of(i)) {
                next.vms[i].home = topology_.nodes[model.host_of(i)].site;
                next.vms[i].host = model.site_of_vm(i) == start_.site_of_vm(i) ? hosts[i] : "";
            }
        }
        pin_displaced(next, hosts);
        return next;
    }

    static LoadModel after(LoadModel model, std::span<const BalanceStep> steps) {
        for (const BalanceStep& step : steps) {
            step.apply(model);
        }
        return model;
    }

    /// How many of STEPS are verified to be safe: usually all, otherwise found by bisection.
    std::size_t safe_prefix(const LoadModel& model, std::span<const BalanceStep> steps,
                            std::size_t& verifications) const {
        std::size_t safe = 0;
        std::size_t unsafe = steps.size() + 1;
        for (std::size_t count = steps.size(); count > safe; count = (safe + unsafe) / 2) {
            const LoadModel moved = after(model, steps.first(count));
            const Topology next = topology_for(moved);
            const bool good = normal_hosts(next) == host_names(moved) &&
                              FailoverSafety(next).is_as_good_as(safety_);
            (good ? safe : unsafe) = count;
            ++verifications;
        }
        return safe;
    }

    /// Adds the safe steps that SEARCH finds, if together they gain enough.
    bool add_batch(Search search) {
        const std::size_t budget = 20 + 20'000 / (topology_.vms.size() + 100);
        const double goal = model_.imbalance() - least_gain;
        LoadModel model = model_;
        BalanceSteps steps = steps_;
        for (std::size_t verifications = 0; verifications < budget;) {
            const BalanceSteps found = (this->*search)(model, most_ - steps.size());
            if (found.empty() || after(model, found).imbalance() > goal) {
                break;
            }
            const auto safe = std::span(found).first(safe_prefix(model, found, verifications));
            model = after(model, safe);
            steps.insert(steps.end(), safe.begin(), safe.end());
            if (safe.size() == found.size()) {
                continue;
            }
            if (const BalanceStep& culprit = found[safe.size()]; culprit.group != nullptr) {
                unsafe_groups_.insert(culprit.group);
            } else {
                unsafe_places_.insert(culprit.places.front());
            }
        }
        if (model.imbalance() > goal) {
            return false;
        }
        model_ = std::move(model);
        steps_ = std::move(steps);
        return true;
    }

    /// Each VM goes straight to its final host.
    [[nodiscard]] std::vector<Balance::Move> moves() const {
        std::vector<Balance::Move> all;
        LoadModel replay = start_;
        for (BalanceStep step : steps_) {
            Balance::Move move;
            for (auto& [vm, host] : step.places) {
                host = model_.host_of(vm);
                move.vms.push_back(topology_.vms[vm].name);
            }
            if (step.group != nullptr) {
                for (const std::size_t lun : step.group->luns) {
                    move.luns.push_back(topology_.luns[lun].name);
                }
                move.to = topology_.sites[step.site];
            } else {
                const auto [vm, host] = step.places.front();
                if (replay.host_of(vm) == host || replay.site_of_vm(vm) != model_.site_of_vm(vm)) {
                    continue;
                }
                move.to = topology_.nodes[host].name;
            }
            step.apply(replay);
            move.imbalance = replay.imbalance();
            std::ranges::sort(move.luns);
            std::ranges::sort(move.vms);
            all.push_back(std::move(move));
        }
        return all;
    }

    const Topology& topology_;
    const BalanceLimits& limits_;
    std::vector<StorageGroup> groups_;
    FailoverSafety safety_;
    LoadModel start_;
    LoadModel model_; ///< after steps_
    std::size_t most_;
    BalanceSteps steps_;
    std::set<VmOnHost> unsafe_places_;
    std::set<const StorageGroup*> unsafe_groups_;
};

} // namespace

std::vector<HostLoad> host_loads(const Topology& topology, const Load& load) {
    return LoadModel(topology, load).host_loads();
}

double imbalance(const Topology& topology, const Load& load) {
    return LoadModel(topology, load).imbalance();
}

Balance balance(const Topology& topology, const Load& load, std::size_t most) {
    return balance_within(topology, load, {.max_moves = most});
}

Balance balance(const Topology& topology, const Load& load) {
    return balance_within(topology, load, {});
}

Balance balance_within(const Topology& topology, const Load& load, const BalanceLimits& limits) {
    return BalancePlanner(with_hosts(topology, limits.moved), load, limits).plan();
}

Topology with_hosts_kept(const Topology& before, Topology after) {
    const auto hosts = preferred_hosts(before);
    std::unordered_map<std::string_view, const Node*> former;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        former.emplace(before.vms[i].name, after.node(hosts[i]));
    }
    const Reach reach(after);
    const auto spread = preferred_hosts(after);
    std::vector<std::string> wanted(after.vms.size());
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        const Vm& vm = after.vms[i];
        const Node* host = former[vm.name];
        if (!spread[i].empty() && before.node(spread[i]) == nullptr) {
            wanted[i] = spread[i]; // a new host gets its share
        } else if (host != nullptr && host->compute && host->site == vm.home &&
                   reach.reaches(host->name, vm)) {
            wanted[i] = host->name;
        }
    }
    pin_displaced(after, wanted);
    return after;
}

Topology with_hosts(Topology topology, const std::map<std::string, std::string>& moved) {
    if (moved.empty()) {
        return topology;
    }
    auto hosts = preferred_hosts(topology);
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        if (const auto found = moved.find(topology.vms[i].name); found != moved.end()) {
            topology.vms[i].host = hosts[i] = found->second;
        }
    }
    pin_displaced(topology, hosts);
    return topology;
}

} // namespace twinsite::site
