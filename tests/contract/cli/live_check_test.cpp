// `twinsite check --live` where a node's own tools have to be asked too: DRBD's options in force.
#include "tests/support/rooted_test.hpp"
#include "tests/support/topologies.hpp"
#include "tests/support/twinsite_run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// A node called rz1-a whose kernel has DRBD 8.4 and whose drbdsetup says the answers as recorded
/// from 8.4.11; "show" prints what the test wrote.
class LiveMirror : public RootedTest {
protected:
    void SetUp() override {
        RootedTest::SetUp();
        static_cast<void>(scratch.write("topology.json", example_text()));
    }
    process::Output check(const std::string& drbdsetup, const std::string& host = "rz1-a") {
        static_cast<void>(scratch.write("drbdsetup", "#!/bin/bash\n" + drbdsetup));
        return script_in_root(
            "cd /files; hostname " + host +
                "; cib-of-four-nodes > cib.xml; export CIB_file=/files/cib.xml\n"
                "twinsite --topology topology.json apply --yes > /dev/null\n"
                "install -m 755 drbdsetup /usr/sbin/drbdsetup\n"
                "mkdir /tmp/proc; echo 'version: 8.4.11 (api:1/proto:86-101)' > /tmp/proc/drbd\n"
                "mount --bind /tmp/proc /proc\n"
                "twinsite --topology topology.json check --live",
            scratch.path());
    }
    static std::string answers(const std::string& fencing) {
        return "if [ \"$1\" = events2 ]; then\n"
               "echo \"exists resource name:${!#} role:Primary suspended:no\"\n"
               "echo \"exists connection name:${!#} peer-node-id:0 conn-name:peer "
               "connection:Connected role:Secondary congested:no\"\n"
               "echo \"exists device name:${!#} volume:0 minor:0 disk:UpToDate size:65496\"\n"
               "echo \"exists peer-device name:${!#} peer-node-id:0 conn-name:peer volume:0 "
               "replication:Established peer-disk:UpToDate resync-suspended:no out-of-sync:0\"\n"
               "echo 'exists -'\n"
               "elif [ \"$1\" = show ]; then\n"
               "printf 'resource %s {\\n    disk {\\n        fencing \\t" +
               fencing + ";\\n    }\\n}\\n' \"$2\"\nfi\n";
    }
};

TEST_F(LiveMirror, drbd_holds_writes_until_the_peers_fate_is_known) {
    const auto run = check(answers("resource-and-stonith"));
    EXPECT_THAT(run.out, Not(HasSubstr("drbd-policy-mismatch"))) << run.err;
    EXPECT_THAT(run.out, HasSubstr("fencing-untested")) << run.err; // it did look
}

TEST_F(LiveMirror, drbd_is_another_than_the_topology_says) {
    std::string text = example_text();
    const std::string port = "\"port\": 7789,";
    text.replace(text.find(port), port.size(), port + " \"drbd\": \"9\",");
    static_cast<void>(scratch.write("topology.json", text));
    const auto run = check(answers("resource-and-stonith"));
    EXPECT_THAT(run.out,
                HasSubstr("rz1-a runs DRBD 8.4, and the topology's file for red is written "
                          "for 9"));
    EXPECT_THAT(run.out, HasSubstr("drbd-version-mismatch"));
}

TEST_F(LiveMirror, drbd_would_go_on_writing_alone) {
    const auto run = check(answers("resource-only"));
    EXPECT_EQ(run.exit_code, 1);
    EXPECT_THAT(run.out, HasSubstr("DRBD runs red with fencing resource-only"));
    EXPECT_THAT(run.out, HasSubstr("drbd-policy-mismatch"));
}

TEST_F(LiveMirror, drbd_does_not_answer) {
    const auto run = check("echo 'Connection to the kernel failed' >&2; exit 20\n");
    EXPECT_THAT(run.out, HasSubstr("cannot read the running DRBD options of red"));
}

TEST_F(LiveMirror, a_node_without_copies_has_nothing_to_ask) {
    const auto run = check("exit 20\n", "rz1-b");
    EXPECT_THAT(run.out, Not(HasSubstr("drbd-policy-mismatch")));
}

