// The histories are laid out as pcmk__create_history_xml() of Pacemaker 2.1.5 writes them.
#include <twinsite/site/action_history.hpp>

#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

Xml recorded(const std::string& id, const std::string& action, int interval, int call, int code,
             int time = 100) {
    return {"lrm_rsc_op",
            {{"id", "r_" + id},
             {"operation", action},
             {"interval", std::to_string(interval)},
             {"call-id", std::to_string(call)},
             {"rc-code", std::to_string(code)},
             {"op-status", call < 0 ? "-1" : "0"},
             {"last-rc-change", std::to_string(time)}},
            {}};
}

ResourceState with_history(std::vector<Xml> history, bool managed = true) {
    ClusterState state;
    state.nodes.push_back({.name = "a", .online = true, .attributes = {}});
    state.resources["r"].managed = managed;
    Xml cib;
    cib.ensure("status")
        .add({"node_state", {{"uname", "a"}}, {}})
        .ensure("lrm")
        .ensure("lrm_resources")
        .add({"lrm_resource", {{"id", "r"}}, std::move(history)});
    add_action_history(state, cib);
    return state.resources["r"];
}

TEST(ActionHistory, a_degraded_result_lasts_until_it_is_superseded) {
    const auto lasts = [](const Xml& other, bool managed = true) {
        return with_history({other, recorded("last_failure_0", "monitor", 10, 5, 190)}, managed)
            .failures.at(0)
            .current;
    };
    EXPECT_TRUE(lasts(recorded("monitor_10", "monitor", 10, 5, 0, 90)));
    EXPECT_TRUE(lasts(recorded("monitor_10", "monitor", 10, -1, 193))) << "its first result";
    EXPECT_TRUE(lasts(recorded("last_0", "start", 0, 4, 0))) << "after a DC election";
    EXPECT_TRUE(lasts(recorded("monitor_60", "monitor", 60, 6, 0, 90))) << "a second monitor";
    EXPECT_FALSE(lasts(recorded("monitor_10", "monitor", 10, 5, 0, 110))) << "recovered";
    EXPECT_FALSE(lasts(recorded("monitor_10", "monitor", 10, 8, 0, 90))) << "rescheduled";
    EXPECT_FALSE(lasts(recorded("monitor_20", "monitor", 20, 8, 0, 110))) << "a new interval";
    EXPECT_FALSE(lasts(recorded("last_0", "demote", 0, 8, 0)));
    EXPECT_FALSE(lasts(recorded("last_0", "start", 0, 4, 0), false)) << "cancelled";
}

TEST(ActionHistory, probes) {
    const auto probe = [](int code) { return recorded("last_failure_0", "monitor", 0, 1, code); };
    EXPECT_TRUE(with_history({probe(0)}).failures.empty());
    EXPECT_TRUE(with_history({probe(8)}).failures.empty());
    EXPECT_EQ(with_history({probe(6)}).failures.at(0).reason, "invalid configuration");
    EXPECT_TRUE(with_history({probe(191)}).failures.at(0).current);
    EXPECT_FALSE(with_history({probe(191), recorded("monitor_10", "monitor", 10, 2, 8)})
                     .failures.at(0)
                     .current);
}

TEST(ActionHistory, a_migration_ends_with_the_stop_on_its_source) {
    const Xml sent = recorded("migrate_to_0", "migrate_to", 0, 7, 0);
    EXPECT_TRUE(with_history({recorded("last_0", "start", 0, 4, 0), sent}).migrating);
    EXPECT_TRUE(with_history({recorded("last_0", "stop", 0, -1, 193), sent}).migrating);
    EXPECT_FALSE(with_history({recorded("last_0", "stop", 0, 8, 0), sent}).migrating);
}

TEST(ActionHistory, a_resource_is_active_while_it_arrives_or_stops) {
    const Xml probe = recorded("last_0", "monitor", 0, 1, 7);
    for (const Xml& action : {recorded("migrate_from_0", "migrate_from", 0, -1, 193),
                              recorded("last_0", "stop", 0, -1, 193)}) {
        const auto running = with_history({probe, action}).running;
        ASSERT_EQ(running.size(), 1) << action.get("operation");
        EXPECT_EQ(running.front().node, "a");
    }
    EXPECT_TRUE(with_history({recorded("last_0", "stop", 0, 8, 0)}).running.empty());
    EXPECT_TRUE(with_history({recorded("last_0", "monitor", 0, -1, 193)}).running.empty());
}

} // namespace
} // namespace twinsite::site
