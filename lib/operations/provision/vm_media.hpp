// ISO images. Every compute host gets a copy, so that a VM keeps its CD wherever it runs.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct IsoImage {
    std::string source; ///< on this host
    std::string path;   ///< of the copies; it depends on the content
    std::string digest;
    std::int64_t bytes = 0;
};

/// Error invalid_config: unreadable, truncated, or neither ISO 9660 nor UDF.
Result<IsoImage> inspect_iso(Environment& env, const std::string& file);
/// An image on a datastore among the DISKS of a VM needs no copies on the hosts.
void use_in_place(IsoImage& image, const site::Topology& topology,
                  const std::vector<std::string>& disks);

/// A step for each missing copy. Error conflict: a host lacks the space.
Result<Plan> plan_iso_copies(Environment& env, const site::Topology& topology,
                             const std::vector<IsoImage>& images);

/// The same for the copies that DOMAIN refers to, from those on this host.
Result<Plan> plan_missing_iso_copies(Environment& env, const site::Topology& topology,
                                     const site::Xml& domain);

/// Deletes the copies that neither a domain XML nor the running domain LIVE refers to.
Status remove_unused_isos(Environment& env, const site::Topology& topology, const site::Xml& live);

} // namespace twinsite::operations
