// The formats that release 0.3.0 was the first to record.
#include "lib/operations/disks/store_ownership.hpp"
#include "lib/operations/fencing/test_results.hpp"
#include "lib/witness/messages.hpp"
#include "tests/contract/compatibility/recorded_release.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/site/absence.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/migration_hold.hpp>
#include <twinsite/site/reboot_stay.hpp>

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

class Since030 : public SeveralReleases {};
INSTANTIATE_TEST_SUITE_P(Releases, Since030, ::testing::Values("0.3.0"), release_name);

TEST_P(Since030, backups_stay_with_their_cluster_and_vm) {
    succeeds("tar -xf backup.tar.gz");
    auto session = backup::Session::open("here", {twinsite_program(), "session"}, version());
    ASSERT_TRUE(session) << session.error().message;
    backup::Store store(*session, scratch.path() / "vm-rot");
    FakeEnvironment fake(stored("lab-topology.json"));
    const site::Topology topology = operations::load_topology(fake.env).value();
    const operations::BackupLocation location{"", scratch.path()};
    operations::Live live{stored_cib("backup-owner"), {}};
    const auto newest = [&](const std::string& uuid) {
        return operations::Destination(fake.env, topology, location, *session, &live)
            .newest_own_time(store, "vm:rot", uuid);
    };
    const std::string uuid = "6f1c2a3e000040008000000000000001";
    EXPECT_EQ(newest(uuid), store.manifest(1).value().time);
    EXPECT_EQ(newest("another"), 0);
    site::set_backup_fact(live.cib, "backup-cluster-id", "another");
    EXPECT_EQ(newest(uuid), 0);
}

TEST_P(Since030, a_tested_fence_device_stays_tested) {
    FakeEnvironment fake(stored("lab-topology.json"));
    const site::Topology topology = operations::load_topology(fake.env).value();
    const auto tests = arbiter::parse_fencing_tests(stored("fencing-tests")).value();
    const auto switches = operations::power_switches(topology, *topology.node("rz2-b"));
    EXPECT_TRUE(tests.contains(switches.at(0).key));
    EXPECT_EQ(arbiter::text_of(tests), stored("fencing-tests"));
}

TEST_P(Since030, withdrawn_promise_and_lease_note) {
    const auto state = witness::read_answer(stored("etcd.json"), "twinsite/metro/").value().state;
    // The node ran a guest without Pacemaker, so it could not promise to self-fence.
    EXPECT_THAT(state.armed.at("solo"), ::testing::StartsWith("withdrawn:"));
    EXPECT_FALSE(state.is_armed("solo"));
    const auto note = arbiter::read_lease_note(scratch.path() / "arbiter.lease");
    EXPECT_EQ(arbiter::text_of(note.value_or(arbiter::LeaseNote{})), stored("arbiter.lease"));
}

TEST_P(Since030, load_of_a_minute) {
    // Only the last hour is read, so the file is moved to the current minute.
    EXPECT_THAT(succeeds(R"sh(
        minute=$((EPOCHSECONDS / 60))
        mkdir -p /run/twinsite-load.minutes
        sed -E "1s/[0-9]+/$minute/" load-minute >/run/twinsite-load.minutes/$(printf %03d $((minute % 60)))
        install -D running-domain.xml /etc/twinsite/vm/rot.xml
        twinsite --topology lab-topology.json load-history rot --minutes >read
        diff <(grep -w rot load-minute | cut -f 1-5) <(cut -f 1-5 read)
        cat read)sh"),
                ::testing::HasSubstr("cpu\trot"));
}

TEST_P(Since030, tags_in_the_cib) {
    EXPECT_EQ(succeeds(R"(
        zcat reboot.xml.gz >cib.xml
        twinsite --topology lab-topology.json vm list --json |
            jq -r '.vms[] | select(.name == "rot") | .tags[]')"),
              "Zürich\nproduction\n");
}

TEST_P(Since030, reboot_in_the_cib) {
    EXPECT_GT(site::reboot_stay_end(stored_cib("reboot"), "red").value_or(0), 1'700'000'000);
}

TEST_P(Since030, failed_migration_in_the_cib) {
    const site::Xml cib = stored_cib("migration-hold");
    const auto hold = site::migration_hold(cib, "vm_rot", 0).value_or(site::MigrationHold{});
    EXPECT_EQ(hold.host, "rz1-a");
    EXPECT_THAT(hold.targets, ::testing::ElementsAre("rz1-b"));
    EXPECT_GT(hold.retry, 1'700'000'000);
    EXPECT_THAT(hold.reason, ::testing::HasSubstr("rz1-b"));
}

TEST_P(Since030, what_absent_nodes_have_missed) {
    const site::Backlog missed{.vms = {"rot"}};
    EXPECT_EQ(site::backlogs_in(stored_cib("backlog")),
              (site::Backlogs{{"rz2-a", missed}, {"rz2-b", missed}}));
}

} // namespace
} // namespace twinsite::testing
