#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/go_live.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace twinsite::site {

namespace {

using Names = std::vector<std::string>;

bool contains(const Names& names, std::string_view name) {
    return std::find(names.begin(), names.end(), name) != names.end();
}

/// All devices of NODE are started, and none has failed.
bool is_fenced_by_itself(const ClusterState& state, const std::string& node) {
    const auto enabled = state.properties.find("stonith-enabled");
    if (enabled != state.properties.end() && !parse_boolean(enabled->second).value_or(true)) {
        return false;
    }
    std::size_t devices = 0;
    while (const ResourceState* device = state.resource(fence_id(node, devices))) {
        if (device->failed || device->blocked || device->running.empty()) {
            return false;
        }
        ++devices;
    }
    return devices > 0;
}

/// The constraints of DRBD's handlers that ban LUN's copy on NODE from promotion: OURS, or those of
/// the handler that DRBD ships.
Names bans_on(const Xml& cib, const std::string& lun, const std::string& node, bool ours) {
    Names bans;
    const Xml* configuration = cib.child("configuration");
    const Xml* constraints =
        configuration == nullptr ? nullptr : configuration->child("constraints");
    if (constraints == nullptr) {
        return bans;
    }
    for (const Xml& ban : constraints->children) {
        const std::string_view id = ban.get("id");
        if (ban.name == "rsc_location" && is_mirror_ban(id) &&
            id.starts_with(mirror_fence_prefix) == ours && ban.get("rsc") == mirror_clone_id(lun) &&
            (!ours || ban.get("node") == node)) {
            bans.emplace_back(ban.get("id"));
        }
    }
    return bans;
}

class Planner {
public:
    Planner(const Topology& topology, const Xml& cib, const ClusterState& state,
            const std::optional<Quorum>& quorum, const GoLiveWish& wish)
        : topology_(topology)
        , cib_(cib)
        , state_(state)
        , quorum_(quorum)
        , wish_(wish) {}

    Result<GoLive> run() {
        for (const auto step : {&Planner::find_dead, &Planner::count_votes, &Planner::find_luns,
                                &Planner::see_whether_it_is_needed}) {
            TRY((this->*step)());
        }
        return std::move(plan_);
    }

private:
    const Topology& topology_;
    const Xml& cib_;
    const ClusterState& state_;
    const std::optional<Quorum>& quorum_;
    const GoLiveWish& wish_;
    GoLive plan_;

    [[nodiscard]] bool lives(std::string_view node) const { return is_member(state_, node); }
    [[nodiscard]] bool is_quorate() const { return quorum_ ? quorum_->quorate : state_.quorate; }
    [[nodiscard]] Names missing() const {
        Names names;
        for (const Node& node : topology_.nodes) {
            if (!lives(node.name)) {
                names.push_back(node.name);
            }
        }
        return names;
    }

    Status find_dead() {
        if (!wish_.site.empty() && !contains(topology_.sites, wish_.site)) {
            return fail(ErrorKind::invalid_config, unknown_site());
        }
        Names dead;
        for (const std::string& name : wish_.without) {
            if (topology_.node(name) != nullptr) {
                dead.push_back(name);
            } else if (contains(topology_.sites, name)) {
                add_site(name, dead);
            } else if (name == witness_word && !topology_.witness.empty()) {
                plan_.witness_dead = true;
            } else {
                return fail(ErrorKind::invalid_config,
                            no_such("node, site or witness", name, all_names()));
            }
        }
        for (const std::string& site : topology_.sites) {
            if (!wish_.site.empty() && site != wish_.site) {
                add_site(site, dead);
            }
        }
        for (const Node& node : topology_.nodes) { // in their order, once each
            if (!contains(dead, node.name)) {
                continue;
            }
            if (lives(node.name)) {
                return fail(ErrorKind::conflict, is_not_dead(node));
            }
            plan_.dead.push_back(node.name);
        }
        if (plan_.witness_dead && quorum_ && quorum_->witness) {
            return fail(ErrorKind::conflict,
                        "the witness is voting for this partition: it is not dead");
        }
        return {};
    }

    void add_site(const std::string& site, Names& names) const {
        for (const Node& node : topology_.nodes) {
            if (node.site == site) {
                names.push_back(node.name);
            }
        }
    }

    [[nodiscard]] Names all_names() const {
        Names names = topology_.sites;
        for (const Node& node : topology_.nodes) {
            names.push_back(node.name);
        }
        names.emplace_back(witness_word);
        return names;
    }

    [[nodiscard]] std::string unknown_site() const {
        std::string text = no_such("site", wish_.site, topology_.sites);
        if (contains(all_names(), wish_.site)) {
            text += fmt::format(". If {0} has failed, run \"twinsite go-live --without {0}\"",
                                wish_.site);
        }
        return text;
    }

    [[nodiscard]] std::string is_not_dead(const Node& node) const {
        const Names gone = missing();
        return fmt::format(
            "{}{} is a member of this cluster: it is not dead{}", node.name,
            wish_.site.empty() || node.site == wish_.site ? "" : " of the other site",
            gone.empty()
                ? ""
                : fmt::format(". To continue without {}, run \"twinsite go-live --without {}\"",
                              join(gone, ", "), join(gone, ",")));
    }

