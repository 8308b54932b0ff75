// Four machines with packages and empty disks become a cluster by `twinsite deploy` alone.
#include "lab/scenario/sites.hpp"
#include "tests/cluster/lab_session.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

/// An installer's work: the disks were empty.
void install_guests(Script& script) {
    const SitePlan& plan = script.stage().plan();
    for (const auto& [name, guest] : plan.guests) {
        script.run(plan.home_replica(guest.lun),
                   fmt::format("offset=$(sed -n \"s/.*<slice.*offset='\\([0-9]*\\)'.*/\\1/p\" "
                               "/etc/twinsite/vm/{}.xml) && dd if=/lab/state/guest/counter.bin "
                               "of=$(drbdadm sh-dev {}) oflag=seek_bytes seek=$offset "
                               "conv=notrunc,fsync status=none",
                               name, guest.lun));
    }
    for (const std::string& node : plan.node_names) {
        script.run(node, "for guest in $(virsh list --name); do virsh reset $guest; done");
    }
}

/// Both storage hosts, in a topology of their own; the others stand behind them in the whole one.
void begin_with_storage_hosts(Script& script, const std::string& first) {
    std::string storage;
    for (const std::string& node : script.stage().plan().luns.at("red").replicas) {
        storage += fmt::format("{}\"{}\"", storage.empty() ? "" : ", ", node);
    }
    script.run(first,
               fmt::format("cd /etc/twinsite && jq '.nodes as $all | .nodes = (reduce ({0}) as $n "
                           "({{}}; .[$n] = $all[$n])) + $all' topology.json >whole.json && jq "
                           "'.nodes |= with_entries(select(.key | IN({0})))' whole.json "
                           ">topology.json",
                           storage));
}

/// Killed at whatever moment, the same command goes on.
EventResult deployed(Stage& stage) {
    Script script(stage);
    const std::string first = stage.plan().node_names.front();
    begin_with_storage_hosts(script, first);
    const std::string plan = script.run(first, "twinsite deploy", seconds(120));
    script.must(plan.find("drbdadm create-md red") != std::string::npos,
                "the commands are shown: " + plan);
    script.run(first, "! pidof corosync");
    for (const int killed_after : {3, 6, 9, 12}) {
        const std::string end = script.run(
            first, fmt::format("timeout -s KILL {} twinsite deploy --yes >/tmp/deploy 2>&1; "
                               "tail -n 1 /tmp/deploy",
                               killed_after));
        script.tell(fmt::format("killed after {} s at \"{}\"", killed_after, end));
    }
    const TimePoint began = stage.now();
    script.run(first, "twinsite deploy --yes >/tmp/deploy 2>&1 || { cat /tmp/deploy >&2; exit 1; }",
               seconds(900));
    script.tell(fmt::format("deployed {:.0f} s after the last kill",
                            std::chrono::duration<double>(stage.now() - began).count()));
    install_guests(script);
    await_home(script, seconds(180));
    script.run(first, "cd /etc/twinsite && mv whole.json topology.json");
    script.tell(script.run(first, "twinsite deploy --yes 2>&1 | grep -v ' ok '", seconds(600)));
    script.run(first,
               fmt::format("test $(crm_node -p | wc -w) = {}", stage.plan().node_names.size()));
    // Nothing is left to be done, and every other node loses its power once.
    script.tell(
        script.run(first, "twinsite deploy --yes --test-fencing | grep -v ' ok '", seconds(1500)));
    return script.done();
}

class Deploy : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose("topology.json", {"--empty"}); }
};

TEST_F(Deploy, empty_machines_become_a_cluster) {
    play({"deploy", "empty machines become a cluster", deployed});
}

/// The cluster that the scenario before left, or a new one.
EventResult ready(Stage& stage) {
    Script script(stage);
    const std::string first = stage.plan().node_names.front();
    if (script.run(first, "pidof corosync || true").empty()) {
        script.run(first, "twinsite deploy --yes", seconds(600));
        install_guests(script);
    }
    await_home(script, seconds(180));
    return script.done();
}

void have_a_cluster() {
    play({"ready", "a cluster to work on", ready});
}

