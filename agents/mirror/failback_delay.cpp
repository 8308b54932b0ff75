#include "agents/mirror/failback_delay.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/failback.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::mirror {

namespace {

using FailbackStage = FailbackWait::Stage;

FailbackWait failback_wait_in_sync(const FailbackWait& last, const FailbackFacts& facts) {
    const bool returns = last.stage == FailbackStage::away && facts.peer_promoted;
    if (!returns && last.value.empty()) {
        return {};
    }
    if (facts.readiness == readiness::unready) {
        return {FailbackStage::waiting, failback::host_unready};
    }
    const UnixTime latest = facts.now + facts.delay;
    const auto end = parse_integer(last.value, 0, latest);
    const bool reconnected = !last.link.empty() && !facts.link.empty() && last.link != facts.link;
    if (last.stage == FailbackStage::away || !end || reconnected) {
        return {FailbackStage::waiting, std::to_string(latest), facts.link};
    }
    // A host settles within one delay, unless twinsited was stopped and has left that state behind.
    if (facts.now >= *end + (facts.readiness == readiness::settling ? facts.delay : 0)) {
        return {};
    }
    return {FailbackStage::waiting, last.value, last.link.empty() ? facts.link : last.link};
}

} // namespace

FailbackWait next_failback_wait(const FailbackWait& last, const FailbackFacts& facts) {
    if (facts.delay == 0) {
        return {};
    }
    // A change would abort the transition of a failover, which includes the first monitor.
    if (facts.promoted) {
        const bool ends =
            last.value.empty() || (facts.in_sync && last.stage == FailbackStage::away);
        return ends ? FailbackWait{} : FailbackWait{FailbackStage::away, last.value};
    }
    if (facts.in_sync) {
        return failback_wait_in_sync(last, facts);
    }
    if (!facts.peer_promoted) {
        return {FailbackStage::away, last.value};
    }
    const bool ended_by_operator = last.stage == FailbackStage::waiting && last.value.empty();
    return {FailbackStage::waiting, ended_by_operator ? "" : failback::resync};
}

FailbackDelay::FailbackDelay(std::string_view resource, const Folders& folders,
                             FailbackPolicy policy, process::CommandRunner& runner)
    : attribute_(failback::attribute(resource))
    , note_(RunState(folders.run, resource).shown("failback"))
    , policy_(std::move(policy))
    , runner_(runner) {}

/// One line each: the stage, the value and the link.
FailbackWait FailbackDelay::load() const {
    const std::string text = read_file(note_, 256).value_or("");
    auto fields = lines(text);
    if (fields.empty()) {
        return {};
    }
    fields.resize(3);
    return {fields[0] == "waiting" ? FailbackStage::waiting : FailbackStage::away,
            std::string(fields[1]), std::string(fields[2])};
}

Status FailbackDelay::store(const FailbackWait& wait) const {
    if (wait.stage == FailbackStage::none) {
        remove_file(note_);
        return {};
    }
    TRY(make_state_folder(note_.parent_path()));
    return replace_file(note_, fmt::format("{}\n{}\n{}\n",
                                           wait.stage == FailbackStage::away ? "away" : "waiting",
                                           wait.value, wait.link));
}

Result<std::string> FailbackDelay::own_value(const std::string& attribute,
                                             const Deadline& deadline) {
    for (const auto& [node, value] : TRY(attrd::values_of(attribute, runner_, deadline))) {
        if (to_lower(node) == to_lower(policy_.node)) {
            return value;
        }
    }
    return std::string();
}

Status FailbackDelay::update(const Observation& seen, bool started, const std::string& link,
                             UnixTime now, const Deadline& deadline, bool unfit) {
    const bool tiebreaker = std::ranges::all_of(seen.volumes, &Volume::client);
    FailbackFacts facts{.delay = tiebreaker ? 0 : policy_.delay,
                        .now = now,
                        .promoted = seen.role == Role::primary,
                        .peer_promoted = has_promoted_peer(seen),
                        .in_sync = is_whole(seen) || follows_promoted(seen),
                        .link = link};
    FailbackWait last = load();
    const bool becomes_unfit = unfit && !facts.promoted && last.stage == FailbackStage::none;
    if ((started || becomes_unfit) && facts.delay > 0) {
        last.stage = FailbackStage::away;
        TRY(store(last));
    }
    const FailbackWait noted = last;
    const bool connected = facts.in_sync || facts.peer_promoted;
    if (connected &&
        (!last.value.empty() || (last.stage == FailbackStage::away && facts.peer_promoted))) {
        last.value = TRY(own_value(attribute_, deadline));
        facts.readiness =
            unfit ? readiness::unready : TRY(own_value(readiness::attribute, deadline));
    }
    const FailbackWait next = next_failback_wait(last, facts);
    if (next.value != last.value) {
        // Noted first, so that an attribute whose update was interrupted is not forgotten.
        TRY(next.value.empty() ? Status() : store({FailbackStage::away, next.value}));
        attrd::NodeAttribute attribute(attribute_, runner_);
        TRY(next.value.empty() ? attribute.remove(deadline) : attribute.set(next.value, deadline));
        log::notice("{}: {}", attribute_, next.value.empty() ? "the wait has ended" : next.value);
        return store(next);
    }
    return next == noted ? Status() : store(next);
}

Status FailbackDelay::withdraw(const Deadline& deadline) {
    if (!load().value.empty()) {
        TRY(attrd::NodeAttribute(attribute_, runner_).remove(deadline));
    }
    return store({});
}

} // namespace twinsite::mirror
