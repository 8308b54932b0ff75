// Each message has one part: a request or an answer. An empty one tests the connection.
#include <twinsite/base/input_text.hpp>
#include <twinsite/deploy/connections.hpp>
#include <twinsite/deploy/session.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cstdio>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds new_connection_timeout{10'000};
constexpr Milliseconds idle_connection_timeout{2'000};
constexpr Milliseconds longest_idle_connection = std::chrono::minutes(1);

/// Stops once there is more than the parser accepts.
std::string read_single_request() {
    std::string text;
    std::array<char, 65536> buffer{};
    for (std::size_t got = 1; got > 0 && text.size() <= json_request_limit;) {
        got = std::fread(buffer.data(), 1, buffer.size(), stdin);
        text.append(buffer.data(), got);
    }
    return text;
}

} // namespace

std::unique_ptr<process::Dialogue> Connections::acquire(const std::string& node,
                                                        Milliseconds timeout) {
    std::unique_lock guard(mutex_);
    if (node == self_ || !idle_.contains(node) || unsupported_.contains(node)) {
        return nullptr;
    }
    auto connection = std::move(idle_[node]);
    guard.unlock();
    const bool is_new = connection == nullptr;
    if (is_new) {
        auto argv = over_ssh(node, "on-node");
        argv.emplace_back("--stream");
        connection = process::Dialogue::open({std::move(argv), {}, {}}).value_or(nullptr);
    }
    const process::Message test(1);
    const auto deadline =
        Deadline::after(SystemClock(), std::min(timeout / 3, is_new ? new_connection_timeout
                                                                    : idle_connection_timeout));
    if (connection != nullptr && connection->ask(test, deadline) == test) {
        return connection;
    }
    connection.reset();
    if (is_new) {
        guard.lock();
        unsupported_.insert(node);
    }
    return nullptr;
}

Result<Answer> Connections::ask(const std::string& node, const Errand& request,
                                Milliseconds timeout) {
    process::SystemCommandRunner runner;
    SystemClock clock;
    const auto deadline = Deadline::after(clock, timeout);
    auto connection = acquire(node, timeout);
    const auto parse = [](const process::Message& reply) { return parse_answer(reply.front()); };
    auto answer = connection == nullptr
                      ? send(request, node, self_, version_, runner, clock, deadline)
                      : connection->ask({to_text(request, version_)}, deadline).and_then(parse);
    const std::scoped_lock guard(mutex_);
    if (answer) {
        std::swap(idle_[node], connection);
    } else {
        idle_.erase(node);
        unsupported_.erase(node);
    }
    return answer;
}

bool Connections::may_answer(const std::string& node) {
    constexpr int ssh_error = 255;
    const SystemClock clock;
    std::unique_lock guard(mutex_);
    if (const auto silent = silent_until_.find(node);
        silent != silent_until_.end() && !silent->second.passed(clock)) {
        return false;
    }
    guard.unlock();
    auto argv = over_ssh(node, "--version");
    argv.insert(argv.begin() + 1, {"-o", "ConnectTimeout=1"}); // ssh uses the first value
    const auto output = process::SystemCommandRunner().run(
        {argv, {}, {}}, Deadline::after(clock, new_connection_timeout));
    if (output && output->exit_code != ssh_error) {
        return true;
    }
    guard.lock();
    silent_until_.insert_or_assign(node, Deadline::after(clock, longest_idle_connection));
    return false;
}

void serve_requests(bool stream, std::string_view version) {
    process::SystemCommandRunner runner;
    SystemClock clock;
    const auto answer_to = [&](const std::string& text) {
        return to_text(parse_errand(text, version).and_then([&](const Errand& request) {
            return carry_out(request, runner, clock);
        }));
    };
    if (!stream) {
        fmt::print("{}", answer_to(read_single_request()));
        return;
    }
    const auto deadline = [&] { return Deadline::after(clock, longest_idle_connection); };
    while (const auto request = process::receive_message(STDIN_FILENO, deadline())) {
        const process::Message reply{request->front().empty() ? "" : answer_to(request->front())};
        if (!process::send_message(STDOUT_FILENO, reply, deadline())) {
            return;
        }
    }
}

} // namespace twinsite::deploy
