// Location constraints in the forms that admins and tools write, flattened to preferences.
#include "lib/site/importing/bonds.hpp"
#include "lib/site/importing/locations.hpp"
#include "lib/site/importing/working.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::importing {

namespace {

/// What a location constraint is about.
struct Subject {
    std::string resource;
    std::string_view role;
    std::string_view score; ///< a resource_set may have its own
};

constexpr std::string_view not_promoted =
    "it applies to unpromoted instances, but a topology places only the promoted one";

class Reader {
public:
    explicit Reader(Working& work)
        : work_(work) {}

    void read(const Xml& constraint) {
        const std::string id(constraint.get("id"));
        if (is_mirror_ban(id)) {
            work_.not_placed(id, "it prevents an outdated replica from being promoted",
                             "Keep it: DRBD's handler removes it after the resync. Make no other "
                             "changes until then.");
        } else if (is_leftover_move(id)) {
            work_.not_placed(id, "it was left behind by a move or ban command",
                             "Remove it with \"pcs resource clear\" when it is no longer needed.");
        } else if (constraint.name == "rsc_location") {
            location(constraint, id);
        } else if (constraint.name == "rsc_colocation" || constraint.name == "rsc_order") {
            read_bond(work_, constraint);
        } else {
            odd(id, fmt::format("a topology does not support {}", printable(constraint.name)));
        }
    }

private:
    Working& work_;

    void odd(const std::string& constraint, std::string why) {
        work_.not_placed(constraint, std::move(why), std::string(cannot_say));
    }

    std::vector<Subject> subjects(const Xml& constraint, const std::string& id) {
        std::vector<Subject> subjects;
        const auto add = [&](std::string_view reference, const Xml& from) {
            const auto meant = work_.inventory.meant_by(reference);
            if (meant.empty()) {
                report_dangling(work_, id, reference);
            }
            for (const std::string& resource : meant) {
                subjects.push_back({resource, from.get("role"), from.get("score")});
            }
        };
        if (constraint.has("rsc")) {
            add(constraint.get("rsc"), constraint);
        } else if (constraint.has("rsc-pattern")) {
            const std::string_view pattern = constraint.get("rsc-pattern");
            const auto matching = resources_matching(pattern, work_.inventory.top_level());
            if (!matching) {
                work_.not_placed(
                    id,
                    fmt::format("its pattern \"{}\" is not supported; only literal text and .* are",
                                printable(pattern)),
                    "List the resources individually and import again.");
                return subjects;
            }
            for (const std::string& resource : *matching) {
                subjects.push_back({resource, constraint.get("role"), {}});
            }
        }
        for (const Xml& child : constraint.children) {
            if (child.name == "resource_set") {
                const Xml& set = work_.inventory.references().of(child);
                for (const std::string& member : members_of(set)) {
                    add(member, set);
                }
            }
        }
        return subjects;
    }

    void location(const Xml& constraint, const std::string& id) {
        if (constraint.child("lifetime") != nullptr) {
            return odd(id, "it applies only for a limited time");
        }
        for (const Subject& subject : subjects(constraint, id)) {
            Preference base;
            base.constraint = id;
            base.resource = subject.resource;
            base.discovery = constraint.get("resource-discovery");
            const auto role = subject.role.empty() ? constraint.get("role") : subject.role;
            if (is_unpromoted_role(role)) {
                return odd(id, std::string(not_promoted));
            }
            base.promoted = is_promoted_role(role);
            const std::string_view score =
                subject.score.empty() ? constraint.get("score") : subject.score;
            if (constraint.has("node")) {
                base.node = constraint.get("node");
                by_node(base, score);
                continue;
            }
            for (const Xml& rule : constraint.children) {
                if (rule.name == "rule") {
                    read_rule(work_.inventory.references().of(rule), base);
                }
            }
        }
    }

    void by_node(const Preference& preference, std::string_view score) {
        if (score.empty()) {
            return odd(preference.constraint, "it has no score, and Pacemaker ignores it");
        }
        if (work_.topology.node(preference.node) == nullptr) {
            return odd(preference.constraint,
                       fmt::format("it refers to the node \"{}\", which is not a cluster member",
                                   printable(preference.node)));
        }
        add(preference, score);
    }

    void add(Preference preference, std::string_view score) {
        const auto number = score_of(score);
        if (!number) {
            return odd(preference.constraint,
                       fmt::format("its score \"{}\" is not a number", printable(score)));
        }
        preference.score = *number;
        work_.preferences_of[preference.resource].push_back(work_.preferences.size());
        work_.preferences.push_back(std::move(preference));
    }

    void read_rule(const Xml& rule, Preference preference) {
        if (is_unpromoted_role(rule.get("role"))) {
            return odd(preference.constraint, std::string(not_promoted));
        }
        preference.promoted = preference.promoted || is_promoted_role(rule.get("role"));
        RuleVerdict verdict = judge_rule(work_, rule, preference.resource);
        if (!verdict.why_not.empty()) {
            return odd(preference.constraint, std::move(verdict.why_not));
        }
        if (verdict.nodes.empty() && !verdict.excludes) {
            return odd(preference.constraint, "its rule matches no cluster node");
        }
        preference.times = std::move(verdict.times);
        const std::string_view score = rule.has("score") ? rule.get("score") : "0";
        const auto sites = whole_sites(verdict);
        if (!verdict.by_name && !sites.empty() && score_of(score).value_or(0) > 0) {
            for (const std::string& site : sites) {
                preference.site = site;
                add(preference, score);
            }
            return;
        }
        for (const std::size_t node : verdict.nodes) {
            preference.node = work_.topology.nodes[node].name;
            add(preference, score);
        }
        if (verdict.nodes.empty()) { // it is about nodes that may come
            add(preference, score);
        }
    }

    /// The sites whose nodes are all among those of the verdict, when it has no others.
    [[nodiscard]] std::vector<std::string> whole_sites(const RuleVerdict& verdict) const {
        std::vector<std::string> sites;
        std::size_t covered = 0;
        for (const std::string& site : work_.topology.sites) {
            const auto stands_there = [&](const Node& node) { return node.site == site; };
            const auto all = std::count_if(work_.topology.nodes.begin(), work_.topology.nodes.end(),
                                           stands_there);
            const auto mine =
                std::count_if(verdict.nodes.begin(), verdict.nodes.end(), [&](std::size_t node) {
                    return stands_there(work_.topology.nodes[node]);
                });
            if (mine == all) {
                sites.push_back(site);
                covered += static_cast<std::size_t>(mine);
            }
        }
        return covered == verdict.nodes.size() ? sites : std::vector<std::string>{};
    }
};

} // namespace

void report_dangling(Working& work, const std::string& constraint, std::string_view reference) {
    work.not_placed(
        constraint,
        fmt::format("it refers to \"{}\", which is not in the CIB", printable(reference)),
        "Remove the constraint; it has no effect.");
}

void read_constraints(Working& work) {
    Reader reader(work);
    for (const Xml& constraint : work.section("constraints").children) {
        if (constraint.get("id").starts_with(health_prefix)) {
            work.topology.policy.drain_unhealthy = true; // they say nothing of homes
        } else if (!is_placement_rule(constraint.get("id"))) {
            reader.read(constraint);
        }
    }
}

} // namespace twinsite::site::importing
