// A node that cannot serve its LUN yields to a peer that can, and to no other.
#include "agents/mirror/busy_disk.hpp"
#include "agents/mirror/caretaker.hpp"
#include "agents/mirror/handler/handler.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/mirror/fake_cluster.hpp"
#include "tests/unit/mirror/fake_mirror.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/service_addresses.hpp>
#include <twinsite/mirror/service.hpp>
#include <twinsite/mirror/stop_guard.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

namespace twinsite::mirror {
namespace {

using std::chrono::seconds;
using testing::FakeMirror;

TEST(ServiceCarrier, is_lacking_only_if_every_interface_that_leads_there_has_none) {
    const std::string mask = ip_bytes("255.255.255.0");
    const std::vector<LocalNetwork> networks{
        {"cluster", true, ip_bytes("192.0.2.1"), mask},
        {"storage", false, ip_bytes("198.51.100.1"), mask},
        {"storage", false, ip_bytes("2001:db8::1"), ip_bytes("ffff:ffff::")},
        {"fabric", true, ip_bytes("203.0.113.1"), mask},
        {"bare", false}};
    EXPECT_TRUE(lacks_carrier("198.51.100.101", networks));
    EXPECT_TRUE(lacks_carrier("2001:db8::101", networks));
    EXPECT_TRUE(lacks_carrier("192.0.2.101%bare", networks));
    EXPECT_FALSE(lacks_carrier("198.51.100.1 203.0.113.1", networks)) << "one fabric is enough";
    EXPECT_FALSE(lacks_carrier("10.0.0.1", networks)) << "unknown is not lost";
    EXPECT_FALSE(lacks_carrier("198.51.100.101", {}));
    EXPECT_TRUE(check_service_addresses("192.0.2.1%eth0 2001:db8::1"));
    EXPECT_FALSE(check_service_addresses("192.0.2.1/24"));
}

TEST(ServiceScore, moves_the_lun_only_to_a_fit_peer_that_is_in_sync) {
    const auto score = [](const Observation& seen, const ServiceFacts& facts) {
        return weigh_service(seen, assess(seen, {}), facts).score;
    };
    const Observation whole = FakeMirror::connected(Role::primary);
    const Observation alone = FakeMirror::disconnected(Role::primary);
    EXPECT_EQ(score(whole, {}), 10000);
    EXPECT_EQ(score(whole, {no_carrier}), unfit_score);
    EXPECT_EQ(score(whole, {no_grants, false}), 10000);
    EXPECT_EQ(score(alone, {no_carrier}), 10000);
    EXPECT_EQ(score(alone, {no_carrier, true, Handover::State::offered}), unfit_score);
    EXPECT_EQ(score(alone, {"", true, Handover::State::taken}), never);
    Observation standby = FakeMirror::connected();
    EXPECT_EQ(score(standby, {no_carrier}), unfit_score);
    standby.volumes[0].disk = Disk::outdated;
    EXPECT_EQ(score(standby, {no_carrier}), never);
}

TEST(StopRelief, drops_writes_at_once_only_for_a_peer_that_takes_over) {
    Observation seen = FakeMirror::disconnected(Role::primary);
    const auto relief = [&](Handover::State state, int waited) {
        return relief_for(seen, state, seconds(waited), seconds(100 - waited));
    };
    EXPECT_EQ(relief(Handover::State::offered, 90), Relief::none) << "I/O runs";
    seen.suspended = "fencing";
    EXPECT_EQ(relief(Handover::State::offered, 1), Relief::drop);
    EXPECT_EQ(relief(Handover::State::none, 79), Relief::none);
    EXPECT_EQ(relief(Handover::State::none, 80), Relief::drop);
    seen.suspended = "user";
    EXPECT_EQ(relief(Handover::State::none, 9), Relief::none);
    EXPECT_EQ(relief(Handover::State::none, 10), Relief::resume);
    seen.suspended = "user,fencing";
    EXPECT_EQ(relief(Handover::State::none, 50), Relief::none) << "resuming would bypass fencing";
}

TEST(BusyDisk, is_found_in_the_message_of_drbdadm) {
    EXPECT_EQ(
        busy_disk_in("drbdadm adjust red: open(/dev/vg0/red) failed: Device or resource busy"),
        "/dev/vg0/red");
    EXPECT_EQ(busy_disk_in("open(/dev/vg0/red) failed: No such file or directory"), "");
}

TEST(VerifySlices, cover_every_volume_once_and_survive_a_removal) {
    Observation seen = FakeMirror::connected(Role::primary);
    seen.volumes = {{.volume = 5, .size_kib = verify_slice_kib},
                    {.volume = 0, .size_kib = verify_slice_kib + 4},
                    {.volume = 2, .size_kib = 16}};
    Memory memory;
    std::vector<std::pair<int, std::uint64_t>> slices;
    for (bool complete = false; !complete && slices.size() < 9;) {
        const VerifySlice slice = next_slice(memory, seen).value_or(VerifySlice{-1});
        slices.emplace_back(slice.volume, slice.begin_kib);
        EXPECT_EQ(memory.verified, 0);
        complete = finish_slice(memory, seen, 77);
    }
    EXPECT_EQ(slices, (decltype(slices){{0, 0}, {0, verify_slice_kib}, {2, 0}, {5, 0}}));
    EXPECT_EQ(memory, Memory{.verified = 77});
    memory.verify_volume = 6;
    EXPECT_TRUE(finish_slice(memory, seen, 78));
}

class ServiceOfRed : public ::testing::Test {
protected:
    LocalCaretaker caretaker() {
        return {"red", folders, drbd, cluster, clock, [] { return UnixTime{1000}; }};
    }
    int fence_peer(bool review = false) {
        const HandlerCall call{"fence-peer", "red", "rz2-a", "mirror_red", "rz1-a", review};
        return Handler(call, {drbd, cluster, clock, [] { return UnixTime{1000}; }, folders}).run();
    }
    std::string monitor_after(int pause) {
        clock.pause(seconds(pause));
        return join(caretaker().look_after(drbd.now, assess(drbd.now, {}), soon()), "; ");
    }
    [[nodiscard]] Deadline soon() const { return Deadline::after(clock, seconds(20)); }

