#include "agents/vip/guard.hpp"
#include "agents/vip/settings.hpp"
#include "agents/vip/vip_agent.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <string_view>

namespace {

using namespace twinsite;

/// HA_RSCTMP is where agents keep what must not survive a reboot.
std::filesystem::path state_directory(const ocf::Request& request) {
    const auto given = request.environment.find("HA_RSCTMP");
    return given == request.environment.end() || given->second.empty() ? "/run/resource-agents"
                                                                       : given->second;
}

/// "vip start" becomes "vip guard", so that nobody takes the background process for a start that
/// hangs. The action's name lies in writable memory, as execve(2) put it there.
void show_as_guard(char* action) {
    if (action != nullptr) {
        const std::string_view title = "guard";
        const std::size_t room = std::strlen(action);
        std::fill_n(action, room, '\0');
        std::copy_n(title.begin(), std::min(room, title.size()), action);
    }
    ::prctl(PR_SET_NAME, "vip-guard");
}

struct Assembly {
    Assembly(const ocf::Request& request, char* action)
        : record(state_directory(request), request.instance)
        , segment(network::open_segment(clock))
        , guard(vip::open_guard(
              record, fmt::format("vip({})", request.instance), [action] { show_as_guard(action); },
              clock)) {}

    SystemClock clock;
    vip::RecordFile record;
    std::unique_ptr<network::Network> network;
    std::unique_ptr<network::Segment> segment;
    std::unique_ptr<vip::Guard> guard;
};

/// What "ip netns delete" takes away is the name. The namespace lives on with all its addresses as
/// long as a process is in it, and our own is.
Status enter_namespace(const ocf::Request& request, const std::string& name) {
    auto entered = network::enter_network_namespace(name);
    if (entered || entered.error().kind != ErrorKind::not_found) {
        return entered;
    }
    SystemClock clock;
    const auto guard =
        vip::guard_process(vip::RecordFile(state_directory(request), request.instance), clock);
    if (!guard) {
        return entered;
    }
    if (request.action == "stop") {
        return network::enter_network_namespace_of(*guard);
    }
    return fail(
        ErrorKind::conflict,
        fmt::format("network namespace {} was deleted, but is still in use and holds the address",
                    printable(name)));
}

ocf::Outcome without_namespace(const ocf::Request& request, const Error& error) {
    const bool gone = error.kind == ErrorKind::not_found;
    const bool impossible = error.kind == ErrorKind::invalid_config;
    if (impossible && request.action == "stop") {
        log::warning("{}; nothing was started there, so there is nothing to stop", error.message);
        return ocf::Outcome::ok();
    }
    if (gone && request.action == "stop") {
        return ocf::Outcome::ok();
    }
    if (gone && request.probe) {
        return ocf::Outcome::of(ocf::ExitCode::not_running);
    }
    return ocf::Outcome::of(error);
}

/// The only entry of a table for an action that ends before it began.
ocf::ActionTable only(const ocf::Request& request, const ocf::Outcome& outcome) {
    return {{request.action, [outcome] { return outcome; }}};
}

ocf::ActionTable build(const ocf::Request& request, char* action) {
    const auto settings = vip::read_settings(request);
    if (!settings && request.action != "stop") {
        return only(request, ocf::Outcome::of(settings.error()));
    }
    const std::string& space = request.values.text("network_namespace");
    if (!space.empty() && (request.action != "validate-all" || request.check_level >= 10)) {
        if (const auto entered = enter_namespace(request, space); !entered) {
            return only(request, without_namespace(request, entered.error()));
        }
    }
    auto opened = network::open_network(state_directory(request));
    if (!opened) {
        return only(request, ocf::Outcome::of(opened.error()));
    }
    const auto assembly = std::make_shared<Assembly>(request, action);
    assembly->network = std::move(*opened);
    const auto agent = std::make_shared<vip::VipAgent>(
        request, vip::Adapters{*assembly->network, *assembly->segment, *assembly->guard,
                               assembly->record, assembly->clock});
    return {{"start", [agent, assembly] { return agent->start(); }},
            {"stop", [agent, assembly] { return agent->stop(); }},
            {"monitor", [agent, assembly] { return agent->monitor(); }},
            {"reload-agent", [agent, assembly] { return agent->reload(); }},
            {"validate-all", [agent, assembly] { return agent->validate(); }}};
}

} // namespace

int main(int argc, char** argv) {
    char* action = argc > 1 ? argv[1] : nullptr;
    return ocf::run(vip::description(), argc, argv,
                    [action](const ocf::Request& request) { return build(request, action); });
}
