#include "agents/vm/precedence.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/cluster/simulation.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/site/migration_hold.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vm {

namespace {

using site::Movement;
using site::MovementKind;

/// Longer than the gap between two actions of one transition.
constexpr Milliseconds stall_time{3000};
constexpr Milliseconds scheduler_timeout{30000};

std::string work_in_words(const Movement& movement) {
    return fmt::format("{} {}", site::to_string(movement.kind), movement.resource);
}

bool restores_service(const Movement& movement) {
    return movement.kind != MovementKind::stop && movement.kind != MovementKind::demote;
}

bool migrates_to(const std::vector<Movement>& movements, std::string_view resource,
                 const std::string& target) {
    return std::ranges::any_of(movements, [&](const Movement& each) {
        return each.resource == resource && each.kind == MovementKind::migrate && each.to == target;
    });
}

/// When a node joins, a controller rewrites its history with only the last failure and the last
/// action. Without the start between them, the failure no longer counts as recovered.
void forget_recovery(site::Xml& history) {
    const auto is_failure = [](const site::Xml& call) {
        return call.get("id").ends_with("_last_failure_0");
    };
    if (std::ranges::any_of(history.children, is_failure)) {
        std::erase_if(history.children, [&](const site::Xml& call) {
            return !is_failure(call) && call.get("operation") != "migrate_to";
        });
    }
}

/// Below ELEMENT, the migrate_to of RESOURCE on SOURCE has just succeeded.
void record_success(site::Xml& element, std::string_view resource, const std::string& source) {
    if ((element.name == "node_state" && element.get("uname") != source) ||
        (element.name == "lrm_resource" && element.get("id") != resource)) {
        return;
    }
    if (element.name == "lrm_resource") {
        forget_recovery(element);
    }
    if (element.get("operation") == "migrate_to") {
        element.set("call-id", std::to_string(INT32_MAX));
        element.set("op-status", "0");
        element.set("rc-code", "0");
    }
    for (site::Xml& child : element.children) {
        record_success(child, resource, source);
    }
}

} // namespace

std::string waiting_work(const Outlook& outlook, const std::vector<std::string>& yielded) {
    std::vector<std::string> before;
    std::ranges::transform(outlook.before, std::back_inserter(before), work_in_words);
    std::vector<std::string> fresh;
    std::vector<std::string> restoring;
    for (const Movement& movement : outlook.now) {
        const std::string words = work_in_words(movement);
        if (std::ranges::count(before, words) == 0) {
            fresh.push_back(words);
        }
        if (restores_service(movement)) {
            restoring.push_back(words);
        }
    }
    std::string work = join(restoring.empty() ? fresh : restoring, ", ");
    if (outlook.aborted && !fresh.empty()) {
        return work;
    }
    const bool again = std::ranges::count(yielded, work) > 0;
    return outlook.stalled && !restoring.empty() && !again ? work : "";
}

Precedence::Precedence(const Context& context)
    : context_(context)
    , follower_(context)
    , busy_at_(context.clock.now()) {
    static_cast<void>(is_aborted());
}

bool Precedence::is_aborted() {
    const auto changed = follower_.refresh();
    if (!changed) {
        log::info("cannot read the CIB: {}", changed.error().message);
    } else if (*changed) {
        now_.reset();
        const std::string inputs = transition_inputs(cib());
        if (first_inputs_.empty()) {
            first_ = cib();
            first_inputs_ = inputs;
        }
        aborted_ = aborted_ || inputs != first_inputs_;
    }
    return aborted_;
}

Result<std::vector<Movement>> Precedence::simulate(const site::Xml& cib) const {
    return cluster::simulate(context_.commands, cib,
                             context_.request.deadline.within(context_.clock, scheduler_timeout));
}

const std::vector<Movement>* Precedence::movements() {
    if (!now_ && !cib().name.empty()) {
        if (auto simulated = simulate(cib())) {
            now_ = std::move(*simulated);
        } else {
            log::info("cannot ask the scheduler: {}", simulated.error().message);
        }
    }
    return now_ ? &*now_ : nullptr;
}

Outlook Precedence::outlook(const std::vector<Movement>& now, bool stalled) {
    Outlook seen{.now = now, .aborted = aborted_, .stalled = stalled};
    std::erase_if(seen.now, [this](const Movement& each) {
        const site::Xml* primitive = site::find_primitive(cib(), each.resource);
        return each.kind == MovementKind::migrate || each.resource == context_.request.resource() ||
               (primitive != nullptr && primitive->get("class") == "stonith");
    });
    if (aborted_ && !seen.now.empty()) {
        if (!before_) {
            before_ = simulate(first_).value_or(std::vector<Movement>());
        }
        seen.before = *before_;
    }
    return seen;
}

std::string Precedence::held_up_by_start() {
    const std::vector<Movement>* now = is_aborted() ? movements() : nullptr;
    return now == nullptr ? "" : waiting_work(outlook(*now, false), {});
}

std::string Precedence::held_up_by_migration(const std::string& target,
                                             const std::vector<std::string>& yielded) {
    const bool aborted = is_aborted();
    if (std::ranges::any_of(recorded_calls(cib()), [](const RecordedCall& call) {
            return call.pending && !call.recurring && call.operation != "migrate_to";
        })) {
        busy_at_ = context_.clock.now();
    }
    const bool stalled = context_.clock.now() - busy_at_ >= stall_time;
    const std::vector<Movement>* now = aborted || stalled ? movements() : nullptr;
    if (now == nullptr) {
        return {};
    }
    std::string work = waiting_work(outlook(*now, stalled), yielded);
    if (work.empty() && aborted && !migrates_to(*now, context_.request.resource(), target)) {
        return fmt::format("change its plan for {}", context_.request.resource());
    }
    return work;
}

Result<bool> Precedence::would_continue(const std::string& target) const {
    site::Xml after = cib();
    record_success(after.ensure("status"), context_.request.resource(), context_.request.node());
    return migrates_to(TRY(simulate(after)), context_.request.resource(), target);
}

bool Precedence::may_move_again() {
    if (!is_aborted()) {
        return false;
    }
    const std::vector<Movement>* now = has_other_actions() ? nullptr : movements();
    if (now == nullptr ||
        !migrates_to(*now, context_.request.resource(), context_.request.node())) {
        return true;
    }
    static_cast<void>(is_aborted()); // the scheduler's answer may be outdated already
    return !now_;
}

bool Precedence::has_other_actions() const {
    return std::ranges::any_of(recorded_calls(cib()), [this](const RecordedCall& call) {
        return call.pending && !call.recurring && call.resource != context_.request.resource();
    });
}

} // namespace twinsite::vm
