// What migrate_to leaves to Pacemaker when it fails, yields or succeeds.
#include "agents/vm/migration_attempts.hpp"
#include "agents/vm/precedence.hpp"
#include "tests/unit/vm_agent/fake_pacemaker.hpp"

#include <twinsite/base/migration_progress.hpp>
#include <twinsite/hypervisor/migration_tuning.hpp>

namespace twinsite::vm {
namespace {

using namespace std::chrono_literals;
using ocf::ExitCode;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr const char* fencing = "<node_action task='reboot' node='c'/>";

class PlannedMigrations : public PacemakerFixture {
protected:
    void expect_kept(const std::string& cause) {
        EXPECT_EQ(perform("migrate_to").code, ExitCode::error);
        EXPECT_TRUE(is_blocked());
        EXPECT_TRUE(ran("vm-agent keep-guest hold"));
        EXPECT_THAT(hold().value_or(site::MigrationHold()).reason, HasSubstr(cause));
    }
    void expect_recovered() {
        EXPECT_NE(perform("migrate_to").code, ExitCode::success);
        EXPECT_FALSE(is_blocked());
    }
    [[nodiscard]] site::MigrationHold held() const {
        return hold().value_or(site::MigrationHold());
    }
    void fail_transfers() { host.migration_fails = Error{ErrorKind::internal, "connection reset"}; }
};

TEST_F(PlannedMigrations, one_that_succeeds_leaves_nothing_behind) {
    const site::Xml before = cib;
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    EXPECT_EQ(cib, before);
    EXPECT_FALSE(ran("crm_simulate") || ran("keep-guest"));
    EXPECT_TRUE(ran("twinsite-progress-vm_rot --node=a --update=b,"));
    EXPECT_TRUE(ran("twinsite-progress-vm_rot --node=a --delete"));
}

TEST_F(PlannedMigrations, a_failed_transfer_keeps_the_guest) {
    fail_transfers();
    expect_kept("connection reset");
    EXPECT_EQ(held().host, "a");
    EXPECT_THAT(held().targets, ElementsAre("b"));
    EXPECT_NEAR(static_cast<double>(held().retry - std::time(nullptr)), 30, 5);
}

TEST_F(PlannedMigrations, a_guest_that_is_reconnecting_to_a_moved_lun_is_kept) {
    fail_transfers();
    host.during_migration = [&] {
        host.daemon = testing::Daemon::hangs;
        host.later(Milliseconds(25000), [&] { host.daemon = testing::Daemon::answers; });
    };
    expect_kept("connection reset");
}

TEST_F(PlannedMigrations, a_refusal_keeps_the_guest) {
    host.target->missing_bridges = {"br0"};
    expect_kept("b has no bridge br0");
}

TEST_F(PlannedMigrations, a_dead_libvirt_on_the_source_keeps_the_guest) {
    host.daemon = testing::Daemon::down;
    expect_kept("not migrated");
}

TEST_F(PlannedMigrations, nothing_moves_to_a_host_that_is_not_ready) {
    set_attribute("b", "twinsite-readiness", "unready");
    set_attribute("b", "twinsite-readiness-reason", "its certificate has expired");
    expect_kept("b is not ready: its certificate has expired");
    EXPECT_FALSE(host.did("migrate"));
}

TEST_F(PlannedMigrations, a_settling_host_takes_guests_that_must_move) {
    set_attribute("b", "twinsite-readiness", "settling");
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
}

TEST_F(PlannedMigrations, the_same_target_waits_for_the_back_off_and_another_does_not) {
    fail_transfers();
    expect_kept("connection reset");
    host.done.clear();
    expect_kept("connection reset");
    EXPECT_FALSE(host.did("migrate"));
    EXPECT_TRUE(held().insisted);
    EXPECT_EQ(site::leases_in(cib, "vm_rot", site::hold_token("vm_rot")).size(), 1U);

    set("CRM_meta_migrate_target", "c");
    expect_kept("connection reset");
    EXPECT_TRUE(host.did("migrate"));
    EXPECT_THAT(held().targets, ElementsAre("c", "b"));
    EXPECT_NEAR(static_cast<double>(held().retry - std::time(nullptr)), 60, 5);
}

TEST_F(PlannedMigrations, a_guest_whose_location_is_unknown_is_recovered) {
    fail_transfers();
    host.during_migration = [this] { host.daemon = testing::Daemon::down; };
    expect_recovered();
}

TEST_F(PlannedMigrations, a_guest_that_may_run_on_both_hosts_is_recovered) {
    set("migration_postcopy", "true");
    fail_transfers();
    host.during_migration = [this] { host.target->already_active = true; };
    expect_recovered();
}

TEST_F(PlannedMigrations, a_second_instance_on_the_target_is_recovered) {
    host.target->already_active = true;
    expect_recovered();
}

TEST_F(PlannedMigrations, a_guest_cannot_stay_on_a_host_that_shuts_down) {
    fail_transfers();
    expect_kept("connection reset");
    set_attribute("a", "shutdown", std::to_string(std::time(nullptr)));
    host.done.clear();
    expect_recovered();
    EXPECT_TRUE(host.did("migrate"));
}

TEST_F(PlannedMigrations, a_host_that_shuts_down_has_time_left_for_its_guests) {
    set_attribute("a", "shutdown", std::to_string(std::time(nullptr) - 900));
    host.migration_takes = 10min;
    expect_recovered();
    EXPECT_LT(took, 90s);
}

/// The migration of a host that is shutting down has yielded, and Pacemaker repeats it.
class RepeatedEvacuation : public PlannedMigrations {
protected:
    void interrupt() {
        set_attribute("a", "shutdown", std::to_string(std::time(nullptr)));
        const Milliseconds usual = std::exchange(host.migration_takes, 10min);
        host.later(30s, [this] { replan(std::string(migration) + fencing); });
        expect_kept("so that Pacemaker can fence c");
        host.migration_takes = usual;
        host.done.clear();
        replan(migration);
    }
};

TEST_F(RepeatedEvacuation, waits_until_the_interrupted_transfer_has_left_the_target) {
    interrupt();
    host.target->already_active = true;
    host.later(45s, [this] { host.target->already_active = false; });
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    EXPECT_LT(took, 60s);
}

TEST_F(RepeatedEvacuation, waits_until_the_interrupted_transfer_has_ended_here) {
    interrupt();
    set("CRM_meta_migrate_target", "c");
    replan("<rsc_action action='migrate' resource='vm_rot' source='a' dest='c'/>");
    const auto set_job = [this](hypervisor::Job job) {
        if (host.domain) {
            host.domain->job = job;
        }
    };
    set_job(hypervisor::Job::migration_out);
    host.mark_fails = Error{ErrorKind::conflict, "cannot acquire state change lock"};
    host.later(45s, [&] {
        set_job(hypervisor::Job::none);
        host.mark_fails.reset();
    });
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
}

TEST_F(RepeatedEvacuation, keeps_waiting_while_the_target_does_not_respond) {
    interrupt();
    const auto empty = host.target;
    host.target->already_active = true;
    host.later(10s, [this] { host.target = fail(ErrorKind::internal, "no response"); });
    host.later(45s, [&] { host.target = empty; });
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
}

TEST_F(RepeatedEvacuation, keeps_waiting_while_libvirt_does_not_respond_here) {
    interrupt();
    host.target->already_active = true;
    host.later(10s, [this] {
        host.daemon = testing::Daemon::down;
        host.target->already_active = false;
    });
    host.later(45s, [this] { host.daemon = testing::Daemon::answers; });
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
}

TEST_F(RepeatedEvacuation, yields_to_recovery_while_it_waits) {
    interrupt();
    host.target->already_active = true;
    host.later(20s, [this] {
        replan(std::string(migration) +
               "<rsc_action action='start' resource='vm_other' node='c'/>");
    });
    expect_kept("so that Pacemaker can start vm_other");
    EXPECT_LT(took, 24s);
}

TEST_F(RepeatedEvacuation, is_recovered_if_the_domain_remains_on_the_target) {
    interrupt();
    host.target->already_active = true;
    expect_recovered();
    EXPECT_FALSE(host.did("migrate"));
    EXPECT_LT(took, 190s);
}

TEST_F(PlannedMigrations, under_arbitration_it_cannot_stay_away_from_its_lun) {
    arbitrated = true;
    fail_transfers();
    expect_kept("connection reset");
    expect_recovered();
}

TEST_F(PlannedMigrations, under_arbitration_it_stays_within_a_site) {
    arbitrated = true;
    set_attribute("b", "site", "one");
    fail_transfers();
    expect_kept("connection reset");
    expect_kept("connection reset");
}

TEST_F(PlannedMigrations, an_on_fail_of_the_administrator_holds) {
    cib.ensure("configuration")
        .ensure("resources")
        .children.back()
        .ensure("operations")
        .ensure("op")
        .set("on-fail", "restart");
    fail_transfers();
    expect_recovered();
}

TEST_F(PlannedMigrations, a_late_failure_does_not_expire_before_it_has_happened) {
    fail_transfers();
    host.migration_takes = 11min;
    expect_kept("connection reset");
    EXPECT_TRUE(ran("--node=a --name=fail-count-vm_rot#migrate_to_0 --update=1"));

    commands.clear();
    set("CRM_meta_migrate_target", "c");
    planned = "<rsc_action action='migrate' resource='vm_rot' source='a' dest='c'/>";
    host.later(10min, [this] { host.daemon = testing::Daemon::down; });
    expect_recovered();
    EXPECT_TRUE(ran("--node=a --name=fail-count-vm_rot#migrate_to_0 --update=1"));
    EXPECT_TRUE(ran("--name=last-failure-vm_rot#migrate_to_0"));
}

TEST_F(PlannedMigrations, a_busy_host_publishes_and_withdraws_its_progress) {
    host.slow_commands["twinsite-progress"] = 4s;
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    EXPECT_TRUE(ran("twinsite-progress-vm_rot --node=a --update=b,"));
    EXPECT_TRUE(ran("twinsite-progress-vm_rot --node=a --delete"));
}

TEST_F(PlannedMigrations, a_busy_host_spends_at_most_a_third_of_the_time_on_progress) {
    host.slow_commands["twinsite-progress"] = 4s;
    host.migration_takes = 10min;
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    const auto reports = std::ranges::count_if(commands, [](const std::string& each) {
        return each.contains("twinsite-progress-vm_rot --node=a --update");
    });
    EXPECT_THAT(reports, ::testing::AllOf(::testing::Ge(40), ::testing::Le(10min / 4s / 3 + 1)));
}

TEST_F(PlannedMigrations, a_busy_host_counts_a_late_failure) {
    host.slow_commands["#migrate_to_0"] = 4s;
    fail_transfers();
    host.migration_takes = 11min;
    expect_kept("connection reset");
    EXPECT_TRUE(ran("--node=a --name=fail-count-vm_rot#migrate_to_0 --update=1"));
}

TEST_F(PlannedMigrations, an_unresponsive_attribute_manager_leaves_time_to_keep_the_guest) {
    host.slow_commands = {{"twinsite-progress", 1h}, {"#migrate_to_0", 1h}, {"--modify", 1s}};
    give(60s);
    host.migration_takes = 10min;
    expect_kept("at the timeout of 60 s");
    EXPECT_LT(took, 60s);
}

TEST_F(PlannedMigrations, a_timeout_names_its_remedy) {
    give(60s);
    host.migration_takes = 10min;
    expect_kept("at the timeout of 60 s: raise the migration timeout");
}

TEST_F(PlannedMigrations, it_yields_to_recovery_at_once) {
    host.migration_takes = 10min;
    host.later(100s, [this] { replan(std::string(migration) + fencing); });
    expect_kept("so that Pacemaker can fence c");
    EXPECT_LT(took, 103s);
    EXPECT_THAT(held().targets, IsEmpty());
}

TEST_F(PlannedMigrations, a_guest_that_is_paused_for_lost_storage_does_not_delay_its_failover) {
    fail_transfers();
    host.during_migration = [this] {
        const hypervisor::MigrationRequest& request = host.migration;
        host.pause_guest(hypervisor::PauseReason::migration, hypervisor::Job::silent);
        host.disks_answer = false;
        EXPECT_FALSE(request.cannot_wait()) << "nothing waits for this action";
        replan(std::string(migration) + fencing);
        clock.pause(2s);
        EXPECT_TRUE(request.in_vain());
        host.disks_answer = true;
        EXPECT_FALSE(request.cannot_wait()) << "the last pages are merely slow";
        host.disks_answer = false;
        EXPECT_TRUE(request.cannot_wait());
    };
    EXPECT_EQ(perform("migrate_to").code, ExitCode::error);
    EXPECT_TRUE(is_blocked());
    EXPECT_TRUE(ran("vm-agent keep-guest await-abort"));
    EXPECT_LT(took, 10s);
}

TEST_F(PlannedMigrations, a_xen_transfer_runs_to_its_end) {
    set("hypervisor", "xen:///system");
    host.migration_takes = 10min;
    host.later(100s, [this] { replan(std::string(migration) + fencing); });
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    EXPECT_FALSE(is_blocked());
}

TEST_F(PlannedMigrations, a_xen_transfer_yields_to_the_fencing_of_its_target) {
    set("hypervisor", "xen:///system");
    host.migration_takes = 10min;
    host.later(100s, [this] {
        node("b").set("in_ccm", "false");
        replan("<node_action task='reboot' node='b'/>");
    });
    expect_kept("so that Pacemaker can fence b");
    EXPECT_LT(took, 103s);
}

TEST_F(PlannedMigrations, it_yields_when_it_is_no_longer_wanted) {
    host.migration_takes = 10min;
    host.later(100s, [this] { replan(""); });
    expect_kept("change its plan for vm_rot");
}

TEST_F(PlannedMigrations, it_yields_neither_to_other_migrations_nor_to_fence_devices) {
    host.migration_takes = 10min;
    host.later(100s, [this] {
        replan(std::string(migration) +
               "<rsc_action action='start' resource='fence_c' node='b'/>"
               "<rsc_action action='migrate' resource='vm_other' source='a' dest='c'/>");
    });
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
}

TEST_F(PlannedMigrations, it_yields_only_once_to_work_that_never_ends) {
    planned += fencing;
    host.migration_takes = 10min;
    expect_kept("fence c");
    EXPECT_LT(took, 6s);
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    EXPECT_FALSE(is_blocked());
}

TEST_F(PlannedMigrations, it_does_not_yield_to_a_recovery_that_is_under_way) {
    planned += "<rsc_action action='start' resource='vm_other' node='c'/>";
    record("c", "vm_other", "start", "-1", "193");
    host.migration_takes = 1min;
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
}

TEST_F(PlannedMigrations, a_guest_that_arrives_against_the_new_plan_is_not_restarted) {
    host.during_migration = [this] { replan("<rsc_action action='move' resource='vm_rot'/>"); };
    expect_kept("arrived on b");
    EXPECT_EQ(held().host, "b");
}

TEST_F(PlannedMigrations, a_recovered_failure_does_not_restart_a_guest_that_has_arrived) {
    site::Xml& history = node("a").ensure("lrm").ensure("lrm_resources").ensure("lrm_resource");
    history.add({"lrm_rsc_op", {{"id", "vm_rot_last_failure_0"}, {"operation", "asyncmon"}}, {}});
    history.add({"lrm_rsc_op", {{"id", "vm_rot_last_0"}, {"operation", "start"}}, {}});
    host.during_migration = [this] { replan(migration); }; // a node joins
    expect_kept("arrived on b");
    EXPECT_EQ(held().host, "b");
}

TEST_F(PlannedMigrations, an_arrival_is_watched_while_other_actions_delay_migrate_from) {
    host.during_migration = [this] {
        replan(migration);
        record("a", "vm_other", "migrate_to", "-1", "193");
    };
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    EXPECT_TRUE(ran("keep-guest"));
    EXPECT_FALSE(is_blocked());
}

TEST_F(PlannedMigrations, a_new_dc_may_repeat_one_that_has_succeeded) {
    ASSERT_EQ(perform("migrate_to").code, ExitCode::success);
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    clock.pause(2min);
    EXPECT_EQ(perform("migrate_to").code, ExitCode::not_running);
}

TEST_F(PlannedMigrations, a_start_that_waits_for_storage_yields_too) {
    host.end_guest();
    host.disks_answer = false;
    host.later(20s, [this] { replan(fencing); });
    handover.clear();
    EXPECT_THAT(perform("start").reason,
                ::testing::StartsWith("storage is unavailable: Pacemaker has to fence c"));
    EXPECT_LT(took, 26s);
}

TEST(WaitingWork, is_new_or_restores_a_service) {
    using site::MovementKind;
    const site::Movement start{"x", MovementKind::start, "", "a", ""};
    const site::Movement stop{"y", MovementKind::stop, "a", "", ""};
    EXPECT_EQ(waiting_work({{}, {stop}, true, false}, {}), "stop y");
    EXPECT_EQ(waiting_work({{}, {start}, true, false}, {"start x"}), "start x");
    EXPECT_EQ(waiting_work({{start}, {start}, true, false}, {}), "");
    EXPECT_EQ(waiting_work({{}, {start}, false, false}, {}), "");
    EXPECT_EQ(waiting_work({{}, {start, stop}, false, true}, {}), "start x");
    EXPECT_EQ(waiting_work({{}, {start, stop}, false, true}, {"start x"}), "");
    EXPECT_EQ(waiting_work({{}, {stop}, false, true}, {}), "");
}

TEST(BackOff, doubles_up_to_ten_minutes) {
    EXPECT_EQ(back_off(1), 30s);
    EXPECT_EQ(back_off(3), 120s);
    EXPECT_EQ(back_off(6), 600s);
    EXPECT_EQ(back_off(1000), 600s);
}

TEST(MigrationTuning, the_downtime_rises_in_steps_to_its_limit) {
    std::vector<unsigned> steps;
    for (const unsigned pass : {1U, 3U, 4U, 6U, 8U, 500U}) {
        steps.push_back(hypervisor::permitted_downtime(0, 2000, pass));
    }
    EXPECT_THAT(steps, ElementsAre(0, 0, 600, 1200, 2000, 2000));
    EXPECT_EQ(hypervisor::permitted_downtime(50, 0, 20), 50U);
    EXPECT_EQ(hypervisor::permitted_downtime(500, 100, 20), 500U);
}

TEST(MigrationTuning, parallel_connections_do_not_exceed_the_bandwidth) {
    EXPECT_EQ(hypervisor::bandwidth_to_request(12, 2), 10U);
    EXPECT_EQ(hypervisor::bandwidth_to_request(12, 1), 12U);
    EXPECT_EQ(hypervisor::bandwidth_to_request(0, 2), 0U);
}

TEST_F(PlannedMigrations, a_very_low_bandwidth_uses_one_connection) {
    set("migration_tls", "true");
    set("migration_speed", "1");
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
    EXPECT_EQ(host.migration.connections, 1U);
}

TEST(PublishedProgress, is_read_back_or_ignored) {
    const PublishedProgress sent{"b", 8192, 6144, 10240, 2};
    EXPECT_EQ(PublishedProgress::parse(sent.value()).value_or(PublishedProgress()).text(),
              "25% of 8192 MiB, about 10 min left in pass 2");
    EXPECT_EQ(PublishedProgress().text(), "0% of 0 MiB");
    for (const char* value : {"", "b", "b,1,2,3", "b,1,2,x,4", "b,-1,2,3,4"}) {
        EXPECT_FALSE(PublishedProgress::parse(value)) << value;
    }
}

} // namespace
} // namespace twinsite::vm
