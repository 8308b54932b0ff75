// What happens to a guest between a failed migration and its next attempt.
#include "agents/vm/keeper.hpp"
#include "tests/unit/vm_agent/fake_pacemaker.hpp"

namespace twinsite::vm {
namespace {

using namespace std::chrono_literals;

class Keeping : public PacemakerFixture {
protected:
    /// Pacemaker has asked ATTEMPTS times, and has recorded the last failure.
    void fail_migration(int attempts) {
        host.migration_fails = Error{ErrorKind::internal, "connection reset"};
        for (int i = 0; i < attempts; ++i) {
            perform("migrate_to");
        }
        record_failure();
    }

    void record_failure() { record("a", "vm_rot", "migrate_to", "0", "1"); }

    /// Runs the keeper to its end, and returns when it first had the guest probed or recovered.
    Milliseconds keep(const std::string& task = "hold") {
        const TimePoint began = clock.now();
        std::optional<TimePoint> acted;
        host.programs = [&, pacemaker = host.programs](const std::vector<std::string>& words) {
            if (words[0] == "crm_resource" && !acted) {
                acted = clock.now();
            }
            return pacemaker(words);
        };
        instead = [&](const VmAgent& agent) { keep_guest(agent.context(), task); };
        perform("migrate_to");
        EXPECT_FALSE(is_blocked());
        EXPECT_FALSE(hold());
        return std::chrono::duration_cast<Milliseconds>(acted.value_or(began + 1h) - began);
    }

