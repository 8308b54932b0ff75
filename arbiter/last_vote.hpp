// Corosync lets a vote lapse that is not repeated, but begins to count anew with each membership
// (votequorum.c, votequorum_sync_init): while a link flaps, the vote of an arbiter that has ended
// stays, and the others would take a living host for dead. So the next arbiter takes it back.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/quorum/device.hpp>

#include <filesystem>
#include <utility>

namespace twinsite::arbiter {

/// A failure is logged: where Corosync takes no vote, it keeps none either.
void withdraw_vote(quorum::Device& device);

class LastVote {
public:
    /// NOTE must not outlast the host's start, since CLOCK does not.
    LastVote(std::filesystem::path note, const Clock& clock)
        : note_(std::move(note))
        , clock_(clock) {}

    /// The vote has just been repeated.
    void note() const;
    /// Comes before all that can fail or hang. A fresh vote stays: a quick restart costs nothing.
    void withdraw_if_stale(quorum::Device& device) const;

private:
    [[nodiscard]] std::int64_t now_ms() const;

    std::filesystem::path note_;
    const Clock& clock_;
};

} // namespace twinsite::arbiter
