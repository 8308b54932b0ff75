// What drbdadm reads when DRBD calls one of its handlers.
#pragma once

#include "agents/mirror/folders.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string>
#include <string_view>

namespace twinsite::mirror {

/// The kernel has the fence handler called through drbdadm, which reads every file first: a typing
/// error in another resource's file would stop the fencing, and with it all writes and every
/// failover. So it is told to read RESOURCE's own file, which this brings up to date while DRBD's
/// files can be read.
/// Returns why they cannot, "" when they can.
std::string keep_handler_file(const Observation& seen, std::string_view resource,
                              const Folders& folders, process::CommandRunner& runner,
                              const Deadline& deadline);

} // namespace twinsite::mirror
