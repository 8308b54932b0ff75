// What the site map's text, page and metrics are made of.
#pragma once

#include <twinsite/site/site_map.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// The parts of the site map's page that several files make.

namespace twinsite::site::page {

extern const std::string_view style;

/// Opens a part of the page: a region that a screen reader finds by its TITLE, and a link by ID.
std::string part(std::string_view id, std::string_view title);

/// Which of two colours: the first site's, or the other's.
std::string_view colour(const SiteMap& map, std::string_view home);

/// A VM's box, in the colour of its home, with what is wrong with its place.
std::string vm_box(const SiteMap& map, const VmEntry& vm);

/// A bar of USED out of ROOM, red when MORE than FULL percent of it.
std::string bar(std::int64_t used, std::int64_t room, std::int64_t full);

/// Each LUN with an arrow from the promoted copy to the other, its VMs below the side they run on,
/// and a line across for each VM in the other site. Nothing unless there are two sites.
std::string wiring(const SiteMap& map);

/// The votes, and the state of every link of Corosync's.
std::string votes(const SiteMap& map);

/// What the loss of each host and site asks of the others.
std::string capacity(const SiteMap& map);

/// The same as sums: the memory of the VMs that the loss leaves to the others, and what those have.
struct Loss {
    std::string site;
    std::string host; ///< "": the whole site
    std::int64_t needed_mib = 0;
    std::int64_t room_mib = 0;
};
std::vector<Loss> losses(const SiteMap& map);

} // namespace twinsite::site::page

// Corosync's votes and links as the site map's text, page and metrics tell them.

namespace twinsite::site {

/// A node as Corosync here sees it.
struct Peer {
    std::string name; ///< "node 7" when the topology has none of that id
    std::vector<Link> links = {};
    bool own = false;             ///< the host that was asked
    const Voter* voter = nullptr; ///< nullptr: no member of this part of the cluster
};

/// In the topology's order; only those that Corosync says something of. MAP must outlive them.
std::vector<Peer> peers_of(const SiteMap& map);

/// What the arbiter says, one sentence each; none where there is no arbiter.
std::vector<std::string> arbiter_sentences(const SiteMap& map);

/// NODE goes on beyond a cut: what Pacemaker says of it here is not true there.
bool is_beyond_cut(const SiteMap& map, std::string_view node);

/// "3 of 4 votes, 3 needed, with the witness's"; MAP has a quorum.
std::string votes_sentence(const SiteMap& map);

/// "connected" or "DOWN".
std::string_view link_word(const Link& link);

} // namespace twinsite::site
