// Disks are moved while their guests write, and compared block by block afterwards.
#include "lab/scenario/sites.hpp"
#include "tests/cluster/thin_lab.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;
using DiskMoves = OnThinPoolsWithGrants;

constexpr std::array move_steps{"copy vda",          "keep Pacemaker", "pause rosa",
                                "switch vda",        "tell all nodes", "resume rosa",
                                "write the new disk"};

/// To the one of her two volumes that she is not on. Nothing of her last stay is left there.
std::string move_rosa(Script& script) {
    const bool moved =
        script.lab().on(admin, "grep -q red/spare /etc/twinsite/topology.json").has_value();
    script.run(admin, fmt::format("dd if=/dev/urandom of=/dev/drbd{} bs=1M count=3 oflag=direct",
                                  moved ? 1 : 3));
    return fmt::format("move disk rosa --to red/{} --yes", moved ? "rosa" : "spare");
}

void put_rosa_on_plain_host(Script& script) {
    script.run(admin, "crm_resource -r vm_rosa --move -N rz1-b; crm_resource --wait", seconds(180));
}

/// Without a hand: she runs on the disk that every node's files name.
void await_one_disk(Script& script) {
    await_true(script, "the move has ended",
               "! pgrep -x twinsite && cibadmin -Q >/tmp/cib && ! grep -q move_phase /tmp/cib");
    await_home(script, seconds(120));
    script.run(admin, "twinsite sync");
    script.run(script.stage().heard_on("rosa"),
               "virsh domblklist rosa | grep $(grep -o 'red/[0-9]' /etc/twinsite/vm/rosa.xml) && "
               "virsh dumpxml rosa >/tmp/x && grep '<initiator' /tmp/x && ! grep '<mirror' /tmp/x");
    compare_blocks(script, "check-vm rosa");
}

EventResult move_is_interrupted(Stage& stage) {
    Script script(stage);
    must_be_refused(script, "move disk rosa --to blue", "blau uses");
    for (const char* step : move_steps) {
        interrupt(script, move_rosa(script), step, "kill -9 $1", "exit -9");
        await_one_disk(script);
    }
    script.must_not_restart();
    return script.done();
}

EventResult guest_is_migrated_in_move(Stage& stage) {
    Script script(stage);
    const std::string migrate = "crm_resource -r vm_rosa --move -N rz1-a; crm_resource --wait";
    const std::string others_end_it = "; while cibadmin -Q | grep -q move_phase; do sleep 1; done";
    for (const std::string& meanwhile : {migrate, migrate + others_end_it}) {
        put_rosa_on_plain_host(script);
        interrupt(script, move_rosa(script), "keep Pacemaker", meanwhile, "stays on its old disk");
        script.run(admin, "crm_resource -r vm_rosa --clear && crm_resource --wait", seconds(120));
        await_one_disk(script);
    }
    script.must_not_restart();
    return script.done();
}

/// A node that was down catches up, and COMMAND continues a move that has not ended.
void finish_move(Script& script, const std::string& command) {
    script.run(admin, "crm_resource -r vm_rosa --clear");
    await_settled(script, admin);
    // In place of twinsite-catch-up.path, because this lab has no systemd.
    script.run(admin, "test ! -e /var/lib/twinsite/nodes-outdated || twinsite await-nodes",
               seconds(180));
    await_settled(script, admin);
    if (script.lab().on(admin, "cibadmin -Q | grep move_phase")) {
        type(script, "twinsite " + command);
    }
    await_one_disk(script);
}

void await_online(Script& script, const std::string& node) {
    await_true(script, node + " is back", "crm_mon -1 | grep ' Online: .*" + node + "'");
}

/// The restart on another host shows whether the disk that counts has every write.
EventResult host_dies_in_move(Stage& stage) {
    Script script(stage);
    for (const char* step : move_steps) {
        put_rosa_on_plain_host(script);
        const std::string command = move_rosa(script);
        const std::string said =
            interrupt(script, command, step, "stonith_admin --fence rz1-b", "vda of rosa ");
        script.await(seconds(90), "rosa writes", [&] { return stage.missing_counts({"rosa"}); });
        const bool moved = script.lab()
                               .on(admin, "twinsite " + command.substr(0, command.find(" --yes")) +
                                              " --dry-run | grep 'is on'")
                               .has_value();
        script.must(said.find(moved ? "is now on" : "stays on its old disk") != std::string::npos,
                    "it named the other disk");
        script.run(admin, "stonith_admin --unfence rz1-b");
        await_online(script, "rz1-b");
        finish_move(script, command);
    }
    script.must_not_restart({"rosa"});
    return script.done();
}

