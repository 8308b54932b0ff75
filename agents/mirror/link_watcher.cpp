#include "agents/mirror/link_watcher.hpp"

#include "agents/mirror/link_history.hpp"
#include "agents/mirror/takeover_offer.hpp"
#include "agents/mirror/verify_plan.hpp"

#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/drbd.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/mirror/run_state.hpp>
#include <twinsite/process/background_service.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/process/pipes.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <sys/stat.h>
#include <unistd.h>

#include <ctime>
#include <string>
#include <system_error>

namespace twinsite::mirror {

namespace {

/// How long DRBD may be silent before the cluster's membership is looked at again. While the peer
/// is lost, standing I/O waits for it.
constexpr Milliseconds quiet_span{1000};
constexpr Milliseconds quiet_span_alone{200};
constexpr Milliseconds timeout{5000};
constexpr Milliseconds catch_up_timeout{15000};

/// The life of the background process.
class Watch {
public:
    explicit Watch(const BackgroundLinkWatcher::Duty& duty)
        : duty_(duty)
        , history_(duty.resource)
        , peer_(duty.resource, duty.folders.run, clock_)
        , offer_(duty.resource, duty.folders, duty.node, runner_, clock_) {}

    void run(std::optional<pid_t> predecessor) {
        auto stream = process::LineStream::open({{"drbdsetup", "events2", duty_.resource}, {}, {}});
        if (!stream) {
            log::warning("{}: cannot monitor the replication link: {}", duty_.resource,
                         stream.error().message);
            return;
        }
        if (predecessor && !succeed(*predecessor, *stream)) {
            return; // the next monitor tries again
        }
        while (history_.state(clock_.now()) != LinkHistory::State::removed) {
            const bool up = history_.state(clock_.now()) == LinkHistory::State::up;
            const auto line = stream->next(up ? quiet_span : quiet_span_alone);
            if (!line) {
                break; // the next monitor begins anew
            }
            if (*line) {
                history_.take(**line, clock_.now());
                compared_ = false;
                if (history_.copies() != LinkHistory::Copies::unknown) {
                    note_finding();
                }
            } else if (!compared_) { // a quiet span after the last change
                compared_ = true;
                note_unsent();
            }
            peer_.look(history_);
            offer_.update(history_, peer_.record());
            note_aborted();
            tell();
        }
        offer_.withdraw();
        forget();
    }

private:
    /// Reads the current state, which DRBD reports before any event.
    bool catch_up(process::LineStream& stream) {
        const auto deadline = Deadline::after(clock_, catch_up_timeout);
        while (!deadline.passed(clock_)) {
            const auto line = stream.next(quiet_span);
            if (!line) {
                return false;
            }
            const std::string text = line->value_or("");
            history_.take(text, clock_.now());
            peer_.observe(history_);
            if (trim(text) == "exists -") {
                return history_.state(clock_.now()) != LinkHistory::State::unknown;
            }
        }
        return false;
    }

    /// PREDECESSOR works until this process receives the events of DRBD and Corosync, so none is
    /// missed.
    bool succeed(pid_t predecessor, process::LineStream& stream) {
        const TimePoint begun = clock_.now();
        if (!catch_up(stream)) {
            return false;
        }
        const auto stored = read_record(duty_.folders.run, duty_.resource);
        if (!supersedes(peer_.record(), stored, begun, clock_.now())) {
            return false;
        }
        const process::LockedBackground holder(
            RunState(duty_.folders.run, duty_.resource).watcher(), clock_);
        auto lock = holder.take_over(predecessor, Deadline::after(clock_, timeout));
        if (!lock) {
            log::warning("{}: cannot replace the link watcher: {}", duty_.resource,
                         lock.error().message);
            return false;
        }
        lock_ = *std::move(lock);
        compared_ = false;
        peer_.look(history_);
        log::notice("{}: replaced the link watcher of another release (process {})", duty_.resource,
                    predecessor);
        tell();
        return true;
    }

