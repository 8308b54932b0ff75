// What a monitor does besides looking: it keeps the mirror's memory true, tells the cluster of a
// split brain, and removes what earlier faults left behind.
#pragma once

#include "agents/mirror/arbitration.hpp"
#include "agents/mirror/attributes.hpp"
#include "agents/mirror/failback_delay.hpp"
#include "agents/mirror/files.hpp"
#include "agents/mirror/service_watch.hpp"
#include "agents/mirror/split_watch.hpp"
#include "agents/mirror/verify_plan.hpp"

#include <twinsite/block/thin_pool.hpp>
#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace twinsite::mirror {

class Caretaker {
public:
    Caretaker() = default;
    Caretaker(const Caretaker&) = delete;
    Caretaker& operator=(const Caretaker&) = delete;
    virtual ~Caretaker() = default;

    /// Returns what an admin must know beyond the assessment, the worst first: a split brain, what
    /// a verify run found, a thin pool that fills up, a link that flaps. Never fails: what could
    /// not be done is logged.
    virtual std::vector<std::string> look_after(const Observation& seen, const Assessment& now,
                                                const Deadline& deadline) = 0;
    /// Pacemaker keeps the reason it got first while the exit code stays the same. True once when
    /// look_after() has found a split brain or suspended I/O that the last reason did not report,
    /// and when I/O resumes: then the code has to change. Only whether REASON is empty matters.
    virtual bool must_be_told_anew(const std::string& reason) = 0;
    /// Why this unpromoted side waits for the operator before it is promoted: a split brain that
    /// nobody has resolved. "" when it does not.
    virtual std::string held_back(const Observation& seen, const Deadline& deadline) = 0;
    /// What holds it back may pass at any moment without anybody's doing.
    [[nodiscard]] virtual bool hold_may_pass(const Observation& /*seen*/) const { return false; }
    /// The last held_back() is waiting for a decision, not reporting one.
    [[nodiscard]] virtual bool hold_is_undecided() const { return false; }
    /// Fencing the peer is about to end the hold, or to lower the score (fence_arbiter).
    virtual bool awaits_fencing(const Observation& /*seen*/, const Deadline& /*deadline*/) {
        return false;
    }
    /// See membership_is_pending().
    [[nodiscard]] virtual bool awaits_membership(const Observation& /*seen*/) const {
        return false;
    }
    /// look_after() found that the peer's node has left; see in_failover_window().
    [[nodiscard]] virtual bool is_failing_over() const { return false; }
    /// Before the score is published; see FailbackDelay. STARTED: the replica has just started.
    virtual void delay_failback(const Observation& /*seen*/, bool /*started*/,
                                const Deadline& /*deadline*/) {}
    /// NOW, with a lower score if this node cannot serve the LUN; see ServiceWatch.
    virtual Assessment weigh(const Observation& /*seen*/, Assessment now,
                             const Deadline& /*deadline*/) {
        return now;
    }
    virtual void prepare_demotion(const Observation& /*seen*/, const Deadline& /*deadline*/) {}
    /// The replica is unpromoted.
    virtual void finish_demotion(const Deadline& /*deadline*/) {}
    /// What a copy with several peers has to see to before the kernel is told to promote it.
    /// FORCED: by an operator's word.
    virtual Status prepare_promotion(const Observation& /*seen*/, bool /*forced*/,
                                     const Deadline& /*deadline*/) {
        return {};
    }
    /// The mirror is stopped: what the cluster was told of it no longer holds.
    virtual void withdraw(const Deadline& deadline) = 0;
    virtual void note_role(Role role, const Deadline& deadline) = 0;
    /// An operator accepts on this node that writes of the other side are lost.
    virtual bool loss_is_accepted(const Deadline& deadline) = 0;
    /// Why DRBD's fence handler last refused, and forget it. "" when it did not.
    virtual std::string take_refusal() = 0;
    /// What the kernel was given; false from knows_options() when that is not known, or when SEEN
    /// has other disks.
    virtual void note_options(const Options& options) = 0;
    [[nodiscard]] virtual bool knows_options(const Observation& seen) const = 0;
};

/// What to look at, and when to speak.
struct CarePlan {
    VerifyPlan verify{};
    unsigned pool_warn = 80;           ///< percent
    unsigned pool_alarm = 95;          ///< percent
    std::uint64_t most_behind_kib = 0; ///< protocol A: how far the peer may be behind; 0: any
    FailbackPolicy failback{};
    ServicePolicy service{};
};

/// unsent_kib() without what a verify found: which copy is right there, nobody knows.
std::uint64_t unsent_since_verify(const Observation& seen, const Memory& memory);

/// What the link watcher noted last, in RUN/RESOURCE.link.
struct LinkNote {
    std::string state; ///< up, flapping, lost; "" when nobody watches
    std::string losses;
    /// Tells this unbroken connection from every other; "" when that is not known. It begins with
    /// the watcher's process id: what a predecessor noted says nothing.
    std::string mark;
};

