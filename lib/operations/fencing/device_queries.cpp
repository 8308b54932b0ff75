#include "lib/operations/fencing/device_queries.hpp"

namespace twinsite::operations {

Status query_fence_devices_for(Machines& machines, const deploy::WorkScope& scope) {
    const deploy::Reports& reports = machines.reports();
    for (const auto& host : reports) {
        const bool joins = !deploy::is_bystander(host.first, reports, scope);
        std::map<std::string, Status> devices; // one success is enough
        for (const auto& step :
             deploy::fencing_steps_for(machines.topology(), reports, host.first)) {
            if (!joins && deploy::is_bystander(step.node, reports, scope)) {
                continue;
            }
            const Status answered = machines.take({step});
            if (!answered) {
                machines.env().reporter.warning("warning: " + answered.error().message);
            }
            if (answered || !devices.contains(step.what)) {
                devices[step.what] = answered;
            }
        }
        for (const auto& device : devices) {
            TRY(joins ? device.second : Status());
        }
    }
    return {};
}

} // namespace twinsite::operations
