// Removes a VM, a LUN or a volume permanently.
#include "lib/operations/provision/stages.hpp"
#include "lib/operations/provision/vm_belongings.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/disks/running_copies.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/operations/exports.hpp>
#include <twinsite/operations/kept_hosts.hpp>
#include <twinsite/operations/locks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// A removal may stop resources, so it must not also apply what is pending for BEFORE.
Status changes_nothing_else(Environment& env, const site::Topology& before,
                            const site::Topology& after) {
    const auto wanted = TRY(changes_by(env, after));
    // This fails once a node has been removed from the cluster.
    const auto pending = changes_by(env, before).value_or(std::vector<site::ConfigChange>());
    const auto other =
        std::find_first_of(pending.begin(), pending.end(), wanted.begin(), wanted.end());
    return other == pending.end()
               ? Status()
               : fail(ErrorKind::conflict,
                      fmt::format("the cluster differs from the topology in other respects too "
                                  "({}); review \"twinsite plan\" and run \"twinsite apply\" first",
                                  site::to_text(*other)));
}

/// Proves that DISKS, which point into TOPOLOGY, may be removed, and plans their deletion.
Result<Plan> plan_data_deletion(Environment& env, const std::shared_ptr<site::Topology>& topology,
                                const std::vector<NamedDisk>& disks, const RemoveRequest& request) {
    auto data = disks;
    std::erase_if(data,
                  [](const NamedDisk& each) { return each.lun->is_grant_volume(*each.volume); });
    TRY(prove_unused(env, *topology, data));
    for (const NamedDisk& disk : data) {
        TRY(check_not_importing(env, *topology, name_of(disk)));
    }
    if (!request.delete_data) {
        return Plan();
    }
    TRY(prove_ours(env, disks));
    std::vector<deploy::Step> commands;
    for (const NamedDisk& disk : disks) {
        std::ranges::move(deploy::deletion_steps(*topology, *disk.volume),
                          std::back_inserter(commands));
    }
    site::Backlogs later;
    for (const std::string& node : absent_nodes(env)) {
        for (const NamedDisk& disk : disks) {
            for (const site::Replica& replica : disk.volume->replicas) {
                if (replica.node == node) {
                    later[node].deleted.insert(replica.disk);
                    later[node].luns.insert(disk.lun->name);
                }
            }
        }
    }
    std::erase_if(commands, [&](const deploy::Step& each) { return later.contains(each.node); });
    const auto erase = [&env, topology, disks, data, commands, later]() -> Status {
        TRY(prove_unused(env, *topology, data)); // minutes may have passed
        TRY(prove_ours(env, disks));
        TRY(remove_backup_bases(env, disks));
        TRY(record_backlogs(env, *topology, later));
        return Machines(env, *topology).take(commands);
    };
    return Plan{{{.node = env.node,
                  .name = "permanently delete the data of " + request.name,
                  .effect = Effect::destructive,
                  .details = command_lines(commands),
                  .run = erase}}};
}

Status check_volume_removable(const site::Topology& topology, const NamedDisk& disk,
                              const std::string& name) {
    const site::Lun& lun = *disk.lun;
    if (lun.volumes.size() == 1) {
        return fail(ErrorKind::conflict,
                    fmt::format("{0} is the only disk of {1}: \"twinsite lun remove {1}\"", name,
                                lun.name));
    }
    TRY(check_not_grant_volume(disk));
    TRY(site::may_change_volumes(lun));
    for (const site::Vm& vm : topology.vms) {
        if (vm.uses(lun, *disk.volume)) {
            return fail(
                ErrorKind::conflict,
                std::ranges::count(vm.disks(), lun.name) > 0
                    ? fmt::format("{} uses all of {}: name its volumes in the topology first",
                                  vm.name, lun.name)
                    : fmt::format("{} uses {}", vm.name, name));
        }
    }
    return {};
}

