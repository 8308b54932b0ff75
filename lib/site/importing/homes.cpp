// Homes and hosts, from whatever draws a resource to a node or a site.
#include "lib/site/importing/locations.hpp"
#include "lib/site/importing/working.hpp"
#include "lib/site/model/placement.hpp"

#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

namespace twinsite::site::importing {

namespace {

constexpr std::string_view write_home = "Specify its home site.";

class HomeImport {
public:
    explicit HomeImport(Working& work)
        : work_(work) {}

    void run() {
        find_compute_nodes();
        const CompanionSets sets(work_);
        for (std::size_t i = 0; i < work_.topology.luns.size(); ++i) {
            const auto& mine = work_.preferences_of_lun[i];
            work_.topology.luns[i].home = drawn_to(
                mine, with_stated(mine, together(sets.of_lun(i), scores_of_lun(work_, i))));
        }
        const std::vector<SiteScores> bonds = drawn_by_luns();
        const std::vector<SiteScores> all_bonds = with_bonds_to_vms(sets, bonds);
        for (std::size_t i = 0; i < work_.topology.vms.size(); ++i) {
            Vm& vm = work_.topology.vms[i];
            const auto& mine = work_.preferences_of_vm[i];
            vm.home = drawn_to(mine, scores_of_vm_in(sets, i, all_bonds[i]));
            vm.host = host(mine, vm.home);
        }
        luns_by_their_vms();
        vms_by_companions(sets);
        const auto is_bound = [&](std::size_t vm) { return !bonds[vm].empty(); };
        vms_by_their_luns(is_bound); // an order alone says less than a group
        vms_by_their_groups();
        vms_by_their_luns([](std::size_t /*vm*/) { return true; });
        by_where_they_run();
        report_unknown();
        forget_default_hosts(work_);
    }

private:
    Working& work_;
    std::map<const Companions*, SiteScores> scores_of_sets_;

    /// A node that all VMs are kept away from runs none.
    void find_compute_nodes() {
        std::map<std::string, std::size_t> bans;
        std::set<std::pair<std::string, std::size_t>> counted;
        const auto is_ban = [&](const Preference& each) {
            return !each.node.empty() && each.score == -infinity && each.times.empty() &&
                   !work_.vms_behind(each.resource).empty();
        };
        for (const Preference& each : work_.preferences) {
            for (const std::size_t vm :
                 is_ban(each) ? work_.vms_behind(each.resource) : std::vector<std::size_t>{}) {
                bans[each.node] += counted.emplace(each.node, vm).second ? 1 : 0;
            }
        }
        for (Node& node : work_.topology.nodes) {
            if (work_.topology.vms.empty() || bans[node.name] < work_.topology.vms.size()) {
                continue;
            }
            node.compute = false;
            node.memory_mib = 0;
            for (Preference& each : work_.preferences) {
                each.placed = each.placed || (is_ban(each) && each.node == node.name);
            }
        }
    }

    /// What Pacemaker keeps on one node goes where the most draws all of it. When that decides
    /// nothing OWN is taken, of a LUN and its VMs; VMs alone have no home then.
    [[nodiscard]] SiteScores together(const Companions& companions, SiteScores own) {
        if (companions.alone()) {
            return own;
        }
        const auto [known, fresh] = scores_of_sets_.try_emplace(&companions);
        if (fresh) {
            known->second = scores_of(work_, companions);
        }
        return best_site(known->second).empty() && !companions.luns.empty() ? std::move(own)
                                                                            : known->second;
    }

    [[nodiscard]] SiteScores scores_of_vm_in(const CompanionSets& sets, std::size_t vm,
                                             const SiteScores& bonds) {
        return with_stated(work_.preferences_of_vm[vm],
                           together(sets.of_vm(vm), scores_of(work_, {{}, {vm}}, bonds)));
    }

    /// BONDS, and what colocations that are no must add for a VM in the site of another one.
    [[nodiscard]] std::vector<SiteScores> with_bonds_to_vms(const CompanionSets& sets,
                                                            std::vector<SiteScores> bonds) {
        const std::vector<SiteScores> before = bonds;
        for (const Bond& bond : work_.bonds) {
            const auto others = bond.order || bond.score <= 0 || bond.score == infinity
                                    ? std::vector<std::size_t>{}
                                    : work_.vms_behind(bond.with);
            if (others.empty() || work_.preferences_of_vm[others.front()].empty()) {
                continue;
            }
            const std::size_t other = others.front();
            const std::string home = best_site(scores_of_vm_in(sets, other, before[other]));
            for (const std::size_t vm : work_.vms_behind(bond.resource)) {
                std::int64_t& sum = bonds[vm][home];
                sum = add_scores(sum, home.empty() ? 0 : bond.score);
            }
        }
        return bonds;
    }

