// Guests on multipath volumes, block devices and files.
#include "tests/unit/grant/fake_service.hpp"
#include "tests/unit/vm_agent/agent_fixture.hpp"
#include "tests/unit/vm_agent/fake_initiator.hpp"

#include <twinsite/multipath/path_states.hpp>
#include <twinsite/multipath/volumes.hpp>

#include <gmock/gmock.h>

namespace twinsite::vm {
namespace {

using multipath::Occasion;
using ocf::ExitCode;
using ::testing::HasSubstr;
using ::testing::Not;

class HostDisks : public AgentFixture, public hypervisor::StorageProbe {
protected:
    HostDisks() {
        storage = this;
        multipath_host = &here.host;
        set("CRM_meta_on_node", "a");
        set("CRM_meta_migrate_target", "b");
        set("force_stop", "true");
        use_disk("<disk type='block'><source dev='" + here.volume.device() + "'/>");
    }
    void use_disk(const std::string& disk) {
        host.live_xml = "<domain type='qemu'><name>rot</name><uuid>" + rot.uuid +
                        "</uuid><devices>" + disk + "<target dev='vda'/></disk></devices></domain>";
        set("config", scratch.write("rot.xml", host.live_xml).string());
    }
    void expect(const std::string& action, ExitCode code = ExitCode::success,
                const std::string& reason = "") {
        const auto outcome = perform(action);
        EXPECT_EQ(outcome.code, code) << action << ": " << outcome.reason;
        EXPECT_THAT(outcome.reason, HasSubstr(reason));
    }
    Deadline limit() { return Deadline::after(clock, Milliseconds(20000)); }
    Status attach(testing::FakeInitiator& on, Occasion occasion, const std::string& owner = "rot") {
        return multipath::attach(on.host, owner, {{on.volume}}, occasion, limit());
    }
    void maintain() { EXPECT_TRUE(multipath::maintain(here.host, here.target, limit())); }
    void lose_storage() {
        host.disks_answer = false;
        service.reach = [](const auto&) -> Status {
            return fail(ErrorKind::unreachable, "no route");
        };
    }
    void monitor_for_a_minute() {
        for (int i = 0; i < 6; ++i) {
            perform("monitor");
            clock.pause(Milliseconds(10000));
        }
    }

    Status probe(const Definition& domain, const hypervisor::Disk& disk,
                 const Deadline& deadline) override {
        return host.probe(domain, disk, deadline);
    }
    Status read_path(const std::string& /*path*/, const Deadline& deadline) override {
        return host.probe({}, {}, deadline);
    }
    Result<std::optional<Milliseconds>> silence(const Definition& /*domain*/,
                                                pid_t /*guest*/) override {
        return Milliseconds(0);
    }

