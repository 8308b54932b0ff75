// Waiting for locks. Nothing is held between two attempts, so waiting operations cannot deadlock.
#include "lib/operations/core/records.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/operations/locks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <random>

namespace twinsite::operations {

namespace {

constexpr Milliseconds holder_query_timeout{10'000};

bool holder_conflicts(const Json& holder, const Locks& wanted) {
    const bool exclusive = holder.at("exclusive");
    const auto objects = holder.at("objects").get<std::vector<std::string>>();
    return (exclusive && wanted.cluster != Locks::Mode::none) ||
           (holder.at("shared") == true && wanted.cluster == Locks::Mode::exclusive) ||
           std::ranges::find_first_of(objects, wanted.objects) != objects.end();
}

/// "" if none is known: it has just finished, or belongs to an earlier release.
std::string lock_holders(Environment& env, const Locks& wanted,
                         const std::vector<std::string>& other_nodes) {
    auto documents = query_nodes(env, wanted.local_only ? std::vector<std::string>() : other_nodes,
                                 {"lock-holders"}, holder_query_timeout);
    documents.emplace(env.node, describe_lock_holders(env));
    std::vector<std::string> holders;
    for (const auto& [node, document] : documents) {
        try {
            for (const Json& holder : document ? document->at("holders") : Json::array()) {
                if (holder_conflicts(holder, wanted)) {
                    holders.push_back(
                        fmt::format("\"twinsite {}\" ({} on {}, since {})",
                                    printable(holder.at("command").get<std::string>(), 200),
                                    printable(holder.at("user").get<std::string>()), node,
                                    local_time(holder.at("since"))));
                }
            }
        } catch (const Json::exception&) {
            holders.push_back("a command on " + node);
        }
    }
    return join(holders, ", ");
}

} // namespace

Result<HeldLocks> await_locks(Environment& env, const Locks& locks,
                              const std::vector<std::string>& other_nodes, Milliseconds timeout) {
    const Deadline deadline = env.deadline(timeout);
    for (bool announced = false;; announced = true) {
        auto held = acquire_locks(env, locks, other_nodes);
        if (held || held.error().kind != ErrorKind::conflict) {
            return held;
        }
        const bool gives_up = timeout == Milliseconds(0) || deadline.passed(env.clock);
        const std::string holders =
            gives_up || !announced ? lock_holders(env, locks, other_nodes) : "";
        if (gives_up) {
            return fail(conflict(ErrorCode::lock_busy,
                                 held.error().message +
                                     (holders.empty() ? "" : ". The lock is held by " + holders)));
        }
        if (!announced) {
            env.reporter.warning(
                fmt::format("waiting up to {} s for {}", timeout.count() / 1000,
                            holders.empty() ? "another twinsite command" : holders));
        }
        // Two nodes that have seen each other's locks must not retry in step.
        env.clock.pause(Milliseconds(500 + std::random_device()() % 1500));
    }
}

} // namespace twinsite::operations
