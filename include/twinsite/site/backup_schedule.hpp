// When and where scheduled backups run, and the cluster's record of the last good ones. Pure.
#pragma once

#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

namespace twinsite::site {

/// The Unix time of each VM's last good backup, manual or scheduled.
std::map<std::string, std::int64_t> last_backups(const Xml& cib);
/// The <crm_config> that, merged into the CIB, records TIME for VM.
Xml backup_record(const std::string& vm, std::int64_t time);
/// All that the CIB records about backups, by name.
Values backup_facts(const Xml& cib);
/// An empty VALUE removes the fact.
void set_backup_fact(Xml& cib, const std::string& name, const std::string& value);
/// The fact that holds the error of VM's last scheduled backup. "": that of the destination.
std::string backup_failure_fact(const std::string& vm);
/// The fact that holds the error of the last off-site copy.
inline constexpr const char* offsite_failure_fact = "offsite-failure";
/// The Unix time of VM's newest backup that has been copied off-site.
std::string offsite_fact(const std::string& vm);
/// The Unix times of VM's last test restore that passed, and of the last one with any result.
std::string proven_restore_fact(const std::string& vm);
std::string restore_attempt_fact(const std::string& vm);
/// The error of its last test restore.
std::string restore_failure_fact(const std::string& vm);
/// 0 if FACTS have no such time.
std::int64_t time_in(const Values& facts, const std::string& name);
/// For a new VM, which must not inherit what was recorded for a namesake.
void forget_backups(Xml& cib, const std::string& vm);
/// backup-failed and volume-not-backed-up.
std::vector<Finding> check_backup_schedule(const Topology& topology, const Xml& cib);
/// The failures and delays of test restores and off-site copies.
std::vector<Finding> check_backup_safeguards(const Topology& topology, const Xml& cib,
                                             std::int64_t now);
/// False while another partition may be changing its own CIB: the side with more changes wins.
bool may_record_backup(const Topology& topology, const ClusterState& state);

bool is_scheduled(const Topology& topology, const Vm& vm);
bool is_test_scheduled(const Topology& topology, const Vm& vm);
bool is_copied_offsite(const Topology& topology, const Vm& vm);
/// The VM whose test restore is most overdue, among those with a backup; "" if none is due. One
/// that has failed is tried again after the next backup.
std::string next_restore_test(const Topology& topology, const Values& facts, std::int64_t now);
/// In seconds. An older backup is overdue.
std::int64_t backup_age_limit(const Topology& topology);
/// The latest scheduled time that is not after NOW. UTC_OFFSET: of the local time zone, in seconds.
std::int64_t last_due_time(const BackupSchedule& schedule, std::int64_t now,
                           std::int64_t utc_offset);
/// The node that runs the schedule; "" if none can.
std::string backup_node(const Topology& topology, const ClusterState& state);

} // namespace twinsite::site
