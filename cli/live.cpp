#include "cli/live.hpp"

#include "cli/json.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/cluster/state.hpp>
#include <twinsite/process/command.hpp>

namespace twinsite::cli {

Result<site::ClusterState> state_in(const site::Xml& cib) {
    constexpr auto timeout = std::chrono::seconds(120);
    process::SystemCommandRunner runner;
    const SystemClock clock;
    return cluster::interpret(runner, cib, Deadline::after(clock, timeout));
}

Result<Live> look_at_cluster() {
    auto configuration = TRY(cluster::open_configuration());
    auto cib = TRY(configuration->read());
    auto state = TRY(state_in(cib));
    return Live{std::move(configuration), std::move(cib), std::move(state)};
}

site::Arbiter arbiter_state() {
    SystemClock clock;
    const auto reply = arbiter::ask({std::string(arbiter::question::state)}, clock,
                                    Deadline::after(clock, Milliseconds(3'000)));
    const Json said = reply ? Json::parse(reply->reason, nullptr, false) : Json();
    if (!said.is_object()) {
        return {.reason = reply
                              ? "twinsite-arbiter's answer cannot be read: is it another version's?"
                              : reply.error().message};
    }
    site::Arbiter state{.witness = said.value("witness", false),
                        .votes = said.value("vote", false),
                        .reason = said.value("reason", ""),
                        .written_alone =
                            said.value("written_alone", std::map<std::string, std::string>{})};
    const Json hosts = said.value("hosts", Json::object());
    for (const auto& [host, its] : hosts.items()) {
        if (!its.value("member", true) && its.value("present", false) && its.value("lead", false)) {
            state.beyond.push_back(host);
        }
    }
    return state;
}

} // namespace twinsite::cli
