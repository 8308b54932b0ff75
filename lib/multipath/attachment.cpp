#include "lib/multipath/attachment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/probe/path.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::multipath {

namespace {

constexpr Milliseconds kernel_poll_interval{100};
constexpr Milliseconds login_interval{2000};
/// Delays a start while a portal is down. A later session has to wait for the next monitor.
constexpr Milliseconds slowest_login{1500};
constexpr Milliseconds read_timeout{3000};
/// For the remaining paths once one works, and for the rest of a removal once it is safe.
constexpr Milliseconds completion_time{3000};
constexpr Milliseconds logout_timeout{10000};

void keep_first_error(Status& first, const Status& next) {
    if (first) {
        first = next;
    }
}

Status scan_new_sessions(const Host& host, const Volume& volume,
                         const std::vector<Session>& sessions) {
    Status all;
    for (const Session& session : sessions) {
        if (session.up && session.disk.empty()) {
            keep_first_error(all, scan(host, session, volume.lun));
        }
    }
    return all;
}

/// The nodes adopt a new size one after the other, and a map cannot be larger than any path.
Status follow_growth(const Host& host, const Map& map, std::vector<Session> sessions,
                     const Deadline& deadline) {
    std::uint64_t largest = map.sectors;
    for (const Session& session : sessions) {
        largest = std::max(largest, session.sectors);
    }
    std::erase_if(sessions, [&](const Session& each) {
        return each.disk.empty() || each.sectors == largest;
    });
    const bool grows = largest > map.sectors;
    for (const Session& smaller : sessions) {
        if (smaller.up) {
            TRY(rescan(host, smaller));
        } else if (grows) {
            TRY(log_out(host, smaller, deadline)); // it is requested again
        }
    }
    return grows && sessions.empty() ? resize_map(host, map, deadline) : Status();
}

Status check_readable(const Host& host, const Volume& volume, const std::vector<Session>& sessions,
                      const Deadline& deadline) {
    if (std::ranges::none_of(sessions, &Session::up)) {
        return fail(ErrorKind::unreachable, "no portal accepts the login (see iscsid's log)");
    }
    const auto map = TRY(map_of(host, volume.wwid()));
    if (!map) {
        const bool scanned =
            std::ranges::any_of(sessions, [](const Session& each) { return !each.disk.empty(); });
        return fail(ErrorKind::unreachable, scanned ? "multipathd has not created a map"
                                                    : "the target does not present the volume");
    }
    // The link of a map that was just removed may lead to another volume.
    const auto link = host.root / volume.device().substr(1);
    if (std::error_code error; std::filesystem::read_symlink(link, error).filename() != map->node) {
        return fail(ErrorKind::unreachable, "udev has not created the device link");
    }
    if (!probe::check_usable(link, false, std::min(read_timeout, deadline.left(host.clock)))) {
        return fail(ErrorKind::unreachable, "no path is active");
    }
    if (map->drops_flushes) {
        return fail(ErrorKind::unreachable,
                    "no path reports a write cache, so flushes would be lost");
    }
    return check_queueing(host, *map, deadline);
}

/// The map goes first if it can, which spares multipathd a reload for each path.
Status dismantle(const Host& host, const Volume& volume, const std::optional<Map>& map,
                 bool has_sessions, const Deadline& deadline) {
    if (map && is_open(host, *map, deadline)) {
        static_cast<void>(disable_queueing(host, *map, deadline));
    } else if (map) {
        try_to_remove(host, *map, deadline);
    }
    return has_sessions ? log_out(host, volume, deadline.within(host.clock, logout_timeout))
                        : Status();
}

} // namespace

Result<FileDescriptor> lock_volume(const Host& host, const Volume& volume,
                                   const Deadline& deadline) {
    TRY(make_state_folder(host.state_directory()));
    Result<FileDescriptor> lock;
    poll_until(host.clock, deadline, kernel_poll_interval, [&] {
        lock = try_lock_file(host.state_directory() / (volume.wwid() + ".lock"));
        return lock || lock.error().kind != ErrorKind::conflict;
    });
    return lock;
}

bool is_in_use(const Host& host, const Attachment& attachment, const Deadline& deadline) {
    // A firmware volume is open only while it is being written.
    for (const char* driver : {"qemu", "libxl"}) {
        const auto status =
            read_file(host.root / "run/libvirt" / driver / (attachment.owner + ".xml"));
        if (status ? status->find(attachment.volume.device()) != std::string::npos
                   : status.error().kind != ErrorKind::not_found) {
            return true;
        }
    }
    return is_volume_open(host, attachment.volume, deadline);
}

bool is_volume_open(const Host& host, const Volume& volume, const Deadline& deadline) {
    return map_of(host, volume.wwid())
        .map([&](const std::optional<Map>& map) { return map && is_open(host, *map, deadline); })
        .value_or(true);
}