/// A pool on both storage nodes; without udev, LVM makes its device files itself.
constexpr const char* make_pool =
    "printf 'activation {\\n udev_sync=0\\n udev_rules=0\\n verify_udev_operations=1\\n}\\n' "
    ">/etc/lvm/lvmlocal.conf && modprobe loop && truncate -s 300M /var/spare && "
    "vgcreate vg0 $(losetup -f --show /var/spare)";

/// The work of every day, while the guests count.
EventResult every_day(Stage& stage) {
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
    const auto told = [&](const std::string& command) {
        script.tell(fmt::format("$ {}\n{}", command, script.run(first, command, seconds(400))));
    };
    told("twinsite check --live | grep -A 1 configuration-differs");
    told("twinsite sync --yes");
    script.run(first, "! twinsite check --live | grep configuration-differs");
    // As after a run that was killed when the files were written: the engines have other values.
    script.run(first, "corosync-cmapctl -s totem.token u32 9999 && "
                      "drbdsetup disk-options $(drbdadm sh-minor red) --c-max-rate=11M");
    told("twinsite sync --yes");
    script.run(first, "! corosync-cmapctl totem.token | grep 9999 && "
                      "! drbdsetup show red | grep -E 'c-max-rate.*(11M|11264k)' && "
                      "twinsite sync | grep 'have the same files'");
    // Killed as soon as the file has it.
    script.run(
        first,
        "twinsite lun add green --home rz1 --size-mib 32 --ip 10.77.2.103 --yes >/dev/null 2>&1 & "
        "until grep -q green /etc/twinsite/topology.json; do sleep 0.1; done; kill -9 $!");
    told("twinsite lun add green --home rz1 --size-mib 32 --ip 10.77.2.103 --yes");
    script.run(first, "sed -e 's/<name>rot/<name>gras/' -e 's/<uuid>..../<uuid>abcd/' "
                      "-e 's/:red/:green/' -e 's/10.77.2.101/10.77.2.103/' -e '/slice/d' -e "
                      "'s/rot[.]log/gras.log/' "
                      "/etc/twinsite/vm/rot.xml >/tmp/gras.xml");
    told("twinsite vm add gras --config /tmp/gras.xml --lun green --yes");
    told("twinsite lun grow green --size-mib 64 --yes");
    script.run(first, "test $(blockdev --getsize64 $(drbdadm sh-dev green)) -ge 67108864");
    told("twinsite volume add green/data --name-first system --size-mib 32 --yes");
    script.run(first, "drbdadm role green | grep -c ^Primary | grep -x 2 && "
                      "drbdadm dstate green | grep -c ^UpToDate/UpToDate | grep -x 2 && "
                      "test -d /sys/kernel/config/target/iscsi/*:green/tpgt_1/lun/lun_1");
    told("twinsite volume remove green/data --confirm green/data --delete-data --yes");
    script.run(first, "! lvs vg0/green_data && drbdadm role green | wc -l | grep -x 1");
    told("twinsite vm remove gras --confirm gras --yes");
    told("twinsite lun remove green --confirm green --delete-data --yes");
    script.run(first, "! lvs vg0/green && ! test -e /etc/drbd.d/green.res");
    await_home(script, seconds(60));
    script.must_not_restart();
    return script.done();
}

TEST_F(Deploy, luns_and_vms_come_and_go_while_guests_count) {
    have_a_cluster();
    play({"every-day", "LUNs and VMs come and go", every_day});
}

/// A host and a storage host reboot, and the guests do not notice. Then two hosts leave for good.
EventResult every_year(Stage& stage) {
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
    std::vector<std::string> without_copies;
    for (const std::string& node : plan.node_names) {
        if (std::ranges::none_of(plan.luns, [&](const auto& lun) {
                return std::ranges::count(lun.second.replicas, node) > 0;
            })) {
            without_copies.push_back(node);
        }
    }
    script.tell(
        script.run(first,
                   fmt::format("twinsite node remove {} --confirm {} --yes 2>&1",
                               fmt::join(without_copies, " "), fmt::join(without_copies, ",")),
                   seconds(900)));
    script.run(first, fmt::format("twinsite check --live; ! crm_mon -1 | grep {}",
                                  without_copies.front()));
    script.must_not_restart();
    return script.done();
}

TEST_F(Deploy, nodes_reboot_and_leave_while_guests_count) {
    have_a_cluster();
    play({"every-year", "nodes reboot, and leave", every_year});
}

} // namespace
} // namespace twinsite::lab
