#include "lib/multipath/attachment.hpp"

#include <twinsite/log/log.hpp>
#include <twinsite/multipath/volumes.hpp>

#include <algorithm>

namespace twinsite::multipath {

namespace {

/// Longer than a start, or the reboot of a Xen guest, leaves a device unused.
constexpr std::chrono::minutes abandoned_after{10};
/// A stop waits for the lock meanwhile.
constexpr Milliseconds time_per_volume{5000};
constexpr Milliseconds time_to_log_in{1000};

Status renew_or_remove(const Host& host, const Target& target, Attachment attachment,
                       const Deadline& deadline) {
    const TimePoint now = host.clock.now();
    const bool idle = !is_in_use(host, attachment, deadline);
    const TimePoint idle_since = attachment.idle_since.value_or(now);
    if (attachment.closing || (idle && now - idle_since >= abandoned_after)) {
        return remove_attachment(host, std::move(attachment), Removal::complete, deadline);
    }
    attachment.idle_since = idle ? std::optional(idle_since) : std::nullopt;
    TRY(record_attachment(host, attachment));
    return renew_sessions(host, target, attachment, deadline);
}

bool has_all_paths(const Target& target, const std::vector<Session>& sessions) {
    return sessions.size() == target.portals.size() &&
           std::ranges::all_of(sessions, &Session::up) && are_paths_complete(sessions);
}

/// A killed instance whose grant is revoked would wait for a path for ever.
void release_if_revoked(const Host& host, const Attachment& attachment, const Deadline& deadline) {
    const auto verdict =
        check_grants(host, {attachment}, deadline.within(host.clock, time_to_log_in));
    if (verdict && verdict->standing == grant::Standing::revoked) {
        log::warning("failing the queued I/O of {}: {}", attachment.owner, verdict->reason);
        fail_queued_io(host, {attachment}, deadline);
    }
}

/// Runs WORK on the attachment as it is now, unless another process is changing it.
template <typename Work>
void with_lock(const Host& host, const Volume& volume, const Deadline& deadline, const Work& work) {
    const auto lock = lock_volume(host, volume, Deadline(host.clock.now()));
    const auto current = attachment_of(host, volume).value_or(std::nullopt);
    if (!lock || !current || deadline.passed(host.clock)) {
        return;
    }
    if (const Status done = work(*current, deadline.within(host.clock, time_per_volume)); !done) {
        log::notice("{}: {}", volume.device(), done.error().message);
    }
}

void repair_paths(const Host& host, const Target& target, const std::vector<Volume>& volumes,
                  const Deadline& deadline) {
    for (const Volume& volume : volumes) {
        with_lock(host, volume, deadline, [&](const Attachment& current, const Deadline& limit) {
            return renew_or_remove(host, target, current, limit);
        });
    }
    if (!volumes.empty()) {
        host.clock.pause(std::min(time_to_log_in, deadline.left(host.clock)));
    }
    for (const Volume& volume : volumes) {
        with_lock(host, volume, deadline, [&](const Attachment& current, const Deadline& limit) {
            return current.closing ? Status() : complete_paths(host, volume, limit);
        });
    }
}

} // namespace

Status maintain(const Host& host, const Target& target, const Deadline& deadline) {
    // In this order, because an attachment is recorded before its first login.
    const auto listed = TRY(sessions_of(host, ""));
    const Attachments all = TRY(attachments(host));
    std::map<std::string, std::vector<Session>> unclaimed;
    for (const Session& session : listed) {
        unclaimed[session.wwid].push_back(session);
    }
    std::vector<Volume> damaged;
    std::vector<Volume> disconnected;
    for (const Attachment& each : all) {
        const auto sessions = std::exchange(unclaimed[each.volume.wwid()], {});
        if (each.volume.iqn != target.iqn) {
            continue;
        }
        if (!has_all_paths(target, sessions) || each.closing || each.idle_since ||
            !is_in_use(host, each, deadline)) {
            damaged.push_back(each.volume);
        }
        if (std::ranges::none_of(sessions, &Session::up)) {
            disconnected.push_back(each.volume);
        }
    }
    repair_paths(host, target, damaged, deadline);
    const Deadline briefly = deadline.within(host.clock, time_per_volume);
    for (const Volume& volume : disconnected) {
        with_lock(host, volume, briefly, [&](const Attachment& current, const Deadline& limit) {
            release_if_revoked(host, current, limit);
            return Status();
        });
    }
    for (const auto& entry : unclaimed) {
        for (const Session& session : entry.second) {
            if (session.disk.empty()) { // a login that completed after its attachment was removed
                TRY(log_out(host, session, deadline));
            }
        }
    }
    return {};
}

} // namespace twinsite::multipath
