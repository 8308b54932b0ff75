// The isolation policy "arbitrated" where its witness fails: a real etcd.
#include "tests/cluster/arbitrated_lab.hpp"

#include <fmt/format.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

const Names rz2{"rz2-a", "rz2-b"};
const Names on_red{"rosa", "rot"};
const Names on_blue{"blau", "cyan"};

void lose_compute_host(Story& story) {
    story.place("rot", "rz1-a");
    story.place("rosa", "rz1-b");
    story.must(story.lab().power("rz1-b", "off"), "pull the plug");
    story.await_in("rz1", {"rosa"});
}

EventResult away_and_a_host_dies(Stage& stage) {
    Story story(stage);
    story.must(story.lab().cut({"witness"}), "cut");
    story.await_status("rz1-a", "the witness IS UNREACHABLE");
    story.all_count(seconds(12));
    lose_compute_host(story);
    story.must(story.lab().power("rz1-b", "on"), "put it back");
    story.must(story.lab().join({"witness"}), "join");
    return story.end({"rz1-b"}, {"rosa"});
}

EventResult site_loses_everybody(Stage& stage) {
    Story story(stage);
    story.must(story.lab().cut({"witness", "rz2"}), "cut");
    story.must(story.lab().cut(), "cut");
    story.await_in("rz1", on_blue);
    story.must(story.lab().join({"witness"}), "join");
    story.must(story.lab().join(), "join");
    return story.end(rz2, on_blue);
}

EventResult site_loses_it_in_a_cut(Stage& stage) {
    Story story(stage);
    story.cut();
    story.all_count(seconds(5));
    story.must(story.lab().cut({"witness", "rz2"}), "cut");
    story.stay_down(on_blue, seconds(30)); // their last writes are in rz2 only
    story.all_count(seconds(1), on_red);
    story.must(story.lab().join({"witness"}), "join");
    story.await_in("rz2", on_blue);
    story.must(story.lab().join(), "join");
    return story.end(rz2, on_blue);
}

/// Nobody can know that the other site will not go on: both end.
EventResult away_and_a_cut(Stage& stage) {
    Story story(stage);
    story.must(story.lab().cut({"witness"}), "cut");
    story.all_count(seconds(10));
    story.must(story.lab().cut(), "cut");
    story.stay_down(stage.plan().guest_names(), seconds(20));
    story.must(story.lab().join({"witness"}), "join");
    story.must(story.lab().join(), "join");
    return story.end(stage.plan().node_names, stage.plan().guest_names());
}

/// While every vote depends on it.
EventResult restarted_and_slow_in_a_cut(Stage& stage) {
    Story story(stage);
    story.cut();
    story.run("witness", "pkill -KILL -x etcd");
    story.all_count(seconds(20));
    story.run("witness", "modprobe sch_netem && tc qdisc add dev cluster0 root netem delay 250ms");
    story.all_count(seconds(20));
    story.must(story.lab().join(), "join");
    story.cut();
    story.run("witness", "tc qdisc delete dev cluster0 root");
    story.must(story.lab().join(), "join");
    return story.end();
}

/// And it is mended in the worst way: a new one, which knows nothing.
EventResult full_and_a_host_dies(Stage& stage) {
    Story story(stage);
    story.run("witness",
              R"(python3 -c '
import json, urllib.request
junk = json.dumps({"key": "anVuaw==", "value": "eHh4" * 200000}).encode()
while True: urllib.request.urlopen("http://10.77.1.9:2379/v3/kv/put", junk)' 2>&1 | grep 429)",
              seconds(120));
    lose_compute_host(story);
    story.await_status("rz1-a", "database space exceeded");
    story.must(story.lab().power("rz1-b", "on"), "put it back");
    story.run("witness", "rm -r /tmp/etcd/* && pkill -KILL -x etcd");
    await_home(story, seconds(300));
    story.cut();
    story.must(story.lab().join(), "join");
    return story.end({"rz1-b"}, {"rosa"});
}

class ArbitratedWitness : public ArbitratedLab {};

TEST_P(ArbitratedWitness, event) {
    play(GetParam());
}

INSTANTIATE_TEST_SUITE_P(
    Events, ArbitratedWitness,
    ::testing::Values(
        Event{"witness_away", "the witness is away, and then a host dies", away_and_a_host_dies},
        Event{"site_alone", "a site loses the other one and the witness", site_loses_everybody},
        Event{"witness_lost_in_cut", "a site loses the witness in a cut", site_loses_it_in_a_cut},
        Event{"witness_away_then_cut", "the witness is away, and then the link", away_and_a_cut},
        Event{"etcd_restarted_slow", "the etcd is killed in a cut, then slow",
              restarted_and_slow_in_a_cut},
        Event{"etcd_full", "the etcd is full, a host dies, the etcd is set up anew",
              full_and_a_host_dies}),
    id_of);

/// One of them leads.
EventResult each_member_hangs_in_a_cut(Stage& stage) {
    Story story(stage);
    story.cut();
    for (const char* port : {"2379", "2380", "2381"}) {
        story.run("witness", fmt::format("pkill -STOP -f '[n]ame etcd{}'", port));
        story.all_count(seconds(15));
        story.run("witness", fmt::format("pkill -CONT -f '[n]ame etcd{}'", port));
        story.all_count(seconds(5));
    }
    story.must(story.lab().join(), "join");
    return story.end();
}

TEST(ArbitratedThreeMembers, the_leader_changes_in_a_cut) {
    LabSession::choose("topology.json", {"--arbitrated", "--etcd-members", "3"});
    play({"etcd_leader", "each of three members hangs in turn, in a cut",
          each_member_hangs_in_a_cut});
    LabSession::end();
}

} // namespace
} // namespace twinsite::lab
