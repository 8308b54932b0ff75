// The command and the options for migrating from VMware.
#pragma once

#include "cli/frontend/command.hpp"

#include <twinsite/operations/rvtools.hpp>

namespace twinsite::cli {

void add_vm_import_command(Command& vm);
/// COMMAND already has the option --live.
void add_rvtools_options(Command& command, operations::RvtoolsInput& input);

} // namespace twinsite::cli
