// How every long-lived background process of an agent begins.
#pragma once

#include <twinsite/log/log.hpp>

#include <initializer_list>
#include <string>

namespace twinsite::process {

/// While it exists, messages go to the system log. Create it before the first thread.
class BackgroundService {
public:
    /// The process keeps only CAPABILITIES (CAP_* of linux/capability.h); see keep_only().
    BackgroundService(std::string name, std::initializer_list<int> capabilities);

private:
    log::Session session_;
};

} // namespace twinsite::process
