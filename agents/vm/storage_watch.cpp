#include "agents/vm/storage_watch.hpp"

#include "agents/vm/context.hpp"
#include "agents/vm/grants.hpp"
#include "agents/vm/handover.hpp"
#include "agents/vm/host_disks.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr Milliseconds disk_timeout{2000};
/// A busy host needs long to start anything.
constexpr Milliseconds host_timeout{20000};
/// libiscsi tries again after at most 30 s (iscsi_reconnect() in lib/connect.c).
constexpr Milliseconds stuck_after{60000};
/// For a host's name, where the disks answer the guest's own host, and only the guest has no
/// connection.
constexpr const char* here = ".";
constexpr Milliseconds time_to_fail_again{300};
constexpr std::int64_t turn_seconds = 10;
constexpr Milliseconds question_timeout{2000};

std::int64_t seconds(TimePoint::duration duration) {
    return std::chrono::duration_cast<std::chrono::seconds>(duration).count();
}

/// Whether the disks of a running guest have been silent to it. Costs no packet.
bool is_storage_silent(const Context& context, const Definition& definition,
                       const Observation& seen, StorageLoss& loss) {
    if (seen.process != Answer::present) {
        return false;
    }
    const auto silence = context.storage.silence(definition, seen.guest_process.pid);
    if (!silence || (*silence && **silence < suspicious_silence)) {
        return false;
    }
    loss.since -= silence->value_or(Milliseconds(0));
    return true;
}

enum class Session { working, silent, missing, unknown };

/// The worst of the guest's iSCSI sessions. Only the daemon knows which disks the guest has: one in
/// its file may have been detached, or never attached. Media in drives come and go.
Session worst_session(const Context& context, const Definition& definition, const Observation& seen,
                      const Deadline& deadline) {
    if (seen.process != Answer::present) {
        return Session::unknown;
    }
    auto running = running_definition(context, definition.identity, deadline);
    if (!running) {
        log::info("cannot list the guest's disks: {}", running.error().message);
        return Session::unknown;
    }
    std::erase_if(running->disks, [](const hypervisor::Disk& disk) { return disk.removable; });
    const auto silence = context.storage.silence(*running, seen.guest_process.pid);
    if (!silence) {
        return Session::unknown;
    }
    if (!*silence) {
        return Session::missing;
    }
    return **silence < suspicious_silence ? Session::working : Session::silent;
}

std::vector<std::string> other_hosts(const Context& context, const Deadline& deadline) {
    const auto members = context.commands.run_ok(
        {.argv = {tool(context, "crm_node"), "--partition"}, .input = {}, .environment = {}},
        deadline.within(context.clock, question_timeout));
    if (!members) {
        log::info("cannot determine which hosts could run the guest: {}", members.error().message);
        return {};
    }
    std::vector<std::string> hosts = split(*members);
    const auto remote =
        context.commands.run_ok({{tool(context, "cibadmin"), "--query", "--no-children", "--xpath",
                                  "/cib/status/node_state[@remote_node='true']"},
                                 {},
                                 {}},
                                deadline.within(context.clock, question_timeout));
    std::ranges::move(remote_nodes_in(remote.value_or("")), std::back_inserter(hosts));
    std::erase(hosts, context.request.meta("on_node"));
    // Each time another one first: one that takes long must not use up the time of all.
    if (!hosts.empty()) {
        const auto turn = static_cast<std::size_t>(seconds(context.clock.now().time_since_epoch()) /
                                                   turn_seconds) %
                          hosts.size();
        std::rotate(hosts.begin(), hosts.begin() + static_cast<std::ptrdiff_t>(turn), hosts.end());
    }
    return hosts;
}

