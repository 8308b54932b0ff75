// The constraint that keeps a stale replica from promotion until it has been resynced.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/peers.hpp>
#include <twinsite/process/command.hpp>

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace twinsite::mirror {

/// What stands for RESOURCE in the functions below when the mirror has three copies, and so one ban
/// for each NODE: RESOURCE-on-NODE. Two copies share one ban, so that they cannot ban each other.
std::string ban_key(std::string_view resource, std::string_view node);

/// twinsite-mirror-fence-RESOURCE.
std::string ban_id(std::string_view resource);

/// Letters, digits, '_', '-', '.': what may go into XML and argument vectors as it is.
bool plain_name(std::string_view text);

/// Each loss of the peer makes a ban of its own, told from every other by its score: Pacemaker
/// takes anything below -1000000 for -INFINITY. So who lifts the ban of a loss that is over never
/// lifts that of the next one, however late his command arrives.
struct Ban {
    std::string node;
    std::string score;

    friend bool operator==(const Ban&, const Ban&) = default;
};

/// A ban on NODE that no other equals.
Ban new_ban(std::string node);

/// Of two sides that ban each other at the same moment only the first succeeds: place_ban fails
/// where there is a ban already. Errors: invalid_config for names that are not plain, else
/// cibadmin's; it refuses without quorum.
Status place_ban(std::string_view resource, std::string_view clone, const Ban& ban,
                 process::CommandRunner& runner, const Deadline& deadline);
/// BAN takes the place of the one that is there, without a moment in between. Fails when none is.
Status renew_ban(std::string_view resource, const Ban& ban, process::CommandRunner& runner,
                 const Deadline& deadline);

/// Just this one; nothing happens when it is not there.
Status lift_ban(std::string_view resource, const Ban& ban, process::CommandRunner& runner,
                const Deadline& deadline);

/// The ban as NODE's own cluster knows it, which is asked through the cluster; "": as it is known
/// here. Errors: unreachable when there is no answer, or when waiting for it is IN_VAIN; protocol.
Result<std::optional<Ban>> read_ban(std::string_view resource, std::string_view node,
                                    process::CommandRunner& runner, const Deadline& deadline,
                                    const std::function<bool()>& in_vain = {});

/// Lifts the ban on NODE once this side vouches for it. The ban is read first and the mirror looked
/// at afterwards: so the ban is that of a loss that is over. False when there is none. Error
/// conflict when the mirror is not whole before DEADLINE.
Result<bool> lift_ban_when_whole(std::string_view resource, const std::string& node,
                                 LocalReplica& mirror, process::CommandRunner& runner, Clock& clock,
                                 const Deadline& deadline);

/// Whether more than the volume that is just finishing has yet to be resynchronized.
bool has_resyncs_ahead(const Observation& seen);

} // namespace twinsite::mirror
