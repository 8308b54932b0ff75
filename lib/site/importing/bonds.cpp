#include "lib/site/importing/bonds.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <string>

namespace twinsite::site::importing {

namespace {

/// A resource_set, or what a template or tag stands for.
struct Set {
    std::vector<std::string> resources;
    bool sequential = true;
    bool all = true; ///< of an order: whether the next set waits for each of them
    std::string_view role;
    std::string_view score;
    std::string_view action;
    std::string_view kind;
};

/// Two large sets have more pairs than anybody can look at.
constexpr std::size_t most_pairs = 200000;

class BondReader {
public:
    BondReader(Working& work, const Xml& constraint)
        : work_(work)
        , constraint_(constraint)
        , id_(constraint.get("id"))
        , order_(constraint.name == "rsc_order") {}

    void run() {
        if (constraint_.has("score-attribute") || constraint_.has("score-attribute-mangle")) {
            return odd("its score is a node attribute");
        }
        if (!order_ && !score_of(score())) {
            return odd("its score is not a number");
        }
        if (constraint_.child("lifetime") != nullptr) {
            return odd("it applies only for a limited time");
        }
        std::vector<Set> sets = read_sets();
        if (!broken_) {
            check_words(sets);
        }
        if (broken_) {
            return;
        }
        if (pairs(sets) > most_pairs) {
            return odd("it refers to too many resources to analyze");
        }
        const std::size_t before = work_.bonds.size();
        for (std::size_t i = 0; i < sets.size(); ++i) {
            within(sets[i]);
            if (i > 0) {
                between(sets[i - 1], sets[i]);
            }
        }
        if (work_.bonds.size() == before && !broken_) {
            work_.not_placed(id_, "it does not link any resources", "Remove it.");
        }
    }

private:
    Working& work_;
    const Xml& constraint_;
    std::string id_;
    bool order_;
    bool broken_ = false; ///< it has no effect, and that was said

    void odd(std::string why) {
        broken_ = true;
        work_.not_placed(id_, std::move(why), std::string(cannot_say));
    }

    /// What a pair of resources cannot say.
    void check_words(const std::vector<Set>& sets) {
        for (const Set& set : sets) {
            if (is_unpromoted_role(set.role)) {
                return odd("it applies to unpromoted instances, but VMs use the promoted one");
            }
            const bool is_last = &set == &sets.back(); // nobody waits for it
            if (order_ && !set.all && set.resources.size() > 1 && !is_last) {
                return odd("it requires only one of several resources (require-all=false), but a "
                           "VM in a topology needs all its LUNs");
            }
        }
    }

    /// A colocation without a score has none, and no effect.
    [[nodiscard]] std::string_view score() const {
        return constraint_.has("score") ? constraint_.get("score") : std::string_view("0");
    }

    void add_meant(Set& set, std::string_view reference) {
        const auto meant = work_.inventory.meant_by(reference);
        if (meant.empty() && !broken_) {
            broken_ = true;
            report_dangling(work_, id_, reference);
        }
        set.resources.insert(set.resources.end(), meant.begin(), meant.end());
    }

    std::vector<Set> read_sets() {
        std::vector<Set> sets;
        const char* one = order_ ? "first" : "rsc";
        const char* other = order_ ? "then" : "with-rsc";
        if (constraint_.has(one) || constraint_.has(other)) {
            for (const char* side : {one, other}) {
                Set set;
                add_meant(set, constraint_.get(side));
                set.sequential = false;
                if (order_) {
                    set.action = constraint_.get(side == one ? "first-action" : "then-action");
                } else {
                    set.role = constraint_.get(side == one ? "rsc-role" : "with-rsc-role");
                }
                sets.push_back(std::move(set));
            }
            if (!order_ && sets[0].resources.size() > 1 && sets[1].resources.size() > 1) {
                odd("Pacemaker ignores a colocation of two templates or tags");
            }
            return sets;
        }
        for (const Xml& child : constraint_.children) {
            if (child.name == "resource_set") {
                const Xml& xml = work_.inventory.references().of(child);
                Set set;
                for (const std::string& member : members_of(xml)) {
                    add_meant(set, member);
                }
                set.sequential = parse_boolean(xml.get("sequential")).value_or(true);
                set.all = parse_boolean(xml.get("require-all")).value_or(true);
                set.role = xml.get("role");
                set.score = xml.get("score");
                set.action = xml.get("action");
                set.kind = xml.get("kind");
                sets.push_back(std::move(set));
            }
        }
        return sets;
    }

    [[nodiscard]] static std::size_t pairs(const std::vector<Set>& sets) {
        std::size_t count = 0;
        for (std::size_t i = 1; i < sets.size(); ++i) {
            count += sets[i - 1].resources.size() * sets[i].resources.size();
        }
        return count;
    }

    /// Each with the one before it.
    void within(const Set& set) {
        const std::string_view score = set.score.empty() ? this->score() : set.score;
        const bool apart = !order_ && score_of(score).value_or(0) < 0;
        if (!set.sequential && !apart) {
            return;
        }
        for (std::size_t i = 1; i < set.resources.size(); ++i) {
            bind(set.resources[i], set.resources[i - 1], score, set, set);
        }
    }

