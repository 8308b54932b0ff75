#include "agents/mirror/busy_disk.hpp"
#include "agents/mirror/mirror_agent.hpp"
#include "agents/mirror/settings.hpp"
#include "ocf/fallback_result.hpp"

#include <twinsite/block/holders.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <ctime>
#include <memory>

using namespace twinsite;
using namespace twinsite::mirror;

namespace {

UnixTime wall_clock() {
    return std::time(nullptr);
}

std::vector<std::string> find_holders(int minor) {
    return block::holders(drbd_major, minor);
}

void remove_unused_mappings(int minor, process::CommandRunner& runner, const Deadline& deadline) {
    const std::string number = fmt::format("{}:{}", drbd_major, minor);
    for (const std::string& name : block::remove_unused_mappings(number, runner, deadline)) {
        log::notice("removed the unused mapping {} from drbd{} so that the mirror can be demoted",
                    name, minor);
    }
}

/// The agent and everything it works with, for one action.
struct Assembly {
    Assembly(const ocf::Request& request, const Settings& settings)
        : drbd(settings.resource, runner)
        , score(request, runner)
        , caretaker(settings.resource, Folders{}, drbd, runner, clock, wall_clock, settings.care)
        , watcher({settings.resource, Folders{}, settings.link_health, request.node()}, clock)
        , agent(settings,
                {drbd, score, caretaker, watcher, clock, find_holders,
                 [this](int minor, const Deadline& deadline) {
                     remove_unused_mappings(minor, runner, deadline);
                 },
                 [this](Error& error, const Deadline& deadline) {
                     return free_busy_disk(error, runner, deadline);
                 },
                 [timeout = request.timeout](ocf::ExitCode code) {
                     ocf::exit_before_timeout(code, timeout);
                 }},
                request.deadline) {}

    process::SystemCommandRunner runner;
    SystemClock clock;
    Drbd drbd;
    CrmAttributeScore score;
    LocalCaretaker caretaker;
    BackgroundLinkWatcher watcher;
    MirrorAgent agent;
};

} // namespace

int main(int argc, char** argv) {
    std::unique_ptr<Assembly> assembly;
    return ocf::run(description(), argc, argv, [&](const ocf::Request& request) {
        const auto settings = Settings::from(request);
        if (!settings) {
            return ocf::ActionTable{
                {request.action, [error = settings.error()] { return ocf::Outcome::of(error); }}};
        }
        assembly = std::make_unique<Assembly>(request, *settings);
        return assembly->agent.actions(request);
    });
}
