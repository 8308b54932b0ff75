// Options that several commands share.
#pragma once

#include "cli/arguments.hpp"

namespace twinsite::cli {

inline constexpr const char* only_planned = "Do it; without --yes the plan is only shown";
inline constexpr const char* only_shown = "Do it; without --yes the commands are only shown";

inline void add_consent(CLI::App* command, Consent& consent) {
    command->add_flag("--yes", consent.yes, only_planned);
    command->add_flag("--allow-restarts", consent.allow_restarts,
                      "Even if running VMs are stopped or restarted by it");
    command
        ->add_option("--wait", consent.wait_s,
                     "Then wait until Pacemaker has carried it out, at most this many seconds")
        ->check(CLI::Range(1U, 86400U));
}

inline void add_use_disk(CLI::App* command, std::vector<std::string>& disks) {
    command
        ->add_option("--use-disk", disks,
                     "NODE:DEVICE of a disk that may lose what it holds; may be repeated")
        ->allow_extra_args(false);
}

inline void add_removal(CLI::App* command, RemoveOptions& remove, const char* what) {
    command->add_option("NAME", remove.name, "Its name")->required();
    command->add_option("--confirm", remove.again, "The same name again")->required();
    command->add_flag("--yes", remove.yes, what);
}

} // namespace twinsite::cli