/// Nobody is left on that node to end the switch. rz1-b is also the guest's host.
EventResult commands_node_dies_in_move(Stage& stage) {
    Script script(stage);
    for (const auto& [node, step] :
         {std::pair("rz2-b", "switch vda"), std::pair("rz2-b", "tell all nodes"),
          std::pair("rz1-b", "tell all nodes")}) {
        put_rosa_on_plain_host(script);
        const std::string command = move_rosa(script);
        script.run(node, fmt::format("rm -f /run/stands; setsid /lab/source/at-step '{}' 'touch "
                                     "/run/stands; sleep 600' twinsite {} >/tmp/said 2>&1 &",
                                     step, command));
        script.await(seconds(90), fmt::format("it stands at \"{}\" on {}", step, node),
                     [&, node = node] {
                         return script.lab().on(node, "test -e /run/stands") ? "" : "not yet";
                     });
        script.must(script.lab().power(node, "off"), "pull the plug");
        script.await(seconds(30), "rosa is silent", [&] { return still_heard(stage, {"rosa"}); });
        script.await(seconds(150), "rosa writes", [&] { return stage.missing_counts({"rosa"}); });
        script.must(script.lab().power(node, "on"), "put the plug back");
        await_online(script, node);
        finish_move(script, command);
    }
    script.must_not_restart({"rosa", "cyan"});
    return script.done();
}

EventResult sites_are_cut_in_move(Stage& stage) {
    Script script(stage);
    script.run(admin, fmt::format("rm -f /run/stands /run/cut; setsid /lab/source/at-step 'switch "
                                  "vda' 'touch /run/stands; until test -e /run/cut; do sleep 0.1; "
                                  "done' twinsite {} >/tmp/said 2>&1 &",
                                  move_rosa(script)));
    await_true(script, "it stands in the switch", "test -e /run/stands");
    script.must(script.lab().cut(), "cut the sites");
    script.run(admin, "touch /run/cut");
    await_solitude(script);
    script.await(seconds(60), "the others write", [&] {
        return stage.missing_counts({"rot", "blau", "cyan"});
    });
    script.must(script.lab().join(), "join them");
    await_one_disk(script);
    script.tell(script.run(admin, "cat /tmp/said"));
    script.must_not_restart();
    return script.done();
}

/// Her second disk is saved with the first, and moved by itself.
EventResult two_disks(Stage& stage) {
    Script script(stage);
    const auto digest = [&](const std::string& volume) {
        return script.run(admin, fmt::format("dd if=$(jq -r '.luns.red.volumes[\"{}\"].device' "
                                             "/etc/twinsite/topology.json) iflag=direct bs=1M "
                                             "count=4 status=none | sha256sum",
                                             volume));
    };
    type(script, "twinsite volume add red/data --size-mib 4 --yes");
    script.run(
        admin,
        R"sh(set -e; cd /etc/twinsite; volume() { jq -r .luns.red.volumes.data.$1 topology.json; }
        dd if=/dev/urandom of=$(volume device) bs=1M count=4 oflag=direct
        sed -n '/<disk/,/<.disk>/p' vm/rot.xml | sed "/slices/d; s/vda/vdb/; s,red/0,red/$(volume number)," >/tmp/vdb
        sed -i '/<.disk>/r /tmp/vdb' vm/rot.xml
        jq '.vms.rot.luns += ["red/data"]' topology.json >new && mv new topology.json)sh");
    type(script, "twinsite sync --yes && twinsite apply --yes --wait 90");
    script.run(admin, "crm_resource -r vm_rot --restart --timeout 120s", seconds(150));
    await_home(script, seconds(90));
    const std::string data = digest("data");
    type(script, "twinsite backup rot --to /var/backups");
    must_be_refused(script, "move disk rot --to red", "vdb");
    type(script, "twinsite move disk rot:vdb --to red --yes");
    script.must(digest("rot-vdb") == data, "vdb was not copied");
    for (const char* node : {"rz1-a", "rz2-a"}) { // half of its 8 MiB are zeros
        script.run(
            node,
            R"sh(set -- $(dmsetup status $(jq -r '.luns.red.volumes["rot-vdb"].nodes["rz1-a"]' /etc/twinsite/topology.json))
            echo "$@"; test "$4" -lt 10240)sh");
    }
    script.run(admin, "dd if=/dev/urandom of=$(jq -r .luns.red.volumes.data.device "
                      "/etc/twinsite/topology.json) bs=1M count=4 oflag=direct");
    type(script, "twinsite restore rot --from /var/backups --to red/copy,red/data --yes");
    script.must(digest("data") == data, "vdb was not restored");
    compare_blocks(script, "check /dev/drbd4");
    compare_blocks(script, "check-vm rot");
    script.must(script.so_far("rot").restarts == 1, "rot was restarted by more than the admin");
    script.must_not_restart({"rot"});
    return script.done();
}