    /// Whoever is neither a member nor confirmed as dead may live, and must not outvote us.
    Status count_votes() {
        Names others;
        std::size_t here = 0;
        for (const Node& node : topology_.members()) {
            if (lives(node.name)) {
                ++here;
            } else if (!contains(plan_.dead, node.name)) {
                others.push_back(node.name);
            }
        }
        if (here == 0) {
            return fail(ErrorKind::conflict,
                        wish_.site.empty()
                            ? "no node is a member here; run this command on a surviving node"
                            : fmt::format("no node of {0} is a member here; run this command on a "
                                          "surviving node of {0}",
                                          wish_.site));
        }
        if (quorum_ && quorum_->witness) {
            ++here;
        } else if (!topology_.witness.empty() && !plan_.witness_dead) {
            others.emplace_back(witness_word);
        }
        plan_.lacks_quorum = !is_quorate();
        if (plan_.lacks_quorum && here <= others.size()) {
            return fail(
                ErrorKind::conflict,
                fmt::format(
                    "this partition has {} vote(s), and {} may still be alive with {}: restore one "
                    "of them, or confirm that they have failed too, for example with --without {}",
                    here, join(others, ", "), others.size(), join(others, ",")));
        }
        plan_.votes = static_cast<unsigned>(here);
        plan_.expected_votes = static_cast<unsigned>(here + others.size());
        return {};
    }

    [[nodiscard]] bool is_promoted_here(const Lun& lun) const {
        const ResourceState* mirror = state_.resource(mirror_id(lun.name));
        return mirror != nullptr &&
               std::any_of(mirror->running.begin(), mirror->running.end(),
                           [&](const Instance& one) { return one.promoted && lives(one.node); });
    }

    Status find_luns() {
        const SiteMap map = map_sites(topology_, state_);
        Names known;
        for (const LunEntry& lun : map.luns) {
            known.push_back(lun.lun->name);
            if (!is_promoted_here(*lun.lun)) {
                find_takeover(lun);
            }
        }
        for (const std::string& name : wish_.luns) {
            if (!contains(known, name)) {
                return fail(ErrorKind::invalid_config, no_such("LUN", name, known));
            }
        }
        return {};
    }

    /// Lower is better. A banned copy is known to lack writes, whatever its score says.
    [[nodiscard]] auto rank(const LunEntry& lun, const CopyEntry& copy) const {
        const bool banned = !bans_on(cib_, lun.lun->name, copy.node, true).empty();
        const bool fit = copy.state == CopyState::good || copy.state == CopyState::alone;
        return std::tuple(banned, !copy.running, !fit);
    }

    void find_takeover(const LunEntry& lun) {
        const CopyEntry* here = nullptr;
        Names dead;
        for (const CopyEntry& copy : lun.copies) {
            if (!lives(copy.node)) {
                dead.push_back(copy.node);
            } else if (here == nullptr || rank(lun, copy) < rank(lun, *here)) {
                here = &copy;
            }
        }
        const bool confirmed = std::all_of(dead.begin(), dead.end(), [&](const std::string& node) {
            return contains(plan_.dead, node);
        });
        if (here == nullptr) {
            plan_.stays_down.push_back(lun.lun->name);
        } else if (dead.empty() || !confirmed) {
            return; // the copies compare themselves, or a node may live and come back
        } else if (!wish_.luns.empty() && !contains(wish_.luns, lun.lun->name)) {
            plan_.left_out.push_back(lun.lun->name);
        } else {
            std::string text = missing_in(lun, *here, dead);
            if (const Names others = bans_on(cib_, lun.lun->name, here->node, false);
                !others.empty()) {
                text += fmt::format(". {}, which twinsite did not create, may prevent its "
                                    "promotion: \"pcs constraint delete {}\"",
                                    join(others, ", "), join(others, " "));
            }
            plan_.takes_over.push_back({lun.lun->name, here->node, std::move(text),
                                        bans_on(cib_, lun.lun->name, here->node, true)});
        }
    }

    /// Whose writes may be missing in a copy that is promoted now.
    static std::string missing_in(const LunEntry& lun, const CopyEntry& copy, const Names& dead) {
        std::string text = fmt::format(
            "{} on {} ({}) lacks what {} wrote after replication was interrupted, if anything",
            lun.lun->name, copy.node, to_string(copy.state), join(dead, " or "));
        if (lun.lun->mirror.protocol == "C") {
            text += ". No acknowledged write is lost if replication was interrupted by that "
                    "failure itself";
        }
        for (const CopyEntry& third : lun.copies) {
            if (third.node != copy.node && !contains(dead, third.node)) {
                text += fmt::format(". The copy on {} may be newer unless \"drbdadm status {}\" "
                                    "shows the two connected",
                                    third.node, lun.lun->name);
            }
        }
        return text;
    }

    /// With quorum Pacemaker fences and takes over without an operator.
    Status see_whether_it_is_needed() {
        if (plan_.lacks_quorum || wish_.force) {
            return {};
        }
        const std::string side = wish_.site.empty() ? "this partition" : wish_.site;
        Names unclean;
        for (const std::string& node : plan_.dead) {
            const NodeState* live = state_.node(node);
            if (live != nullptr && live->unclean) {
                unclean.push_back(node);
            }
        }
        const bool fences =
            !unclean.empty() && std::all_of(unclean.begin(), unclean.end(), [&](const auto& node) {
                return is_fenced_by_itself(state_, node);
            });
        if (fences) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has quorum and fences {} automatically: wait, and check "
                                    "\"pcs stonith history\". If fencing keeps failing and you "
                                    "have verified that the power is off, add --force",
                                    side, join(unclean, ", ")));
        }
        if (unclean.empty() && plan_.takes_over.empty()) {
            return fail(
                ErrorKind::conflict,
                fmt::format(
                    "{} has quorum, the missing nodes are known to be down, and no LUN is waiting: "
                    "there is nothing to confirm. \"twinsite status\" shows what is not running",
                    side));
        }
        return {};
    }
};

} // namespace

Result<GoLive> plan_go_live(const Topology& topology, const Xml& cib, const ClusterState& state,
                            const std::optional<Quorum>& quorum, const GoLiveWish& wish) {
    return Planner(topology, cib, state, quorum, wish).run();
}

} // namespace twinsite::site
