// Under the isolation policy "arbitrated" the witness knows which copy of a LUN may be written
// without the other one. This host's arbiter asks it.
#pragma once

#include "agents/mirror/files.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/mirror/drbd.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

class Arbitration {
public:
    Arbitration(std::string lun, Folders folders, Clock& clock)
        : lun_(std::move(lun))
        , folders_(std::move(folders))
        , clock_(clock) {}

    /// The cluster follows that policy.
    [[nodiscard]] bool in_charge() const;
    /// QUESTION is go_on, promote, would_promote or seize. Nobody's answer is not_yet.
    [[nodiscard]] arbiter::Verdict ask(std::string_view question, const Deadline& deadline) const;
    /// Given when the other copy's host lives in another part of the cluster.
    [[nodiscard]] arbiter::Verdict is_apart(const Deadline& deadline) const;
    /// Refused when neither the LUN nor any of its VMs can be active in another partition.
    [[nodiscard]] arbiter::Verdict is_occupied(const Deadline& deadline) const;
    /// The promoted peer has only just been lost, and has not written without replication.
    [[nodiscard]] bool awaits_fencing(const Deadline& deadline) const;
    /// Lets the arbiter report whether the LUN is served here.
    Status report_role(Role role) const;
    /// Both copies are the same again: neither is written alone any more.
    void end_solo(LocalReplica& mirror, const Deadline& deadline) const;

private:
    [[nodiscard]] arbiter::Verdict verdict_on(const std::vector<std::string>& words,
                                              const Deadline& deadline) const;

    std::string lun_;
    Folders folders_;
    Clock& clock_;
};

} // namespace twinsite::mirror
