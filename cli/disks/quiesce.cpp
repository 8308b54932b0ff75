#include "cli/disks/quiesce.hpp"

#include "cli/disks/guests.hpp"

#include <fmt/format.h>

#include <future>
#include <list>

namespace twinsite::cli {

namespace {

constexpr Milliseconds longest_hold{60000};
constexpr Milliseconds for_the_agent{10000};
constexpr Milliseconds to_freeze{30000};
constexpr std::chrono::minutes to_migrate{5};

class HeldGuest {
public:
    HeldGuest(const Subject::User& user, Session host)
        : user_(user)
        , host_(std::move(host)) {}

    /// Of WISHED, what can be done. A guest that somebody else has paused or frozen stays so: its
    /// agent does not answer this question.
    Status look(Quiesce wished) {
        const bool runs = TRY(guest_is(host_, user_.domain, "running"));
        how_.pause = wished.pause && runs;
        how_.freeze = wished.freeze && runs &&
                      host_.execute(virsh("domfsinfo", user_.domain), {}, for_the_agent);
        return {};
    }

    void announce(const Tell& tell) const {
        const std::string& name = user_.vm->name;
        tell(host_.name(), how_.freeze
                               ? "freeze the file systems of " + name
                               : name + " is not frozen: its disks are taken as after a power cut");
        if (how_.pause) {
            tell(host_.name(), "pause " + name);
        }
    }

    Status hold() {
        if (how_.freeze) {
            TRY(host_.defer(virsh("domfsthaw", user_.domain), longest_hold));
            TRY(host_.execute(virsh("domfsfreeze", user_.domain), {}, to_freeze)
                    .map_error([&](const Error& error) {
                        return error.in(fmt::format("{} does not freeze (--no-freeze does without)",
                                                    user_.vm->name));
                    }));
        }
        if (how_.pause) {
            TRY(host_.defer(virsh("resume", user_.domain), longest_hold));
            TRY(host_.execute(virsh("suspend", user_.domain), {}, to_freeze));
        }
        return {};
    }

    /// An error also when it has not held still until now.
    Status release() {
        auto undone = host_.undo();
        escaped_ = !undone && (how_.freeze || how_.pause);
        return escaped_ ? undone : Status();
    }

    /// One that was migrated meanwhile has taken its state along.
    [[nodiscard]] Status follow() const {
        SystemClock clock;
        const bool free =
            !escaped_ || poll_until(clock, Deadline::after(clock, to_migrate), Milliseconds(1000),
                                    [&] { return release_anywhere().has_value(); });
        return free ? Status()
                    : fail(ErrorKind::timeout,
                           fmt::format("{0} may still be paused or frozen: run \"virsh resume "
                                       "{0}; virsh domfsthaw {0}\" on its host",
                                       user_.domain.child("name")->text));
    }

private:
    [[nodiscard]] Status release_anywhere() const {
        const auto live = TRY(look_at_cluster());
        const std::string node = TRY(host_of(live.state, user_.vm->name));
        if (node.empty()) {
            return {};
        }
        Session host = TRY(session_with(node));
        if (how_.pause && !TRY(guest_is(host, user_.domain, "running"))) {
            TRY(host.execute(virsh("resume", user_.domain)));
        }
        return how_.freeze ? host.execute(virsh("domfsthaw", user_.domain)) : Status();
    }

    const Subject::User& user_;
    Session host_;
    Quiesce how_;
    bool escaped_ = false;
};

/// No guest waits for another's turn. The first error, when all have ended.
Status all_at_once(std::list<HeldGuest>& guests, const std::function<Status(HeldGuest&)>& step) {
    std::list<std::future<Status>> under_way;
    for (HeldGuest& guest : guests) {
        under_way.push_back(std::async(std::launch::async, step, std::ref(guest)));
    }
    for (auto& each : under_way) {
        TRY(each.get());
    }
    return {};
}

Result<std::list<HeldGuest>> running_guests(const site::Topology& topology,
                                            const Subject& subject) {
    std::list<HeldGuest> guests;
    const auto live = TRY(look_at_cluster());
    for (const Subject::User& user : subject.users) {
        TRY(check_unmarked(live.cib, user.vm->name));
        if (const std::string node = TRY(host_of(live.state, user.vm->name)); !node.empty()) {
            Session host = TRY(session_with(node));
            TRY(check_runs_as_configured(host, topology, user.domain));
            guests.emplace_back(user, std::move(host));
        }
    }
    return guests;
}

} // namespace

Status while_quiesced(const site::Topology& topology, const Subject& subject, Quiesce how,
                      const Tell& tell, const std::function<Status()>& work) {
    auto guests = TRY(running_guests(topology, subject));
    TRY(all_at_once(guests, [&](HeldGuest& guest) { return guest.look(how); }));
    for (const HeldGuest& guest : guests) {
        guest.announce(tell);
    }
    const Status done = all_at_once(guests, &HeldGuest::hold).and_then(work);
    Status released = all_at_once(guests, &HeldGuest::release);
    Status followed;
    for (const HeldGuest& guest : guests) {
        const Status free = guest.follow();
        followed = followed ? free : followed;
    }
    TRY(followed);
    TRY(done);
    return released.map_error(
        [](const Error& error) { return error.in("a guest did not hold still"); });
}

} // namespace twinsite::cli
