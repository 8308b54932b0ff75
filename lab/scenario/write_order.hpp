// Judges by the blocks of a guest's disk whether an old instance wrote after a newer one.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <thread>
#include <vector>

namespace twinsite::lab {

/// The latest write of each instance in the order of their boots, 0 for none. Each instance has a
/// sector that no other overwrites (INSTANCES in lab/guest/counter.S).
using InstanceWrites = std::vector<std::uint32_t>;

/// The instances that wrote between two samples although BEFORE shows a write of a newer one.
std::vector<std::size_t> superseded_writers(const InstanceWrites& before,
                                            const InstanceWrites& after);

/// Samples the image files of all copies every 5 ms.
class WriteOrderWatch {
public:
    /// OFFSET is that of the guest's disk within each copy.
    WriteOrderWatch(std::vector<std::filesystem::path> copies, std::streamoff offset);

    struct Verdict {
        std::size_t instances = 0;   ///< that have written
        std::size_t late_writes = 0; ///< of a superseded instance
        bool readable = true;
    };
    /// Stops sampling.
    Verdict finish();

private:
    void sample();

    std::vector<std::filesystem::path> copies_;
    std::streamoff offset_;
    InstanceWrites latest_;
    Verdict verdict_;
    std::jthread thread_;
};

} // namespace twinsite::lab
