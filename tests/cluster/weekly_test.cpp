// The work of every week while the guests count: backups, moves of disks, balance, maintenance.
#include "tests/cluster/empty_lab.hpp"
#include "tests/cluster/lab_session.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

const std::string admin = "rz1-a";

/// The lab's volumes in thin pools, and two that no VM uses.
EventResult on_thin_pools(Stage& stage) {
    Script script(stage);
    if (script.run(admin, "pidof corosync || true").empty()) {
        for (const std::string& node : stage.plan().luns.at("red").replicas) {
            script.run(node, "vgcreate vg0 /dev/ubd[abc] && lvcreate -T -L 150m vg0/thin");
        }
        script.run(admin, R"jq(cd /etc/twinsite && jq '
            def on(name): {"rz1-a": "/dev/vg0/\(name)", "rz2-a": "/dev/vg0/\(name)"};
            .nodes["rz1-a", "rz2-a"].pool = "vg0/thin"
            | .luns.red.volumes.spare = {number: 2, device: "/dev/drbd3"}
            | .luns.red.volumes.copy = {number: 3, device: "/dev/drbd4"}
            | .luns.red.volumes |= with_entries(.value += {size_mib: 8, nodes: on("red_" + .key)})
            | .luns.blue.size_mib = 8 | .luns.blue.mirror.nodes = on("blue")
            ' topology.json >new && mv new topology.json)jq");
        type(script, "twinsite deploy --yes >/tmp/said");
        install_guests(script);
    }
    await_home(script, seconds(180));
    await_settled(script, admin);
    script.run(admin,
               "! grep 'to be redetected' /lab/state/node/*/var/log/pacemaker/pacemaker.log");
    return script.done();
}

class Weekly : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose("volumes.json", {"--empty"}); }
    void SetUp() override { play({"thin", "a cluster on thin pools", on_thin_pools}); }
};

/// `twinsite ARGUMENTS` stands at STEP during the shell line MEANWHILE, and then says WORDS.
void interrupt(Script& script, const std::string& arguments, const std::string& step,
               const std::string& meanwhile, const std::string& words) {
    const std::string said = script.run(
        admin, fmt::format("/lab/source/at-step '{}' '{}' twinsite {}", step, meanwhile, arguments),
        seconds(600));
    script.tell(
        fmt::format("$ twinsite {}  # at \"{}\": {}\n{}", arguments, step, meanwhile, said));
    script.must(said.find(words) != std::string::npos, "it does not say: " + words);
}

void await_true(Script& script, const std::string& what, const std::string& line) {
    script.await(seconds(120), what, [&] { return script.lab().on(admin, line) ? "" : line; });
}

/// What the guest's disk holds, of which IMAGE prints the bytes (lab/guest/counter.S).
std::uint64_t counter_in(Script& script, const std::string& image) {
    const std::string said =
        script.run(admin, fmt::format("({}) | od -An -tu4 -j 512 -N 4", image));
    return static_cast<std::uint64_t>(parse_integer(trim(said), 0, 1 << 30).value_or(0));
}

EventResult backups(Stage& stage) {
    Script script(stage);
    const std::string to = " ssh://rz2-b/var/backups";
    type(script, "twinsite backup rosa --to" + to);
    const auto before = stage.latest("rosa").number;
    type(script, "twinsite backup rosa --to" + to + " | grep 'rz2-a: take a snapshot'");
    const auto after = stage.latest("rosa").number;
    type(script, "twinsite restore rosa --to red/copy --yes --from" + to);
    const auto restored = counter_in(script, "dd if=/dev/drbd4 iflag=direct count=2");
    script.must(before <= restored && restored <= after,
                fmt::format("write {} was restored, not one of {} to {}", restored, before, after));
    must_be_refused(script, "restore rosa --from" + to, "stop it first");
    must_be_refused(script, "restore rosa --to red/rot --from" + to, "rot lives on");

    type(script,
         "twinsite snapshot create red monday && twinsite snapshot remove red monday --yes");
    interrupt(script, "snapshot create red", "snapshot of red/rosa", "kill -9 $1", "exit -9");
    await_true(script, "no snapshot is left", "test $(twinsite snapshot list | wc -l) = 1");
    await_home(script, seconds(30));

    interrupt(script, "backup rosa --to" + to, "write to",
              "ssh rz2-b mv /var/backups/vm-rosa /var/backups/gone", "no backup was made");
    // blue has its snapshot on rz1-a.
    interrupt(script, "backup blue --to /var/backups", "write to",
              "ssh rz2-a drbdadm detach blue; timeout 90 sh -c \"until drbdadm role blue | grep "
              "^Primary; do sleep 1; done\"",
              "blue has moved to rz1-a");
    script.run(admin, "test $(twinsite snapshot list | wc -l) = 1");
    script.run("rz2-a", "! drbdadm dstate blue | grep ^Diskless || drbdadm attach blue");
    await_home(script, seconds(180));
    script.must_not_restart();
    return script.done();
}

