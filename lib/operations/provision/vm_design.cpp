#include "lib/operations/provision/vm_design.hpp"

#include "lib/operations/networks/network_hosts.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/firmware/record.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/hardware_edit.hpp>
#include <twinsite/site/lun_size.hpp>
#include <twinsite/site/windows.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

Status design_vm_disk(Environment& env, VmDesign& design, const std::string& name,
                      const AdditionalDisk& contents, bool is_new) {
    const site::Topology& topology = design.storage.topology;
    DesignedDisk disk{.name = name, .bytes = contents.size_mib << 20};
    if (!contents.image.empty()) {
        disk.image = TRY(inspect_image(env, contents.image));
    }
    const Edit edit = TRY(driver_of(topology, name).design(env, topology, disk, is_new));
    if (disk.volume == DesignedDisk::Volume::from_interrupted_run &&
        std::ranges::count(design.disks, disk.name, &DesignedDisk::name) > 0) {
        return fail(volume_exists(disk.name));
    }
    design.add_volumes = in_sequence({design.add_volumes, edit});
    design.storage = TRY(edit_topology(env, design.add_volumes));
    if (disk.image && disk.bytes > 0) {
        const NamedDisk place = TRY(find_disk(topology, disk.name));
        TRY(check_image_fits(*disk.image, place, disk.bytes));
    }
    design.disks.push_back(std::move(disk));
    return {};
}

/// FIRST, or another LUN of its site. One with a replica on a node that is down is the last choice.
std::string spread_volume(Environment& env, const site::Topology& topology,
                          const site::Lun& first) {
    const site::NodeNames& absent = absent_nodes(env);
    std::vector<const site::Lun*> candidates{&first};
    for (const site::Lun& lun : topology.luns) {
        if (lun.home == first.home && lun.target.clients.empty() &&
            lun_for_new_volumes(topology, lun.home, lun.name) == lun.name) {
            candidates.push_back(&lun);
        }
    }
    std::erase_if(candidates, [&](const site::Lun* lun) {
        return std::ranges::any_of(absent, [&](const auto& node) { return lun->has_member(node); });
    });
    const site::Lun* best = site::least_used_lun(topology, candidates);
    return best == nullptr ? first.name : best->name;
}

/// A site without a LUN of its own may be serving those of a site that is down.
Result<std::string> lun_for_site(Environment& env, const site::Topology& topology,
                                 const std::string& site, const std::string& vm) {
    auto own = lun_for_new_volumes(topology, site, site);
    if (own && topology.policy.spread_volumes) {
        for (const site::Lun& lun : topology.luns) { // an interrupted run may have chosen one
            if (lun.home == site && std::ranges::count(lun.volumes, vm, &site::Volume::name) > 0) {
                return lun.name;
            }
        }
        return spread_volume(env, topology, *topology.lun(*own));
    }
    if (own || std::ranges::count(topology.sites, site) == 0) {
        return own;
    }
    const site::NodeNames& absent = absent_nodes(env);
    for (const std::string& other : topology.sites) {
        auto name = lun_for_new_volumes(topology, other, site);
        if (name && std::ranges::none_of(topology.lun(*name)->replicas(), [&](const auto& replica) {
                return topology.node(replica.node)->site == other && !absent.contains(replica.node);
            })) {
            env.reporter.note(fmt::format("{} has no LUN of its own, so the VM uses {}, and fails "
                                          "back with it to {}.",
                                          site, *name, other));
            return name;
        }
    }
    return own;
}

Status design_vm_disks(Environment& env, VmDesign& design, const site::Topology& topology,
                       const AddVmRequest& add) {
    design.storage.topology = topology;
    if (add.saved) {
        for (const auto& [name, mib] : add.saved->disks) {
            TRY(design_vm_disk(env, design, name, {"", mib}, mib > 0));
        }
        return {};
    }
    std::string first = add.site.empty() ? add.vm.luns.front()
                                         : TRY(lun_for_site(env, topology, add.site, add.vm.name));
    if (!add.site.empty() || (holds_image_files(topology.lun(first)) &&
                              (add.vm.config.empty() || !add.image.empty() || add.disk_mib > 0))) {
        first = default_disk_name(topology, first, add.vm.name);
    }
    TRY(design_vm_disk(env, design, first, {add.image, add.disk_mib},
                       !add.site.empty() || add.disk_mib > 0));
    std::vector<AdditionalDisk> more = add.more_disks;
    for (const std::string& size : add.add_disks) {
        const std::int64_t mib = TRY(parse_disk_mib(size));
        more.push_back({"", mib});
    }
    const std::string lun = first.substr(0, first.find('/'));
    int number = 1;
    for (const AdditionalDisk& disk : more) {
        const std::string name =
            default_disk_name(topology, lun, fmt::format("{}-{}", add.vm.name, ++number));
        TRY(design_vm_disk(env, design, name, disk, true));
    }
    return {};
}