    testing::ScratchDirectory scratch;
    Folders folders{.state = scratch.path() / "state",
                    .run = scratch.path(),
                    .devices = scratch.path() / "devices",
                    .drbd = {.main = scratch.path() / "drbd.conf"}};
    Handover handover{folders.run, "red"};
    testing::FakeClock clock;
    FakeMirror drbd;
    testing::FakeCluster cluster{clock};
};

TEST_F(ServiceOfRed, an_offer_is_either_taken_or_withdrawn) {
    ASSERT_TRUE(handover.offer(soon()));
    EXPECT_TRUE(handover.withdraw());
    EXPECT_FALSE(handover.take(clock.now()));
    ASSERT_TRUE(handover.offer(soon()));
    EXPECT_TRUE(handover.take(clock.now()));
    EXPECT_FALSE(handover.withdraw());
    EXPECT_EQ(handover.state(clock.now()), Handover::State::taken);
}

TEST_F(ServiceOfRed, the_peer_is_not_banned_during_a_handover) {
    drbd.now = FakeMirror::disconnected(Role::primary);
    ASSERT_TRUE(handover.offer(soon()));
    EXPECT_EQ(fence_peer(true), 1);
    ASSERT_TRUE(handover.take(clock.now()));
    clock.pause(seconds(60));
    EXPECT_EQ(fence_peer(), 1);
    EXPECT_FALSE(cluster.banned());
}

TEST_F(ServiceOfRed, the_offer_of_a_killed_handler_expires) {
    drbd.now = FakeMirror::disconnected(Role::primary);
    ASSERT_TRUE(handover.offer(soon()));
    clock.pause(seconds(21));
    EXPECT_EQ(fence_peer(true), 4);
    EXPECT_TRUE(cluster.banned());
}

TEST_F(ServiceOfRed, a_handler_that_outlives_the_demotion_bans_nobody) {
    drbd.now = FakeMirror::disconnected(Role::primary);
    cluster.peer_answers = false;
    cluster.when_asked_of_the_ban = [this] {
        cluster.peer_answers = drbd.now.role == Role::secondary;
        drbd.now.role = Role::secondary;
    };
    EXPECT_EQ(fence_peer(), 1);
    EXPECT_LT(cluster.asked_for, seconds(5));
    EXPECT_FALSE(cluster.banned());
}

TEST_F(ServiceOfRed, a_broken_grant_key_lowers_the_score_until_it_is_repaired) {
    const Observation seen = FakeMirror::connected();
    const auto score = [&] { return caretaker().weigh(seen, assess(seen, {}), soon()).score; };
    const std::string key = scratch.write("grant.key", "key\n", 0644);
    const GrantFault fault(folders.devices, "147:" + std::to_string(seen.volumes[0].minor));
    fault.report(key);
    EXPECT_EQ(score(), 10000) << "once may be a restart of the service";
    fault.report(key);
    EXPECT_EQ(score(), unfit_score);
    EXPECT_THAT(cluster.changes,
                ::testing::Contains(::testing::HasSubstr("mirror-unfit-red --update=no-grants")));
    std::filesystem::permissions(key, std::filesystem::perms::owner_read);
    EXPECT_EQ(score(), 10000);
}

TEST_F(ServiceOfRed, the_address_agents_learn_which_carriers_the_mirror_watches) {
    const ServiceWatch watch("red", folders, {"2001:db8:0::7%lo 192.0.2.7", "rz1-a"}, cluster,
                             clock);
    const Observation seen = FakeMirror::connected();
    EXPECT_EQ(watch.weigh(seen, assess(seen, {}), 0, soon()).score, 10000);
    EXPECT_TRUE(service_addresses::is_watched("2001:db8::7", folders.run));
    EXPECT_FALSE(service_addresses::is_watched("192.0.2.70", folders.run));
    watch.withdraw(soon());
    EXPECT_FALSE(service_addresses::is_watched("192.0.2.7", folders.run));
}

TEST_F(ServiceOfRed, a_stuck_handshake_is_reconnected_unless_the_primary_needs_this_replica) {
    const auto reconnections = [&] { return std::ranges::count(drbd.calls, "fetch marked"); };
    const auto get_stuck = [&](Disk primary) {
        drbd.now = FakeMirror::connected(Role::secondary, Role::primary);
        drbd.now.peers[0].volumes[0] = {0, Replication::negotiating, primary};
    };
    get_stuck(Disk::inconsistent);
    EXPECT_EQ(monitor_after(0), "");
    EXPECT_EQ(monitor_after(59), "");
    EXPECT_THAT(monitor_after(1), ::testing::HasSubstr("has not started after 60 s; see"));
    EXPECT_EQ(reconnections(), 0);
    get_stuck(Disk::up_to_date);
    EXPECT_THAT(monitor_after(0), ::testing::HasSubstr("reconnected"));
    get_stuck(Disk::up_to_date);
    EXPECT_EQ(monitor_after(119), "") << "the next attempt gets twice the time";
    EXPECT_EQ(reconnections(), 1);
}

/// DRBD 8.4 can leave the Primary waiting, while its peer takes itself to be up to date.
TEST_F(ServiceOfRed, the_primary_ends_a_handshake_of_which_its_peer_knows_nothing) {
    const auto reconnections = [&] { return std::ranges::count(drbd.calls, "fetch marked"); };
    const auto get_stuck = [&] {
        drbd.now = FakeMirror::connected(Role::primary, Role::secondary);
        drbd.now.peers[0].volumes[0] = {0, Replication::negotiating, Disk::consistent};
    };
    get_stuck();
    EXPECT_EQ(monitor_after(0), "");
    EXPECT_EQ(monitor_after(60), "") << "the peer has the first turn";
    EXPECT_THAT(monitor_after(30), ::testing::HasSubstr("reconnected"));
    EXPECT_EQ(reconnections(), 1);

    get_stuck();
    caretaker().prepare_demotion(drbd.now, soon());
    EXPECT_EQ(reconnections(), 2) << "or the peer would be promoted without the last writes";
    drbd.now = FakeMirror::connected(Role::primary, Role::secondary);
    caretaker().prepare_demotion(drbd.now, soon());
    EXPECT_EQ(reconnections(), 2);
}

} // namespace
} // namespace twinsite::mirror
