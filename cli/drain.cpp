#include "cli/commands.hpp"
#include "cli/live.hpp"
#include "cli/prediction.hpp"

#include <twinsite/site/drain.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace twinsite::cli {

namespace {

void print_left(const std::vector<std::string>& nodes, bool away) {
    for (const std::string& node : nodes) {
        fmt::print("{} was not put into standby by twinsite, and remains in standby{}\n", node,
                   away ? "" : fmt::format("; to end it: crm_standby --node {} --delete", node));
    }
}

/// When the VMs have left.
Status disconnect(const site::Topology& topology, const std::vector<std::string>& nodes) {
    constexpr std::chrono::minutes to_leave{15};
    const auto configuration = TRY(cluster::open_configuration());
    TRY(wait_until_settled(*configuration, to_leave));
    const auto live = TRY(look_at_cluster());
    const site::Xml after = site::with_disconnected(live.cib, live.state, nodes);
    if (after != live.cib) {
        TRY(configuration->change(live.cib, after));
        TRY(wait_until_settled(*configuration, to_leave));
    }
    if (!configuration->acts()) {
        return {};
    }
    const auto then = TRY(look_at_cluster());
    const std::string why = site::still_connected(topology, then.state, nodes);
    return why.empty() ? Status{} : fail(ErrorKind::conflict, why);
}

} // namespace

Exit run_drain(const Options& options, const DrainOptions& drain) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const auto nodes = site::drain_targets(*loaded.topology, drain.kind, drain.name);
    if (!nodes) {
        return report(options, nodes.error(), Exit::usage);
    }
    auto live = look_at_cluster();
    if (!live) {
        return report(options, live.error(), Exit::cluster);
    }
    if (drain.away) {
        if (std::string why = site::last_copy_on(*loaded.topology, live->state, *nodes);
            !why.empty()) {
            return report(options, {ErrorKind::conflict, std::move(why)}, Exit::findings);
        }
    }
    auto change = drain.keep_mirrors ? site::with_mirrors_only(live->cib, *loaded.topology, *nodes)
                                     : site::with_standby(live->cib, *nodes, drain.away);
    if (!change) {
        return report(options, change.error(), exit_for_error(change.error()));
    }
    if (drain.away) {
        change->cib = site::with_disconnected(std::move(change->cib), live->state, *nodes);
    }
    const auto alone = drain.away && !drain.keep_mirrors
                           ? site::single_copies(*loaded.topology, *nodes)
                           : std::vector<std::string>{};
    if (!options.json) {
        print_left(change->left, drain.away);
        for (const std::string& sentence : alone) {
            fmt::print("{}.\n", sentence);
        }
    }
    const auto prediction =
        predict_change(*live->configuration, std::move(live->cib), std::move(change->cib));
    if (!prediction) {
        return report(options, prediction.error(), exit_for_error(prediction.error()));
    }
    const Exit done = carry_out(options, *live->configuration, *prediction, drain.consent,
                                {{"left_in_standby", change->left}, {"single_copies", alone}});
    const bool any_remote = std::ranges::any_of(
        *nodes, [&](const auto& name) { return loaded.topology->node(name)->remote; });
    if (done == Exit::fine && drain.away && drain.consent.yes && any_remote) {
        if (const auto ended = disconnect(*loaded.topology, *nodes); !ended) {
            return report(options,
                          ended.error().in("the node is still connected and would be fenced if it "
                                           "shut down; run the command again"),
                          Exit::cluster);
        }
    }
    return done == Exit::fine && !drain.away && !change->left.empty() ? Exit::findings : done;
}

} // namespace twinsite::cli
