// A running guest's disk is copied to another volume by its qemu; switchover.hpp has the end.
#include "cli/command.hpp"
#include "cli/disks/commands.hpp"
#include "cli/disks/space.hpp"
#include "cli/disks/switchover.hpp"
#include "cli/edited_topology.hpp"
#include "cli/names.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cli {

namespace {

/// A copy that gets no further for so long is given up.
constexpr std::chrono::minutes longest_standstill{10};

/// Of "Capacity: 1048576" or "cur=4096", as virsh prints them; 0 when there is none.
std::int64_t number_after(std::string_view text, std::string_view name) {
    const auto words = split(text, " \n:=");
    const auto at = std::ranges::find(words, name);
    return words.end() - at < 2
               ? 0
               : static_cast<std::int64_t>(parse_data_size(at[1], "b").value_or(0));
}

class MoveDisk {
public:
    MoveDisk(const Options& options, const MoveOptions& how)
        : options_(options)
        , how_(how)
        , progress_(options)
        , name_(how.name.substr(0, how.name.find(':')))
        , which_(how.name.substr(std::min(name_.size() + 1, how.name.size()))) {}

    Status run() {
        TRY(read_files());
        if (how_.consent.yes) {
            if (const auto ended = TRY(end_disk_move(topology_, progress_, *vm_)); !ended.empty()) {
                progress_.end(fmt::format("An earlier move was interrupted: {}.", ended));
            }
            TRY(read_files());
        }
        const std::string to = destination();
        const auto there = site::choose_disk(topology_, domain_, to);
        const auto named = site::choose_disk(topology_, domain_, which_);
        // Named by its old volume, a disk that has moved is not found any more.
        if (there && (named ? *named == *there : find_disk(topology_, which_).has_value())) {
            progress_.end(fmt::format("{} of {} is on {}.", there->device, name_, to));
            return {};
        }
        const site::DomainDisk disk = TRY(named);
        if (const auto exists = find_disk(topology_, to); exists || to == how_.to) {
            const NamedDisk volume = TRY(exists);
            TRY(site::check_unused(topology_, *volume.lun, *volume.volume));
        }
        if (!how_.consent.yes) {
            progress_.end(fmt::format(
                "{} of {} would be copied from {} to {}, {}.\nAdd --yes to do it.", disk.device,
                name_, disk.place, to,
                find_disk(topology_, to) ? "overwriting its contents" : "a new volume"));
            return {};
        }
        TRY(move(disk.device, to));
        progress_.end(fmt::format("The old data remains on {} until you remove it.", disk.place));
        return {};
    }

private:
    Status read_files() {
        auto loaded = TRY(config::load_topology(options_.topology));
        if (!loaded.topology) {
            return fail(ErrorKind::invalid_config, loaded.findings.front().problem);
        }
        topology_ = *std::move(loaded.topology);
        vm_ = TRY(find_vm(topology_, name_));
        domain_ = TRY(read_domain(*vm_));
        return {};
    }

    /// Of a LUN with volumes, that which is called like the VM.
    [[nodiscard]] std::string destination() const {
        const auto lun = std::ranges::find(topology_.luns, how_.to, &site::Lun::name);
        if (lun == topology_.luns.end() || !lun->has_named_volumes()) {
            return how_.to;
        }
        const auto disk = site::choose_disk(topology_, domain_, which_);
        const bool several = disk && site::domain_disks(topology_, domain_).size() > 1;
        return fmt::format("{}/{}{}", how_.to, name_, several ? "-" + disk->device : "");
    }

    /// Afterwards TO exists, and all nodes have the same files.
    Status prepare(const std::string& to, std::int64_t bytes) {
        AddVolumeOptions add{.name = to, .wish = {}, .yes = true};
        add.wish.size_mib = (bytes + (1 << 20) - 1) >> 20;
        const bool exists = find_disk(topology_, to) && !is_unfinished(options_);
        if ((exists ? run_sync(options_, true) : run_volume_add(options_, add)) != Exit::fine) {
            return fail(ErrorKind::conflict, "the disk was not moved: not all nodes are ready");
        }
        mark_finished(options_);
        return read_files();
    }

