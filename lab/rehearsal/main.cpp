// What `twinsite rehearse` hands over to, with the arguments that it has checked.
#include "cli/rehearse.hpp"
#include "lab/rehearsal/rehearsal.hpp"
#include "lab/rehearsal/report.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>

namespace twinsite::lab {
namespace {

cli::Exit run(int argc, char** argv) {
    std::string topology = operations::default_topology_file;
    cli::RehearseOptions options;
    std::string output;
    CLI::App app;
    app.fallthrough()->require_subcommand(1);
    app.add_option("--topology", topology);
    app.add_option("--output", output);
    app.add_flag_callback("--json", [&output] { output = "json"; });
    app.add_option("--progress");
    cli::add_rehearse_options(app.add_subcommand("rehearse"), options);
    app.parse(argc, argv);
    if (options.topology.empty()) {
        options.topology = topology;
    }
    const auto exit = rehearse(options, output == "json");
    if (exit) {
        return *exit;
    }
    if (output == "json") {
        fmt::print("{}", to_json(exit.error()));
    }
    fmt::print(stderr, "twinsite: {}\n", exit.error().message);
    return exit.error().kind == ErrorKind::conflict ? cli::Exit::findings : cli::Exit::usage;
}

} // namespace
} // namespace twinsite::lab

int main(int argc, char** argv) {
    try {
        return static_cast<int>(twinsite::lab::run(argc, argv));
    } catch (const std::exception& problem) {
        fmt::print(stderr, "twinsite rehearse: {}\n", problem.what());
        return static_cast<int>(twinsite::cli::Exit::usage);
    }
}
