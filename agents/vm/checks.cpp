#include "agents/vm/checks.hpp"

#include "agents/vm/context.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace twinsite::vm {

namespace {

constexpr unsigned agent_level = 10;
constexpr unsigned application_level = 20;
constexpr Milliseconds ping_timeout{5000};
constexpr Milliseconds script_interval{2000};

/// What only the guest itself can tell: the exit code of its own check.
Result<int> ask_inside(const Context& context, const Definition& definition, unsigned level,
                       const Deadline& deadline) {
    if (definition.guest_agent) {
        const auto answered = context.guest_agent.ping(
            definition.identity, deadline.within(context.clock, ping_timeout));
        if (!answered) {
            return fail(answered.error().in("the guest is not responding"));
        }
    }
    if (level < application_level || context.settings.guest_check.empty()) {
        return 0;
    }
    return context.guest_agent.run(definition.identity, context.settings.guest_check, deadline)
        .map_error([](const Error& error) { return error.in("guest_check"); });
}

/// Whether the guest does not run its agent now. Not known: false.
bool agent_is_away(const Context& context, const DomainIdentity& identity,
                   const Deadline& deadline) {
    const auto live = running_definition(context, identity, soon(context, deadline));
    return live && live->agent_away;
}

/// The same as an answer of a monitor: silence is a failure only when it has lasted.
ocf::Outcome check_inside(const Context& context, const Definition& definition, unsigned level,
                          const Deadline& deadline) {
    const Result<int> code = ask_inside(context, definition, level, deadline);
    if (code && *code == 0) {
        context.health.passed();
        return ocf::Outcome::ok();
    }
    if (definition.guest_agent && agent_is_away(context, definition.identity, deadline)) {
        context.health.forget(); // it boots, or will
        return ocf::Outcome::of(ocf::ExitCode::degraded,
                                "the guest agent is not running: the guest is booting, is being "
                                "updated, or has no agent");
    }
    const TimePoint now = context.clock.now();
    const FailingChecks failing = context.health.failed(now);
    const bool refuted = code && !failing.starting; // an answer, not silence
    return ocf::Outcome::of(refuted || is_overdue(failing, now) ? ocf::ExitCode::error
                                                                : ocf::ExitCode::degraded,
                            code ? fmt::format("guest_check: {} in the guest exited with status {}",
                                               context.settings.guest_check.front(), *code)
                                 : code.error().message);
}

Status run_monitor_scripts(const Context& context, const Deadline& deadline) {
    for (const std::string& script : context.settings.monitor_scripts) {
        const auto output =
            context.commands.run({.argv = {script}, .input = {}, .environment = {}}, deadline);
        if (!output) {
            return fail(output.error().in("monitor script"));
        }
        if (!output->ok()) {
            return fail(ErrorKind::internal,
                        fmt::format("monitor script {} exited with status {}: {}", script,
                                    output->exit_code, output->error_text()));
        }
    }
    return {};
}

using hypervisor::DiskDrift;

constexpr Milliseconds timeout{2000};

/// Looked at on the node where the guest ran, a file that is gone was merged. Not so a device,
/// which may only be inactive, and what lay in a folder that is missing or empty: nothing is
/// mounted there.
bool was_removed(const NewestDataOf& newest, std::string_view node) {
    if (!newest.runs_on.starts_with('/') || newest.runs_on.starts_with("/dev/") ||
        (!newest.node.empty() && newest.node != node)) {
        return false;
    }
    const auto gone = bounded_by_files<bool>(
        newest.runs_on, [path = std::filesystem::path(newest.runs_on)]() -> Result<bool> {
            std::error_code error;
            const bool there = std::filesystem::exists(path, error);
            return !there && !error && !std::filesystem::is_empty(path.parent_path(), error) &&
                   !error;
        });
    return gone && *gone;
}

Error left_out(const std::string& target, const std::string& where) {
    return {
        ErrorKind::conflict,
        fmt::format("the newest data of disk {} is in {}: merge and delete it, or use it in config",
                    printable(target, 16), where)};
}

void note_newest_data(const Context& context, const NewestData& newest) {
    const NewestData known = context.newest.read();
    if (known == newest && !context.newest.untold()) {
        return;
    }
    context.newest.set_untold(true); // first: whatever happens now, it is told in the end
    context.newest.write(newest);
    for (const NewestDataOf& disk : newest) {
        if (std::find(known.begin(), known.end(), disk) == known.end()) {
            log::warning("disk {} writes to {}, but config specifies {}: a restart from config "
                         "would lose these writes",
                         disk.target, disk.runs_on, disk.file_says);
        }
    }
    tell_cluster(context, newest);
}

/// What the command says while it moves or restores a disk.
Status check_mark(const ocf::Request& request, const Definition& definition) {
    if (const auto why = request.meta(vm_attribute::start_refused); !why.empty()) {
        return fail(ErrorKind::conflict, printable(why, 100) + ": see \"twinsite status\"");
    }
    const std::string required(request.meta(vm_attribute::required_disk));
    if (!required.empty() &&
        std::ranges::count(definition.disks, required, &hypervisor::Disk::source) == 0) {
        return fail(ErrorKind::conflict, "a disk has moved, but config on this node still refers "
                                         "to the old one: see \"twinsite status\"");
    }
    return {};
}

} // namespace

