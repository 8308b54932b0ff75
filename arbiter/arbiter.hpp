// One host's arbiter: what it hears from Corosync and the witness, what follows from that, and what
// it does about it. The rules are in lib/arbiter.
#pragma once

#include "arbiter/continuity.hpp"
#include "arbiter/plan.hpp"
#include "arbiter/trust.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/arbiter/solo.hpp>
#include <twinsite/quorum/device.hpp>
#include <twinsite/witness/witness.hpp>

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace twinsite::arbiter {

class Arbiter {
public:
    struct Adapters {
        quorum::Device& device;
        witness::Witness& witness;
        Clock& clock;
        std::function<Activity()> activity{}; ///< of this host; unknown without it
        /// See arbiter::is_armed(); false without it.
        std::function<bool(bool idle)> is_armed{};
        Executor writer = run_at_once;
    };

    /// BOOT tells this start of the host from all others. RECORD outlasts it.
    Arbiter(Plan plan, std::string boot, std::filesystem::path record, Adapters adapters);

    /// The topology has changed: its LUNs and VMs count at once, its hosts and its witness only for
    /// the next arbiter; see should_restart().
    void adopt(const Plan& plan);
    /// Error unreachable: Corosync has gone.
    Status look();
    /// Asks the witness, and decides about the present membership.
    void turn();
    /// Error unreachable: Corosync has gone.
    Status vote();
    /// No host is joining any more, so that a quorum device may come (quorum::Device::attach).
    [[nodiscard]] bool is_settled() const;
    /// Another turn is due soon.
    [[nodiscard]] bool is_deciding() const;
    /// vote() would say nothing now, neither yes nor no.
    [[nodiscard]] bool withholds_vote() const;
    /// Other hosts take this one for dead, or want it dead: it has to end itself at once.
    [[nodiscard]] bool is_condemned() const { return condemned_; }

    /// The topology names another witness, and this host needs no vote while it changes over.
    [[nodiscard]] bool should_restart() const;
    [[nodiscard]] LeaseNote lease_note() const;

    /// Pacemaker has stopped cleanly. If nothing is active here, the other hosts need not wait to
    /// count this one as down. No turn() may follow.
    void depart();

    /// To a question of client.hpp.
    Reply answer(const std::vector<std::string>& words);

private:
    [[nodiscard]] Standing standing() const;
    [[nodiscard]] Silence silence_of(const std::string& host) const;
    [[nodiscard]] bool has_lease() const;
    [[nodiscard]] Asker asker() const;
    Presence presence() const;
    /// Tells the witness that this host is there; not done where it was fenced.
    Result<witness::Answer> renew_presence(const Deadline& deadline);
    void note_members(Names members);
    /// Takes a turn, unless the witness has only just been read or is not answering.
    void refresh();
    void take(witness::Answer answer);
    void note_life();
    void decide();
    bool commit(const Transaction& transaction);
    /// The transaction came through, or what hindered it.
    Reply done(const Verdict& verdict, const std::optional<Transaction>& transaction);

    Reply about_host(std::string_view question, const std::string& host);
    [[nodiscard]] Reply about_member(const std::string& host) const;
    [[nodiscard]] Reply without_witness(std::string_view question, const std::string& host) const;
    [[nodiscard]] Verdict containment(const std::string& host) const;
    [[nodiscard]] bool may_rejoin_soon(const std::string& host) const;
    [[nodiscard]] int flaps_of(const std::string& host) const;
    Reply about_mirror(const std::vector<std::string>& words);
    [[nodiscard]] Reply about_other_copy(const std::string& lun) const;
    Reply about_lun(std::string_view question, const Parted& parted);
    Reply about_solo(std::string_view question, const std::string& lun, std::int64_t revision,
                     bool promoted = false);
    [[nodiscard]] std::string copies_beside(const std::string& host) const;
    [[nodiscard]] std::string state_text() const;

    // records.cpp
    [[nodiscard]] std::string new_mark() const;
    /// Rejects or resets a witness that is not the one this host knows.
    Result<witness::Answer> validate(witness::Answer answer, const Deadline& deadline);
    void discount_outdated_records();
    void record_absent_hosts();
    void update_promise();
    Reply about_withdrawal();
    [[nodiscard]] Reply about_unarmed_members() const;
    void update_records();
    [[nodiscard]] Activity local_activity() const;

    // occupancy.cpp
    /// Empty without a lease.
    [[nodiscard]] const WitnessState& current_state() const;
    /// See other_host_of().
    [[nodiscard]] Names stragglers() const;
    [[nodiscard]] Reply about_users(const std::string& lun) const;
    Reply about_vm(const std::string& vm);

    Plan plan_;
    std::string boot_;
    Adapters adapters_;
    Continuity continuity_;
    Trust trust_;
    // Corosync
    std::string ring_;
    Names members_;
    TimePoint ring_since_;
    bool was_quorate_ = false;
    std::map<std::string, TimePoint> gone_since_;
    std::map<std::string, TimePoint> member_since_;
    /// By host that has ever left: how many times in a row it left soon after rejoining.
    std::map<std::string, int> flaps_;
    bool ring_followed_quickly_ = false;
    TimePoint last_join_{};
    std::int64_t joins_ = 0;
    Names quorate_members_;
    // The witness
    Names rejoined_; ///< a record of their death is outdated
    std::map<std::string, TimePoint> dead_member_since_;
    std::map<std::string, std::string> former_rings_; ///< the ring a host left to join this one
    std::map<std::string, Solo> ended_solos_; ///< by LUN, until the witness has deleted them
    TimePoint retry_updates_at_{};
    WitnessState seen_;
    std::optional<Presence> written_{}; ///< by this process, with its lease
    TimePoint written_at_{};
    std::optional<TimePoint> asked_{}; ///< when the last question that was answered was sent
    std::optional<TimePoint> read_{};  ///< when SEEN was read
    std::string witness_error_{"the witness has not been contacted yet"};
    std::map<std::string, std::pair<TimePoint, std::string>> silent_since_; ///< and which start
    bool condemned_ = false;
    bool withdrawn_ = false; ///< confirmed by the witness, and no promise has been sent since
    bool witness_replaced_ = false;
    // What follows
    Decision decision_;
    std::string reason_;
};

} // namespace twinsite::arbiter
