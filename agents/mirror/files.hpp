// The files that the mirror's agent and handlers share.
#pragma once

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/block/errors.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>
#include <string_view>

namespace twinsite::mirror {

// Where the mirror's agent and handlers keep what they note.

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

// What drbdadm reads when DRBD calls one of its handlers.

/// The kernel has the fence handler called through drbdadm, which reads every file first: a typing
/// error in another resource's file would stop the fencing, and with it all writes and every
/// failover. So it is told to read RESOURCE's own file, which this brings up to date while DRBD's
/// files can be read.
/// Returns why they cannot, "" when they can.
std::string keep_handler_file(const Observation& seen, std::string_view resource,
                              const Folders& folders, process::CommandRunner& runner,
                              const Deadline& deadline);

} // namespace twinsite::mirror