    /// qemu copies only between disks of exactly one size.
    static Result<std::int64_t> slice_for(const NamedDisk& to, std::int64_t bytes) {
        const auto live = TRY(look_at_cluster());
        Session node = TRY(promoted_on(live.state, *to.lun).and_then(session_with));
        const std::int64_t room = TRY(size_of(node, *to.volume));
        TRY(check_fits(to, room, bytes));
        return room == bytes ? 0 : bytes;
    }

    [[nodiscard]] Result<std::string> find_host() const {
        const auto live = TRY(look_at_cluster());
        TRY(check_unmarked(live.cib, name_));
        std::string node = TRY(host_of(live.state, name_));
        if (node.empty()) {
            return fail(ErrorKind::conflict,
                        name_ + " is stopped: only a running guest's disk can be moved");
        }
        return node;
    }

    /// Its bytes. Error: it is in no state to be copied.
    Result<std::int64_t> look_at(const std::string& device) const {
        Session host = TRY(find_host().and_then(session_with));
        TRY(check_runs_as_configured(host, topology_, domain_));
        if (TRY(copy_of(host, device))) {
            return fail(ErrorKind::conflict,
                        fmt::format("another tool is copying {} of {}", device, name_));
        }
        const std::string sizes = TRY(host.run(virsh("domblkinfo", domain_, {device})));
        return number_after(sizes, "Capacity");
    }

    Status move(const std::string& device, const std::string& destination) {
        const std::int64_t bytes = TRY(look_at(device));
        TRY(prepare(destination, bytes));
        const NamedDisk to = TRY(find_unused(topology_, destination));
        auto plan =
            TRY(site::plan_disk_move(topology_, *vm_, domain_, device, *to.lun, *to.volume));
        if (plan.home != vm_->home) { // it may not fit there
            const auto edit = [&](const std::string& text) {
                return with_moved_disk(text, *vm_, plan);
            };
            TRY(edit_topology(options_.topology, edit).map([](const EditedTopology&) {}));
        }
        plan.slice = TRY(slice_for(to, bytes));
        TRY(check_space(to, bytes)); // qemu also writes the zeros
        plan.host = TRY(find_host());
        // It outlives this process, should that be killed.
        Session guard = TRY(session_with(own_name()));
        std::optional<Session> standby;
        Status moved = copy_and_switch(plan, to, guard, standby);
        if (!moved) {
            const auto ended = end_failed_move(plan);
            const std::string outcome = ended ? *ended : ended.error().message;
            if (find_host().value_or(plan.host) != plan.host) {
                moved.error().message =
                    fmt::format("{} has left {} in the meantime", name_, plan.host);
            }
            if (!moved.error().message.ends_with(outcome)) {
                moved.error().message += "; " + outcome;
            }
        }
        // At worst they find nothing to do.
        static_cast<void>(guard.commit());
        static_cast<void>(standby && standby->commit());
        return moved;
    }

    /// Says which disk counts, also when the guard or the node that stands by was first to end it.
    Result<std::string> end_failed_move(const site::DiskMove& plan) {
        std::string outcome = TRY(end_disk_move(topology_, progress_, *vm_));
        if (!outcome.empty()) {
            return outcome;
        }
        TRY(read_files()); // a mark goes only after every node has written them
        return outcome_of(plan, site::choose_disk(topology_, domain_, plan.to).has_value());
    }

    Status copy_and_switch(const site::DiskMove& plan, const NamedDisk& to, Session& guard,
                           std::optional<Session>& standby) {
        const std::string& device = plan.device;
        const site::Xml disk =
            site::moved_disk(*site::disk_called(domain_, device), plan, *to.lun, *to.volume);
        Session host = TRY(session_for_move(plan.host, name_));
        TRY(guard.defer({own_program(), "end-disk-move", "--", name_}, longest_silence_in_move));
        TRY(set_mark(host, name_, site::to_mark(plan)));
        progress_.doing(plan.host, fmt::format("copy {} to {}", device, plan.to));
        // With synchronous writes the copy catches up with any guest.
        TRY(host.execute(virsh("blockcopy", domain_,
                               {device, "--xml", "/dev/fd/0", "--reuse-external", "--transient-job",
                                "--synchronous-writes"}),
                         site::to_text(disk)));
        TRY(await_copy(host, device, *to.volume, guard));
        if (auto second = stand_by(plan.host)) { // a move can do without
            standby.emplace(*std::move(second));
        }
        Switchover switchover(topology_, progress_, host, domain_, plan);
        TRY(switchover.begin());
        const std::string outcome = TRY(switchover.end());
        TRY(read_files());
        if (!site::choose_disk(topology_, domain_, plan.to)) {
            return fail(ErrorKind::conflict, "the guest stopped during the switchover; " + outcome);
        }
        progress_.end(outcome + ".");
        return {};
    }

