// DRBD 8.4's netlink interface, for what drbd-utils would do with one process for each volume.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/generation.hpp>
#include <twinsite/mirror/observation.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

struct KernelVolume {
    std::string resource{};
    int volume = 0;
    int minor = 0;
    bool primary = false;
    std::string disk{};                     ///< as it was named when it was attached
    std::optional<Generation> generation{}; ///< none without a disk

    /// Whether it has a disk that has been part of a mirror.
    [[nodiscard]] bool has_data() const;
    bool operator==(const KernelVolume&) const = default;
};

/// Those of all resources. Error not_installed: DRBD 8.4 is not loaded.
Result<std::vector<KernelVolume>> kernel_volumes(const Deadline& deadline);
/// MESSAGE is the payload of one status message. None for a resource without volumes. Pure.
std::optional<KernelVolume> parse_kernel_volume(std::string_view message);

/// SEEN without the volumes that are being added to a promoted mirror: they have no disk yet, but
/// are not promoted either, so nothing uses them. Pure.
Observation without_joining_volumes(Observation seen, const std::vector<KernelVolume>& volumes);

/// The values are the kernel's (linux/drbd_genl.h).
enum class KernelCommand : std::uint8_t { primary = 14, secondary = 15, resume_io = 24 };

/// Runs COMMAND on each of MINORS until one fails. Returns how many have succeeded; drbdsetup can
/// explain the failure of the next one. Error timeout: one of them may still take effect.
Result<std::size_t> run_in_kernel(KernelCommand command, const std::vector<int>& minors,
                                  const Deadline& deadline);

} // namespace twinsite::mirror
