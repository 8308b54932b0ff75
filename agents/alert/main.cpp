// Pacemaker's alerts as one sentence for people, by mail or webhook. Pacemaker runs it as the user
// hacluster.
#include "agents/alert/delivery.hpp"
#include "agents/alert/sentence.hpp"

#include <twinsite/alerts/recipients.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <ctime>
#include <exception>
#include <optional>
#include <string>
#include <vector>

namespace {

using namespace twinsite;

/// Pacemaker gives an alert agent 30 s.
constexpr Milliseconds time_for_all{25'000};
constexpr Milliseconds time_for_reason{5'000};

std::string environment(const char* name) {
    const char* value = std::getenv(name); // NOLINT(concurrency-mt-unsafe): one thread
    return value == nullptr ? "" : value;
}

std::string local_name() {
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

std::optional<site::Topology> topology() {
    const std::string given = environment("topology");
    const std::string file = given.empty() ? "/etc/twinsite/topology.json" : given;
    auto loaded = config::load_topology(file);
    if (!loaded || !loaded->topology) {
        log::info("without {}, no alerts are sent for LUNs and VMs outside their home site", file);
        return {};
    }
    return std::move(loaded->topology);
}

std::vector<std::string> members(process::CommandRunner& runner, const Deadline& deadline) {
    const auto names = runner.run_ok({{"crm_node", "--partition"}, {}, {}}, deadline);
    return names ? split(*names) : std::vector<std::string>{};
}

Status send(const std::string& sentence, const std::optional<site::Topology>& sites,
            const std::string& local, const Deadline& deadline) {
    const std::string time = environment("CRM_alert_timestamp");
    const alert::Message message{
        .cluster = sites ? sites->cluster : "cluster of " + local,
        .sentence = sentence,
        .time =
            time.empty() ? fmt::format("{:%H:%M:%S}", fmt::localtime(std::time(nullptr))) : time,
        .teller = local};
    process::SystemCommandRunner runner;
    const Status sent =
        alert::deliver(message, environment("CRM_alert_recipient"), runner, deadline);
    if (!sent) {
        return fail(sent.error().in(fmt::format("failed to deliver the alert \"{}\"", sentence)));
    }
    log::info("told: {}", sentence);
    return {};
}

Status send_test(const std::string& local) {
    const std::string variables = TRY(read_input("-"));
    for (const std::string& variable : split(variables, std::string_view("\0", 1))) {
        if (const auto equals = variable.find('='); equals != std::string::npos) {
            ::setenv(variable.substr(0, equals).c_str(), variable.substr(equals + 1).c_str(), 1);
        }
    }
    const std::string sentence = environment(alerts::sentence_variable);
    return send(sentence.empty() ? "Test alert from " + local : sentence, topology(), local,
                Deadline::after(SystemClock(), time_for_all));
}

Status tell(const std::string& local) {
    const alert::Event event = TRY(alert::read_event(environment));
    process::SystemCommandRunner runner;
    SystemClock clock;
    const auto deadline = Deadline::after(clock, time_for_all);
    const bool everybody_is_told =
        event.kind == alert::EventKind::node || event.kind == alert::EventKind::fencing;
    if (everybody_is_told && !alert::speaks(local, members(runner, deadline))) {
        return {};
    }
    const std::string reason =
        alert::has_reason(event)
            ? alert::failure_reason(event, runner, clock, deadline.within(clock, time_for_reason))
            : "";
    const auto sites = topology();
    const auto sentence = alert::sentence(event, sites ? &*sites : nullptr, reason);
    if (!sentence) {
        return {};
    }
    return send(*sentence, sites, local, deadline);
}

} // namespace

int main(int argc, char** argv) {
    const log::Session session({.name = "twinsite-alert", .use_syslog = true});
    try {
        const bool test = argc == 2 && std::string_view(argv[1]) == alerts::test_argument;
        const auto told = test ? send_test(local_name()) : tell(local_name());
        if (!told) {
            log::error("{}", told.error().message);
        }
        return told ? EXIT_SUCCESS : EXIT_FAILURE;
    } catch (const std::exception& bug) {
        log::error("internal error in the alert agent: {}", bug.what());
        return EXIT_FAILURE;
    }
}
