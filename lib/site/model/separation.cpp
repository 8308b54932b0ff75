#include "lib/site/model/separation.hpp"

#include "lib/site/model/placement.hpp"

#include <algorithm>

namespace twinsite::site {

namespace {

/// Backtracking over VMs that rules connect.
class SeparationSearch {
public:
    SeparationSearch(const Topology& topology, std::vector<std::string>& hosts)
        : topology_(topology)
        , hosts_(hosts)
        , reach_(topology)
        , separation_(topology) {}

    void run() {
        for (std::size_t i = 0; i < hosts_.size(); ++i) {
            unvisited_.emplace(topology_.vms[i].name, i);
        }
        for (std::size_t i = 0; i < hosts_.size(); ++i) {
            const Vm& vm = topology_.vms[i];
            if (!separation_.partners(vm).empty() && unvisited_.erase(vm.name) > 0) {
                collect_connected(i);
                steps_left_ = 20'000;
                place(0);
            }
        }
    }

private:
    struct Choice {
        std::size_t vm = 0;
        std::vector<std::string_view> hosts{}; ///< the current one first
    };

    [[nodiscard]] Choice choice_of(std::size_t at) const {
        const Vm& vm = topology_.vms[at];
        Choice choice{.vm = at};
        for (const Node& node : topology_.nodes) {
            if (node.name == hosts_[at]) {
                choice.hosts.insert(choice.hosts.begin(), node.name);
            } else if (vm.host.empty() && node.compute && node.site == vm.home &&
                       reach_.reaches(node.name, vm)) {
                choice.hosts.emplace_back(node.name);
            }
        }
        return choice;
    }

    void collect_connected(std::size_t first) {
        choices_ = {choice_of(first)};
        for (std::size_t next = 0; next < choices_.size(); ++next) {
            const Vm& vm = topology_.vms[choices_[next].vm];
            for (const auto& partner : separation_.partners(vm)) {
                const auto found = unvisited_.find(partner.first);
                if (found != unvisited_.end() && topology_.vms[found->second].home == vm.home) {
                    choices_.push_back(choice_of(found->second));
                    unvisited_.erase(found);
                }
            }
        }
        std::ranges::stable_sort(choices_, {},
                                 [](const Choice& each) { return each.hosts.size(); });
    }

    bool place(std::size_t depth) {
        if (depth == choices_.size()) {
            return true;
        }
        const Choice& choice = choices_[depth];
        const Vm& vm = topology_.vms[choice.vm];
        for (const std::string_view host : choice.hosts) {
            if (--steps_left_ < 0 || separation_.clashes(host, vm) > 0) {
                continue;
            }
            separation_.assign(host, vm);
            if (place(depth + 1)) {
                hosts_[choice.vm] = host;
                return true;
            }
        }
        separation_.assign("", vm);
        return false;
    }

    const Topology& topology_;
    std::vector<std::string>& hosts_;
    Reach reach_;
    Separation separation_;
    std::unordered_map<std::string_view, std::size_t> unvisited_;
    std::vector<Choice> choices_;
    int steps_left_ = 0;
};

} // namespace

Separation::Separation(const Topology& topology) {
    for (const AntiAffinity& rule : topology.anti_affinity) {
        if (rule.by_site && rule.strict) {
            continue; // each VM is confined to its home site
        }
        for (const std::string& vm : rule.vms) {
            for (const std::string& other : rule.vms) {
                if (vm != other) {
                    partners_[vm][other] |= rule.strict;
                }
            }
        }
    }
}

const Separation::Partners& Separation::partners(const Vm& vm) const {
    static const Partners none;
    const auto found = partners_.empty() ? partners_.end() : partners_.find(vm.name);
    return found == partners_.end() ? none : found->second;
}

bool Separation::has_strict_partner(const Vm& vm) const {
    return std::ranges::any_of(partners(vm), [](const auto& each) { return each.second; });
}

void Separation::assign(std::string_view host, const Vm& vm) {
    if (const auto found = partners_.find(vm.name); found != partners_.end()) {
        hosts_[found->first] = host;
    }
}

bool Separation::is_on(std::string_view vm, std::string_view host) const {
    const auto found = hosts_.find(vm);
    return !host.empty() && found != hosts_.end() && found->second == host;
}

std::size_t Separation::clashes(std::string_view host, const Vm& vm) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        partners(vm), [&](const auto& each) { return is_on(each.first, host); }));
}

bool Separation::forbids(std::string_view host, const Vm& vm) const {
    return std::ranges::any_of(
        partners(vm), [&](const auto& each) { return each.second && is_on(each.first, host); });
}

std::vector<std::size_t> yielding_ranks(const Topology& topology) {
    const auto& vms = topology.vms;
    std::unordered_map<std::string_view, std::vector<std::size_t>> groups;
    for (std::size_t i = 0; i < vms.size(); ++i) {
        if (!vms[i].group.empty()) {
            groups[vms[i].group].push_back(i);
        }
    }
    std::vector<std::size_t> ranks(vms.size());
    std::size_t last = 0;
    const auto rank = [&](std::size_t at) { ranks[at] = ranks[at] == 0 ? ++last : ranks[at]; };
    for (auto& equals : by_priority(topology)) {
        // A recovery that the agent is going to refuse must not evict a partner.
        std::stable_partition(equals.begin(), equals.end(),
                              [&](std::size_t at) { return vms[at].restart_on_failure; });
        for (const std::size_t at : equals) {
            const auto& group = groups[vms[at].group];
            std::for_each(group.begin(), std::ranges::lower_bound(group, at), rank);
            rank(at);
        }
    }
    return ranks;
}

std::vector<std::string> separated_hosts(const Topology& topology, std::vector<std::string> hosts) {
    SeparationSearch(topology, hosts).run();
    return hosts;
}

} // namespace twinsite::site
