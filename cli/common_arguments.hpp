// Options that several commands share.
#pragma once

#include "cli/arguments.hpp"

namespace twinsite::cli {

inline constexpr const char* only_planned = "Make the changes (default: only show the plan)";
inline constexpr const char* only_shown = "Make the changes (default: only show the commands)";

inline void add_consent(CLI::App* command, Consent& consent) {
    command->add_flag("--yes", consent.yes, only_planned);
    command->add_flag("--allow-restarts", consent.allow_restarts,
                      "Proceed even if running VMs would be stopped or restarted");
    command
        ->add_option("--wait", consent.wait_s,
                     "Wait up to this many seconds for Pacemaker to complete the change")
        ->check(CLI::Range(1U, 86400U));
}

inline void add_use_disk(CLI::App* command, std::vector<std::string>& disks) {
    command->add_option("--use-disk", disks, "Allow this disk to be erased; may be repeated")
        ->allow_extra_args(false);
}

inline void add_removal(CLI::App* command, RemoveOptions& remove, const char* what) {
    command->add_option("NAME", remove.name, "Name in the topology")->required();
    command->add_option("--confirm", remove.again, "Repeat the name to confirm")->required();
    command->add_flag("--yes", remove.yes, what);
}

} // namespace twinsite::cli
