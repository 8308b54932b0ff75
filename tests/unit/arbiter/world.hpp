// A cluster in which everything can be late, lost or dead, but in which the rules are the real
// ones: a model of Corosync, Pacemaker, DRBD, power and the witness, a tenth of a second after the
// other. Every host follows twinsite::arbiter; whoever acknowledges a write must have all that were
// acknowledged before.
#pragma once

#include <twinsite/arbiter/fencing.hpp>
#include <twinsite/arbiter/solo.hpp>
#include <twinsite/arbiter/transaction.hpp>
#include <twinsite/arbiter/vote.hpp>

#include <functional>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <vector>

namespace twinsite::arbiter::model {

using Time = int; ///< ms since the world began
inline constexpr Time tick = 100;

/// In ms. What docs/admin/isolation.md proves holds for these.
struct Timing {
    Time token = 4'300;
    Time consensus = 5'200;
    Time device = 5'000; ///< a vote that is not repeated so long is none
    Time sync = 8'000;   ///< Corosync waits so long for the vote after a change
    Time watchdog = 12'000;
    Time lease = 8'000;
    Bounds dead{};
    bool trusts_everyone = false; ///< a host counts as armed whatever it has published
};

/// etcd: one order of all changes, and leases.
class Witness {
public:
    bool commit(const Transaction& transaction, const std::string& owner);
    void renew_lease(const std::string& owner, Time until) { leases_[owner] = until; }
    void expire(Time now);
    [[nodiscard]] WitnessState read() const;

private:
    struct Value {
        std::string text;
        std::int64_t revision = 0;
        std::string owner{}; ///< of its lease
    };
    [[nodiscard]] bool holds(const Condition& condition) const;

    std::map<std::string, Value> values_;
    std::map<std::string, Time> leases_;
    std::int64_t revision_ = 0;
};

struct Host {
    std::string name;
    std::string site;
    double clock = 1.0; ///< how fast it runs
    bool power = true;
    int boot = 1;
    Time back_at = 0; ///< when it starts again, 0: not by itself

    // Corosync
    int ring = 0;
    Names members{};
    Time ring_at = 0;
    bool quorate = false;
    bool was_quorate = false;
    Time ends_at = 0; ///< without quorum, by its watchdog; 0: not

    bool armed = true;      ///< otherwise it keeps running without quorum
    bool disarming = false; ///< once the witness has confirmed the withdrawal

    // The arbiter
    Time stopped_until = 0; ///< the process hangs
    Time next_turn = 0;
    Time lease_from = -1'000'000;
    Time read_at = 0; ///< the witness
    Decision decision{};
    std::string memory{}; ///< of the witness, as last heard
    Time memory_at = 0;
    bool casts = false;
    Time cast_at = 0;
    std::map<std::string, Time> gone_at{};
    std::map<std::string, std::pair<Time, std::string>> silent_at{}; ///< and which start of it

    // Pacemaker
    struct Lost {
        int level = 1;
        Time level_at = 0;
        bool settled = false;
    };
    std::map<std::string, Lost> lost{}; ///< as this host would see them as DC
};

struct Copy {
    std::string host;
    int count = 0; ///< the writes it has are the first COUNT that were acknowledged
    bool promoted = false;
    bool alone = false; ///< may write without the other
    bool complete = true;
    bool asks = false;
    Time said_at = 0;      ///< when it last told the witness that it writes alone
    std::string trusted{}; ///< on disk: the memory of the witness that knows all about it
};

struct Lun {
    std::string name; ///< that of its home site
    std::vector<Copy> copies;
    bool connected = true;
    int connection = 0; ///< which one it is
    Time lost_at = 0;   ///< when the connection broke
    Time synced_at = 0;
    int acknowledged = 0;
    Time written_at = 0;
    Time looked_at = 0;
};

class World {
public:
    World(const std::map<std::string, int>& hosts_by_site, unsigned seed, Timing timing = {});

    void run(Time duration);

    // Faults. Hosts in one group hear each other.
    void partition(const std::vector<Names>& groups, bool storage = true, bool cluster = true);
    void heal();
    void kill(const std::string& host, Time back_after);
    void stop_arbiter(const std::string& host, Time duration);
    /// Its device fails, or its cluster services stop and leave the guests. Until the next call.
    void disarm(const std::string& host, bool disarms = true);
    void witness_sees(const std::string& host, bool sees) { sees_witness_[host] = sees; }
    void witness_up(bool up) { witness_up_ = up; }
    /// Somebody sets it up anew.
    void witness_forgets();
    void pdus_answer(const std::string& site, const std::string& from, bool answer) {
        pdu_answers_[{from, site}] = answer;
    }

    [[nodiscard]] Time now() const { return now_; }
    [[nodiscard]] const Host& host(const std::string& name) const { return hosts_.at(name); }
    [[nodiscard]] const Hosts& sites() const { return sites_; }
    /// For how long nobody has acknowledged a write to the LUN of SITE.
    [[nodiscard]] Time standing(const std::string& site) const;
    [[nodiscard]] const std::string& writer(const std::string& site) const;
    /// What must never be, "" so far.
    [[nodiscard]] const std::string& violation() const { return violation_; }
    [[nodiscard]] const std::string& history() const { return history_; }
    /// Who lost its power or ended itself, and was not killed by kill().
    [[nodiscard]] const Names& ended() const { return ended_; }
    std::mt19937& dice() { return dice_; }
    Time between(Time low, Time high);

private:
    void note(const std::string& what);
    void later(Time delay, std::function<void()> what);
    void end(Host& host, const std::string& why);
    [[nodiscard]] bool same_group(const std::map<std::string, int>& groups, const std::string& one,
                                  const std::string& other) const;
    /// COMMIT what SEEN asks for, there and back; ANSWER gets whether it was done.
    void ask(Host& host, std::function<std::optional<Transaction>(const WitnessState&)> what,
             std::function<void(bool, const WitnessState&)> answer);

    void corosync();
    void form_rings();
    void count_votes(Host& host);
    void arbiter(Host& host);
    void turn(Host& host);
    void heard(Host& host, Time sent, const WitnessState& seen);
    [[nodiscard]] Standing standing_of(const Host& host) const;
    [[nodiscard]] Time on_clock_of(const Host& host, Time duration) const;
    [[nodiscard]] Silence silence(const Host& host, const std::string& other) const;

    void pacemaker(Host& dc);
    void fence(Host& dc, const std::string& target, Host::Lost& lost);
    void promote(Host& dc, Lun& lun);

    void drbd(Lun& lun);
    void connect(Lun& lun);
    void write(Lun& lun);
    [[nodiscard]] Parted parted(const Lun& lun, const Copy& copy) const;
    [[nodiscard]] Milliseconds notice() const {
        return Milliseconds(timing_.token + timing_.consensus);
    }
    void ask_for_solo(Lun& lun, Copy& copy);
    void end_solo(Lun& lun, Copy& copy);

    Timing timing_;
    std::mt19937 dice_;
    Time now_ = 0;
    Hosts sites_;
    std::map<std::string, Host> hosts_;
    std::map<std::string, int> cluster_group_;
    std::map<std::string, int> storage_group_;
    std::map<Names, Time> forming_; ///< when these will agree on a membership
    int rings_ = 0;
    Witness witness_;
    bool witness_up_ = true;
    std::map<std::string, bool> sees_witness_;
    std::map<std::pair<std::string, std::string>, bool> pdu_answers_;
    std::vector<Lun> luns_;
    std::multimap<Time, std::function<void()>> later_;
    std::string violation_;
    std::string history_;
    Names ended_;
};

} // namespace twinsite::arbiter::model