Status detach_volume(Environment& env, site::Topology topology, const NamedDisk& disk) {
    site::Lun& lun = *std::ranges::find(topology.luns, disk.lun->name, &site::Lun::name);
    std::erase(lun.volumes, *disk.volume);
    Machines machines(env, topology);
    TRY(machines.collect_files());
    machines.look(Machines::Scope::storage);
    TRY(machines.record_absence());
    const auto copies = TRY(running_copies(machines, lun));
    for (const deploy::Step& command : deploy::leaving_steps(lun, *disk.volume, copies)) {
        Status done; // the target may need a moment to close the device
        if (!poll_until(env.clock, env.deadline(std::chrono::minutes(1)), Milliseconds(2000),
                        [&] { return (done = machines.take({command})).has_value(); })) {
            return done;
        }
    }
    return {};
}

Edit removing_volume(const NamedDisk& disk) {
    std::vector<Edit> edits{removing({"luns", disk.lun->name, "volumes", disk.volume->name})};
    if (auto others = disk.lun->target.reservation_volumes;
        std::erase(others, disk.volume->name) > 0) {
        const std::vector<std::string> path{"luns", disk.lun->name, "target",
                                            "reservation_volumes"};
        edits.push_back(others.empty() ? removing(path) : setting(path, Json(others).dump()));
    }
    return in_sequence(std::move(edits));
}

/// A rule that would be left with one VM is removed too.
Edit removing_vm(const site::Topology& topology, const std::string& name) {
    std::vector<Edit> edits{removing({"vms", name})};
    for (site::AntiAffinity rule : topology.anti_affinity) {
        if (std::erase(rule.vms, name) > 0) {
            const std::size_t fewest = rule.name.starts_with(sharing_rule_prefix) ? 1 : 2;
            edits.push_back(rule.vms.size() < fewest ? removing({"anti_affinity", rule.name})
                                                     : setting({"anti_affinity", rule.name, "vms"},
                                                               Json(rule.vms).dump()));
        }
    }
    return in_sequence(std::move(edits));
}

} // namespace

Status check_confirmation(const std::vector<std::string>& names,
                          const std::vector<std::string>& confirm) {
    return std::set(names.begin(), names.end()) == std::set(confirm.begin(), confirm.end())
               ? Status()
               : fail(ErrorKind::invalid_config,
                      fmt::format("--confirm says {}, not {}", join(confirm, ", "),
                                  join(names, ", ")));
}

Result<Plan> plan_removal(Environment& env, const site::Topology& before, const Edit& edit,
                          Plan clean_up) {
    const EditedTopology after = TRY(edit_topology(env, edit));
    if (after.topology.nodes.size() == before.nodes.size()) { // nodes are drained first
        preview_apply(env, after.topology);
    }
    Step apply = apply_step(env, after.topology, true);
    apply.name = "stop and remove the cluster resources";
    apply.effect = Effect::destructive;
    apply.run = [&env, before, after, run = apply.run] {
        return changes_nothing_else(env, before, after.topology).and_then(run);
    };
    Plan result{{std::move(apply)}};
    result.append(std::move(clean_up));
    result.add(commit_step(env, "update the topology", edit));
    result.append(plan_distribution(env, after));
    const auto alone = changes_nothing_else(env, before, after.topology);
    if (!alone && (!result.refusal || alone.error().source == ErrorSource::cluster)) {
        result.refusal = alone.error();
    }
    return result;
}

Result<Locks> locks(Environment& /*env*/, const RemoveVmRequest& request) {
    return Locks{.objects = {"vm:" + request.name}}; // a clone may be reading its disks
}

