// `vm set`: reserve, write the domain XML on all nodes, change the running guest, release. In this
// order, a failover at any moment starts a VM that has everything its guest may have used.
#include "lib/operations/provision/vm_change.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/kept_hosts.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/rate_limits.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

using SharedVmChange = std::shared_ptr<VmChange>;

constexpr std::chrono::minutes vm_at_rest_timeout{6};
constexpr int hotplug_attempts = 3;

Result<std::string> resting_host_of(const site::ClusterState& state, const std::string& vm) {
    if (const auto* resource = state.resource(site::vm_id(vm));
        resource != nullptr && resource->migrating) {
        return fail(ErrorKind::conflict, vm + " is migrating; try again when it has arrived");
    }
    return host_of(state, vm);
}

Result<std::string> wait_for_resting_host(Environment& env, const std::string& vm) {
    Result<std::string> host;
    poll_until(env.clock, env.deadline(vm_at_rest_timeout), Milliseconds(1000), [&] {
        host = read_cluster(env).and_then(
            [&](const Live& live) { return resting_host_of(live.state, vm); });
        return host.has_value();
    });
    return host;
}

Status observe_vm_to_change(Environment& env, const std::string& name, VmChange& change) {
    change.vm = *TRY(find_vm(change.storage, name));
    change.file = TRY(DomainFile::read(change.vm.config));
    if (change.file.domain.child("name") == nullptr) {
        return bad_request(change.vm.config + " has no <name>");
    }
    const Live cluster = TRY(read_cluster(env));
    TRY(check_unmarked(cluster.cib, name));
    change.host = TRY(resting_host_of(cluster.state, name));
    if (!change.host.empty()) {
        Session host = TRY(env.remote.open_session(change.host));
        change.live = TRY(live_domain(host, change.file.domain));
    }
    return {};
}

/// ENTRY with what the changed VM needs, or what it keeps using as the domain IN_USE.
site::Vm entry_covering(site::Vm entry, const VmChange& change, const site::Xml& in_use) {
    const site::DomainSize wanted = site::domain_size(change.goal.domain);
    const site::DomainSize used = site::domain_size(in_use);
    if (change.goal.requested.contains({"memory", ""})) {
        entry.memory_mib = std::max(wanted.memory_mib, used.memory_mib);
    }
    if (change.goal.requested.contains({"cpus", ""})) {
        entry.cpus = std::max(wanted.cpus, used.cpus);
    }
    return entry;
}

Edit replacing_vm_entry(const site::Vm& old, const site::Vm& sizes,
                        const std::vector<std::string>& disks) {
    std::vector<Edit> edits;
    if (sizes.memory_mib != old.memory_mib) {
        edits.push_back(setting({"vms", old.name, "memory_mib"}, std::to_string(sizes.memory_mib)));
    }
    if (sizes.cpus != old.cpus) {
        edits.push_back(setting({"vms", old.name, "cpus"}, std::to_string(sizes.cpus)));
    }
    if (disks != old.disks()) {
        edits.push_back(
            setting({"vms", old.name, "luns"}, fmt::format("[\"{}\"]", join(disks, "\", \""))));
    }
    return in_sequence(std::move(edits));
}

/// Only adds to the topology.
Result<Edit> reserving_for(const VmChange& change) {
    const site::Vm& vm = change.vm;
    site::Vm sizes = entry_covering(vm, change, {});
    sizes.memory_mib = std::max(sizes.memory_mib, vm.memory_mib);
    sizes.cpus = std::max(sizes.cpus, vm.cpus);
    auto disks = vm.disks();
    for (const std::string& place : change.attached) {
        const std::string name = topology_entry_of(change.storage, place);
        const NamedDisk disk = TRY(find_disk(change.storage, name));
        if (!vm.uses(*disk.lun, *disk.volume) && std::ranges::count(disks, name) == 0) {
            disks.push_back(name);
        }
    }
    return in_sequence({change.add_volumes, replacing_vm_entry(vm, sizes, disks)});
}

