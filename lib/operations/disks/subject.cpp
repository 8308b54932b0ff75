#include "lib/operations/guest/commands.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/disks/subject.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <list>

namespace twinsite::operations {

namespace {

using Disks = std::vector<site::DomainDisk>;

Result<Disks> disks_of_vm(const site::Topology& topology, const std::string& name) {
    const site::Vm* vm = TRY(find_vm(topology, name));
    const site::Xml domain = TRY(read_domain(*vm));
    Disks disks = site::domain_disks(topology, domain);
    for (const site::DomainDisk& disk : disks) {
        if (disk.volume == nullptr || !vm->uses(*disk.lun, *disk.volume)) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} of {} is {}, which is not on any of its LUNs", disk.device,
                                    name, disk.place));
        }
        if (site::capabilities_of(*disk.lun).image_files && disk.bytes > 0) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} of {} is a slice of an image file, which is not supported",
                                    disk.device, name));
        }
    }
    return disks;
}

Result<Disks> disks_of_lun(const site::Topology& topology, const std::string& name) {
    const auto lun = std::ranges::find(topology.luns, name, &site::Lun::name);
    if (lun == topology.luns.end()) {
        return bad_request(unknown_object("LUN", name, {}));
    }
    Disks disks;
    for (const site::Volume& volume : lun->volumes) {
        if (lun->is_grant_volume(volume)) {
            continue; // an old grant record would admit old instances again
        }
        const std::string place = site::volume_name(*lun, volume);
        disks.push_back({place, place, &*lun, &volume});
    }
    return disks;
}

/// NAME: "red+data".
Result<Disks> disks_of_volume(const site::Topology& topology, const std::string& name) {
    const std::string place = join(split(name, "+"), "/");
    Disks disks = TRY(disks_of_lun(topology, place.substr(0, place.find('/'))));
    std::erase_if(disks, [&](const site::DomainDisk& disk) { return disk.place != place; });
    return disks.empty() ? bad_request(unknown_object("volume", place, {})) : Result<Disks>(disks);
}

/// A disk that is not recognized, one of multipath for example, may be anywhere on the VM's LUNs.
bool may_touch(const Disks& of_vm, const Disks& others) {
    return std::ranges::any_of(of_vm, [&](const site::DomainDisk& disk) {
        return disk.volume == nullptr ||
               std::ranges::any_of(others, [&](const auto& other) { return disk.overlaps(other); });
    });
}

constexpr Milliseconds to_snapshot{30000};
constexpr Milliseconds for_the_agent{10000};
constexpr Milliseconds to_pause{30000};
constexpr std::chrono::minutes to_migrate{5};

class HeldGuest {
public:
    HeldGuest(Environment& env, const Subject::User& user, Session host)
        : env_(env)
        , user_(user)
        , host_(std::move(host)) {}

    /// Of WISHED, what can be done. A guest that somebody else has paused or frozen stays so: its
    /// agent does not answer this question.
    Status look(Quiesce wished) {
        const bool runs = TRY(guest_is(host_, user_.domain, "running"));
        how_.freeze_timeout = wished.freeze_timeout;
        how_.freeze_optional = wished.freeze_optional;
        how_.pause = wished.pause && runs;
        how_.freeze =
            wished.freeze && runs && host_.execute(commands_.file_systems(), {}, for_the_agent);
        return {};
    }

    [[nodiscard]] bool frozen() const { return how_.freeze && !freeze_failed_; }

    void announce() const {
        const std::string& name = user_.vm->name;
        env_.reporter.activity(
            host_.name(), how_.freeze
                              ? "freeze the file systems of " + name
                              : name + " is not frozen: its snapshot will be crash-consistent");
        if (how_.pause) {
            env_.reporter.activity(host_.name(), "pause " + name);
        }
    }

    Status hold() {
        const Milliseconds longest_hold = how_.freeze_timeout + to_snapshot;
        if (how_.freeze) {
            TRY(host_.defer(commands_.thaw(), longest_hold));
            const Status done = host_.execute(commands_.freeze(), {}, how_.freeze_timeout);
            freeze_failed_ = !done;
            if (!done && !how_.freeze_optional) {
                return fail(
                    done.error().in(user_.vm->name +
                                    " could not be frozen (see --freeze-timeout and --no-freeze)"));
            }
            if (!done) { // it is still thawed afterwards, because the freeze may be partial or late
                env_.reporter.warning(fmt::format(
                    "warning: {} could not be frozen, so its backup is only crash-consistent: {}",
                    user_.vm->name, done.error().message));
            }
        }
        if (how_.pause) {
            TRY(host_.defer(commands_.resume(), longest_hold));
            TRY(host_.execute(commands_.suspend(), {}, to_pause));
        }
        return {};
    }

    /// An error also when it has not held still until now.
    Status release() {
        auto undone = host_.undo();
        // Windows thaws after 10 s. The snapshots are still of one moment, as without an agent.
        if (!undone && undone.error().message.find("fsfreeze is limited") != std::string::npos) {
            env_.reporter.activity(host_.name(),
                                   user_.vm->name +
                                       " thawed early; its snapshot is only crash-consistent");
            how_.freeze = false;
            return {};
        }
        escaped_ = !undone && (how_.freeze || how_.pause);
        return escaped_ && (how_.pause || !freeze_failed_) ? undone : Status();
    }

