// Operations on volume grants, and grants for the operations that read or write a volume.
#pragma once

#include <twinsite/grant/client.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/plan.hpp>

#include <memory>
#include <string>
#include <vector>

namespace twinsite::operations {

/// The owner of the grants for image imports. No domain name contains a slash.
inline constexpr const char* import_owner = "twinsite/import";

// On a LUN without grants, these three do nothing and the initiator name is "".

/// A new initiator name that may write VOLUME. OWNER, a domain name, keeps its other volumes.
/// Fails while another owner is logged in to VOLUME. It needs no release.
Result<std::string> grant_writer(Environment& env, const site::Lun& lun, const site::Volume& volume,
                                 const std::string& owner);
/// The initiator name that may read all volumes of LUN.
Result<std::string> grant_reader(const Environment& env, const site::Lun& lun);
/// Locks every VM instance out of VOLUME. The target must be running.
Status revoke_grants(Environment& env, const site::Lun& lun, const site::Volume& volume);

/// Error conflict if applying TOPOLOGY would lock a running VM out of its disks.
Status check_ready_for_grants(Environment& env, const site::Topology& topology, const Live& live);

// The following read the CIB and need no topology. LUN is a LUN name, or the resource ID or IQN of
// a target.

struct TargetGrants {
    std::string resource{};
    std::string iqn{};
    Result<grant::Reply> reply{};
};

/// Of every target that issues grants if LUN is "".
Result<std::vector<TargetGrants>> list_grants(Environment& env, const std::string& lun);

/// Replaces a damaged record, and registers the instances that Pacemaker is running.
struct RecoverGrantsRequest {
    std::string lun{};
    bool overwrite = false;
    std::shared_ptr<grant::Client> client{}; ///< null: the network
};
Result<Locks> locks(Environment& env, const RecoverGrantsRequest& request);
Result<Plan> plan(Environment& env, const RecoverGrantsRequest& request);

/// Adds grants to XML for "virsh create" or "virsh attach-device". Works without Pacemaker.
struct AcquireGrantsRequest {
    std::string file{};
    std::string to{};
    std::string domain{};               ///< FILE is a further <disk> of this running domain
    std::vector<std::string> targets{}; ///< as in grant_targets; none: those of the topology
    std::string key_file = grant::default_key_file;
    std::shared_ptr<grant::Client> client{}; ///< null: the network

    [[nodiscard]] static bool resumable() { return false; }
};
Result<Locks> locks(Environment& env, const AcquireGrantsRequest& request);
Result<Plan> plan(Environment& env, const AcquireGrantsRequest& request);

} // namespace twinsite::operations
