// An administrator's mistakes start a second instance of a VM, and the storage admits only one.
#include "lab/scenario/sites.hpp"
#include "lab/scenario/write_order.hpp"
#include "tests/cluster/lab_session.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

constexpr const char* virsh_migrate = "virsh migrate --live rosa qemu+tcp://rz2-b/system";
constexpr const char* virsh_create = "virsh create /etc/twinsite/vm/rosa.xml";

WriteOrderWatch watch_rosa() {
    const auto disks = LabControl::state_folder() / "disks";
    return {{disks / "rz1-a-red-rosa.img", disks / "rz2-a-red-rosa.img"}, std::streamoff{1} << 20U};
}

EventResult judge_blocks(Script& script, WriteOrderWatch& blocks) {
    const auto verdict = blocks.finish();
    script.tell(fmt::format("both copies: {} instances so far, {} writes of a superseded instance",
                            verdict.instances, verdict.late_writes));
    script.must(verdict.readable && verdict.instances > script.so_far("rosa").restarts,
                "the disks do not show every instance");
    script.must(verdict.late_writes == 0, "a superseded instance wrote to the disk");
    return script.done();
}

void must_refuse(Script& script, const std::string& node, const std::string& command,
                 const std::string& reason) {
    const std::string printed = script.run(node, fmt::format("! {} 2>&1", command));
    script.must(printed.find(reason) != std::string::npos, command + " printed: " + printed);
    script.tell(fmt::format("refused ({}): {}", reason, command));
}

void await_success(Script& script, const std::string& what, const std::string& node,
                   const std::string& command) {
    script.await(seconds(120), what, [&] {
        const auto done = script.lab().on(node, command);
        return done ? "" : done.error().message;
    });
}

void await_restarts(Script& script, unsigned restarts) {
    script.await(seconds(240), "a new instance writes", [&]() -> std::string {
        return script.so_far("rosa").restarts < restarts
                   ? "rosa has not restarted"
                   : script.stage().missing_counts(script.stage().plan().guest_names());
    });
}

void set_hook_mode(Script& script, const char* mode) {
    for (const std::string& node : script.stage().plan().node_names) {
        script.run(node, fmt::format("chmod {} /etc/libvirt/hooks/qemu.d/twinsite", mode));
    }
}

EventResult start_healthy(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(180));
    return script.done();
}

EventResult with_the_hook(Stage& stage) {
    Script script(stage);
    auto blocks = watch_rosa();
    must_refuse(script, stage.heard_on("rosa"), virsh_migrate, "is managed by Pacemaker");
    must_refuse(script, "rz2-b", virsh_create, "is managed by Pacemaker");
    must_refuse(script, "rz2-b",
                "iscsi-inq -i iqn.2000-01.test:stranger "
                "iscsi://10.77.2.101/iqn.2026-11.com.example:red/1",
                "Authorization failure");
    script.run("rz1-b", "pkill -KILL -x libvirtd");
    await_success(script, "libvirtd is back", "rz1-b", "virsh domstate rosa");
    script.run("rz1-a", "twinsite drain node rz1-b --yes --wait 100", seconds(120));
    script.run("rz1-a", "twinsite undrain node rz1-b --yes --wait 100", seconds(120));
    await_home(script, seconds(60));
    script.must(script.so_far("rosa").migrations == 2, "the cluster did not migrate rosa twice");
    script.must_not_restart();
    return judge_blocks(script, blocks);
}

EventResult without_the_hook(Stage& stage) {
    Script script(stage);
    auto blocks = watch_rosa();
    set_hook_mode(script, "-x");
    must_refuse(script, "rz2-b", virsh_create, "Authorization failure");
    script.run(stage.heard_on("rosa"), virsh_migrate);
    await_restarts(script, 1);
    await_success(script, "the stray instance is terminated", "rz2-b",
                  "! pgrep -f '[g]uest=rosa,'");
    await_success(script, "status reports it", "rz1-a", "twinsite status | grep vm-instance-ended");
    set_hook_mode(script, "+x");
    await_home(script, seconds(120));
    script.must_not_restart({"rosa"});
    return judge_blocks(script, blocks);
}

