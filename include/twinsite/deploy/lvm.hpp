// The logical volumes of one node, and whether they have the space that a step needs. Pure.
#pragma once

#include <twinsite/base/result.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::deploy {

/// Marks a volume that twinsite has created and not yet initialized. It holds nobody's data.
inline constexpr const char* new_volume_tag = "twinsite.new";

struct LogicalVolume {
    std::string path{};        ///< "/dev/vg0/red"
    std::string mapper_path{}; ///< "/dev/mapper/vg0-red"
    std::string full_name{};   ///< "vg0/red"
    std::string name{};
    std::string group{};
    std::string pool{};   ///< full name of its thin pool; empty unless the volume is thin
    std::string origin{}; ///< of a snapshot, by name
    std::map<std::string, std::string> tags{};
    std::int64_t bytes = 0;
    std::int64_t group_free_bytes = 0;
    std::int64_t extent_bytes = 1;
    std::int64_t chunk_bytes = 0; ///< of a thin pool or a thick snapshot
    double data_percent = -1;     ///< negative: not reported
    double metadata_percent = -1;
    bool invalid = false;  ///< a snapshot that has overflowed
    bool zeroing = false;  ///< thin: chunks are zeroed when they are allocated
    bool discards = false; ///< thin: a discard deallocates
    bool read_only = false;

    [[nodiscard]] bool thin() const { return !pool.empty(); }
    /// Whatever has never been written reads as zeros, and continues to do so.
    [[nodiscard]] bool starts_zeroed() const { return thin() && zeroing; }
    /// The whole size, unless LVM reports less.
    [[nodiscard]] std::int64_t allocated_bytes() const;
};

class Lvm {
public:
    static std::vector<std::string> list_command();
    /// LISTING is the output of list_command().
    explicit Lvm(std::string_view listing);
    Lvm() = default;

    [[nodiscard]] const std::vector<LogicalVolume>& volumes() const { return volumes_; }
    /// One that is about to be created.
    void add(LogicalVolume volume) { volumes_.push_back(std::move(volume)); }
    /// By path or full name; null if there is none.
    [[nodiscard]] const LogicalVolume* find(std::string_view name) const;
    /// The snapshots of DISK that have a fixed amount of space, including invalid ones.
    [[nodiscard]] std::vector<LogicalVolume> thick_snapshots_of(std::string_view disk) const;
    /// The largest unit in which a write to DISK consumes space; 0 if it consumes none.
    [[nodiscard]] std::int64_t chunk_bytes(std::string_view disk) const;
    /// The most that writing BYTES to the thin VOLUME allocates.
    [[nodiscard]] std::int64_t pool_demand(const LogicalVolume& volume, std::int64_t bytes) const;

    /// Error conflict: POOL, "vg0" or "vg0/thin", cannot provide all of SIZES, in bytes.
    [[nodiscard]] Status check_allocation(const std::string& pool,
                                          const std::vector<std::int64_t>& sizes) const;
    /// Error conflict: writing BYTES to DISK could fill its thin pool or overflow a snapshot.
    /// PRESERVED: by a snapshot's path, how many of those bytes it has saved already.
    [[nodiscard]] Status
    check_writes(std::string_view disk, std::int64_t bytes,
                 const std::map<std::string, std::int64_t>& preserved = {}) const;

private:
    std::vector<LogicalVolume> volumes_;
};

} // namespace twinsite::deploy
