// Four machines with packages and empty disks become a cluster by `twinsite deploy` alone.
#include "lab/scenario/sites.hpp"
#include "tests/cluster/empty_lab.hpp"
#include "tests/cluster/lab_session.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

/// Killed at each of its steps, the same command goes on.
void type_until_done(Script& script, const std::string& arguments) {
    type(script, fmt::format("/lab/source/kill-at-each-step twinsite {} --yes", arguments));
    script.run(script.stage().plan().node_names.front(), "twinsite sync && twinsite plan");
}

/// First the storage hosts, then the others.
EventResult deployed(Stage& stage) {
    Script script(stage);
    const std::string first = stage.plan().node_names.front();
    script.run(first, "cd /etc/twinsite && jq 'del(.nodes[\"rz1-b\", \"rz2-b\"])' topology.json "
                      ">new && mv new topology.json");
    script.run(first,
               "twinsite deploy --dry-run | grep 'drbdadm create-md red' && ! pidof corosync");
    type_until_done(script, "deploy");
    install_guests(script);
    await_home(script, seconds(180));
    return script.done();
}

EventResult nodes_join(Stage& stage) {
    Script script(stage);
    type_until_done(
        script,
        "node add rz1-b like=rz1-a addr=10.77.1.12 addr=10.77.2.12 outlet=pdu-rz1:3 "
        "outlet=pdu-rz1:4 "
        "rz2-b like=rz2-a addr=10.77.1.22 addr=10.77.2.22 outlet=pdu-rz2:3 outlet=pdu-rz2:4");
    script.run("rz2-b", "test $(crm_node -p | wc -w) = 4");
    await_home(script, seconds(120));
    script.must_not_restart();
    return script.done();
}

class Deploy : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose("topology.json", {"--empty", "--blank"}); }
};

TEST_F(Deploy, empty_machines_become_a_cluster) {
    play({"deploy", "empty machines become a cluster", deployed});
    if (!HasFailure()) {
        play({"node-add", "two more machines join", nodes_join});
    }
}

/// The cluster that the scenario before left, or a new one.
EventResult ready(Stage& stage) {
    Script script(stage);
    const std::string first = stage.plan().node_names.front();
    if (script.run(first, "pidof corosync || true").empty()) {
        type(script, "twinsite deploy --yes >/tmp/said");
        install_guests(script);
    }
    await_home(script, seconds(180));
    return script.done();
}

void have_a_cluster() {
    play({"ready", "a cluster to work on", ready});
}

constexpr const char* make_pool = "modprobe loop && truncate -s 300M /var/spare && "
                                  "vgcreate vg0 $(losetup -f --show /var/spare)";

EventResult pools_are_made(Stage& stage) {
    Script script(stage);
    const SitePlan& plan = stage.plan();
    const std::string first = plan.node_names.front();
    for (const std::string& node : plan.luns.at("red").replicas) {
        script.run(node, make_pool);
        script.run(first,
                   fmt::format("jq '.nodes[\"{}\"].pool = \"vg0\"' /etc/twinsite/topology.json "
                               ">/tmp/new && cp /tmp/new /etc/twinsite/topology.json",
                               node));
    }
    type(script, "twinsite check --live | grep -A 1 configuration-differs");
    type(script, "twinsite sync --yes");
    script.run(first, "twinsite --output json check --live | "
                      "jq -en 'input.findings | all(.code != \"configuration-differs\")'");
    script.run("rz2-b", "echo '// not synchronized' >>/etc/twinsite/topology.json");
    must_be_refused(script, "sync", "on rz2-b was edited");
    type(script, "twinsite sync --force --yes");
    script.run("rz2-b", "grep -r 'not synchronized' /var/lib/twinsite/earlier");
    // As after a run that was killed when the files were written: the engines have other values.
    script.run(first, "corosync-cmapctl -s totem.token u32 9999 && "
                      "drbdsetup disk-options $(drbdadm sh-minor red) --c-max-rate=11M");
    type(script, "twinsite sync --yes");
    script.run(first, "corosync-cmapctl -g totem.token | grep -v 9999 && "
                      "drbdsetup show red >/tmp/shown && test -s /tmp/shown && "
                      "! grep -E 'c-max-rate.*(11M|11264k)' /tmp/shown && "
                      "twinsite sync | grep 'have the same files'");
    return script.done();
}

