#include "lib/grant/codec.hpp"
#include "lib/grant/rules.hpp"

#include <twinsite/grant/authority.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::grant {

namespace {

/// Shorter than a client's attempt, so that it learns why it has to wait.
constexpr Milliseconds longest_queueing{3000};

Status check_displacement(Gate& gate, const Grant& held, const Request& request,
                          std::uint64_t seen) {
    if (held.generation > seen) {
        return fail(ErrorKind::timeout, "a later request has overtaken this one");
    }
    // A new instance may displace a running one only of the same VM.
    const bool protects_user = request.verb == Verb::extend ||
                               (request.verb == Verb::acquire && held.owner != request.owner);
    if (protects_user && TRY(gate.logged_in(held.initiator))) {
        return fail(ErrorKind::conflict,
                    fmt::format("LUN {} is in use by {}", held.claim.lun, held.owner));
    }
    return {};
}

} // namespace

Status Authority::open() {
    const std::scoped_lock lock(changing_);
    return load();
}

std::uint64_t Authority::generation() const {
    const std::scoped_lock lock(reading_);
    return stored_.record.generation;
}

void Authority::publish(Stored stored) {
    const std::scoped_lock lock(reading_);
    stored_ = std::move(stored);
}

Status Authority::load() {
    const auto loaded = store_.load();
    if (!loaded) {
        publish({Condition::unusable, loaded.error().in("cannot read the grant record").message});
        return fail(ErrorKind::internal, stored_.damage);
    }
    publish(*loaded);
    if (stored_.condition != Condition::intact) {
        return {}; // whatever the target admits, an intact record has granted
    }
    // The number of a removed LUN may be given to a new one.
    Record pruned = stored_.record;
    if (std::erase_if(pruned.grants, [&](const Grant& held) {
            return !policy_.luns.contains(held.claim.lun);
        }) > 0) {
        ++pruned.generation;
        TRY(commit(std::move(pruned)));
    }
    return gate_.enforce(stored_.record);
}

Status Authority::commit(Record record) {
    if (const auto saved = store_.save(record); !saved) {
        return fail(ErrorKind::internal, saved.error().in("cannot write the grant record").message);
    }
    publish({.record = std::move(record)});
    return {};
}

Status Authority::reset(bool overwrite) {
    if (stored_.condition == Condition::unusable) {
        return fail(ErrorKind::invalid_config, stored_.damage);
    }
    if (stored_.condition == Condition::foreign && !overwrite) {
        return fail(ErrorKind::invalid_config,
                    stored_.damage + "; if it is the right volume, add --overwrite");
    }
    return commit(stored_.record); // empty, unless it is intact
}

Result<Reply> Authority::change(const Request& request, std::uint64_t seen) {
    if (stored_.condition != Condition::intact) {
        return fail(ErrorKind::invalid_config, with_recovery_hint(stored_.damage));
    }
    Change change = TRY(decide(stored_.record, request, policy_, new_nonce()));
    for (const Grant& held : change.removed) {
        TRY(check_displacement(gate_, held, request, seen));
    }
    // The client learns a new name only when the old one is gone from the record and the target.
    TRY(commit(std::move(change.record)));
    for (const Grant& held : change.removed) {
        log::info("revoking LUN {} from {}", held.claim.lun, held.owner);
    }
    TRY(gate_.enforce(stored_.record));
    for (const Grant& made : change.added) {
        log::notice("granted LUN {} to {}", made.claim.lun, made.owner);
    }
    return Reply{.enforced = policy_.enforced, .grants = std::move(change.added)};
}

Reply Authority::listing(const Request& request) const {
    const std::scoped_lock lock(reading_);
    Reply reply{.enforced = policy_.enforced, .damage = stored_.damage};
    if (request.verb != Verb::list) {
        return reply;
    }
    for (const Grant& held : stored_.record.grants) {
        if (request.owner.empty() || request.owner == held.owner ||
            std::ranges::any_of(request.grants, [&](const Grant& asked) {
                return asked.claim.lun == held.claim.lun;
            })) {
            reply.grants.push_back(held);
        }
    }
    return reply;
}

Result<Reply> Authority::handle(const Request& request, std::uint64_t seen) {
    if (request.verb == Verb::list) {
        return listing(request);
    }
    if (request.verb == Verb::verify) {
        const std::unique_lock idle(changing_, std::try_to_lock);
        if (idle && stored_.condition == Condition::intact) {
            TRY(gate_.enforce(stored_.record));
        }
        return listing(request);
    }
    const std::unique_lock lock(changing_, longest_queueing);
    if (!lock) {
        return fail(ErrorKind::timeout, "the target is waiting for I/O to complete");
    }
    if (stored_.condition != Condition::intact) {
        TRY(load());
    }
    if (request.verb == Verb::reset || request.verb == Verb::format) {
        TRY(reset(request.verb == Verb::format));
        return listing(request);
    }
    return change(request, seen);
}

} // namespace twinsite::grant
