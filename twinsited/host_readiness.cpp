#include "twinsited/host_readiness.hpp"

#include <twinsite/base/readiness.hpp>

#include <utility>

namespace twinsite::daemon {

Readiness ReadinessHistory::next(const Readiness& published,
                                 const std::optional<std::vector<HostFault>>& faults,
                                 Milliseconds delay, TimePoint now) {
    if (published.state.empty()) {
        fit_since_.reset(); // Pacemaker forgets the attribute when the node leaves
    }
    if (!faults) {
        return published.state.empty() ? Readiness{readiness::settling} : published;
    }
    const auto before = std::exchange(faulty_since_, {});
    for (const HostFault& fault : *faults) {
        const auto known = before.find(fault.text);
        faulty_since_[fault.text] = known == before.end() ? now : known->second;
    }
    const bool was_ready = published.state == readiness::ready;
    for (const HostFault& fault : *faults) {
        if (!(was_ready || fit_since_) || now - faulty_since_[fault.text] >= fault.grace) {
            fit_since_.reset();
            return {readiness::unready, fault.text};
        }
    }
    const TimePoint since = fit_since_.value_or(now);
    fit_since_ = since;
    return {was_ready || (faults->empty() && now - since >= delay) ? readiness::ready
                                                                   : readiness::settling};
}

} // namespace twinsite::daemon
