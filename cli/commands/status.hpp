// Parts of add_status_commands().
#pragma once

#include "cli/frontend/command.hpp"

namespace twinsite::cli {

void add_explain_command(Command& root);
void add_whatif_command(Command& root);

} // namespace twinsite::cli
