#include "lab/campaign/status_watch.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <map>

namespace twinsite::lab {

using std::chrono::seconds;

namespace {
constexpr seconds outage_after{60};
/// A guest looks healthy while its initiator waits to reconnect, which takes up to this long.
constexpr seconds reconnect_delay{30};
} // namespace

StatusWatch::StatusWatch(Stage& stage)
    : stage_(stage)
    , thread_([this](const std::stop_token& stop) { watch(stop); }) {}

StatusWatch::Outages StatusWatch::finish() {
    thread_ = {};
    return outages_;
}

void StatusWatch::watch(const std::stop_token& stop) {
    std::map<std::string, TimePoint> judged; // by the last write before the outage
    while (!stop.stop_requested()) {
        for (const std::string& guest : stage_.plan().guest_names()) {
            const TimePoint last = stage_.latest(guest).acknowledged;
            const auto silent = stage_.now() - last;
            if (silent < outage_after || judged[guest] == last) {
                continue;
            }
            if (const std::string cause = cause_of_outage(guest); !cause.empty()) {
                outages_.explained.push_back(fmt::format("status for {}: {}", guest, cause));
                judged[guest] = last;
            } else if (silent > outage_after + reconnect_delay &&
                       stage_.latest(guest).acknowledged == last) {
                outages_.unexplained.push_back(guest +
                                               " does not write, and status gives no cause");
                judged[guest] = last;
            }
        }
        std::this_thread::sleep_for(seconds(2));
    }
}

/// Any node may give the cause, because a partition cannot see the other's VMs.
std::string StatusWatch::cause_of_outage(const std::string& guest) {
    const std::string query = fmt::format(
        "twinsite --output json status | jq -ern 'input.vms[] | select(.name == \"{}\").outage'",
        guest);
    bool answered = false;
    for (const std::string& node : stage_.plan().node_names) {
        const auto cause = stage_.lab().on(node, query, seconds(15));
        if (cause && !trim(*cause).empty()) {
            return std::string(trim(*cause));
        }
        answered = answered || cause.has_value();
    }
    return answered ? "" : "no node can reach Pacemaker";
}

std::string unfinished_migrations(Stage& stage) {
    const auto found = stage.lab().on(
        stage.observer({}),
        "crm_mon -1 | grep Migrating; twinsite --output json status | jq -rn 'input.findings[] "
        "| select(.code == \"vm-migration-waiting\") | .problem'");
    return found ? std::string(trim(*found)) : found.error().message;
}

std::string remaining_findings(Stage& stage) {
    // These two describe recent events, and expire after some minutes.
    const auto findings = stage.lab().on(
        stage.observer({}),
        "twinsite --output json status | jq -rn 'input.findings[] | select(.severity != \"notice\" "
        "and .code != \"mirror-link-flapping\" and .code != \"vm-instance-ended\") "
        "| .code + \": \" + .problem'");
    return findings ? std::string(trim(*findings)) : findings.error().message;
}

} // namespace twinsite::lab
