#include "cli/commands.hpp"
#include "cli/disks/guests.hpp"
#include "cli/edited_topology.hpp"
#include "cli/names.hpp"
#include "cli/removal.hpp"
#include "cli/vm/commands.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/check.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <random>

namespace twinsite::cli {

namespace {

Result<std::string> xml_like(const site::Topology& topology, const AddVmOptions& add) {
    const auto model = std::find_if(topology.vms.begin(), topology.vms.end(),
                                    [&](const site::Vm& vm) { return vm.name == add.like; });
    if (model == topology.vms.end()) {
        return fail(ErrorKind::invalid_config,
                    add.like.empty() ? "give its domain XML with --config, or a VM that it is like "
                                       "with --like"
                                     : fmt::format("there is no VM {}", printable(add.like)));
    }
    const std::string text = TRY(read_file(model->config));
    const site::Xml domain = TRY(cluster::parse_xml(text));
    const NamedDisk disk = TRY(find_disk(topology, add.wish.luns.front()));
    std::random_device random;
    return site::to_text(site::domain_like(domain,
                                           {.name = add.wish.name,
                                            .lun = *disk.lun,
                                            .volume = *disk.volume,
                                            .memory_mib = add.memory_mib,
                                            .cpus = add.cpus},
                                           [&] { return random(); }));
}

struct NewVm {
    site::Vm vm;
    std::string xml;
};

Result<NewVm> vm_from(const site::Topology& topology, const AddVmOptions& add) {
    std::string text =
        TRY(add.wish.config.empty() ? xml_like(topology, add) : read_file(add.wish.config));
    const site::Xml domain = TRY(cluster::parse_xml(text));
    if (domain.name != "domain") {
        return fail(ErrorKind::invalid_config, add.wish.config + " is not a domain XML of libvirt");
    }
    site::Vm vm = TRY(site::new_vm(topology, add.wish, domain));
    if (const auto model = std::ranges::find(topology.vms, add.like, &site::Vm::name);
        model != topology.vms.end()) {
        vm.shutdown_timeout = model->shutdown_timeout;
        vm.start_timeout = model->start_timeout;
        vm.stop_timeout = model->stop_timeout;
    }
    for (const site::Finding& finding : site::check_domain(topology, vm, domain)) {
        if (finding.severity == site::Severity::error) {
            return fail(ErrorKind::invalid_config, finding.problem);
        }
    }
    return NewVm{std::move(vm), std::move(text)};
}

/// Onto the disk, through its target: from any host, wherever the LUN is.
Status copy_image(const site::Topology& topology, const AddVmOptions& add) {
    const NamedDisk disk = TRY(find_unused(topology, add.wish.luns.front()));
    const std::string to = disk.lun->converged()
                               ? disk.volume->device
                               : fmt::format("iscsi://{}/{}/{}", disk.lun->address.ip,
                                             disk.lun->target.iqn, disk.volume->number);
    process::SystemCommandRunner runner;
    const SystemClock clock;
    fmt::print("copy {} to {}\n", add.image, to);
    std::fflush(stdout);
    // -n: the disk is there. One that is too small is refused before anything is written.
    return runner
        .run_ok({.argv = {"qemu-img", "convert", "-n", "-O", "raw", "--", add.image, to},
                 .input = {},
                 .environment = {}},
                Deadline::after(clock, std::chrono::hours(24)))
        .map([](const std::string&) {});
}

/// Its domain XML where every host looks for it; a preview leaves it where nobody does.
Status put_xml(site::Vm& vm, const std::string& xml, bool for_good) {
    if (!for_good) {
        vm.config = TRY(put_preview(vm.name + ".xml", xml));
        return {};
    }
    vm.config = fmt::format("/etc/twinsite/vm/{}.xml", vm.name);
    TRY(make_state_folder(std::filesystem::path(vm.config).parent_path()));
    return replace_file(vm.config, xml, 0600);
}

} // namespace

Exit run_vm_add(const Options& options, const AddVmOptions& add) {
    if (is_unfinished(options)) {
        return finish_addition(options);
    }
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    auto added = vm_from(*loaded.topology, add);
    if (!added) {
        return report(options, added.error(), Exit::usage);
    }
    site::Vm& vm = added->vm;
    const auto with_vm = [&] { return setting("vms", vm.name, config::to_text(vm)); };
    // The first time for its name: it becomes a file's.
    const auto ready =
        edit_topology(options.topology, with_vm()).and_then([&](const EditedTopology&) -> Status {
            if (add.yes && !add.image.empty()) {
                TRY(copy_image(*loaded.topology, add));
            }
            return put_xml(vm, added->xml, add.yes);
        });
    return ready ? add_and_deploy(options, with_vm(), add.yes)
                 : report(options, ready.error(), Exit::findings);
}

Exit run_vm_remove(const Options& options, const RemoveOptions& remove) {
    if (is_unfinished(options)) {
        return run_sync(options, true);
    }
    if (remove.again != remove.name) {
        return report(options,
                      {ErrorKind::invalid_config,
                       fmt::format("--confirm says {}, not {}", remove.again, remove.name)},
                      Exit::usage);
    }
    const auto loaded = load(options);
    return loaded.topology ? take_away(options, *loaded.topology,
                                       {.section = "vms", .names = {remove.name}}, remove.yes)
                           : loaded.exit;
}

} // namespace twinsite::cli
