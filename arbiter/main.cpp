// twinsite-arbiter: this host's vote under the isolation policy "arbitrated".
#include "arbiter/arbiter.hpp"
#include "arbiter/last_vote.hpp"
#include "arbiter/server.hpp"
#include "arbiter/watchdog/host.hpp"
#include "arbiter/worker.hpp"

#include <twinsite/arbiter/local_activity.hpp>
#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/arbiter/watchdog_devices.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/process/service.hpp>

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <system_error>
#include <utility>

namespace {

using namespace twinsite;
using namespace twinsite::arbiter;

constexpr Milliseconds second{1'000};
constexpr Milliseconds soon{250};
/// Pacemaker waits for the start.
constexpr Milliseconds longest_start{300'000};

std::string host_name() {
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

/// No shutdown and no sync: the others count on the end of everything that runs here.
[[noreturn]] void end_host() {
    reset_host_after(Milliseconds(100));
    log::error("self-fencing: other hosts are taking over the resources of this host");
    SystemClock().pause(second);
    std::abort(); // not permitted: its watchdog is left
}

Result<Plan> load_plan(const std::string& file) {
    const auto loaded = TRY(config::load_topology(file));
    if (!loaded.topology) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} has errors: run \"twinsite check\" for details", file));
    }
    return plan_of(*loaded.topology, host_name());
}

/// LUNs and VMs come and go while the cluster lives.
class PlanFile {
public:
    explicit PlanFile(std::string file)
        : file_(std::move(file))
        , read_(changed()) {}

    void look(Arbiter& arbiter) {
        const auto now = changed();
        if (now == read_) {
            return;
        }
        read_ = now;
        const auto plan = load_plan(file_);
        if (plan) {
            arbiter.adopt(*plan);
        } else {
            log::warning("keeping the previous topology: {}", plan.error().message);
        }
    }

private:
    std::string file_;
    std::filesystem::file_time_type read_;

    [[nodiscard]] std::filesystem::file_time_type changed() const {
        std::error_code gone;
        return std::filesystem::last_write_time(file_, gone);
    }
};

/// SIGTERM is blocked from the first call on.
bool is_asked_to_stop() {
    sigset_t signals{};
    ::sigemptyset(&signals);
    ::sigaddset(&signals, SIGTERM);
    ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    const timespec at_once{};
    return ::sigtimedwait(&signals, nullptr, &at_once) == SIGTERM;
}

/// False during a restart of the arbiter alone, and after a crash of Pacemaker.
bool pacemaker_has_stopped(const Clock& clock) {
    const auto watchdog = read_watchdog_state();
    return watchdog && watchdog->is_current(clock.now()) && !watchdog->last_quorum;
}

bool is_host_armed(bool idle) {
    const auto watchdog = read_watchdog_state();
    std::error_code error;
    const bool releasing = std::filesystem::exists(releasing_file, error) || error;
    const bool slow = std::filesystem::exists(slow_watchdog_file, error) || error;
    return watchdog && !slow && is_armed(*watchdog, SystemClock().now(), idle, releasing);
}

Status serve(const Plan& plan, const std::string& file, quorum::Device& device,
             const LastVote& last_vote) {
    PlanFile plan_file(file);
    SystemClock clock;
    const std::string boot(trim(TRY(read_file("/proc/sys/kernel/random/boot_id"))));
    const auto witness = TRY(witness::open(plan.witness, clock));
    const Server server = TRY(Server::listen(socket_file));
    TRY(make_state_folder("/var/lib/twinsite"));
    const Worker writer;
    Arbiter arbiter(plan, boot, "/var/lib/twinsite/witness",
                    {device, *witness, clock, [] { return LocalActivity().read(); }, is_host_armed,
                     [&writer](Task task) { writer.post(std::move(task)); }});
    TRY(arbiter.look());
    bool attached = false;
    const Deadline settled_by = Deadline::after(clock, longest_start);
    for (TimePoint next_turn = clock.now(); !is_asked_to_stop();) {
        std::array<pollfd, 2> waits{
            {{device.descriptor(), POLLIN, 0}, {server.descriptor(), POLLIN, 0}}};
        const auto left = std::chrono::ceil<Milliseconds>(next_turn - clock.now()).count();
        ::poll(waits.data(), waits.size(), static_cast<int>(std::max<std::int64_t>(0, left)));
        TRY(arbiter.look());
        if (!attached && (device.is_attached() || arbiter.is_settled())) {
            TRY(device.attach());
            attached = true;
        }
        if (arbiter.is_deciding()) {
            next_turn = std::min(next_turn, clock.now() + soon);
        }
        if (clock.now() >= next_turn) {
            plan_file.look(arbiter);
            arbiter.turn();
            // Without the note, twinsite-watchdog relies on Corosync's messages alone.
            static_cast<void>(write_note(lease_file, text_of(arbiter.lease_note())));
            next_turn = clock.now() + (arbiter.is_deciding() ? soon : second);
        }
        server.serve(
            [&](const std::vector<std::string>& words) { return text_of(arbiter.answer(words)); });
        if (arbiter.is_condemned()) {
            end_host();
        }
        if (arbiter.should_restart()) {
            log::notice("restarting to use the new witness");
            return {};
        }
        if (attached) {
            const bool repeated = !arbiter.withholds_vote();
            TRY(arbiter.vote());
            if (repeated) {
                last_vote.note();
            }
        } else if (settled_by.passed(clock)) {
            return fail(ErrorKind::timeout,
                        "this host has no vote because the Corosync membership keeps changing: "
                        "check its links (corosync-cfgtool -s)");
        }
        // Pacemaker waits for READY: without its device a host has no quorum in a cut.
        process::tell_systemd(attached ? "READY=1\nWATCHDOG=1" : "EXTEND_TIMEOUT_USEC=8000000");
    }
    if (pacemaker_has_stopped(clock)) {
        arbiter.depart();
    }
    return {};
}

int failure(const Error& error, int code = EXIT_FAILURE) {
    log::error("{}", error.message);
    return code;
}

int run(const std::string& file) {
    SystemClock clock;
    if (ask({std::string(question::state)}, clock, Deadline::after(clock, 3 * second))) {
        log::error("another arbiter is already running on this host"); // and its vote is not ours
                                                                       // to take back
        return EXIT_FAILURE;
    }
    const auto device = quorum::open_device();
    const LastVote last_vote(std::string(socket_file) + ".voted", clock);
    if (device) {
        last_vote.withdraw_if_stale(**device);
    }
    const auto plan = load_plan(file);
    if (!plan && device) {
        withdraw_vote(**device); // no other arbiter follows
    }
    if (!plan) {
        return failure(plan.error(), 78); // EX_CONFIG: starting it again does not help
    }
    become_real_time(); // a lone host self-fences if its vote is late
    const BackgroundLog background_log;
    const Status served = device ? serve(*plan, file, **device, last_vote) : fail(device.error());
    return served ? EXIT_SUCCESS : failure(served.error());
}

} // namespace

int main(int argc, char** argv) {
    const log::Session session({.name = "twinsite-arbiter",
                                .use_stderr = !process::stderr_is_journal(),
                                .use_syslog = true});
    try {
        return run(argc > 1 ? argv[1] : "/etc/twinsite/topology.json");
    } catch (const std::exception& bug) {
        log::error("internal error: {}", bug.what());
    }
    return EXIT_FAILURE;
}
