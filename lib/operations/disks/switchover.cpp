#include "lib/operations/disks/switchover.hpp"

#include "lib/operations/disks/block_copy.hpp"
#include "lib/operations/guest/commands.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/generations.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/kept_hosts.hpp>
#include <twinsite/operations/move_disk.hpp>
#include <twinsite/operations/names.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::operations {

namespace {

using site::Guest;
using Phase = site::DiskMove::Phase;

/// For a node that does not answer to be fenced.
constexpr std::chrono::minutes to_be_fenced{5};
constexpr Milliseconds to_answer{45000};
/// Shorter than while it is copied: a guest is paused.
constexpr Milliseconds longest_silence_in_switch = to_answer + std::chrono::seconds(15);
constexpr Milliseconds switchover_poll{500};

/// Those that are known to be down are not asked.
Answers run_on_all(Environment& env, const site::Topology& topology, const Session::Words& argv) {
    const site::NodeNames down = down_nodes(env);

    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : topology.nodes) {
        if (!down.contains(node.name)) {
            requests[node.name].run = {.argv = argv, .input = {}};
        }
    }
    return env.remote.ask_each(requests, to_answer);
}

Result<std::optional<site::DiskMove>> move_in_cluster(Environment& env, const std::string& vm) {
    const auto live = TRY(read_cluster(env));
    return site::disk_move_in(vm, site::mark_of(live.cib, vm));
}

/// With the host of MOVE, or with this node once that is known to be down.
Result<Session> session_to_end(Environment& env, const site::DiskMove& move) {
    const Deadline deadline = env.deadline(to_be_fenced);
    while (true) {
        auto session = session_for_move(env, move.host, move.vm);
        // A host that has just been fenced answers before its libvirt and its Pacemaker do.
        const Status ready =
            session ? session->execute({"crm_node", "--quorum"}) : fail(session.error());
        if (ready) {
            return session;
        }
        const bool has_guest = session && session->execute({"pgrep", "^qemu"});
        if (move.phase == Phase::moved || (!has_guest && down_nodes(env).contains(move.host))) {
            return session_for_move(env, env.node, move.vm);
        }
        if (deadline.passed(env.clock)) {
            return fail(
                ready.error().in("the guest's host has left the cluster but has not been fenced"));
        }
        env.clock.pause(switchover_poll);
    }
}

Status record_in_file(const Environment& env, const std::filesystem::path& file,
                      const std::string& text) {
    return deploy::rewrite_with_generation("/" / absolute(file).lexically_relative(env.root), text,
                                           env.root);
}

Status record_in_domain(const Environment& env, const site::Topology& topology, const site::Vm& vm,
                        const site::DiskMove& move) {
    const auto before = read_file(vm.config);
    if (!before && before.error().kind == ErrorKind::not_found) {
        return {}; // a node that runs no VMs
    }
    const NamedDisk to = TRY(find_disk(topology, move.to));
    site::Xml domain = TRY(before.and_then(cluster::parse_xml));
    if (std::ranges::count(site::domain_disks(topology, domain), name_of(to),
                           &site::DomainDisk::place) > 0) {
        return {};
    }
    site::Xml* disk = site::disk_called(domain, move.device);
    if (disk == nullptr) {
        return fail(ErrorKind::conflict, fmt::format("{} has no disk {}", vm.config, move.device));
    }
    *disk = site::moved_disk(*disk, move, *to.lun, *to.volume, domain);
    TRY(replace_file(vm.config + ".before-move", *before, 0600)); // it has the comments
    return record_in_file(env, vm.config, site::to_text(domain));
}

Status record_in_topology(Environment& env, const site::Vm& vm, const site::DiskMove& move) {
    const std::string before = TRY(read_topology_text(env));
    const Edit edit = [&](const std::string& old) { return with_moved_disk(old, vm, move); };
    const std::string text = TRY(keeping_hosts(env, edit)(before));
    const auto loaded = TRY(config::parse_topology(text));
    return loaded.topology ? record_in_file(env, env.topology_file, text)
                           : fail(ErrorKind::conflict, loaded.findings.front().problem);
}

/// Makes the guest's host write to the firmware volume that LIVE names.
Status select_firmware_volume(Session& host, const site::Xml& live) {
    return host.execute({firmware_state::program, "switch"}, site::to_text(live));
}