Result<Plan> plan(Environment& env, const RemoveVmRequest& request) {
    TRY(or_bad_request(check_confirmation({request.name}, {request.confirm})));
    const site::Topology topology = TRY(load_topology(env));
    if (is_continued(env, !find_vm(topology, request.name))) {
        Plan rest;
        // A volume may be half removed, so the DRBD files follow only after that.
        if (const auto saved = VmBelongings::saved_in(env.checkpoint); !saved.files.empty()) {
            rest.add({.name = "copy the topology to all nodes",
                      .run = [&env] { return distribute_topology(env); }});
            rest.append(plan_vm_deletion(env, request.name, saved));
        }
        rest.append(finish_removal(env));
        return rest;
    }
    const auto vm = find_vm(topology, request.name);
    if (!vm) {
        return fail(
            with_code(ErrorCode::no_such_object, {ErrorKind::not_found, vm.error().message}));
    }
    const Edit edit = keeping_hosts(env, removing_vm(topology, request.name));
    if (!request.delete_data) {
        return plan_removal(env, topology, edit);
    }
    const VmBelongings belongings = TRY(belongings_of(env, topology, **vm));
    Plan steps = TRY(plan_removal(env, topology, edit));
    Step& first = steps.steps.front();
    first.run = [&env, belongings, run = first.run] {
        return belongings.save(env.checkpoint).and_then(run);
    };
    steps.append(plan_vm_deletion(env, request.name, belongings));
    return steps;
}

Result<Plan> plan(Environment& env, const RemoveLunRequest& request) {
    TRY(or_bad_request(check_confirmation({request.name}, {request.confirm})));
    const auto topology = std::make_shared<site::Topology>(TRY(load_topology(env)));
    const auto lun = std::ranges::find(topology->luns, request.name, &site::Lun::name);
    if (lun == topology->luns.end()) {
        return is_continued(env, true) ? Result<Plan>(finish_removal(env))
                                       : bad_request("there is no LUN " + request.name);
    }
    Plan clean_up;
    const std::string file = fmt::format("/etc/drbd.d/{}.res", lun->name);
    const auto present = present_nodes(env, lun->members());
    if (present != lun->members()) {
        // Another LUN may get its port and devices, and DRBD would then reject all files.
        site::Backlog missed{.deleted = {file}};
        for (const site::Lun& each : topology->luns) {
            missed.luns.insert(each.name);
        }
        clean_up.add(
            {.name = "record the removal for the nodes that are down",
             .run = [&env, topology, missed] { return record_missed(env, *topology, missed); }});
    }
    for (const std::string& member : present) {
        add_commands(clean_up, env,
                     {{member,
                       "remove the DRBD configuration of " + lun->name,
                       {{"rm", "-f", "--", file}, {}}}});
    }
    std::vector<NamedDisk> disks;
    disks.reserve(lun->volumes.size());
    for (const site::Volume& volume : lun->volumes) {
        disks.push_back({&*lun, &volume});
    }
    clean_up.append(TRY(plan_data_deletion(env, topology, disks, request)));
    return plan_removal(env, *topology, removing({"luns", lun->name}), std::move(clean_up));
}

Result<Plan> plan(Environment& env, const RemoveVolumeRequest& request) {
    TRY(or_bad_request(check_confirmation({request.name}, {request.confirm})));
    const auto topology = std::make_shared<site::Topology>(TRY(load_topology(env)));
    if (is_continued(env, !find_disk(*topology, request.name))) {
        return finish_removal(env);
    }
    const NamedDisk disk = TRY(find_disk(*topology, request.name));
    return driver_of(disk.lun).plan_removal(env, topology, disk, request);
}

Result<Plan> plan_volume_removal(Environment& env, const std::shared_ptr<site::Topology>& topology,
                                 const NamedDisk& disk, const RemoveRequest& request) {
    TRY(check_volume_removable(*topology, disk, request.name));
    Plan clean_up{
        {{.node = env.node,
          .name = fmt::format("detach {} from its mirror", request.name),
          .run = [&env, topology, disk] { return detach_volume(env, *topology, disk); }}}};
    clean_up.append(TRY(plan_data_deletion(env, topology, {disk}, request)));
    return plan_removal(env, *topology, removing_volume(disk), std::move(clean_up));
}

} // namespace twinsite::operations
