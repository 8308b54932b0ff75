#include "lib/operations/provision/vm_design.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// The LUN that is named after the site, otherwise its first one that can take another volume.
Result<std::string> lun_for_new_volumes(const site::Topology& topology, const std::string& home) {
    if (std::ranges::count(topology.sites, home) == 0) {
        return fail(ErrorKind::invalid_config, no_such("site", home, topology.sites));
    }
    std::string best;
    for (const site::Lun& lun : topology.luns) {
        if (lun.home == home && lun.has_named_volumes() && site::may_change_volumes(lun) &&
            (best.empty() || lun.name == home)) {
            best = lun.name;
        }
    }
    if (best.empty()) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("site {} has no LUN that can take another named volume; create a disk "
                        "with \"twinsite volume add\" or \"twinsite lun add\", and use --lun",
                        home));
    }
    return best;
}

Result<Edit> adding_vm_volume(const site::Topology& topology, const std::string& name,
                              std::int64_t size_mib) {
    if (name.find('/') == std::string::npos) {
        return fail(ErrorKind::invalid_config, "--disk-size requires --site or --lun LUN/VOLUME");
    }
    if (size_mib == 0) {
        return fail(ErrorKind::invalid_config, "a new volume requires --disk-size or --image");
    }
    return adding_volume(topology, {name, size_mib}).map_error([&](const Error& error) {
        return error.in(
            fmt::format("create {} with \"twinsite volume add\" and use --lun", printable(name)));
    });
}

Status design_vm_volume(Environment& env, VmDesign& design, const site::Topology& topology,
                        const AddVmRequest& add) {
    if (add.site.empty()) {
        design.disk = add.vm.luns.front();
    } else {
        design.disk = TRY(lun_for_new_volumes(topology, add.site)) + "/" + add.vm.name;
    }
    if (const auto disk = find_disk(topology, design.disk)) {
        TRY(check_not_grant_volume(*disk));
        design.disk = site::volume_name(*disk->lun, *disk->volume);
    }
    if (add.site.empty() && add.disk_mib == 0) {
        design.volume = VmDesign::Volume::existing;
    } else if (!find_disk(topology, design.disk)) {
        design.volume = VmDesign::Volume::to_create;
        const std::int64_t image_mib = design.image ? ((design.image->bytes - 1) >> 20) + 1 : 0;
        design.add_volume = TRY(
            adding_vm_volume(topology, design.disk, add.disk_mib > 0 ? add.disk_mib : image_mib));
    } else if (topology_committed(env)) {
        design.volume = VmDesign::Volume::from_interrupted_run;
    } else {
        return fail(ErrorKind::conflict,
                    fmt::format("volume {0} already exists and may hold data; to use it, specify "
                                "--lun {0} without --site and --disk-size (--image overwrites it)",
                                design.disk));
    }
    design.storage = TRY(edit_topology(env, design.add_volume));
    if (design.image && add.disk_mib > 0) {
        const NamedDisk disk = TRY(find_disk(design.storage.topology, design.disk));
        TRY(check_image_fits(*design.image, disk, add.disk_mib << 20));
    }
    return {};
}

Result<DomainFile> original_domain(Environment& env, const site::Topology& topology,
                                   const AddVmRequest& add) {
    if (!add.like.empty()) {
        return DomainFile::read(TRY(find_vm(topology, add.like))->config);
    }
    if (add.vm.config.empty()) {
        return generate_domain(env, topology, add);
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

Status design_vm_domain(Environment& env, VmDesign& design, const AddVmRequest& add) {
    const site::Topology& topology = design.storage.topology;
    const std::string& name = add.vm.name;
    const DomainFile file = TRY(original_domain(env, topology, add));
    site::Xml domain = file.domain;
    const bool new_contents = design.image || design.volume != VmDesign::Volume::existing;
    if (new_contents || add.vm.config.empty()) {
        const NamedDisk disk = TRY(find_disk(topology, design.disk));
        if (!add.like.empty()) {
            domain = site::domain_like(
                domain, {name, *disk.lun, *disk.volume, add.memory_mib, add.cpus}, system_random);
        }
        if (new_contents || add.like.empty()) { // a clone keeps the format of the original
            site::attach_volume(domain, *disk.lun, *disk.volume);
        }
    }
    if (domain.ensure("name").text.empty()) {
        domain.ensure("name").text = name;
    }
    site::complete_identity(domain, system_random);
    site::add_target_logins(domain, topology);
    site::apply_failover_settings(domain);
    if (!add.cloud_init.empty() || site::has_seed_image(domain, add.like)) {
        design.files[site::seed_image_path(name)] =
            TRY(make_seed_image(env, add.cloud_init, name, domain.ensure("uuid").text));
        site::attach_seed_image(domain, name, add.like);
    }
    design.files[design.guest.vm.config] = file.text_of(domain);
    design.guest.domain = std::move(domain);
    return {};
}

Result<site::Vm> topology_entry_for(const VmDesign& design, const AddVmRequest& add) {
    const site::Topology& topology = design.storage.topology;
    const site::VmWish entry{add.vm.name, add.site.empty() ? add.vm.luns : std::vector{design.disk},
                             design.guest.vm.config};
    site::Vm vm = TRY(site::new_vm(topology, entry, design.guest.domain));
    if (const auto model = find_vm(topology, add.like)) {
        vm.shutdown_timeout = (*model)->shutdown_timeout;
        vm.start_timeout = (*model)->start_timeout;
        vm.stop_timeout = (*model)->stop_timeout;
    }
    return vm;
}

} // namespace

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
    design.guest.vm.config = env.path(fmt::format("/etc/twinsite/vm/{}.xml", add.vm.name));
    if (!add.image.empty()) {
        design.image = TRY(inspect_image(env, add.image));
    }
    TRY(design_vm_volume(env, design, topology, add));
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
        if (design.image && disk.place == design.disk && disk.bytes > 0 &&
            (disk.offset > 0 || disk.bytes < design.image->bytes)) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("the image is written to the start of {}, but the domain XML "
                                    "uses a different part of it; remove <slices>",
                                    design.disk));
        }
    }
    report_advice(env, findings);
    report_advice(env, site::check_lun_subnets(topology));
    return {};
}

} // namespace twinsite::operations
