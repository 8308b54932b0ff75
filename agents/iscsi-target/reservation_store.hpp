// Replicated storage for LIO's reservation files: a small file system in the grant volume. Before
// it, one block lists the LUNs that have a file, so that a lost file is not taken for a new LUN's.
#pragma once

#include <twinsite/block/mapping.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/target/specification.hpp>

#include <filesystem>
#include <set>
#include <string>

namespace twinsite::iscsi_target {

class ReservationStore {
public:
    /// LIO must be loaded.
    ReservationStore(std::string_view iqn, process::CommandRunner& runner, const TimeLimit& limit);

    /// Mounts the store in DEVICE, directs LIO's files there, and fills in the registrations of
    /// WANTED's LUNs. What is damaged is an error and stays untouched, unless RESET is set.
    Status open(const std::string& device, target::Specification& wanted, bool reset) const;
    /// After the target is gone. Succeeds if nothing is open. Starts no I/O on the mirror.
    Status close() const;
    /// For a target that starts without persistent reservations, which outdates the saved ones.
    static Status abandon(const std::string& device);

    [[nodiscard]] bool mounted() const;
    /// Also after an interrupted open() or close().
    [[nodiscard]] Result<bool> is_open() const;
    /// Whether LIO can save LUN's reservations here. Does not wait for the mirror.
    [[nodiscard]] bool saves(const target::Lun& lun) const;

private:
    using LunNumbers = std::set<std::uint64_t>;

    /// Empty, or the device between the file system and the volume.
    [[nodiscard]] Result<block::Mappings> mappings() const;
    Status release_volume(const block::Mapping& mapping, const Deadline& deadline) const;
    Status mount(const std::string& device, bool format) const;
    /// Returns the LUNs that have a file.
    Result<LunNumbers> mount_or_format(const std::string& device, bool reset) const;
    Status load(const target::Specification& wanted, target::Lun& lun, bool reset) const;
    /// Relative to LIO's directory.
    [[nodiscard]] std::filesystem::path file_of(const target::Lun& lun) const;
    [[nodiscard]] std::filesystem::path link_of(const target::Lun& lun) const;

    std::filesystem::path directory_; ///< where LIO opens its files
    std::filesystem::path mount_point_;
    std::string mapping_;
    process::CommandRunner& runner_;
    TimeLimit limit_;
};

} // namespace twinsite::iscsi_target
