// A running guest's disk is copied to another volume by its qemu; switchover.hpp has the end.
#include "lib/operations/disks/block_copy.hpp"
#include "lib/operations/disks/image_writes.hpp"
#include "lib/operations/disks/stopped_copy.hpp"
#include "lib/operations/disks/storage.hpp"
#include "lib/operations/disks/switchover.hpp"
#include "lib/operations/provision/stages.hpp"
#include "lib/operations/provision/vm_design.hpp"
#include "lib/operations/provision/vm_firmware.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/domain/editor.hpp>
#include <twinsite/firmware/record.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/operations/kept_hosts.hpp>
#include <twinsite/operations/move_disk.hpp>
#include <twinsite/operations/names.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

class MoveDisk : public std::enable_shared_from_this<MoveDisk> {
public:
    MoveDisk(Environment& env, const MoveDiskRequest& how)
        : env_(env)
        , how_(how)
        , name_(how.name.substr(0, how.name.find(':')))
        , which_(how.name.substr(std::min(name_.size() + 1, how.name.size()))) {}

    Result<Locks> needed_locks() {
        TRY(read_files());
        return Locks{Locks::Mode::shared,
                     {topology_lock, "vm:" + name_, "volume:" + destination()}};
    }

    Result<Plan> plan_all() {
        TRY(read_files());
        if (topology_.xen()) {
            return fail(ErrorKind::conflict, "libvirt's Xen driver cannot copy a guest's disk; "
                                             "back it up and restore it to the other volume");
        }
        const site::Xml cib = TRY(env_.cluster.read());
        if (!site::disk_move_in(name_, site::mark_of(cib, name_))) {
            return plan_move();
        }
        // Which disk is current is known only once the earlier move has ended.
        const auto self = shared_from_this();
        Plan both;
        both.add({.name = "complete or abort the interrupted disk move of " + name_,
                  .run = [self] { return finish_disk_move(self->env_, self->name_); }});
        both.add({.name = fmt::format("move disk {} to {} if necessary", how_.name, destination()),
                  .effect = has_arrived() ? Effect::change : Effect::destructive,
                  .run = [self]() -> Status {
                      TRY(self->read_files());
                      const Plan rest = TRY(self->plan_move());
                      return run_steps(self->env_, rest);
                  }});
        return both;
    }

private:
    /// Reports it, if so.
    bool has_arrived() {
        const auto there = site::choose_disk(topology_, domain_, destination());
        const auto named = site::choose_disk(topology_, domain_, which_);
        // Named by its old volume, a disk that has moved is no longer found.
        if (there && (named ? *named == *there : find_disk(topology_, which_).has_value())) {
            env_.reporter.note(
                fmt::format("{} of {} is on {}.", there->device, name_, there->place));
            return true;
        }
        return false;
    }

    /// Where the firmware volume goes along with DISK; "" if it stays. It follows the first disk,
    /// and any disk that changes sites.
    Result<std::string> firmware_destination(const site::DomainDisk& disk) const {
        const auto disks = site::domain_disks(topology_, domain_);
        const site::Lun* from = disks.back().lun;
        const site::Lun* to = lun_of(topology_, how_.to);
        if (!site::is_firmware_volume(disks.back()) || from == nullptr || to == nullptr) {
            return "";
        }
        if (site::is_firmware_volume(disk)) {
            return check_holds_firmware(*to).map([] { return std::string(); });
        }
        auto volume = firmware_volume_beside(topology_, to->name, name_);
        if (from->home == to->home && (from == to || disk != disks.front() || !volume ||
                                       !volume->starts_with(to->name + "/"))) {
            return "";
        }
        if (!volume) {
            env_.reporter.warning(
                fmt::format("warning: {}, and run \"twinsite move disk {}:firmware\"",
                            volume.error().message, name_));
        } else if (const auto exists = find_disk(topology_, *volume)) {
            TRY(site::check_unused(topology_, *exists->lun, *exists->volume));
        } else {
            TRY(check_name_is_free({*volume, firmware::volume_mib}));
        }
        return volume.value_or("");
    }

    /// "volume add" would reattach the disks of a volume that was removed without its data.
    [[nodiscard]] Status check_name_is_free(const AddVolumeRequest& request) const {
        const Edit edit = TRY(adding_volume(topology_, request));
        const EditedTopology after = TRY(edit_topology(env_, edit));
        const NamedDisk disk = TRY(find_disk(after.topology, request.name));
        return driver_of(disk.lun).plan_creation(env_, disk, 0, "--to").map([](const Plan&) {});
    }