/// Takes from the topology what the guest no longer uses.
Status release_unused(Environment& env, const VmChange& change) {
    const site::Topology before = TRY(load_topology(env));
    const site::Vm& vm = *TRY(find_vm(before, change.vm.name));
    const site::Vm sizes = entry_covering(vm, change, change.live);
    const site::Vm smallest = entry_covering(vm, change, {});
    std::string held = sizes.cpus > smallest.cpus ? fmt::format(" --cpus {}", smallest.cpus) : "";
    if (sizes.memory_mib > smallest.memory_mib) {
        held += fmt::format(" --memory {}M", smallest.memory_mib);
    }
    auto disks = vm.disks();
    for (const std::string& place : change.detached) {
        const std::string name = topology_entry_of(before, place);
        const auto opens = [&](const site::Xml& domain) {
            return std::ranges::count(
                       site::domain_disks(before, domain), name,
                       [&](const auto& disk) { return topology_entry_of(before, disk.place); }) > 0;
        };
        if (opens(change.goal.domain) || std::ranges::count(disks, name) == 0) {
            continue;
        }
        if (opens(change.live)) {
            held += " --remove-disk " + name;
        } else {
            std::erase(disks, name);
        }
    }
    if (!held.empty()) {
        env.reporter.note(fmt::format("What {0} still uses stays reserved. After its restart, "
                                      "release it with: twinsite vm set {0}{1} --yes",
                                      vm.name, held));
    }
    const Edit edit = keeping_hosts(env, replacing_vm_entry(vm, sizes, disks));
    const site::Topology after = TRY(edit_topology(env, edit)).topology;
    if (after == before) {
        return {};
    }
    TRY(commit_step(env, {}, edit).run());
    TRY(distribute_topology(env));
    return TRY(changes_by(env, after)).empty() ? Status() : apply_step(env, after).run();
}

/// Those of the file, and those that the running guest has yet to get.
std::vector<site::HardwareChange> all_hardware_changes(const VmChange& change) {
    const site::Xml& wanted = change.goal.domain;
    if (change.host.empty()) {
        return site::hardware_changes(change.storage, change.file.domain, wanted);
    }
    site::Xml stored = change.file.domain;
    site::adopt_macs(stored, change.live);
    auto all = site::hardware_changes(change.storage, change.live, wanted);
    for (const site::HardwareChange& each :
         site::hardware_changes(change.storage, stored, wanted)) {
        if (std::ranges::none_of(all, [&](const site::HardwareChange& other) {
                return other.kind == each.kind && other.device == each.device;
            })) {
            all.push_back(each);
        }
    }
    return all;
}

void report_hardware(Environment& env, const VmChange& change,
                     const std::vector<site::HardwareChange>& changes,
                     const std::vector<PendingHardware>& pending) {
    Json list = Json::array();
    for (const site::HardwareChange& each : changes) {
        const auto waits = std::ranges::find_if(pending, [&](const PendingHardware& other) {
            return other.change.kind == each.kind && other.change.device == each.device;
        });
        const std::string reason = waits == pending.end() ? "" : waits->reason;
        const char* state = waits != pending.end() ? "restart-pending"
                            : change.host.empty()  ? "next-start"
                                                   : "live";
        list.push_back({{"kind", each.kind},
                        {"device", each.device},
                        {"from", each.from},
                        {"to", each.to},
                        {"state", state},
                        {"reason", reason}});
        env.reporter.note(fmt::format("{} ({}{}{})", site::to_text(each),
                                      join(split(state, "-"), " "), reason.empty() ? "" : ": ",
                                      reason));
    }
    if (!pending.empty()) {
        env.reporter.note(fmt::format("Pending changes take effect with \"twinsite vm restart {}\" "
                                      "or a failover, but not with a reboot inside the guest.",
                                      change.vm.name));
    }
    env.reporter.result("vm", change.vm.name);
    env.reporter.result("host", change.host);
    env.reporter.result("restart_pending", !pending.empty());
    env.reporter.result("hardware", list);
}

/// Pacemaker may move, start or stop the VM at any time. Updates the host and the live domain.
Result<std::vector<PendingHardware>> hotplug_wherever(Environment& env, VmChange& change,
                                                      grant::Client& grants) {
    const auto attempt = [&]() -> Result<std::vector<PendingHardware>> {
        Session host = TRY(env.remote.open_session(change.host));
        auto pending = TRY(hotplug(env, host, grants, change.storage, change.goal));
        change.live = TRY(live_domain(host, change.goal.domain));
        return pending;
    };
    change.host = TRY(wait_for_resting_host(env, change.vm.name));
    for (int count = 0; count < hotplug_attempts; ++count) {
        if (change.host.empty()) {
            change.live = {};
            return std::vector<PendingHardware>();
        }
        auto pending = attempt();
        const std::string now = TRY(wait_for_resting_host(env, change.vm.name));
        if (std::exchange(change.host, now) == now) {
            return pending;
        }
    }
    return fail(ErrorKind::conflict, change.vm.name + " keeps moving between hosts");
}

