#include "lib/site/status/site_map_parts.hpp"

#include <twinsite/base/markup.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace twinsite::site {

namespace {

Peer& peer_with(std::vector<Peer>& peers, const SiteMap& map, std::uint32_t id) {
    const auto node = std::find_if(map.nodes.begin(), map.nodes.end(),
                                   [id](const NodeEntry& each) { return each.node->id == id; });
    const std::string name =
        node == map.nodes.end() ? fmt::format("node {}", id) : node->node->name;
    const auto known = std::find_if(peers.begin(), peers.end(),
                                    [&](const Peer& peer) { return peer.name == name; });
    return known == peers.end() ? peers.emplace_back(Peer{.name = name}) : *known;
}

/// Of SITE, or of all sites.
std::vector<std::string> hosts_where(const SiteMap& map, std::string_view site,
                                     bool (*holds)(const Arbiter::Host&)) {
    std::vector<std::string> names;
    for (const NodeEntry& entry : map.nodes) {
        const auto host = map.arbiter->hosts.find(entry.node->name);
        if ((site.empty() || entry.node->site == site) && host != map.arbiter->hosts.end() &&
            holds(host->second)) {
            names.push_back(host->first);
        }
    }
    return names;
}

std::set<std::string> sites_of(const SiteMap& map) {
    std::set<std::string> sites;
    for (const NodeEntry& entry : map.nodes) {
        sites.insert(entry.node->site);
    }
    return sites;
}

std::string leases_sentence(const SiteMap& map) {
    const auto part = [&](std::string_view label, bool (*holds)(const Arbiter::Host&)) {
        const auto names = hosts_where(map, "", holds);
        return names.empty() ? "" : fmt::format("{}: {}", label, join(names, ", "));
    };
    std::vector<std::string> parts{
        part("leases", [](const auto& host) { return host.lease; }),
        part("NONE", [](const auto& host) { return !host.lease && !host.dead; }),
        part("proven dead", [](const auto& host) { return host.dead; })};
    std::erase(parts, "");
    return join(parts, "; ");
}

std::string leads_sentence(const SiteMap& map) {
    std::vector<std::string> leads;
    for (const std::string& site : sites_of(map)) {
        const auto names = hosts_where(map, site, [](const auto& host) { return host.lead; });
        leads.push_back(fmt::format("{} by {}", site, join(names, ", ")));
    }
    return "leads: " + join(leads, "; ");
}

/// One vote is enough for a site.
std::string cut_sentence(const SiteMap& map) {
    const std::string should = "if the inter-site link fails now, ";
    if (!map.arbiter->witness) {
        return should + "a site in which no host reaches the witness SELF-FENCES";
    }
    for (const std::string& site : sites_of(map)) {
        if (hosts_where(map, site, [](const auto& host) {
                return host.lease && host.lead;
            }).empty()) {
            return should + site + " CANNOT CONTINUE: none of its hosts has a vote";
        }
    }
    return should + "both sites continue";
}

template <typename Names>
bool has(const Names& names, std::string_view name) {
    return std::find(names.begin(), names.end(), name) != names.end();
}

} // namespace

std::vector<Peer> peers_of(const SiteMap& map) {
    std::vector<Peer> peers;
    if (!map.quorum) {
        return peers;
    }
    for (const NodeEntry& entry : map.nodes) {
        peers.push_back({.name = entry.node->name, .own = entry.node->id == map.quorum->own_id});
    }
    for (const Link& link : map.quorum->links) {
        peer_with(peers, map, link.node_id).links.push_back(link);
    }
    for (const Voter& voter : map.quorum->voters) {
        peer_with(peers, map, voter.node_id).voter = &voter;
    }
    std::erase_if(peers, [](const Peer& peer) { return peer.links.empty() && !peer.voter; });
    for (Peer& peer : peers) {
        std::sort(peer.links.begin(), peer.links.end(),
                  [](const Link& a, const Link& b) { return a.number < b.number; });
    }
    return peers;
}

std::string votes_sentence(const SiteMap& map) {
    const Quorum& quorum = *map.quorum;
    const std::string_view no_witness = map.witness.empty() ? "" : ", WITHOUT the witness's";
    return fmt::format("{} of {} votes, {} needed{}{}{}", quorum.total_votes, quorum.expected_votes,
                       quorum.needed_votes,
                       quorum.witness ? std::string_view(", with the witness's") : no_witness,
                       quorum.options.wait_for_all ? ", wait_for_all" : "",
                       quorum.options.two_node ? ", two_node" : "");
}

std::vector<std::string> arbiter_sentences(const SiteMap& map) {
    std::vector<std::string> all;
    if (!map.arbiter) {
        return all;
    }
    const Arbiter& arbiter = *map.arbiter;
    if (!arbiter.answers) {
        return {"this host's arbiter IS UNREACHABLE: " + arbiter.reason};
    }
    all.push_back(fmt::format("the witness {}: {}",
                              arbiter.witness ? "is reachable" : "IS UNREACHABLE", arbiter.reason));
    if (arbiter.witness) { // else they are of some time ago
        all.push_back(leases_sentence(map));
        all.push_back(leads_sentence(map));
    }
    if (!arbiter.beyond.empty()) {
        all.push_back(fmt::format("running independently in the other partition: {}",
                                  join(arbiter.beyond, ", ")));
    }
    for (const auto& [lun, site] : arbiter.written_alone) {
        all.push_back(fmt::format("{} is written only in {}: it cannot fail over if {} fails "
                                  "before the copies have resynchronized",
                                  lun, site, site));
    }
    if (!arbiter.unproven.empty()) {
        all.push_back(fmt::format("the witness is new: this host cannot take over {} until it has "
                                  "seen both copies in sync",
                                  join(arbiter.unproven, ", ")));
    }
    if (arbiter.beyond.empty()) {
        all.push_back(cut_sentence(map));
    }
    return all;
}