    /// Creates TO now, because nothing can be added while the VM has volumes in both sites.
    Step firmware_volume_step(const std::string& to) {
        return {
            .name = "create " + to, .run = [&env = env_, to]() -> Status {
                const Plan addition = TRY(plan(env, AddVolumeRequest{to, firmware::volume_mib}));
                return run_steps(env, addition);
            }};
    }

    /// Adds the move of the firmware volume to TO, if any, around the last of STEPS.
    void add_firmware_steps(Plan& steps, const std::string& to) {
        if (to.empty()) {
            return;
        }
        const auto exists = find_disk(topology_, to);
        if (!exists ||
            (topology_committed(env_) && exists->volume->size_mib == firmware::volume_mib)) {
            steps.steps.insert(steps.steps.end() - 1, firmware_volume_step(to));
        }
        steps.append(plan_login(firmware_state::device, to));
        steps.add({.name = fmt::format("move the firmware volume of {} to {}{}", name_, to,
                                       exists ? ", overwriting its contents" : ""),
                   .effect = exists ? Effect::destructive : Effect::change,
                   .run = [self = shared_from_this(), to] {
                       return self->move(firmware_state::device, to, firmware::volume_mib << 20);
                   }});
    }

    Result<Plan> plan_move() {
        if (has_arrived()) {
            const auto arrived = TRY(site::choose_disk(topology_, domain_, destination()));
            if (std::string rest = TRY(firmware_destination(arrived)); !rest.empty()) {
                how_.to = find_disk(topology_, rest) ? rest : rest.substr(0, rest.find('/'));
                which_ = firmware_state::device;
                return plan_move();
            }
            TRY(check_configuration_current(env_, topology_));
            return plan_apply(env_, topology_, change_options(env_));
        }
        const auto disk = site::choose_disk(topology_, domain_, which_);
        if (!disk) {
            return disk.error().kind == ErrorKind::conflict ? fail(disk.error())
                                                            : bad_request(disk.error());
        }
        const std::string to = destination();
        const auto exists = find_disk(topology_, to);
        const DiskDriver& driver = driver_of(topology_, to);
        if (exists || to == how_.to) {
            const NamedDisk known = TRY(exists);
            TRY(prove_unused(env_, topology_, {known}));
            NodeSessions nodes(env_);
            TRY(driver.check_copy_room(nodes, *disk, known, 0));
        }
        const bool overwrites = TRY(driver.exists(env_, topology_, to));
        const std::int64_t bytes = TRY(probe_disk(disk->device));
        Plan steps;
        if (exists && (!driver.is_listed(*exists) || !topology_committed(env_))) {
            steps.add({.name = "synchronize the configuration files",
                       .run = [&env = env_] { return sync_files(env); }});
        } else {
            const AddVolumeRequest addition{to,
                                            deploy::volume_mib_for(bytes, lun_of(topology_, to))};
            TRY(exists ? Status() : check_name_is_free(addition));
            steps.append(TRY(plan(env_, addition)));
        }
        steps.append(plan_login(disk->device, to));
        steps.add({.name = fmt::format("move disk {}:{} from {} to {}, {}", name_, disk->device,
                                       disk->place, to,
                                       overwrites ? "overwriting its contents"
                                       : exists   ? "a new image"
                                                  : "a new volume"),
                   .effect = overwrites ? Effect::destructive : Effect::change,
                   .run = [self = shared_from_this(), device = disk->device, to, bytes] {
                       return self->move(device, to, bytes);
                   }});
        const std::string firmware_to = TRY(firmware_destination(*disk));
        add_firmware_steps(steps, firmware_to);
        // Between the moves of a VM's disks to the other site this fails, and says what remains.
        steps.add(
            {.name = "update the constraints of " + name_, .run = [self = shared_from_this()] {
                 return apply_topology(self->env_, self->topology_, change_options(self->env_));
             }});
        const std::string old_firmware =
            firmware_to.empty() ? ""
                                : " and " + site::domain_disks(topology_, domain_).back().place;
        steps.summary = fmt::format("The old data remains on {}{} until you remove it.",
                                    disk->place, old_firmware);
        return steps;
    }