Step hotplug_step(Environment& env, const SetVmRequest& request, const SharedVmChange& change) {
    const auto changes = all_hardware_changes(*change);
    Step step{.node = change->host,
              .name = fmt::format("change {} if it is running", request.name),
              .run = [&env, change, changes, client = request.client]() -> Status {
                  grant::NetworkClient network(env.clock, env.path(grant::default_key_file));
                  const auto left = TRY(hotplug_wherever(env, *change, client ? *client : network));
                  report_hardware(env, *change, changes, left);
                  return {};
              }};
    const site::Xml& current = change->host.empty() ? change->goal.domain : change->live;
    std::vector<PendingHardware> expected;
    for (const auto& each : site::hardware_changes(change->storage, current, change->goal.domain)) {
        if (const auto command = hotplug_command(change->goal, current, each)) {
            step.details.push_back(fmt::format("{}$ {}", change->host, join(command->argv, " ")));
            const bool unplugs = each.to.empty() && site::rate_limit_called(each.kind) == nullptr;
            step.effect = unplugs ? Effect::destructive : step.effect;
        } else {
            expected.push_back({each, command.error().message});
        }
    }
    if (!env.options.yes || env.options.dry_run) {
        report_hardware(env, *change, changes, expected);
    }
    return step;
}

Status write_changed_domain(Environment& env, const VmChange& change, const std::string& text) {
    for (const std::string& name : change.new_volumes) { // the VM could not start without them
        const NamedDisk disk = TRY(find_disk(change.storage, name));
        TRY(driver_of(disk.lun).check_exported(env, disk, change.vm.name, true));
    }
    if (TRY(read_file(change.vm.config)) != change.file.text) {
        return fail(ErrorKind::conflict, change.vm.config + " was edited in the meantime");
    }
    TRY(record_missed(env, change.storage, {.vms = {change.vm.name}}));
    const auto path = std::filesystem::path(change.vm.config).lexically_relative(env.root);
    return deploy::rewrite_with_generation("/" / path, text, env.root);
}

/// The steps after which the volumes exist and the VM is on a host with enough memory.
Result<Plan> plan_reservation(Environment& env, const VmChange& change, const Edit& edit,
                              const EditedTopology& target) {
    Plan result;
    if (!change.new_volumes.empty()) {
        result = TRY(plan_nodes(env, target, {{}, edit})).plan;
    } else if (target.topology != change.storage) {
        result.add(commit_step(env, "update the topology", edit));
    } else if (!env.checkpoint.resumed) {
        return result;
    }
    const Prediction prediction = TRY(predict(env, target.topology));
    if (!prediction.interruptions.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("the change would interrupt a resource ({}); make room for {}, or "
                                "apply other edits of the topology first (\"twinsite plan\")",
                                site::to_text(prediction.interruptions.front()), change.vm.name));
    }
    if (prediction.changes.empty() && !env.checkpoint.resumed) {
        return result;
    }
    if (!env.options.yes) {
        report_prediction(env, prediction);
    }
    result.add(apply_step(env, target.topology));
    return result;
}

void save_choices_before(Step& step, Environment& env, const SharedVmChange& change) {
    step.run = [&env, change, work = std::move(step.run)]() -> Status {
        for (const auto& [key, value] : change->choices) {
            TRY(env.checkpoint.save(key, value));
        }
        return work();
    };
}

} // namespace

Result<Plan> plan(Environment& env, const SetVmRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const auto change = std::make_shared<VmChange>();
    change->storage = topology;
    TRY(observe_vm_to_change(env, request.name, *change));
    TRY(design_vm_change(env, request, *change));
    const Edit reserve = keeping_hosts(env, TRY(reserving_for(*change)));
    const EditedTopology target = TRY(admit_capacity(env, topology, reserve, request.overcommit));
    TRY(admit_domain(env, target.topology, *change));

    Plan result = TRY(plan_iso_copies(env, topology, change->isos));
    result.append(change->disk_steps);
    result.append(TRY(plan_reservation(env, *change, reserve, target)));
    if (!change->attached.empty()) {
        result.append(plan_chap_secrets(env, target.topology, {{change->vm, change->goal.domain}}));
    }
    const std::string text = change->file.text_of(change->goal.domain);
    if (text != change->file.text) {
        result.add(
            {.node = env.node,
             .name = "change the domain XML of " + request.name,
             .run = [&env, change, text] { return write_changed_domain(env, *change, text); }});
    }
    result.append(plan_distribution(env, target, {{change->vm.config, text}}));
    result.add(hotplug_step(env, request, change));
    const site::Vm& reserved = *TRY(find_vm(target.topology, request.name));
    if (!change->detached.empty() || entry_covering(reserved, *change, {}) != reserved) {
        result.add({.node = env.node,
                    .name = fmt::format("release what {} no longer uses", request.name),
                    .run = [&env, change] { return release_unused(env, *change); }});
    }
    if (!request.eject.empty() || !request.cdroms.empty()) {
        result.add({.name = "delete the unused copies of ISO images", .run = [&env, change] {
                        return remove_unused_isos(env, change->storage, change->live);
                    }});
    }
    save_choices_before(result.steps.front(), env, change);
    return result;
}

} // namespace twinsite::operations