    testing::FakeGrantService service;
    testing::FakeInitiator here{clock, service, "a"};
    testing::FakeInitiator there{clock, service, "b"};
};

TEST_F(HostDisks, a_guest_logs_in_under_its_grant_and_leaves_nothing_behind) {
    here.target.incoming = {"user", scratch.write("chap", "a-long-secret\n", 0600)};
    ASSERT_TRUE(multipath::register_target(here.host, here.target));
    expect("start");
    EXPECT_THAT(here.node_record(),
                HasSubstr("initiatorname = " + service.grants().at(0).initiator));
    EXPECT_THAT(here.node_record(), HasSubstr("password = a-long-secret\n"));
    EXPECT_THAT(here.command_lines, Not(HasSubstr("a-long-secret")));
    expect("monitor");
    expect("stop");
    EXPECT_FALSE(here.has_map() || here.has_session("1"));
    EXPECT_EQ(here.node_record(), "");
}

TEST_F(HostDisks, start_waits_for_one_portal_and_maintenance_adds_the_other) {
    here.reachable.clear();
    clock.on_pause = [this] {
        if (clock.now().time_since_epoch() > Milliseconds(20000)) {
            here.reachable.insert("1");
        }
    };
    expect("start");
    clock.pause(Milliseconds(20000));
    EXPECT_EQ(multipath::path_states(here.host, here.target, limit()),
              "127.0.0.1=up 127.0.0.2=down");
    here.reachable.insert("2");
    maintain();
    here.fail_session("1");
    here.multipathd_runs = false;
    EXPECT_EQ(multipath::path_states(here.host, here.target, limit()),
              "127.0.0.1=down 127.0.0.2=up multipathd=down");
}

TEST_F(HostDisks, start_refuses_an_unsafe_host) {
    here.multipathd_runs = false;
    expect("start", ExitCode::error, "multipathd is unavailable");
    EXPECT_TRUE(service.grants().empty());
    here.multipathd_runs = true;
    here.features = "0";
    expect("start", ExitCode::error, "does not queue");
    here.write_cache = "write through";
    expect("start", ExitCode::error, "flushes would be lost");
    EXPECT_FALSE(host.did("create"));
    expect("stop");
    EXPECT_FALSE(here.has_map());
}

TEST_F(HostDisks, stop_fails_queued_writes_without_paths_multipathd_or_config) {
    expect("start");
    lose_storage();
    here.queued_write = true;
    here.multipathd_runs = false;
    std::filesystem::remove(scratch.path() / "rot.xml");
    expect("stop");
    EXPECT_FALSE(here.queued_write || here.has_map() || here.has_session("1"));
}

TEST_F(HostDisks, a_killed_guest_is_not_stopped_while_a_write_can_land) {
    expect("start");
    host.end_guest();
    here.held_open = true;
    here.logout_works = false;
    set("CRM_meta_interval", "0");
    expect("monitor", ExitCode::error, "may still hold its writes");
    expect("stop", ExitCode::error, "cannot detach");
    here.logout_works = true;
    expect("stop");
    expect("monitor", ExitCode::not_running);
}

TEST_F(HostDisks, an_old_map_never_gets_a_new_path) {
    expect("start");
    here.held_open = true;
    expect("stop");
    maintain();
    expect("start", ExitCode::error, "its map is still open");
    EXPECT_FALSE(attach(here, Occasion::migration));
    EXPECT_FALSE(here.has_session("1"));
    here.held_open = false;
    expect("start");
}

TEST_F(HostDisks, a_destination_joins_only_when_the_source_has_admitted_it) {
    expect("start");
    EXPECT_FALSE(attach(there, Occasion::migration));
    host.during_migration = [this] { EXPECT_TRUE(attach(there, Occasion::migration)); };
    expect("migrate_to");
    expect("stop");
    EXPECT_FALSE(here.has_map());
    EXPECT_THAT(there.node_record(),
                HasSubstr(grant::joined_name(service.grants().at(0).initiator, "b")));

    const auto moved = multipath::attachments_of(there.host, "rot").value();
    EXPECT_EQ(multipath::check_grants(there.host, moved, limit()).value().standing,
              grant::Standing::held);
    expect("start");
    EXPECT_EQ(multipath::check_grants(there.host, moved, limit()).value().standing,
              grant::Standing::revoked);
}

TEST_F(HostDisks, a_guest_follows_its_lun_to_a_node_that_was_down_at_its_start) {
    here.reachable = {"1"};
    expect("start");
    host.disks_answer = false;
    expect("monitor");
    give(Milliseconds(300000));
    expect("migrate_to", ExitCode::error, "storage is unreachable from this host");
    EXPECT_LT(took, Milliseconds(45000));
    clock.on_pause = [this, back = clock.now() + Milliseconds(10000)] {
        if (clock.now() >= back) {
            here.reachable.insert("2");
        }
        host.disks_answer = here.has_session("2");
    };
    expect("migrate_to");
}

TEST_F(HostDisks, a_superseded_guest_fails_cannot_migrate_and_loses_its_queue) {
    expect("start");
    here.queued_write = true;
    here.fail_session("1");
    here.fail_session("2");
    maintain();
    EXPECT_TRUE(here.queued_write);
    ASSERT_TRUE(attach(there, Occasion::start));
    expect("monitor", ExitCode::error, "lost its grant");
    expect("migrate_to", ExitCode::error, "no grant");
    maintain();
    EXPECT_FALSE(here.queued_write);
}

TEST_F(HostDisks, another_guests_volume_is_left_alone) {
    ASSERT_TRUE(attach(here, Occasion::start, "rosa"));
    expect("start", ExitCode::error, "in use by rosa");
    expect("stop");
    EXPECT_TRUE(here.has_map());
    EXPECT_EQ(service.grants().at(0).owner, "rosa");
}

TEST_F(HostDisks, only_a_volume_that_stays_unused_is_removed) {
    ASSERT_TRUE(attach(here, Occasion::hotplug));
    for (const bool open : {false, true, false, false}) {
        EXPECT_TRUE(here.has_map());
        clock.pause(std::chrono::minutes(11));
        here.held_open = open;
        maintain();
    }
    EXPECT_FALSE(here.has_map());
}

TEST_F(HostDisks, a_guest_restarts_only_if_another_host_reaches_its_storage) {
    expect("start");
    lose_storage();
    here.published = R"(name="paths" host="b" value="127.0.0.1=down 127.0.0.2=down")";
    monitor_for_a_minute();
    expect("monitor", ExitCode::degraded, "storage has been unreachable");
    here.published = R"(name="paths" host="b" value="127.0.0.1=up 127.0.0.2=down")";
    monitor_for_a_minute();
    expect("monitor", ExitCode::error, "restarting the guest elsewhere");
    expect("stop");
    expect("start", ExitCode::error, "must start elsewhere");
    host.disks_answer = true;
    service.reach = [](const auto&) { return Status(); };
    expect("start");
}

TEST_F(HostDisks, a_mirror_that_suspends_io_restarts_nothing) {
    expect("start");
    host.disks_answer = false;
    here.published = R"(name="paths" host="b" value="127.0.0.1=up 127.0.0.2=up")";
    monitor_for_a_minute();
    expect("monitor", ExitCode::degraded);
    host.disks_answer = true;
    expect("monitor");
}

TEST_F(HostDisks, a_hung_file_degrades_the_guest_and_shortens_its_stop) {
    use_disk("<disk type='file'><source file='/images/rot'/>");
    host.run_guest(rot);
    lose_storage();
    monitor_for_a_minute();
    expect("monitor", ExitCode::degraded, "storage has been unreachable");
    set("force_stop", "false");
    give(Milliseconds(600000));
    expect("stop");
    EXPECT_LT(took, Milliseconds(60000));
}

TEST_F(HostDisks, expired_locks_restart_a_guest_but_a_full_datastore_does_not) {
    use_disk("<disk type='file'><source file='/srv/twinsite/images/rot.qcow2'/>");
    host.run_guest(rot);
    clock.on_pause = [this] { host.pause_guest(hypervisor::PauseReason::io_error); };
    clock.on_pause();
    host.disk_without_space = "vda";
    expect("monitor", ExitCode::degraded, "no space left");
    host.disk_without_space.clear();
    expect("monitor", ExitCode::error, "expired NFS locks");
}

TEST_F(HostDisks, state_files_of_a_newer_release_or_with_damage_are_not_empty) {
    expect("start");
    for (const char* text : {"version 2\n", "", "iqn x\nlun -1\n"}) {
        ASSERT_TRUE(
            replace_file(here.host.state_directory() / (here.volume.wwid() + ".attachment"), text));
        expect("stop", ExitCode::error, ".attachment");
    }
}

} // namespace
} // namespace twinsite::vm
