// The work of every week while the guests count: backups, balance, maintenance.
#include "tests/cluster/thin_lab.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;
using Weekly = OnThinPools;

/// A detached disk may be faulty, so it is reported and left to the operator, as the runbook says.
void reattach_blue(Script& script, const std::string& node) {
    await_settled(script, admin);
    await_true(script, "status reports the replica",
               fmt::format("twinsite status | grep 'blue on {}.*mirror-degraded'", node));
    script.run(admin, "twinsite status; test $? = 1");
    // The target's monitor names the disk too, but only if it ran before the LUN moved.
    script.tell(script.run(admin, "twinsite status | grep -A 1 'Diskless.*mirror-degraded'"));
    script.run(node, "drbdadm dstate blue | grep ^Diskless && drbdadm attach blue");
}

/// Of a LUN whose guests have written since its first backup. Read as docs/admin/backup.md says.
void incremental_equals_full(Script& script) {
    const auto guests = [&](const char* verb) {
        for (const char* guest : {"blau", "cyan"}) {
            script.run(script.stage().heard_on(guest), fmt::format("virsh {} {}", verb, guest));
        }
    };
    type(script, "mkdir -p /tmp/daily /tmp/fresh && twinsite backup blue --to /tmp/daily");
    guests("suspend");
    type(script, "twinsite backup blue --to /tmp/daily | grep 'of which 4 MiB are new'");
    type(script, "twinsite backup blue --to /tmp/fresh");
    const std::string disk =
        script.run("rz2-a", "dd if=/dev/drbd2 iflag=direct bs=1M status=none | sha256sum");
    guests("resume");
    for (const char* backup : {"daily/lun-blue; set 000002", "fresh/lun-blue; set 000001"}) {
        const std::string read =
            script.run(admin, fmt::format(R"(cd /tmp/{}; awk '$1 == "disk" {{ on = 1 }}
                on && NF == 1 {{ print "blocks/" substr($1,1,2) "/" $1 }}' $1.manifest |
                xargs cat | sha256sum)",
                                          backup));
        script.must(read == disk, fmt::format("{} differs from the disk", backup));
    }
    script.run(admin, "rm -r /tmp/daily /tmp/fresh");
}

EventResult backups(Stage& stage) {
    Script script(stage);
    const std::string to = " ssh://rz2-b/var/backups";
    type(script, "twinsite backup rosa --to" + to);
    const auto before = stage.latest("rosa").number;
    type(script, "twinsite backup rosa --to" + to + " | grep 'rz2-a: take a snapshot'");
    const auto after = stage.latest("rosa").number;
    type(script, "twinsite restore rosa --to red/copy --yes --from" + to);
    const auto restored = compare_blocks(script, "check /dev/drbd4");
    script.must(before <= restored && restored <= after,
                fmt::format("write {} was restored, not one of {} to {}", restored, before, after));
    must_be_refused(script, "restore rosa --from" + to, "stop it first");
    must_be_refused(script, "restore rosa --to red/rot --from" + to, "rot uses");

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
    reattach_blue(script, "rz2-a");
    await_home(script, seconds(180));
    script.must(script.so_far("blau").longest_pause < 10, "the failover took longer than usual");
    script.must_not_restart();
    return script.done();
}

EventResult incremental_backup(Stage& stage) {
    Script script(stage);
    incremental_equals_full(script);
    await_home(script, seconds(60));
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
    script.run(admin, "twinsite backup cyan --to - >/tmp/cyan");
    const auto found = compare_blocks(script, "check /tmp/cyan");
    script.must(before <= found && found <= after, fmt::format("cyan is at write {}", found));
    script.run(admin, "crm_resource -r vm_cyan --cleanup");
    script.accept_loss_of({"cyan"});
    await_home(script, seconds(90));
    type(script, "twinsite clone rot twin --to red/copy --yes");
    await_true(script, "twin counts", "grep -q '^[0-9]*[.]' /lab/state/serial/*/twin.log");
    compare_blocks(script, "check-vm twin");
    script.must_not_restart({"cyan"});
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
    reattach_blue(script, admin);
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
    script.run("rz2-b", maintain + " --yes --wait 180 --nodes " + admin, seconds(900));
    for (const auto& [node, boot] : boots(stage)) {
        script.must(boot != before.at(node), node + " did not reboot");
        script.run(node, "test -e /var/tmp/was-here");
    }
    await_home(script, seconds(180));
    script.must_not_restart();
    return script.done();
}

TEST_F(Weekly, incremental_equals_full) {
    play({"incremental", "a second backup, a first one, and the disk", incremental_backup});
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

} // namespace
} // namespace twinsite::lab