/// An image takes the place of the next disk that is not on a volume, if there is one.
Status attach_additional_disks(const VmDesign& design, site::Xml& domain) {
    const site::Topology& topology = design.storage.topology;
    for (const DesignedDisk& each : std::span(design.disks).subspan(1)) {
        const NamedDisk disk = TRY(find_disk(topology, each.name));
        auto foreign = site::guest_disks(topology, domain);
        std::erase_if(foreign, [](const site::DomainDisk& one) { return one.volume != nullptr; });
        if (each.image && !foreign.empty()) {
            site::set_disk_source(*site::disk_called(domain, foreign.front().device), *disk.lun,
                                  *disk.volume, disk.file);
            site::attach_disk(domain, *disk.lun, *disk.volume, disk.file);
        } else {
            add_named_disk(domain, {}, topology, disk);
        }
    }
    return {};
}

Status assign_macs(site::Xml& domain, std::span<const std::string> macs) {
    std::set<std::string> assigned;
    for (site::Xml& nic : domain.ensure("devices").children) {
        if (nic.name != "interface" || macs.empty()) {
            continue;
        }
        if (!macs.front().empty()) {
            const std::string mac = TRY(site::parse_mac(macs.front()));
            if (!assigned.insert(mac).second) {
                return fail(ErrorKind::invalid_config, "two NICs have the MAC address " + mac);
            }
            nic.ensure("mac").set("address", mac);
        }
        macs = macs.subspan(1);
    }
    return macs.empty()
               ? Status()
               : fail(ErrorKind::invalid_config,
                      "there are more MAC addresses than NICs; give one --bridge for each --mac");
}

Status design_vm_hardware(const VmDesign& design, const AddVmRequest& add, site::Xml& domain) {
    TRY(design.is_copy ? Status() : attach_additional_disks(design, domain));
    TRY(add.disk_bus.empty() ? Status() : site::set_disk_bus(domain, add.disk_bus));
    TRY(add.firmware.empty() ? Status() : site::set_firmware(domain, add.firmware));
    TRY(site::resize(domain, {0, add.max_memory_mib, add.cpus, add.max_cpus}));
    TRY(assign_macs(domain, add.macs));
    // A SATA drive cannot be added later without a restart.
    const bool spare =
        !add.saved && add.like.empty() && add.vm.config.empty() && add.cloud_init.empty();
    auto drives = site::cd_drives(domain, add.like.empty() ? add.vm.name : add.like);
    while (drives.size() < std::max<std::size_t>(design.isos.size(), spare ? 1 : 0)) {
        drives.push_back(site::add_cd_drive(domain, {}));
    }
    for (std::size_t i = 0; i < design.isos.size(); ++i) {
        site::set_medium(domain, drives[i], design.isos[i].path);
    }
    if (!design.isos.empty()) {
        site::boot_installer_from(domain, drives.front());
    }
    return {};
}

Status design_vm_firmware(Environment& env, VmDesign& design, const AddVmRequest& add,
                          site::Xml& domain) {
    design.firmware =
        TRY(design_firmware(env, design.storage.topology, add, design.disks.front().name, domain));
    if (const std::string& name = design.firmware.volume; !name.empty()) {
        TRY(design_vm_disk(env, design, name, {"", firmware::volume_mib}, design.firmware.is_new));
        design.disks.back().option = "--firmware-volume";
        const NamedDisk disk = TRY(find_disk(design.storage.topology, name));
        TRY(check_holds_firmware(*disk.lun));
        site::set_firmware_volume(domain, *disk.lun, *disk.volume);
    }
    return {};
}