    /// What has changed since it was last noted and told, or could not be told then.
    void tell() {
        const auto state = history_.state(clock_.now());
        if (state == LinkHistory::State::unknown || state == LinkHistory::State::removed) {
            return;
        }
        const std::size_t losses = history_.losses(clock_.now());
        if (state != noted_ || history_.changes() != noted_changes_) {
            note(state, losses);
        }
        if (state == told_) {
            return;
        }
        if (state != logged_) {
            logged_ = state;
            log::at(state == LinkHistory::State::up ? log::Level::notice : log::Level::warning,
                    "{}: the replication link is {}; lost {} times in ten minutes", duty_.resource,
                    to_string(state), losses);
        }
        bool known = update(link_attribute(duty_.resource), std::string(to_string(state)));
        if (duty_.health) {
            // Never red: both sides see the same loss, and both may not be left.
            known = update(health_attribute(duty_.resource),
                           state == LinkHistory::State::up ? "green" : "yellow") &&
                    known;
        }
        if (known) {
            told_ = state;
        }
    }

    /// The monitor reconnects them, because only it cannot interfere with a stop.
    void note_aborted() {
        const std::string names = join(history_.aborted_peers(), " ");
        const auto file = RunState(duty_.folders.run, duty_.resource).shown(aborted_note);
        if (names != aborted_ && write_note(file, names)) {
            aborted_ = names;
        }
    }

    void note_finding() {
        const auto deadline = Deadline::after(clock_, timeout);
        const MemoryFile file(duty_.folders.state, duty_.folders.run, duty_.resource);
        if (const auto memory = file.load(); !memory || memory->differing_kib == 0) {
            return;
        }
        const auto seen = Drbd(duty_.resource, runner_).observe(deadline);
        if (!seen || !is_drbd_9(*seen)) {
            return;
        }
        const auto noted = file.update(
            [&](Memory& memory) {
                update_finding(memory, history_.copies(), out_of_sync_kib(*seen));
            },
            clock_, deadline);
        if (!noted) {
            log::warning("{}", noted.error().message);
        }
    }

    /// The next monitor mends it; the peer may die before.
    void note_unsent() {
        const auto deadline = Deadline::after(clock_, timeout);
        const MemoryFile file(duty_.folders.state, duty_.folders.run, duty_.resource);
        const auto seen = Drbd(duty_.resource, runner_).observe(deadline);
        const auto memory = file.load();
        if (!seen || !memory || unsent_since_verify(*seen, *memory) == 0) {
            return;
        }
        log::warning("{}: the peer is not replicating all of its writes", duty_.resource);
        if (const auto noted = file.update([](Memory& changed) { changed.peer_is_ahead = true; },
                                           clock_, deadline);
            !noted) {
            log::warning("{}", noted.error().message);
        }
    }

    void note(LinkHistory::State state, std::size_t losses) {
        noted_ = state;
        noted_changes_ = history_.changes();
        const LinkNote note{std::string(to_string(state)), std::to_string(losses),
                            fmt::format("{}.{}.{}", ::getpid(), begun_, noted_changes_)};
        static_cast<void>(write_link(duty_.folders, duty_.resource, note, std::time(nullptr)));
    }

    void forget() {
        std::error_code ignored;
        std::filesystem::remove(RunState(duty_.folders.run, duty_.resource).link(), ignored);
        remove(link_attribute(duty_.resource));
        if (duty_.health) {
            remove(health_attribute(duty_.resource));
        }
    }

    bool update(const std::string& name, const std::string& value) {
        return attrd::NodeAttribute(name, runner_)
            .set(value, Deadline::after(clock_, timeout))
            .has_value();
    }

    void remove(const std::string& name) {
        static_cast<void>(
            attrd::NodeAttribute(name, runner_).remove(Deadline::after(clock_, timeout)));
    }