/// blau and cyan share a volume.
EventResult rollback(Stage& stage) {
    Script script(stage);
    const auto before = stage.latest("cyan").number;
    type(script, "twinsite snapshot create cyan before-upgrade");
    const auto after = stage.latest("cyan").number;
    must_be_refused(script, "snapshot rollback cyan before-upgrade", "stop it first");
    script.run(admin,
               "crm_resource -r vm_cyan --meta -p target-role -v Stopped && crm_resource --wait");
    interrupt(script, "snapshot rollback cyan before-upgrade --yes", "write vda", "kill -9 $1",
              "exit -9");
    type(script, "crm_resource -r vm_cyan --meta -d target-role && crm_resource --wait && "
                 "crm_mon -1 | grep 'partly restored'");
    type(script, "twinsite snapshot rollback cyan before-upgrade --yes");
    const auto found =
        counter_in(script, "twinsite backup cyan --to - >/tmp/cyan && cat /tmp/cyan");
    script.must(before <= found && found <= after, fmt::format("cyan is at write {}", found));
    script.run(admin, "crm_resource -r vm_cyan --cleanup");
    script.accept_loss_of({"cyan"});
    await_home(script, seconds(90));
    type(script, "twinsite clone rot twin --to red/copy --yes");
    await_true(script, "twin counts", "grep -q '^[0-9]*[.]' /lab/state/serial/*/twin.log");
    script.must_not_restart({"cyan"});
    return script.done();
}

/// To the one of her two volumes that she is not on.
std::string move_rosa(Script& script) {
    const bool moved =
        script.lab().on(admin, "grep -q red/spare /etc/twinsite/topology.json").has_value();
    return fmt::format("move disk rosa --to red/{} --yes", moved ? "rosa" : "spare");
}

/// Without a hand: she runs on the disk that every node's files name.
void await_one_disk(Script& script) {
    await_true(script, "the move has ended",
               "! pgrep -x twinsite && cibadmin -Q >/tmp/cib && ! grep -q move_phase /tmp/cib");
    await_home(script, seconds(120));
    script.run(admin, "twinsite sync");
    script.run(script.stage().heard_on("rosa"),
               "virsh domblklist rosa | grep $(grep -o 'red/[0-9]' /etc/twinsite/vm/rosa.xml) && "
               "! virsh dumpxml rosa | grep '<mirror'");
}

EventResult move_is_interrupted(Stage& stage) {
    Script script(stage);
    must_be_refused(script, "move disk rosa --to blue", "blau lives on");
    for (const char* step : {"copy vda", "keep Pacemaker", "pause rosa", "switch vda",
                             "tell all nodes", "resume rosa", "write the new disk"}) {
        interrupt(script, move_rosa(script), step, "kill -9 $1", "exit -9");
        await_one_disk(script);
    }
    script.must_not_restart();
    return script.done();
}

EventResult guest_is_migrated_in_move(Stage& stage) {
    Script script(stage);
    interrupt(script, move_rosa(script), "keep Pacemaker",
              "crm_resource -r vm_rosa --move -N rz1-a; crm_resource --wait",
              "stays on its old disk");
    script.run(admin, "crm_resource -r vm_rosa --clear && crm_resource --wait", seconds(120));
    await_one_disk(script);
    script.must_not_restart();
    return script.done();
}

/// The restart on another host shows whether the disk that counts has every write.
EventResult host_dies_in_move(Stage& stage) {
    Script script(stage);
    for (const auto& [step, outcome] : {std::pair("pause rosa", "stays on its old disk"),
                                        std::pair("resume rosa", "is now on")}) {
        script.run(admin, "crm_resource -r vm_rosa --move -N rz1-b; crm_resource --wait",
                   seconds(180));
        const std::string command = move_rosa(script);
        interrupt(script, command, step, "stonith_admin --fence rz1-b", outcome);
        script.await(seconds(90), "rosa writes", [&] { return stage.missing_counts({"rosa"}); });
        script.run(admin, "crm_resource -r vm_rosa --clear");
        script.run(admin, "stonith_admin --unfence rz1-b");
        await_home(script, seconds(180));
        await_settled(script, admin);
        type(script, "twinsite " + command);
        await_one_disk(script);
    }
    script.must_not_restart({"rosa"});
    return script.done();
}