EventResult vm_changes_site(Stage& stage) {
    Script script(stage);
    script.run("rz2-a",
               "(umask 077; flock /etc/twinsite/topology.json.lock sleep 8) >/dev/null 2>&1 &");
    must_be_refused(script, "move disk cyan --to red --lock-timeout 0", "on rz2-a");
    script.run("rz2-a", "flock /etc/twinsite/topology.json.lock true");
    type(script, "twinsite move disk cyan --to red --yes --wait 120");
    script.await(seconds(60), "cyan writes in rz1", [&] {
        return stage.heard_on("cyan").starts_with("rz1") ? stage.missing_counts({"cyan"})
                                                         : "in rz2";
    });
    compare_blocks(script, "check-vm cyan");
    // An option that DRBD does not pass to the peer is off: that copy is named, and no other.
    type(script,
         "drbdsetup disk-options 0 --c-min-rate=11M && twinsite sync --yes | tee /tmp/said");
    script.run(admin, "grep 'DRBD options of red' /tmp/said && ! grep -v 'rz1-a.* red$' /tmp/said");
    script.run(admin, "twinsite sync && twinsite plan");
    script.must_not_restart();
    return script.done();
}

/// From a node that has no replica.
EventResult one_node_resolves(Stage& stage) {
    Script script(stage);
    script.run(admin, "ip route add blackhole 10.77.2.21");
    await_true(script, "blue is disconnected", "drbdadm cstate blue | grep WFConnection");
    script.run(admin,
               "drbdsetup disk-options 2 --fencing=dont-care && drbdadm primary --force blue && "
               "dd if=/dev/urandom of=/dev/drbd2 bs=1M count=2 oflag=direct; "
               "drbdadm secondary blue && drbdsetup disk-options 2 --fencing=resource-only");
    script.run(admin, "ip route del blackhole 10.77.2.21");
    await_true(script, "status reports it", "{ twinsite status; true; } | grep mirror-split-brain");
    script.tell(
        script.run("rz1-b", "twinsite resolve blue --keep rz2 --yes --wait 90", seconds(150)));
    await_home(script, seconds(120));
    compare_blocks(script, "check-vm blau", "rz2-a");
    compare_blocks(script, "check /dev/vg0/blue 1048576"); // the discarded replica
    script.must_not_restart();
    return script.done();
}

EventResult one_node_reports(Stage& stage) {
    Script script(stage);
    type(script, "twinsite history >/tmp/said && tail -n 25 /tmp/said");
    script.run(admin, "grep 'rz1-b .* ok .*twinsite resolve' /tmp/said && "
                      "grep 'mirror_blue promoted on rz2-a' /tmp/said");
    type(script, "mkdir /var/tmp/report && cd /var/tmp/report && twinsite report --since 2m && "
                 "tar --strip-components 1 -xf *.tar.gz && cat omitted.txt");
    for (const std::string& node : stage.plan().node_names) {
        script.run(admin,
                   fmt::format("cd /var/tmp/report && grep 'has quorum' nodes/{0}/status.txt && "
                               "test -s crm_report/{0}/cib.xml",
                               node));
    }
    script.run(
        admin,
        "! grep -rlF -f /etc/twinsite/grant.key -f /etc/twinsite/pdu-rz1.secret /var/tmp/report");
    return script.done();
}

TEST_F(DiskMoves, a_move_is_interrupted) {
    play({"move-interrupted", "the command is killed at each step", move_is_interrupted});
}

TEST_F(DiskMoves, a_guest_is_migrated_in_a_move) {
    play({"move-migrated", "the copy gives way", guest_is_migrated_in_move});
}

TEST_F(DiskMoves, a_host_dies_in_a_move) {
    play({"move-host-dies", "at each step", host_dies_in_move});
}

TEST_F(DiskMoves, the_commands_node_dies_in_a_move) {
    play({"move-node-dies", "another node ends the switch", commands_node_dies_in_move});
}

TEST_F(DiskMoves, the_sites_are_cut_in_a_move) {
    play({"move-cut", "the switch waits for the other site", sites_are_cut_in_move});
}

TEST_F(DiskMoves, two_disks) {
    play({"two-disks", "backup, move and restore of a VM with two disks", two_disks});
}

/// In this suite, because its nodes all have ssh access to each other.
TEST_F(DiskMoves, one_node_resolves_and_reports) {
    play({"resolve", "one command resolves a split brain", one_node_resolves});
    play({"report", "the history and the support archive cover all nodes", one_node_reports});
}

/// Last: it changes a home.
TEST_F(DiskMoves, a_vm_changes_its_site) {
    play({"move-site", "a VM follows its disk", vm_changes_site});
}

} // namespace
} // namespace twinsite::lab
