// The actions of ocf:twinsite:vm: each observes, decides, acts and verifies.
#pragma once

#include "agents/vm/context.hpp"

namespace twinsite::vm {

/// Starts, stops and migrations have a file each; what they share has a header each.
class VmAgent {
public:
    VmAgent(const ocf::Request& request, Settings settings, Adapters adapters);

    ocf::Outcome start();
    ocf::Outcome stop();
    ocf::Outcome monitor();
    ocf::Outcome migrate_to();
    ocf::Outcome migrate_from();
    ocf::Outcome validate_all();
    ocf::Outcome reload_agent();

    [[nodiscard]] const Context& context() const { return context_; }

private:
    Context context_;
};

/// The actions by their names, for ocf::run.
ocf::ActionTable action_table(VmAgent& agent);

} // namespace twinsite::vm