    /// The disk may be the first that needs the CHAP password of its new LUN in libvirt.
    Plan plan_login(const std::string& device, const std::string& to) const {
        const site::Lun* lun = lun_of(topology_, to);
        site::Xml domain = domain_;
        const site::Xml* disk = site::disk_called(domain, device);
        if (lun == nullptr || !site::capabilities_of(*lun).iscsi || disk == nullptr ||
            site::uses_chap_secret(domain_, *lun)) {
            return {};
        }
        site::Xml alone;
        alone.ensure("devices").add(site::moved_disk(*disk, {}, *lun, lun->volumes.front()));
        return plan_chap_secrets(env_, topology_, {{*vm_, alone}});
    }

    Status read_files() {
        topology_ = TRY(load_topology(env_));
        vm_ = TRY(find_vm(topology_, name_));
        domain_ = TRY(read_domain(*vm_));
        return {};
    }

    /// Of a LUN with volumes or images, that which is called like the VM.
    [[nodiscard]] std::string destination() const {
        const site::Lun* lun = topology_.lun(how_.to);
        if (lun == nullptr || !(lun->has_named_volumes() || holds_image_files(lun))) {
            return how_.to;
        }
        const auto disk = site::choose_disk(topology_, domain_, which_);
        const bool several = disk && (site::is_firmware_volume(*disk) ||
                                      site::guest_disks(topology_, domain_).size() > 1);
        return driver_of(lun).disk_name(how_.to, name_ + (several ? "-" + disk->device : ""));
    }

    /// qemu copies only between disks of exactly one size.
    Result<std::int64_t> slice_for(const NamedDisk& to, std::int64_t bytes) {
        NodeSessions nodes(env_);
        const std::int64_t room = TRY(driver_of(to.lun).capacity_for(nodes, to, bytes));
        TRY(check_fits(to, room, bytes));
        return room == bytes ? 0 : bytes;
    }

    /// "" if the VM is stopped.
    [[nodiscard]] Result<std::string> host_if_running() const {
        const auto live = TRY(read_cluster(env_));
        TRY(check_unmarked(live.cib, name_));
        return host_of(live.state, name_);
    }

    [[nodiscard]] Result<std::string> find_host() const {
        std::string node = TRY(host_if_running());
        if (node.empty()) {
            return fail(ErrorKind::conflict, name_ + " was stopped in the meantime");
        }
        return node;
    }

    /// Its bytes. Error: it is in no state to be copied.
    Result<std::int64_t> probe_disk(const std::string& device) const {
        const std::string node = TRY(host_if_running());
        const site::Lun* lun = lun_of(topology_, how_.to);
        TRY(lun == nullptr ? Status() : check_movable_to(domain_, device, *lun));
        if (node.empty()) {
            return probe_stopped_disk(env_, topology_, *vm_, domain_, device);
        }
        Session host = TRY(env_.remote.open_session(node));
        TRY(check_runs_as_configured(host, topology_, domain_));
        const site::Xml live = TRY(live_domain(host, domain_));
        TRY(lun == nullptr ? Status() : check_movable_to(live, device, *lun));
        return device == firmware_state::device ? firmware::volume_mib << 20
                                                : copyable_bytes(host, domain_, device);
    }

    Status move_stopped(site::DiskMove plan) {
        const site::Node* here = topology_.node(env_.node);
        plan.host =
            here != nullptr && here->compute ? env_.node : TRY(other_compute_node(env_.node));
        Session guard = TRY(env_.remote.open_session(env_.node));
        auto outcome = move_stopped_disk(env_, topology_, domain_, plan, guard);
        if (!outcome) {
            const auto ended = end_failed_move(plan);
            outcome.error().message += "; " + (ended ? *ended : ended.error().message);
        }
        static_cast<void>(guard.commit());
        env_.reporter.note(TRY(outcome) + ".");
        return read_files();
    }

    /// One that is online.
    [[nodiscard]] Result<std::string> other_compute_node(const std::string& than) const {
        const auto live = TRY(read_cluster(env_));
        for (const site::Node& node : topology_.nodes) {
            const site::NodeState* state = live.state.node(node.name);
            if (node.name != than && node.compute && state != nullptr && state->online) {
                return node.name;
            }
        }
        return fail(ErrorKind::conflict, "no compute node is online");
    }

