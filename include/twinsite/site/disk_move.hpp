// A running guest's disk moves to another volume (docs/dev/decisions/0086). Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/domain.hpp>

#include <optional>
#include <string>
#include <vector>

namespace twinsite::site {

/// All that any node needs to finish the move, or to give it up. It is the VM's mark (marks.hpp).
struct DiskMove {
    enum class Phase {
        copying,   ///< the old disk counts
        switching, ///< Pacemaker keeps its hands off; the guest has not run on the new disk
        switched,  ///< still hands off; the new disk counts
        moved,     ///< only some node's files are out of date
    };

    Phase phase = Phase::copying;
    std::string vm;
    std::string host;   ///< where the guest ran when the move began
    std::string device; ///< "vda"
    std::string to;     ///< "blue", "blue/web"
    std::string source; ///< what libvirt calls that
    /// Of a volume that is larger than the disk, the bytes that the guest gets; 0: all.
    std::int64_t slice = 0;
    std::vector<std::string> luns{}; ///< the VM's key "luns" afterwards
    std::string home{};              ///< ... and its home

    bool operator==(const DiskMove&) const = default;
};

/// The disk of DOMAIN that WHICH names: "vda", "red/data", or "" for the only one.
/// Errors: invalid_config; conflict for a disk that cannot be moved.
Result<DomainDisk> choose_disk(const Topology& topology, const Xml& domain, std::string_view which);

/// Error conflict: a VM lives on VOLUME.
Status check_unused(const Topology& topology, const Lun& lun, const Volume& volume);

/// Without host and slice. Errors: as check_unused().
Result<DiskMove> plan_disk_move(const Topology& topology, const Vm& vm, const Xml& domain,
                                const std::string& device, const Lun& lun, const Volume& volume);
/// To the image FILE of a datastore, unless that is empty. The caller proves the image unused.
Result<DiskMove> plan_disk_move(const Topology& topology, const Vm& vm, const Xml& domain,
                                const std::string& device, const Lun& lun, const Volume& volume,
                                const std::string& file);

Values to_mark(const DiskMove& move);
/// Nothing when MARK is not that of a move.
std::optional<DiskMove> disk_move_in(const std::string& vm, Values mark);

/// The <disk> of DOMAIN that the guest calls DEVICE; null when there is none.
Xml* disk_called(Xml& domain, std::string_view device);
/// DISK as it is after MOVE, to VOLUME. The guest sees no difference.
Xml moved_disk(Xml disk, const DiskMove& move, const Lun& lun, const Volume& volume);
/// Also keeps the default initiator name of DOMAIN, if LUN admits it.
Xml moved_disk(Xml disk, const DiskMove& move, const Lun& lun, const Volume& volume,
               const Xml& domain);

/// The guest, on the host of the move.
enum class Guest { on_old_disk, on_new_disk, gone };
enum class Ending { give_up, complete, contradiction };
/// How a move ends whose copy is over, well or not. Pure.
Ending ending_of(DiskMove::Phase phase, Guest guest);

} // namespace twinsite::site
