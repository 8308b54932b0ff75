// twinsite: generates, checks and shows the configuration of a two-site cluster.
#include "cli/arguments.hpp"
#include "cli/commands.hpp"
#include "cli/edited_topology.hpp"
#include "cli/fleet.hpp"
#include "cli/help.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <exception>
#include <set>
#include <string>
#include <system_error>
#include <vector>

namespace twinsite::cli {

namespace {

/// Whether the command that was given changes the topology file, the nodes, or what is on a disk.
bool changes_files(const CLI::App& app) {
    const std::set<std::string> verbs{"deploy",  "sync",     "lun",         "volume",
                                      "vm",      "node",     "move",        "clone",
                                      "restore", "snapshot", "certificate", "maintain"};
    const CLI::App* command = app.get_subcommands().front();
    if (!verbs.contains(command->get_name())) {
        return false;
    }
    const auto below = command->get_subcommands();
    const auto given = [&](const char* name) {
        const auto* option = (below.empty() ? command : below.front())->get_option_no_throw(name);
        return option != nullptr && option->count() > 0;
    };
    return given("--yes") && !given("--vm-config-dir"); // that one works on local copies
}

Exit carry_out(const CLI::App& app, const Arguments& arguments) {
    const Options& options = arguments.options;
    const bool locks =
        (changes_files(app) && restores_into_cluster(arguments.restore)) || arguments.balance.apply;
    const auto lock = locks ? lock_cluster(options) : Result<FileDescriptor>();
    if (!lock) {
        return report(options, lock.error(), Exit::findings);
    }
    if (const auto journal = locks ? check_journal_version(options) : Status{}; !journal) {
        return report(options, journal.error(), Exit::findings);
    }
    const Exit exit = arguments.action();
    if (exit == Exit::fine) {
        mark_finished(options);
    }
    return exit;
}

int usage_error(const CLI::App& app, const std::vector<std::string>& words,
                const CLI::ParseError& problem) {
    const CLI::App* command = &app;
    while (!command->get_subcommands().empty()) {
        command = command->get_subcommands().front();
    }
    const std::string wrong = explain_misuse(app, words);
    fmt::print(stderr, "twinsite: {}\nRun \"twinsite {}{}--help\" for usage.\n",
               wrong.empty() ? plain_parser_message(problem.what()) : wrong, command_path(*command),
               command == &app ? "" : " ");
    return static_cast<int>(Exit::usage);
}

int run(int argc, char** argv) {
    const std::vector<std::string> words(argv + 1, argv + std::max(argc, 1));
    Arguments arguments;
    arguments.words = words;
    arguments.options.command_line = join(words, " ");
    CLI::App app{"Site affinity for a two-site Pacemaker cluster"};
    describe(app, arguments);
    try {
        app.parse(argc, argv);
        arguments.settle();
    } catch (const CLI::ParseError& problem) {
        return problem.get_exit_code() == 0 ? app.exit(problem) : usage_error(app, words, problem);
    }
    return static_cast<int>(carry_out(app, arguments));
}

/// A configuration that a full disk cut short must not look like a whole one.
int written(int exit_code) {
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) {
        return exit_code;
    }
    fmt::print(stderr, "twinsite: not all of the output could be written: {}\n",
               std::generic_category().message(errno));
    return static_cast<int>(Exit::usage);
}

} // namespace

} // namespace twinsite::cli

int main(int argc, char** argv) {
    try {
        return twinsite::cli::written(twinsite::cli::run(argc, argv));
    } catch (const std::exception& bug) {
        fmt::print(stderr, "twinsite: internal error: {}\n", bug.what());
        return static_cast<int>(twinsite::cli::Exit::usage);
    }
}
