// Meta attributes of our own. Pacemaker hands an action only those that it knows itself.
#pragma once

#include "ocf/request.hpp"

#include <twinsite/process/command.hpp>

namespace twinsite::vm {

/// REQUEST with them, from the CIB, for the actions that depend on them. Outside of Pacemaker it
/// stays as it is. Error, of a start only: the CIB does not answer, so which data count is unknown.
Result<ocf::Request> with_own_attributes(ocf::Request request, process::CommandRunner& runner,
                                         Clock& clock);

} // namespace twinsite::vm
