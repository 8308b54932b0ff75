// The end of a disk's move (docs/dev/decisions/0086). One that went well and one that was
// interrupted end by the same steps.
#pragma once

#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/site/disk_move.hpp>

namespace twinsite::operations {

class BlockCopy;

/// Then a command that copies a disk counts as dead, and another may take over.
inline constexpr std::chrono::minutes longest_silence_in_move{3};
/// Of the command's own node, which is known to reach all others, over the one that stands by.
inline constexpr std::chrono::seconds head_start{10};

/// With HOST, once what a command that was killed still does for VM there has ended.
Result<Session> session_for_move(Environment& env, const std::string& host, const std::string& vm);

/// TEXT, a topology file, as it is after MOVE.
Result<std::string> with_moved_disk(std::string text, const site::Vm& vm,
                                    const site::DiskMove& move);

/// The sentence that ends MOVE: which disk counts.
std::string outcome_of(const site::DiskMove& move, bool has_moved);

class Switchover {
public:
    /// All references outlive it. SESSION: from session_for_move(env, ), with the host of MOVE, or
    /// with another node when the guest's state no longer matters or that host is known to be down.
    Switchover(Environment& env, const site::Topology& topology, Session& session,
               const site::Xml& domain, site::DiskMove move)
        : env_(env)
        , topology_(topology)
        , session_(session)
        , domain_(domain)
        , move_(std::move(move)) {}

    /// Pauses the guest, lets COPY catch up, and gives the guest the new disk.
    /// DISK: its <disk>.
    Status begin(const site::Xml& disk, BlockCopy& copy);
    /// The same for a stopped VM, whose disk has been copied.
    Status begin_stopped();
    /// Returns a sentence: which disk counts. Afterwards the VM has no mark, unless it is an error.
    Result<std::string> end();

private:
    Status enter(site::DiskMove::Phase phase);
    [[nodiscard]] std::vector<std::string> nodes_without_mark() const;
    Result<site::Guest> end_copy();
    Status resume();
    Status record();

    Environment& env_;
    const site::Topology& topology_;
    Session& session_;
    const site::Xml& domain_;
    site::DiskMove move_;
};

/// Switchover::end() for the move that the cluster knows of; "" when there is none.
Result<std::string> end_disk_move(Environment& env, const site::Topology& topology,
                                  const site::Vm& vm);

} // namespace twinsite::operations
