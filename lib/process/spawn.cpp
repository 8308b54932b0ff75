#include "lib/process/spawn.hpp"

#include <twinsite/process/command.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <string_view>

namespace twinsite::process {

namespace {

std::vector<std::string> environment_for(const Command& command) {
    std::vector<std::string> all;
    for (char** variable = environ; *variable != nullptr; ++variable) {
        const std::string_view text(*variable);
        const std::string_view name = text.substr(0, text.find('='));
        if (std::none_of(command.environment.begin(), command.environment.end(),
                         [&](const auto& added) { return added.first == name; })) {
            all.emplace_back(text);
        }
    }
    for (const auto& [key, value] : command.environment) {
        all.push_back(fmt::format("{}={}", key, value));
    }
    return all;
}

/// WORDS as execve(2) takes them; they have to outlive it.
std::vector<char*> pointers_to(const std::vector<std::string>& words) {
    std::vector<char*> all;
    all.reserve(words.size() + 1);
    for (const std::string& word : words) {
        all.push_back(const_cast<char*>(word.c_str()));
    }
    all.push_back(nullptr);
    return all;
}

} // namespace

Error hand_over_to(const std::string& program, const std::vector<std::string>& argv) {
    const std::vector<char*> words = pointers_to(argv);
    ::execv(program.c_str(), words.data());
    return error_from_errno(errno, program);
}

Result<Pipe> make_pipe() {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
        return fail(error_from_errno(errno, "pipe"));
    }
    return Pipe{FileDescriptor(ends[0]), FileDescriptor(ends[1])};
}

Spawn::Spawn() {
    posix_spawn_file_actions_init(&actions_);
    posix_spawnattr_init(&attributes_);
    sigset_t none;
    sigemptyset(&none);
    sigset_t all;
    sigfillset(&all);
    posix_spawnattr_setsigmask(&attributes_, &none);
    posix_spawnattr_setsigdefault(&attributes_, &all);
    posix_spawnattr_setflags(&attributes_, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
}

Spawn::~Spawn() {
    posix_spawn_file_actions_destroy(&actions_);
    posix_spawnattr_destroy(&attributes_);
}

void Spawn::connect(const FileDescriptor& from, int to) {
    posix_spawn_file_actions_adddup2(&actions_, from.get(), to);
}

void Spawn::connect_nothing(int to) {
    posix_spawn_file_actions_addopen(&actions_, to, "/dev/null", O_RDWR, 0);
}

Result<pid_t> Spawn::start(const Command& command) {
    const std::vector<std::string> environment = environment_for(command);
    std::vector<char*> argv = pointers_to(command.argv);
    std::vector<char*> envp = pointers_to(environment);
    pid_t child = -1;
    const int error =
        ::posix_spawnp(&child, argv[0], &actions_, &attributes_, argv.data(), envp.data());
    if (error == ENOENT) {
        return fail(ErrorKind::not_installed, fmt::format("{} is not installed", command.argv[0]));
    }
    if (error != 0) {
        return fail(error_from_errno(error, command.argv[0]));
    }
    return child;
}

} // namespace twinsite::process
