// Where a guest wrote last, when that is not the disk that its file names.
#pragma once

#include <twinsite/hypervisor/disk_drift.hpp>

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::vm {

/// One disk whose newest data a start from the file would leave out.
struct NewestDataOf {
    std::string target;
    std::string runs_on;
    std::string file_says;
    std::string node; ///< where the guest ran; "" when the cluster did not say

    friend bool operator==(const NewestDataOf&, const NewestDataOf&) = default;
};
using NewestData = std::vector<NewestDataOf>;

/// The resource's meta attribute that holds it for the other nodes (own_attributes.hpp).
inline constexpr const char* newest_data_attribute = "newest_data";

/// Of what drifted, what holds data; the rest is only configuration.
NewestData newest_data_of(const std::vector<hypervisor::DiskDrift>& drift, std::string_view node);

/// What KNOWN says of places that DISKS still are, once each. Whose file names them is past it; a
/// node with an older copy of that file is not.
NewestData still_used(const NewestData& known, const std::vector<hypervisor::Disk>& disks);

/// As text for an attribute or a file, and back. Text that is none of ours reads as empty.
std::string to_text(const NewestData& newest);
NewestData parse_newest_data(std::string_view text);

/// One sentence about a disk that is not as the file says, with what to do.
std::string sentence(const hypervisor::DiskDrift& drift, const std::string& domain);

/// What this node knows of it, until it boots again.
class NewestDataNote {
public:
    NewestDataNote(const std::filesystem::path& folder, std::string_view resource);

    [[nodiscard]] NewestData read() const;
    void write(const NewestData& newest) const;
    /// The guest was seen to run on DISKS, and a start from its file would lose nothing.
    void settle(const std::vector<hypervisor::Disk>& disks) const;
    /// When that was, last.
    [[nodiscard]] std::optional<std::filesystem::file_time_type> settled() const;
    /// The sources of those disks, by target.
    [[nodiscard]] std::map<std::string, std::string> settled_on() const;
    /// Whether the cluster has yet to learn what is known here.
    [[nodiscard]] bool untold() const;
    void set_untold(bool untold) const;
    /// Neither is known any more: the guest left this node.
    void forget() const;

private:
    std::filesystem::path newest_;
    std::filesystem::path settled_;
    std::filesystem::path untold_;
};

} // namespace twinsite::vm
