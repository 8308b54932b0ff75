// Whether a host votes for the part of the cluster that it is in. In a cut along the sites both
// parts are quorate, because both have such a vote. Pure.
#pragma once

#include <twinsite/arbiter/witness_state.hpp>
#include <twinsite/base/deadline.hpp>

#include <optional>
#include <string>

namespace twinsite::arbiter {

/// What a host knows of itself.
struct Standing {
    std::string host;
    std::string ring;
    Names members{};          ///< of its membership, itself among them
    Milliseconds ring_age{0}; ///< how long that has stood
    bool quorate = false;
    bool was_quorate = false; ///< at some time since it started
};

/// How long a host leaves it to others before it takes the lead of its site.
struct Waits {
    /// Others who may have more right to it, but may be dead.
    Milliseconds contenders{3'000};
    /// After a start, everybody who may start as well.
    Milliseconds start{60'000};
};

enum class Vote { yes, no, undecided };

struct Claim {
    std::string site;
    Names hosts;
    Lead before;
};

struct Judgement {
    Vote vote = Vote::undecided;
    std::optional<Claim> claim{}; ///< has to be written first
    std::string reason;
};

Judgement judge(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                const Waits& waits = {});

/// A host whose earlier start was fenced leaves that on record for as long as it cannot serve: it
/// has had no quorum yet, and its site goes on without it. The others may still need the proof to
/// take over its LUNs. To them it is like a start that does not reach the witness.
bool stays_fenced(const Hosts& hosts, const Standing& here, const WitnessState& seen);

} // namespace twinsite::arbiter