    /// Colocated sets: the first one goes where the second one is. Of a sequence only the end that
    /// meets the other set is bound; the rest follows from it.
    void between(const Set& one, const Set& other) {
        if (order_) {
            for (const std::string& first : ends(one, false)) {
                for (const std::string& then : ends(other, true)) {
                    bind(then, first, {}, one, other);
                }
            }
            return;
        }
        for (const std::string& resource : ends(one, true)) {
            for (const std::string& with : ends(other, false)) {
                bind(resource, with, score(), one, other);
            }
        }
    }

    static std::span<const std::string> ends(const Set& set, bool front) {
        const std::span<const std::string> all(set.resources);
        if (!set.sequential || all.empty()) {
            return all;
        }
        return front ? all.first(1) : all.last(1);
    }

    void bind(const std::string& resource, const std::string& with, std::string_view score,
              const Set& set, const Set& next) {
        Bond bond;
        bond.constraint = id_;
        bond.resource = resource;
        bond.with = with;
        bond.order = order_;
        bond.score = order_ ? infinity : score_of(score).value_or(0);
        if (order_) {
            const std::string_view kind =
                set.kind.empty() ? constraint_.get("kind") : std::string_view(set.kind);
            bond.optional =
                kind == "Optional" || (kind.empty() && constraint_.has("score") &&
                                       score_of(constraint_.get("score")).value_or(0) == 0);
            bond.serialize = kind == "Serialize";
            bond.symmetrical = parse_boolean(constraint_.get("symmetrical")).value_or(true);
            bond.strict = !bond.optional && !bond.serialize && bond.symmetrical;
            bond.stops = set.action == "stop" || set.action == "demote";
            bond.with_promoted = set.action == "promote";
        } else {
            if (constraint_.get("node-attribute") != "#uname") {
                bond.by = constraint_.get("node-attribute");
            }
            bond.resource_promoted = is_promoted_role(set.role);
            bond.with_promoted = is_promoted_role(next.role);
        }
        work_.bonds.push_back(std::move(bond));
    }
};

class Union {
public:
    explicit Union(std::size_t size)
        : parent_(size) {
        std::iota(parent_.begin(), parent_.end(), std::size_t{0});
    }
    std::size_t root(std::size_t point) {
        while (parent_[point] != point) {
            parent_[point] = parent_[parent_[point]];
            point = parent_[point];
        }
        return point;
    }
    void join(const std::vector<std::size_t>& points) {
        for (const std::size_t point : points) {
            parent_[root(point)] = root(points.front());
        }
    }

private:
    std::vector<std::size_t> parent_;
};

} // namespace

void read_bond(Working& work, const Xml& constraint) {
    BondReader(work, constraint).run();
}

std::vector<bool> promoted_everywhere(const Working& work) {
    std::vector<bool> everywhere(work.topology.luns.size(), false);
    for (const Item& item : work.inventory.items()) {
        const auto lun = work.lun_of.find(item.id);
        if (item.is_mirror() && lun != work.lun_of.end()) {
            everywhere[lun->second] = item.is_promoted_twice();
        }
    }
    return everywhere;
}

CompanionSets::CompanionSets(const Working& work)
    : luns_(work.topology.luns.size()) {
    Union points(luns_ + work.topology.vms.size());
    const std::vector<bool> everywhere = promoted_everywhere(work);
    const auto add_points = [&](std::string_view resource, std::vector<std::size_t>& into) {
        for (const std::size_t lun : work.luns_behind(resource)) {
            if (!everywhere[lun]) {
                into.push_back(lun);
            }
        }
        for (const std::size_t vm : work.vms_behind(resource)) {
            into.push_back(luns_ + vm);
        }
    };
    for (const Bond& bond : work.bonds) {
        if (!bond.order && bond.score == infinity && bond.by.empty()) {
            std::vector<std::size_t> with;
            add_points(bond.with, with);
            std::vector<std::size_t> both;
            add_points(bond.resource, both);
            if (!with.empty() && !both.empty()) {
                both.push_back(with.front());
                points.join(both);
            }
        }
    }
    std::set<std::string> groups;
    for (const Item& item : work.inventory.items()) {
        const auto together = item.meta.find("collocated");
        if (!item.group.empty() && groups.insert(item.group).second &&
            (together == item.meta.end() || parse_boolean(together->second).value_or(true))) {
            std::vector<std::size_t> members;
            add_points(item.group, members);
            if (!members.empty()) {
                points.join(members);
            }
        }
    }
    std::map<std::size_t, std::size_t> known; // by root
    for (std::size_t point = 0; point < luns_ + work.topology.vms.size(); ++point) {
        const auto [at, fresh] = known.emplace(points.root(point), sets_.size());
        if (fresh) {
            sets_.emplace_back();
        }
        Companions& set = sets_[at->second];
        (point < luns_ ? set.luns : set.vms).push_back(point < luns_ ? point : point - luns_);
        set_of_.push_back(at->second);
    }
}

} // namespace twinsite::site::importing
