// One host's arbiter: what it hears from Corosync and the witness, what follows from that, and what
// it does about it. The rules are in lib/arbiter.
#pragma once

#include "arbiter/plan.hpp"
#include "arbiter/trust.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/arbiter/solo.hpp>
#include <twinsite/quorum/device.hpp>
#include <twinsite/witness/witness.hpp>

#include <filesystem>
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
    };

    /// BOOT tells this start of the host from all others. RECORD outlasts it.
    Arbiter(Plan plan, std::string boot, std::filesystem::path record, Adapters adapters);

    /// The topology has changed: its LUNs and VMs count at once, its hosts and its witness only for
    /// the next arbiter.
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
    void take(const witness::Answer& answer);
    void note_life();
    void decide();
    bool commit(const Transaction& transaction);
    /// The transaction came through, or what hindered it.
    Reply done(const Verdict& verdict, const std::optional<Transaction>& transaction);

    Reply about_host(std::string_view question, const std::string& host);
    [[nodiscard]] Reply about_member(const std::string& host) const;
    /// Pacemaker may have fenced HOST while the witness was away, and does not do it again.
    void prove_death(const std::string& host);
    [[nodiscard]] Reply about_other_copy(const std::string& lun) const;
    Reply about_lun(std::string_view question, const Parted& parted);
    Reply about_solo(std::string_view question, const std::string& lun, std::int64_t revision);
    [[nodiscard]] std::string copies_beside(const std::string& host) const;
    [[nodiscard]] std::string state_text() const;

    Plan plan_;
    std::string boot_;
    Adapters adapters_;
    Trust trust_;
    // Corosync
    std::string ring_;
    Names members_;
    TimePoint ring_since_;
    bool was_quorate_ = false;
    std::map<std::string, TimePoint> gone_since_;
    std::map<std::string, TimePoint> member_since_;
    // The witness
    WitnessState seen_;
    std::optional<Presence> written_{}; ///< by this process, with its lease
    TimePoint written_at_{};
    std::optional<TimePoint> asked_{}; ///< when the last question that was answered was sent
    std::optional<TimePoint> read_{};  ///< when SEEN was read
    std::string witness_error_{"the witness has not been contacted yet"};
    std::map<std::string, std::pair<TimePoint, std::string>> silent_since_; ///< and which start
    bool condemned_ = false;
    // What follows
    Decision decision_;
    std::string reason_;
};

} // namespace twinsite::arbiter
