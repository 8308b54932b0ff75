// How the backup schedule reports a failure that nobody is watching.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

/// Keeps the error of RESULT in the CIB as FACT, or removes that. Sends one alert when WHAT, such
/// as "scheduled backup", begins to fail. Its own problems are warnings.
void note_scheduled_result(Environment& env, const std::string& fact, const std::string& what,
                           const Status& result);

/// Sets FACT to a Unix TIME.
Status record_time(Environment& env, const std::string& fact, std::int64_t time);

} // namespace twinsite::operations