    const BackgroundLinkWatcher::Duty& duty_;
    const std::time_t begun_ = std::time(nullptr);
    SystemClock clock_;
    process::SystemCommandRunner runner_;
    LinkHistory history_;
    PeerWatch peer_;
    TakeoverOffer offer_;
    FileDescriptor lock_;                ///< if it was taken over from a predecessor
    std::optional<std::string> aborted_; ///< as last noted
    bool compared_ = true;               ///< since the last change
    LinkHistory::State noted_ = LinkHistory::State::unknown;
    std::size_t noted_changes_ = 0;
    LinkHistory::State told_ = LinkHistory::State::unknown;
    LinkHistory::State logged_ = LinkHistory::State::unknown;
};

void watch(const BackgroundLinkWatcher::Duty& duty, std::optional<pid_t> predecessor) {
    // The attribute daemon's socket does not belong to root.
    const process::BackgroundService service(fmt::format("mirror({})", duty.resource),
                                             {CAP_DAC_OVERRIDE});
    Watch(duty).run(predecessor);
}

/// A new watcher would forget that the link is flapping, and invalidate a running verification.
/// Neither is a reason to keep one that writes no peer record.
bool replacement_can_wait(const BackgroundLinkWatcher::Duty& duty) {
    const auto memory = MemoryFile(duty.folders.state, duty.folders.run, duty.resource).load();
    const bool flapping =
        read_link(duty.folders, duty.resource).state == to_string(LinkHistory::State::flapping);
    return read_record(duty.folders.run, duty.resource).has_value() &&
           (flapping || (memory && memory->verify_begun != 0));
}

} // namespace

bool supersedes(const PeerRecord& own, const Result<PeerRecord>& stored, TimePoint begun,
                TimePoint now) {
    if (!stored) {
        return !is_newer_format(stored.error());
    }
    // Promotion is judged by what has happened since the last contact. After a contact of its own,
    // the successor has seen all of that.
    return own.contact && own.contact->seen >= begun &&
           own.contacts.size() >= stored->contacts.size() &&
           (own.members.seen() >= begun || !stored->members.fresh(now));
}

PeerWatch::PeerWatch(std::string_view resource, const std::filesystem::path& folder,
                     const Clock& clock)
    : resource_(resource)
    , folder_(folder)
    , clock_(clock)
    , record_(read_record(folder, resource).value_or(PeerRecord{})) {}

void PeerWatch::look(const LinkHistory& link) {
    observe(link);
    write();
}

void PeerWatch::observe(const LinkHistory& link) {
    const TimePoint now = clock_.now();
    const auto state = link.state(now);
    const bool up = state == LinkHistory::State::up || state == LinkHistory::State::flapping;
    if (up && link.was_alike() && link.peer_role() != Role::unknown) {
        record_.contact = Contact{.seen = now,
                                  .at = std::time(nullptr),
                                  .peer = link.peer_role(),
                                  .disk = link.peer_disk()};
    }
    link.note_contacts(record_, now, std::time(nullptr));
    look_at_members(now);
}

void PeerWatch::look_at_members(TimePoint now) {
    const bool unbroken = members_.has_value();
    if (!members_) {
        auto opened = quorum::Members::open();
        if (!opened) {
            if (!told_) {
                log::warning("cannot record the cluster membership: {}", opened.error().message);
            }
            told_ = true;
            return;
        }
        told_ = false;
        members_ = *std::move(opened);
    }
    const auto rings = members_->next();
    if (!rings) {
        members_.reset(); // the next look opens it anew; until then the record has a gap
        return;
    }
    for (const quorum::Ring& ring : *rings) {
        record_.members.take(ring, now, unbroken);
    }
}

/// In place and always of one size: it goes on when the disk is full.
void PeerWatch::write() {
    if (!open_.valid()) {
        if (const auto stored = read_record(folder_, resource_);
            !stored && is_newer_format(stored.error())) {
            return; // the monitor reports it
        }
        const auto file = RunState(folder_, resource_).peer();
        open_ =
            FileDescriptor(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
        if (open_.valid() && ::posix_fallocate(open_.get(), 0, record_size) != 0) {
            open_ = FileDescriptor();
        }
    }
    std::string text = text_of(record_);
    text.resize(record_size, '\n');
    if (!open_.valid() ||
        ::pwrite(open_.get(), text.data(), text.size(), 0) != static_cast<ssize_t>(text.size())) {
        open_ = FileDescriptor();
    }
}

BackgroundLinkWatcher::BackgroundLinkWatcher(Duty duty, Clock& clock)
    : duty_(std::move(duty))
    , process_(RunState(duty_.folders.run, duty_.resource).watcher(), clock) {}

Status BackgroundLinkWatcher::keep_watching() {
    std::error_code failed;
    std::filesystem::create_directories(duty_.folders.run, failed);
    if (const auto outdated = process_.outdated(); outdated && !replacement_can_wait(duty_)) {
        return process::run_in_background(FileDescriptor(), [&] { watch(duty_, outdated); });
    }
    const auto begun = process_.begin([&] { watch(duty_, std::nullopt); });
    return !begun && begun.error().kind == ErrorKind::conflict ? Status{} : begun;
}

Status BackgroundLinkWatcher::end(const Deadline& deadline) {
    // With the resource gone it ends by itself, and tidies up.
    return process_.end(deadline, timeout);
}

} // namespace twinsite::mirror
