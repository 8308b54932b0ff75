// Pacemaker neither monitors nor recovers a resource that a failed migration has blocked. The
// keeper, a background process on the source, watches the guest instead, and has Pacemaker probe it
// again as soon as that disturbs nothing. If the host fails, its fencing ends the block.
#pragma once

#include "agents/vm/cluster_view.hpp"

#include <twinsite/site/migration_hold.hpp>

namespace twinsite::vm {

/// The first argument of the agent's program when it is to become the keeper.
inline constexpr std::string_view keeper_verb = "keep-guest";
inline constexpr std::string_view hold_task = "hold";
/// The same, after waiting for a transfer that libvirt has yet to end.
inline constexpr std::string_view await_abort_task = "await-abort";

/// What the keeper sees while the resource is blocked.
struct BlockedVm {
    bool guest_failed = false;
    /// The block is in the way of a stop, a host's shutdown or the isolation policy.
    bool urgent = false;
    bool cluster_busy = false;
    bool insisted = false; ///< Pacemaker would only ask for the same migration again
    bool due = false;      ///< the back-off is over, or the cause may be gone
    bool reconfigured = false;
};

enum class KeeperStep { wait, reprobe, recover };
/// Pure.
[[nodiscard]] KeeperStep next_keeper_step(const BlockedVm& vm);

/// Whether the isolation policy ties the VM to the site of TARGET, and this host is not in it.
[[nodiscard]] bool is_away_from_its_lun(const Context& context, const site::Xml& cib,
                                        const std::string& target);

/// Adds the block and HOLD to the CIB, and then ends the OUTDATED leases.
Status write_hold(const Context& context, const site::Xml& cib,
                  const std::optional<site::MigrationHold>& hold,
                  const std::vector<site::Lease>& outdated);

/// Replaces the resource's keeper. TASK is one of the above after a failure; after a success, it is
/// the transition_inputs() with which Pacemaker would continue the migration, or the
/// await_stop_task.
Status start_keeper(const Context& context, const std::string& task);
[[nodiscard]] bool has_keeper(const Context& context);
/// Whether there was one.
bool end_keeper(const Context& context);

/// The file that the keeper locks.
[[nodiscard]] std::filesystem::path keeper_file(const std::filesystem::path& note_folder,
                                                std::string_view resource);
/// The keeper's work. CONTEXT is that of the migration, with a deadline of its own.
void keep_guest(const Context& context, const std::string& task);

} // namespace twinsite::vm
