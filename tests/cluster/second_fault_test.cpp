// A second fault during a partition or during maintenance. Grants are off, so that only the
// isolation policy protects the disks, and guests take the default time to shut down.
#include "lab/scenario/instance_watch.hpp"
#include "tests/cluster/arbitrated_lab.hpp"

#include <fmt/format.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

const Names red_guests{"rosa", "rot"};
const Names blue_guests{"blau", "cyan"};
const Names all_guests{"blau", "cyan", "rosa", "rot"};

/// Also fails if a guest boots while another node has a qemu process for it.
class Drill : public Story {
public:
    explicit Drill(Stage& stage)
        : Story(stage)
        , instances_(stage) {
        place("rot", "rz1-a");
        place("rosa", "rz1-b");
    }

    void power(const std::string& node, const std::string& action) {
        must(lab().power(node, action), fmt::format("power {} {}", node, action));
    }

    void shut_down(const std::string& node) {
        run(node, "systemctl disable --now corosync pacemaker; sync", seconds(260));
        power(node, "off");
    }

    /// Repeats COMMAND until it succeeds, because NODE may be restarting.
    void eventually(const std::string& node, const std::string& command) {
        const auto failure = [&] {
            const auto done = lab().on(node, command);
            return done ? "" : done.error().message;
        };
        must(stage().wait(seconds(120), failure), command);
    }

    void report_pause() {
        double longest = 0;
        for (const std::string& guest : all_guests) {
            longest = std::max(longest, so_far(guest).longest_pause);
        }
        tell(fmt::format("longest pause until the repair: {:.1f} s", longest));
    }

    EventResult finish(const Names& rebooted, const Names& restarted) {
        EventResult result = end(rebooted, restarted);
        for (const InstanceWatch::Overlap& overlap : instances_.finish()) {
            result.failures.push_back(overlap.text);
        }
        return result;
    }

private:
    InstanceWatch instances_;
};

constexpr const char* lose_witness = "ip route add blackhole 10.77.1.9";
constexpr const char* regain_witness = "ip route flush type blackhole";

EventResult storage_node_fails_in_corosync_partition(Stage& stage) {
    Drill drill(stage);
    for (const char* node : {"rz2-a", "rz2-b"}) {
        drill.run(node, "/lab/source/block on corosync rz1");
    }
    drill.all_count(seconds(30));
    drill.power("rz1-a", "off");
    drill.await_in("rz2", red_guests);
    drill.report_pause();
    for (const char* node : {"rz2-a", "rz2-b"}) {
        drill.run(node, "/lab/source/block off corosync rz1");
    }
    drill.power("rz1-a", "on");
    return drill.finish({"rz1-a"}, red_guests);
}

EventResult storage_node_fails_with_the_link(Stage& stage) {
    Drill drill(stage);
    drill.must(drill.lab().cut(), "partition");
    drill.power("rz1-a", "off");
    drill.await_in("rz2", red_guests);
    drill.report_pause();
    drill.must(drill.lab().join(), "repair");
    drill.power("rz1-a", "on");
    return drill.finish({"rz1-a"}, red_guests);
}

EventResult partition_while_a_lun_is_away(Stage& stage) {
    Drill drill(stage);
    drill.run("rz1-a",
              "jq '.policy.failback = \"manual\"' /etc/twinsite/topology.json >/tmp/manual.json && "
              "for command in apply 'drain site rz1' 'undrain site rz1'; do "
              "twinsite --topology /tmp/manual.json $command --yes --wait 120 || exit; done",
              seconds(360));
    drill.await_in("rz2", all_guests);
    drill.run("rz2-a", lose_witness);
    drill.all_count(seconds(10));
    drill.must(drill.lab().cut(), "partition");
    std::this_thread::sleep_for(seconds(40));
    drill.eventually("rz2-a", regain_witness);
    drill.must(drill.lab().join(), "repair");
    drill.eventually("rz1-a", "twinsite apply --yes");
    return drill.finish({}, all_guests);
}

/// The node keeps its iSCSI connection, and its PDU does not respond.
void isolate_with_hung_controller(Script& script) {
    script.must(script.lab().power("pdu-rz1", "hang"), "the PDU stops responding");
    script.run("rz1-b", fmt::format("{} && ip rule add ipproto udp blackhole && sleep 3 && "
                                    "pkill -STOP -x pacemaker-contr",
                                    lose_witness));
    script.await(seconds(240), "rosa has restarted", [&]() -> std::string {
        return script.so_far("rosa").restarts == 0 ? "it has not"
                                                   : script.stage().missing_counts({"rosa"});
    });
    script.must(script.lab().power("pdu-rz1", "resume"), "the PDU responds");
}

EventResult controller_hangs(Stage& stage) {
    Drill drill(stage);
    isolate_with_hung_controller(drill);
    return drill.finish({"rz1-b"}, {"rosa"});
}

EventResult fenced_node_returns_without_witness(Stage& stage) {
    Drill drill(stage);
    drill.run("rz2-a", fmt::format("echo {} >/etc/rc.local && sync", lose_witness));
    drill.power("rz2-a", "off");
    drill.await_in("rz1", blue_guests);
    drill.power("rz2-a", "on");
    await_home(drill, seconds(240));
    drill.run("rz2-a", "rm /etc/rc.local && sync");
    drill.must(drill.lab().cut(), "partition");
    std::this_thread::sleep_for(seconds(40));
    drill.all_count(seconds(1), red_guests);
    drill.eventually("rz2-a", regain_witness);
    drill.must(drill.lab().join(), "repair");
    return drill.finish({"rz2-a"}, blue_guests);
}

