// Hosts, Corosync and the witness.
#include "tests/unit/cluster_model/cluster.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cluster_model {

/// The surroundings of one arbiter.
class Cluster::Ports final : public quorum::Device, public witness::Witness, public Clock {
public:
    Ports(Cluster& cluster, Id id)
        : cluster_(cluster)
        , id_(id) {}

    [[nodiscard]] TimePoint now() const override { return TimePoint(Milliseconds(cluster_.now())); }
    void pause(Milliseconds /*duration*/) override { cluster_.violate("an arbiter sleeps"); }

    [[nodiscard]] int descriptor() const override { return -1; }
    [[nodiscard]] const quorum::Membership& membership() const override { return membership_; }
    [[nodiscard]] bool quorate() const override { return node().quorate; }
    [[nodiscard]] bool joined() const override { return true; }
    [[nodiscard]] bool is_attached() const override { return true; }
    Status attach() override { return {}; }
    Status look() override {
        membership_.ring = std::to_string(node().ring);
        membership_.nodes.clear();
        for (std::uint32_t id = 0; id < most_hosts; ++id) {
            if (node().members[id]) {
                membership_.nodes.push_back(id + 1);
            }
        }
        return {};
    }
    Status vote(bool yes) override {
        node().votes = yes;
        node().voted_at = cluster_.now();
        return {};
    }

    Status renew_lease(Milliseconds life, const Deadline& /*deadline*/) override {
        TRY(connect());
        const Time end = cluster_.now() + static_cast<Time>(life.count());
        cluster_.state_->lease_ends.at(id_) = end;
        cluster_.state_->witness.renew_lease(cluster_.host(id_).name, end);
        return {};
    }
    Result<witness::Answer> commit(const arbiter::Transaction& transaction,
                                   const Deadline& /*deadline*/) override {
        TRY(connect());
        State& state = *cluster_.state_;
        const bool done = state.witness.commit(transaction, cluster_.host(id_).name);
        if (done && !transaction.then.empty()) {
            state.records = state.witness.read();
        }
        return witness::Answer{done, state.records};
    }

private:
    [[nodiscard]] Runtime& node() const { return cluster_.host(id_).run; }
    [[nodiscard]] Status connect() const {
        return cluster_.has_witness(id_) ? Status() : fail(ErrorKind::unreachable, "timed out");
    }

    Cluster& cluster_;
    Id id_;
    quorum::Membership membership_{};
};

