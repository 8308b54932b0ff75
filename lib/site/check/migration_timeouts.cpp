#include "lib/site/check/migration_timeouts.hpp"

#include <twinsite/site/migration_timeout.hpp>

#include <fmt/format.h>

namespace twinsite::site {

std::vector<Finding> check_migration_timeouts(const Topology& topology) {
    std::vector<Finding> findings;
    const Migration& migration = topology.migration;
    for (const Vm& vm : topology.vms) {
        const std::int64_t timeout = migration_timeout_s(migration, vm);
        const std::int64_t needed = memory_copy_s(migration, vm);
        if (timeout >= needed || timeout == longest_migration_timeout_s) {
            continue;
        }
        const bool own = vm.migration_timeout > 0;
        std::string remedy = own ? R"(Raise or remove its "migration_timeout".)"
                                 : R"(Raise or remove "timeout" under "migration".)";
        if (migration.link_mbit == 0) {
            remedy += fmt::format(R"( If the link is faster than {} Mbit/s, set "link_mbit".)",
                                  assumed_link_mbit);
        }
        findings.push_back(
            {"migration-timeout-too-short", Severity::warning,
             own ? fmt::format("/vms/{}/migration_timeout", vm.name) : "/migration/timeout",
             fmt::format("a migration of {} is canceled after {} s, but copying its {} MiB of "
                         "memory once can take {} s",
                         vm.name, timeout, vm.memory_mib, needed),
             std::move(remedy)});
    }
    return findings;
}

} // namespace twinsite::site
