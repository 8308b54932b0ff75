// What the commands make of migrations that are running, or that the VM agent holds.
#include "lib/operations/vms/migration_states.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/inspection.hpp>

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

class HeldVms : public ::testing::Test, public FakeEnvironment {
protected:
    HeldVms()
        : FakeEnvironment(example_text()) {
        cluster.running = true;
        rot.id = "vm_rot";
        rot.running = {{"rz1-b"}};
    }

    /// As the agent does. Without BLOCKED, the guest has been probed since.
    void hold(site::MigrationHold wanted, bool blocked) {
        const std::int64_t now = env.unix_time_ms() / 1000;
        wanted.retry += now;
        site::Xml entries = *site::hold_entries(cluster.cib, "vm_rot", now + 900, wanted);
        site::Xml& primitive =
            *cluster.cib.ensure("configuration").ensure("resources").child_with_id("vm_rot");
        site::Xml& added = entries.ensure("resources").ensure("primitive");
        primitive.add(added.ensure("meta_attributes"));
        site::Xml& op = added.ensure("operations").ensure("op");
        if (blocked) {
            primitive.ensure("operations").child_with_id(op.get("id"))->add(op.children.front());
        }
    }

    void migrate(const std::string& progress) {
        rot.pending = "Migrating";
        cluster.schedule = [](const site::Xml& /*cib*/) {
            return std::vector<site::Movement>{
                {"vm_rot", site::MovementKind::migrate, "rz1-b", "rz1-a", ""}};
        };
        nodes.on_program = [progress](const std::string& /*node*/, const deploy::Program&) {
            return process::Output{0, "host=\"rz1-b\" value=\"" + progress + "\"\n", ""};
        };
    }

    std::string finding(const std::string& code) {
        const auto topology = *operations::load_topology(env);
        const auto report = operations::read_status(env, topology);
        for (const site::Finding& each : report->findings) {
            if (each.code == code) {
                return each.problem + " " + each.remedy;
            }
        }
        return {};
    }

    std::string drain() {
        env.options.wait = std::chrono::seconds(60);
        return execute(
                   operations::make_operation("drain", operations::DrainRequest{"node", "rz1-b"}))
            .error.value_or(Error())
            .message;
    }

    site::ResourceState& rot = cluster.state.resources["vm_rot"];
    const site::MigrationHold refused{
        "rz1-b", {"rz1-a"}, 120, true, "not migrated: rz1-a has no bridge <br0>"};
};

TEST_F(HeldVms, status_says_what_is_waiting_and_why) {
    hold(refused, true);
    EXPECT_EQ(finding("vm-migration-waiting"),
              "the migration of vm_rot to rz1-a failed: rz1-a has no bridge <br0>. The guest is "
              "still running on rz1-b. The migration is retried in 120 s.");
    rot.running = {{"rz2-b"}};
    EXPECT_EQ(finding("vm-migration-waiting"), "");
}

TEST_F(HeldVms, status_shows_the_progress) {
    migrate("rz1-a,1000,250,5120,1");
    EXPECT_THAT(finding("vm-migrating"), HasSubstr("to rz1-a: 75% of 1000 MiB, about 50 s left"));
}

TEST_F(HeldVms, a_blocked_vm_counts_as_running_only_while_the_agent_holds_it) {
    rot.running = {{"rz1-a"}, {"rz1-b"}};
    rot.failed = rot.blocked = true;
    rot.managed = false;
    cluster.cib.ensure("status").add(
        {"lrm_rsc_op",
         {{"operation", "migrate_to"}, {"rc-code", "1"}, {"migrate_source", "rz1-b"}},
         {}});
    site::see_held_vms(cluster.state, cluster.cib);
    EXPECT_TRUE(rot.blocked);

    hold(refused, true);
    site::see_held_vms(cluster.state, cluster.cib);
    EXPECT_TRUE(rot.managed && !rot.blocked && !rot.failed);
    ASSERT_EQ(rot.running.size(), 1U);
    EXPECT_EQ(rot.running.front().node, "rz1-b");
}

TEST_F(HeldVms, a_drain_retries_at_once_and_fails_if_the_guest_stays_again) {
    hold(refused, true);
    bool retried = false;
    clock.on_pause = [&] {
        if (!site::migration_hold(cluster.cib, "vm_rot", 0)) {
            retried = true;
            hold(refused, false);
        }
    };
    EXPECT_THAT(drain(), HasSubstr("no bridge <br0>. The guest is still running on rz1-b."));
    EXPECT_TRUE(retried);
}

TEST_F(HeldVms, a_drain_waits_for_a_migration_that_has_yielded) {
    hold({.host = "rz1-b", .reason = "it yielded"}, true);
    int seconds = 0;
    clock.on_pause = [&] { rot.running = {{++seconds < 20 ? "rz1-b" : "rz1-a"}}; };
    EXPECT_EQ(drain(), "");
    EXPECT_EQ(seconds, 20);
}

TEST_F(HeldVms, a_change_waits_long_only_for_agents_of_earlier_releases) {
    migrate("rz1-a,1000,250,5120,1");
    const TimePoint began = clock.now();
    EXPECT_TRUE(operations::wait_for_migrations(env));
    EXPECT_LT(clock.now() - began, std::chrono::seconds(20));
    migrate("");
    EXPECT_FALSE(operations::wait_for_migrations(env));
}

TEST_F(HeldVms, a_wait_shows_the_progress) {
    migrate("rz1-a,1000,250,5120,1");
    EXPECT_FALSE(operations::wait_until_settled(env, std::chrono::seconds(20)));
    EXPECT_THAT(reporter.text, HasSubstr("migrating vm_rot to rz1-a: 75% of 1000 MiB"));
}

} // namespace
} // namespace twinsite::testing
