// Generates the configuration of Pacemaker, Corosync, DRBD or sbd from the topology.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

struct RenderRequest {
    std::string format{};     ///< cib, pcs, crmsh, drbd, corosync or sbd
    std::string output_dir{}; ///< drbd: write one file for each LUN there
    std::string node{};       ///< sbd; "" for the local node
    std::string pacemaker{};  ///< a version; "" for syntax that all versions accept
};

struct Rendered {
    std::vector<std::string> files{};
    std::vector<std::string> warnings{};
};

/// Receives the text in pieces; the CIB of 10,000 VMs has about 30 MB.
using RenderOutput = std::function<void(std::string_view)>;

Result<Rendered> render(Environment& env, const RenderRequest& request, const RenderOutput& write);

} // namespace twinsite::operations
