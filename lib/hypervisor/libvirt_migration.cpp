#include "lib/hypervisor/libvirt_implementation.hpp"
#include "lib/hypervisor/libvirt_xen.hpp"
#include "lib/hypervisor/outgoing_connections.hpp"
#include "lib/hypervisor/status_files.hpp"
#include "lib/hypervisor/typed_parameters.hpp"

#include <twinsite/hypervisor/libvirt.hpp>
#include <twinsite/hypervisor/migration_tuning.hpp>

#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <string_view>

namespace twinsite::hypervisor {

namespace {

constexpr Milliseconds progress_interval{1000};
constexpr Milliseconds departure_interval{5};
constexpr Milliseconds question_timeout{2000};
constexpr Milliseconds resume_timeout{5000};
constexpr Milliseconds peer_timeout{30000}; // libvirt's own keepalive gives up after as long
constexpr Milliseconds aborted_peer_timeout{2000};
constexpr Milliseconds last_pages_timeout{5000};
constexpr Milliseconds prompt_abort{500};

void fill(TypedParameters& parameters, const MigrationRequest& request) {
    if (!request.migration_uri.empty()) {
        parameters.add(VIR_MIGRATE_PARAM_URI, request.migration_uri);
    }
    const unsigned streams = request.parallel() ? std::max(request.connections, 1U) : 0;
    if (request.bandwidth_mib > 0) { // the main connection counts too
        parameters.add(VIR_MIGRATE_PARAM_BANDWIDTH,
                       static_cast<unsigned long long>(
                           bandwidth_to_request(request.bandwidth_mib, streams + 1)));
    }
    if (streams > 0) {
        parameters.add(VIR_MIGRATE_PARAM_PARALLEL_CONNECTIONS, static_cast<int>(streams));
    }
    if (!request.compression.empty()) {
        parameters.add(VIR_MIGRATE_PARAM_COMPRESSION, request.compression);
    }
}

bool is_qemu(virConnectPtr connection) {
    const char* type = virConnectGetType(connection);
    return type != nullptr && std::string_view(type) == "QEMU";
}

Status transfer(virConnectPtr connection, const DomainIdentity& identity,
                MigrationRequest request) {
    const auto domain = TRY(look_up(connection, identity));
    unsigned flags = migration_flags(request, is_qemu(connection));
    if (is_xen(connection)) {
        if (!xen_can_migrate_live(domain.get())) {
            flags &= ~unsigned{VIR_MIGRATE_LIVE};
        }
        request.migration_uri = xen_migration_uri(request);
    }
    TypedParameters parameters;
    fill(parameters, request);
    if (virDomainMigrateToURI3(domain.get(), request.daemon_uri.c_str(), parameters.get(),
                               parameters.size(), flags) != 0) {
        return fail(last_error("migration"));
    }
    return {};
}

/// The target's daemon, asked early, so that the guest does not wait for the connection.
class Arrival {
public:
    Arrival(const DomainIdentity& identity, const MigrationRequest& request, Clock& clock)
        : connection_(request.daemon_uri, clock)
        , identity_(identity)
        , wanted_(request.arrive_paused) {
        if (wanted_) {
            static_cast<void>(connection_.start<void>([](virConnectPtr) { return Status{}; }));
        }
    }

    /// This host has let go of the guest. Whether it worked, migrate_from sees and mends.
    void resume() {
        if (!wanted_) {
            return;
        }
        const auto resumed = connection_.call<void>(
            Deadline::after(connection_.clock(), resume_timeout),
            [identity = identity_](virConnectPtr open) {
                return look_up(open, identity).and_then([](const DomainHandle& domain) -> Status {
                    return virDomainResume(domain.get()) == 0 ? Status{}
                                                              : fail(last_error("resume"));
                });
            });
        wanted_ = !resumed;
    }

private:
    LibvirtConnection connection_;
    DomainIdentity identity_;
    bool wanted_;
};

/// Detects that the source has committed the migration. libvirt's call returns only after qemu has
/// exited, which it checks every 200 ms (virProcessKillPainfully).
class Departure {
public:
    Departure(const std::string& uri, const DomainIdentity& identity) {
        const auto processes = guest_processes_for(uri);
        if (const auto process = processes->glance(identity)) {
            pid_ = process->pid;
            file_ = processes->status_file(identity);
        }
    }

