// How long a live migration may take. Pure.
#pragma once

#include <twinsite/site/topology.hpp>

#include <cstdint>

namespace twinsite::site {

inline constexpr std::int64_t shortest_migration_timeout_s = 10;
inline constexpr std::int64_t longest_migration_timeout_s = 604'800; // a week
/// Pacemaker's migration-limit: so many migrations share a host's link.
inline constexpr std::int64_t concurrent_migrations = 2;
/// For a topology without "link_mbit".
inline constexpr std::int64_t assumed_link_mbit = 1000;

/// Seconds to copy the memory of VM once, while other migrations share the link.
std::int64_t memory_copy_s(const Migration& migration, const Vm& vm);

/// The timeout of migrate_to: the VM's own, else the common one, else derived from its memory.
std::int64_t migration_timeout_s(const Migration& migration, const Vm& vm);

} // namespace twinsite::site
