#include "lib/deploy/running_mirrors.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>

namespace twinsite::deploy {

std::optional<DiskReport> attached_disk(const std::vector<mirror::KernelVolume>& volumes,
                                        const std::string& device) {
    const auto volume = std::ranges::find(volumes, device, &mirror::KernelVolume::disk);
    struct stat file {};
    if (volume == volumes.end() || !volume->has_data() || ::stat(device.c_str(), &file) != 0) {
        return std::nullopt;
    }
    // The name may have passed to another device since.
    const std::filesystem::path block =
        fmt::format("/sys/dev/block/{}:{}", major(file.st_rdev), minor(file.st_rdev));
    std::error_code absent;
    const auto sectors = parse_integer(trim(read_file(block / "size").value_or("")), 1, INT64_MAX);
    if (!sectors || !exists(block / "holders" / fmt::format("drbd{}", volume->minor), absent)) {
        return std::nullopt;
    }
    DiskReport report{.device = device};
    report.size_mib = *sectors / 2048;
    report.holds = {"drbd"};
    return report;
}

std::optional<MirrorReport> running_mirror(const std::vector<mirror::KernelVolume>& volumes,
                                           const std::string& name) {
    MirrorReport report{.name = name};
    for (const mirror::KernelVolume& volume : volumes) {
        if (volume.resource != name) {
            continue;
        }
        if (!volume.generation) {
            return std::nullopt;
        }
        report.copy = volume.has_data() ? Copy::data : report.copy;
        if (volume.primary) {
            report.promoted = Promoted::yes;
        } else {
            report.unpromoted.push_back(volume.volume);
        }
    }
    if (report.promoted == Promoted::no) {
        report.unpromoted.clear();
    } else if (!report.unpromoted.empty()) {
        report.promoted = Promoted::partly;
    }
    return report.copy == Copy::data ? std::optional(report) : std::nullopt;
}

} // namespace twinsite::deploy
