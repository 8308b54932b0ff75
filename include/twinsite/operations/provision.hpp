// Operations that set up a cluster, and add or remove its nodes, LUNs, volumes and VMs.
#pragma once

#include <twinsite/deploy/first_topology.hpp>
#include <twinsite/operations/plan.hpp>
#include <twinsite/site/addition.hpp>

namespace twinsite::operations {

struct InitRequest : deploy::InitRequest {
    std::string witness{}; ///< a host for etcd
    bool thick = false;    ///< use the volume groups without thin pools
    bool no_ssh_trust = false;
    // Accepted weaknesses of hosts that have only their watchdog for fencing.
    bool software_watchdog = false;
    bool single_link = false;

    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const InitRequest& request);
Result<Locks> locks(Environment& env, const InitRequest& request);

struct DeployRequest {
    std::vector<std::string> use_disks{}; ///< NODE:DEVICE of disks that may be erased
    bool test_fencing = false;
    std::vector<std::string> test_only{}; ///< NODE or NODE:KIND; implies TEST_FENCING
};
Result<Plan> plan(Environment& env, const DeployRequest& request);

/// Changes a running cluster from "keep-home" to "arbitrated".
struct AddWitnessRequest {
    std::string host{}; ///< for etcd; "": the topology already has the policy and the witness
    bool software_watchdog = false;
};
Result<Plan> plan(Environment& env, const AddWitnessRequest& request);

struct SyncRequest {
    bool force = false; ///< also replace files with changes that this node lacks
};
Result<Plan> plan(Environment& env, const SyncRequest& request);
Result<Locks> locks(Environment& env, const SyncRequest& request);
/// Synchronizes the reachable nodes inside a step. Fails afterwards if any other remains.
Status sync_files(Environment& env);
/// The same for the topology file alone, without reloading anything.
Status distribute_topology(Environment& env);
/// Error conflict: a reachable node has a change to the topology file that this node lacks.
/// Checks nothing unless this host is a node and uses the default file.
Status check_configuration_current(Environment& env, const site::Topology& topology);

struct RenewCertificatesRequest {
    bool scheduled = false; ///< only those that are due, on this node and the remote nodes
};
Result<Plan> plan(Environment& env, const RenewCertificatesRequest& request);
Result<Locks> locks(Environment& env, const RenewCertificatesRequest& request);

struct AddNodesRequest {
    std::vector<std::string> nodes; ///< as site::new_nodes() takes them
};
Result<Plan> plan(Environment& env, const AddNodesRequest& request);

struct ReplaceNodeRequest {
    std::string name;
    std::vector<std::string> use_disks{};
};
Result<Plan> plan(Environment& env, const ReplaceNodeRequest& request);

struct RemoveNodesRequest {
    std::vector<std::string> names;
    std::vector<std::string> confirm; ///< the same names
};
Result<Plan> plan(Environment& env, const RemoveNodesRequest& request);

struct AddLunRequest {
    site::LunWish lun;
    std::vector<std::string> use_disks{};
    std::vector<std::string> portals{}; ///< NODE=ADDRESS,NODE=ADDRESS for each fabric
};
Result<Plan> plan(Environment& env, const AddLunRequest& request);

struct AddVolumeRequest {
    std::string name; ///< LUN/VOLUME
    std::int64_t size_mib = 0;
    std::vector<std::string> disks{};
    std::string name_first{};
    std::vector<std::string> use_disks{};
};
/// If the volume exists with that size, plans whatever is still missing.
Result<Plan> plan(Environment& env, const AddVolumeRequest& request);

struct GrowRequest {
    std::string name; ///< LUN or LUN/VOLUME
    std::int64_t size_mib = 0;
};
Result<Plan> plan(Environment& env, const GrowRequest& request);

struct RemoveRequest {
    std::string name;
    std::string confirm; ///< the same name
    bool delete_data = false;
};
struct RemoveLunRequest : RemoveRequest {};
struct RemoveVolumeRequest : RemoveRequest {};
struct RemoveVmRequest : RemoveRequest {};
Result<Plan> plan(Environment& env, const RemoveLunRequest& request);
Result<Plan> plan(Environment& env, const RemoveVolumeRequest& request);
Result<Plan> plan(Environment& env, const RemoveVmRequest& request);
Result<Locks> locks(Environment& env, const RemoveVmRequest& request);

/// Paths on this host.
struct CloudInitFiles {
    std::vector<std::string> ssh_keys;
    std::string user_data;
    std::string network_config;

