// twinsite-campaign: random faults on a lab of real nodes, judged by what the guests acknowledged.
#include "lab/campaign/arena.hpp"
#include "lab/campaign/planner.hpp"
#include "lab/campaign/report.hpp"
#include "lab/campaign/shrink.hpp"

#include <twinsite/base/file.hpp>

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <random>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

struct Options {
    std::uint64_t seed = std::random_device{}();
    unsigned minutes = 0;
    std::size_t faults = 0;
    unsigned round = 0;
    std::string play;
    std::string policy = "keep-home";
    std::string topology = TWINSITE_LAB_FOLDER "/config/grants.json";
    std::string build = TWINSITE_BUILD_FOLDER;
    std::string json_file;
    std::string logs;
    std::string multipath;
    unsigned timeout = 660; ///< a failed start is forgotten after 600 s (failure-timeout)
    unsigned shrink = 0;
    unsigned keep_pause = 0;
    bool attach = false;
    bool no_grants = false;
    bool slow_migrations = false;
};

class Director {
public:
    explicit Director(const Options& options)
        : options_(options)
        , arena_(options.build, lab_options(options), options.attach)
        , began_(clock_.now()) {
        campaign_.seed = options.seed;
        campaign_.policy = options.policy;
    }

    Campaign run() {
        if (!options_.play.empty()) {
            const auto faults = parse_faults(options_.play);
            if (!faults) {
                campaign_.ended = faults.error().message;
                return std::move(campaign_);
            }
            play_next(1, [&](const SitePlan&) { return *faults; });
            return std::move(campaign_);
        }
        for (unsigned number = std::max(options_.round, 1U); !enough(); ++number) {
            const bool going = play_next(number, [&](const SitePlan& plan) {
                return plan_round(seed_of_round(options_.seed, number), plan);
            });
            if (!going || options_.round != 0) {
                break;
            }
        }
        return std::move(campaign_);
    }

private:
    static std::vector<std::string> lab_options(const Options& options) {
        std::vector<std::string> words{"--for", "14400", "--topology", options.topology,
                                       "--default-timeouts"};
        if (options.no_grants) {
            words.emplace_back("--no-grants");
        }
        if (!options.multipath.empty()) {
            words.push_back("--multipath=" + options.multipath);
        }
        if (options.policy != "keep-home") {
            words.push_back("--" + options.policy);
        }
        return words;
    }

    Result<Stage*> ready() {
        Stage* stage = TRY(arena_.ready());
        if (options_.slow_migrations) {
            TRY(stage->lab().order({"slow-migrations", "all", std::to_string(slow_migration_kbit)},
                                   seconds(120)));
        }
        return stage;
    }

    [[nodiscard]] bool enough() const {
        const bool late = options_.minutes != 0 &&
                          clock_.now() - began_ >= std::chrono::minutes(options_.minutes);
        return late || (options_.faults != 0 && campaign_.faults() >= options_.faults);
    }

    template <typename Plan>
    bool play_next(unsigned number, const Plan& plan) {
        const auto stage = ready();
        if (!stage) {
            campaign_.ended = stage.error().message;
            return false;
        }
        const std::vector<Fault> faults = plan((*stage)->plan());
        fmt::print("{}. {}\n", number, to_text(faults));
        std::fflush(stdout);
        PlayedRound round;
        round.number = number;
        round.result = play_round(**stage, faults, seconds(options_.timeout), true);
        tell(round.result);
        if (!round.result.findings.empty()) {
            keep_logs(**stage, round);
            start_afresh();
            round.fewest = fewest_of(round.result);
        } else if (options_.keep_pause != 0 && round.result.longest_pause() > options_.keep_pause) {
            keep_logs(**stage, round);
        }
        campaign_.rounds.push_back(std::move(round));
        save();
        return true;
    }

    void start_afresh() {
        if (!options_.attach) {
            arena_.throw_away();
        }
    }

    void keep_logs(Stage& stage, PlayedRound& round) const {
        round.logs = fmt::format("{}/seed-{}-round-{}", options_.logs, options_.seed, round.number);
        stage.lab().keep_logs(round.logs, stage.plan().node_names);
        const auto kept = replace_file(round.logs + "/faults", to_text(round.result.faults) + "\n");
        fmt::print("     {}\n", kept ? "logs are kept in " + round.logs
                                     : "no logs could be kept: " + kept.error().message);
    }

