// The schemas of a CIB ("validate-with"). Pacemaker 1.1 writes pacemaker-1.x and 2.x, Pacemaker 2
// 3.x, Pacemaker 3 4.x; within a major number a schema only gains.
#pragma once

#include <twinsite/base/result.hpp>

#include <string_view>

namespace twinsite::site {

/// Fails, with what to do, unless this build knows what a CIB of SCHEMA means.
Status check_readable(std::string_view schema);
/// The same, and SCHEMA has all that twinsite writes.
Status check_writable(std::string_view schema);

} // namespace twinsite::site