Cluster::Cluster(const Options& options)
    : options_(options) {
    for (Id site = 0; site < 2; ++site) {
        state_->luns.at(site) = {.name = site == 0 ? "red" : "blue", .preferred = site};
        state_->luns.at(site).replicas[1].host = options.hosts[0];
        for (Id number = 0; number < options.hosts.at(site); ++number) {
            ports_.push_back(std::make_unique<Ports>(*this, size()));
            state_->hosts.push_back(
                {.name = fmt::format("rz{}-{}", site + 1, static_cast<char>('a' + number)),
                 .site = site,
                 .boots_at = now()});
        }
    }
    run(90'000);
    state_->history.clear();
}

Cluster::~Cluster() = default;

Cluster::Snapshot Cluster::snapshot() const {
    Snapshot saved{*state_, {}};
    for (const auto& file : std::filesystem::directory_iterator(disks_.path())) {
        saved.files[file.path()] = read_file(file.path()).value();
    }
    return saved;
}

void Cluster::restore(const Snapshot& snapshot) {
    state_ = std::make_unique<State>(snapshot.state);
    for (const auto& [file, text] : snapshot.files) {
        if (!write_note(file, text)) {
            violate("cannot restore " + file.string());
        }
    }
}

void Cluster::note(const std::string& text) {
    state_->history += fmt::format("{:7.1f} {}\n", now() / 1000.0, text);
}

void Cluster::violate(const std::string& text) {
    if (state_->violation.empty()) {
        state_->violation = text;
        note("VIOLATION " + text);
    }
}

arbiter::Plan Cluster::plan_for(Id id) const {
    site::Topology topology;
    topology.policy.isolation = site::Isolation::arbitrated;
    for (Id each = 0; each < size(); ++each) {
        site::Node& node = topology.nodes.emplace_back();
        node.name = host(each).name;
        node.site = node.name.substr(0, 3);
        node.id = static_cast<std::uint32_t>(each + 1);
    }
    arbiter::Plan plan = arbiter::plan_of(topology, host(id).name).value();
    for (Id each = 0; each < size(); ++each) {
        const std::string& lun = state_->luns.at(host(each).site).name;
        plan.luns[lun] = {topology.nodes[each].site, {"rz1-a", "rz2-a"}};
        plan.vms[vm_name(each)] = {lun};
    }
    return plan;
}

Set Cluster::reachable(Id id) const {
    Set found;
    const Host& from = host(id);
    for (Id other = 0; other < size(); ++other) {
        const Host& to = host(other);
        const bool blocked = from.corosync_isolated || to.corosync_isolated ||
                             (state_->corosync_partition && from.site != to.site);
        found[other] = from.power && to.power && (other == id || !blocked);
    }
    return found;
}

bool Cluster::has_witness(Id id) const {
    return host(id).power && !host(id).lacks_witness && !host(id).isolated && !state_->witness_down;
}

Set Cluster::vms_on(Id id) const {
    Set vms;
    for (const Instance& instance : state_->instances) {
        if (instance.host == id || instance.destination == id) {
            vms.set(instance.vm);
        }
    }
    return vms;
}

Set Cluster::luns_on(Id id) const {
    Set luns;
    for (Id lun = 0; lun < 2; ++lun) {
        const Replica& replica = state_->luns.at(lun).replicas.at(host(id).site);
        luns[lun] = replica.host == id && replica.promoted;
    }
    return luns;
}

void Cluster::boot(Id id) {
    Host& node = host(id);
    note(node.name + " boots");
    node.power = true;
    node.boots_at = 0;
    node.announced_shutdown = false;
    ++node.boots;
    start_arbiter(id, {*ports_[id], *ports_[id], *ports_[id]});
}

void Cluster::power_off(Id id) {
    Host& node = host(id);
    node.power = false;
    node.boots_at = 0;
    node.run = {};
    node.arbiter.reset();
    std::erase_if(state_->instances, [&](const Instance& each) { return each.host == id; });
    for (Lun& lun : state_->luns) {
        Replica& replica = lun.replicas.at(node.site);
        if (replica.host == id) {
            replicate(lun);
            replica.promoted = replica.looks_in_sync = replica.peer_was_unpromoted = false;
            replica.up_to_date = replica.up_to_date && replica.peer_outdated; // else Consistent
        }
    }
}

void Cluster::reset(Id id, const std::string& why) {
    note(host(id).name + " " + why);
    power_off(id);
    host(id).boots_at = now() + options_.reboot;
    ++state_->resets;
}

/// Either CIB may win a merge, so a host counts as down if it does in any of them.
void Cluster::form_ring(const Set& members) {
    Set down;
    std::array<std::string, most_hosts> holds;
    std::string names;
    for (Id id = 0; id < size(); ++id) {
        if (members[id]) {
            down |= host(id).run.down;
            holds = std::max(holds, host(id).run.holds);
            names += " " + host(id).name;
        }
    }
    note("membership:" + names);
    ++state_->serial;
    for (Id id = 0; id < size(); ++id) {
        if (Runtime& node = host(id).run; members[id]) {
            node.ring = state_->serial;
            node.members = members;
            node.ring_at = now();
            node.broken_at = 0;
            node.down = down & ~members;
            node.holds = holds;
            node.fencing.fill({Level::contained, now()});
        }
    }
}

void Cluster::corosync() {
    Set changed;
    Set waiting;
    for (Id id = 0; id < size(); ++id) {
        Runtime& node = host(id).run;
        const Set group = reachable(id);
        const bool broken = (node.members & ~group & ~node.down).any();
        node.broken_at = !broken ? 0 : node.broken_at != 0 ? node.broken_at : now() - tick;
        changed[id] = node.members != group;
        waiting[id] = broken && now() - node.broken_at < options_.detection;
        for (Id other = 0; has_witness(id) && other < size(); ++other) {
            host(other).heard_at = group[other] ? now() : host(other).heard_at;
        }
    }
    for (Id id = 0; id < size(); ++id) {
        if (const Set group = changed[id] ? reachable(id) : Set();
            group.any() && (group & waiting).none()) {
            form_ring(group);
            changed &= ~group;
        }
    }
}

/// Quorum keeps its value while a membership is forming or waiting for its quorum devices.
void Cluster::count_votes(Id id) {
    Runtime& node = host(id).run;
    bool quorate = node.members.count() >= quorum();
    for (Id member = 0; member < size(); ++member) {
        if (const Runtime& other = host(member).run; node.members[member]) {
            const auto timeout = site::Times::arbiter_device_timeout_ms;
            if (node.broken_at != 0 ||
                (other.voted_at < node.ring_at && node.ring_at - other.voted_at < timeout &&
                 now() - node.ring_at < site::arbiter_sync_timeout_ms)) {
                return;
            }
            quorate = quorate || (other.votes && now() - other.voted_at <= timeout);
        }
    }
    if (std::exchange(node.quorate, quorate) != quorate) {
        note(host(id).name + (quorate ? " has quorum" : " loses quorum"));
    }
}

void Cluster::run_arbiter(Id id) {
    Host& node = host(id);
    if (node.run.members.none() || now() < node.run.arbiter_hangs_until) {
        return;
    }
    if (std::exchange(node.run.arbiter_hangs_until, 0) != 0) { // systemd replaces it
        start_arbiter(id, {*ports_[id], *ports_[id], *ports_[id]});
    }
    arbiter::Arbiter& daemon = *node.arbiter;
    static_cast<void>(daemon.look());
    if (now() % 1'000 == 0 || daemon.is_deciding()) {
        daemon.turn();
    }
    static_cast<void>(daemon.vote());
    if (daemon.is_condemned()) {
        reset(id, "self-fences on request");
    }
}

arbiter::Reply Cluster::ask(Id id, const std::vector<std::string>& words) {
    return host(id).run.members.none() || host(id).run.arbiter_hangs_until != 0
               ? arbiter::Reply{arbiter::Proof::not_yet, 0, "timed out"}
               : host(id).arbiter->answer(words);
}

void Cluster::expire_leases() {
    if (std::ranges::count(state_->lease_ends, now()) > 0) {
        state_->witness.expire(now());
        state_->records = state_->witness.read();
    }
}

void Cluster::run(Time duration) {
    for (const Time end = now() + duration; now() < end && state_->violation.empty();) {
        state_->now += tick;
        expire_leases();
        for (Id id = 0; id < size(); ++id) {
            if (host(id).boots_at != 0 && now() >= host(id).boots_at) {
                boot(id);
            }
        }
        corosync();
        for (Id id = 0; id < size(); ++id) {
            run_arbiter(id);
        }
        for (Id id = 0; id < size(); ++id) {
            count_votes(id);
            if (host(id).power && must_self_fence(id)) {
                reset(id, "self-fences without quorum");
            }
        }
        for (Lun& lun : state_->luns) {
            replicate(lun);
            monitor(lun, lun.replicas[0]);
            monitor(lun, lun.replicas[1]);
        }
        for (Id id = 0; id < size(); ++id) {
            pacemaker(id);
            finish_shutdown(id);
        }
        for (Instance& instance : state_->instances) {
            run_guest(instance);
        }
        std::erase_if(state_->instances,
                      [](const auto& each) { return each.phase == Phase::gone; });
        seen_.insert(fingerprint());
    }
}

} // namespace twinsite::cluster_model
