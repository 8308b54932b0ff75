// What agents and fence devices ask the arbiter of their host. It alone speaks to the witness.
#pragma once

#include <twinsite/arbiter/fencing.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::arbiter {

inline constexpr const char* socket_file = "/run/twinsite/arbiter";
inline constexpr const char* corosync_file = "/etc/corosync/corosync.conf";

/// The cluster follows the policy "arbitrated": its quorum device is the arbiter. Also true where
/// CONFIGURATION cannot be read, though it exists.
bool is_in_charge(const std::filesystem::path& configuration = corosync_file);

/// The questions, each with its arguments.
namespace question {
inline constexpr std::string_view contained = "contained"; ///< HOST: the revision is its node id
inline constexpr std::string_view condemn = "condemn";     ///< HOST: it may lose its power
/// HOST: refused when it is no member; given when the others go on without it, else not yet. The
/// revision is the time in ms since the newest member joined.
inline constexpr std::string_view spare = "spare";
inline constexpr std::string_view off = "off"; ///< HOST: it has lost its power
/// HOST: an operator has looked, and it has no power. Refused while it shows signs of life.
inline constexpr std::string_view confirmed = "confirmed";
inline constexpr std::string_view dead = "dead"; ///< HOST: proven by time
/// HOST: given, with "LUN=HOST ..." for the copies here of the LUNs of it and its lost neighbors.
inline constexpr std::string_view copies = "copies";
inline constexpr std::string_view luns = "luns"; ///< VM: given, with the LUNs that it lives on
/// LUN: given when the host of its other copy is no member here, and not proven dead either.
inline constexpr std::string_view apart = "apart";
// LUN MS, which is for how long its copies have not seen each other, and PEER_WAS_UNPROMOTED where
// that is known of that moment.
inline constexpr std::string_view peer_was_unpromoted = "peer-was-unpromoted";
inline constexpr std::string_view go_on = "go-on";     ///< the promoted copy here, written alone
inline constexpr std::string_view promote = "promote"; ///< the same for a copy to be promoted
inline constexpr std::string_view would_promote = "would-promote"; ///< takes nothing
/// Also where the other site wrote alone: an operator accepts that this is lost.
inline constexpr std::string_view seize = "seize";
/// LUN: given, with its revision. Only who has just seen both copies the same may ask.
inline constexpr std::string_view solo = "solo";
inline constexpr std::string_view end_solo = "end-solo"; ///< LUN REVISION: both copies are the same
inline constexpr std::string_view state = "state";       ///< everything, as JSON in the reason
/// Precedes the REVISION of end_solo if the asking replica is promoted.
inline constexpr std::string_view as_promoted = "promoted";
inline constexpr std::string_view evict = "evict"; ///< HOST: this member has to self-fence
/// LUN: given if the witness vouches that the other site has no unreplicated writes.
inline constexpr std::string_view current = "current";
/// This host is about to stop self-fencing. Not yet while others may rely on it; an older arbiter,
/// which has promised nothing, refuses.
inline constexpr std::string_view withdraw = "withdraw";
/// Given, with the members that have not reported an armed watchdog to the witness.
inline constexpr std::string_view unarmed = "unarmed";
// For these two, "given" is an objection, because an older arbiter refuses what it does not know.
/// LUN: it or one of its VMs may be active in another partition.
inline constexpr std::string_view occupied = "occupied";
/// VM: it may be active on another host. The revision changes whenever a host joins.
inline constexpr std::string_view elsewhere = "elsewhere";
} // namespace question

/// Values of Reply::revision that tell whether waiting is worthwhile.
namespace hint {
inline constexpr std::int64_t contained = 1; ///< condemn, dead: the first level would succeed now
inline constexpr std::int64_t being_fenced = 2; ///< would_promote: only fencing is outstanding
} // namespace hint

struct Reply {
    Proof proof = Proof::refused;
    std::int64_t revision = 0;
    std::string reason;
};

std::string text_of(const Reply& reply);
/// Error: protocol.
Result<Reply> parse_reply(std::string_view line);

/// WORDS are a question and its arguments. Errors: unreachable when nobody answers before DEADLINE;
/// protocol.
Result<Reply> ask(const std::vector<std::string>& words, Clock& clock, const Deadline& deadline,
                  const std::filesystem::path& socket = socket_file);

} // namespace twinsite::arbiter
