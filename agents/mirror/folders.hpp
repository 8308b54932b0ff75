// Where the mirror's agent and handlers keep what they note.
#pragma once

#include <twinsite/arbiter/client.hpp>
#include <twinsite/block/errors.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/memory.hpp>

#include <filesystem>

namespace twinsite::mirror {

/// Where drbd-utils keep their files.
struct DrbdFiles {
    std::filesystem::path main = "/etc/drbd.conf";
    std::filesystem::path folder = "/etc/drbd.d";
    /// Names the file of each configured resource (DRBD_RUN_DIR of user/v84/registry.c).
    std::filesystem::path registry = "/run/drbd";
};

/// Where memory lives: STATE outlasts a reboot, RUN does not.
struct Folders {
    std::filesystem::path state = memory_folder;
    std::filesystem::path run = run_folder;
    std::filesystem::path devices = block::warning_folder; ///< notes for those who use the mirror
    DrbdFiles drbd{};
    std::filesystem::path corosync = arbiter::corosync_file; ///< names the quorum device
    std::filesystem::path arbiter = arbiter::socket_file;
};

} // namespace twinsite::mirror