    /// Another node, that ends the switch should this one die. Best the guest's HOST: it needs no
    /// ssh to give a move up.
    Result<Session> stand_by(const std::string& host) const {
        const auto live = TRY(look_at_cluster());
        const auto other = std::ranges::find_if(topology_.nodes, [&](const site::Node& node) {
            const site::NodeState* state = live.state.node(node.name);
            return node.name != host && node.compute && state != nullptr && state->online;
        });
        const bool beside = host == own_name() && other != topology_.nodes.end();
        Session session = TRY(session_with(beside ? other->name : host));
        TRY(session.defer({"twinsite", "stand-by-disk-move", "--", name_}, head_start));
        return session;
    }

    /// The <mirror> that DEVICE has while it is copied.
    Result<std::optional<site::Xml>> copy_of(Session& host, const std::string& device) const {
        site::Xml live = TRY(live_domain(host, domain_));
        const site::Xml* disk = site::disk_called(live, device);
        const site::Xml* mirror = disk == nullptr ? nullptr : disk->child("mirror");
        return mirror == nullptr ? std::nullopt : std::optional(*mirror);
    }

    Status await_copy(Session& host, const std::string& device, const site::Volume& to,
                      Session& guard) const {
        NodeSessions nodes;
        SystemClock clock;
        Deadline deadline = Deadline::after(clock, longest_standstill);
        std::int64_t copied = 0;
        while (!deadline.passed(clock)) {
            const auto copy = TRY(copy_of(host, device));
            if (!copy) {
                return fail(ErrorKind::conflict, "the copy has ended: the guest is migrated or was "
                                                 "restarted, or the new volume failed");
            }
            if (copy->get("ready") == "yes") {
                return {};
            }
            const std::string job = TRY(host.run(virsh("blockjob", domain_, {device, "--raw"})));
            const std::int64_t tenth = number_after(job, "end") / 10 + 1;
            if (const std::int64_t now = number_after(job, "cur"); now > copied) {
                if (now / tenth > copied / tenth) {
                    progress_.doing(host.name(), fmt::format("{}0% copied", now / tenth));
                }
                copied = now;
                deadline = Deadline::after(clock, longest_standstill);
            }
            // A storage node that fails is no reason to stop: the LUN fails over.
            if (const auto fits = check_space(nodes, to, 0);
                !fits && fits.error().kind == ErrorKind::conflict) {
                return fail(fits.error());
            }
            TRY(guard.keep_alive());
            clock.pause(Milliseconds(1000));
        }
        return fail(ErrorKind::timeout, "the copy is making no progress");
    }

    const Options& options_;
    const MoveOptions& how_;
    Progress progress_;
    std::string name_;
    std::string which_;
    site::Topology topology_;
    const site::Vm* vm_ = nullptr;
    site::Xml domain_;
};

} // namespace

Exit run_move_disk(const Options& options, const MoveOptions& move) {
    const Exit moved = with_topology(options, [&](const site::Topology&) -> Status {
        if (move.consent.yes && options.topology != Options().topology) {
            return fail(ErrorKind::invalid_config,
                        "--topology cannot be used, because this command changes the topology file "
                        "on every node");
        }
        return MoveDisk(options, move).run();
    });
    // Between the moves of a VM's disks to the other site apply refuses, and says what remains.
    return moved == Exit::fine && move.consent.yes ? run_apply(options, {move.consent}) : moved;
}

} // namespace twinsite::cli
