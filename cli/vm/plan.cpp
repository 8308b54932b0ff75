#include "cli/vm/plan.hpp"

#include "cli/disks/guests.hpp"
#include "cli/vm/hosts.hpp"
#include "cli/vm/seed.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::cli {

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
    const std::size_t slash = name.find('/');
    if (slash == std::string::npos) {
        return fail(ErrorKind::invalid_config, "--disk-size requires --site or --lun LUN/VOLUME");
    }
    if (size_mib == 0) {
        return fail(ErrorKind::invalid_config, "a new volume requires --disk-size or --image");
    }
    site::VolumeWish volume;
    volume.lun = name.substr(0, slash);
    volume.name = name.substr(slash + 1);
    volume.size_mib = size_mib;
    const auto lun = site::with_volume(topology, volume);
    if (!lun) {
        return fail(lun.error().in(
            fmt::format("create {} with \"twinsite volume add\" and use --lun", printable(name))));
    }
    return Edit([volume, json = config::to_text(lun->volumes.back())](const std::string& text) {
        return config::set_member(
            text, std::array<std::string_view, 4>{"luns", volume.lun, "volumes", volume.name},
            json);
    });
}

Status plan_vm_volume(VmPlan& plan, const Options& options, const site::Topology& topology,
                      const AddVmOptions& add) {
    if (add.site.empty()) {
        plan.disk = add.wish.luns.front();
    } else {
        plan.disk = TRY(lun_for_new_volumes(topology, add.site)) + "/" + add.wish.name;
    }
    Edit edit = [](const std::string& text) { return text; };
    if (add.site.empty() && add.disk_mib == 0) {
        plan.volume = VmPlan::Volume::existing;
    } else if (!find_disk(topology, plan.disk)) {
        plan.volume = VmPlan::Volume::to_create;
        const std::int64_t image_mib = plan.image ? ((plan.image->bytes - 1) >> 20) + 1 : 0;
        edit =
            TRY(adding_vm_volume(topology, plan.disk, add.disk_mib > 0 ? add.disk_mib : image_mib));
    } else if (is_unfinished(options)) {
        plan.volume = VmPlan::Volume::from_interrupted_run;
    } else {
        return fail(ErrorKind::conflict,
                    fmt::format("volume {0} already exists and may hold data; to use it, specify "
                                "--lun {0} without --site and --disk-size (--image overwrites it)",
                                plan.disk));
    }
    plan.storage = TRY(edit_topology(options.topology, edit));
    if (plan.image && add.disk_mib > 0) {
        const NamedDisk disk = TRY(find_disk(plan.storage.topology, plan.disk));
        TRY(check_image_fits(*plan.image, disk, add.disk_mib << 20));
    }
    return {};
}

Result<DomainFile> original_domain(const site::Topology& topology, const AddVmOptions& add) {
    if (!add.like.empty()) {
        return DomainFile::read(TRY(find_vm(topology, add.like))->config);
    }
    if (add.wish.config.empty()) {
        return generate_domain(topology, add);
    }
    const std::string text = TRY(read_input(add.wish.config));
    auto file = DomainFile::parse(text, add.wish.config);
    // With installation media, virt-install prints the installer's domain and then the final one.
    const std::size_t last = text.rfind("\n<domain ");
    if (!file && last != std::string::npos && DomainFile::parse(text.substr(0, last), "")) {
        return DomainFile::parse(text.substr(last + 1), add.wish.config);
    }
    return file;
}

Status plan_vm_domain(VmPlan& plan, const AddVmOptions& add) {
    const site::Topology& topology = plan.storage.topology;
    const std::string& name = add.wish.name;
    const DomainFile file = TRY(original_domain(topology, add));
    site::Xml domain = file.domain;
    const bool new_contents = plan.image || plan.volume != VmPlan::Volume::existing;
    if (new_contents || add.wish.config.empty()) {
        const NamedDisk disk = TRY(find_disk(topology, plan.disk));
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
        plan.seed = TRY(make_seed_image(add.cloud_init, name, domain.ensure("uuid").text));
        site::attach_seed_image(domain, name, add.like);
    }
    plan.xml = file.text_of(domain);
    plan.guest.domain = std::move(domain);
    return {};
}

Result<site::Vm> topology_entry_for(const VmPlan& plan, const AddVmOptions& add) {
    const site::Topology& topology = plan.storage.topology;
    const site::VmWish entry{add.wish.name,
                             add.site.empty() ? add.wish.luns : std::vector{plan.disk},
                             fmt::format("/etc/twinsite/vm/{}.xml", add.wish.name)};
    site::Vm vm = TRY(site::new_vm(topology, entry, plan.guest.domain));
    if (const auto model = find_vm(topology, add.like)) {
        vm.shutdown_timeout = (*model)->shutdown_timeout;
        vm.start_timeout = (*model)->start_timeout;
        vm.stop_timeout = (*model)->stop_timeout;
    }
    return vm;
}

} // namespace

Edit VmPlan::with_vm(const std::string& config) const {
    site::Vm vm = guest.vm;
    vm.config = config;
    return [text = setting("vms", vm.name, config::to_text(vm))(storage.text)](const std::string&) {
        return text;
    };
}

Result<VmPlan> plan_vm(const Options& options, const site::Topology& topology,
                       const AddVmOptions& add) {
    if (add.site.empty() && add.wish.luns.empty()) {
        return fail(
            ErrorKind::invalid_config,
            "specify --site to create a volume for the VM, or --lun to use an existing one");
    }
    if (find_vm(topology, add.wish.name)) {
        return fail(ErrorKind::conflict, fmt::format("VM {} already exists", add.wish.name));
    }
    VmPlan plan;
    if (!add.image.empty()) {
        plan.image = TRY(inspect_image(add.image));
    }
    TRY(plan_vm_volume(plan, options, topology, add));
    TRY(plan_vm_domain(plan, add));
    plan.guest.vm = TRY(topology_entry_for(plan, add));
    return plan;
}

Status check_planned_vm(const VmPlan& plan) {
    const site::Topology& topology = plan.storage.topology;
    VmDomains domains = read_vm_domains(topology);
    if (!domains.unreadable.empty()) {
        return fail(refusal_for(domains.unreadable.front()));
    }
    domains.readable.push_back(plan.guest);
    auto findings = site::check_domains(topology, domains.readable);
    std::erase_if(findings,
                  [&](const site::Finding& each) { return each.where != plan.guest.vm.config; });
    site::sort_findings(findings);
    if (!findings.empty() && findings.front().severity == site::Severity::error) {
        return fail(refusal_for(findings.front()));
    }
    for (const site::DomainDisk& disk : site::domain_disks(topology, plan.guest.domain)) {
        if (plan.image && disk.place == plan.disk && disk.bytes > 0 &&
            (disk.offset > 0 || disk.bytes < plan.image->bytes)) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("the image is written to the start of {}, but the domain XML "
                                    "uses a different part of it; remove <slices>",
                                    plan.disk));
        }
    }
    print_advice(findings);
    print_advice(site::check_lun_subnets(topology));
    return {};
}

} // namespace twinsite::cli