EventResult vm_changes_site(Stage& stage) {
    Script script(stage);
    script.run("rz2-a",
               "(umask 077; flock /etc/twinsite/topology.json.lock sleep 8) >/dev/null 2>&1 &");
    must_be_refused(script, "move disk cyan --to red", "on rz2-a");
    script.run("rz2-a", "flock /etc/twinsite/topology.json.lock true");
    type(script, "twinsite move disk cyan --to red --yes --wait 120");
    script.await(seconds(60), "cyan writes in rz1", [&] {
        return stage.heard_on("cyan").starts_with("rz1") ? stage.missing_counts({"cyan"})
                                                         : "in rz2";
    });
    // An option that DRBD does not pass to the peer is off: that copy is named, and no other.
    type(script,
         "drbdsetup disk-options 0 --c-min-rate=11M && twinsite sync --yes | tee /tmp/said");
    script.run(admin, "grep 'adjust red' /tmp/said && ! grep -v 'rz1-a.* red$' /tmp/said");
    script.run(admin, "twinsite sync && twinsite plan");
    script.must_not_restart();
    return script.done();
}

EventResult balance(Stage& stage) {
    Script script(stage);
    const auto sample = [&] {
        for (const std::string& node : stage.plan().node_names) {
            script.run(node, "twinsite balance --sample");
        }
    };
    const std::string take_effect = " && twinsite sync --yes && twinsite apply --yes --wait 90";
    sample();
    script.run(admin,
               "cd /etc/twinsite && cp topology.json /tmp/before && jq '.vms[\"rot\", \"rosa\"] += "
               "{memory_mib: 90, host: \"rz1-a\"}' /tmp/before >topology.json" +
                   take_effect,
               seconds(120));
    sample();
    type(script, "twinsite inventory --rates && ! twinsite balance && twinsite balance --min-hours "
                 "0 --apply");
    await_settled(script, admin);
    script.must(stage.heard_on("rot") != stage.heard_on("rosa"), "both are still on one host");
    script.run(admin,
               "twinsite balance --min-hours 0 | grep 'No move' && "
               "cp /tmp/before /etc/twinsite/topology.json" +
                   take_effect,
               seconds(120));
    script.must_not_restart();
    return script.done();
}

/// Its reboot would take the last good copy.
EventResult drain_gives_way(Stage& stage) {
    Script script(stage);
    interrupt(script, "maintain --each true --reboot --nodes rz2-a --yes", "rz2-a: true",
              "drbdadm detach blue; timeout 90 sh -c \"until drbdadm role blue | grep /Primary; do "
              "sleep 1; done\"",
              "the other copy of blue is not up to date");
    script.run("rz2-a", "drbdadm role blue | grep ^Primary && test -z \"$(virsh list --name)\"");
    script.await(seconds(60), "all write",
                 [&] { return stage.missing_counts(stage.plan().guest_names()); });
    await_settled(script, admin);
    script.run(admin, "! drbdadm dstate blue | grep ^Diskless || drbdadm attach blue");
    script.run(admin, "twinsite undrain node rz2-a --yes", seconds(120));
    await_home(script, seconds(180));
    script.must_not_restart();
    return script.done();
}

/// The admin's own node from another one.
EventResult all_nodes_reboot(Stage& stage) {
    Script script(stage);
    const auto before = boots(stage);
    const std::string maintain = "twinsite maintain --each 'touch /var/tmp/was-here' --reboot";
    type(script, maintain + " --dry-run | grep Estimate");
    type(script, maintain + " --yes --wait 180");
    script.run(admin, "tar -C /root -c .ssh | ssh rz2-b tar -C /root -x");
    script.run("rz2-b", maintain + " --yes --wait 180 --nodes " + admin, seconds(900));
    for (const auto& [node, boot] : boots(stage)) {
        script.must(boot != before.at(node), node + " did not reboot");
        script.run(node, "test -e /var/tmp/was-here");
    }
    await_home(script, seconds(180));
    script.must_not_restart();
    return script.done();
}

TEST_F(Weekly, a_move_is_interrupted) {
    play({"move-interrupted", "the command is killed at each step", move_is_interrupted});
}

TEST_F(Weekly, a_guest_is_migrated_in_a_move) {
    play({"move-migrated", "the copy gives way", guest_is_migrated_in_move});
}

TEST_F(Weekly, a_host_dies_in_a_move) {
    play({"move-host-dies", "before the switch, and after it", host_dies_in_move});
}

TEST_F(Weekly, backups) {
    play({"backups", "from the unpromoted copy, also in a failover", backups});
}

TEST_F(Weekly, balance) {
    play({"balance", "two large VMs on one host", balance});
}

TEST_F(Weekly, a_drain_gives_way) {
    play({"drain-gives-way", "the other copy fails during maintenance", drain_gives_way});
}

TEST_F(Weekly, all_nodes_reboot) {
    play({"maintain", "one after the other", all_nodes_reboot});
}

TEST_F(Weekly, rollback_and_clone) {
    play({"rollback", "one VM is rolled back, another cloned", rollback});
}

/// The last: it changes a home.
TEST_F(Weekly, a_vm_changes_its_site) {
    play({"move-site", "a VM follows its disk", vm_changes_site});
}

} // namespace
} // namespace twinsite::lab
