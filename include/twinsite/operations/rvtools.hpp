// The VMs of an RVTools export, as additional input for `check` and `whatif`.
#pragma once

#include <twinsite/operations/reporter.hpp>
#include <twinsite/vmware/rvtools.hpp>

#include <optional>

namespace twinsite::operations {

struct RvtoolsInput {
    std::string file{};     ///< "": none
    std::string encoding{}; ///< "": detect it
    vmware::SizingOptions options{};
};

/// Adds the VMs to TOPOLOGY. Returns nothing if INPUT names no file.
Result<std::optional<vmware::Sizing>> add_rvtools_vms(site::Topology& topology,
                                                      const RvtoolsInput& input);
Json to_json(const vmware::Sizing& sizing);

} // namespace twinsite::operations