/// The guest is paused, so both volumes are current afterwards. The metadata says which one counts.
Status pivot_firmware_volume(Session& host, const site::Xml& domain, const site::Xml& disk) {
    site::Xml live = TRY(live_domain(host, domain));
    site::Xml* current = site::firmware_disk(live);
    if (current == nullptr) {
        return fail(ErrorKind::conflict, "the guest is running without a firmware volume");
    }
    *current = disk;
    TRY(select_firmware_volume(host, live));
    return host.execute(DomainCommands(domain).set_metadata(
        firmware_state::namespace_uri, firmware_state::namespace_prefix, {"state", {}, {disk}}));
}

} // namespace

Result<std::string> with_moved_disk(std::string text, const site::Vm& vm,
                                    const site::DiskMove& move) {
    const auto key = [&](std::string_view name) {
        return std::array<std::string_view, 3>{"vms", vm.name, name};
    };
    text = TRY(
        config::set_member(text, key("luns"), fmt::format("[\"{}\"]", join(move.luns, "\", \""))));
    if (move.home != vm.home) {
        text = TRY(config::set_string(text, key("home"), move.home));
        text = config::remove_member(text, key("host")).value_or(text); // one of the old site
    }
    return text;
}

Result<Session> session_for_move(Environment& env, const std::string& host, const std::string& vm) {
    Session session = TRY(env.remote.open_session(host));
    TRY(session.lock(fmt::format("/run/twinsite-move-{}.lock", vm), to_be_fenced));
    TRY(session.limit_silence(longest_silence_in_move));
    return session;
}

std::string outcome_of(const site::DiskMove& move, bool has_moved) {
    return has_moved ? fmt::format("{} of {} is now on {}", move.device, move.vm, move.to)
                     : fmt::format("{} of {} stays on its old disk", move.device, move.vm);
}

std::vector<std::string> Switchover::nodes_without_mark() const {
    const site::Xml mark = site::mark_xml(move_.vm, site::to_mark(move_));
    std::string path = fmt::format("//meta_attributes[@id='{}']", mark.get("id"));
    for (const site::Xml& pair : mark.children) {
        path += fmt::format("[nvpair[@id='{}'][@value='{}']]", pair.get("id"), pair.get("value"));
    }
    std::vector<std::string> nodes;
    for (const auto& [node, answer] : run_on_all(env_, topology_, cibadmin::query(path))) {
        if (!answer || !answer->output.ok()) {
            nodes.push_back(node);
        }
    }
    return nodes;
}

/// A change that only this side of a cut has may be undone by the other side.
Status Switchover::enter(Phase phase) {
    move_.phase = phase;
    TRY(set_mark(session_, move_.vm, site::to_mark(move_)));
    std::vector<std::string> lacking;
    poll_until(env_.clock, env_.deadline(to_be_fenced), switchover_poll, [&] {
        lacking = nodes_without_mark();
        return lacking.empty() || !session_.keep_alive();
    });
    return lacking.empty()
               ? Status()
               : fail(ErrorKind::timeout,
                      fmt::format("{} has not confirmed the switchover and has not been fenced",
                                  lacking.front()));
}

Status Switchover::begin(const site::Xml& disk, BlockCopy& copy) {
    env_.reporter.activity(move_.host, "keep Pacemaker away from " + move_.vm);
    if (!TRY(guest_is(session_, domain_, "running"))) {
        return fail(ErrorKind::conflict, move_.vm + " was paused or stopped in the meantime");
    }
    TRY(session_.limit_silence(longest_silence_in_switch));
    TRY(enter(Phase::switching));
    env_.reporter.activity(move_.host, "pause " + move_.vm);
    TRY(session_.execute(DomainCommands(domain_).suspend()));
    env_.reporter.activity(move_.host, fmt::format("switch {} to {}", move_.device, move_.to));
    if (move_.device == firmware_state::device) {
        return pivot_firmware_volume(session_, domain_, disk);
    }
    TRY(copy.catch_up(session_));
    return session_.execute(DomainCommands(domain_).pivot(move_.device));
}

Status Switchover::begin_stopped() {
    TRY(enter(Phase::switching));
    return enter(Phase::switched);
}

/// Without a block job the guest's disk can no longer change.
Result<Guest> Switchover::end_copy() {
    Status cancelled;
    for (const bool first_look : {true, false}) {
        if (session_.name() != move_.host || !TRY(guest_is(session_, domain_, ""))) {
            return Guest::gone;
        }
        site::Xml live = TRY(live_domain(session_, domain_));
        const site::Xml* disk = site::disk_called(live, move_.device);
        if (disk != nullptr && move_.device == firmware_state::device) {
            TRY(select_firmware_volume(session_, live));
        }
        if (disk == nullptr || disk->child("mirror") == nullptr) {
            const auto on_new = std::ranges::count(site::domain_disks(topology_, live), move_.to,
                                                   &site::DomainDisk::place);
            return on_new > 0 ? Guest::on_new_disk : Guest::on_old_disk;
        }
        if (first_look) {
            cancelled = session_.execute(DomainCommands(domain_).abort_copy(move_.device));
        }
    }
    TRY(cancelled);
    return fail(ErrorKind::conflict, "the block copy job did not stop after it was cancelled");
}

