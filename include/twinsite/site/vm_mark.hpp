// What a command keeps in the cluster while it works on a VM's disks: a set of meta attributes of
// its own, which comes and goes as a whole. Pure.
#pragma once

#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <vector>

namespace twinsite::site {

/// Every mark has it: the command that finishes the work.
inline constexpr const char* finish_with = "finish_with";

/// Empty when VM has none.
Values mark_of(const Xml& cib, const std::string& vm);
/// The <meta_attributes> that say VALUES, and count before all others of the resource.
Xml mark_xml(const std::string& vm, const Values& values);

/// vm-disk-busy, for every VM with a mark.
std::vector<Finding> check_marks(const Topology& topology, const Xml& cib);

} // namespace twinsite::site
