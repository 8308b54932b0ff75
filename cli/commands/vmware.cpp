#include "cli/commands/vmware.hpp"

#include <twinsite/operations/vm_import.hpp>

namespace twinsite::cli {

void add_vm_import_command(Command& vm) {
    Command& command = vm.command("import", "Convert a VMware VM and start it");
    auto& request = command.runs<operations::ImportVmRequest>();
    command.options = {
        {"NAME", &request.name, "Name of the new VM", true},
        {"SOURCE", &request.source, "OVA, OVF or VMX file of a VM that is shut down", true},
        {"--site", &request.site, "Create the VM's volumes in this site", false, "SITE"},
        {.names = "--lun",
         .target = &request.lun,
         .help = "Create them on this LUN instead",
         .type = "LUN",
         .excludes = {"--site"}},
        {"--network", &request.networks,
         "Network or bridge for a port group or a MAC address; may be repeated", false,
         "NAME=NETWORK"},
        {"--bridge", &request.bridge, "Host bridge for all other networks", false, "BRIDGE"},
        {"--mac", &request.macs,
         "MAC address for each network card in turn (default: the source's)", false, "MAC"},
        {.names = "--memory",
         .target = &request.memory_mib,
         .help = "Memory, such as 4G (default: the source's)",
         .type = "SIZE",
         .range = {{1, std::int64_t{1} << 40}},
         .size = true},
        {.names = "--cpus",
         .target = &request.cpus,
         .help = "Number of virtual CPUs (default: the source's)",
         .range = {{1, 65536}}},
        {"--cpu-model", &request.cpu_model, "CPU model (default: the best common one)", false,
         "MODEL"},
        {"--firmware",
         &request.firmware,
         "Default: the source's",
         false,
         "TYPE",
         {"bios", "uefi", "uefi-secure"}},
        {"--firmware-volume", &request.firmware_volume,
         "Volume for UEFI variables, or none (default: NAME-firmware)", false, "LUN/VOLUME"},
        {.names = "--boot-disk",
         .target = &request.boot_disk,
         .help = "Number of the disk to boot from, as the preview lists it",
         .range = {{1, 256}}},
        {"--root", &request.root, "Root file system of a multi-boot guest, such as /dev/sda2",
         false, "DEVICE"},
        {.names = "--no-convert",
         .target = &request.no_convert,
         .help = "Copy the disks unchanged, and use SATA and e1000 devices",
         .excludes = {"--root"}},
        {.names = "--work-dir",
         .target = &request.work_dir,
         .help = "Directory for temporary copies of the disks",
         .type = "DIR",
         .show_default = true,
         .incidental = true}};
}

void add_rvtools_options(Command& command, operations::RvtoolsInput& input) {
    command.options.push_back({.names = "--rvtools",
                               .target = &input.file,
                               .help = "Include the VMs of this RVTools export (XLSX or CSV)",
                               .type = "FILE",
                               .excludes = {"--live"}});
    const auto add_dependent = [&](Option option) {
        option.needs = {"--rvtools"};
        command.options.push_back(std::move(option));
    };
    add_dependent({"--rvtools-site", &input.options.sites,
                   "Site for matching VMs, hosts, clusters or data centers; may be repeated", false,
                   "PATTERN=SITE"});
    add_dependent({"--rvtools-powered-off", &input.options.powered_off,
                   "Also include powered-off and suspended VMs"});
    add_dependent({"--rvtools-encoding", &input.encoding,
                   "Encoding of the file (default: Unicode or Windows-1252)", false, "NAME"});
}

} // namespace twinsite::cli