Result<DomainFile> original_domain(Environment& env, const site::Topology& topology,
                                   const AddVmRequest& add) {
    if (add.saved) {
        return DomainFile::parse(add.saved->domain, add.saved->entry.name + ".xml");
    }
    if (!add.like.empty()) {
        return DomainFile::read(TRY(find_vm(topology, add.like))->config);
    }
    if (add.vm.config.empty()) {
        AddVmRequest bridged = add;
        bridged.bridges.clear();
        for (const std::string& network : add.networks) {
            bridged.bridges.push_back(TRY(bridge_of_network(topology, network)));
        }
        std::ranges::copy(add.bridges, std::back_inserter(bridged.bridges));
        return generate_domain(env, topology, bridged);
    }
    const std::string text = TRY(read_input(add.vm.config));
    auto file = DomainFile::parse(text, add.vm.config);
    // With installation media, virt-install prints the installer's domain and then the final one.
    const std::size_t last = text.rfind("\n<domain ");
    if (!file && last != std::string::npos && DomainFile::parse(text.substr(0, last), "")) {
        return DomainFile::parse(text.substr(last + 1), add.vm.config);
    }
    return file;
}

/// Error conflict: DISK does not hold what ELEMENT, its <disk>, says.
Status check_contents(Environment& env, const NamedDisk& disk, const site::Xml& element,
                      const std::string& model) {
    const site::Xml* driver = element.child("driver");
    const bool is_qcow2 = driver != nullptr && driver->get("type") == "qcow2";
    if (!is_qcow2 && !domain::source_of(element).encrypted) {
        return {};
    }
    const Live live = TRY(read_cluster(env));
    const std::string node = TRY(promoted_on(live.state, *disk.lun));
    const std::string start = TRY(env.remote.run_ok(
        node,
        {{"od", "--address-radix=n", "--format=c", "--read-bytes=3", disk.volume->device}, {}}));
    if (join(split(start), "") == (is_qcow2 ? "QFI" : "LUK")) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("the disk of {} is in {} format, but {} is not; use --image, "
                            "--disk-size or \"twinsite clone\"",
                            model, is_qcow2 ? "qcow2" : "LUKS", name_of(disk)));
}

/// The first disk, or all disks of a clone. DOMAIN is made from MODEL.
Status attach_first_disks(Environment& env, const VmDesign& design, const AddVmRequest& add,
                          site::Xml model, site::Xml& domain) {
    const site::Topology& topology = design.storage.topology;
    const DesignedDisk& first = design.disks.front();
    const NamedDisk disk = TRY(find_disk(topology, first.name));
    const bool is_new =
        !design.is_copy && (first.image || first.volume != DesignedDisk::Volume::existing);
    if (!is_new && !add.vm.config.empty()) {
        return {};
    }
    const auto originals = site::guest_disks(add.saved ? add.saved->topology : topology, model);
    // An existing volume is taken for a copy of the model's, as after "restore --to".
    const bool is_restored = !is_new && !add.like.empty() && !originals.empty() &&
                             !holds_image_files(disk.lun) &&
                             !holds_image_files(originals.front().lun);
    if (!design.is_copy && !is_restored) {
        if (!originals.empty() &&
            domain::source_of(*site::disk_called(model, originals.front().device)).encrypted) {
            env.reporter.warning(
                fmt::format("warning: unlike the model's disk, {} is not encrypted", first.name));
        }
        site::attach_disk(domain, *disk.lun, *disk.volume, disk.file);
        return {};
    }
    for (std::size_t i = 0; i < (design.is_copy ? originals.size() : 1); ++i) {
        const NamedDisk to = TRY(find_disk(topology, design.disks.at(i).name));
        const site::DomainDisk& from = originals[i];
        site::Xml copy = TRY(site::copied_disk(*site::disk_called(model, from.device),
                                               *(from.lun == nullptr ? to.lun : from.lun), *to.lun,
                                               *to.volume, to.file));
        TRY(design.is_copy ? Status() : check_contents(env, to, copy, add.like));
        for (const site::Xml& part : site::disk_called(model, from.device)->children) {
            if (add.saved && (part.name == "serial" || part.name == "wwn")) {
                copy.add(part); // the guest may find its disks by them
            }
        }
        site::Xml* kept = site::disk_called(domain, from.device);
        (kept == nullptr ? domain.ensure("devices").add({}) : *kept) = std::move(copy);
    }
    return {};
}

