// The format of a firmware volume (docs/dev/decisions/0114).
#pragma once

#include <twinsite/base/result.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace twinsite::firmware {

/// Each is stored by itself, because a migration delivers them at different times.
enum class Part : std::size_t { variables, tpm };

/// Each part has two slots.
inline constexpr std::size_t slot_bytes = std::size_t{1} << 20U;
inline constexpr std::size_t largest_part = slot_bytes - 8192;
inline constexpr std::size_t io_alignment = 4096;
/// Of a new volume: four slots, and room for DRBD's metadata.
inline constexpr std::int64_t volume_mib = 8;

/// Offsets and sizes are multiples of io_alignment.
class Volume {
public:
    Volume() = default;
    Volume(const Volume&) = delete;
    Volume& operator=(const Volume&) = delete;
    virtual ~Volume() = default;

    virtual Result<std::string> read(std::size_t offset, std::size_t bytes) = 0;
    virtual Status write(std::size_t offset, std::string_view data) = 0;
    virtual Status flush() = 0;
};

class MemoryVolume : public Volume {
public:
    Result<std::string> read(std::size_t offset, std::size_t bytes) override;
    Status write(std::size_t offset, std::string_view data) override;
    Status flush() override { return {}; }

    std::string image = std::string(4 * slot_bytes, '\0');
};

/// The newest intact copy; "" if the part was initialized but libvirt has yet to create it.
/// Error protocol: no copy is intact, or one has a newer format. Error conflict: another host keeps
/// writing it. Others are those of VOLUME.
Result<std::string> load(Volume& volume, Part part);

/// Returns once both copies are durable. If it is interrupted, load() finds the old or the new one.
Status store(Volume& volume, Part part, std::string_view content);

} // namespace twinsite::firmware
