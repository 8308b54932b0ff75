#include "cli/fleet.hpp"

#include "cli/command.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/node_files.hpp>

#include <fmt/format.h>

#include <cstdio>
#include <future>
#include <iostream>
#include <iterator>

namespace twinsite::cli {

Result<deploy::Answer> ask_one(const std::string& node, const deploy::Errand& errand,
                               Milliseconds timeout) {
    process::SystemCommandRunner runner;
    SystemClock clock;
    return deploy::send(errand, node, own_name(), TWINSITE_VERSION, runner, clock,
                        Deadline::after(clock, timeout));
}

Answers ask_each(const std::map<std::string, deploy::Errand>& errands, Milliseconds timeout) {
    using Steady = std::chrono::steady_clock;
    std::map<std::string, Steady::time_point> arrivals;
    std::map<std::string, std::future<Result<deploy::Answer>>> under_way;
    for (const auto& [node, errand] : errands) {
        const auto ask = [&node = node, &errand = errand, &arrival = arrivals[node], timeout] {
            auto answer = ask_one(node, errand, timeout);
            arrival = Steady::now();
            return answer;
        };
        under_way.emplace(node, std::async(std::launch::async, ask));
    }
    Answers answers;
    for (auto& [node, answer] : under_way) {
        answers.emplace(node, answer.get());
    }
    // Otherwise the clock of a node that answered early would seem to be behind.
    for (auto& [node, answer] : answers) {
        if (answer && errands.at(node).look) {
            answer->report.time_ms +=
                std::chrono::duration_cast<Milliseconds>(Steady::now() - arrivals.at(node)).count();
        }
    }
    return answers;
}

int run_on_node() {
    const std::string text{std::istreambuf_iterator<char>(std::cin), {}};
    process::SystemCommandRunner runner;
    SystemClock clock;
    const auto answer =
        deploy::parse_errand(text, TWINSITE_VERSION).and_then([&](const deploy::Errand& errand) {
            return deploy::carry_out(errand, runner, clock);
        });
    const std::string said = deploy::to_text(answer);
    return std::fwrite(said.data(), 1, said.size(), stdout) == said.size() ? 0 : 1;
}

namespace {

constexpr std::string_view busy = "busy\n";
constexpr Milliseconds to_answer{30000};

std::string lock_file_of(const Options& options) {
    return options.topology + ".lock";
}

Result<FileDescriptor> lock_beside(const Options& options) {
    return try_lock_file(lock_file_of(options));
}

bool is_held(const Result<FileDescriptor>& lock) {
    return !lock && lock.error().kind == ErrorKind::conflict;
}

Error busy_on(const std::string& node) {
    return {ErrorKind::conflict,
            fmt::format("another twinsite command is changing the cluster: wait until it has "
                        "finished (see \"pgrep -a twinsite\" on {})",
                        node)};
}

/// Where /etc/twinsite is a shared directory, the lock that NODE sees is this command's own.
bool shares_lock_file(const std::string& node) {
    const std::string file = lock_file_of(Options());
    const std::string token = deploy::random_hex(32);
    deploy::Errand errand;
    errand.run = {.argv = {"cat", file}, .input = {}};
    const auto seen =
        write_note(file, token).and_then([&] { return ask_one(node, errand, to_answer); });
    return seen && seen->output.out == token;
}

Status ask_others(const site::Topology& topology) {
    std::map<std::string, deploy::Errand> errands;
    for (const site::Node& node : topology.nodes) {
        errands[node.name].run = {.argv = {"twinsite", "busy"}, .input = {}};
    }
    errands.erase(own_name());
    for (const auto& [node, answer] : ask_each(errands, to_answer)) {
        if (answer && answer->output.out == busy && !shares_lock_file(node)) {
            return fail(busy_on(node));
        }
    }
    return {};
}

} // namespace

Result<FileDescriptor> lock_cluster(const Options& options) {
    const auto loaded = config::load_topology(options.topology);
    const bool on_a_node =
        loaded && loaded->topology && loaded->topology->node(own_name()) != nullptr;
    auto lock = lock_beside(on_a_node ? Options() : options); // where the others look
    if (is_held(lock)) {
        return fail(busy_on(own_name()));
    }
    if (on_a_node) {
        TRY(ask_others(*loaded->topology));
    }
    // Where no lock can be made no file can be changed either, and the command says so.
    return lock ? std::move(*lock) : FileDescriptor();
}

Exit run_busy() {
    fmt::print("{}", is_held(lock_beside(Options())) ? busy : "");
    return Exit::fine;
}

} // namespace twinsite::cli
