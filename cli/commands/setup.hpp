// `init` and `certificate`.
#pragma once

#include "cli/frontend/command.hpp"

namespace twinsite::cli {

void add_init_command(Command& root);
void add_certificate_commands(Command& root);

} // namespace twinsite::cli