    /// One that was migrated meanwhile has taken its state along.
    [[nodiscard]] Status follow() const {
        const bool free =
            !escaped_ || poll_until(env_.clock, env_.deadline(to_migrate), Milliseconds(1000),
                                    [&] { return release_anywhere().has_value(); });
        return free ? Status()
                    : fail(ErrorKind::timeout,
                           fmt::format("{0} may still be paused or frozen: run \"virsh resume "
                                       "{0}; virsh domfsthaw {0}\" on its host",
                                       user_.domain.child("name")->text));
    }

private:
    [[nodiscard]] Status release_anywhere() const {
        const auto live = TRY(read_cluster(env_));
        const std::string node = TRY(host_of(live.state, user_.vm->name));
        if (node.empty()) {
            return {};
        }
        Session host = TRY(env_.remote.open_session(node));
        if (how_.pause && !TRY(guest_is(host, user_.domain, "running"))) {
            TRY(host.execute(commands_.resume()));
        }
        return how_.freeze ? host.execute(commands_.thaw()) : Status();
    }

    Environment& env_;
    const Subject::User& user_;
    DomainCommands commands_{user_.domain};
    Session host_;
    Quiesce how_;
    bool escaped_ = false;
    bool freeze_failed_ = false;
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

Result<std::list<HeldGuest>> running_guests(Environment& env, const site::Topology& topology,
                                            const Subject& subject) {
    std::list<HeldGuest> guests;
    const auto live = TRY(read_cluster(env));
    for (const Subject::User& user : subject.users) {
        TRY(check_unmarked(live.cib, user.vm->name));
        if (const std::string node = TRY(host_of(live.state, user.vm->name)); !node.empty()) {
            Session host = TRY(env.remote.open_session(node));
            TRY(check_runs_as_configured(host, topology, user.domain));
            guests.emplace_back(env, user, std::move(host));
        }
    }
    return guests;
}

} // namespace

Result<std::string> subject_key(const site::Topology& topology, const std::string& word) {
    const bool has_slash = word.find('/') != std::string::npos;
    if (!has_slash &&
        (word.starts_with("vm:") || word.starts_with("lun:") || word.starts_with("volume:"))) {
        return word;
    }
    // The key is part of the names of files and logical volumes.
    if (const auto parts = split(word, "/");
        has_slash && parts.size() == 2 && word.find(':') == std::string::npos) {
        return "volume:" + join(parts, "+");
    }
    std::vector<std::string> known;
    std::ranges::transform(topology.vms, std::back_inserter(known), &site::Vm::name);
    const bool is_vm = std::ranges::count(known, word) > 0;
    std::ranges::transform(topology.luns, std::back_inserter(known), &site::Lun::name);
    const auto meanings = std::ranges::count(known, word);
    if (meanings == 1) {
        return (is_vm ? "vm:" : "lun:") + word;
    }
    return meanings == 0
               ? bad_request(unknown_object("VM or LUN", word, known))
               : bad_request(fmt::format("{0} is a VM and a LUN: write vm:{0} or lun:{0}", word));
}

Result<Subject> find_subject(const site::Topology& topology, const std::string& word) {
    Subject subject;
    subject.key = TRY(subject_key(topology, word));
    const std::string name = subject.key.substr(subject.key.find(':') + 1);
    subject.disks = TRY(subject.is_vm()                   ? disks_of_vm(topology, name)
                        : subject.key.starts_with("lun:") ? disks_of_lun(topology, name)
                                                          : disks_of_volume(topology, name));
    if (subject.disks.empty()) {
        return fail(ErrorKind::conflict, name + " has no disk");
    }
    for (const site::Vm& vm : topology.vms) {
        if (std::ranges::none_of(subject.disks,
                                 [&](auto& disk) { return vm.uses(*disk.lun, *disk.volume); })) {
            continue;
        }
        site::Xml domain = TRY(read_domain(vm));
        if (may_touch(site::domain_disks(topology, domain), subject.disks)) {
            subject.users.push_back({&vm, std::move(domain)});
        }
    }
    return subject;
}

Result<std::string> while_quiesced(Environment& env, const site::Topology& topology,
                                   const Subject& subject, Quiesce how,
                                   const std::function<Status()>& work) {
    auto guests = TRY(running_guests(env, topology, subject));
    TRY(all_at_once(guests, [&](HeldGuest& guest) { return guest.look(how); }));
    for (const HeldGuest& guest : guests) {
        guest.announce();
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
    if (!released) {
        return fail(
            released.error().in("a guest did not stay frozen or paused during the snapshot"));
    }
    // A volume without VMs may have other initiators.
    const bool only_guests = std::ranges::all_of(subject.disks, [&](const site::DomainDisk& disk) {
        return std::ranges::any_of(subject.users, [&](const auto& user) {
            return user.vm->uses(*disk.lun, *disk.volume);
        });
    });
    if (!only_guests || !std::ranges::all_of(guests, &HeldGuest::frozen)) {
        return "crash-consistent";
    }
    return guests.empty() ? "stopped" : "frozen";
}

} // namespace twinsite::operations