Status Switchover::resume() {
    if (session_.name() != move_.host || !TRY(guest_is(session_, domain_, "paused"))) {
        return {};
    }
    env_.reporter.activity(move_.host, "resume " + move_.vm);
    return session_.execute(DomainCommands(domain_).resume());
}

/// Each node edits its own files: an admin may have changed them while the disk was copied.
Status Switchover::record() {
    env_.reporter.activity(env_.node, "write the new disk into every node's files");
    const Answers answers =
        run_on_all(env_, topology_, {"twinsite", "record-disk-move", "--", move_.vm});
    site::Backlogs missed;
    for (const site::Node& node : topology_.nodes) {
        if (!answers.contains(node.name)) {
            missed[node.name].vms = {move_.vm};
        }
    }
    TRY(record_backlogs(env_, topology_, missed));
    for (const auto& [node, answer] : answers) {
        if (answer && answer->output.ok()) {
            continue;
        }
        const std::string why = answer ? answer->output.error_text() : answer.error().message;
        TRY(enter(Phase::moved));
        return fail(ErrorKind::unreachable,
                    fmt::format("{} of {} is now on {}, but {} still has the old files ({}) and "
                                "will not start it: run the command again once that is fixed",
                                move_.device, move_.vm, move_.to, node, why));
    }
    return {};
}

Result<std::string> Switchover::end() {
    if (move_.phase != Phase::moved) {
        const Guest guest = TRY(end_copy());
        switch (site::ending_of(move_.phase, guest)) {
        case site::Ending::contradiction:
            return fail(ErrorKind::conflict,
                        fmt::format("{} was started manually on its old disk, but its newest data "
                                    "are on {}: shut it down, then run the command again",
                                    move_.vm, move_.to));
        case site::Ending::give_up:
            TRY(move_.phase == Phase::switching ? resume() : Status());
            TRY(set_mark(session_, move_.vm, {}));
            return outcome_of(move_, false);
        case site::Ending::complete:
            env_.reporter.activity(move_.host, "tell all nodes that the new disk counts");
            TRY(enter(Phase::switched));
            TRY(resume());
        }
    }
    TRY(record());
    TRY(set_mark(session_, move_.vm, {}));
    return outcome_of(move_, true);
}

Result<std::string> end_disk_move(Environment& env, const site::Topology& topology,
                                  const site::Vm& vm) {
    const auto seen = TRY(move_in_cluster(env, vm.name));
    if (!seen) {
        return "";
    }
    Session session = TRY(session_to_end(env, *seen));
    const auto move = TRY(move_in_cluster(env, vm.name)); // whoever had the lock has gone on
    if (!move || move->host != seen->host) {
        return "";
    }
    const site::Xml domain = TRY(read_domain(vm));
    return Switchover(env, topology, session, domain, *move).end();
}

Status finish_disk_move(Environment& env, const std::string& vm) {
    const site::Topology topology = TRY(load_topology(env));
    const site::Vm* known = TRY(find_vm(topology, vm));
    return end_disk_move(env, topology, *known).map([&](const std::string& outcome) {
        if (!outcome.empty()) {
            env.reporter.note(fmt::format("An earlier move was interrupted: {}.", outcome));
        }
    });
}

Status stand_by_disk_move(Environment& env, const std::string& vm) {
    const bool ended = poll_until(env.clock, env.deadline(head_start), 4 * switchover_poll, [&] {
        const auto move = move_in_cluster(env, vm);
        return move && (!*move || (*move)->phase == Phase::moved);
    });
    return ended ? Status() : finish_disk_move(env, vm);
}

Status record_disk_move(Environment& env, const std::string& vm) {
    const site::Topology topology = TRY(load_topology(env));
    const site::Vm* known = TRY(find_vm(topology, vm));
    const auto move = TRY(move_in_cluster(env, vm));
    if (!move || site::ending_of(move->phase, Guest::gone) != site::Ending::complete) {
        return fail(ErrorKind::conflict, "the cluster has no record of a moved disk");
    }
    TRY(record_in_domain(env, topology, *known, *move));
    return record_in_topology(env, *known, *move);
}

} // namespace twinsite::operations
