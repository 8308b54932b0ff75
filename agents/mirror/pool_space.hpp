// Snapshots that only speed up backups give way before a thin pool is full.
#pragma once

#include <twinsite/block/thin_pool.hpp>
#include <twinsite/process/command.hpp>

namespace twinsite::mirror {

/// Has the twinsite command, which took them, remove such snapshots from the pool below DISK. That
/// runs in the background, because LVM must not be killed when the monitor times out.
void make_pool_space(const std::string& disk, const block::PoolFill& fill,
                     const std::filesystem::path& run_directory, process::CommandRunner& runner,
                     Clock& clock);

} // namespace twinsite::mirror
