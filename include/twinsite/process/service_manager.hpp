// What a daemon has to do with systemd, without its library. All of it is harmless without systemd.
#pragma once

#include <string_view>

namespace twinsite::process {

/// sd_notify(3): "READY=1", "WATCHDOG=1".
void tell_systemd(std::string_view text);

/// systemd.exec(5). There each line that also goes to syslog would stand twice.
[[nodiscard]] bool stderr_is_journal();

/// Whether the file that this process was started from has been replaced or removed since.
[[nodiscard]] bool program_was_replaced();

} // namespace twinsite::process
