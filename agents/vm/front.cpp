// What Pacemaker starts as ocf:twinsite:vm. Loading libvirt and its sixty libraries is most of what
// a monitor costs, so this program loads none: it answers what twinsited can answer, and becomes
// the agent proper (main.cpp) for all else.
#include "agents/vm/settings.hpp"
#include "agents/vm/watched_paths.hpp"
#include "ocf/node_daemon.hpp"

#include <twinsite/process/command.hpp>

#include <filesystem>
#include <system_error>

using namespace twinsite;

int main(int argc, char** argv) {
    const std::string_view action = argc > 1 ? argv[1] : "";
    if (action == "meta-data") { // Pacemaker asks before each start
        return ocf::run(vm::description(), argc, argv, {});
    }
    const ocf::Environment environment = ocf::process_environment();
    if (ocf::daemon_vouches("vm", action, environment) && vm::WatchedPaths(environment).respond()) {
        return static_cast<int>(ocf::ExitCode::success);
    }
    if (const auto failure = ocf::failure_to_report(action, environment)) {
        return ocf::exit_code_with_reason(*failure, environment);
    }
    const std::filesystem::path installed = TWINSITE_VM_AGENT;
    std::error_code unknown;
    const auto in_build_tree = std::filesystem::read_symlink("/proc/self/exe", unknown)
                                   .replace_filename(installed.filename());
    const std::vector<std::string> words(argv, argv + argc);
    if (!unknown) {
        static_cast<void>(process::hand_over_to(in_build_tree, words));
    }
    // A package that is being unpacked brings its files one after the other.
    Error error;
    SystemClock clock;
    poll_until(clock, Deadline::after(clock, Milliseconds(2000)), Milliseconds(100), [&] {
        error = process::hand_over_to(installed, words);
        return false;
    });
    // Not "not installed": of a probe, Pacemaker takes that for "not running".
    return ocf::exit_code_with_reason(
        ocf::Outcome::of(ocf::ExitCode::error, error.in("reinstall the agents").message),
        environment);
}
