// A backing disk that DRBD cannot open, usually because the host has assembled what a guest wrote.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/process/command.hpp>

#include <string>
#include <string_view>

namespace twinsite::mirror {

/// The disk that drbdadm's MESSAGE calls busy; "" if there is none.
std::string busy_disk_in(std::string_view message);

/// If ERROR is about a busy disk, adds its holders to the message, and removes the unused arrays
/// and mappings among them. Returns whether another attempt may succeed.
bool free_busy_disk(Error& error, process::CommandRunner& runner, const Deadline& deadline);

} // namespace twinsite::mirror