/// Another host on which the disks open; "" when none is found in time. Not BUT, unless it is
/// the only one whose daemon can be asked.
std::string find_host_with_storage(const Context& context, const Definition& definition,
                                   const std::string& but, const Deadline& deadline) {
    // A third of the time is left for what follows.
    const Deadline end = deadline.within(context.clock, deadline.left(context.clock) * 2 / 3);
    const auto candidates = hosts_with_failing_disks(context, definition, end);
    if (candidates && hypervisor::iscsi_ports(definition).empty()) {
        return candidates->empty() ? std::string() : *candidates->begin();
    }
    // Only the live XML has the granted initiator names.
    const Definition tried_out =
        needs_grants(context, definition)
            ? running_definition(context, definition.identity, soon(context, end))
                  .value_or(definition)
            : definition;
    const auto opens_on = [&](const std::string& node) -> Status {
        if (candidates && !candidates->contains(node)) {
            return fail(ErrorKind::unreachable, "it does not report access to the failing disks");
        }
        return daemon_uri_for(context.settings, node).and_then([&](const std::string& uri) {
            return context.migrator.open_disks_on(uri, tried_out,
                                                  end.within(context.clock, host_timeout));
        });
    };
    bool only_one = true;
    for (const std::string& node : other_hosts(context, deadline)) {
        if (node == but) {
            continue;
        }
        if (end.passed(context.clock)) {
            return {};
        }
        const auto opened = opens_on(node);
        if (opened) {
            return node;
        }
        log::info("storage check from {}: {}", node, opened.error().message);
        // Hosts without a daemon, storage hosts say, have no word in this.
        only_one &= opened.error().kind == ErrorKind::unreachable ||
                    opened.error().kind == ErrorKind::permission;
    }
    return !but.empty() && only_one && opens_on(but) ? but : std::string();
}

/// Whether probe_disks() ends at a portal, because it lacks the password or the granted name.
bool is_login_untested(const Context& context, const Definition& definition) {
    return needs_grants(context, definition) ||
           std::ranges::any_of(definition.disks, [](const hypervisor::Disk& disk) {
               return disk.kind == hypervisor::DiskKind::iscsi && disk.authenticated;
           });
}

/// libvirt has the password, and the live XML has the granted names.
bool can_log_in_anywhere(const Context& context, const Definition& definition,
                         const Deadline& deadline) {
    const Deadline end = deadline.within(context.clock, deadline.left(context.clock) / 3);
    const Status opened =
        running_definition(context, definition.identity, end)
            .and_then([&](const Definition& running) {
                return context.migrator.open_disks_on(context.settings.hypervisor, running, end);
            });
    if (!opened) {
        log::info("storage check from this host: {}", opened.error().message);
    }
    return opened || !find_host_with_storage(context, definition, "", deadline).empty();
}

/// The portal responds, but the guest has no working session. A restart helps only if a new login
/// succeeds: qemu may have an outdated password, or libiscsi may wait for a wall clock time after
/// the clock was set back.
Judgement watch_connection(const Context& context, const std::optional<StorageLoss>& noted,
                           const Definition& definition, const Observation& seen,
                           const Judgement& judgement, const Deadline& deadline) {
    const Session session = worst_session(context, definition, seen, deadline);
    if (session == Session::working) {
        context.loss.remove();
    }
    if (session == Session::working || (session == Session::unknown && !noted)) {
        return judgement;
    }
    const TimePoint now = context.clock.now();
    StorageLoss loss = noted.value_or(StorageLoss{.since = now});
    if (loss.reached_on != here) {
        loss = {.since = loss.since, .reached_on = here, .looked = now};
    }
    const bool untested = is_login_untested(context, definition);
    if (session == Session::missing && now - std::max(loss.looked, loss.since) >= stuck_after) {
        loss.looked = now;
        const bool works = !untested || can_log_in_anywhere(context, definition, deadline);
        loss.reached_elsewhere = works ? loss.reached_elsewhere + 1 : 0;
    }
    // After the first successful login, the guest gets the time for its own.
    loss.given_up = session == Session::missing && loss.reached_elsewhere > (untested ? 1U : 0U) &&
                    context.settings.storage_timeout > Milliseconds(0);
    context.loss.write(loss);
    if (now - loss.since < stuck_after && loss.looked - loss.since < longest_lun_move) {
        return judgement;
    }
    const std::string how_long = fmt::format("the guest has been disconnected from a disk for {} s",
                                             seconds(now - loss.since));
    if (loss.given_up) {
        return {Verdict::failed,
                how_long + ", although this host can reach it: restarting the guest"};
    }
    if (loss.reached_elsewhere > 0) {
        return {Verdict::degraded, how_long + ", although this host can reach it"};
    }
    return {Verdict::degraded, how_long + ": the target does not respond or refuses the login"};
}

