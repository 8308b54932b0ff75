// twinsited: the node daemon. Nothing depends on it; with it, all is known sooner and costs less.
#include "twinsited/instance_watch.hpp"
#include "twinsited/manual_moves.hpp"
#include "twinsited/options.hpp"
#include "twinsited/readiness_watch.hpp"
#include "twinsited/sensors.hpp"
#include "twinsited/start_retry.hpp"
#include "twinsited/watch.hpp"

#include <twinsite/log/log.hpp>
#include <twinsite/process/service.hpp>

#include <fmt/format.h>
#include <sys/signalfd.h>
#include <sysexits.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>

namespace {

using namespace twinsite;
using namespace twinsite::daemon;

constexpr Milliseconds second{1000};
/// While checks are under way: the executor's library offers no descriptor that is safe to wait
/// for.
constexpr Milliseconds moment{10};

/// The cluster's metrics are the command's. It is asked so often at most, however many ask here.
class MetricsPage {
public:
    static constexpr Milliseconds cluster_interval{10'000};
    static constexpr Milliseconds cluster_timeout{8000};

    MetricsPage(const Metrics& metrics, HealthOptions options)
        : metrics_(metrics)
        , options_(std::move(options)) {}

    std::string operator()() {
        const SystemClock clock;
        if (clock.now() >= due_) {
            const auto said = process::SystemCommandRunner().run(
                {{"twinsite", "--topology", options_.topology, "--output", "prometheus", "status"},
                 {},
                 {}},
                Deadline::after(clock, cluster_timeout));
            // 1: something is not at home. What is not known is left out.
            cluster_ = said && said->exit_code <= 1 ? said->out : "";
            due_ = clock.now() + cluster_interval;
        }
        return metrics_.text(clock.now()) + host_metrics(options_.sensors / "proc") + cluster_;
    }

private:
    const Metrics& metrics_;
    HealthOptions options_;
    std::string cluster_;
    TimePoint due_{};
};

/// Before there are threads, which inherit the mask.
FileDescriptor catch_signals() {
    static_cast<void>(std::signal(SIGPIPE, SIG_IGN));
    sigset_t signals;
    sigemptyset(&signals);
    for (const int each : {SIGTERM, SIGINT, SIGHUP}) {
        sigaddset(&signals, each);
    }
    ::sigprocmask(SIG_BLOCK, &signals, nullptr);
    return FileDescriptor(::signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK));
}

class Daemon {
public:
    Daemon(const Options& options, Mailbox mailbox)
        : endpoint_(options.metrics)
        , mailbox_(std::move(mailbox))
        , health_(options.health, clock_)
        , readiness_(options.health.topology, clock_)
        , server_(MetricsPage(metrics_, options.health))
        , watch_({loop_, mailbox_, kernel_log_, *executor_, runner_, metrics_, clock_,
                  [this] { return readiness_.text() + instances_.text() + health_.text(); },
                  [this](const Message& message) {
                      moves_.take(message);
                      retries_.take(message);
                  }}) {}

    Status run() {
        TRY(loop_.watch(signals_.get(), [this] { take_signal(); }));
        TRY(watch_.begin());
        if (!loop_.watch(kernel_log_.descriptor(), [this] { kernel_log_.read(); })) {
            log::notice("cannot read the kernel log: machine checks will not be detected");
        }
        log::notice("monitoring the resources of this host");
        Status ended = loop_.run([this] { return turn(); });
        moves_.withdraw(runner_);
        if (!process::program_was_replaced()) { // its successor starts at once
            readiness_.withdraw(runner_);
        }
        return ended;
    }

private:
    Milliseconds turn() {
        watch_.turn();
        if (next_second_.passed(clock_)) {
            next_second_ = Deadline::after(clock_, second);
            each_second();
        }
        return watch_.is_busy() ? moment : next_second_.left(clock_) + Milliseconds(1);
    }

