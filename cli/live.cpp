#include "cli/live.hpp"

#include "cli/json.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/cluster/simulation.hpp>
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

namespace {

/// Throws where a value has another type.
site::Arbiter arbiter_in(const Json& said) {
    site::Arbiter state{.witness = said.at("witness"),
                        .votes = said.at("vote"),
                        .reason = said.at("reason"),
                        .written_alone = said.at("written_alone"),
                        .unproven = said.at("unproven")};
    for (const auto& [host, its] : said.at("hosts").items()) {
        const site::Arbiter::Host known{its.at("present"), its.at("lead"), its.at("dead")};
        state.hosts[host] = known;
        if (its.at("member") == false && known.lease && known.lead) {
            state.beyond.push_back(host);
        }
    }
    return state;
}

} // namespace

site::Arbiter arbiter_state() {
    SystemClock clock;
    const auto reply = arbiter::ask({std::string(arbiter::question::state)}, clock,
                                    Deadline::after(clock, Milliseconds(3'000)));
    if (!reply) {
        return {.answers = false, .reason = reply.error().message};
    }
    try {
        return arbiter_in(Json::parse(reply->reason));
    } catch (const Json::exception&) {
        return {.answers = false,
                .reason = "its answer cannot be read; after an upgrade, restart twinsite-arbiter"};
    }
}

} // namespace twinsite::cli
