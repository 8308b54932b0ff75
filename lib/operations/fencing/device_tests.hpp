// `deploy --test-fencing`: each fence device has to reset its node.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

/// ONLY: NODE or NODE:KIND, where KIND is pdu, bmc or watchdog. If it is empty, all devices of all
/// other nodes that are up.
Result<Plan> plan_fencing_tests(Environment& env, const site::Topology& topology,
                                const std::vector<std::string>& only);

} // namespace twinsite::operations
