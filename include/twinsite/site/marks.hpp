// What agents and commands note in the cluster, for each other.
#pragma once

#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

// What a storage node tells the cluster of its copy in a split brain: the mirror agent's node
// attribute mirror-split-LUN, "DETECTED GENERATION ROLE KIB [ANCESTOR [ROLE@TIME,...]]".

struct SplitMarker {
    std::int64_t found_at = 0; ///< seconds since 1970
    std::string role;          ///< of this copy then, as DRBD says it
    std::uint64_t written_kib = 0;
    std::string ancestor; ///< last common generation; "" while not known
    std::string roles{};  ///< "ROLE@TIME,...", the last changes of this copy's role
};

/// Nothing when TEXT does not say what was written.
std::optional<SplitMarker> parse_split_marker(std::string_view text);

/// mirror-split-LUN
std::string split_marker_name(std::string_view lun);

// What a command keeps in the cluster while it works on a VM's disks: a set of meta attributes of
// its own, which comes and goes as a whole. Pure.

/// Every mark has it: the command that finishes the work.
inline constexpr const char* finish_with = "finish_with";

/// Empty when VM has none.
Values mark_of(const Xml& cib, const std::string& vm);
/// The <meta_attributes> that say VALUES, and count before all others of the resource.
Xml mark_xml(const std::string& vm, const Values& values);

/// vm-disk-busy, for every VM with a mark.
std::vector<Finding> check_marks(const Topology& topology, const Xml& cib);

/// A permanent node attribute: the systemd units that `twinsite shutdown` has disabled, or "none".
inline constexpr const char* shutdown_attribute = "twinsite-shutdown";

} // namespace twinsite::site
