#include "lib/operations/provision/vm_hotplug.hpp"

#include "lib/operations/grants/resources.hpp"
#include "lib/operations/guest/commands.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/grant/domain.hpp>
#include <twinsite/site/hardware_edit.hpp>
#include <twinsite/site/rate_limits.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// Linux ignores a module that is not a multiple of its memory block size.
constexpr std::int64_t memory_block_mib = 128;
constexpr std::chrono::seconds unplug_timeout{30};
constexpr std::chrono::minutes hotplug_grant_timeout{1};

tl::unexpected<Error> needs_restart(std::string reason) {
    return fail(ErrorKind::conflict, std::move(reason));
}

Result<deploy::Program> memory_command(const site::Xml& live, std::int64_t mib) {
    const site::DomainSize now = site::domain_size(live);
    if (mib < now.memory_mib) {
        return needs_restart("memory cannot be removed from a running guest");
    }
    if (mib > now.max_memory_mib) {
        return needs_restart(fmt::format(
            "the VM was started with a maximum of {} MiB (--max-memory)", now.max_memory_mib));
    }
    if ((mib - now.memory_mib) % memory_block_mib != 0) {
        return needs_restart(
            fmt::format("memory is hot-plugged in multiples of {} MiB", memory_block_mib));
    }
    site::Xml dimm{"memory", {{"model", "dimm"}}, {}};
    dimm.ensure("target").children = {
        {"size", {{"unit", "MiB"}}, {}, std::to_string(mib - now.memory_mib)},
        {"node", {}, {}, "0"}};
    return deploy::Program{DomainCommands(live).attach_device(), site::to_text(dimm)};
}

Result<deploy::Program> cpus_command(const site::Xml& live, std::int64_t cpus) {
    if (const std::int64_t most = site::domain_size(live).max_cpus; cpus > most) {
        return needs_restart(
            fmt::format("the VM was started with a maximum of {} (--max-cpus)", most));
    }
    return deploy::Program{DomainCommands(live).set_cpus(cpus), {}};
}

/// libvirt requires everything but the source to be as it is in the running domain.
Result<deploy::Program> source_command(site::Xml live, const site::HardwareChange& change) {
    if (change.kind == "nic") {
        TRY(site::connect_nic(live, change.device, change.to));
    } else if (change.kind == "cdrom") {
        site::set_medium(live, change.device, change.to == "empty" ? "" : change.to);
    } else {
        return needs_restart("the running VM has another volume under this name");
    }
    return deploy::Program{DomainCommands(live).update_device(),
                           site::to_text(*site::find_hardware(live, change.kind, change.device))};
}

/// Makes the volume PLACE usable by LIVE, and returns DISK, its XML, for attach-device.
Result<std::string> with_disk_grant(Environment& env, Session& host, grant::Client& grants,
                                    const site::Topology& topology, const site::Xml& live,
                                    const std::string& place, const std::string& disk) {
    if (const auto volume = find_disk(topology, place)) {
        TRY(driver_of(volume->lun).log_in(host, live, *volume));
    }
    const grant::Targets targets = grant_targets_in(topology);
    const Deadline deadline = env.deadline(hotplug_grant_timeout);
    return grant::acquire_for_device(grants, disk, live.child("name")->text, targets,
                                     {env.clock, deadline});
}

/// A guest can deflate its balloon again, so a reduction stays pending.
Status adjust_balloon(Session& host, site::Xml live, std::int64_t mib) {
    const site::Xml* balloon = live.ensure("devices").child("memballoon");
    if (balloon == nullptr || balloon->get("model") == "none") {
        return {};
    }
    const std::int64_t size = std::min(mib, site::domain_size(live).memory_mib);
    return host.execute(DomainCommands(live).set_balloon(size));
}

/// detach-device succeeds before the guest has released the device.
Result<site::Xml> domain_after_unplug(Environment& env, Session& host, const site::Xml& domain,
                                      const site::HardwareChange& change) {
    Result<site::Xml> live;
    poll_until(env.clock, env.deadline(unplug_timeout), Milliseconds(1000), [&] {
        live = live_domain(host, domain);
        return !live || site::find_hardware(*live, change.kind, change.device) == nullptr;
    });
    return live;
}

/// libvirt 9.0 does not open the tray of a drive that was hot-plugged, so QEMU is asked directly.
Status run_hotplug_command(Session& host, const site::Xml& live, const site::HardwareChange& change,
                           const deploy::Program& command) {
    Status done = host.execute(command.argv, command.input);
    const site::Xml* drive = site::find_hardware(live, "cdrom", change.device);
    const site::Xml* alias = drive == nullptr ? nullptr : drive->child("alias");
    if (done || alias == nullptr || done.error().message.find("is not open") == std::string::npos) {
        return done;
    }
    const Json request{{"execute", "blockdev-open-tray"},
                       {"arguments", {{"id", std::string(alias->get("name"))}, {"force", true}}}};
    TRY(host.execute(DomainCommands(live).ask_qemu(request.dump())));
    return host.execute(command.argv, command.input);
}

