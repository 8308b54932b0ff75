#include "interrupted_reboot.hpp"

#include <twinsite/log/log.hpp>
#include <twinsite/xml/document.hpp>

#include <algorithm>

namespace twinsite::fencing {

namespace {

constexpr std::chrono::seconds reboot_check_interval{30};
constexpr std::chrono::hours reboot_watch_limit{24};
constexpr std::chrono::minutes reboot_timeout{10};
/// Counted in the fencing history, because each repetition can run on another node.
constexpr int max_repetitions = 3;
constexpr const char* repetition_tag = "fence_netpdu";

enum class RebootVerdict { wait, repeat, stay_off, node_online, exhausted };

/// crm_mon lists pending events first, then the others from newest to oldest.
RebootVerdict judge_history(const xml::Element& history, const std::string& node) {
    int repetitions = 0;
    for (const xml::Element& event : history.children("fence_event")) {
        if (event.attribute("target") != node) {
            continue;
        }
        if (event.attribute("status") == "pending") {
            return RebootVerdict::wait;
        }
        if (event.attribute("action") != "reboot") { // includes a manual confirmation
            return RebootVerdict::stay_off;
        }
        if (event.attribute("client").find(repetition_tag) != std::string::npos) {
            ++repetitions;
        } else if (event.attribute("status") == "success") {
            return repetitions < max_repetitions ? RebootVerdict::repeat : RebootVerdict::exhausted;
        }
    }
    return RebootVerdict::stay_off;
}

RebootVerdict judge_reboot(const xml::Element& status, const std::string& node) {
    const xml::Element summary = status.child("summary");
    const xml::Element history = status.child("fence_history");
    const std::string query_status = history.attribute("status");
    if (summary.child("current_dc").attribute("with_quorum") != "true" ||
        summary.child("cluster_options").attribute("maintenance-mode") == "true" ||
        (!query_status.empty() && query_status != "0")) {
        return RebootVerdict::wait;
    }
    for (const xml::Element& each : status.child("nodes").children("node")) {
        if (each.attribute("name") != node) {
            continue;
        }
        if (each.attribute("unclean") == "true" || each.attribute("pending") == "true" ||
            each.attribute("maintenance") == "true") {
            return RebootVerdict::wait;
        }
        return each.attribute("online") == "false" ? judge_history(history, node)
                                                   : RebootVerdict::node_online;
    }
    return RebootVerdict::stay_off;
}

Result<RebootVerdict> query_reboot(const std::string& node, process::CommandRunner& runner,
                                   Clock& clock) {
    const std::string text = TRY(
        runner.run_ok({{"crm_mon", "--one-shot", "--output-as=xml", "--fence-history=3"}, {}, {}},
                      Deadline::after(clock, reboot_check_interval)));
    const auto document = TRY(xml::parse(text));
    return judge_reboot(xml::root_of(document), node);
}

void repeat_reboot(const std::string& node, process::CommandRunner& runner, Clock& clock) {
    log::warning("{} is still powered off after its reboot; requesting another reboot", node);
    const auto done =
        runner.run_ok({{"stonith_admin", "--reboot", node, "--tag", repetition_tag}, {}, {}},
                      Deadline::after(clock, reboot_timeout));
    if (!done) {
        log::warning("cannot reboot {}: {}", node, done.error().message);
    }
}

} // namespace

Status complete_reboot(const std::string& node, const ReadOutlets& read_outlets,
                       process::CommandRunner& runner, Clock& clock) {
    const auto limit = Deadline::after(clock, reboot_watch_limit);
    while (!limit.passed(clock)) {
        clock.pause(reboot_check_interval);
        const auto outlets = read_outlets();
        const auto count = [&](power::OutletState state) {
            return std::ranges::count(*outlets, state, &power::OutletReading::state);
        };
        if (outlets && count(power::OutletState::on) == std::ssize(*outlets)) {
            return {};
        }
        switch (query_reboot(node, runner, clock).value_or(RebootVerdict::wait)) {
        case RebootVerdict::wait:
            break;
        case RebootVerdict::repeat:
            if (outlets && count(power::OutletState::off) > 0) {
                repeat_reboot(node, runner, clock);
            }
            break;
        case RebootVerdict::stay_off:
            return {};
        case RebootVerdict::node_online:
            return fail(ErrorKind::conflict, "the node is online, so it is not rebooted again");
        case RebootVerdict::exhausted:
            return fail(ErrorKind::conflict, "repeated reboots did not restore power");
        }
    }
    return fail(ErrorKind::timeout, "the PDU or the cluster remained unavailable");
}

} // namespace twinsite::fencing
