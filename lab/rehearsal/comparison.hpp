// whatif's prediction beside what happened, both in the same words. Pure.
#pragma once

#include "lab/scenario/acknowledged_writes.hpp"
#include "lab/scenario/cluster_view.hpp"

#include <twinsite/site/what_if.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::lab {

struct Observation {
    struct Guest {
        GuestReport report; ///< since the failure
        bool writes = false;
        bool has_process = false; ///< where it was last heard
    };
    std::map<std::string, Guest> guests;
    std::map<std::string, std::map<unsigned, MirrorState>> mirrors; ///< by node and minor
    std::set<std::string> silent; ///< nodes that have power, and do not answer
};

struct Comparison {
    enum class Match { same, other_host, different };

    std::string subject; ///< "VM rot", "LUN red"
    std::string predicted;
    std::string happened;
    Match match = Match::same; ///< other_host: in the site that was predicted
};

/// One for each LUN and VM. SEEN has every VM.
std::vector<Comparison> compare(const site::Topology& topology, const site::Outcome& predicted,
                                const Observation& seen);

} // namespace twinsite::lab
