// The decisions about a mirror of three copies, as the node "c" makes them about "a" and "b".
#include "agents/mirror/link_history.hpp"

#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/mirror/peers.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::mirror {
namespace {

const Peer promoted{
    "", Connection::connected, Role::primary, {{0, Replication::established, Disk::up_to_date}}};
const Peer in_sync{
    "", Connection::connected, Role::secondary, {{0, Replication::established, Disk::up_to_date}}};
const Peer diskless{
    "", Connection::connected, Role::secondary, {{0, Replication::established, Disk::diskless}}};
const Peer lost{"", Connection::connecting, Role::unknown, {{0, Replication::off, Disk::unknown}}};
const Peer outdated{
    "", Connection::connecting, Role::unknown, {{0, Replication::off, Disk::outdated}}};

Observation with(Peer a, Peer b, Role role = Role::secondary) {
    a.name = "a";
    a.node_id = 0;
    b.name = "b";
    b.node_id = 1;
    return {true, role, "", {{.disk = Disk::up_to_date}}, {a, b}};
}

TEST(ThreeCopies, scores_and_who_vouches_for_whom) {
    struct Row {
        Observation seen;
        int score;
        bool on_its_own;
        bool for_b;
    };
    const std::vector<Row> rows{
        {with(promoted, in_sync), 10000, false, false},
        {with(promoted, lost), 10000, false, false},
        {with(in_sync, in_sync), 10000, false, false},
        {with(lost, in_sync), 1000, true, false},
        {with(lost, lost), 1000, true, false},
        {with(diskless, in_sync), 10000, true, false},
        {with(lost, in_sync, Role::primary), 10000, false, true},
        {with(in_sync, outdated, Role::primary), 10000, false, false},
    };
    for (const Row& row : rows) {
        SCOPED_TRACE(&row - rows.data());
        EXPECT_EQ(assess(row.seen, {}).score, row.score);
        EXPECT_EQ(is_on_its_own(row.seen), row.on_its_own);
        EXPECT_EQ(vouches_for(row.seen, "b"), row.for_b);
        EXPECT_FALSE(vouches_for(row.seen, "c"));
    }
}

TEST(ThreeCopies, every_lost_peer_must_be_accounted_for) {
    const Contact wrote{.peer = Role::primary, .disk = Disk::up_to_date};
    const Contact wrote_without_disk{.peer = Role::primary, .disk = Disk::diskless};
    const Contact followed{.peer = Role::secondary, .disk = Disk::up_to_date};
    struct Row {
        Observation seen;
        decltype(PeerRecord::contacts) contacts;
        unsigned votes_of_four;
        bool has_all_writes;
    };
    const std::vector<Row> rows{
        {with(lost, in_sync), {{"a", wrote}}, 3, true},
        {with(lost, in_sync), {{"a", wrote}}, 2, false},
        {with(lost, in_sync), {{"b", followed}}, 3, false},
        {with(lost, lost), {{"a", wrote}, {"b", followed}}, 3, true},
        {with(lost, lost), {{"a", followed}, {"b", wrote}}, 2, false},
        {with(lost, lost), {{"a", wrote}}, 3, false},
        {with(lost, in_sync), {{"a", wrote_without_disk}}, 3, true},
        {with(lost, lost), {{"a", wrote_without_disk}, {"b", followed}}, 3, false},
        {with(diskless, in_sync), {{"b", followed}}, 3, false},
        {with(outdated, outdated), {}, 3, true},
        {with(outdated, in_sync), {}, 3, false},
    };
    for (const Row& row : rows) {
        PeerRecord record{.contacts = row.contacts};
        record.members.take({.members = {{1, row.votes_of_four}}, .expected = 4}, {});
        const PeerRecord read = parse_record(text_of(record)).value();
        EXPECT_EQ(read.contacts, record.contacts);
        EXPECT_EQ(missing_writes(read, row.seen, {}).empty(), row.has_all_writes)
            << &row - rows.data();
    }
}

TEST(ThreeCopies, only_the_promoted_peer_owes_what_is_marked) {
    Observation seen = with(promoted, in_sync);
    seen.peers[1].volumes[0].out_of_sync_kib = 8;
    EXPECT_EQ(unsent_kib(seen), 0U);
    seen.peers[0].volumes[0].out_of_sync_kib = 4;
    EXPECT_EQ(unsent_kib(seen), 4U);
}

TEST(RemovedVolume, does_not_count_as_a_lost_disk) {
    for (const auto& peers : std::vector<std::vector<std::string>>{{"a"}, {"a", "b"}}) {
        LinkHistory link("red");
        const auto event = [&](std::string_view kind, std::string_view rest) {
            link.take(fmt::format("{} name:red {}", kind, rest), {});
        };
        const auto for_each_peer = [&](std::string_view kind, std::string_view rest) {
            for (const std::string& peer : peers) {
                event(kind, fmt::format("conn-name:{} {}", peer, rest));
            }
        };
        for_each_peer("exists connection", "connection:Connected role:Secondary");
        for (const std::string volume : {"volume:0", "volume:1"}) {
            event("exists device", volume + " disk:UpToDate");
            for_each_peer("exists peer-device",
                          volume + " replication:Established peer-disk:UpToDate");
        }
        for_each_peer("change peer-device", "volume:1 peer-disk:Diskless");
        event("change device", "volume:1 disk:Diskless");
        for_each_peer("change peer-device", "volume:1 replication:Off");
        for_each_peer("destroy peer-device", "volume:1");
        event("destroy device", "volume:1");
        EXPECT_EQ(link.peer_disk(), Disk::up_to_date);

        for_each_peer("change connection", "connection:NetworkFailure");
        EXPECT_TRUE(link.is_left_up_to_date());
        for_each_peer("change connection", "connection:Connected");
        EXPECT_TRUE(link.was_alike());
        PeerRecord record;
        link.note_contacts(record, {}, 1);
        EXPECT_EQ(record.contacts.size(), peers.size() == 1 ? 0U : 2U);
    }
}

TEST(ThreeCopies, a_lost_peer_counts_as_promoted_until_another_one_is) {
    LinkHistory link("red");
    PeerRecord record;
    TimePoint now{};
    const auto event = [&](std::string_view kind, std::string_view rest) {
        now += Milliseconds(1000);
        link.take(fmt::format("{} name:red {}", kind, rest), now);
        link.note_contacts(record, now, 1);
    };
    event("exists device", "volume:0 disk:UpToDate");
    event("exists connection", "conn-name:a connection:Connected role:Primary");
    event("exists connection", "conn-name:b connection:Connected role:Secondary");
    event("exists peer-device", "conn-name:a volume:0 replication:Established peer-disk:UpToDate");
    event("exists peer-device", "conn-name:b volume:0 replication:Established peer-disk:UpToDate");
    const TimePoint last_seen = now;
    event("change connection", "conn-name:a connection:NetworkFailure role:Unknown");
    EXPECT_EQ(record.contacts.at("a").peer, Role::primary);
    EXPECT_EQ(record.contacts.at("b").seen, now);
    event("change connection", "conn-name:b role:Primary");
    EXPECT_EQ(record.contacts.at("a").peer, Role::secondary);
    EXPECT_EQ(record.contacts.at("a").seen, last_seen);
    event("change device", "volume:0 disk:Outdated");
    EXPECT_TRUE(record.contacts.empty());
    event("change device", "volume:0 disk:UpToDate");
    EXPECT_EQ(record.contacts.size(), 2U);
    event("destroy connection", "conn-name:a");
    EXPECT_TRUE(record.contacts.empty());
}

} // namespace
} // namespace twinsite::mirror
