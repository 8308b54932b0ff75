// twinsite: generates, checks and shows the configuration of a two-site cluster.
#include "cli/frontend/confirmation.hpp"
#include "cli/frontend/output.hpp"
#include "cli/frontend/parser.hpp"
#include "cli/frontend/system.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

namespace twinsite::cli {

namespace {

std::string usage_error(const Invocation& given, Context& context) {
    if (!given.error.empty()) {
        return given.error;
    }
    if (given.ask && context.json) {
        return "--ask cannot be combined with JSON output";
    }
    std::string error = given.command->validate ? given.command->validate(context) : "";
    if (error.empty() && given.output != "text" && given.output != "json" &&
        std::ranges::count(given.command->formats, given.output) == 0) {
        return "--output: " + given.output + " is for status only";
    }
    return error;
}

operations::Outcome execute(const Invocation& given, Context& context, Console& console) {
    operations::Operation operation = given.command->operation();
    operation.request = given.request;
    operation.command_line = quoted_words(context.words);
    operation.canonical = [&](const std::string& line) {
        return line == join(context.words, " ") ? given.request
                                                : parse_command_line(split(line))->request;
    };
    return run_confirmed(given, context, console, operation);
}

Exit dispatch(const std::vector<std::string>& words) {
    const auto given = parse_command_line(words);
    if (!given->help.empty()) {
        std::fputs(given->help.c_str(), stdout);
        return Exit::fine;
    }
    const auto console = make_console();
    operations::Environment env = system_environment(*console);
    env.topology_file = given->topology;
    env.options = given->options;
    env.options.lock_timeout = std::chrono::seconds(given->lock_timeout_s);
    if (given->wait_s > 0) {
        env.options.wait = std::chrono::seconds(given->wait_s);
    }
    const bool colour =
        colour_wanted(::isatty(STDOUT_FILENO) == 1, std::getenv("NO_COLOR"), std::getenv("TERM"));
    Context context{env, given->output, given->output == "json", colour, false, given->words};
    if (const std::string error = usage_error(*given, context); !error.empty()) {
        report(context, {ErrorKind::invalid_config, error}, Exit::usage);
        std::fprintf(stderr, "Run \"twinsite %s%s--help\" for usage.\n", given->path.c_str(),
                     given->path.empty() ? "" : " ");
        return Exit::usage;
    }
    const Command& command = *given->command;
    const bool brief = !given->verbose && !context.json && given->progress != "json" &&
                       ::isatty(STDOUT_FILENO) == 1;
    console->options = {context.json, colour, given->progress,
                        command.writes_data && command.writes_data(), brief};
    if (command.operation && !(command.read_only && command.read_only())) {
        return console->finish(execute(*given, context, *console));
    }
    const auto exit = command.action(context);
    return exit ? *exit : console->finish(exit.error());
}

/// A configuration that a full disk cut short must not look like a whole one.
Exit written(Exit exit) {
    errno = 0;
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) {
        return exit;
    }
    std::fprintf(stderr, "twinsite: not all of the output could be written: %s\n",
                 errno == 0 ? "write error" : std::strerror(errno));
    return Exit::usage;
}

} // namespace

} // namespace twinsite::cli

int main(int argc, char** argv) {
    using namespace twinsite::cli;
    try {
        return static_cast<int>(written(dispatch({argv + 1, argv + std::max(argc, 1)})));
    } catch (const std::exception& bug) {
        if (std::ferror(stdout) == 0) {
            std::fprintf(stderr, "twinsite: internal error: %s\n", bug.what());
        }
        return static_cast<int>(written(Exit::usage));
    }
}
