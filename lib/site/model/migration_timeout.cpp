#include <twinsite/site/migration_timeout.hpp>

#include <algorithm>
#include <cmath>

namespace twinsite::site {

std::int64_t memory_copy_s(const Migration& migration, const Vm& vm) {
    constexpr double mib_per_mbit = 1e6 / 8 / 1024 / 1024;
    const std::int64_t link = migration.link_mbit > 0 ? migration.link_mbit : assumed_link_mbit;
    double mib_per_s = static_cast<double>(link) * mib_per_mbit / concurrent_migrations;
    if (migration.speed_mib > 0) {
        mib_per_s = std::min(mib_per_s, static_cast<double>(migration.speed_mib));
    }
    return std::llround(std::ceil(static_cast<double>(vm.memory_mib) / mib_per_s));
}

std::int64_t migration_timeout_s(const Migration& migration, const Vm& vm) {
    if (vm.migration_timeout > 0) {
        return vm.migration_timeout;
    }
    if (migration.timeout > 0) {
        return migration.timeout;
    }
    // Pages that the guest changes are copied again. A generous limit costs little, because a
    // migration yields to recovery.
    constexpr std::int64_t passes = 3;
    constexpr std::int64_t at_least_s = 1800;
    return std::clamp(passes * memory_copy_s(migration, vm), at_least_s,
                      longest_migration_timeout_s);
}

} // namespace twinsite::site