std::string_view link_word(const Link& link) {
    return link.connected ? "connected" : "DOWN";
}

namespace page {

namespace {

std::string marked(bool good, std::string_view text) {
    return fmt::format("<span class=\"{}\">{}</span>", good ? "ok" : "bad", text);
}

std::string witness_cell(const Voter* voter) {
    if (voter == nullptr) {
        return marked(false, "not a member");
    }
    return marked(voter->has_vote, voter->has_vote      ? "gives its vote"
                                   : voter->client_runs ? "no vote"
                                                        : "not asked");
}

} // namespace

std::string votes(const SiteMap& map) {
    std::string out = part("votes", "Votes and links");
    if (!map.quorum) {
        return out +
               "<p class=\"bad\">Unknown: Corosync is unreachable on this node.</p></section>\n";
    }
    const bool spare = map.witness.empty() || map.quorum->witness;
    out += fmt::format("<p>{}</p>\n<table><tr><th>node</th><th>links</th>{}</tr>\n",
                       marked(map.quorum->quorate && spare, escape_markup(votes_sentence(map))),
                       map.witness.empty() ? "" : "<th>witness</th>");
    for (const Peer& peer : peers_of(map)) {
        std::string links;
        for (const Link& link : peer.links) {
            links += fmt::format("{}{} {}", links.empty() ? "" : "<br>", link.number,
                                 marked(link.connected, link_word(link)));
        }
        out += fmt::format(
            "<tr><td>{}</td><td>{}</td>{}</tr>\n", escape_markup(peer.name),
            peer.own ? "this host" : (links.empty() ? "unknown" : links),
            map.witness.empty() ? "" : fmt::format("<td>{}</td>", witness_cell(peer.voter)));
    }
    out += "</table>\n";
    for (const std::string& sentence : arbiter_sentences(map)) {
        out += fmt::format("<p>{}</p>\n", escape_markup(sentence));
    }
    return out + "</section>\n";
}

} // namespace page

bool is_beyond_cut(const SiteMap& map, std::string_view node) {
    return map.arbiter && has(map.arbiter->beyond, node);
}

void see_beyond_cut(SiteMap& map, std::vector<Finding>& findings) {
    if (!map.arbiter || map.arbiter->beyond.empty()) {
        return;
    }
    const auto& nodes = map.arbiter->beyond;
    std::set<std::string, std::less<>> sites;
    for (NodeEntry& entry : map.nodes) {
        if (has(nodes, entry.node->name)) {
            entry.state = "beyond the cut";
            sites.insert(entry.node->site);
        }
    }
    std::set<std::string, std::less<>> theirs;
    std::set<std::string, std::less<>> luns;
    std::set<std::string, std::less<>> apart;
    for (LunEntry& entry : map.luns) {
        if (std::all_of(entry.copies.begin(), entry.copies.end(), [&](const CopyEntry& copy) {
                return has(nodes, copy.node) || (copy.running && copy.state == CopyState::good);
            })) {
            apart.insert(mirror_id(entry.lun->name));
        }
        const auto alone = map.arbiter->written_alone.find(entry.lun->name);
        if (entry.promoted_on.empty() && alone != map.arbiter->written_alone.end() &&
            sites.contains(alone->second)) {
            entry.place = Place::beyond;
            entry.site = alone->second;
            luns.insert(entry.lun->name);
            theirs.insert({mirror_id(entry.lun->name), lun_group_id(entry.lun->name)});
        }
    }
    for (VmEntry& entry : map.vms) {
        if (entry.node.empty() &&
            std::any_of(entry.vm->luns.begin(), entry.vm->luns.end(),
                        [&](const auto& lun) { return luns.contains(lun); })) {
            entry.place = Place::beyond;
            theirs.insert(vm_id(entry.vm->name));
        }
    }
    // The other site's PDUs are out of reach, and so is the other copy of each LUN.
    std::erase_if(findings, [&](const Finding& finding) {
        return theirs.contains(finding.where) || finding.code == "fencing-untested" ||
               (finding.code == "mirror-degraded" && apart.contains(finding.where));
    });
    findings.push_back(
        {"sites-apart", Severity::warning, map.cluster,
         fmt::format("network partition between the sites: {} and this site continue independently",
                     fmt::join(sites, ", ")),
         "Repair the inter-site link. A LUN cannot fail over until its copies have "
         "resynchronized."});
    sort_findings(findings);
}

std::optional<std::string> change_may_be_lost(const Arbiter& arbiter, const ClusterState& state) {
    std::vector<std::string> apart = arbiter.beyond;
    for (const NodeState& node : state.nodes) {
        if (!arbiter.answers && !node.online) {
            apart.push_back(node.name);
        }
    }
    if (apart.empty()) {
        return {};
    }
    return fmt::format(
        "{} cannot be reached and may also change the configuration, and only one side's changes "
        "are kept when the sites rejoin; nothing was changed. {}",
        fmt::join(apart, ", "),
        arbiter.answers
            ? "Repair the link first."
            : "twinsite-arbiter is unreachable on this host: start it, or use another host.");
}

} // namespace twinsite::site