    /// "" when there is none, or two alike.
    static std::string best_site(const SiteScores& scores) {
        const auto best =
            std::max_element(scores.begin(), scores.end(), [](const auto& one, const auto& other) {
                return one.second < other.second;
            });
        const bool alike =
            best == scores.end() || std::any_of(scores.begin(), scores.end(), [&](const auto& one) {
                return one.first != best->first && one.second == best->second;
            });
        return alike ? std::string{} : best->first;
    }

    /// A cluster of twinsite's says what is home, whether something runs there or not.
    [[nodiscard]] SiteScores with_stated(const std::vector<std::size_t>& mine,
                                         SiteScores scores) const {
        for (const std::size_t index : mine) {
            const Preference& each = work_.preferences[index];
            if (each.constraint.starts_with(std::string(constraint_prefix) + "home-")) {
                return {{site_of(each), infinity}};
            }
        }
        return scores;
    }

    /// By VM, what colocations with LUNs add in the sites where those are at home: nothing where a
    /// LUN is promoted in both.
    [[nodiscard]] std::vector<SiteScores> drawn_by_luns() const {
        const std::vector<bool> everywhere = promoted_everywhere(work_);
        std::vector<SiteScores> drawn(work_.topology.vms.size());
        for (const Bond& bond : work_.bonds) {
            const auto luns = bond.order || bond.score <= 0 ? std::vector<std::size_t>{}
                                                            : work_.luns_behind(bond.with);
            for (const std::size_t vm :
                 luns.empty() ? std::vector<std::size_t>{} : work_.vms_behind(bond.resource)) {
                std::int64_t& sum = drawn[vm][work_.topology.luns[luns.front()].home];
                sum = add_scores(sum, everywhere[luns.front()] ? 0 : bond.score);
            }
        }
        return drawn;
    }

    /// The site with the best node; "" when there is none, or two alike. MINE are the constraints
    /// behind SCORES.
    std::string drawn_to(const std::vector<std::size_t>& mine, SiteScores scores) {
        const bool some_unknown = scores.erase("") > 0;
        std::string home = mine.empty() ? std::string{} : best_site(scores);
        if (some_unknown && !home.empty() && scores[home] <= 0) {
            home.clear();
        }
        for (const std::size_t index : mine) {
            Preference& each = work_.preferences[index];
            if (each.times.empty() && !each.is_about_nobody()) {
                const auto there = scores.find(site_of(each));
                weigh(each, home, there == scores.end() ? -infinity : there->second);
            }
        }
        return home;
    }

    [[nodiscard]] std::string site_of(const Preference& each) const {
        return each.site.empty() ? work_.site_of(each.node) : each.site;
    }

    /// SITE_SCORE is that of the best node in its site.
    void weigh(Preference& each, const std::string& home, std::int64_t site_score) {
        if (each.score < 0) {
            return keeps_away(each, home, site_score);
        }
        each.placed = true;
        if (each.score == 0 || site_of(each).empty()) {
            return; // it lets in where the cluster is opt-in, or no site is known: both was said
        }
        if (home.empty()) {
            work_.means_less(each.constraint,
                             "it prefers both sites equally, but only one can be the home site",
                             "Set \"home\".");
        } else if (site_of(each) != home) {
            work_.means_less(
                each.constraint,
                "it gives a score to the second-choice site; a topology specifies only the home "
                "site",
                "Nothing to do: resources fail over to the other site when the home site fails.");
        } else if (each.score >= infinity) {
            work_.means_less(each.constraint,
                             "its INFINITY score becomes a soft preference: availability takes "
                             "precedence over affinity",
                             "Nothing to do; \"overflow\": false keeps VMs with their LUNs.");
        }
    }

    /// What keeps away from each node of a site says that home is the other one.
    void keeps_away(Preference& each, const std::string& home, std::int64_t site_score) {
        if (each.placed || home.empty() || site_of(each) == home || site_score >= 0) {
            return;
        }
        each.placed = true;
        work_.means_less(each.constraint,
                         "it bans its resource from one site; a topology allows failover to that "
                         "site when the home site fails",
                         "Nothing to do, unless it must never run there: in that case, recreate "
                         "the constraint for twinsite's resource after apply.");
    }

    [[nodiscard]] std::string host(const std::vector<std::size_t>& mine,
                                   const std::string& home) const {
        const Preference* best = nullptr;
        for (const std::size_t index : mine) {
            const Preference& each = work_.preferences[index];
            if (each.node.empty() || each.score <= 0 || work_.site_of(each.node) != home) {
                continue;
            }
            if (best == nullptr || each.score > best->score) {
                best = &each;
            }
        }
        return best == nullptr ? std::string{} : best->node;
    }

    void luns_by_their_vms() {
        std::map<std::string, std::set<std::string>> homes; // of the VMs on each LUN
        for (const Vm& vm : work_.topology.vms) {
            for (const std::string& lun : vm.luns) {
                if (!vm.home.empty()) {
                    homes[lun].insert(vm.home);
                }
            }
        }
        for (Lun& lun : work_.topology.luns) {
            const auto found = homes.find(lun.name);
            if (lun.home.empty() && found != homes.end() && found->second.size() == 1) {
                lun.home = *found->second.begin();
                derived(fmt::format("/luns/{}/home", lun.name), "using the home site of its VMs");
            }
        }
    }