EventResult every_day(Stage& stage) {
    Script script(stage);
    const std::string first = stage.plan().node_names.front();
    must_be_refused(script, "lun add huge --home rz1 --size-mib 9999 --ip 10.77.2.104",
                    "not enough space");
    script.run(first, "grep -c huge /etc/twinsite/topology.json | grep -x 0");
    type_until_done(script, "lun add green --home rz1 --size-mib 32 --ip 10.77.2.103 "
                            "--second-ip 10.77.1.103");
    script.run("rz2-b", "iscsi-inq iscsi://10.77.1.103/iqn.2026-11.com.example:green/0");
    script.run(first, "truncate -s 99M /tmp/large");
    must_be_refused(script, "vm add gras --like rot --lun green --image /tmp/large", "smaller");
    type_until_done(script,
                    "vm add gras --like rot --lun green --image /lab/state/guest/counter.bin");
    script.await(seconds(60), "gras counts", [&]() -> std::string {
        return script.lab().on(first, "grep -q '^3[.]' /lab/state/serial/*/gras.log") ? "" : "no";
    });
    type_until_done(script, "lun grow green --size-mib 64");
    script.run(first, "test $(blockdev --getsize64 $(drbdadm sh-dev green)) -ge 67108864");
    type_until_done(script, "volume add green/data --name-first system --size-mib 32");
    script.run(first, "drbdadm role green | grep -c ^Primary | grep -x 2 && "
                      "drbdadm dstate green | grep -c ^UpToDate/UpToDate | grep -x 2 && "
                      "test -d /sys/kernel/config/target/iscsi/*:green/tpgt_1/lun/lun_1");
    type(script, "twinsite volume grow green/data --size-mib 48 --yes");
    script.run(first, "test $(blockdev --getsize64 $(drbdadm sh-dev green/1)) -ge 50331648");
    type_until_done(script, "volume remove green/data --confirm green/data --delete-data");
    script.run(first, "! lvs vg0/green_data && drbdadm role green | wc -l | grep -x 1");
    script.run(first, "test $(cat /lab/state/serial/*/gras.log | grep -c -e boot -e error) = 1");
    type_until_done(script, "vm remove gras --confirm gras");
    type_until_done(script, "lun remove green --confirm green --delete-data");
    script.run(first, "! lvs vg0/green && ! test -e /etc/drbd.d/green.res");
    await_home(script, seconds(60));
    script.must_not_restart();
    return script.done();
}

TEST_F(Deploy, luns_and_vms_come_and_go_while_guests_count) {
    have_a_cluster();
    play({"sync", "the topology names pools, on every node", pools_are_made});
    play({"every-day", "LUNs and VMs come and go", every_day});
}

/// A host and a storage host reboot, and the guests do not notice.
EventResult reboots(Stage& stage) {
    Script script(stage);
    const SitePlan& plan = stage.plan();
    const std::string first = plan.node_names.front();
    const std::string other_storage = plan.luns.at("red").replicas.back();
    const std::string boots = "cat /proc/sys/kernel/random/boot_id";
    const std::string before = script.run(other_storage, boots);
    script.tell(script.run(first,
                           fmt::format("twinsite maintain --each 'touch /var/tmp/was-here' "
                                       "--reboot --nodes {},{} --yes",
                                       plan.node_names.back(), other_storage),
                           seconds(1500)));
    script.run(other_storage, "test -e /var/tmp/was-here");
    for (const std::string& guest : plan.guest_names()) {
        script.must(script.so_far(guest).longest_pause < 30.0,
                    guest + " stands still for under 30 s while LUNs move");
    }
    script.must(script.run(other_storage, boots) != before, other_storage + " did not reboot");
    await_home(script, seconds(120));
    type(script, "twinsite deploy --yes --test-fencing | grep 'was fenced once'");
    script.must_not_restart();
    return script.done();
}