/// Only the daemon knows which of them the guest has.
Status watch_host_disks(const Context& context, const Definition& definition,
                        const Deadline& deadline) {
    if (host_disk_paths(definition).empty()) {
        return {};
    }
    const Definition running =
        running_definition(context, definition.identity, soon(context, deadline))
            .value_or(definition);
    return read_host_disks(context, running, soon(context, deadline));
}

/// NFS fails all I/O under a lock that has expired, until the file is opened again. A second
/// attempt rules out an error that was still on its way.
bool has_lost_its_locks(const Context& context, const Definition& definition,
                        const Deadline& deadline) {
    if (!has_expiring_locks(context, definition) ||
        !context.hypervisor.resume(definition.identity, deadline)) {
        return false;
    }
    context.clock.pause(time_to_fail_again);
    return judge(observe(context, definition.identity, deadline)).resumable &&
           context.maintenance.full_disk(definition.identity, soon(context, deadline)) == "" &&
           probe_disks(context, definition, deadline, disk_timeout);
}

constexpr Milliseconds interval{5000};
constexpr Milliseconds timeout{2000};

} // namespace

Status probe_disks(const Context& context, const Definition& definition, const Deadline& deadline,
                   Milliseconds timeout_per_disk, bool with_media) {
    for (hypervisor::Disk disk : definition.disks) {
        if (disk.optional || (disk.removable && !with_media)) {
            continue;
        }
        // The target would refuse the name in the file, so only its portal is probed.
        disk.authenticated |= needs_grant(context, disk);
        const Deadline limit = deadline.within(context.clock, timeout_per_disk);
        const auto unattached = probe_unattached(context, disk, with_media, limit);
        TRY(unattached ? *unattached : context.storage.probe(definition, disk, limit));
    }
    return {};
}

Judgement resume_if_disks_answer(const Context& context, const Definition& definition,
                                 const Judgement& judgement, const Deadline& deadline) {
    if (auto answered = probe_disks(context, definition, deadline, disk_timeout); !answered) {
        return {Verdict::degraded,
                fmt::format("paused by an I/O error: {}", answered.error().message)};
    }
    const std::string full =
        context.maintenance.full_disk(definition.identity, soon(context, deadline)).value_or("");
    const auto resumed = context.hypervisor.resume(definition.identity, deadline);
    if (!resumed) {
        return {Verdict::degraded,
                fmt::format("{}; {}", judgement.reason, resumed.error().message)};
    }
    // A guest whose disk still fails stops again at once.
    context.clock.pause(time_to_fail_again);
    Judgement after = judge(observe(context, definition.identity, deadline));
    if (after.verdict == Verdict::healthy) {
        log::notice("resumed domain {} after an I/O error: its disks are reachable again",
                    definition.identity.name);
    }
    if (!full.empty() && after.resumable) {
        after.reason = fmt::format("paused because there is no space left for disk {}: free some "
                                   "space; the write will be retried",
                                   printable(full, 16));
    } else if (after.resumable && has_lost_its_locks(context, definition, deadline)) {
        return {Verdict::failed, "its I/O fails although the datastore responds (expired NFS "
                                 "locks): restarting the guest"};
    }
    return after;
}

