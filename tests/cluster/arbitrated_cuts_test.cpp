// The isolation policy "arbitrated" where wires fail in every way, and something else with them.
#include "lab/campaign/dice.hpp"
#include "tests/cluster/arbitrated_lab.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

const Names rz1{"rz1-a", "rz1-b"};
const Names rz2{"rz2-a", "rz2-b"};
const Names on_red{"rosa", "rot"};
const Names on_blue{"blau", "cyan"};

void pass(Story& story, Milliseconds time) {
    story.must(story.stage().hold(time, [] { return std::string(); }), "time passes");
}

/// TWINSITE_CUT_MINUTES=60 for an hour.
EventResult long_cut(Stage& stage) {
    const char* minutes = std::getenv("TWINSITE_CUT_MINUTES"); // NOLINT(concurrency-mt-unsafe)
    Story story(stage);
    story.cut();
    story.await_status("rz1-a", "beyond");
    story.run("rz1-a", "jq '.vms.rot.priority = 11' /etc/twinsite/topology.json >/tmp/other.json");
    story.tell(story.run(
        "rz1-a", "twinsite --topology /tmp/other.json --output json apply --yes >/tmp/said; "
                 "test $? = 1 && jq -er 'select(.applied == false) | .error.message' /tmp/said | "
                 "grep rz2-a"));
    story.run("rz1-a", "test \"$(crm_resource -r vm_rot --meta -g priority)\" != 11");
    story.all_count(minutes == nullptr ? seconds(15) : std::chrono::minutes(std::stoi(minutes)));
    story.must(story.lab().join(), "join");
    return story.end();
}

EventResult mirrors_alone_are_cut(Stage& stage) {
    Story story(stage);
    story.must(story.lab().cut({"sites", "storage"}), "cut");
    await_writes_in_cut(story);
    story.all_count(seconds(15));
    story.must(story.lab().join(), "join");
    return story.end();
}

/// The mirrors stay whole, so each site has a good copy of a LUN that it takes for stopped.
EventResult corosync_alone_is_cut(Stage& stage) {
    Story story(stage);
    for (const std::string& node : rz1) {
        story.deafen(node, rz2, Story::Traffic::corosync);
    }
    story.await_status("rz1-a", "beyond");
    story.await_status("rz2-a", "beyond");
    story.all_count(seconds(30)); // some monitors of each copy
    for (const auto& [node, lun] : {std::pair{"rz1-a", "blue"}, {"rz2-a", "red"}}) {
        story.run(node,
                  fmt::format("test \"$(crm_attribute --promotion=mirror_{} --query --quiet)\" "
                              "= -INFINITY",
                              lun));
        await_settled(story, node);
    }
    for (const std::string& node : rz1) {
        story.hear_again(node);
    }
    return story.end();
}

EventResult flaps(Stage& stage) {
    Story story(stage);
    for (const int down : {1, 3, 5, 7, 9}) {
        story.must(story.lab().cut(), "cut");
        pass(story, seconds(down));
        story.must(story.lab().join(), "join");
        pass(story, seconds(3));
    }
    return story.end();
}

/// --gtest_random_seed repeats a sequence.
EventResult random_flaps(Stage& stage) {
    Story story(stage);
    const int seed = ::testing::UnitTest::GetInstance()->random_seed();
    story.tell(fmt::format("seed {}", seed));
    Dice dice(static_cast<std::uint64_t>(seed));
    for (int flap = 0; flap < 20; ++flap) {
        story.must(story.lab().cut(), "cut");
        pass(story, Milliseconds(500 + dice.below(8500)));
        story.must(story.lab().join(), "join");
        pass(story, Milliseconds(500 + dice.below(5500)));
    }
    return story.end();
}

/// As Corosync does when the link fails again before a new membership is synchronized.
EventResult real_time_busy_wait(Stage& stage) {
    Story story(stage);
    story.run("rz2-b", "chrt --rr 99 bash -c 'while ((SECONDS < 12)); do :; done'");
    return story.end();
}

EventResult one_way(Stage& stage) {
    Story story(stage);
    for (const std::string& node : rz1) {
        story.deafen(node, rz2);
    }
    await_writes_in_cut(story);
    story.all_count(seconds(15));
    for (const std::string& node : rz1) {
        story.hear_again(node);
    }
    return story.end();
}

/// Each part has one host of each site: one part has to go on, with everything.
EventResult diagonal(Stage& stage) {
    Story story(stage);
    const Names one{"rz1-a", "rz2-b"};
    const Names other{"rz1-b", "rz2-a"};
    for (std::size_t each = 0; each < one.size(); ++each) {
        story.deafen(one[each], other);
        story.deafen(other[each], one);
    }
    story.await(seconds(60), "blau is silent", [&] { return still_heard(stage, {"blau"}); });
    story.await_in("rz1", stage.plan().guest_names());
    for (const std::string& node : stage.plan().node_names) {
        story.hear_again(node);
    }
    return story.end(other, stage.plan().guest_names());
}

EventResult isolate(Stage& stage, const std::string& node, bool pdu_answers) {
    Story story(stage);
    const bool storage = stage.plan().nodes.at(node).storage;
    const Names its{storage ? "rot" : "rosa"};
    story.place("rot", "rz1-a");
    story.place("rosa", "rz1-b");
    if (!pdu_answers) {
        story.must(story.lab().power("pdu-rz1", "hang"), "its PDU does not answer");
    }
    story.must(story.lab().cut({node}), "cut");
    story.await(seconds(180), "its guest runs elsewhere", [&] {
        return stage.heard_on(its.front()) == node ? "not yet" : stage.missing_counts(its);
    });
    story.await_in(storage ? "rz2" : "rz1", on_red);
    story.must(story.lab().power("pdu-rz1", "resume"), "its PDU answers");
    story.must(story.lab().join({node}), "join");
    return story.end({node}, storage ? on_red : its);
}

