// fence_arbiter: what the witness knows of a lost host, for Pacemaker's fencing levels.
#include "fencing/api/program.hpp"
#include "steps.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <exception>

namespace twinsite::fencing {

namespace {

std::string value_of(const Input& input, std::string_view name) {
    const auto found = input.values.find(name);
    const Option* option = arbiter_program().find(name);
    return found != input.values.end() ? found->second
           : option != nullptr         ? option->default_value
                                       : "";
}

struct Wish {
    std::string action{};
    std::string step{};
    std::string host{};
    Milliseconds timeout{0};
};

Milliseconds usual_time(std::string_view step) {
    return Milliseconds(step == "dead" ? 45'000 : step == "noted" ? 5'000 : 8'000);
}

Result<Wish> wish_of(const Input& input) {
    Wish wish{.action = value_of(input, "action"), .step = value_of(input, "step")};
    const auto& actions = arbiter_program().actions;
    if (std::none_of(actions.begin(), actions.end(),
                     [&](const Action& each) { return each.name == wish.action; })) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("unknown action \"{}\"", printable(wish.action)));
    }
    const auto& steps = arbiter_program().find("step")->choices;
    if (std::find(steps.begin(), steps.end(), wish.step) == steps.end()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("step must be one of {}, not \"{}\"", join(steps, ", "),
                                printable(wish.step)));
    }
    for (const std::string& name :
         {input.node_name, value_of(input, "port"), value_of(input, "plug")}) {
        wish.host = wish.host.empty() ? name : wish.host;
    }
    if (wish.host.find_first_of(" \t\n/~") != std::string::npos) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a valid host name", printable(wish.host)));
    }
    const std::string timeout = value_of(input, "power_timeout");
    wish.timeout = timeout.empty() ? usual_time(wish.step)
                                   : Milliseconds(1'000 * TRY(parse_integer(timeout, 1, 3'600)));
    return wish;
}

Result<ExitCode> perform(const Wish& wish, const std::string& socket) {
    SystemClock clock;
    process::SystemCommandRunner runner;
    const auto deadline = Deadline::after(clock, wish.timeout);
    Steps steps(
        [&](const std::vector<std::string>& words) {
            return arbiter::ask(words, clock, deadline.within(clock, Milliseconds(5'000)), socket);
        },
        runner, clock, deadline);
    if (wish.action == "on" || wish.action == "validate-all") {
        return ExitCode::success;
    }
    if (wish.action == "monitor") {
        const auto state =
            TRY(arbiter::ask({std::string(arbiter::question::state)}, clock, deadline, socket));
        if (wish.step == "contained") {
            TRY(steps.release_vms(state));
        }
        return reaches_witness(state)
                   ? Result<ExitCode>(ExitCode::success)
                   : fail(ErrorKind::unreachable, "the witness is unavailable from this host");
    }
    if (wish.host.empty()) {
        return fail(ErrorKind::invalid_config,
                    "parameter plug is required: set it to the node name");
    }
    if (wish.action == "status") {
        return steps.status(wish.host);
    }
    if (const auto proven = steps.prove(wish.step, wish.host); !proven) {
        return fail(
            proven.error().in(fmt::format("cannot fence {} at step \"{}\"", wish.host, wish.step)));
    }
    log::notice("{}: fencing step \"{}\" succeeded", wish.host, wish.step);
    return ExitCode::success;
}

int run(int argc, char** argv) {
    const auto input = read_input(arbiter_program(), {argv, static_cast<std::size_t>(argc)});
    const std::string action = input ? value_of(*input, "action") : "";
    if (input && print_document(arbiter_program(), *input, action)) {
        return 0;
    }
    const bool quiet = input && parse_boolean(value_of(*input, "quiet")).value_or(false);
    const log::Session session({.name = "fence_arbiter", .use_stderr = !quiet});
    if (!input) {
        log::error("{}", input.error().message);
        return static_cast<int>(ExitCode::error);
    }
    for (const std::string& warning : input->warnings) {
        log::warning("{}", warning);
    }
    const auto wish = wish_of(*input);
    const auto done =
        wish ? perform(*wish, value_of(*input, "socket")) : Result<ExitCode>(fail(wish.error()));
    if (!done) {
        log::error("{}", done.error().message);
    }
    return static_cast<int>(done.value_or(ExitCode::error));
}

} // namespace

} // namespace twinsite::fencing

int main(int argc, char** argv) {
    try {
        return twinsite::fencing::run(argc, argv);
    } catch (const std::exception& bug) {
        fmt::print(stderr, "fence_arbiter: internal error: {}\n", bug.what());
        return 1;
    }
}
