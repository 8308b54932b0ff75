#include "lib/site/model/fence_devices.hpp"
#include "lib/site/model/placement.hpp"
#include "lib/site/predict/partitions.hpp"
#include "lib/site/predict/vm_placement.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/times.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

namespace twinsite::site {

namespace {

class Model {
public:
    Model(const Topology& topology, const Failure& failure)
        : topology_(topology)
        , failure_(failure)
        , partitions_(topology, failure) {
        for (const Node& node : topology.nodes) {
            site_of_.emplace(node.name, node.site);
        }
    }

    Outcome run() {
        for (const Lun& lun : topology_.luns) {
            outcome_.luns.push_back(!capabilities_of(lun).fails_over ? place_converged(lun)
                                                                     : place_lun(lun));
        }
        VmPlacement(topology_, partitions_, outcome_).run();
        predict_paths(topology_, failure_, outcome_);
        doubt_bmcs();
        remark_on_pdus();
        if (topology_.policy.isolation == Isolation::arbitrated) {
            remark_on_order();
        }
        return std::move(outcome_);
    }

private:
    const Topology& topology_;
    const Failure& failure_;
    Partitions partitions_;
    std::unordered_map<std::string_view, std::string> site_of_;
    Outcome outcome_;

    /// The outcome is that of hosts failing first, then sites, then the link.
    void remark_on_order() {
        std::vector<std::string> moved;
        for (const LunOutcome& lun : outcome_.luns) {
            if (lun.fate == LunFate::moves) {
                moved.push_back(lun.lun);
            }
        }
        if (failure_.link && !moved.empty()) {
            outcome_.remarks.push_back(
                fmt::format("If the link fails first, the failed side has unreplicated writes: "
                            "there is no failover of {} without \"twinsite go-live\".",
                            join(moved, ", ")));
        }
        const auto lost = std::ranges::count_if(
            topology_.nodes, [&](const Node& node) { return !partitions_.alive(node.name); });
        const bool is_majority = std::ranges::all_of(topology_.sites, [&](const std::string& site) {
            return lost > std::ranges::count(topology_.nodes, site, &Node::site);
        });
        if (is_majority && lost < std::ssize(topology_.nodes)) {
            const Times bounds = times(topology_);
            outcome_.remarks.push_back(fmt::format(
                "If all {} hosts fail within {} s, none of them shut down cleanly or fenced, they "
                "could still have quorum: the others self-fence and wait for \"twinsite go-live\".",
                lost, (bounds.noticed_ms() + bounds.gone_dead_ms() + 999) / 1'000));
        }
    }

    void remark_on_pdus() {
        const auto failed = [&](const Outlet& outlet) {
            return failure_.pdus.contains(outlet.pdu);
        };
        for (const Node& node : topology_.nodes) {
            if (partitions_.alive(node.name) && std::ranges::any_of(node.power, failed)) {
                outcome_.remarks.push_back(fmt::format(
                    "{} stays up on its other power supply, but cannot be fenced through its PDUs.",
                    node.name));
            }
        }
    }

    /// A node that crashed still has power for its BMC.
    void doubt_bmcs() {
        for (const Node& node : topology_.nodes) {
            if (failure_.nodes.contains(node.name) && !failure_.unpowered.contains(node.name) &&
                only_bmc_proves(topology_, node)) {
                outcome_.remarks.push_back(
                    fmt::format("{0} is fenced through its BMC, which is unreachable if {0} loses "
                                "power: try \"--fail power:{0}\".",
                                node.name));
            }
        }
    }

    [[nodiscard]] bool copy_works(const Replica& replica) const {
        return partitions_.alive(replica.node) && !failure_.storage.contains(replica.node);
    }

    /// "rz1 -> rz2" for a copy at FROM that the other cannot follow.
    std::string direction(const Lun& lun, std::string_view from) const {
        std::vector<std::string> behind;
        for (const Replica& replica : lun.replicas()) {
            if (replica.node != from &&
                (!copy_works(replica) || !partitions_.together(from, replica.node))) {
                behind.push_back(replica.node);
            }
        }
        if (behind.empty()) {
            return "in sync";
        }
        // Of three copies two share a site.
        return lun.replicas().size() > 2
                   ? fmt::format("{} -> {}", from, join(behind, ", "))
                   : fmt::format("{} -> {}", site_of_.at(from), site_of_.at(behind.front()));
    }

    /// Whether a promoted copy goes on when it cannot reach its peer: the peer is known to be out
    /// of the way, or no other side can have the quorum (docs/agents/mirror.md).
    [[nodiscard]] bool writes_alone(const Replica& mine, const Replica& peer) const {
        // arbitrated: the witness gives it to the home side, which asks first.
        return (topology_.policy.isolation == Isolation::arbitrated &&
                partitions_.quorate(mine.node)) ||
               partitions_.standing(mine.node, peer.node) != Standing::unproven ||
               partitions_.holds_half(mine.node);
    }

    /// Those at home first: the first one is promoted while nothing fails.
    [[nodiscard]] std::vector<Replica> by_preference(const Lun& lun) const {
        std::vector<Replica> copies = lun.replicas();
        const auto away =
            std::stable_partition(copies.begin(), copies.end(), [&](const Replica& each) {
                return site_of_.at(each.node) == lun.home;
            });
        if (away == copies.begin() && !copies.empty()) { // no copy at home: check says so
            return {copies.back()};
        }
        return copies;
    }

    /// With a tiebreaker, DRBD promotes no copy that has lost both other members, unless an
    /// operator forces it.
    [[nodiscard]] bool has_drbd_quorum(const Lun& lun, const Replica& mine) const {
        const auto members = lun.members();
        return lun.mirror.tiebreaker.empty() ||
               std::any_of(members.begin(), members.end(), [&](const std::string& other) {
                   const bool forced = lun.has_replica_on(other) &&
                                       (failure_.confirmed_dead.contains(site_of_.at(other)) ||
                                        failure_.confirmed_nodes.contains(other));
                   return other != mine.node && (forced || partitions_.together(mine.node, other));
               });
    }

    /// Why the working copy MINE is not promoted; "" when it may be.
    [[nodiscard]] std::string obstacle(const Lun& lun, const Replica& mine) const {
        if (!partitions_.quorate(mine.node)) {
            return "the side with the other copy has no quorum";
        }
        for (const Replica& peer : lun.replicas()) {
            if (partitions_.standing(mine.node, peer.node) == Standing::unproven) {
                return fmt::format("{} is not confirmed as fenced", peer.node);
            }
        }
        return has_drbd_quorum(lun, mine)
                   ? ""
                   : fmt::format("{} has lost the tiebreaker too, and with it DRBD's quorum",
                                 mine.node);
    }

    LunOutcome place_lun(const Lun& lun) {
        LunOutcome out;
        out.lun = lun.name;
        out.divergence = "in sync";
        const std::vector<Replica> copies = by_preference(lun);
        if (copies.size() > 2 && site_of_.at(copies[1].node) == lun.home) {
            outcome_.remarks.push_back(fmt::format(
                "{} has two copies in its home site; this assumes that the one on {} is promoted.",
                lun.name, copies.front().node));
        }
        if (!copies.empty() && copy_works(copies.front())) {
            go_on(lun, copies, out);
        } else {
            take_over(lun, copies, out);
        }
        return out;
    }

    /// The promoted copy, the first of COPIES, has survived.
    void go_on(const Lun& lun, const std::vector<Replica>& copies, LunOutcome& out) {
        const Replica& home = copies.front();
        if (!std::all_of(copies.begin() + 1, copies.end(),
                         [&](const Replica& peer) { return writes_alone(home, peer); })) {
            out.fate = LunFate::stands;
            out.stands_on = {home.node};
            out.reason = fmt::format(
                "the side of {} has less than half of the votes: the other may take over",
                home.node);
            outcome_.needs_go_live = true;
            return;
        }
        out.promoted_on = {home.node};
        out.divergence = direction(lun, home.node);
        const auto other = std::find_if(copies.begin() + 1, copies.end(), [&](const Replica& each) {
            return copy_works(each) && obstacle(lun, each).empty() &&
                   partitions_.standing(each.node, home.node) == Standing::proven_dead;
        });
        if (other != copies.end()) {
            out.promoted_on.push_back(other->node);
            out.divergence = "conflict";
            out.reason = fmt::format("{} was declared dead, but is still running", home.node);
        }
    }

    /// It has not.
    void take_over(const Lun& lun, const std::vector<Replica>& copies, LunOutcome& out) {
        out.fate = LunFate::down;
        out.reason = "no copy is left";
        bool waits = false;
        for (const Replica& copy : copies) {
            if (!copy_works(copy)) {
                continue;
            }
            out.reason = obstacle(lun, copy);
            waits = !out.reason.empty();
            if (!waits) {
                const std::string& home = copies.front().node;
                out.fate = LunFate::moves;
                out.promoted_on = {copy.node};
                out.divergence = direction(lun, copy.node);
                out.reason = partitions_.alive(home) ? fmt::format("the storage of {} failed", home)
                                                     : fmt::format("{} has failed", home);
                break;
            }
        }
        outcome_.needs_go_live = outcome_.needs_go_live || waits;
    }

    /// Both copies are promoted. A side that has lost the other writes on only when it keeps the
    /// quorum (drbd-handler, whatever the isolation policy).
    [[nodiscard]] bool writes(const Replica& mine, const Replica& peer) const {
        if (!copy_works(mine)) {
            return false;
        }
        if (copy_works(peer) && partitions_.together(mine.node, peer.node)) {
            return true;
        }
        // Only those who confirm a site's death count without it.
        return failure_.confirmed_dead.contains(site_of_.at(mine.node))
                   ? has_quorum(topology_, unconfirmed(), mine.node)
                   : partitions_.quorate(mine.node);
    }

    [[nodiscard]] Failure unconfirmed() const {
        Failure failure = failure_;
        failure.confirmed_dead.clear();
        return failure;
    }

    LunOutcome place_converged(const Lun& lun) {
        LunOutcome out;
        out.lun = lun.name;
        out.divergence = "in sync";
        out.fate = LunFate::down;
        out.reason = "no copy is left";
        for (const Replica& mine : lun.replicas()) {
            const Replica& peer =
                &mine == &lun.replicas().front() ? lun.replicas().back() : lun.replicas().front();
            if (writes(mine, peer)) {
                out.promoted_on.push_back(mine.node);
            } else if (copy_works(mine)) {
                out.stands_on.push_back(mine.node);
            }
        }
        if (out.promoted_on.empty()) {
            if (!out.stands_on.empty()) {
                out.fate = LunFate::stands;
                out.reason = "I/O is suspended until the other side is fenced";
                outcome_.needs_go_live = true;
            }
            return out;
        }
        const bool at_home =
            std::any_of(out.promoted_on.begin(), out.promoted_on.end(),
                        [&](const std::string& node) { return site_of_.at(node) == lun.home; });
        out.fate = at_home ? LunFate::stays : LunFate::moves;
        out.divergence = direction(lun, out.promoted_on.front());
        out.reason =
            out.stands_on.empty()
                ? std::string{}
                : fmt::format(
                      "I/O is suspended on {}, whose side has no quorum, until it is fenced",
                      join(out.stands_on, " and "));
        if (out.promoted_on.size() > 1 && out.divergence != "in sync") {
            out.divergence = "conflict";
            out.reason = "one side was declared dead, but is still running";
        }
        return out;
    }
};

Status add_fabric_event(const Topology& topology, const std::string& number, Failure& failure) {
    std::int64_t fabrics = 0;
    for (const Lun& lun : topology.luns) {
        fabrics = std::max<std::int64_t>(fabrics, std::ssize(lun.target.portals));
    }
    const auto fabric = parse_integer(number, 1, fabrics);
    if (!fabric) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("no LUN has a fabric \"{}\"; the entries of a target's \"portals\" "
                                "are numbered from 1",
                                printable(number)));
    }
    failure.fabrics.insert(static_cast<std::size_t>(*fabric - 1));
    return {};
}

Status add_event(const Topology& topology, const std::string& event, Failure& failure) {
    if (event == "link") {
        failure.link = true;
        return {};
    }
    const auto colon = event.find(':');
    const std::string kind = event.substr(0, colon);
    const std::string name = colon == std::string::npos ? "" : event.substr(colon + 1);
    if (kind == "fabric") {
        return add_fabric_event(topology, name, failure);
    }
    std::vector<std::string> known;
    if (kind == "site") {
        known = topology.sites;
    } else if (kind == "pdu") {
        for (const Pdu& pdu : topology.pdus) {
            known.push_back(pdu.name);
        }
    } else if (kind == "node" || kind == "power" || kind == "storage") {
        for (const Node& node : topology.nodes) {
            if (kind != "storage" || node.storage) {
                known.push_back(node.name);
            }
        }
    } else {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a valid failure; use node:NAME, power:NAME, "
                                "pdu:NAME, site:NAME, storage:NAME, fabric:NUMBER or link",
                                printable(event)));
    }
    if (std::find(known.begin(), known.end(), name) == known.end()) {
        return fail(ErrorKind::invalid_config, no_such(kind == "power" ? "node"
                                                       : kind == "pdu" ? "PDU"
                                                                       : kind,
                                                       name, known));
    }
    if (kind == "power") {
        failure.unpowered.insert(name);
    }
    auto& set = kind == "site"      ? failure.sites
                : kind == "pdu"     ? failure.pdus
                : kind == "storage" ? failure.storage
                                    : failure.nodes;
    set.insert(name);
    return {};
}

} // namespace

