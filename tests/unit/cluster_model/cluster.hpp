// A cluster under the policy "arbitrated", in steps of half a second. The arbiters, the fence
// agent's steps, the self-fencing rule and the grant rules are the product's code. Corosync,
// Pacemaker, DRBD, the resource agents and the guests are modeled. Witness requests take no time
// here; tests/unit/arbiter/world.hpp covers their races.
#pragma once

#include "arbiter/arbiter.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/arbiter/world.hpp"

#include <twinsite/grant/grant.hpp>

#include <array>
#include <bitset>
#include <memory>
#include <unordered_set>

namespace twinsite::cluster_model {

using Time = int; ///< ms
using Id = std::size_t;
inline constexpr Id most_hosts = 6;
inline constexpr Id nobody = most_hosts;
using Set = std::bitset<most_hosts>;
inline constexpr Time tick = 500;

struct Options {
    std::array<Id, 2> hosts{2, 2}; ///< per site; the first one has the storage
    Time detection = 4'500;        ///< of a lost member by Corosync
    Time guest_shutdown = 60'000;
    Time reboot = 30'000;
    bool grants = false;
};

enum class Fault {
    // Of a host
    crash,
    reboot,
    shutdown,
    power_on,
    lose_witness,
    isolate,
    isolate_corosync,
    hang_arbiter,
    hang_controller,
    // Of a site
    lose_site,
    shut_down_site,
    move_lun,
    // Of the cluster
    partition,
    partition_corosync,
    partition_storage,
    heal,
    toggle_witness,
    lose_pdus,
    // An administrator's mistakes, with a host or its VM
    virsh_create,
    virsh_migrate,
    false_confirm,
};

struct Event {
    Fault fault = Fault::heal;
    Id target = 0;
};

enum class Level { contained, allowed, power, noted, dead };

struct Fencing {
    Level level = Level::contained;
    Time since = 0;
};

/// What a reboot clears.
struct Runtime {
    int ring = 0;
    Set members{};
    Time ring_at = 0;
    Time broken_at = 0; ///< since when a member has been unreachable, or 0
    bool quorate = false;
    bool votes = false;
    Time voted_at = 0;
    Time last_quorum = 0;
    Time arbiter_hangs_until = 0;
    Time controller_hangs_until = 0;
    bool leaving = false;
    std::array<Time, most_hosts> start_failed_at{}; ///< by VM
    // The CIB
    Set down{};
    std::array<Fencing, most_hosts> fencing{};
    std::array<Set, most_hosts> vms_on{};
    std::array<Set, most_hosts> luns_on{};
    std::array<std::string, most_hosts> holds{}; ///< by VM: the constraint of the fence agent
};

struct Host {
    std::string name{};
    Id site = 0;
    bool power = false;
    int boots = 0;
    Time boots_at = 0;
    bool lacks_witness = false;
    bool isolated = false;
    bool corosync_isolated = false;
    bool announced_shutdown = false;
    Time heard_at = 0; ///< when its partition last reached the witness
    Runtime run{};
    std::optional<arbiter::Arbiter> arbiter{};
};

struct Replica {
    Id host = 0;
    int writes = 0;
    bool promoted = false;
    bool up_to_date = true;
    bool peer_outdated = false;
    bool peer_was_unpromoted = false;
    bool looks_in_sync = false;
    grant::Record grants{};
};

/// LUN n is at home in site n, and replica n is there.
struct Lun {
    std::string name{};
    Id preferred = 0;
    std::array<Replica, 2> replicas{};
    bool connected = true;
    Time changed_at = 0;
    int acknowledged = 0;

    [[nodiscard]] bool in_sync() const {
        return connected && replicas[0].up_to_date && replicas[1].up_to_date;
    }
};

enum class Phase { starting, running, migrating, stopping, gone };

/// VM n is at home on host n, and uses the LUN of that site.
struct Instance {
    Id vm = 0;
    Id host = 0;
    Phase phase = Phase::starting;
    Time since = 0;
    Time wrote_at = 0;
    Id destination = nobody;
    int serial = 0;
    bool managed = true;
    std::optional<std::int64_t> objection{};
    std::string initiator{};
};

struct State {
    Time now = 1'000'000;
    std::vector<Host> hosts{};
    std::array<Lun, 2> luns{};
    std::vector<Instance> instances{};
    std::array<int, most_hosts> newest_writer{};
    std::array<int, most_hosts> starts{};
    int serial = 0;
    int resets = 0;
    bool corosync_partition = false;
    bool storage_partition = false;
    bool witness_down = false;
    Time witness_up_at = 0;
    std::array<bool, 2> pdu_down{};
    bool mistaken = false; ///< a second instance may exist, but only the newest may write
    arbiter::model::Witness witness{};
    arbiter::WitnessState records{};
    std::array<Time, most_hosts> lease_ends{};
    std::string violation{};
    std::string history{};
};

class Cluster {
public:
    struct Snapshot {
        State state;
        std::map<std::filesystem::path, std::string> files;
    };

