#include "twinsited/start_retry.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/grant/domain.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/xml/document.hpp>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace twinsite::daemon {

namespace {

constexpr Milliseconds retry_poll_interval{15'000};
constexpr Milliseconds retry_first_back_off{120'000};
/// The failure-timeout of a VM.
constexpr Milliseconds retry_window{600'000};
/// Also limits the age of the status that a cleanup is based on.
constexpr Milliseconds retry_round_timeout{20'000};

/// A cleanup aborts the transition, which can turn a migration into a restart.
bool cluster_allows_cleanup(const xml::Element& status) {
    const auto is_unclean = [](const xml::Element& node) {
        return node.attribute("unclean") == "true";
    };
    const auto is_busy = [](const xml::Element& resource) {
        const std::string pending = resource.attribute("pending");
        return (!pending.empty() && pending != "Monitoring") ||
               resource.children("node").size() > 1;
    };
    return status.child("summary").child("current_dc").attribute("with_quorum") == "true" &&
           std::ranges::none_of(status.child("nodes").children("node"), is_unclean) &&
           std::ranges::none_of(status.child("resources").children("resource"), is_busy);
}

std::vector<std::string> retryable_vms(const xml::Element& status, const std::string& node) {
    if (!cluster_allows_cleanup(status)) {
        return {};
    }
    std::set<std::string> failed;
    for (const xml::Element& failure : status.child("failures").children("failure")) {
        const std::string reason = failure.attribute("exitreason");
        if (failure.attribute("node") == node && (reason.starts_with("storage is unavailable") ||
                                                  reason.starts_with(grant::refusal_prefix))) {
            failed.insert(failure.attribute("op_key"));
        }
    }
    std::vector<std::string> vms;
    for (const xml::Element& resource : status.child("resources").children("resource")) {
        std::string id = resource.attribute("id");
        if (failed.contains(id + "_start_0") &&
            resource.attribute("resource_agent").ends_with(":twinsite:vm") &&
            resource.attribute("active") == "false" && resource.attribute("managed") == "true" &&
            to_lower(resource.attribute("target_role")) != "stopped") {
            vms.push_back(std::move(id));
        }
    }
    return vms;
}

} // namespace

Result<std::size_t> clear_failed_starts(process::CommandRunner& runner, const Deadline& deadline) {
    const auto name = TRY(runner.run_ok({{"crm_node", "--name"}, {}, {}}, deadline));
    const std::string node(trim(name));
    const auto status =
        TRY(runner.run_ok({{"crm_mon", "--output-as=xml", "--inactive", "--exclude=all",
                            "--include=dc,nodes,resources,failures"},
                           {},
                           {}},
                          deadline));
    const auto document = TRY(xml::parse(status));
    std::size_t cleared = 0;
    for (const std::string& vm : retryable_vms(xml::root_of(document), node)) {
        const auto done = runner.run_ok({{"crm_resource", "--cleanup", "--resource=" + vm,
                                          "--node=" + node, "--operation=start"},
                                         {},
                                         {}},
                                        deadline);
        if (!done) {
            log::warning("{}: cannot clear its failed start: {}", vm, done.error().message);
            break;
        }
        log::notice("{}: cleared a start that failed for lack of storage", vm);
        ++cleared;
    }
    return cleared;
}

void StartRetrySchedule::take(const Message& message, TimePoint now) {
    if (message.kind != Message::Kind::end || message.agent != "vm" || message.action != "start" ||
        message.exit_code == 0) {
        return;
    }
    // A retry after the failure-timeout still belongs to the same outage.
    if (now > until_ + retry_window) {
        back_off_ = {};
    }
    due_ = std::max(due_, now + retry_poll_interval);
    until_ = now + retry_window;
}

void StartRetrySchedule::round_ended(bool cleared, TimePoint now) {
    if (cleared) {
        back_off_ = std::clamp(back_off_ * 2, retry_first_back_off, retry_window);
    }
    due_ = now + (cleared ? back_off_ : retry_poll_interval);
}

void StartRetryWatch::turn() {
    if (round_) {
        if (const auto ended = round_->wait(clock_, Deadline(clock_.now()))) {
            round_.reset();
            if (!*ended) {
                log::info("cannot check for failed starts: {}", ended->error().message);
            }
            schedule_.round_ended(ended->value_or(0U) > 0, clock_.now());
        }
    } else if (schedule_.is_due(clock_.now())) {
        round_.emplace([deadline = Deadline::after(clock_, retry_round_timeout)] {
            process::SystemCommandRunner runner;
            return clear_failed_starts(runner, deadline);
        });
    }
}

} // namespace twinsite::daemon
