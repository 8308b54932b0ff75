#include "agents/mirror/pool_space.hpp"

#include <twinsite/base/snapshot_conventions.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/process/background.hpp>

#include <algorithm>

namespace twinsite::mirror {

namespace {

constexpr std::chrono::minutes snapshot_removal_timeout{30};

bool has_internal_snapshots() {
    std::error_code absent;
    return std::ranges::any_of(
        std::filesystem::directory_iterator("/dev/mapper", absent), [](const auto& entry) {
            return entry.path().native().find(snapshot_conventions::internal_volume_mark) !=
                   std::string::npos;
        });
}

} // namespace

void make_pool_space(const std::string& disk, const block::PoolFill& fill,
                     const std::filesystem::path& run_directory, process::CommandRunner& runner,
                     Clock& clock) {
    if (std::max(fill.data_percent, fill.metadata_percent) <
            snapshot_conventions::pool_limit_percent ||
        !has_internal_snapshots()) {
        return;
    }
    const Status begun =
        process::LockedBackground(run_directory / "thin-pools.space", clock).begin([&] {
            const auto said =
                runner.run_ok({{"twinsite", "release-pool-space", "--", disk}, {}, {}},
                              Deadline::after(clock, snapshot_removal_timeout));
            if (!said) {
                log::warning("cannot free space in the thin pool of {}: {}", disk,
                             said.error().message);
            } else if (!said->empty()) {
                log::notice("to free space in the thin pool of {}: {}", disk,
                            join(split(*said, "\n"), ", "));
            }
        });
    if (!begun && begun.error().kind != ErrorKind::conflict) {
        log::warning("{}", begun.error().message);
    }
}

} // namespace twinsite::mirror
