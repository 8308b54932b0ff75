// The policy behind properties, scores and windows.
#include "lib/site/importing/locations.hpp"
#include "lib/site/importing/working.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <bitset>
#include <map>
#include <set>

namespace twinsite::site::importing {

namespace {

constexpr std::size_t minutes_of_a_day = 24UL * 60;
using Minutes = std::bitset<minutes_of_a_day>;

/// "22-23", "22-", "-7" or "7" as FIRST..LAST within 0..HIGHEST; "" is all of it.
bool range_of(std::string_view text, std::int64_t highest, std::size_t& first, std::size_t& last) {
    const auto dash = text.find('-');
    const auto number = [highest](std::string_view word, std::int64_t open) {
        return word.empty() ? open : parse_integer(word, 0, highest).value_or(-1);
    };
    const std::int64_t low = text == "-" ? -1 : number(text.substr(0, dash), 0);
    const std::int64_t high = dash != std::string_view::npos
                                  ? number(text.substr(dash + 1), highest)
                              : text.empty() ? highest
                                             : low;
    first = static_cast<std::size_t>(std::max<std::int64_t>(low, 0));
    last = static_cast<std::size_t>(std::max<std::int64_t>(high, 0));
    return low >= 0 && high >= low;
}

std::string clock(std::size_t minute) {
    return fmt::format("{:02}:{:02}", minute / 60 % 24, minute % 60);
}

/// The one window that SPECS cover; "" when it is none, or the whole day.
std::string window_of(const std::vector<DateSpec>& specs) {
    Minutes open;
    for (const DateSpec& spec : specs) {
        std::size_t hour = 0;
        std::size_t last_hour = 0;
        std::size_t minute = 0;
        std::size_t last_minute = 0;
        if (!range_of(spec.hours, 23, hour, last_hour) ||
            !range_of(spec.minutes, 59, minute, last_minute)) {
            return {};
        }
        for (std::size_t h = hour; h <= last_hour; ++h) {
            for (std::size_t m = minute; m <= last_minute; ++m) {
                open.set(h * 60 + m);
            }
        }
    }
    std::string window;
    std::size_t edges = 0;
    std::size_t start = 0;
    for (std::size_t m = 0; m < minutes_of_a_day; ++m) {
        if (open[m] && !open[(m + minutes_of_a_day - 1) % minutes_of_a_day]) {
            ++edges;
            start = m;
        }
    }
    if (edges != 1) {
        return {};
    }
    return fmt::format("{}-{}", clock(start), clock(start + open.count()));
}

class PolicyImport {
public:
    explicit PolicyImport(Working& work)
        : work_(work)
        , policy_(work.topology.policy) {}

    void run() {
        isolation();
        if (defaults_change_) {
            work_.means_less(
                "rsc_defaults", "it has rule-based values, which were not imported",
                "Choose \"failback\"; use a window if stickiness depended on the time of day.");
        }
        bonds();
        if (!window()) {
            failback();
        }
    }

private:
    Working& work_;
    Policy& policy_;
    bool defaults_change_ = false;
    Values defaults_ = work_.inventory.references().values(work_.section("rsc_defaults"),
                                                           "meta_attributes", &defaults_change_);
    Values properties_ = work_.properties();

    void isolation() {
        const auto value = [&](std::string_view name) {
            const auto found = properties_.find(name);
            return found == properties_.end() ? std::string{} : found->second;
        };
        const std::string quorum = to_lower(value("no-quorum-policy"));
        const auto& nodes = work_.topology.nodes;
        const bool watched = std::any_of(nodes.begin(), nodes.end(),
                                         [](const Node& node) { return !node.watchdog.empty(); });
        const bool stop = quorum.empty() || quorum == "stop";
        const bool majority = same_word("no-quorum-policy", quorum, "suicide") || (stop && watched);
        const bool arbiters =
            policy_.isolation == Isolation::arbitrated || // from corosync.conf
            std::ranges::count(work_.inventory.items(), "stonith:fence_arbiter", &Item::kind) > 0;
        if (arbiters && (majority || quorum == "freeze")) {
            policy_.isolation = Isolation::arbitrated;
        } else {
            policy_.isolation = majority ? Isolation::majority : Isolation::keep_home;
        }
        if (stop && watched) {
            work_.means_less("no-quorum-policy",
                             "it is stop, and a node without quorum self-fences through its "
                             "watchdog; this matches the majority policy",
                             "Choose \"isolation\" (docs/admin/isolation.md); apply then sets it.");
        }
        if (!majority && quorum != "freeze") {
            work_.means_less(
                "no-quorum-policy",
                fmt::format("it is {}, which matches no isolation policy; using keep-home",
                            quorum.empty() ? "not set (stop)" : printable(quorum)),
                "Choose \"isolation\" (docs/admin/isolation.md); apply then sets it.");
        }
        if (parse_boolean(value("stonith-enabled")).value_or(true) == false) {
            work_.means_less("stonith-enabled", "fencing is disabled; apply enables it",
                             "List every node's outlets in \"power\" before you apply.");
        }
    }

    bool window() {
        std::string window;
        for (Preference& each : work_.preferences) {
            if (each.times.empty() || each.score <= 0 ||
                (work_.luns_behind(each.resource).empty() &&
                 work_.vms_behind(each.resource).empty())) {
                continue;
            }
            const std::string mine = window_of(each.times);
            if (mine.empty() || (!window.empty() && mine != window)) {
                continue; // stays unplaced, and is said so
            }
            window = mine;
            each.placed = true;
        }
        if (window.empty()) {
            return false;
        }
        policy_.failback = Failback::window;
        policy_.window = window;
        return true;
    }