    void vms_by_their_luns(const std::function<bool(std::size_t)>& is_meant) {
        std::map<std::string, std::string> homes;
        for (const Lun& lun : work_.topology.luns) {
            homes.emplace(lun.name, lun.home);
        }
        for (std::size_t i = 0; i < work_.topology.vms.size(); ++i) {
            Vm& vm = work_.topology.vms[i];
            if (is_meant(i) && vm.home.empty() && !vm.luns.empty() &&
                !homes[vm.luns.front()].empty()) {
                vm.home = homes[vm.luns.front()];
                derived(fmt::format("/vms/{}/home", vm.name), "using the home site of its LUN");
            }
        }
    }

    /// Where Pacemaker puts a VM that nothing but others on its node draw anywhere.
    void vms_by_companions(const CompanionSets& sets) {
        std::map<const Companions*, std::string> homes; // of the VMs in each set
        for (std::size_t i = 0; i < work_.topology.vms.size(); ++i) {
            if (const std::string& home = work_.topology.vms[i].home; !home.empty()) {
                homes.try_emplace(&sets.of_vm(i), home);
            }
        }
        for (std::size_t i = 0; i < work_.topology.vms.size(); ++i) {
            Vm& vm = work_.topology.vms[i];
            const auto others = homes.find(&sets.of_vm(i));
            for (const std::size_t lun : sets.of_vm(i).luns) {
                if (vm.home.empty() && !vm.luns.empty() && !work_.topology.luns[lun].home.empty()) {
                    vm.home = work_.topology.luns[lun].home;
                    derived(fmt::format("/vms/{}/home", vm.name), "using the home site of its LUN");
                }
            }
            if (vm.home.empty() && others != homes.end()) {
                vm.home = others->second;
                derived(fmt::format("/vms/{}/home", vm.name), "using the home site of its group");
            }
        }
    }

    void vms_by_their_groups() {
        std::map<std::string, std::set<std::string>> homes;
        for (const Vm& vm : work_.topology.vms) {
            if (!vm.home.empty()) {
                homes[vm.group].insert(vm.home);
            }
        }
        for (Vm& vm : work_.topology.vms) {
            if (vm.home.empty() && !vm.group.empty() && homes[vm.group].size() == 1) {
                vm.home = *homes[vm.group].begin();
                derived(fmt::format("/vms/{}/home", vm.name), "using the home site of its group");
            }
        }
    }

    void by_where_they_run() {
        for (const auto& [resource, node] : work_.sources.running_on) {
            const std::string site = work_.site_of(node);
            if (const auto lun = work_.lun_of.find(resource);
                lun != work_.lun_of.end() && work_.topology.luns[lun->second].home.empty()) {
                work_.topology.luns[lun->second].home = site;
                derived(fmt::format("/luns/{}/home", work_.topology.luns[lun->second].name),
                        "using the site where it last ran");
            }
            if (const auto vm = work_.vm_of.find(resource);
                vm != work_.vm_of.end() && work_.topology.vms[vm->second].home.empty()) {
                work_.topology.vms[vm->second].home = site;
                derived(fmt::format("/vms/{}/home", work_.topology.vms[vm->second].name),
                        "using the site where it last ran");
            }
        }
    }

    void derived(std::string path, std::string_view how) {
        work_.not_known(std::move(path), fmt::format("no constraint specifies it; {}", how),
                        "Correct it if it belongs to the other site.");
    }

    void report_unknown() {
        for (const Lun& lun : work_.topology.luns) {
            if (lun.home.empty()) {
                work_.not_known(
                    fmt::format("/luns/{}/home", lun.name),
                    "it cannot be derived from constraints or from the home sites of its VMs",
                    std::string(write_home));
            }
        }
        for (const Vm& vm : work_.topology.vms) {
            if (vm.home.empty()) {
                work_.not_known(fmt::format("/vms/{}/home", vm.name), "no constraint specifies it",
                                std::string(write_home));
            }
        }
    }
};

} // namespace

void sort_preferences(Working& work) {
    work.preferences_of_lun.resize(work.topology.luns.size());
    work.preferences_of_vm.resize(work.topology.vms.size());
    for (std::size_t i = 0; i < work.preferences.size(); ++i) {
        for (const std::size_t lun : work.luns_behind(work.preferences[i].resource)) {
            work.preferences_of_lun[lun].push_back(i);
        }
        for (const std::size_t vm : work.vms_behind(work.preferences[i].resource)) {
            work.preferences_of_vm[vm].push_back(i);
        }
    }
}

void import_homes(Working& work) {
    HomeImport(work).run();
}

} // namespace twinsite::site::importing