TEST_F(Deploy, nodes_reboot_while_guests_count) {
    have_a_cluster();
    play({"reboots", "nodes reboot, and lose their power", reboots});
}

/// Another host has lost its storage network, and the PDU of its site does not respond.
EventResult replaced_beside_faults(Stage& stage) {
    Script script(stage);
    type(script, "twinsite drain node rz1-b --yes && twinsite drain node rz2-b --yes");
    script.run("rz2-b", "systemctl disable --now corosync pacemaker", seconds(150));
    script.must(script.lab().order({"replace", "rz2-b"}, seconds(120)), "a new machine");
    script.must(script.lab().cut({"rz1-b", "storage"}), "cut");
    script.must(script.lab().power("pdu-rz1", "hang"), "the PDU stops responding");
    type(script, "twinsite node replace rz2-b --yes >/tmp/said 2>&1; cat /tmp/said; "
                 "grep -q '10.77.2.12: ' /tmp/said && "
                 "grep -q 'warning.*outlets of rz1-b' /tmp/said && "
                 "crm_mon -1 | grep -i 'rz2-b.*standby' && crm_node -p | grep rz2-b");
    script.must(script.lab().power("pdu-rz1", "resume"), "the PDU responds");
    script.must(script.lab().join({"rz1-b", "storage"}), "join");
    type(script, "twinsite undrain node rz1-b --yes && twinsite undrain node rz2-b --yes");
    await_home(script, seconds(180));
    script.must_not_restart();
    return script.done();
}

TEST_F(Deploy, a_host_is_replaced_while_other_things_are_broken) {
    have_a_cluster();
    play({"replace-beside-faults", "a host is replaced beside two faults", replaced_beside_faults});
}

EventResult every_year(Stage& stage) {
    Script script(stage);
    type(script, "twinsite drain node rz2-a --yes --wait 300");
    script.run("rz2-a", "systemctl disable --now corosync pacemaker", seconds(150));
    script.must(script.lab().order({"replace", "rz2-a"}, seconds(120)), "a new machine");
    type_until_done(script, "node replace rz2-a");
    type(script, "twinsite undrain node rz2-a --yes");
    await_home(script, seconds(300));
    type_until_done(script, "node remove rz1-b rz2-b --confirm rz1-b,rz2-b");
    script.run("rz2-a", "crm_mon -1 | grep '2 nodes configured'");
    await_home(script, seconds(60));
    script.must_not_restart();
    return script.done();
}

TEST_F(Deploy, nodes_are_replaced_and_leave_while_guests_count) {
    have_a_cluster();
    play({"every-year", "a storage host is replaced, and two hosts leave", every_year});
}

/// The lab's topology states none of them, like one of an earlier release.
EventResult recommendations_followed(Stage& stage) {
    Script script(stage);
    type(script, R"sh(cd /etc/twinsite && twinsite --output json check >/tmp/found
        jq --slurpfile found /tmp/found '
            reduce ($found[0].findings[] | select(.code == "setting-recommended")) as $each (.;
                ($each.where | split("/")[1:]) as $path |
                ($each.remedy | capture(" to (?<value>[a-z0-9]+)").value | fromjson) as $value |
                if $path[0] == "luns" then .luns[].mirror[$path[-1]] = $value
                else setpath($path; $value) end)' topology.json >/tmp/new &&
        cp /tmp/new topology.json && twinsite sync --yes && twinsite apply --yes --wait 120)sh");
    script.run("rz2-a", "twinsite --output json check | "
                        "jq -en 'input.findings | all(.code != \"setting-recommended\")' && "
                        "crm_resource -r vm_rot -g migration_auto_converge | grep -x true && "
                        "crm_resource -r mirror_red -g verify_days");
    await_home(script, seconds(60));
    script.must_not_restart();
    return script.done();
}

TEST_F(Deploy, recommended_settings_are_applied_while_guests_count) {
    have_a_cluster();
    play({"recommended", "the settings of a new cluster are applied", recommendations_followed});
}

} // namespace
} // namespace twinsite::lab