ocf::Outcome check_health(const Context& context, const Definition& definition, unsigned level,
                          const Deadline& deadline) {
    ocf::Outcome inside = level >= agent_level ? check_inside(context, definition, level, deadline)
                                               : ocf::Outcome::ok();
    if (inside.code == ocf::ExitCode::error) {
        return inside;
    }
    if (auto ran = run_monitor_scripts(context, deadline); !ran) {
        return ocf::Outcome::of(ocf::ExitCode::error, ran.error().message);
    }
    return inside;
}

ocf::Outcome wait_for_health(const Context& context, const Definition& definition) {
    if (context.settings.monitor_scripts.empty()) {
        return ocf::Outcome::ok();
    }
    ocf::Outcome outcome;
    poll_until(context.clock, context.request.deadline, script_interval, [&] {
        outcome = check_health(context, definition, 0, context.request.deadline);
        return outcome.code == ocf::ExitCode::success;
    });
    return outcome;
}

// A snapshot that nobody merged, a disk copied to another place: the guest then writes where its
// file does not point, and a start from the file would lose all of that.

std::vector<DiskDrift> look_at_disks(const Context& context, const Definition& definition,
                                     const Deadline& deadline) {
    auto running =
        running_definition(context, definition.identity, deadline.within(context.clock, timeout));
    if (!running || running->disks.empty()) {
        return {};
    }
    // A disk may have been left and come back to since the start: a snapshot that the file names
    // by now, and that was merged after all.
    for (const auto& [target, source] : context.newest.settled_on()) {
        const auto started = running->started_with.find(target);
        if (started != running->started_with.end()) {
            started->second = source;
        }
    }
    auto drift = hypervisor::disk_drift(definition, *running);
    NewestData newest = newest_data_of(drift, context.request.meta("on_node"));
    if (newest.empty()) {
        context.newest.settle(running->disks);
    }
    const NewestData known = context.newest.read();
    newest.insert(newest.end(), known.begin(), known.end());
    note_newest_data(context, still_used(newest, running->disks));
    return drift;
}

void tell_cluster(const Context& context, const NewestData& newest) {
    const auto told =
        newest.empty()
            ? change_resource(context, {"--meta", "--delete-parameter", newest_data_attribute})
            : change_resource(context, {"--meta", "--set-parameter", newest_data_attribute,
                                        "--parameter-value", to_text(newest)});
    context.newest.set_untold(!told);
    if (!told) {
        log::info("cannot publish the location of the newest disk data to other nodes: {}",
                  told.error().message);
    }
}

ocf::Outcome check_disks(const Context& context, const Definition& definition,
                         const Deadline& deadline) {
    const auto drift = look_at_disks(context, definition, deadline);
    return drift.empty() ? ocf::Outcome::ok()
                         : ocf::Outcome::of(ocf::ExitCode::degraded,
                                            sentence(drift.front(), definition.identity.name));
}

NewestData known_newest_data(const Context& context) {
    NewestData known = context.newest.read();
    const NewestData told = parse_newest_data(context.request.meta(newest_data_attribute));
    known.insert(known.end(), told.begin(), told.end());
    return known;
}

Status check_newest_data(const Context& context, const Definition& definition) {
    TRY(check_mark(context.request, definition));
    const std::string node(context.request.meta("on_node"));
    const NewestData known = known_newest_data(context);
    for (const hypervisor::Disk& disk : definition.disks) {
        for (const NewestDataOf& newest : known) {
            // An administrator who named another disk since has decided; not so one who only
            // changed its bus, and so its target.
            const bool same = newest.target == disk.target || !disk.source.empty();
            if (same && newest.file_says == disk.source && !was_removed(newest, node)) {
                const bool elsewhere = !newest.node.empty() && newest.node != node;
                return fail(left_out(disk.target,
                                     elsewhere ? fmt::format("{} ({})", newest.runs_on, newest.node)
                                               : newest.runs_on));
            }
        }
        if (disk.kind != hypervisor::DiskKind::file || disk.read_only || disk.transient) {
            continue;
        }
        using Overlay = std::optional<std::filesystem::path>;
        const auto overlay = bounded_by_files<Overlay>(
            disk.source,
            [image = disk.source, settled = context.newest.settled()]() -> Result<Overlay> {
                return hypervisor::newer_overlay(image, settled);
            });
        if (overlay && *overlay) {
            return fail(left_out(disk.target, (*overlay)->string()));
        }
    }
    return {};
}

} // namespace twinsite::vm
