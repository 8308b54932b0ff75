// `init` and `certificate`.
#pragma once

#include "cli/frontend/command.hpp"

#include <twinsite/operations/provision.hpp>

namespace twinsite::cli {

void add_init_command(Command& root);
void add_certificate_commands(Command& root);

/// Those that `vm add` and `clone` share.
void add_first_boot_options(Command& command, operations::CloudInitFiles& cloud, bool& no_start);

} // namespace twinsite::cli