    [[nodiscard]] bool empty() const {
        return ssh_keys.empty() && user_data.empty() && network_config.empty();
    }
};

/// A further new volume of a new VM.
struct AdditionalDisk {
    std::string image{};
    std::int64_t size_mib = 0; ///< 0: the size of the image
};

/// A VM as a backup has it.
struct SavedVm {
    site::Topology topology{}; ///< of that time
    site::Vm entry{};
    std::string domain{};
    /// Where each disk goes, and its size in MiB if it is to be created; otherwise 0.
    std::vector<std::pair<std::string, std::int64_t>> disks{};
    std::string seed_image{};
    std::string uefi_variables{};
    std::string tpm{};
};

struct AddVmRequest {
    site::VmWish vm;    ///< its config is the file to copy, if one is given
    std::string like{}; ///< a VM whose domain XML is the model
    std::int64_t memory_mib = 0;
    std::int64_t cpus = 0;
    std::string image{};       ///< imported into its first disk
    std::string site{};        ///< create its volume on a LUN of this site
    std::int64_t disk_mib = 0; ///< of the new volume; 0: the size of the image
    CloudInitFiles cloud_init{};
    // For virt-install, which is used if there is neither a file nor a model.
    std::vector<std::string> bridges{};
    std::string osinfo = "linux2020";
    std::string cpu_model{};
    // For a domain XML of any origin.
    std::vector<AdditionalDisk> more_disks{};
    std::vector<std::string> add_disks{}; ///< the same without images, as sizes such as "40G"
    std::vector<std::string> macs{};      ///< in the order of the NICs; "" generates one
    std::string firmware{};               ///< bios, uefi or uefi-secure
    std::string disk_bus{};               ///< virtio, sata or scsi
    std::vector<std::string> cdroms{};    ///< ISO images on this host; the first is the installer
    std::int64_t max_memory_mib = 0;
    std::int64_t max_cpus = 0;
    std::function<Status(site::Xml&)> adjust_domain{}; ///< called after the above are applied
    bool tpm = false;
    std::string firmware_volume{}; ///< LUN/VOLUME for UEFI variables and TPM state, or "none"
    std::function<Result<std::string>()> uefi_variables{}; ///< those that a clone starts with
    std::string xen_type{};                                ///< hvm, pvh or pv
    bool no_start = false;
    /// Of a clone: writes the disks of LIKE to those with the given names, in the same order.
    std::function<Status(const std::vector<std::string>&)> copy_disks{};
    /// Instead of a file or a model; COPY_DISKS writes its disks.
    std::shared_ptr<const SavedVm> saved{};
    std::vector<std::string> networks{}; ///< for virt-install; their NICs precede those of BRIDGES
};
Result<Plan> plan(Environment& env, const AddVmRequest& request);
Result<Locks> locks(Environment& env, const AddVmRequest& request);

struct FixVmRequest {
    std::vector<std::string> names;
    bool all = false;
    std::string vm_config_dir{}; ///< change the copies in this directory, without a cluster

    [[nodiscard]] bool resumable() const { return vm_config_dir.empty(); }
};
Result<Plan> plan(Environment& env, const FixVmRequest& request);
Result<Locks> locks(Environment& env, const FixVmRequest& request);

} // namespace twinsite::operations