    static constexpr const char* probe = "crm_resource --refresh --resource vm_rot --node a";
};

TEST_F(Keeping, the_guest_is_probed_soon_and_the_hold_ends_with_the_back_off) {
    fail_migration(1);
    host.later(20s, [this] { EXPECT_TRUE(hold() && !is_blocked()); });
    EXPECT_LT(keep(), 4s);
    EXPECT_TRUE(ran(probe));
    EXPECT_GT(took, 25s);
    EXPECT_EQ(handover["b"], "");
}

TEST_F(Keeping, an_unfinished_transfer_is_awaited_before_the_probe) {
    fail_migration(1);
    const hypervisor::DomainIdentity identity = host.domain.value().identity;
    host.pause_guest(hypervisor::PauseReason::migration, hypervisor::Job::silent);
    host.disks_answer = false;
    host.later(5min, [&] { host.disks_answer = true; });
    host.later(6min, [&] { host.run_guest(identity); });
    EXPECT_GE(keep("await-abort"), 6min);
    EXPECT_TRUE(ran(probe));
    EXPECT_FALSE(ran("crm_resource --fail"));
}

TEST_F(Keeping, a_guest_that_does_not_reconnect_to_its_storage_is_given_up_early) {
    fail_migration(1);
    host.pause_guest(hypervisor::PauseReason::migration, hypervisor::Job::silent);
    const Milliseconds acted = keep("await-abort");
    EXPECT_GE(acted, 2min);
    EXPECT_LT(acted, 3min);
}

TEST_F(Keeping, an_unfinished_transfer_is_not_awaited_in_an_arbitrated_partition) {
    arbitrated = true;
    fail_migration(1);
    host.disks_answer = false;
    host.pause_guest(hypervisor::PauseReason::migration, hypervisor::Job::silent);
    node("b").set("in_ccm", "false");
    EXPECT_LT(keep("await-abort"), 30s);
}

TEST_F(Keeping, a_transfer_whose_storage_never_returns_is_given_up) {
    fail_migration(1);
    host.disks_answer = false;
    host.pause_guest(hypervisor::PauseReason::migration, hypervisor::Job::silent);
    const Milliseconds acted = keep("await-abort");
    EXPECT_GE(acted, 10min);
    EXPECT_LT(acted, 11min);
}

TEST_F(Keeping, a_probe_that_finds_the_guest_removes_the_migration_that_brought_it) {
    set("CRM_meta_interval", "10000");
    perform("monitor");
    EXPECT_FALSE(ran("--delete-all"));
    set("CRM_meta_interval", "0");
    perform("monitor");
    EXPECT_TRUE(ran("[@migrate_target='a'][@call-id < ../lrm_rsc_op[@operation='stop']"));
}

TEST_F(Keeping, a_reload_supersedes_the_probe_once_the_monitor_runs) {
    fail_migration(1);
    host.later(6s, [this] {
        EXPECT_FALSE(ran("--modify --xpath"));
        record("a", "vm_rot", "monitor", "0", "0");
        node("a")
            .ensure("lrm")
            .ensure("lrm_resources")
            .ensure("lrm_resource")
            .ensure("lrm_rsc_op")
            .set("interval", "10000");
    });
    keep();
    EXPECT_TRUE(ran("--modify --xpath /cib/status/node_state[@uname='a']"));
}

TEST_F(Keeping, the_hold_outlasts_a_migration_to_another_host) {
    fail_migration(1);
    host.later(6s, [this] { record("a", "vm_rot", "migrate_to", "-1", "193"); });
    host.later(25min, [this] {
        EXPECT_TRUE(hold());
        record("a", "vm_rot", "stop", "0", "0");
    });
    keep();
    EXPECT_GE(took, 25min);
}

TEST_F(Keeping, the_handover_stays_open_while_the_target_is_silent) {
    fail_migration(1);
    host.target = fail(ErrorKind::timeout, "silent");
    keep();
    EXPECT_EQ(handover["b"], "b");
}

TEST_F(Keeping, it_stays_blocked_while_pacemaker_would_only_insist) {
    fail_migration(2);
    EXPECT_GT(keep(), 25s);
}

TEST_F(Keeping, the_probe_waits_for_other_migrations_and_the_block_is_renewed) {
    fail_migration(1);
    record("a", "vm_other", "migrate_to", "-1", "193");
    host.later(20min, [this] { record("a", "vm_other", "stop", "0", "0"); });
    commands.clear();
    EXPECT_GE(keep(), 20min);
    EXPECT_TRUE(ran("--modify"));
}

TEST_F(Keeping, the_probe_waits_for_a_recovery_but_not_forever) {
    fail_migration(1);
    planned = "<node_action task='reboot' node='c'/>";
    const Milliseconds acted = keep();
    EXPECT_GE(acted, 60s);
    EXPECT_LT(acted, 65s);
}

TEST_F(Keeping, the_probe_of_another_vm_is_no_reason_to_retry) {
    cib.ensure("configuration").ensure("crm_config").add({"cluster_property_set", {}, {}});
    fail_migration(2);
    host.later(5s, [this] {
        cib.ensure("configuration")
            .ensure("crm_config")
            .ensure("cluster_property_set")
            .add({"nvpair", {{"name", "last-lrm-refresh"}}, {}});
        node("a");
    });
    EXPECT_GT(keep(), 25s);
}

TEST_F(Keeping, a_guest_that_crashes_is_recovered_at_once) {
    fail_migration(2);
    host.later(12s, [this] {
        host.end_guest();
        monitor_code = 7;
    });
    EXPECT_LT(keep(), 16s);
    EXPECT_TRUE(ran("crm_resource --fail --resource vm_rot --node a"));
    EXPECT_FALSE(ran(probe));
}

TEST_F(Keeping, a_degraded_guest_is_not_recovered) {
    fail_migration(2);
    monitor_code = 190;
    keep();
    EXPECT_FALSE(ran("--fail"));
}

TEST_F(Keeping, a_change_to_the_resource_ends_the_block_at_once) {
    fail_migration(2);
    record("a", "vm_other", "migrate_to", "-1", "193");
    host.later(5s, [this] {
        cib.ensure("configuration")
            .ensure("resources")
            .children.back()
            .add({"meta_attributes", {{"id", "stopped"}}, {}});
        record("a", "vm_other", "migrate_to", "-1", "193");
    });
    host.later(20s, [this] { record("a", "vm_other", "stop", "0", "0"); });
    EXPECT_LT(keep(), 9s);
}

TEST_F(Keeping, a_host_can_shut_down) {
    fail_migration(2);
    host.later(5s, [this] { set_attribute("b", "shutdown", "1798222000"); });
    EXPECT_LT(keep(), 9s);
}

/// Pacemaker shuts a node down without waiting for its probes, and would then start the VM again.
TEST_F(Keeping, the_history_of_a_guest_is_not_erased_while_its_host_shuts_down) {
    fail_migration(1);
    set_attribute("a", "shutdown", "1798222000");
    keep();
    EXPECT_FALSE(ran(probe));
    const auto calls = recorded_calls(cib);
    ASSERT_EQ(calls.size(), 1U);
    EXPECT_TRUE(calls[0].node == "a" && calls[0].operation == "monitor" && calls[0].succeeded);
}

TEST_F(Keeping, a_guest_that_has_arrived_is_recorded_on_a_host_that_shuts_down) {
    record("b", "vm_rot", "monitor", "0", "7");
    host.during_migration = [this] { replan(""); };
    perform("migrate_to");
    record_failure();
    set_attribute("b", "shutdown", "1798222000");
    keep();
    EXPECT_FALSE(ran("--refresh --resource vm_rot --node b"));
    const auto calls = recorded_calls(cib);
    ASSERT_EQ(calls.size(), 1U);
    EXPECT_TRUE(calls[0].node == "b" && calls[0].succeeded);
}

TEST_F(Keeping, a_guest_that_has_arrived_is_probed_on_both_hosts) {
    host.during_migration = [this] { replan(""); };
    perform("migrate_to");
    record_failure();
    EXPECT_LT(keep(), 1s);
    EXPECT_TRUE(ran(probe) && ran("--refresh --resource vm_rot --node b"));
}

TEST_F(Keeping, a_delayed_migrate_from_is_replaced_by_probes_if_the_plan_may_change) {
    record("a", "vm_rot", "migrate_to", "0", "0");
    record("a", "vm_other", "migrate_to", "-1", "193");
    host.target->already_active = true;
    host.later(1min, [this] { replan(""); });
    const Milliseconds acted = keep(transition_inputs(cib));
    EXPECT_GE(acted, 1min);
    EXPECT_LT(acted, 61s);
}

TEST_F(Keeping, a_migrate_from_that_follows_is_left_alone) {
    record("a", "vm_rot", "migrate_to", "0", "0");
    record("a", "vm_other", "migrate_to", "-1", "193");
    host.target->already_active = true;
    host.later(1min, [this] { record("b", "vm_rot", "migrate_from", "-1", "193"); });
    keep(transition_inputs(cib));
    EXPECT_FALSE(ran("crm_resource"));
}

} // namespace
} // namespace twinsite::vm