void remove_auth_elements(site::Xml& element) {
    std::erase_if(element.children, [](const site::Xml& part) { return part.name == "auth"; });
    std::ranges::for_each(element.children, remove_auth_elements);
}

/// To build a command line, libvirt creates tap devices and opens devices of the host, which the
/// running guest may be using.
void disconnect_from_host(site::Xml& domain) {
    const std::set<std::string> on_host{"channel",   "console",  "filesystem", "hostdev",
                                        "parallel",  "redirdev", "serial",     "shmem",
                                        "smartcard", "tpm",      "vsock"};
    auto& devices = domain.ensure("devices").children;
    std::erase_if(devices, [&](const site::Xml& device) { return on_host.contains(device.name); });
    for (site::Xml& device : devices) {
        if (device.name == "interface") { // of any type; the substitute occupies its PCI slot
            device.name = "input";
            device.attributes = {{"type", "keyboard"}, {"bus", "virtio"}};
            std::erase_if(device.children,
                          [](const site::Xml& part) { return part.name != "address"; });
        }
    }
}

} // namespace

Result<deploy::Program> hotplug_command(const HardwareGoal& goal, const site::Xml& live,
                                        const site::HardwareChange& change) {
    if (change.kind.starts_with("max-")) {
        return needs_restart("a maximum is fixed when the VM starts");
    }
    if (!goal.requested.contains({change.kind, change.device})) {
        return needs_restart("this was changed earlier");
    }
    if (const site::RateLimit* limit = site::rate_limit_called(change.kind)) {
        const std::int64_t value =
            site::limit_of(*site::find_hardware(goal.domain, limit->device, change.device), *limit);
        const DomainCommands guest(live);
        return deploy::Program{limit->unit.empty()
                                   ? guest.limit_nic(change.device, value / 1024)
                                   : guest.limit_disk(change.device, limit->unit, value),
                               {}};
    }
    const site::DomainSize size = site::domain_size(goal.domain);
    if (change.kind == "memory") {
        return memory_command(live, size.memory_mib);
    }
    if (change.kind == "cpus") {
        return cpus_command(live, size.cpus);
    }
    if (!change.from.empty() && !change.to.empty()) {
        return source_command(live, change);
    }
    const bool adds = change.from.empty();
    const site::Xml* device =
        site::find_hardware(adds ? goal.domain : live, change.kind, change.device);
    if (device == nullptr) {
        return needs_restart("the device has disappeared");
    }
    if (const site::Xml* target = device->child("target");
        target != nullptr && (target->get("bus") == "sata" || target->get("bus") == "ide")) {
        return needs_restart("SATA and IDE drives cannot be hot-plugged");
    }
    const DomainCommands guest(live);
    return deploy::Program{adds ? guest.attach_device() : guest.detach_device(),
                           site::to_text(*device)};
}

Result<std::vector<PendingHardware>> hotplug(Environment& env, Session& host, grant::Client& grants,
                                             const site::Topology& topology,
                                             const HardwareGoal& goal) {
    site::Xml live = TRY(live_domain(host, goal.domain));
    const auto differences = [&] { return site::hardware_changes(topology, live, goal.domain); };
    std::map<HardwareKey, std::string> reasons;
    auto attached = site::domain_disks(topology, live);
    for (const site::HardwareChange& change : differences()) {
        // If the guest has restarted and has the disk already, a new grant would lock it out.
        if (std::ranges::count(differences(), change) == 0) {
            continue;
        }
        std::string& reason = reasons[{change.kind, change.device}];
        auto command = hotplug_command(goal, live, change);
        if (!command) {
            reason = command.error().message;
            continue;
        }
        env.reporter.activity(host.name(), site::to_text(change));
        if (change.kind == "disk" && change.from.empty()) {
            command->input =
                TRY(with_disk_grant(env, host, grants, topology, live, change.to, command->input));
            attached.push_back({change.device, change.to});
        }
        const Status done = run_hotplug_command(host, live, change, *command);
        if (!done && done.error().kind != ErrorKind::internal) {
            return fail(done.error()); // virsh has not answered, so the outcome is unknown
        }
        reason = done ? "the guest has not responded to the request" : done.error().message;
        live = TRY(done && change.to.empty() ? domain_after_unplug(env, host, goal.domain, change)
                                             : live_domain(host, goal.domain));
    }
    release_disks(env, host, topology, live, attached);
    if (goal.requested.contains({"memory", ""})) {
        TRY(adjust_balloon(host, live, site::domain_size(goal.domain).memory_mib));
    }
    std::vector<PendingHardware> pending;
    for (const site::HardwareChange& change : differences()) {
        pending.push_back({change, reasons[{change.kind, change.device}]});
    }
    return pending;
}

Status validate_domain(Session& host, site::Xml domain) {
    remove_auth_elements(domain); // a later step may have yet to define the secret
    const bool xen = domain.get("type") == "xen";
    if (!xen) {
        disconnect_from_host(domain);
    }
    return host.execute(DomainCommands::validate(xen), site::to_text(domain));
}

} // namespace twinsite::operations
