// Everything that `vm add` works out and checks before it changes anything.
#pragma once

#include "cli/edited_topology.hpp"
#include "cli/vm/commands.hpp"
#include "cli/vm/image.hpp"

#include <twinsite/site/domain_check.hpp>

#include <optional>
#include <string>

namespace twinsite::cli {

struct VmPlan {
    enum class Volume { existing, to_create, from_interrupted_run };

    std::string disk; ///< the first one: LUN or LUN/VOLUME
    Volume volume = Volume::existing;
    EditedTopology storage; ///< with that volume, but without the VM
    std::optional<SourceImage> image;
    site::VmDomain guest;
    std::string xml;
    std::string seed; ///< the cloud-init image; "" for none

    /// STORAGE with the VM, whose domain XML is at CONFIG.
    [[nodiscard]] Edit with_vm(const std::string& config) const;
};

Result<VmPlan> plan_vm(const Options& options, const site::Topology& topology,
                       const AddVmOptions& add);

/// Checks the new VM together with the others, and prints its warnings on stderr. Findings that
/// concern only other VMs are no reason to refuse it.
Status check_planned_vm(const VmPlan& plan);

} // namespace twinsite::cli
