// `deploy`, `sync`, `node`, `lun`, `volume` and `vm`.
#include "cli/commands/setup.hpp"
#include "cli/commands/vmware.hpp"

#include <twinsite/operations/exports.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/operations/vm_set.hpp>

namespace twinsite::cli {

namespace {

constexpr const char* disk_option_help =
    "NODE:DEVICE, one per site; by default disks are created in the nodes' pools";
constexpr std::pair<std::int64_t, std::int64_t> provisioned_mib{1, std::int64_t{1} << 40};

Option use_disk_option(std::vector<std::string>& disks) {
    return {.names = "--use-disk",
            .target = &disks,
            .help = "Allow this disk to be erased; may be repeated",
            .incidental = true};
}

Option size_option(const char* names, std::int64_t& mib, const char* help, bool required) {
    Option option{names, &mib, help, required, "SIZE", {}, provisioned_mib};
    option.size = true;
    return option;
}

Option disk_size_option(std::int64_t& mib) {
    return size_option("--size,--size-mib", mib, "Size, such as 40G", true);
}

Option excluding(std::vector<std::string> others, Option option) {
    option.excludes = std::move(others);
    return option;
}

template <typename Request>
void add_remove_command(Command& parent, const char* help) {
    Command& remove = parent.command("remove", help);
    auto& request = remove.runs<Request>();
    remove.object = {parent.name, &request.name};
    remove.options = {{"NAME", &request.name, "Name in the topology", true},
                      {"--confirm", &request.confirm, "Repeat the name to confirm", true}};
    remove.options.push_back({"--delete-data", &request.delete_data,
                              parent.name == "vm" ? "Delete its own disks, snapshots and files, too"
                                                  : "Delete its logical volumes, too"});
}

void add_grow_command(Command& parent, const char* help) {
    Command& grow = parent.command("grow", help);
    auto& request = grow.runs<operations::GrowRequest>();
    grow.options = {{"NAME", &request.name, "LUN or LUN/VOLUME", true},
                    disk_size_option(request.size_mib)};
}

void add_node_commands(Command& node) {
    Command& add = node.command("add", "Add hosts to the cluster");
    add.options = {{"NODE", &add.runs<operations::AddNodesRequest>().nodes,
                    "NAME like=NODE addr=ADDRESS... outlet=PDU:OUTLET... [bmc=ADDRESS] "
                    "[memory_mib=N] [cpus=N] [remote=true], for each",
                    true}};

    Command& replace = node.command("replace", "Replace a node with a newly installed host");
    auto& replaced = replace.runs<operations::ReplaceNodeRequest>();
    replace.options = {{"NAME", &replaced.name, "The node's name", true},
                       use_disk_option(replaced.use_disks)};

    Command& remove =
        node.command("remove", "Drain nodes and remove them from the cluster permanently");
    auto& removed = remove.runs<operations::RemoveNodesRequest>();
    remove.options = {{"NAME", &removed.names, "Names of the nodes", true},
                      {"--confirm", &removed.confirm, "Repeat the names to confirm", true}};
    remove.options.back().commas = true;
}

void add_lun_commands(Command& lun) {
    Command& add = lun.command("add", "Add a LUN, configured like the existing ones");
    auto& request = add.runs<operations::AddLunRequest>();
    add.object = {"lun", &request.lun.name};
    add.options = {
        {"NAME", &request.lun.name, "Name of the LUN", true},
        {"--home", &request.lun.home, "Home site, where the LUN is normally promoted", true},
        disk_size_option(request.lun.size_mib),
        {"--ip", &request.lun.ip, "IP address of the iSCSI target or NFS server"},
        {"--datastore", &request.lun.datastore,
         "Create a file system for image files, served by NFS"},
        {"--second-ip", &request.lun.second_ip, "IP address on a second storage network"},
        excluding({"--ip", "--second-ip"},
                  {"--portals", &request.portals,
                   "Fixed addresses for multipath; repeat it for a second fabric", false,
                   "NODE=ADDRESS,..."}),
        {"--disk", &request.lun.disks, disk_option_help},
        use_disk_option(request.use_disks)};
    add_grow_command(lun, "Grow a LUN online");
    add_remove_command<operations::RemoveLunRequest>(
        lun, "Remove a LUN that no VM uses; its data is kept");
}

void add_export_commands(Command& volume) {
    Command& grant = volume.command("export", "Give an external initiator access to a volume");
    auto& request = grant.runs<operations::ExportVolumeRequest>({.restarts = true});
    grant.options = {
        {"NAME", &request.name, "LUN/VOLUME", true},
        {"--initiator", &request.initiator, "The client's iSCSI name", true, "IQN"},
        {.names = "--client",
         .target = &request.client,
         .help = "Print the settings for linux (default), esxi or windows",
         .type = "SYSTEM",
         .choices = {"linux", "esxi", "windows"},
         .incidental = true},
        {"--chap-user", &request.chap_user, "CHAP user name (default: the initiator name)"},
        {"--chap-secret-file", &request.chap_secret_file,
         "File with the CHAP password (default: generate one)"},
        {"--vm", &request.vm, "Keep this VM, the client, apart from others that share the volume"},
        {"--reservations", &request.reservations,
         "Preserve SCSI-3 persistent reservations across a failover"}};

    Command& revoke = volume.command("unexport", "Revoke an external initiator's access");
    auto& revoked = revoke.runs<operations::UnexportVolumeRequest>();
    revoke.options = {{"NAME", &revoked.name, "LUN/VOLUME", true},
                      {"--initiator", &revoked.initiator, "The client's iSCSI name", true, "IQN"}};
}

void add_volume_commands(Command& volume) {
    Command& add = volume.command("add", "Add a disk to a LUN");
    auto& request = add.runs<operations::AddVolumeRequest>();
    add.object = {"volume", &request.name};
    add.options = {{"NAME", &request.name, "LUN/VOLUME", true},
                   disk_size_option(request.size_mib),
                   {"--disk", &request.disks, disk_option_help},
                   {"--name-first", &request.name_first,
                    "Name for the existing disk of a LUN that has no named volumes"},
                   use_disk_option(request.use_disks)};
    add_grow_command(volume, "Grow a volume online");
    add_export_commands(volume);
    add_remove_command<operations::RemoveVolumeRequest>(
        volume, "Remove a disk that no VM uses; its data is kept");
}

Option cpu_count_option(const char* name, std::int64_t& count, const char* help) {
    return {.names = name, .target = &count, .help = help, .range = {{1, 65536}}};
}

void add_hotplug_limits(Command& command, std::int64_t& memory_mib, std::int64_t& cpus) {
    command.options.push_back(size_option("--max-memory", memory_mib,
                                          "Allow memory to be hot-plugged up to this size", false));
    command.options.push_back(
        cpu_count_option("--max-cpus", cpus, "Allow CPUs to be hot-plugged up to this number"));
}

void add_new_hardware_options(Command& add, operations::AddVmRequest& request) {
    add.options.insert(
        add.options.end(),
        {{"--cdrom", &request.cdroms, "ISO image to install from; repeat it for a driver CD", false,
          "FILE"},
         {"--add-disk", &request.add_disks, "Create a further disk; may be repeated", false,
          "SIZE"},
         {"--disk-bus",
          &request.disk_bus,
          "Default: according to --osinfo",
          false,
          "BUS",
          {"virtio", "sata", "scsi"}},
         {"--firmware",
          &request.firmware,
          "Default: according to --osinfo",
          false,
          "TYPE",
          {"bios", "uefi", "uefi-secure"}},
         {"--tpm", &request.tpm, "Add a TPM 2.0; requires UEFI"},
         {"--firmware-volume", &request.firmware_volume,
          "Volume for UEFI variables and TPM state, or none. Default: NAME-firmware", false,
          "LUN/VOLUME"},
         {"--xen-type",
          &request.xen_type,
          "Type of a Xen guest (default: hvm if all hosts support it, else pv)",
          false,
          "TYPE",
          {"hvm", "pvh", "pv"}},
         {"--mac", &request.macs, "MAC address of the next NIC; may be repeated", false, "MAC"}});
    add_hotplug_limits(add, request.max_memory_mib, request.max_cpus);
}

void add_vm_set_command(Command& vm) {
    Command& set = vm.command("set", "Change a VM's memory, CPUs, disks, NICs or CDs");
    auto& request = set.runs<operations::SetVmRequest>();
    set.options = {
        {"NAME", &request.name, "Name of the VM", true},
        size_option("--memory", request.size.memory_mib, "Memory, such as 4G", false),
        cpu_count_option("--cpus", request.size.cpus, "Number of virtual CPUs"),
        {"--add-disk", &request.add_disks,
         "Attach a new volume of a size such as 40G, or an existing LUN/VOLUME", false, "DISK"},
        {"--remove-disk", &request.remove_disks,
         "Detach a disk, such as vdb or LUN/VOLUME; its data is kept", false, "DISK"},
        {"--network", &request.networks,
         "Connect the NIC to this network; MAC=NETWORK selects the NIC", false, "NETWORK"},
        {"--add-nic", &request.add_nics,
         "Add a NIC: NETWORK or BRIDGE, and [,mac=MAC][,model=MODEL]", false, "NIC"},
        {"--set-nic", &request.set_nics, "Connect a NIC to another bridge", false, "MAC=BRIDGE"},
        {"--remove-nic", &request.remove_nics, "Remove a NIC", false, "MAC"},
        {"--cdrom", &request.cdroms, "Insert an ISO image; DRIVE=FILE selects the drive", false,
         "FILE"},
        {"--eject", &request.eject, "Eject the CD from a drive such as sda, or from \"all\"", false,
         "DRIVE"},
        {"--disk-rate", &request.disk_rates,
         "Limit each disk, or DISK=SIZE, per second; 0: no limit", false, "SIZE"},
        {"--disk-iops", &request.disk_iops, "The same for operations per second", false, "N"},
        {"--nic-rate", &request.nic_rates,
         "Limit each NIC, or MAC=SIZE, per second and direction; 0: no limit", false, "SIZE"},
        {.names = "--overcommit",
         .target = &request.overcommit,
         .help = "Proceed even if the VMs would no longer fit after a failure",
         .incidental = true}};
    add_hotplug_limits(set, request.size.max_memory_mib, request.size.max_cpus);
}

void add_vm_commands(Command& vm) {
    Command& add = vm.command("add", "Create a VM and start it");
    auto& request = add.runs<operations::AddVmRequest>();
    add.object = {"vm", &request.vm.name};
    const std::vector<std::string> given_xml{"--config", "--like"};
    add.options = {
        {"NAME", &request.vm.name, "Name of the new VM", true},
        {"--site", &request.site, "Create a volume for the VM in this site", false, "SITE"},
        excluding({"--site"},
                  {"--lun", &request.vm.luns, "LUN or LUN/VOLUME to use instead; may be repeated"}),
        size_option("--disk-size", request.disk_mib,
                    "Size of the new volume, such as 40G (default: that of the image)", false),
        {"--image", &request.image, "Disk image to import, in any format that qemu-img reads"},
        {"--config", &request.vm.config, "Use this domain XML instead of generating one"},
        excluding({"--config"}, {"--like", &request.like, "Derive the domain XML from this VM's"}),
        excluding({"--config"}, size_option("--memory,--memory-mib", request.memory_mib,
                                            "Memory, such as 4G", false)),
        {.names = "--cpus",
         .target = &request.cpus,
         .help = "Number of virtual CPUs (default: 1, or as with --like)",
         .range = {{1, 65536}},
         .excludes = {"--config"}},
        excluding(given_xml, {"--network", &request.networks,
                              "Network to connect to; may be repeated", false, "NETWORK"}),
        excluding(given_xml, {"--bridge", &request.bridges,
                              "Host bridge to connect to; may be repeated", false, "BRIDGE"}),
        excluding(given_xml,
                  {"--osinfo", &request.osinfo,
                   "Guest OS from \"virt-install --osinfo list\" (default: " + request.osinfo + ")",
                   false, "ID"}),
        excluding(given_xml, {"--cpu-model", &request.cpu_model,
                              "CPU model (default: the best common one)", false, "MODEL"})};
    add_first_boot_options(add, request.cloud_init, request.no_start);
    add_new_hardware_options(add, request);
    add_vm_set_command(vm);

    add_vm_import_command(vm);

    Command& fix = vm.command("fix", "Add the settings that failover needs to a domain XML");
    auto& fixed = fix.runs<operations::FixVmRequest>();
    fix.options = {{"NAME", &fixed.names, "The VMs to correct"},
                   excluding({"NAME"}, {"--all", &fixed.all, "Correct every VM"}),
                   {"--vm-config-dir", &fixed.vm_config_dir,
                    "Correct the files NAME.xml in this directory, without contacting any node"}};
    add_remove_command<operations::RemoveVmRequest>(vm,
                                                    "Shut down and remove a VM; its data is kept");
}

} // namespace

void add_first_boot_options(Command& command, operations::CloudInitFiles& cloud, bool& no_start) {
    command.options.insert(
        command.options.end(),
        {{"--ssh-key", &cloud.ssh_keys, "Public key for cloud-init; may be repeated", false,
          "FILE"},
         {"--user-data", &cloud.user_data, "User data for cloud-init", false, "FILE"},
         {"--network-config", &cloud.network_config, "Network configuration for cloud-init", false,
          "FILE"},
         {"--no-start", &no_start, "Leave the VM stopped, for example as a template"}});
}

void add_provision_commands(Command& root) {
    add_init_command(root);
    Command& deploy = root.command("deploy", "Set up and start the cluster on all nodes over ssh");
    auto& request = deploy.runs<operations::DeployRequest>();
    deploy.options = {
        use_disk_option(request.use_disks),
        {"--test-fencing", &request.test_fencing,
         "Afterwards, drain each node except this one, and reset it with each device"},
        {"--test-only", &request.test_only,
         "Test only this node, or only its pdu, bmc or watchdog; may be repeated", false,
         "NODE[:KIND]"}};

    Command& witness = root.command("witness", "Add a witness for automatic site failover")
                           .command("add", "Give a running keep-home cluster a witness");
    auto& addition = witness.runs<operations::AddWitnessRequest>({.restarts = true});
    witness.options = {{"HOST", &addition.host,
                        "Debian host at a third site; omit it if the topology names an etcd"},
                       {.names = "--software-watchdog",
                        .target = &addition.software_watchdog,
                        .help = "Accept nodes without a hardware watchdog",
                        .incidental = true}};

    Command& sync =
        root.command("sync", "Copy this node's configuration to all others and reload it");
    sync.options = {{"--force", &sync.runs<operations::SyncRequest>().force,
                     "Also replace files with changes that this node lacks"}};
    sync.options.back().incidental = true;

    add_certificate_commands(root);
    add_node_commands(root.command("node", "List, add, replace or remove nodes"));
    add_lun_commands(
        root.command("lun", "List, add, grow or remove LUNs, with their disks and targets"));
    add_volume_commands(
        root.command("volume", "List, add, grow, export or remove the volumes of a LUN"));
    add_vm_commands(root.command("vm", "List, create, change, start, stop or migrate VMs"));
}

} // namespace twinsite::cli