/// The other site's copy is stale by then.
EventResult storage_host_dies_in_a_cut(Stage& stage) {
    Story story(stage);
    story.cut();
    story.all_count(seconds(5));
    story.must(story.lab().power("rz1-a", "off"), "pull the plug");
    story.stay_down(on_red, seconds(20));
    story.must(story.lab().power("rz1-a", "on"), "put it back");
    story.await_in("rz1", on_red);
    story.all_count(seconds(5));
    story.must(story.lab().join(), "join");
    return story.end({"rz1-a"}, on_red);
}

EventResult site_reboots_in_a_cut(Stage& stage) {
    Story story(stage);
    story.cut();
    story.all_count(seconds(5));
    story.must(story.lab().power("rz2", "reset"), "reset");
    story.await_in("rz2", on_blue);
    story.all_count(seconds(5));
    story.must(story.lab().join(), "join");
    return story.end(rz2, on_blue);
}

EventResult cut_while_a_lun_is_away(Stage& stage) {
    Story story(stage);
    story.run("rz2-a", "twinsite drain site rz1 --yes --wait 200", seconds(250));
    await_settled(story, "rz2-a");
    story.must(story.lab().cut(), "cut");
    story.all_count(seconds(30));
    story.must(story.stage().wait(seconds(5), [&] { return missing_in(stage, "rz2"); }), "in rz2");
    story.must(story.lab().join(), "join");
    story.await(seconds(120), "rz1 is given back", [&] {
        const auto done = story.lab().on("rz2-a", "twinsite undrain site rz1 --yes");
        return done ? "" : done.error().message;
    });
    return story.end();
}

/// Corosync keeps the last vote of a hanging arbiter for as long as memberships change.
EventResult arbiter_hangs_while_links_flap(Stage& stage) {
    Story story(stage);
    story.run("rz2-a", "pkill -STOP -x twinsite-arbite");
    for (int flap = 0; flap < 4; ++flap) {
        story.must(story.lab().cut(), "cut");
        pass(story, seconds(6));
        story.must(story.lab().join(), "join");
        pass(story, seconds(2));
    }
    story.await(seconds(120), "the arbiter is replaced", [&] {
        const auto said =
            story.lab().on("rz2-a", "twinsite --output json status | jq -en input.arbiter.answers");
        return said ? "" : said.error().message;
    });
    return story.end();
}

/// The same where no arbiter can follow: the vote has to go at once.
EventResult arbiter_cannot_start(Stage& stage) {
    Story story(stage);
    const std::string topology = "/etc/twinsite/topology.json";
    story.run("rz2-a", fmt::format("mount --bind /dev/null {} && pkill -KILL -x twinsite-arbite "
                                   "&& timeout 4 sh -c 'until corosync-quorumtool -s | grep "
                                   "\"NV.*local\"; do sleep 0.2; done'",
                                   topology));
    story.run("rz2-a", "umount " + topology);
    return story.end();
}

/// The host is a member, and shows every sign of life.
EventResult stop_fails(Stage& stage) {
    Story story(stage);
    story.place("rot", "rz1-a");
    story.place("rosa", "rz1-b");
    story.run("rz1-b", "printf '#!/bin/sh\\nexit 1\\n' >/tmp/agent && chmod +x /tmp/agent && "
                       "mount --bind /tmp/agent /usr/lib/ocf/resource.d/twinsite/vm");
    await_fenced(story, "rz1-b", "rz1-a");
    story.await_in("rz1", {"rosa"});
    return story.end({"rz1-b"}, {"rosa"});
}

class ArbitratedCuts : public ArbitratedLab {};

TEST_P(ArbitratedCuts, event) {
    play(GetParam());
}

INSTANTIATE_TEST_SUITE_P(
    Events, ArbitratedCuts,
    ::testing::Values(
        Event{"long_cut", "a cut lasts, and somebody wants to change the cluster", long_cut},
        Event{"mirrors_cut", "only the storage network between the sites fails",
              mirrors_alone_are_cut},
        Event{"corosync_cut", "only Corosync does not get through between the sites",
              corosync_alone_is_cut},
        Event{"flaps", "the link fails five times, for 1 to 9 s", flaps},
        Event{"random_flaps", "the link fails twenty times, for random periods", random_flaps},
        Event{"busy_wait", "a process with Corosync's priority occupies a node's only CPU",
              real_time_busy_wait},
        Event{"one_way", "one site hears nothing of the other, which still hears it", one_way},
        Event{"stop_fails", "a VM cannot be stopped on a living host", stop_fails},
        Event{"diagonal", "two parts with one host of each site", diagonal},
        Event{"isolated_host", "a compute host loses its networks",
              [](Stage& stage) { return isolate(stage, "rz1-b", true); }},
        Event{"isolated_host_silent_pdu", "the same, and its PDU does not answer",
              [](Stage& stage) { return isolate(stage, "rz1-b", false); }},
        Event{"isolated_storage_host", "a storage host loses its networks",
              [](Stage& stage) { return isolate(stage, "rz1-a", true); }},
        Event{"storage_host_in_cut", "a storage host dies in a cut, and comes back in it",
              storage_host_dies_in_a_cut},
        Event{"site_reboots", "a whole site boots anew in a cut", site_reboots_in_a_cut},
        Event{"lun_away", "a cut while a LUN is in the other site", cut_while_a_lun_is_away},
        Event{"arbiter_cannot_start", "an arbiter ends, and no other can start",
              arbiter_cannot_start},
        Event{"arbiter_hangs", "an arbiter hangs while the link flaps",
              arbiter_hangs_while_links_flap}),
    id_of);

} // namespace
} // namespace twinsite::lab
