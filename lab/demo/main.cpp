// twinsite-demo: brings the lab up, plays every event, tells what happens, ends with the table.
#include "lab/demo/report.hpp"
#include "lab/scenario/arbitrated_events.hpp"
#include "lab/scenario/events.hpp"

#include <twinsite/base/file.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::lab {
namespace {

struct Options {
    std::string json_file;
    std::string events;
    std::string logs;
    std::string suite;
    std::string policy = "keep-home";
    bool attach = false;
    bool real_guest = false;
};

void tell(const EventResult& result) {
    for (const std::string& line : result.measured) {
        fmt::print("     {}\n", line);
    }
    for (const auto& [guest, report] : result.guests) {
        fmt::print(
            "     {}: {} writes, longest pause {:.1f} s, {} restarts, {} migrations, now on {}\n",
            guest, report.writes, report.longest_pause, report.restarts, report.migrations,
            report.node);
    }
    for (const std::string& failure : result.failures) {
        fmt::print("     FAILED: {}\n", failure);
    }
    std::fflush(stdout);
}

bool bring_up(LabControl& lab, const Options& options) {
    fmt::print("Starting the lab: four nodes in two sites, each with its own kernel\n");
    std::fflush(stdout);
    std::vector<std::string> words{"--for", "3600"};
    if (!options.suite.empty()) {
        words.insert(words.end(), {"--suite", options.suite});
    }
    if (options.policy == "arbitrated") {
        words.emplace_back("--arbitrated");
    }
    const auto up = lab.up(words);
    fmt::print("{}", up ? *up : up.error().message + "\n");
    return up.has_value();
}

/// Replaces this process with the lab's quick start scenario.
int run_quick_start(const Options& options) {
    std::vector<std::string> words{TWINSITE_LAB_FOLDER "/lab", "quick-start"};
    const std::map<std::string, std::string> values{{"--build", TWINSITE_BUILD_FOLDER},
                                                    {"--json", options.json_file},
                                                    {"--logs", options.logs},
                                                    {"--suite", options.suite}};
    for (const auto& [option, value] : values) {
        if (!value.empty()) {
            words.push_back(option + "=" + value);
        }
    }
    std::vector<char*> argv(words.size() + 1);
    std::ranges::transform(words, argv.begin(), [](std::string& word) { return word.data(); });
    ::execv(argv.front(), argv.data());
    fmt::print(stderr, "demo: {}\n", error_from_errno(errno, words.front()).message);
    return 2;
}

int play(const Options& options) {
    const auto plan = read_site_plan(TWINSITE_LAB_FOLDER "/config/topology.json");
    if (!plan) {
        fmt::print(stderr, "demo: {}\n", plan.error().message);
        return 2;
    }
    LabControl lab(TWINSITE_LAB_FOLDER "/lab", TWINSITE_BUILD_FOLDER);
    if (!options.attach && !bring_up(lab, options)) {
        return 1;
    }
    Stage stage(lab, *plan);
    stage.listen();
    std::vector<EventResult> results;
    for (const Event& event : options.policy == "arbitrated" ? arbitrated_events() : events()) {
        if (!options.events.empty() && options.events.find(event.id) == std::string::npos) {
            continue;
        }
        fmt::print("\n{}. {}\n", event.id, event.title);
        std::fflush(stdout);
        results.push_back(perform(event, stage));
        tell(results.back());
        if (!results.back().passed() && !options.logs.empty()) {
            lab.keep_logs(options.logs + "/" + event.id, plan->node_names);
        }
    }
    const std::string home = stage.missing_at_home(stage.observer({}));
    fmt::print("\n{}\n{}\n", table(results),
               home.empty() ? "All LUNs and VMs are in their home sites." : home);
    if (!options.json_file.empty()) {
        const auto written = replace_file(options.json_file, json(results));
        if (!written) {
            fmt::print(stderr, "demo: {}\n", written.error().message);
            return 2;
        }
    }
    const bool passed =
        home.empty() && std::all_of(results.begin(), results.end(),
                                    [](const EventResult& result) { return result.passed(); });
    return passed ? 0 : 1;
}

} // namespace
} // namespace twinsite::lab

int main(int argc, char** argv) {
    twinsite::lab::Options options;
    CLI::App app("Simulates failures on a four-node cluster and measures the recovery.",
                 TWINSITE_LAB_COMMAND " demo");
    app.add_option("--json", options.json_file, "Write the results to this JSON file");
    app.add_option("--events", options.events, "Run only these events, for example abc");
    app.add_option("--logs", options.logs, "Directory for the logs of failed events");
    app.add_option("--suite", options.suite,
                   "Debian release of the nodes (default: that of this machine)");
    app.add_option("--policy", options.policy,
                   "Isolation policy; arbitrated runs partitions and site failures")
        ->check(CLI::IsMember({"keep-home", "arbitrated"}));
    app.add_flag("--attach", options.attach, "Use the running lab and leave it running");
    app.add_flag("--real-guest", options.real_guest,
                 "Run the quick start on stock hosts, with a Debian guest and PostgreSQL")
        ->excludes("--events", "--policy", "--attach");
    try {
        app.parse(argc, argv);
        return options.real_guest ? twinsite::lab::run_quick_start(options)
                                  : twinsite::lab::play(options);
    } catch (const CLI::ParseError& error) {
        return app.exit(error) == 0 ? 0 : 2;
    } catch (const std::exception& bug) {
        fmt::print(stderr, "demo: {}\n", bug.what());
        return 1;
    }
}