Status design_vm_domain(Environment& env, VmDesign& design, const AddVmRequest& add) {
    const site::Topology& topology = design.storage.topology;
    const std::string& name = add.vm.name;
    const DomainFile file = TRY(original_domain(env, topology, add));
    site::Xml domain = file.domain;
    const NamedDisk first = TRY(find_disk(topology, design.disks.front().name));
    if (add.saved) {
        site::renew_genid(domain, system_random);
    }
    if (!add.like.empty() || (add.saved && add.saved->entry.name != name)) {
        domain = site::domain_like(
            domain, {name, *first.lun, *first.volume, add.memory_mib, add.cpus}, system_random);
    }
    TRY(attach_first_disks(env, design, add, file.domain, domain));
    if (domain.ensure("name").text.empty()) {
        domain.ensure("name").text = name;
    }
    TRY(design_vm_hardware(design, add, domain));
    TRY(add.adjust_domain ? add.adjust_domain(domain) : Status());
    site::complete_identity(domain, system_random);
    site::apply_windows_settings(domain, system_random);
    TRY(add_virtual_ports(env, topology, domain).map([](const auto&) {}));
    TRY(design_vm_firmware(env, design, add, domain));
    site::add_target_logins(domain, topology);
    site::apply_failover_settings(domain);
    if (add.saved && !add.saved->seed_image.empty()) {
        design.files[site::seed_image_path(name)] = add.saved->seed_image;
        site::attach_seed_image(domain, name, add.saved->entry.name);
    } else if (!add.cloud_init.empty() || site::has_seed_image(domain, add.like)) {
        design.files[site::seed_image_path(name)] =
            TRY(make_seed_image(env, add.cloud_init, name, domain.ensure("uuid").text));
        site::attach_seed_image(domain, name, add.like);
    }
    design.files[design.guest.vm.config] = file.text_of(domain);
    design.guest.domain = std::move(domain);
    return {};
}

/// The settings of SAVED, as far as TOPOLOGY has what they refer to, with the disks of DESIGNED.
site::Vm with_saved_settings(const site::Topology& topology, const site::Vm& designed,
                             site::Vm saved) {
    const auto is_gone = [&](const std::string& host) { return topology.node(host) == nullptr; };
    if (is_gone(saved.host) || saved.name != designed.name || saved.home != designed.home) {
        saved.host = designed.host;
    }
    std::erase_if(saved.allowed_hosts, is_gone);
    std::erase_if(saved.after, [&](const std::string& vm) { return !find_vm(topology, vm); });
    saved.name = designed.name;
    saved.home = designed.home;
    saved.luns = designed.luns;
    saved.volumes = designed.volumes;
    saved.config = designed.config;
    return saved;
}

Result<site::Vm> topology_entry_for(const VmDesign& design, const AddVmRequest& add) {
    const site::Topology& topology = design.storage.topology;
    site::VmWish entry{add.vm.name,
                       add.site.empty() ? add.vm.luns : std::vector{design.disks.front().name},
                       design.guest.vm.config};
    for (const DesignedDisk& disk : std::span(design.disks).subspan(1)) {
        entry.luns.front() = design.disks.front().name; // no longer the LUN's only volume
        entry.luns.push_back(disk.name);
    }
    for (const std::string& name : std::exchange(entry.luns, {})) {
        if (const std::string listed = topology_entry_of(topology, name);
            std::ranges::count(entry.luns, listed) == 0) {
            entry.luns.push_back(listed);
        }
    }
    site::Vm vm = TRY(site::new_vm(topology, entry, design.guest.domain));
    if (add.saved) {
        return with_saved_settings(topology, vm, add.saved->entry);
    }
    if (add.vm.config.empty() || add.max_cpus > 0) {
        vm.cpus = std::min(vm.cpus, site::domain_size(design.guest.domain).cpus);
    }
    if (const auto model = find_vm(topology, add.like)) {
        vm.shutdown_timeout = (*model)->shutdown_timeout;
        vm.start_timeout = (*model)->start_timeout;
        vm.stop_timeout = (*model)->stop_timeout;
        vm.restart_on_failure = (*model)->restart_on_failure;
        vm.restart_on_shutdown = (*model)->restart_on_shutdown;
        if (vm.home == (*model)->home) {
            vm.allowed_hosts = (*model)->allowed_hosts;
        }
    }
    return vm;
}

} // namespace