EventResult storage_node_fails_after_site_maintenance(Stage& stage) {
    Drill drill(stage);
    drill.shut_down("rz1-a");
    drill.shut_down("rz1-b");
    drill.power("rz1-a", "on");
    drill.await_in("rz1", red_guests);
    drill.eventually("rz1-a", "test $(grep -c UpToDate/UpToDate /proc/drbd) = 2");
    await_settled(drill, "rz1-a");
    drill.all_count(seconds(12)); // a monitor must tell the witness that the copies are in sync
    drill.power("rz2-a", "off");
    drill.await_in("rz1", all_guests);
    drill.report_pause();
    drill.power("rz1-b,rz2-a", "on");
    return drill.finish({"rz1-a", "rz1-b", "rz2-a"}, blue_guests);
}

EventResult site_fails_during_node_maintenance(Stage& stage) {
    Drill drill(stage);
    drill.shut_down("rz1-b");
    drill.all_count(seconds(40));
    drill.power("rz2", "off");
    drill.await_in("rz1", all_guests);
    drill.report_pause();
    drill.power("rz1-b,rz2", "on");
    return drill.finish({"rz1-b", "rz2-a", "rz2-b"}, blue_guests);
}

/// For 30 seconds, the secondary believes that it is connected and up to date.
EventResult secondary_notices_the_partition_late(Stage& stage) {
    Drill drill(stage);
    drill.run("rz2-a", "drbdadm net-options --ping-timeout=300 red && "
                       "drbdsetup show red | grep 'ping-timeout.*300'");
    drill.must(drill.lab().cut(), "partition");
    drill.all_count(seconds(20), red_guests);
    drill.run("rz2-a", "drbdadm cstate red | grep -x Connected");
    drill.power("rz1", "off");
    drill.stay_down(red_guests, seconds(50));
    drill.must(drill.lab().join(), "repair");
    drill.power("rz1", "on");
    drill.run("rz2-a", "drbdadm net-options red");
    return drill.finish({"rz1-a", "rz1-b"}, red_guests);
}

class SecondFault : public ArbitratedLab {
protected:
    static void SetUpTestSuite() {
        LabSession::choose("topology.json", {"--arbitrated", "--default-timeouts"});
    }
};

TEST_P(SecondFault, event) {
    play(GetParam());
}

INSTANTIATE_TEST_SUITE_P(
    Events, SecondFault,
    ::testing::Values(
        Event{"corosync_then_storage", "a storage node fails while only Corosync is partitioned",
              storage_node_fails_in_corosync_partition},
        Event{"link_and_storage", "a storage node fails together with the inter-site link",
              storage_node_fails_with_the_link},
        Event{"hung_controller", "an isolated node's controller hangs", controller_hangs},
        Event{"node_maintenance", "a site fails while a node of the other is shut down",
              site_fails_during_node_maintenance},
        Event{"site_maintenance", "a storage node fails after the other site's maintenance",
              storage_node_fails_after_site_maintenance},
        Event{"late_secondary", "the writing site fails before its peer notices the partition",
              secondary_notices_the_partition_late},
        Event{"stale_death", "a fenced node returns without the witness, then the link fails",
              fenced_node_returns_without_witness},
        Event{"away_without_witness", "a LUN is away on a node without the witness in a partition",
              partition_while_a_lun_is_away}),
    id_of);

/// The three members become three clusters, and an interruption makes one site try another URL.
EventResult unrelated_witnesses(Stage& stage) {
    Drill drill(stage);
    drill.run("witness", "rm -r /tmp/etcd/* && touch /tmp/etcd/unrelated && pkill -KILL -x etcd");
    drill.all_count(seconds(10));
    drill.must(drill.lab().cut({"witness", "rz2"}), "disconnect the witness");
    drill.all_count(seconds(4));
    drill.must(drill.lab().join({"witness"}), "reconnect the witness");
    for (const char* node : {"rz1-a", "rz2-a"}) {
        drill.eventually(node,
                         "twinsite --output json status | grep 'must belong to one etcd cluster'");
    }
    drill.must(drill.lab().cut(), "partition");
    drill.stay_down(all_guests, seconds(25));
    drill.must(drill.lab().join(), "repair");
    drill.run("witness", "rm -r /tmp/etcd/* && pkill -KILL -x etcd");
    return drill.finish(stage.plan().node_names, all_guests);
}

TEST(SecondFaultWitness, unrelated_etcd_clusters_are_refused) {
    LabSession::choose("topology.json", {"--arbitrated", "--etcd-members", "3"});
    play({"unrelated_etcd", "the URLs belong to different etcd clusters", unrelated_witnesses});
    LabSession::end();
}

TEST(SecondFaultMajority, a_node_with_a_hung_controller_self_fences_in_time) {
    LabSession::choose("topology.json", {"--majority", "--default-timeouts"});
    play({"majority_hung_controller", "an isolated node's controller hangs", [](Stage& stage) {
              Script start(stage);
              await_home(start, seconds(120));
              Script script(stage);
              script.must(start.done().passed(), "the cluster did not start");
              InstanceWatch instances(stage);
              isolate_with_hung_controller(script);
              script.must(instances.finish().empty(), "rosa had two qemu processes");
              return script.done();
          }});
    LabSession::end();
}

} // namespace
} // namespace twinsite::lab
