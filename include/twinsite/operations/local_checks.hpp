// What `check` can see only on the host where it runs: the files and settings of its engines.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <filesystem>
#include <string>
#include <vector>

namespace twinsite::operations {

/// check_corosync_file() for the file below ROOT; and corosync-key-missing. NODE must be this host;
/// nothing is said where it is no node of the topology.
std::vector<site::Finding> check_corosync_here(const site::Topology& topology,
                                               const std::string& node,
                                               const std::filesystem::path& root = "/");

/// site::check_sbd() for NODE, which must be this one. Nothing is said where the file cannot be
/// read. ROOT is "/" except in tests.
std::vector<site::Finding> check_sbd_here(const site::Topology& topology, const std::string& node,
                                          const std::filesystem::path& root = "/");

/// SBD_WATCHDOG_TIMEOUT of this host in seconds; nothing when sbd is not configured.
Result<std::optional<std::int64_t>> sbd_timeout_here(const Environment& env);

/// fencing-secret-missing. NODE must be this host; nothing is said where it is no node of the
/// topology, or where this user may not read passwords.
std::vector<site::Finding> check_fencing_secrets_here(const site::Topology& topology,
                                                      const std::string& node);

/// How long the kernel waits for an iSCSI target that is away: from the sessions there are, and
/// from iscsid.conf for those that are still to come.
site::InitiatorTimeouts initiator_timeouts(const std::filesystem::path& root = "/");

/// drbd-policy-mismatch for the LUNs that have a copy on this node. A LUN whose
/// mirror is down has no options in force; one that cannot be asked is a finding.
std::vector<site::Finding> check_mirrors_here(Environment& env, const site::Topology& topology);

/// lvm-scans-guest-disks. Nothing is reported where LVM is not installed.
std::vector<site::Finding> check_lvm_here(Environment& env, const site::Topology& topology);

} // namespace twinsite::operations