Result<std::string> lun_for_new_volumes(const site::Topology& topology, const std::string& home,
                                        const std::string& preferred) {
    if (std::ranges::count(topology.sites, home) == 0) {
        return fail(ErrorKind::invalid_config, no_such("site", home, topology.sites));
    }
    std::string best;
    for (const site::Lun& lun : topology.luns) {
        if (lun.home == home && lun.has_named_volumes() && site::may_change_volumes(lun) &&
            (best.empty() || lun.name == preferred)) {
            best = lun.name;
        }
    }
    if (best.empty()) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format(
                "site {} has no LUN that can take another named volume; create a disk "
                "with \"twinsite volume add\" or \"twinsite lun add\", and use --lun or --add-disk",
                home));
    }
    return best;
}

Result<std::string> lun_for_new_disks(const site::Topology& topology, const std::string& home,
                                      const std::string& preferred) {
    return holds_image_files(topology.lun(preferred))
               ? preferred
               : lun_for_new_volumes(topology, home, preferred);
}

std::string add_named_disk(site::Xml& domain, const site::Xml& live, const site::Topology& topology,
                           const NamedDisk& disk) {
    std::string device = site::add_disk(domain, live, topology, *disk.lun, *disk.volume);
    site::set_disk_source(*site::disk_called(domain, device), *disk.lun, *disk.volume, disk.file);
    return device;
}

std::string additional_disk_name(const site::Topology& topology, const std::string& lun,
                                 const std::string& vm, int number) {
    return driver_of(topology, lun).disk_name(lun, fmt::format("{}-{}", vm, number));
}

Result<std::int64_t> parse_disk_mib(const std::string& text) {
    const std::size_t unit = text.find_first_not_of("0123456789");
    const std::uint64_t bytes =
        unit == std::string::npos
            ? 0
            : parse_data_size(text.substr(0, unit), text.substr(unit)).value_or(0);
    if (bytes == 0) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("\"{}\" is not a positive whole number with a unit, such as 512M or 40G",
                        printable(text)));
    }
    return static_cast<std::int64_t>((bytes - 1) >> 20) + 1;
}

Result<VmDesign> design_vm(Environment& env, const site::Topology& topology,
                           const AddVmRequest& add) {
    if (add.site.empty() && add.vm.luns.empty()) {
        return fail(
            ErrorKind::invalid_config,
            "specify --site to create a volume for the VM, or --lun to use an existing one");
    }
    if (find_vm(topology, add.vm.name)) {
        return fail(ErrorKind::conflict, fmt::format("VM {} already exists", add.vm.name));
    }
    VmDesign design;
    design.is_copy = add.copy_disks != nullptr;
    design.guest.vm.config = env.path(fmt::format("/etc/twinsite/vm/{}.xml", add.vm.name));
    TRY(design_vm_disks(env, design, topology, add));
    for (const std::string& file : add.cdroms) {
        design.isos.push_back(TRY(inspect_iso(env, file)));
        use_in_place(design.isos.back(), topology, add.vm.luns);
    }
    TRY(design_vm_domain(env, design, add));
    design.guest.vm = TRY(topology_entry_for(design, add));
    return design;
}

Status check_designed_vm(Environment& env, const VmDesign& design) {
    const site::Topology& topology = design.storage.topology;
    VmDomains domains = read_vm_domains(topology);
    if (!domains.unreadable.empty()) {
        return fail(refusal_for(domains.unreadable.front()));
    }
    domains.readable.push_back(design.guest);
    auto findings = site::check_domains(topology, domains.readable);
    std::erase_if(findings,
                  [&](const site::Finding& each) { return each.where != design.guest.vm.config; });
    site::sort_findings(findings);
    if (!findings.empty() && findings.front().severity == site::Severity::error) {
        return fail(refusal_for(findings.front()));
    }
    for (const site::DomainDisk& disk : site::domain_disks(topology, design.guest.domain)) {
        const DesignedDisk& first = design.disks.front();
        if (first.image && disk.place == first.name && disk.bytes > 0 &&
            (disk.offset > 0 || disk.bytes < first.image->bytes)) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("the image is written to the start of {}, but the domain XML "
                                    "uses a different part of it; remove <slices>",
                                    first.name));
        }
    }
    report_advice(env, findings);
    report_advice(env, site::check_lun_subnets(topology));
    return {};
}

} // namespace twinsite::operations
