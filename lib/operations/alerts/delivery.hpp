// Alerts about what a command has found, rather than Pacemaker.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

/// To every recipient of twinsite's alert agent, of which there may be none.
Status send_alert(Environment& env, const std::string& sentence);

} // namespace twinsite::operations