    void each_second() {
        watch_.tidy_up();
        health_.turn(kernel_log_.read().machine_checks());
        metrics_.set_health(health_.shown());
        instances_.turn([this] { return watch_.monitored_guests(); });
        if (readiness_.turn(
                [this](const std::string& uri) { return watch_.libvirt_answers(uri); })) {
            moves_.review();
        }
        moves_.turn();
        retries_.turn();
        serve_metrics();
        process::tell_systemd("READY=1\nWATCHDOG=1");
        if (process::program_was_replaced()) {
            log::notice("the executable was replaced or removed: exiting so that systemd starts "
                        "the new one");
            loop_.stop();
        }
    }

    /// The address may come later, and the watch does not wait for it.
    void serve_metrics() {
        if (!endpoint_ || server_.listens()) {
            return;
        }
        const Status listens = server_.listen(*endpoint_);
        if (!listens &&
            std::exchange(refusal_, listens.error().message) != listens.error().message) {
            log::warning("cannot serve metrics: {}; retrying", refusal_);
        }
    }

    void take_signal() {
        signalfd_siginfo signal{};
        if (::read(signals_.get(), &signal, sizeof signal) == sizeof signal) {
            signal.ssi_signo == SIGHUP ? health_.begin_anew() : loop_.stop();
        }
    }

    FileDescriptor signals_ = catch_signals();
    SystemClock clock_;
    std::optional<Endpoint> endpoint_;
    std::string refusal_;
    Mailbox mailbox_;
    EventLoop loop_;
    KernelLog kernel_log_;
    std::unique_ptr<cluster::Executor> executor_ = cluster::open_executor();
    process::SystemCommandRunner runner_;
    Metrics metrics_;
    HealthWatch health_;
    ReadinessWatch readiness_;
    InstanceWatch instances_{*executor_, metrics_, clock_};
    ManualMoveWatch moves_{clock_};
    StartRetryWatch retries_;
    MetricsServer server_;
    Watch watch_;
    Deadline next_second_{TimePoint()};
};

int exit_code_of(const Status& status) {
    if (!status) {
        log::error("{}", status.error().message);
    }
    return status ? EXIT_SUCCESS : EXIT_FAILURE;
}

Status serve(const Options& options) {
    process::guard_secrets(); // the key for TLS
    Daemon all(options, TRY(Mailbox::open(socket_file)));
    const int code = exit_code_of(all.run());
    process::tell_systemd("STOPPING=1");
    // Its threads may be inside libvirt: nothing is torn down under them.
    std::_Exit(code);
}

Status show_status() {
    const auto answer = ask({.kind = Message::Kind::status}, 5 * second);
    if (!answer) {
        return fail(answer.error().kind, fmt::format("{}: {}. Recurring monitors are not affected.",
                                                     answer.error().message,
                                                     answer.error().kind == ErrorKind::permission
                                                         ? "run this command as root"
                                                         : "see \"systemctl status twinsited\""));
    }
    fmt::print("{}", *answer);
    return {};
}

Status perform(const Options& options) {
    process::SystemCommandRunner runner;
    switch (options.verb) {
    case Options::Verb::serve:
        return serve(options);
    case Options::Verb::status:
        return show_status();
    case Options::Verb::read_disks:
        return read_disks(options.health.sensors, runner, SystemClock());
    case Options::Verb::help:
        fmt::print("{}", usage());
    }
    return {};
}

} // namespace

int main(int argc, char** argv) {
    const std::vector<std::string_view> words(argv + 1, argv + argc);
    const auto options = parse_options(words);
    const bool serves = options && options->verb == Options::Verb::serve;
    const log::Session session({.name = "twinsited",
                                .use_stderr = !serves || !process::stderr_is_journal(),
                                .use_syslog = serves});
    if (!options) {
        log::error("{}", options.error().message);
        return EX_USAGE;
    }
    return exit_code_of(perform(*options));
}