    Status move(const std::string& device, const std::string& destination, std::int64_t bytes) {
        TRY(read_files());
        const NamedDisk to = TRY(find_unused(env_, topology_, destination));
        auto plan = TRY(
            site::plan_disk_move(topology_, *vm_, domain_, device, *to.lun, *to.volume, to.file));
        if (plan.home != vm_->home) { // it may not fit there
            const auto edit = [&](const std::string& text) {
                return with_moved_disk(text, *vm_, plan);
            };
            TRY(edit_topology(env_, keeping_hosts(env_, edit)).map([](const EditedTopology&) {}));
        }
        if (TRY(host_if_running()).empty()) {
            return move_stopped(plan);
        }
        plan.slice = TRY(device != firmware_state::device ? slice_for(to, bytes) : 0);
        const site::DomainDisk from = TRY(site::choose_disk(topology_, domain_, device));
        BlockCopy copy(env_, domain_, from, to, bytes);
        TRY(copy.prepare());
        TRY(plan.slice > 0 ? erase_after(env_, bytes, to) : Status());
        TRY(driver_of(to.lun).begin_copy(env_, to, bytes));
        plan.host = TRY(find_host());
        // It outlives this process, should that be killed.
        Session guard = TRY(env_.remote.open_session(env_.node));
        std::optional<Session> standby;
        Status moved = copy_and_switch(plan, to, copy, guard, standby);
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
        log_out_of_unused(plan, from.place);
        return moved;
    }

    /// Otherwise the host does so some minutes later.
    void log_out_of_unused(const site::DiskMove& plan, const std::string& from) {
        if (auto host = env_.remote.open_session(plan.host); host && read_files()) {
            release_disks(env_, *host, topology_, domain_,
                          {{plan.device, from}, {plan.device, plan.to}});
        }
    }

    /// Says which disk counts, also when the guard or the node that stands by was first to end it.
    Result<std::string> end_failed_move(const site::DiskMove& plan) {
        std::string outcome = TRY(end_disk_move(env_, topology_, *vm_));
        if (!outcome.empty()) {
            return outcome;
        }
        TRY(read_files()); // a mark goes only after every node has written them
        return outcome_of(plan, site::choose_disk(topology_, domain_, plan.to).has_value());
    }

    Status copy_and_switch(const site::DiskMove& plan, const NamedDisk& to, BlockCopy& copy,
                           Session& guard, std::optional<Session>& standby) {
        const std::string& device = plan.device;
        site::Xml disk = site::moved_disk(*site::disk_called(domain_, device), plan, *to.lun,
                                          *to.volume, domain_);
        Session host = TRY(session_for_move(env_, plan.host, name_));
        TRY(driver_of(to.lun).log_in(host, domain_, to));
        const std::string initiator = TRY(driver_of(to.lun).grant_to(env_, domain_, to));
        if (!initiator.empty()) {
            domain::set_initiator(disk, initiator);
        }
        TRY(guard.defer({own_program(), "end-disk-move", "--", name_}, longest_silence_in_move));
        TRY(set_mark(host, name_, site::to_mark(plan)));
        env_.reporter.activity(plan.host, fmt::format("copy {} to {}", device, plan.to));
        TRY(device == firmware_state::device ? Status() : copy.run(host, disk, guard));
        if (auto second = stand_by(plan.host)) { // a move can do without
            standby.emplace(*std::move(second));
        }
        Switchover switchover(env_, topology_, host, domain_, plan);
        TRY(switchover.begin(disk, copy));
        const std::string outcome = TRY(switchover.end());
        TRY(read_files());
        if (!site::choose_disk(topology_, domain_, plan.to)) {
            return fail(ErrorKind::conflict, "the guest stopped during the switchover; " + outcome);
        }
        env_.reporter.note(outcome + ".");
        return {};
    }

    /// Another node, that ends the switch should this one die. Best the guest's HOST: it needs no
    /// ssh to give a move up.
    Result<Session> stand_by(const std::string& host) const {
        Session session = TRY(env_.remote.open_session(
            host == env_.node ? other_compute_node(host).value_or(host) : host));
        TRY(session.defer({"twinsite", "stand-by-disk-move", "--", name_}, head_start));
        return session;
    }

    Environment& env_;
    MoveDiskRequest how_;
    std::string name_;
    std::string which_;
    site::Topology topology_;
    const site::Vm* vm_ = nullptr;
    site::Xml domain_;
};

} // namespace

Result<Locks> locks(Environment& env, const MoveDiskRequest& request) {
    return MoveDisk(env, request).needed_locks();
}

Result<Plan> plan(Environment& env, const MoveDiskRequest& request) {
    if (env.options.yes && env.topology_file != env.path(default_topology_file)) {
        return bad_request("--topology cannot be used, because this command changes the topology "
                           "file on every node");
    }
    return std::make_shared<MoveDisk>(env, request)->plan_all();
}

} // namespace twinsite::operations