void await_rejected_login(Script& script, const std::string& node) {
    script.run(node, "dmesg --clear");
    await_success(script, node + " rejects the old instance", node,
                  "dmesg | grep 'is not authorized'");
}

/// Nothing on rz1-b stops its guest, which is resumed whenever an I/O error pauses it.
EventResult falsely_confirmed_dead(Stage& stage) {
    Script script(stage);
    auto blocks = watch_rosa();
    script.must(stage.heard_on("rosa") == "rz1-b", "rosa does not run on rz1-b");
    script.must(script.lab().power("pdu-rz1", "hang"), "the PDU stops responding");
    script.run("rz1-b", "pkill -STOP 'pacemaker|twinsited' && pkill -KILL -x corosync && "
                        "setsid --fork sh -c 'while sleep 5; do virsh resume rosa; done' "
                        "</dev/null >/dev/null 2>&1");
    await_success(script, "rz1-b is unclean", "rz1-a", "crm_mon -1 | grep 'rz1-b: UNCLEAN'");
    script.must(stage.missing_counts({"rosa"}).empty(), "the old instance has stopped writing");
    script.run("rz1-a", "stonith_admin --confirm rz1-b");
    await_restarts(script, 1);
    await_rejected_login(script, "rz1-a");

    // The pending fence action must not reach the PDU.
    for (const char* node : {"rz1-a", "rz2-a", "rz2-b"}) {
        await_success(script, fmt::format("{} has stopped fencing", node), node,
                      "! pgrep -x fence_netpdu");
    }
    script.must(script.lab().power("pdu-rz1", "resume"), "the PDU responds");
    script.must(script.lab().power("rz1-a", "off"), "the storage node loses power");
    // Two of four nodes have no quorum, so the LUN has to wait for the operator.
    await_success(script, "status names the remedy", "rz2-a", "twinsite status | grep go-live");
    script.run("rz2-a", "drbdadm role red | grep ^Secondary");
    script.tell(script.run("rz2-a", "twinsite go-live rz2 --force --yes 2>&1", seconds(180)));
    await_restarts(script, 2);
    await_rejected_login(script, "rz2-a");

    script.must(script.lab().power("rz2-a", "off"), "the other storage node loses power");
    script.must(script.lab().power("rz1-a,rz2-a", "on"), "both storage nodes restart");
    await_success(script, "the LUN is in its home site", "rz1-a",
                  "crm_resource --resource address_red --locate | grep rz1-a");
    await_rejected_login(script, "rz1-a");
    script.run("rz1-b", "pgrep -f '[g]uest=rosa,'");
    script.must(script.lab().power("rz1-b", "reset"), "rz1-b restarts");
    await_home(script, seconds(300));
    return judge_blocks(script, blocks);
}

TEST(OneWriter, a_superseded_instance_never_writes) {
    LabSession::choose("grants.json", {"--instance-sectors"});
    for (const Event& event :
         {Event{"start", "the cluster is healthy", start_healthy},
          Event{"hook", "virsh migrate, virsh create and an unknown initiator", with_the_hook},
          Event{"false_confirm", "a running host is confirmed dead", falsely_confirmed_dead},
          Event{"no_hook", "virsh create and virsh migrate without the hook", without_the_hook}}) {
        if (!HasFailure()) {
            play(event);
        }
    }
    LabSession::end();
}

TEST(OneWriter, the_blocks_reveal_a_second_writer_when_grants_are_off) {
    LabSession::choose("grants.json", {"--instance-sectors", "--no-grants"});
    play({"start", "the cluster is healthy", start_healthy});
    ASSERT_FALSE(HasFailure());
    std::string why;
    Script script(*LabSession::stage(why));
    auto blocks = watch_rosa();
    script.run(script.stage().heard_on("rosa"), virsh_migrate);
    await_restarts(script, 1);
    await_success(script, "status reports it", "rz1-a", "twinsite status | grep vm-stray-instance");
    const EventResult result = judge_blocks(script, blocks);
    fmt::print("     {}\n", result.measured.back());
    EXPECT_EQ(result.failures, std::vector<std::string>{"a superseded instance wrote to the disk"});
    LabSession::end();
}

} // namespace
} // namespace twinsite::lab