TEST_F(LiveMirror, a_host_that_calls_itself_otherwise_than_its_node_is_told_so) {
    const auto run = check(answers("resource-only"), "rz1-a.example.com");
    for (const char* what : {"domain XMLs", "options of DRBD and sbd"}) {
        EXPECT_THAT(run.out, HasSubstr(std::string(what) + " not compared: this host is called "
                                                           "\"rz1-a.example.com\""));
    }
}

TEST_F(LiveMirror, vm_config_missing) {
    const auto run = check(answers("resource-and-stonith"));
    EXPECT_THAT(run.out, HasSubstr("[vm-config-missing]"));
    EXPECT_THAT(run.out, HasSubstr("the domain XML of rot cannot be read"));
    for (const char* vm : {"rot", "rosa", "blau", "cyan"}) {
        static_cast<void>(scratch.write(std::string(vm) + ".xml", "<domain/>"));
    }
    const auto there = run_twinsite({"--topology", (scratch.path() / "topology.json").string(),
                                     "check", "--vm-config-dir", scratch.path().string()});
    EXPECT_THAT(there.out, Not(HasSubstr("vm-config-missing")));
}

TEST_F(LiveMirror, fencing_secret_missing) {
    const std::string says = "rz1-a cannot fence the hosts whose PDU or BMC uses this password";
    const auto check = [&](const std::string& prepare) {
        return script_in_root("cd /files; hostname rz1-a; mkdir -p /etc/twinsite\n"
                              "for pdu in pdu-rz1 pdu-rz2; do\n"
                              "echo word > /etc/twinsite/$pdu.secret\n"
                              "chmod 600 /etc/twinsite/$pdu.secret; done\n" +
                                  prepare + "\ntwinsite --topology topology.json check",
                              scratch.path())
            .out;
    };
    EXPECT_THAT(check(""), Not(HasSubstr("[fencing-secret-missing]")));
    EXPECT_THAT(check("rm /etc/twinsite/pdu-rz2.secret"), HasSubstr(says));
    EXPECT_THAT(check("chmod 644 /etc/twinsite/pdu-rz2.secret"), HasSubstr("run chmod 600"));
}

/// `check` on a node whose /etc/corosync holds what PREPARE writes there.
class OwnCorosync : public LiveMirror {
protected:
    process::Output check_after(const std::string& prepare) {
        return script_in_root("cd /files; hostname rz1-a; mkdir -p /etc/corosync\n"
                              "conf=/etc/corosync/corosync.conf; key=/etc/corosync/authkey\n"
                              "twinsite --topology topology.json render --format corosync > $conf\n"
                              "head -c 256 /dev/zero > $key; chmod 400 $key\n" +
                                  prepare + "\ntwinsite --topology topology.json check",
                              scratch.path());
    }
};

TEST_F(OwnCorosync, is_held_against_what_the_topology_renders) {
    const auto rendered = check_after("");
    EXPECT_THAT(rendered.out, HasSubstr("[vm-config-missing]")) << rendered.err; // it did look
    EXPECT_THAT(rendered.out, Not(HasSubstr("corosync"))) << rendered.err;
    const struct {
        const char* prepare;
        const char* says;
    } cases[]{{"sed -i 's/wait_for_all: 0/two_node: 1/' $conf", "Corosync has two_node"},
              {"sed -i 's/wait_for_all: 0/last_man_standing: 1/' $conf", "has last_man_standing"},
              {"sed -i 's/wait_for_all: 0/auto_tie_breaker: 1/' $conf", "has auto_tie_breaker"},
              {"sed -i '/crypto/d' $conf", "[corosync-not-encrypted]"},
              {"rm -f $key", "[corosync-key-missing]"},
              {"chmod 444 $key", "readable by users other than root"}};
    for (const auto& each : cases) {
        EXPECT_THAT(check_after(each.prepare).out, HasSubstr(each.says)) << each.prepare;
    }
}

} // namespace
} // namespace twinsite::testing