Outcome what_if(const Topology& topology, const Failure& failure) {
    return Model(topology, failure).run();
}

bool has_quorum(const Topology& topology, const Failure& failure, std::string_view node) {
    return Partitions(topology, failure).quorate(node);
}

std::vector<std::string> written_on_both_sides(const Topology& topology, const Outcome& outcome) {
    std::unordered_map<std::string_view, std::string_view> site_of;
    for (const Node& node : topology.nodes) {
        site_of.emplace(node.name, node.site);
    }
    std::vector<std::string> found;
    const Reach reach(topology);
    for (const LunOutcome& lun : outcome.luns) {
        if (reach.is_converged(lun.lun) && lun.divergence == "in sync") {
            continue; // one mirror, whose copies see each other
        }
        std::set<std::string_view> sites;
        for (const std::string& node : lun.promoted_on) {
            sites.insert(site_of[node]);
        }
        if (sites.size() > 1) {
            found.push_back(lun.lun);
        }
    }
    return found;
}

Result<Failure> parse_failure(const Topology& topology, std::span<const std::string> events) {
    Failure failure;
    for (const std::string& event : events) {
        TRY(add_event(topology, event, failure));
    }
    const auto failed = [&](const Outlet& outlet) { return failure.pdus.contains(outlet.pdu); };
    for (const Node& node : topology.nodes) {
        if (!node.power.empty() && std::ranges::all_of(node.power, failed)) {
            failure.nodes.insert(node.name);
            failure.unpowered.insert(node.name);
        }
    }
    return failure;
}

std::string_view to_string(LunFate fate) {
    switch (fate) {
    case LunFate::stays:
        return "stays";
    case LunFate::moves:
        return "moves";
    case LunFate::down:
        return "down";
    case LunFate::stands:
        return "stands";
    }
    return "down";
}

std::string_view to_string(VmFate fate) {
    switch (fate) {
    case VmFate::stays:
        return "stays";
    case VmFate::migrates:
        return "migrates";
    case VmFate::restarts:
        return "restarts";
    case VmFate::waits:
        return "waits";
    case VmFate::stops:
        return "stops";
    }
    return "stops";
}

} // namespace twinsite::site