Status renew_sessions(const Host& host, const Target& target, const Attachment& attachment,
                      const Deadline& deadline) {
    auto sessions = TRY(sessions_of(host, attachment.volume.wwid()));
    std::erase_if(sessions, [&](const Session& session) {
        return is_outdated(host, target, attachment, session) && log_out(host, session, deadline);
    });
    const bool complete = std::ranges::all_of(target.portals, [&](const Portal& portal) {
        return std::ranges::any_of(sessions,
                                   [&](const Session& each) { return each.leads_to(portal); });
    });
    return complete ? Status() : request_logins(host, target, attachment, deadline);
}

Status complete_paths(const Host& host, const Volume& volume, const Deadline& deadline) {
    const auto sessions = TRY(sessions_of(host, volume.wwid()));
    const auto map = TRY(map_of(host, volume.wwid()));
    Status all = scan_new_sessions(host, volume, sessions);
    if (map && map->sectors != 0) {
        keep_first_error(all, follow_growth(host, *map, sessions, deadline));
    }
    for (const Session& session : sessions) {
        if (!session.up || session.disk.empty()) {
            continue;
        }
        if (session.sectors == 0 || session.drops_flushes) {
            keep_first_error(all, rescan(host, session));
        }
        if (!session.mapped) {
            keep_first_error(all, add_path(host, session.disk, deadline));
        }
    }
    if (map && map->sectors != 0 && map->drops_flushes) {
        keep_first_error(all, reload_map(host, *map, deadline));
    }
    return all;
}

bool are_paths_complete(const std::vector<Session>& sessions) {
    return std::ranges::all_of(sessions, [&](const Session& each) {
        return !each.up || (each.mapped && !each.drops_flushes &&
                            std::ranges::all_of(sessions, [&](const Session& other) {
                                return other.disk.empty() || other.sectors == each.sectors;
                            }));
    });
}

Status wait_until_readable(const Host& host, const Target& target, const Attachment& attachment,
                           const Deadline& deadline) {
    const Volume& volume = attachment.volume;
    Deadline retry = Deadline::after(host.clock, login_interval);
    const Deadline patience = Deadline::after(host.clock, completion_time);
    Status readable = fail(ErrorKind::timeout, "no time was left to log in");
    while (!deadline.passed(host.clock)) {
        if (retry.passed(host.clock)) {
            Status repaired = renew_sessions(host, target, attachment, deadline);
            keep_first_error(repaired, complete_paths(host, volume, deadline));
            if (!repaired) {
                log::info("{}: {}", volume.device(), repaired.error().message);
            }
            retry = Deadline::after(host.clock, login_interval);
        }
        const auto sessions = TRY(sessions_of(host, volume.wwid()));
        static_cast<void>(scan_new_sessions(host, volume, sessions));
        // A read would wait if a standby path has come first, and the others must be scanned.
        const bool logged_in =
            std::ranges::count(sessions, true, &Session::up) >= std::ssize(target.portals) ||
            host.clock.now() - attachment.since >= slowest_login;
        if ((logged_in && are_paths_complete(sessions)) || patience.passed(host.clock)) {
            readable = check_readable(host, volume, sessions, deadline);
            if (readable || readable.error().kind == ErrorKind::not_installed) {
                break;
            }
        }
        host.clock.pause(kernel_poll_interval);
    }
    return readable;
}

Status remove_attachment(const Host& host, Attachment attachment, Removal required,
                         const Deadline& deadline) {
    const Volume& volume = attachment.volume;
    attachment.closing = true;
    if (const Status recorded = record_attachment(host, attachment); !recorded) {
        log::warning("{}", recorded.error().message);
        required = Removal::complete; // otherwise it would be repaired
    }
    const Deadline patience = deadline.within(host.clock, completion_time);
    Status logged_out;
    for (unsigned round = 0;; ++round) {
        const bool has_sessions = !TRY(sessions_of(host, volume.wwid())).empty();
        const auto map = TRY(map_of(host, volume.wwid()));
        if (!has_sessions && !map) {
            remove_node_records(host, volume);
            forget_attachment(host, volume);
            return {};
        }
        const std::string obstacle = !has_sessions ? "its map is still open"
                                     : logged_out  ? "its sessions have not ended"
                                                   : logged_out.error().message;
        if (required == Removal::disconnected && !(has_sessions && map) &&
            patience.passed(host.clock)) {
            log::warning("{} is disconnected, and will be removed later: {}", volume.device(),
                         obstacle);
            return {};
        }
        if (deadline.passed(host.clock)) {
            return fail(ErrorKind::timeout, fmt::format("cannot detach LUN {} of {}: {}",
                                                        volume.lun, volume.iqn, obstacle));
        }
        host.clock.pause(kernel_poll_interval * std::min(round, 5U));
        keep_first_error(logged_out, dismantle(host, volume, map, has_sessions, deadline));
    }
}

} // namespace twinsite::multipath
