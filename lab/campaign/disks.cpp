#include "lab/campaign/disks.hpp"

#include <fmt/format.h>

#include <array>
#include <fstream>
#include <optional>

namespace twinsite::lab {

namespace {

/// lab/twinsite_lab/layout.py: a guest's slice; lab/guest/counter.S: the counter's sector in it.
constexpr std::streamoff slice = std::streamoff{1024} * 1024;
constexpr std::streamoff sector = 512;

std::optional<std::uint64_t> counter_on(const std::filesystem::path& disk, unsigned slot) {
    std::ifstream file(disk, std::ios::binary);
    file.seekg(slice * (std::streamoff{slot} + 1) + sector);
    std::array<char, 4> bytes{};
    if (!file.read(bytes.data(), bytes.size())) {
        return std::nullopt;
    }
    std::uint64_t number = 0;
    for (std::size_t index = bytes.size(); index > 0; --index) {
        number = number << 8U | static_cast<unsigned char>(bytes.at(index - 1));
    }
    return number;
}

} // namespace

std::vector<std::string> missing_on_disks(Stage& stage) {
    std::vector<std::string> missing;
    for (const auto& [name, guest] : stage.plan().guests) {
        const std::uint64_t acknowledged = stage.latest(name).number;
        for (const std::string& node : stage.plan().luns.at(guest.lun).replicas) {
            const auto disk =
                LabControl::state_folder() / "disks" / fmt::format("{}-{}.img", node, guest.disk);
            const auto found = counter_on(disk, guest.slot);
            if (!found || *found < acknowledged) {
                missing.push_back(fmt::format("{} has acknowledged write {}, the copy on {} has {}",
                                              name, acknowledged, node,
                                              found ? std::to_string(*found) : "none"));
            }
        }
    }
    return missing;
}

} // namespace twinsite::lab