LinkNote read_link(const Folders& folders, std::string_view resource);
Status write_link(const Folders& folders, std::string_view resource, const LinkNote& note,
                  UnixTime at);

/// The node attribute that shows a split brain to the cluster: mirror-split-RESOURCE.
std::string split_attribute(std::string_view resource);
/// up, flapping or lost: mirror-link-RESOURCE.
std::string link_attribute(std::string_view resource);
/// green or yellow, for Pacemaker's node-health-strategy: #health-mirror-RESOURCE.
std::string health_attribute(std::string_view resource);
/// "DETECTED GENERATION ROLE KIB [ANCESTOR [ROLE@TIME,...]]", for `twinsite status`; ANCESTOR is
/// "unknown" when only the last is known.
std::string split_attribute_value(const SplitBrain& split,
                                  const std::vector<RoleChange>& roles = {});

class LocalCaretaker final : public Caretaker {
public:
    using WallClock = std::function<UnixTime()>;

    LocalCaretaker(std::string resource, Folders folders, LocalReplica& mirror,
                   process::CommandRunner& runner, Clock& clock, WallClock now, CarePlan plan = {});

    std::vector<std::string> look_after(const Observation& seen, const Assessment& now,
                                        const Deadline& deadline) override;
    bool must_be_told_anew(const std::string& reason) override;
    std::string held_back(const Observation& seen, const Deadline& deadline) override;
    [[nodiscard]] bool hold_may_pass(const Observation& seen) const override;
    [[nodiscard]] bool hold_is_undecided() const override { return undecided_; }
    bool awaits_fencing(const Observation& seen, const Deadline& deadline) override;
    [[nodiscard]] bool awaits_membership(const Observation& seen) const override;
    [[nodiscard]] bool is_failing_over() const override { return failing_over_; }
    void delay_failback(const Observation& seen, bool started, const Deadline& deadline) override;
    Status prepare_promotion(const Observation& seen, bool forced,
                             const Deadline& deadline) override;
    Assessment weigh(const Observation& seen, Assessment now, const Deadline& deadline) override {
        return service_.weigh(seen, std::move(now), now_(), deadline);
    }
    void prepare_demotion(const Observation& seen, const Deadline& deadline) override;
    void finish_demotion(const Deadline& deadline) override {
        service_.finish_handover(mirror_, deadline);
    }
    void withdraw(const Deadline& deadline) override;
    void note_role(Role role, const Deadline& deadline) override;
    bool loss_is_accepted(const Deadline& deadline) override;
    std::string take_refusal() override;
    void note_options(const Options& options) override;
    [[nodiscard]] bool knows_options(const Observation& seen) const override;

private:
    enum class Trouble { other, split_brain, suspended_io };

    bool peer_has_just_left(const Observation& seen, const Deadline& deadline);
    std::string split_brain_warning(const Memory& memory, const Observation& seen,
                                    const Deadline& deadline);
    std::string show_split_brain(SplitBrain split, const Memory& memory, const Observation& seen,
                                 const Deadline& deadline);
    std::string verify_warning(Memory memory, const Observation& seen, const Assessment& now,
                               const Deadline& deadline);
    void begin_verification(const VerifyMoment& moment, const Memory& memory,
                            const Deadline& deadline);
    Status restart_handshake(const Deadline& deadline);
    std::string handshake_warning(const Observation& seen, const Deadline& deadline);
    std::string pool_warning(const Options& options, const Observation& seen,
                             const Deadline& deadline) const;
    [[nodiscard]] std::string judge(const std::string& disk, const block::PoolFill& pool) const;
    void tell_users(const Observation& seen, const std::string& pool);
    std::string behind_warning(const Options& options, const Observation& seen,
                               const Deadline& deadline);
    [[nodiscard]] Options noted_options() const;
    [[nodiscard]] std::vector<std::string> lost_disks(const Observation& seen) const;
    [[nodiscard]] std::string missing_since_contact(const Observation& seen) const;
    std::string unsent_warning(const Memory& memory, const Observation& seen,
                               const Deadline& deadline);
    void clean_up(const Memory& memory, const Deadline& deadline);
    void lift_bans(const Memory& memory, const Observation& seen, const Deadline& deadline);
    void forget_doubts(const Memory& memory, const Observation& seen, const Deadline& deadline);
    void remember(const std::function<void(Memory&)>& change, const Deadline& deadline);

    std::string resource_;
    Folders folders_;
    MemoryFile memory_;
    LocalReplica& mirror_;
    process::CommandRunner& runner_;
    Clock& clock_;
    WallClock now_;
    CarePlan plan_;
    SplitWatch split_watch_;
    ShownFacts facts_;
    Arbitration arbitration_;
    FailbackDelay failback_;
    ServiceWatch service_;
    bool undecided_ = false;
    bool failing_over_ = false;
    Trouble trouble_ = Trouble::other; ///< the worst that look_after() found last
};

} // namespace twinsite::mirror
