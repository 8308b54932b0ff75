#include "lib/multipath/attachment.hpp"
#include "lib/multipath/grant_requests.hpp"

#include <twinsite/log/log.hpp>
#include <twinsite/multipath/volumes.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::multipath {

namespace {

constexpr Milliseconds multipathd_interval{500};

/// One map serves all disks that a VM has on a volume. Sorted, which is the order of locking.
std::map<std::string, Use> by_wwid(std::vector<Use> uses) {
    std::map<std::string, Use> merged;
    for (Use& use : uses) {
        use.claim.lun = use.volume.lun;
        if (const auto [entry, added] = merged.emplace(use.volume.wwid(), use); !added) {
            grant::Claim& claim = entry->second.claim;
            claim = {use.volume.lun, std::min(claim.access, use.claim.access)};
        }
    }
    return merged;
}

/// False if the running guest already has the volume.
Result<bool> make_room(const Host& host, const Attachment& planned, Occasion occasion,
                       const Deadline& deadline) {
    const auto old = TRY(attachment_of(host, planned.volume));
    const auto in_use_by = [&](const std::string& user) {
        return fail(ErrorKind::conflict, fmt::format("LUN {} of {} is in use by {} on this host",
                                                     planned.volume.lun, planned.volume.iqn, user));
    };
    if (!old) {
        const auto map = TRY(map_of(host, planned.volume.wwid()));
        if (map && TRY(sessions_of(host, planned.volume.wwid())).empty()) {
            return in_use_by("the map " + map->name);
        }
    } else if (!old->closing && old->owner == planned.owner && occasion == Occasion::hotplug) {
        if (is_any_open(host, {*old}, deadline) ||
            (old->claim == planned.claim &&
             TRY(check_grants(host, {*old}, deadline)).standing == grant::Standing::held)) {
            return false;
        }
    } else if (!old->closing && (old->owner != planned.owner || is_in_use(host, *old, deadline))) {
        return in_use_by(old->owner);
    }
    TRY(remove_attachment(host, old.value_or(planned), Removal::complete, deadline));
    return true;
}

Status begin_logins(const Host& host, const Attachments& planned, Occasion occasion,
                    const Deadline& deadline) {
    const Target target = TRY(registered_target(host, planned.front().volume.iqn));
    Attachments named = TRY(with_initiator_names(host, target, planned, occasion, deadline));
    for (Attachment& attachment : named) {
        attachment.since = host.clock.now();
        TRY(record_attachment(host, attachment));
        TRY(permit_map(host, attachment.volume.wwid(), deadline));
        // iscsiadm also fails if a session of another volume ends while it lists them.
        if (Status asked = renew_sessions(host, target, attachment, deadline); !asked) {
            if (asked.error().kind != ErrorKind::unreachable) {
                return asked;
            }
            log::notice("{}; retrying", asked.error().message);
        }
    }
    return {};
}

Result<Attachment> live_attachment(const Host& host, const Volume& volume) {
    auto found = TRY(attachment_of(host, volume));
    if (!found || found->closing) {
        return fail(ErrorKind::not_found, volume.device() + " is not attached to this host");
    }
    return std::move(*found);
}

Status detach_one(const Host& host, const Attachment& attachment, const Deadline& deadline) {
    const auto lock = TRY(lock_volume(host, attachment.volume, deadline));
    const auto current = TRY(attachment_of(host, attachment.volume));
    return current && current->owner == attachment.owner
               ? remove_attachment(host, *current, Removal::disconnected, deadline)
               : Status();
}

Status grow_once(const Host& host, const Volume& volume, std::uint64_t bytes,
                 const Deadline& deadline) {
    const auto lock = TRY(lock_volume(host, volume, deadline));
    const Attachment attachment = TRY(live_attachment(host, volume));
    const auto sessions = TRY(sessions_of(host, attachment.volume.wwid()));
    for (const Session& session : sessions) {
        if (session.up && !session.disk.empty() && session.sectors * sector_bytes < bytes) {
            TRY(rescan(host, session));
        }
    }
    Status completed = complete_paths(host, volume, deadline);
    const std::uint64_t size =
        TRY(map_of(host, volume.wwid())).value_or(Map()).sectors * sector_bytes;
    if (size >= bytes) {
        return {};
    }
    TRY(std::move(completed));
    return fail(ErrorKind::timeout,
                fmt::format("{} still has {} bytes instead of {}", volume.device(), size, bytes));
}

} // namespace

Status attach(const Host& host, const std::string& owner, std::vector<Use> uses, Occasion occasion,
              const Deadline& deadline) {
    if (uses.empty()) {
        return {};
    }
    // Before a grant is taken from anyone. A daemon that is busy may need several attempts.
    Status ready;
    poll_until(host.clock, deadline.within(host.clock, deadline.left(host.clock) / 4),
               multipathd_interval, [&] {
                   ready = check_multipathd(host, deadline);
                   return ready.has_value();
               });
    TRY(std::move(ready));
    const auto merged = by_wwid(std::move(uses));
    std::vector<FileDescriptor> locks;
    locks.reserve(merged.size());
    Attachments planned;
    for (const auto& [wwid, use] : merged) {
        locks.push_back(TRY(lock_volume(host, use.volume, deadline)));
        Attachment attachment{
            .volume = use.volume, .owner = owner, .claim = use.claim, .since = host.clock.now()};
        if (TRY(make_room(host, attachment, occasion, deadline))) {
            planned.push_back(std::move(attachment));
        }
    }
    for (const auto& group : by_target(planned)) {
        TRY(begin_logins(host, group.second, occasion, deadline));
    }
    for (const auto& [wwid, use] : merged) {
        const Target target = TRY(registered_target(host, use.volume.iqn));
        const Attachment attachment = TRY(live_attachment(host, use.volume));
        if (const Status readable = wait_until_readable(host, target, attachment, deadline);
            !readable) {
            return fail(readable.error().kind,
                        fmt::format("{} (LUN {} of {})", readable.error().message, use.volume.lun,
                                    target.iqn));
        }
    }
    return {};
}

Result<Attachments> attachments_of(const Host& host, const std::string& owner) {
    Attachments all = TRY(attachments(host));
    std::erase_if(all, [&](const Attachment& each) { return each.owner != owner; });
    return all;
}

Status detach(const Host& host, const Attachments& all, const Deadline& deadline) {
    for (const Attachment& attachment : all) {
        TRY(detach_one(host, attachment, deadline));
    }
    return {};
}

void fail_queued_io(const Host& host, const Attachments& all, const Deadline& deadline) {
    for (const Attachment& attachment : all) {
        const auto map = map_of(host, attachment.volume.wwid()).value_or(std::nullopt);
        if (const Status done = map ? disable_queueing(host, *map, deadline) : Status(); !done) {
            log::warning("cannot fail queued I/O: {}", done.error().message);
        }
    }
}

bool is_any_open(const Host& host, const Attachments& all, const Deadline& deadline) {
    return std::ranges::any_of(
        all, [&](const Attachment& each) { return is_volume_open(host, each.volume, deadline); });
}

Status resize(const Host& host, const Volume& volume, std::uint64_t bytes,
              const Deadline& deadline) {
    Status grown;
    poll_until(host.clock, deadline.before(multipathd_interval), multipathd_interval, [&] {
        grown = grow_once(host, volume, bytes, deadline);
        return grown || grown.error().kind == ErrorKind::not_found;
    });
    return grown;
}

} // namespace twinsite::multipath