    /// True only when the status file has changed. False proves nothing.
    bool just_committed() {
        std::error_code error;
        const auto written = std::filesystem::last_write_time(file_, error);
        if (error || written == written_) {
            return false;
        }
        written_ = written;
        const auto entry = read_status_file(file_);
        return entry && entry->process == pid_ && entry->handed_over;
    }

private:
    pid_t pid_ = 0;
    std::filesystem::path file_;
    std::filesystem::file_time_type written_;
};

/// Runs the transfer, and resumes the guest as soon as that is safe. It does so on a thread of its
/// own, so that the guest's pause never includes the caller's supervision.
BackgroundCall<void> start_transfer(LibvirtConnection& connection, const DomainIdentity& identity,
                                    const MigrationRequest& request) {
    struct Watch {
        Watch(const std::string& uri, const DomainIdentity& domain, const MigrationRequest& wanted)
            : arrival(domain, wanted, clock)
            , departure(uri, domain) {}
        SystemClock clock;
        Arrival arrival;
        Departure departure;
    };
    auto watch = std::make_shared<Watch>(connection.uri(), identity, request);
    auto running = connection.start<void>(
        [identity, request](virConnectPtr open) { return transfer(open, identity, request); });
    return BackgroundCall<void>([watch, running]() mutable {
        for (;;) {
            auto ended =
                running.wait(watch->clock, Deadline::after(watch->clock, departure_interval));
            if (ended ? ended->has_value() : watch->departure.just_committed()) {
                watch->arrival.resume();
            }
            if (ended) {
                return std::move(*ended);
            }
        }
    });
}

/// The guest's connection to its target must not outlive the target: while qemu writes the last
/// pages it holds its big lock (qemu, migration/migration.c, migration_completion), so nothing
/// reaches it, no abort either, and the guest stands still until the write fails. Of a peer that
/// vanished TCP learns after a quarter of an hour (tcp(7), tcp_retries2).
class PeerWatch {
public:
    PeerWatch(const std::string& uri, const DomainIdentity& identity,
              const MigrationRequest& request) {
        if (request.post_copy) { // a broken connection costs it more than the wait
            return;
        }
        const auto process = guest_processes_for(uri)->glance(identity);
        if (process) {
            connections_ = OutgoingConnections::from_now_on(process->pid);
        }
    }

    /// Ask often: what qemu has not connected yet has no limit yet.
    void look(Milliseconds timeout = peer_timeout) {
        if (!connections_) {
            return;
        }
        const auto limited = connections_->break_when_silent(timeout);
        problem_ = limited ? "" : limited.error().message;
    }

    /// Without the target's confirmation, qemu fails the migration and keeps the guest. Writes to
    /// a parallel stream must still succeed: an error in its last packet crashes qemu 7.2.
    [[nodiscard]] bool break_return_path() {
        look(last_pages_timeout);
        return connections_ && connections_->stop_receiving();
    }

    /// What to add to a report of a migration that does not end; "" when the limit is set.
    [[nodiscard]] std::string problem() const {
        const std::string& why = connections_ ? problem_ : connections_.error().message;
        return why.empty() ? "" : fmt::format("; cannot set a timeout on its connection: {}", why);
    }

private:
    Result<OutgoingConnections> connections_ = fail(ErrorKind::not_found, "");
    std::string problem_;
};

/// What is asked and told while the transfer runs, over a connection of its own.
class Supervisor {
public:
    Supervisor(const std::string& uri, Clock& clock, const DomainIdentity& identity,
               const MigrationRequest& request)
        : connection_(uri, clock)
        , identity_(identity)
        , request_(request) {}

    void look(const Migrator::OnProgress& tell) {
        const auto progress = connection_.call<MigrationProgress>(
            Deadline::after(connection_.clock(), question_timeout),
            [identity = identity_](virConnectPtr open) { return ask(open, identity); });
        timed_out_ = !progress && progress.error().kind == ErrorKind::timeout;
        if (!progress) {
            return;
        }
        tell(*progress);
        allow_downtime(progress->iteration);
        if (request_.post_copy && !post_copy_ && progress->iteration > 1) {
            post_copy_ = start_post_copy();
        }
    }

    [[nodiscard]] bool in_post_copy() const { return post_copy_; }
    /// In the last look().
    [[nodiscard]] bool has_timed_out() const { return timed_out_; }

    /// Whether qemu has taken the request. It may have completed the migration before.
    bool abort() { return on_domain(virDomainAbortJob).has_value(); }

    bool guest_is_running() {
        return on_domain([](virDomainPtr domain) {
                   int state = VIR_DOMAIN_NOSTATE;
                   const bool known = virDomainGetState(domain, &state, nullptr, 0) == 0;
                   return known && state == VIR_DOMAIN_RUNNING ? 0 : -1;
               })
            .has_value();
    }

private:
    static Result<MigrationProgress> ask(virConnectPtr open, const DomainIdentity& identity) {
        const auto domain = TRY(look_up(open, identity));
        int type = VIR_DOMAIN_JOB_NONE;
        TypedParameters statistics;
        if (virDomainGetJobStats(domain.get(), &type, statistics.out(), statistics.count(), 0) !=
            0) {
            return fail(last_error("progress"));
        }
        if (type == VIR_DOMAIN_JOB_NONE) {
            return fail(ErrorKind::not_found, "no migration is under way yet");
        }
        return MigrationProgress{.total_bytes = statistics.number(VIR_DOMAIN_JOB_MEMORY_TOTAL),
                                 .remaining_bytes =
                                     statistics.number(VIR_DOMAIN_JOB_MEMORY_REMAINING),
                                 .iteration = statistics.number(VIR_DOMAIN_JOB_MEMORY_ITERATION),
                                 .bytes_per_second = statistics.number(VIR_DOMAIN_JOB_MEMORY_BPS)};
    }

