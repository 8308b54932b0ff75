#include "lab/campaign/player.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <thread>

namespace twinsite::lab {

namespace {

TimePoint moment(TimePoint began, double after) {
    return began +
           std::chrono::duration_cast<TimePoint::duration>(std::chrono::duration<double>(after));
}

} // namespace

void Player::strike(const std::vector<Fault>& faults) {
    const TimePoint began = stage_.now();
    std::vector<std::jthread> threads;
    threads.reserve(faults.size());
    for (const Fault& fault : faults) {
        threads.emplace_back([this, &fault, began] { strike_one(fault, began); });
    }
}

void Player::strike_one(const Fault& fault, TimePoint began) {
    const FaultKind& kind = *find_kind(fault.kind);
    for (const Step& step : kind.strike(fault)) {
        std::this_thread::sleep_until(moment(began, fault.at + step.after));
        note(fault, take(step));
    }
    std::this_thread::sleep_until(moment(began, fault.ends()));
    for (const Step& step : kind.repair(fault)) {
        // A node that is dead now is repaired later.
        static_cast<void>(take(step));
    }
}

void Player::note(const Fault& fault, const Status& status) {
    if (!status) {
        const std::lock_guard lock(mutex_);
        notes_.push_back(
            fmt::format("{} {}: {}", fault.kind, fault.target, status.error().message));
    }
}

Status Player::take(const Step& step) {
    if (step.node.empty()) {
        return stage_.lab().order(split(step.command));
    }
    if (step.node != every_living_node) {
        return stage_.lab().on(step.node, step.command, step.timeout).map([](const auto&) {});
    }
    std::vector<std::jthread> threads;
    for (const std::string& node : stage_.plan().node_names) {
        threads.emplace_back([this, &node, &step] {
            static_cast<void>(stage_.lab().on(node, step.command, step.timeout));
        });
    }
    return {};
}

Status Player::repair_the_rest(const std::vector<Fault>& faults, Milliseconds timeout) {
    std::vector<Step> left;
    for (const Fault& fault : faults) {
        for (const Step& step : find_kind(fault.kind)->repair(fault)) {
            left.push_back(step);
        }
    }
    // Power and wires first: without them no node answers.
    std::stable_partition(left.begin(), left.end(),
                          [](const Step& step) { return step.node.empty(); });
    return stage_.wait(timeout, [&]() -> std::string {
        std::string resists;
        std::erase_if(left, [&](const Step& step) {
            const Status done = take(step);
            // Resuming what is dead is an error, and nothing to repair.
            const bool power = step.command.ends_with("resume");
            if (!done && !power) {
                resists = fmt::format("{}: {}", step.command, done.error().message);
            }
            return done || power;
        });
        return resists;
    });
}

} // namespace twinsite::lab
