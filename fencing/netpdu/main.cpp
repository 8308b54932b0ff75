// fence_netpdu: fencing through networked power outlets.
#include "agent.hpp"
#include "fencing/api/program.hpp"
#include "reboot_watcher.hpp"
#include "settings.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/power/device.hpp>
#include <twinsite/power/model.hpp>
#include <twinsite/power/snmp.hpp>
#include <twinsite/process/command.hpp>

#include <fmt/format.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <exception>
#include <optional>

namespace twinsite::fencing {

namespace {

/// Asks the device which family it is of: SNMP only.
Result<power::Model> detect(const Settings& settings, power::SnmpClient& client,
                            const Deadline& deadline) {
    std::vector<std::string> rejected;
    auto model = power::detect_model(client, settings.model_dir, deadline, rejected);
    for (const std::string& reason : rejected) {
        log::warning("skipping a model file: {}", reason);
    }
    return model;
}

Result<std::unique_ptr<power::SnmpClient>> snmp_client(const Settings& settings, Clock& clock) {
    // Whoever can read the network reads a community too; one that everybody knows needs not even
    // that, so there is none by default.
    if (settings.target.version != power::SnmpVersion::v3 && settings.target.community.empty()) {
        return fail(ErrorKind::invalid_config,
                    "SNMP versions 1 and 2c need a community: set community_file or community, or "
                    "username for version 3, which is safer");
    }
    return power::open_snmp(settings.target, clock);
}

Result<std::unique_ptr<power::PowerDevice>> snmp_device(const Settings& settings,
                                                        std::optional<power::Model> model,
                                                        Clock& clock, const Deadline& deadline) {
    auto client = TRY(snmp_client(settings, clock));
    if (!model) {
        auto detected = TRY(detect(settings, *client, deadline));
        model = std::move(detected);
    }
    log::debug("{}: the model is \"{}\"", printable(settings.target.address), model->title);
    return power::make_snmp_device(std::move(*model->snmp), std::move(client));
}

/// Nothing is sent where the model is given.
Result<std::unique_ptr<power::PowerDevice>> open_device(const Settings& settings, Clock& clock,
                                                        const Deadline& deadline) {
    if (settings.model == "auto") {
        return snmp_device(settings, std::nullopt, clock, deadline);
    }
    auto model = TRY(power::load_model(settings.model_dir, settings.model));
    if (!model.http) {
        return snmp_device(settings, std::move(model), clock, deadline);
    }
    auto client = TRY(http::open(settings.http, clock));
    return power::make_http_device(std::move(*model.http), std::move(client));
}

Result<Outcome> validate(const Settings& settings, Clock& clock, const Deadline& deadline) {
    if (settings.target.version != power::SnmpVersion::v3 && !settings.target.community.empty()) {
        log::warning("with SNMP versions 1 and 2c, anyone who can capture the traffic can switch "
                     "the outlets: prefer version 3 (username, password_file)");
    }
    if (settings.model != "auto") {
        const auto device = open_device(settings, clock, deadline);
        return device ? Result<Outcome>(Outcome{}) : fail(device.error());
    }
    const auto client = snmp_client(settings, clock);
    return client ? Result<Outcome>(Outcome{}) : fail(client.error());
}

Result<Outcome> perform(Settings& settings, Switched& switched) {
    SystemClock clock;
    process::SystemCommandRunner runner;
    if (settings.action == "off" || settings.action == "reboot") {
        clock.pause(settings.delay);
    }
    const auto deadline = Deadline::after(clock, settings.power_timeout);
    TRY(fetch_secrets(settings, runner, deadline));
    if (settings.action == "validate-all") {
        return validate(settings, clock, deadline);
    }
    const auto device = TRY(open_device(settings, clock, deadline));
    Agent agent(settings, *device, clock, deadline);
    auto outcome = agent.perform();
    switched = agent.switched();
    return outcome;
}

Status watch_outlets(const Settings& settings, const Switched& switched) {
    if (switched.off.empty()) {
        return switched.on ? stop_reboot_watcher(settings) : Status{};
    }
    return start_reboot_watcher(settings, [&]() -> Result<std::vector<power::OutletReading>> {
        SystemClock clock;
        const auto deadline = Deadline::after(clock, settings.power_timeout);
        const auto device = TRY(open_device(settings, clock, deadline));
        return device->read(switched.off, deadline);
    });
}

log::Options log_options(const Output& output) {
    return {.name = "fence_netpdu",
            .level = output.verbose > 0 ? log::Level::debug : log::Level::info,
            .use_stderr = !output.quiet};
}

int finish(const Result<Outcome>& outcome) {
    if (!outcome) {
        log::error("{}", outcome.error().message);
        return static_cast<int>(ExitCode::error);
    }
    fmt::print("{}", outcome->output);
    return static_cast<int>(outcome->code);
}

/// The last resort against a library that does not come back: nothing here may hang.
void end_at_the_latest(const Settings& settings) {
    struct sigaction action {};
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-union-access): the type of the C struct.
    action.sa_handler = [](int) {
        constexpr std::string_view reason = "fence_netpdu: error: an operation timed out\n";
        [[maybe_unused]] const ssize_t written =
            ::write(STDERR_FILENO, reason.data(), reason.size());
        ::_exit(static_cast<int>(ExitCode::error));
    };
    ::sigaction(SIGALRM, &action, nullptr);
    const auto longest = settings.delay + settings.power_timeout * 2 + settings.reboot_hold +
                         std::chrono::seconds(10);
    ::alarm(static_cast<unsigned>(std::chrono::ceil<std::chrono::seconds>(longest).count()));
}

int run(int argc, char** argv) {
    const auto input = read_input(netpdu(), {argv, static_cast<std::size_t>(argc)});
    if (input && print_document(netpdu(), *input, action_of(*input))) {
        return 0;
    }
    std::optional<log::Session> session(std::in_place,
                                        log_options(input ? output_of(*input) : Output{}));
    if (!input) {
        return finish(fail(input.error()));
    }
    for (const std::string& warning : input->warnings) {
        log::warning("{}", warning);
    }
    auto settings = settings_of(*input);
    if (!settings) {
        return finish(fail(settings.error()));
    }
    end_at_the_latest(*settings);
    Switched switched;
    const int code = finish(perform(*settings, switched));
    session.reset(); // the watcher logs to the system log
    if (const auto watched = watch_outlets(*settings, switched); !watched) {
        fmt::print(stderr, "fence_netpdu: warning: cannot watch the reboot: {}\n",
                   watched.error().message);
    }
    return code;
}

} // namespace

} // namespace twinsite::fencing

int main(int argc, char** argv) {
    // Passwords are in this process's memory: it leaves no core and nobody may look into it.
    ::prctl(PR_SET_DUMPABLE, 0);
    try {
        return twinsite::fencing::run(argc, argv);
    } catch (const std::exception& bug) {
        fmt::print(stderr, "fence_netpdu: internal error: {}\n", bug.what());
        return 1;
    }
}
