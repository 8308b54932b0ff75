// Values that appear in the results of several commands.
#pragma once

#include <twinsite/operations/reporter.hpp>
#include <twinsite/site/state.hpp>

namespace twinsite::operations {

Json to_json(const std::vector<site::Finding>& findings);
Json to_json(const std::vector<site::Movement>& movements);

/// Unix time as "2026-11-03 03:12:05" in the local time zone; "" for 0.
std::string local_time(std::int64_t at);

} // namespace twinsite::operations
