// What may be done about a host that has left the own part of the cluster, and what is proven about
// it. Pure.
#pragma once

#include <twinsite/arbiter/vote.hpp>

#include <optional>
#include <string>

namespace twinsite::arbiter {

enum class Proof { given, not_yet, refused };

struct Verdict {
    Proof proof = Proof::refused;
    std::string reason;
};

/// TARGET goes on beyond a cut along the sites, and leaves this site's LUNs alone. Nothing has to
/// be done about it.
Verdict is_contained(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                     const std::string& target);

/// TARGET may be condemned and lose its power: its own site does not want it any more, or nobody of
/// that site is left who could say so.
Verdict may_fence(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                  const std::string& target);

/// Pacemaker wants a host fenced that has been a member for MEMBER_FOR: because a stop failed there
/// or an operator asks, or still from a cut that is over. UNCLEAN: the cluster sees it online, and
/// wants it fenced now.
Verdict may_fence_member(const std::string& target, Milliseconds member_for, bool unclean);

/// For how long, on the own steady clock.
struct Silence {
    Milliseconds gone{0}; ///< no member here
    /// No sign of life at the witness, since the host's last start at most; none: there is one.
    std::optional<Milliseconds> no_life{};
};

/// Who has been silent for longer has ended itself (times.hpp).
struct Bounds {
    Milliseconds gone{30'000};
    Milliseconds no_life{18'000};
};

Verdict is_dead_by_time(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                        const std::string& target, const Silence& silence, const Bounds& bounds);

} // namespace twinsite::arbiter