    Status on_domain(const std::function<int(virDomainPtr)>& function) {
        return connection_.call<void>(
            Deadline::after(connection_.clock(), question_timeout),
            [identity = identity_, function](virConnectPtr open) -> Status {
                const auto domain = TRY(look_up(open, identity));
                if (function(domain.get()) < 0) {
                    return fail(last_error("migration"));
                }
                return {};
            });
    }

    /// qemu takes it only while a migration runs.
    void allow_downtime(std::uint64_t pass) {
        const unsigned wanted =
            permitted_downtime(request_.downtime_ms, request_.max_downtime_ms, pass);
        if (wanted > downtime_ms_ && on_domain([wanted](virDomainPtr domain) {
                return virDomainMigrateSetMaxDowntime(domain, wanted, 0);
            })) {
            downtime_ms_ = wanted;
        }
    }

    bool start_post_copy() {
        return on_domain(
                   [](virDomainPtr domain) { return virDomainMigrateStartPostCopy(domain, 0); })
            .has_value();
    }

    LibvirtConnection connection_;
    DomainIdentity identity_;
    MigrationRequest request_;
    unsigned downtime_ms_ = 0;
    bool post_copy_ = false;
    bool timed_out_ = false;
};

} // namespace

unsigned migration_flags(const MigrationRequest& request, bool qemu) {
    // The daemons talk to each other, so the death of this process leaves no half migration. A
    // definition an administrator made stays where it is: nothing is undefined or persisted.
    unsigned flags = VIR_MIGRATE_LIVE | VIR_MIGRATE_PEER2PEER;
    const auto add = [&flags](bool wanted, unsigned flag) { flags |= wanted ? flag : 0U; };
    add(qemu, VIR_MIGRATE_ABORT_ON_ERROR); // libxl refuses the flag
    add(request.auto_converge, VIR_MIGRATE_AUTO_CONVERGE);
    add(request.post_copy, VIR_MIGRATE_POSTCOPY);
    add(request.unsafe, VIR_MIGRATE_UNSAFE);
    add(request.arrive_paused, VIR_MIGRATE_PAUSED);
    add(request.tls, VIR_MIGRATE_TLS);
    add(request.parallel(), VIR_MIGRATE_PARALLEL);
    add(!request.compression.empty(), VIR_MIGRATE_COMPRESSED);
    return flags;
}

Status migrate(LibvirtConnection& connection, const DomainIdentity& identity,
               const MigrationRequest& request, const Migrator::OnProgress& progress,
               const Deadline& deadline) {
    Clock& clock = connection.clock();
    PeerWatch peer(connection.uri(), identity, request);
    auto running = start_transfer(connection, identity, request);
    Supervisor supervisor(connection.uri(), clock, identity, request);
    while (!deadline.passed(clock)) {
        if (auto ended = running.wait(clock, deadline.within(clock, progress_interval))) {
            return std::move(*ended);
        }
        peer.look();
        supervisor.look(progress);
        if (!supervisor.in_post_copy() && request.in_vain && request.in_vain()) {
            break;
        }
    }
    peer.look(aborted_peer_timeout);
    // qemu takes no abort while it sends the last pages, and the guest is lost if nobody waits.
    const Deadline end(deadline.within(clock, peer_timeout).at() + abort_timeout);
    bool aborted = false;
    bool unresponsive = supervisor.has_timed_out();
    do {
        if (unresponsive && request.cannot_wait && request.cannot_wait() &&
            peer.break_return_path()) {
            auto last = running.wait(clock, Deadline::after(clock, prompt_abort));
            return last ? *std::move(last)
                        : fail(ErrorKind::timeout, "the migration's return path was broken");
        }
        aborted = aborted || (!supervisor.in_post_copy() && supervisor.abort());
        const auto ended = running.wait(clock, Deadline::after(clock, prompt_abort));
        if (ended && *ended) {
            return {};
        }
        // libvirt confirms it only when the target has answered, which a dead one does not.
        if (ended || (aborted && supervisor.guest_is_running())) {
            return fail(ErrorKind::timeout, "the migration was aborted at its deadline");
        }
        unresponsive = true;
    } while (!end.passed(clock));
    return fail(ErrorKind::timeout,
                "the migration timed out, and its abort was not confirmed" + peer.problem());
}

} // namespace twinsite::hypervisor