Judgement watch_storage(const Context& context, const Definition& definition,
                        const Observation& seen, const Judgement& judgement,
                        const Deadline& deadline) {
    const bool paused = seen.domain.pause == hypervisor::PauseReason::io_error &&
                        judgement.verdict == Verdict::degraded;
    const auto noted = context.loss.read();
    StorageLoss loss{.since = context.clock.now()};
    const bool suspicious = paused || (judgement.verdict == Verdict::healthy &&
                                       is_storage_silent(context, definition, seen, loss));
    Status answered =
        suspicious ? probe_disks(context, definition, deadline, disk_timeout) : Status();
    if (!suspicious && judgement.verdict == Verdict::healthy) {
        answered = watch_host_disks(context, definition, deadline);
    }
    if (answered && suspicious && !paused) {
        return watch_connection(context, noted, definition, seen, judgement, deadline);
    }
    if (answered) {
        if (noted) {
            context.loss.remove();
        }
        return judgement;
    }
    if (noted) {
        loss = noted->reached_on == here ? StorageLoss{.since = noted->since} : *noted;
    }
    if (next_loss_step(loss, context.clock.now(), context.settings.storage_timeout) ==
        LossStep::look_elsewhere) {
        loss.looked = context.clock.now();
        const std::string host =
            find_host_with_storage(context, definition, loss.reached_on, deadline);
        // The same moment counts: a LUN that just came back is no host's trouble.
        const bool only_there =
            !host.empty() && !probe_disks(context, definition, deadline, disk_timeout);
        loss.reached_elsewhere = only_there ? loss.reached_elsewhere + 1 : 0;
        loss.reached_on = only_there ? host : "";
    }
    const auto lasted = context.clock.now() - loss.since;
    loss.given_up = next_loss_step(loss, context.clock.now(), context.settings.storage_timeout) ==
                    LossStep::give_up;
    context.loss.write(loss);
    const std::string how_long =
        fmt::format("storage has been unreachable from this host for {} s", seconds(lasted));
    if (loss.given_up) {
        return {Verdict::failed,
                how_long + ", but other hosts can reach it: restarting the guest elsewhere"};
    }
    // A move is no news; and Pacemaker waits long for a degraded monitor that another DC cancels
    // (decision 0051).
    if (paused || lasted < longest_lun_move) {
        return judgement;
    }
    return {Verdict::degraded, fmt::format("{}: {}", how_long, answered.error().message)};
}

bool is_given_up(const Context& context, const Definition& definition, const Deadline& deadline) {
    const auto loss = context.loss.read();
    if (!loss || !loss->given_up) {
        return false;
    }
    const Deadline soon = deadline.within(context.clock, disk_timeout);
    const bool still =
        loss->reached_on == here
            ? worst_session(context, definition, observe(context, definition.identity, soon),
                            soon) == Session::missing
            : !probe_disks(context, definition, soon, disk_timeout);
    if (!still) {
        context.loss.remove();
    }
    return still;
}

DiskOutage::DiskOutage(const Context& context, const Definition& definition,
                       const Observation& seen)
    : context_(context)
    , running_(running_definition(context, definition.identity,
                                  context.request.deadline.within(context.clock, timeout))
                   .value_or(definition))
    , asked_(context.clock.now()) {
    std::erase_if(running_.disks, [](const hypervisor::Disk& disk) { return disk.removable; });
    if (seen.process == Answer::present) {
        guest_ = seen.guest_process.pid;
    }
}

bool DiskOutage::look() {
    const TimePoint now = context_.clock.now();
    if (!found_ && now - asked_ >= interval) {
        asked_ = now;
        away_since_ = are_away() ? std::optional(away_since_.value_or(now)) : std::nullopt;
        found_ = away_since_ && now - *away_since_ >= longest_lun_move;
    }
    return found_;
}

std::string DiskOutage::sentence() {
    return fmt::format("storage was unreachable for {} s", longest_lun_move.count() / 1000);
}

/// A login alone may be slow on a busy target that serves the guest well.
bool DiskOutage::are_away() const {
    if (!read_host_disks(context_, running_, soon(context_, context_.request.deadline))) {
        return true;
    }
    if (!guest_) {
        return false;
    }
    const auto silence = context_.storage.silence(running_, *guest_);
    const bool silent = silence && (!*silence || **silence >= suspicious_silence);
    return silent && !probe_disks(context_, running_, context_.request.deadline, timeout);
}

} // namespace twinsite::vm
