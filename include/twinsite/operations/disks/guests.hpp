// Guests and volumes, as the disk operations see them through sessions.
#pragma once

#include <twinsite/deploy/session.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/names.hpp>
#include <twinsite/site/cib_values.hpp>

#include <string>

namespace twinsite::operations {

using deploy::Session;

/// The file of this program.
std::string own_program();

/// Never null. Error invalid_config, naming the nearest.
Result<const site::Vm*> find_vm(const site::Topology& topology, const std::string& name);
/// From its file on this node. It has a <name>.
Result<site::Xml> read_domain(const site::Vm& vm);
/// The guest of that DOMAIN as it runs on HOST.
Result<site::Xml> live_domain(Session& host, const site::Xml& domain);
/// Whether it has the STATE "running" or "paused" there; with "" whether it has a process.
Result<bool> guest_is(Session& host, const site::Xml& domain, const std::string& state);
/// `virsh VERB` for it.
Session::Words virsh(const char* verb, const site::Xml& domain, Session::Words more = {});
/// Error conflict: it runs on other disks than DOMAIN's, so those do not have its data.
Status check_runs_as_configured(Session& host, const site::Topology& topology,
                                const site::Xml& domain);

/// Where VM runs; "" when it is known to be stopped. Error conflict: that is changing, or unknown.
Result<std::string> host_of(const site::ClusterState& state, const std::string& vm);

/// The mark of VM becomes VALUES (marks.hpp); none removes it. THROUGH: a session with any node.
Status set_mark(Session& through, const std::string& vm, const site::Values& values);
/// Error conflict: VM has a mark.
Status check_unmarked(const site::Xml& cib, const std::string& vm);

/// The volume NAME, to be overwritten. Errors: those of prove_unused(env, ).
Result<NamedDisk> find_unused(Environment& env, const site::Topology& topology,
                              const std::string& name);
/// Error conflict: nowhere.
Result<std::string> promoted_on(const site::ClusterState& state, const site::Lun& lun);
/// In bytes, as guests see it. NODE has a copy, promoted or not.
Result<std::int64_t> size_of(Session& node, const site::Volume& volume);
/// Error conflict: DISK has ROOM bytes, fewer than NEEDED.
Status check_fits(const NamedDisk& disk, std::int64_t room, std::int64_t needed);

void report_bytes(Environment& env, const std::string& node, const std::string& what,
                  std::int64_t done, std::int64_t total);
/// Waits until BYTES since BEGAN amount to at most MIB per second; 0: no limit.
void limit_rate(Clock& clock, TimePoint began, std::int64_t bytes, std::int64_t mib);

/// "12 MiB", rounded up.
std::string in_mib(std::int64_t bytes);

} // namespace twinsite::operations