    std::vector<Fault> fewest_of(const RoundResult& failed) {
        if (options_.shrink == 0 || failed.faults.size() < 2) {
            return {};
        }
        const Finding::Kind kind = failed.findings.front().kind;
        std::vector<Fault> fewest =
            shrink(failed.faults, options_.shrink, [&](const std::vector<Fault>& faults) {
                const auto stage = ready();
                if (!stage) {
                    return false;
                }
                fmt::print("  retrying with fewer faults: {}\n", to_text(faults));
                std::fflush(stdout);
                const auto result = play_round(**stage, faults, seconds(options_.timeout), true);
                tell(result);
                if (!result.findings.empty()) {
                    start_afresh();
                }
                return result.has(kind);
            });
        const bool smaller = fewest.size() < failed.faults.size();
        fmt::print("  {}: {}\n", smaller ? "fewest faults" : "no part of it failed again",
                   to_text(fewest));
        return smaller ? fewest : std::vector<Fault>{};
    }

    static void tell(const RoundResult& result) {
        for (const std::string& note : result.notes) {
            fmt::print("     {}\n", note);
        }
        fmt::print(
            "     {:.0f} s, recovered {:.0f} s after the repair, longest pause of a VM {:.0f} s\n",
            result.seconds, result.home_after, result.longest_pause());
        for (const Finding& finding : result.findings) {
            fmt::print("     FAILED, {}: {}\n", name_of(finding.kind), finding.text);
        }
        std::fflush(stdout);
    }

    /// After each round: a campaign that is ended has its result.
    void save() const {
        if (!options_.json_file.empty()) {
            const Status written = replace_file(options_.json_file, json(campaign_));
            if (!written) {
                fmt::print(stderr, "campaign: {}\n", written.error().message);
            }
        }
    }

    Options options_;
    SystemClock clock_;
    Arena arena_;
    TimePoint began_;
    Campaign campaign_;
};

int play(Options options) {
    if (options.minutes == 0 && options.faults == 0 && options.round == 0) {
        options.faults = 30;
    }
    fmt::print("seed {}, policy {}\n", options.seed, options.policy);
    const Campaign campaign = Director(options).run();
    fmt::print("\n{}", table(campaign));
    return campaign.passed() ? 0 : 1;
}

} // namespace
} // namespace twinsite::lab

int main(int argc, char** argv) {
    twinsite::lab::Options options;
    options.logs = (std::filesystem::path(options.build) / "campaign-logs").string();
    CLI::App app("Injects and repairs random faults. The cluster must recover automatically and "
                 "keep every acknowledged write.",
                 TWINSITE_LAB_COMMAND " campaign");
    app.add_option("--seed", options.seed, "The same seed produces the same faults");
    app.add_option("--faults", options.faults, "Stop after this many faults (default: 30)");
    app.add_option("--minutes", options.minutes, "Stop after this many minutes");
    app.add_option("--policy", options.policy, "Isolation policy")
        ->check(CLI::IsMember({"keep-home", "majority", "arbitrated"}));
    app.add_option("--round", options.round, "Only this round of the seed");
    app.add_option("--play", options.play,
                   "These faults: \"power-cut rz1-a 0+10, link-cut sites 3+20\"");
    app.add_option("--timeout", options.timeout, "Seconds allowed for recovery after the repair");
    app.add_option("--shrink", options.shrink,
                   "Repeat a failed round with fewer faults, at most this many times");
    app.add_option("--topology", options.topology, "A file of lab/config");
    app.add_option("--build", options.build, "The build tree whose programs are tested");
    app.add_option("--json", options.json_file, "Write the results to this file after each round");
    app.add_option("--logs", options.logs, "Directory for the logs of failed rounds");
    app.add_option("--keep-pause", options.keep_pause,
                   "Also keep the logs if a VM paused for more than this many seconds");
    app.add_flag("--no-grants", options.no_grants,
                 "Test the isolation policy without storage grants");
    app.add_flag("--slow-migrations", options.slow_migrations,
                 "Make every migration take 30 s or more");
    app.add_option("--multipath", options.multipath,
                   "Give these LUNs fixed portals on two fabrics: all, red or blue");
    app.add_flag("--attach", options.attach, "Use the running lab and leave it running");
    try {
        app.parse(argc, argv);
        return twinsite::lab::play(options);
    } catch (const CLI::ParseError& error) {
        return app.exit(error) == 0 ? 0 : 2;
    } catch (const std::exception& bug) {
        fmt::print(stderr, "campaign: {}\n", bug.what());
        return 1;
    }
}