    /// Runs until all VMs write.
    explicit Cluster(const Options& options = {});
    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;
    ~Cluster();

    [[nodiscard]] Snapshot snapshot() const;
    void restore(const Snapshot& snapshot);
    [[nodiscard]] const State& state() const { return *state_; }
    void run(Time duration);

    // faults.cpp
    [[nodiscard]] std::vector<Event> events(bool with_mistakes = false) const;
    [[nodiscard]] std::string describe(const Event& event) const;
    /// False if the event would change nothing.
    bool apply(const Event& event);
    void repair();

    // properties.cpp
    /// Runs until nothing changes any more, then checks liveness.
    void settle();
    /// The host on which VM is writing, or nobody.
    [[nodiscard]] Id writer(Id vm) const;
    [[nodiscard]] bool all_write() const;
    /// A hash of the state without its timers and counters.
    [[nodiscard]] std::uint64_t fingerprint() const;
    [[nodiscard]] std::size_t states_seen() const { return seen_.size(); }

private:
    class Ports;
    class Tools;

    [[nodiscard]] Id size() const { return state_->hosts.size(); }
    [[nodiscard]] Id quorum() const { return std::max(options_.hosts[0], options_.hosts[1]) + 1; }
    [[nodiscard]] Time now() const { return state_->now; }
    [[nodiscard]] Host& host(Id id) { return state_->hosts[id]; }
    [[nodiscard]] const Host& host(Id id) const { return state_->hosts[id]; }
    [[nodiscard]] std::string vm_name(Id vm) const { return "guest-" + host(vm).name; }
    void note(const std::string& text);
    void violate(const std::string& text);

    // cluster.cpp
    [[nodiscard]] arbiter::Plan plan_for(Id id) const;
    [[nodiscard]] Set reachable(Id id) const;
    [[nodiscard]] bool has_witness(Id id) const;
    [[nodiscard]] Set vms_on(Id id) const;
    [[nodiscard]] Set luns_on(Id id) const;
    void boot(Id id);
    void power_off(Id id);
    void reset(Id id, const std::string& why);
    void form_ring(const Set& members);
    void corosync();
    void count_votes(Id id);
    void run_arbiter(Id id);
    void expire_leases();
    arbiter::Reply ask(Id id, const std::vector<std::string>& words);

    // product.cpp: all that differs between releases of the product
    void start_arbiter(Id id, arbiter::Arbiter::Adapters adapters);
    void stop_arbiter(Id id);
    bool must_self_fence(Id id);

    // storage.cpp
    [[nodiscard]] bool storage_link(Id one, Id other) const;
    void replicate(Lun& lun);
    void monitor(Lun& lun, Replica& replica);
    void end_solo(const Lun& lun, const Replica& replica);
    bool permits(const char* question, const Lun& lun, const Replica& replica);
    bool promote(Lun& lun, Id site);
    Replica* serving(const Instance& instance);
    void start_guest(Instance& instance);
    void run_guest(Instance& instance);
    void write(Instance& instance);

    // pacemaker.cpp
    void pacemaker(Id dc);
    [[nodiscard]] Id executor(Id dc) const;
    arbiter::Proof fence_step(Id dc, const char* step, Id target);
    void fence(Id dc, Id target);
    void mark_down(const Set& members, Id target);
    [[nodiscard]] bool obeys(Id dc, Id id) const;
    void place_lun(Id dc, Lun& lun);
    void place_vm(Id dc, Id vm);
    void finish_shutdown(Id id);

    bool apply_to_host(Fault fault, Id id);
    bool apply_mistake(Fault fault, Id id);
    [[nodiscard]] bool may_be_outvoted(Id id) const;
    [[nodiscard]] bool must_serve(const Lun& lun, Id site) const;
    [[nodiscard]] std::string outage() const;

    Options options_;
    testing::ScratchDirectory disks_;
    std::vector<std::unique_ptr<Ports>> ports_;
    std::unique_ptr<State> state_ = std::make_unique<State>();
    std::unordered_set<std::uint64_t> seen_;
    std::unordered_set<std::uint64_t> stable_; ///< states in which settle() has waited in full
};

} // namespace twinsite::cluster_model
