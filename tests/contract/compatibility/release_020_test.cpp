// The formats that release 0.2.0 was the first to record. volume_formats.py has those on volumes.
#include "agents/vm/watched_paths.hpp"
#include "arbiter/continuity.hpp"
#include "lib/hypervisor/resource_mark.hpp"
#include "lib/operations/vms/lease.hpp"
#include "lib/witness/messages.hpp"
#include "tests/contract/compatibility/recorded_release.hpp"

#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/backup/provenance.hpp>
#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/multipath/host.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/marks.hpp>
#include <twinsite/site/power.hpp>

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::Gt;
using ::testing::Pair;

class Since020 : public SeveralReleases {};
INSTANTIATE_TEST_SUITE_P(Releases, Since020, ::testing::Values("0.2.0", "0.3.0"), release_name);

TEST_P(Since020, an_interrupted_command_is_listed_and_resumes) {
    if (!std::filesystem::exists("/dev/loop-control")) {
        GTEST_SKIP() << "loop devices are not available";
    }
    for (const char* path :
         {"tests/contract/volumes", "lab/config/volumes.json", "console/task.py"}) {
        copy_from_source(path);
    }
    EXPECT_EQ(
        succeeds(R"sh(
        . /files/four-nodes
        tar -xf interrupted.tar.gz -C /
        python3 task.py follow </dev/null | jq -r '.[] | .title + ": " + .state'
        twinsite unfinished | jq -r '.. | .step? // empty'
        twinsite history --since @1 --json |
            jq -r '[.events[] | .result] | unique | join(" ")'
        twinsite vm remove cyan --confirm cyan --yes >log
        cmp {/etc,/nodes/rz2-b}/twinsite/topology.json
        jq -c '[.files["/etc/twinsite/topology.json"][]] | sort' /nodes/rz2-b/twinsite/generations.json
        test ! -e /etc/twinsite/topology.json.unfinished)sh"),
        "Remove cyan: failed\nrz1-a: synchronize the configuration files\nfailed ok\n[1,2]\n");
}

TEST_P(Since020, backup_info) {
    succeeds("tar -xf backup.tar.gz");
    auto session = backup::Session::open("here", {twinsite_program(), "session"}, version());
    ASSERT_TRUE(session) << session.error().message;
    backup::Store store(*session, scratch.path() / "vm-rot");
    EXPECT_EQ(backup::provenance_of(store, store.manifest(1).value()).consistency, "stopped");
}

TEST_P(Since020, witness_counter) {
    auto state = witness::read_answer(stored("etcd.json"), "twinsite/metro/").value().state;
    const arbiter::Continuity continuity(scratch.path() / "witness-counter", "solo",
                                         {"http://127.0.0.1:2379"});
    EXPECT_FALSE(continuity.is_rolled_back(state));
    state.counters.at("solo") -= 1;
    EXPECT_TRUE(continuity.is_rolled_back(state));
}

TEST_P(Since020, watchdog_state) {
    const auto state = arbiter::read_watchdog_state(scratch.path() / "watchdog").value();
    EXPECT_EQ(state.device, "/dev/watchdog1");
    EXPECT_EQ(arbiter::text_of(state), stored("watchdog"));
}

TEST_P(Since020, domain_metadata) {
    const std::string text = stored("running-domain.xml");
    EXPECT_THAT(hypervisor::parse_definition(text).value().started_with,
                ElementsAre(Pair("vda", "/dev/drbd0")));
    EXPECT_TRUE(hypervisor::carries_mark(xml::root_of(xml::parse(text).value()), "vm_rot"));
}

TEST_P(Since020, watched_paths) {
    const std::string disk = scratch.write("disk", std::string(4096, 'x'));
    succeeds("sed -i s,/dev/drbd0," + disk + ", vm-vm_rot.paths");
    const vm::WatchedPaths paths(
        {{"OCF_RESOURCE_INSTANCE", "vm_rot"}, {"HA_RSCTMP", scratch.path().string()}});
    SystemClock clock; // a busy machine can miss the short timeout of one attempt
    EXPECT_TRUE(poll_until(clock, Deadline::after(clock, Milliseconds(30'000)), Milliseconds(100),
                           [&] { return paths.respond(); }));
    succeeds("rm disk && ln -s disk disk");
    EXPECT_FALSE(paths.respond());
}

TEST_P(Since020, multipath_records) {
    succeeds("tar -xf multipath.tar.gz && cp -r run recorded");
    process::SystemCommandRunner runner;
    SystemClock clock;
    const multipath::Host host{runner, clock, scratch.path()};
    const auto attachment = multipath::attachments(host).value().at(0);
    EXPECT_EQ(attachment.owner, "rot");
    EXPECT_EQ(attachment.issued + "\n", stored("granted-initiator"));
    const auto target = multipath::registered_target(host, attachment.volume.iqn).value();
    EXPECT_EQ(target.portals.size(), 2U);
    ASSERT_TRUE(record_attachment(host, attachment) && register_target(host, target));
    succeeds("diff -r run recorded");
}

TEST_P(Since020, disk_move_and_backup_time_in_the_cib) {
    const site::Xml cib = stored_cib("disk-move");
    const auto move =
        site::disk_move_in("rot", site::mark_of(cib, "rot")).value_or(site::DiskMove{});
    EXPECT_EQ(move.to, "red/rosa");
    EXPECT_EQ(site::to_mark(move), site::mark_of(cib, "rot"));
    EXPECT_THAT(site::last_backups(cib), ElementsAre(Pair("rot", Gt(1'700'000'000))));
}

TEST_P(Since020, lease_in_the_cib) {
    site::Xml cib = stored_cib("lease");
    ASSERT_NE(to_text(cib).find("Stopped"), std::string::npos);
    operations::remove_leased(
        cib, [](const operations::Lease& lease) { return lease.expiry > 1'700'000'000; });
    EXPECT_EQ(to_text(cib).find("Stopped"), std::string::npos);
}

TEST_P(Since020, shutdown_in_the_cib) {
    const site::Xml cib = stored_cib("shutdown");
    EXPECT_EQ(site::power_attribute(cib, "rz2-a", site::drained_by_attribute), "shutdown");
    EXPECT_EQ(site::power_attribute(cib, "rz2-a", site::shutdown_attribute), "corosync pacemaker");
}

} // namespace
} // namespace twinsite::testing
