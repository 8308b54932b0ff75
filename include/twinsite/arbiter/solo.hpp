// Which copy of a LUN may be written without the other one. Pure.
#pragma once

#include <twinsite/arbiter/fencing.hpp>
#include <twinsite/arbiter/vote.hpp>
#include <twinsite/arbiter/witness_state.hpp>
#include <twinsite/base/deadline.hpp>

#include <string>

namespace twinsite::arbiter {

/// The vote for one membership, and whom the own site wanted then.
struct Decision {
    std::string ring;
    Vote vote = Vote::undecided;
    Lead lead{};
};

/// A LUN whose copies have lost each other.
struct Parted {
    std::string lun;
    std::string home;         ///< its site
    std::string peer;         ///< the host of the other copy
    Milliseconds lost_for{0}; ///< at least; 0 when nobody knows
    /// When the copies last saw each other, the other one was not promoted: since then it can only
    /// have been written by a site that said so at the witness.
    bool peer_was_unpromoted = false;
};

/// The promoted copy here may go on. DRBD notices a lost peer long before Corosync does: until
/// Corosync must have noticed, NOTICE after the loss, this host may be the one that is cut off.
Verdict may_go_on(const Standing& here, const Decision& decision, const Parted& parted,
                  Milliseconds notice);

/// A monitor has found both copies the same, and the witness has had its present memory for
/// HEARD_FOR: so whoever writes the LUN alone from now on has told this witness, not an earlier
/// one.
bool may_trust_anew(Milliseconds heard_for);

/// The copy here may be promoted: it has every acknowledged write, and nobody else will write.
Verdict may_promote(const Hosts& hosts, const Standing& here, const Decision& decision,
                    const WitnessState& seen, const Parted& parted, Milliseconds notice);

} // namespace twinsite::arbiter
