#include "lab/scenario/write_order.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <fstream>

namespace twinsite::lab {

namespace {
constexpr std::size_t sector_bytes = 512;
constexpr std::size_t first_instance_sector = 2;
constexpr std::size_t most_instances = 62;
} // namespace

std::vector<std::size_t> superseded_writers(const InstanceWrites& before,
                                            const InstanceWrites& after) {
    std::vector<std::size_t> writers;
    bool superseded = false;
    for (std::size_t instance = before.size(); instance-- > 0;) {
        if (superseded && after.at(instance) != before[instance]) {
            writers.push_back(instance);
        }
        superseded = superseded || before[instance] != 0;
    }
    return writers;
}

WriteOrderWatch::WriteOrderWatch(std::vector<std::filesystem::path> copies, std::streamoff offset)
    : copies_(std::move(copies))
    , offset_(offset)
    , latest_(most_instances)
    , thread_([this](const std::stop_token& stop) {
        while (!stop.stop_requested()) {
            sample();
            std::this_thread::sleep_for(std::chrono::milliseconds(5));
        }
    }) {}

WriteOrderWatch::Verdict WriteOrderWatch::finish() {
    thread_ = {};
    sample();
    verdict_.instances = most_instances - static_cast<std::size_t>(std::ranges::count(latest_, 0U));
    return verdict_;
}

/// A write counts when it reaches any copy, so a later resync is not mistaken for a new write.
void WriteOrderWatch::sample() {
    InstanceWrites now = latest_;
    std::array<char, (first_instance_sector + most_instances) * sector_bytes> bytes{};
    for (const std::filesystem::path& copy : copies_) {
        std::ifstream file(copy, std::ios::binary);
        if (!file.seekg(offset_).read(bytes.data(), bytes.size())) {
            verdict_.readable = false;
            return;
        }
        for (std::size_t instance = 0; instance < most_instances; ++instance) {
            std::uint32_t number = 0;
            std::memcpy(&number, &bytes.at((first_instance_sector + instance) * sector_bytes),
                        sizeof number);
            now[instance] = std::max(now[instance], number);
        }
    }
    verdict_.late_writes += superseded_writers(latest_, now).size();
    latest_ = std::move(now);
}

} // namespace twinsite::lab
