// What the running guests use, and their addresses.
#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/load.hpp>

namespace twinsite::operations {

/// The kinds of metrics from which a disk's latency follows.
inline constexpr const char* disk_requests = "disk-requests";
inline constexpr const char* disk_wait_ms = "disk-wait";

/// Those two from the output of `virsh domstats --raw`. Flushes count as requests.
site::Reading read_disk_waits(std::string_view text);

/// Of this node's guests.
Result<site::Reading> read_guest_counters(Environment& env, const site::Topology& topology);
/// Text for site::read_addresses(), from the host's ARP table and the guest's agent.
std::string guest_addresses(Environment& env, const std::string& domain, const Deadline& deadline);

/// The addresses of this node's guests and their load during at least a second, as a history.
Result<std::string> local_guest_load(Environment& env);
/// Asks the hosts for it, and completes LISTING, the result of vm_listing().
Status add_guest_load(Environment& env, Json& listing);

/// The addresses of DOMAIN in HISTORY.
std::vector<std::string> addresses_in(const site::History& history, const std::string& domain);

} // namespace twinsite::operations
