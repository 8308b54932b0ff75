// What a daemon or an agent does about its own process.
#pragma once

#include <twinsite/base/result.hpp>

#include <span>
#include <string_view>

namespace twinsite::process {

// What a process gives up because it does not need it.

/// Of this process's capabilities (capabilities(7)) only KEPT, CAP_* of linux/capability.h, remain,
/// and no program it starts can have more. There is no way back. It stays root by its user id: what
/// root owns it can still open.
Status keep_only(std::span<const int> kept);

/// No core dump, and no other process of the same user may read this one's memory (prctl(2),
/// PR_SET_DUMPABLE). Ends with the next program that this process becomes.
void guard_secrets();

// What a daemon has to do with systemd, without its library. All of it is harmless without systemd.

/// sd_notify(3): "READY=1", "WATCHDOG=1".
void tell_systemd(std::string_view text);

/// systemd.exec(5). There each line that also goes to syslog would stand twice.
[[nodiscard]] bool stderr_is_journal();

/// Whether the file that this process was started from has been replaced or removed since.
[[nodiscard]] bool program_was_replaced();

} // namespace twinsite::process