    [[nodiscard]] std::int64_t stickiness(const Item& item) const {
        for (const Values* values : {&item.meta, &defaults_}) {
            if (const auto found = values->find("resource-stickiness"); found != values->end()) {
                return score_of(found->second).value_or(0);
            }
        }
        if (const auto old = properties_.find("default-resource-stickiness");
            old != properties_.end()) { // Pacemaker 1.1
            return score_of(old->second).value_or(0);
        }
        return item.clone.empty() ? 0 : 1; // Pacemaker's default for clones
    }

    /// That of all on one node sums up.
    [[nodiscard]] std::map<const Companions*, std::int64_t>
    stickiness_of(const CompanionSets& sets) const {
        std::map<const Companions*, std::int64_t> sums;
        for (const Item& item : work_.inventory.items()) {
            if (const auto lun = work_.lun_of.find(item.id); lun != work_.lun_of.end()) {
                sums[&sets.of_lun(lun->second)] += stickiness(item);
            } else if (const auto vm = work_.vm_of.find(item.id); vm != work_.vm_of.end()) {
                sums[&sets.of_vm(vm->second)] += stickiness(item);
            }
        }
        return sums;
    }

    /// Manual where what is away stays there: stickiness outweighs home.
    void failback() {
        std::size_t returns = 0;
        std::size_t stays = 0;
        const auto count = [&](std::int64_t home, std::int64_t stick) {
            if (home > 0) {
                ++(stick >= home ? stays : returns);
            }
        };
        const CompanionSets sets(work_);
        const std::map<const Companions*, std::int64_t> stick = stickiness_of(sets);
        std::set<const Companions*> counted;
        const auto count_set = [&](const Companions& set, std::string_view home) {
            if (counted.insert(&set).second) {
                count(drawn_home(scores_of(work_, set), home), stick.at(&set));
            }
        };
        for (std::size_t i = 0; i < work_.topology.luns.size(); ++i) {
            count_set(sets.of_lun(i), work_.topology.luns[i].home);
        }
        const bool luns_tell = returns + stays > 0;
        for (std::size_t i = 0; !luns_tell && i < work_.topology.vms.size(); ++i) {
            count_set(sets.of_vm(i), work_.topology.vms[i].home);
        }
        if (returns + stays == 0 && !(work_.lun_of.empty() && work_.vm_of.empty())) {
            policy_.failback = Failback::manual;
            return work_.means_less(
                "/policy/failback",
                "no constraint moves resources back to a home site; using manual",
                "Choose \"failback\".");
        }
        policy_.failback = stays > returns ? Failback::manual : Failback::automatic;
        if (stays > 0 && returns > 0) {
            work_.means_less(
                "resource-stickiness",
                fmt::format("{} fail back automatically and {} do not; using {} for all", returns,
                            stays, to_string(policy_.failback)),
                "Choose \"failback\".");
        }
    }

    /// Whether a VM goes where its LUN goes, rather than home.
    enum class Tie { none, weak, strong };

    /// Of a VM that nothing but an order binds, and that is at home elsewhere than its LUN.
    [[nodiscard]] bool lives_apart(const Vm& vm) const {
        const auto& luns = work_.topology.luns;
        const auto lun = std::find_if(luns.begin(), luns.end(), [&](const Lun& each) {
            return !vm.luns.empty() && each.name == vm.luns.front();
        });
        return lun != luns.end() && !vm.home.empty() && !lun->home.empty() && vm.home != lun->home;
    }

    /// vm_follows_lun and overflow, from how VMs are bound to their LUNs.
    void bonds() {
        std::size_t infinite = 0;
        std::vector<Tie> ties(work_.topology.vms.size(), Tie::none);
        std::vector<std::optional<std::int64_t>> homes(ties.size());
        for (const Bond& bond : work_.bonds) {
            if (bond.order || bond.score <= 0 || work_.luns_behind(bond.with).empty()) {
                continue;
            }
            const auto vms = work_.vms_behind(bond.resource);
            infinite +=
                !vms.empty() && bond.score == infinity && work_.is_site_attribute(bond.by) ? 1 : 0;
            for (const std::size_t vm : vms) {
                if (!homes[vm]) {
                    homes[vm] = drawn_home(scores_of_vm(work_, vm), work_.topology.vms[vm].home);
                }
                const bool weak = bond.score < infinity && bond.score <= *homes[vm];
                ties[vm] = std::max(ties[vm], weak ? Tie::weak : Tie::strong);
            }
        }
        for (std::size_t vm = 0; vm < ties.size(); ++vm) {
            if (ties[vm] == Tie::none && lives_apart(work_.topology.vms[vm])) {
                ties[vm] = Tie::weak;
            }
        }
        const auto weak = std::count(ties.begin(), ties.end(), Tie::weak);
        const auto strong = std::count(ties.begin(), ties.end(), Tie::strong);
        policy_.vm_follows_lun = weak == 0 || strong >= weak;
        policy_.overflow = infinite == 0 || !policy_.vm_follows_lun;
        if (weak > 0 && strong > 0) {
            work_.means_less(
                "/policy/vm_follows_lun",
                fmt::format(
                    "{} VM(s) follow their LUN and {} stay in their home site; using {} for all",
                    strong, weak, policy_.vm_follows_lun),
                "Choose \"vm_follows_lun\".");
        }
    }
};

} // namespace

void import_policy(Working& work) {
    PolicyImport(work).run();
}

} // namespace twinsite::site::importing
