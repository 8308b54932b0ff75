// Compute hosts as Pacemaker Remote nodes: four members and one remote node in each site.
#include "lab/scenario/sites.hpp"
#include "tests/cluster/empty_lab.hpp"
#include "tests/cluster/lab_session.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

// lab/config/remote.json
const std::string remote = "rz1-c";
const std::string guest = "rot";

void await_guest_on(Script& script, const std::string& node, Milliseconds timeout) {
    Stage& stage = script.stage();
    script.await(timeout, fmt::format("{} counts on {}", guest, node), [&] {
        return stage.heard_on(guest) == node ? stage.missing_counts({guest})
                                             : "it was heard on " + stage.heard_on(guest);
    });
}

void await_whole(Script& script) {
    await_guest_on(script, remote, seconds(300));
    await_home(script, seconds(300));
}

EventResult deployed(Stage& stage) {
    Script script(stage);
    type(script, "twinsite deploy --yes");
    install_guests(script);
    await_whole(script);
    type(script, "twinsite plan && twinsite sync && twinsite deploy >/tmp/said && "
                 "! grep systemctl /tmp/said && twinsite check --live");
    type(script, "twinsite import --corosync /etc/corosync/corosync.conf --drbd /etc/drbd.d | "
                 "jq -e '.nodes[\"rz1-c\"] | select(.remote and .site == \"rz1\" and .power)' -c");
    type(script, "twinsite whatif --live --fail node:rz1-c | tee /tmp/said && "
                 "grep -q 'vm_rot.*rz1-c -> rz1-b' /tmp/said");
    script.run(remote, "twinsite status && ! pidof corosync && ! ls /etc/twinsite/*.secret");
    return script.done();
}

EventResult guest_is_killed(Stage& stage) {
    Script script(stage);
    await_whole(script);
    script.await(seconds(60), "it is watched", [&] {
        return stage.lab().on(remote, "twinsited status | grep ^vm_rot") ? "" : "not yet";
    });
    const auto before = boots(stage);
    script.run(remote, "pkill -9 -f 'guest=[r]ot'");
    script.await(seconds(60), "it has started again",
                 [&] { return script.so_far(guest).restarts > 0 ? "" : "not yet"; });
    script.tell(script.run(remote, "crm_mon -1 | grep 'vm_rot .*monitor' && crm_resource -C"));
    await_whole(script);
    must_not_be_fenced(script, before);
    script.must_not_restart({guest});
    return script.done();
}

EventResult maintained(Stage& stage) {
    Script script(stage);
    await_whole(script);
    script.run("rz1-a",
               "crm_resource -r vm_rot --meta -p is-managed -v false && "
               "{ twinsite drain node rz1-c --yes >/tmp/said 2>&1; test $? != 0; } && "
               "grep 'rz1-c still runs vm_rot' /tmp/said && twinsite undrain node rz1-c --yes "
               "&& crm_resource -r vm_rot --meta -d is-managed",
               seconds(120));
    type(script, "twinsite maintain --nodes rz1-c --reboot --yes");
    await_whole(script);
    script.run("rz1-a", "stonith_admin --history rz1-c >/tmp/out && ! grep -i succe /tmp/out");
    script.must(script.so_far(guest).migrations == 2, "it migrates there and back");
    script.must_not_restart();
    return script.done();
}

/// It lives on with its guest until its outlet is off.
EventResult cut_off(Stage& stage) {
    Script script(stage);
    await_whole(script);
    const auto before = boots(stage);
    script.must(stage.lab().cut({remote, "cluster"}), "cut");
    await_fenced(script, remote, "rz1-a");
    await_guest_on(script, "rz1-b", seconds(120));
    script.must(stage.lab().join({remote, "cluster"}), "join");
    await_whole(script);
    must_not_be_fenced(script, before, {remote});
    script.must_not_restart({guest});
    return script.done();
}

EventResult loses_power(Stage& stage) {
    Script script(stage);
    await_whole(script);
    power_all(script, {remote}, "off");
    await_guest_on(script, "rz1-b", seconds(120));
    await_fenced(script, remote, "rz1-a");
    type(script, "twinsite status; true");
    power_all(script, {remote}, "on");
    await_whole(script);
    script.must_not_restart({guest});
    return script.done();
}

EventResult its_member_dies(Stage& stage) {
    Script script(stage);
    await_whole(script);
    const auto before = boots(stage);
    script.run("rz1-a",
               "crm_resource --resource rz1-c --ban --node rz1-a && crm_resource --wait "
               "&& crm_resource --resource rz1-c --clear && crm_resource --wait && "
               "crm_resource --resource rz1-c --locate | grep rz1-b",
               seconds(120));
    const auto lost = guests_on(script, "rz1-b");
    power_all(script, {"rz1-b"}, "off");
    script.await(seconds(120), "another member of its site manages it", [&] {
        const auto view = stage.lab().cluster("rz1-a");
        return view && view->where(remote) == "rz1-a" ? "" : "not yet";
    });
    script.await(seconds(120), "all guests count",
                 [&] { return stage.missing_counts(stage.plan().guest_names()); });
    power_all(script, {"rz1-b"}, "on");
    await_whole(script);
    must_not_be_fenced(script, before, {"rz1-b"});
    script.must_not_restart(lost);
    return script.done();
}

EventResult both_sites_go_on(Stage& stage) {
    Script script(stage);
    await_whole(script);
    const auto before = boots(stage);
    script.must(stage.lab().cut(), "cut");
    await_writes_in_cut(script);
    script.must(
        stage.hold(seconds(30), [&] { return stage.missing_counts(stage.plan().guest_names()); }),
        "all guests count");
    script.must(stage.lab().join(), "join");
    await_whole(script);
    must_not_be_fenced(script, before);
    script.must_not_restart();
    return script.done();
}

EventResult a_site_is_confirmed_dead(Stage& stage) {
    Script script(stage);
    await_whole(script);
    const auto lost = guests_of(stage.plan(), "rz2");
    script.must(stage.lab().cut(), "cut"); // its PDU is gone with it
    power_all(script, {"rz2"}, "off");
    script.await(seconds(60), "status says whom the cluster waits for", [&] {
        return stage.lab().on("rz1-a", "twinsite status | grep 'without rz2-a,rz2-b,rz2-c'")
                   ? ""
                   : "not yet";
    });
    type(script, "twinsite go-live rz1 --yes");
    script.await(seconds(180), "all guests count in rz1", [&] { return missing_in(stage, "rz1"); });
    script.must(stage.lab().join(), "join");
    power_all(script, {"rz2"}, "on");
    await_whole(script);
    script.must_not_restart(lost);
    return script.done();
}

EventResult removed_and_added(Stage& stage) {
    Script script(stage);
    await_whole(script);
    const auto before = boots(stage);
    type(script, "sed -i 's/\"host\": \"rz2-c\",//' /etc/twinsite/topology.json && "
                 "twinsite sync --yes && twinsite apply --yes --wait 120");
    type(script, "twinsite node remove rz2-c --confirm rz2-c --yes && "
                 "{ cibadmin -Q -o configuration && crm_mon -1; } >/tmp/out && "
                 "! grep rz2-c /tmp/out");
    script.run("rz2-c", "! pidof pacemaker-remoted");
    type(script, "twinsite node add rz2-c like=rz2-b remote=true addr=10.77.1.23 addr=10.77.2.23 "
                 "outlet=pdu-rz2:4 --yes");
    await_whole(script);
    must_not_be_fenced(script, before);
    script.must_not_restart();
    return script.done();
}

/// Its members end themselves, and it does not.
EventResult one_site_takes_over(Stage& stage) {
    Script script(stage);
    await_whole(script);
    script.must(stage.lab().cut(), "cut");
    script.await(seconds(300), "the member's guest is taken over",
                 [&] { return missing_in(stage, "rz1", {"cyan"}); });
    const auto blau_waits = [&] {
        if (stage.heard_on("blau") != "rz2-c") {
            return "it ran";
        }
        return stage.lab().on("rz1-a", "twinsite status | grep 'until rz2-c is fenced'")
                   ? ""
                   : "status does not say so";
    };
    // Longer than Pacemaker pauses between two tries to connect.
    script.must(stage.hold(seconds(120), blau_waits), "the remote node's guest waits");
    type(script, "twinsite status | grep -A1 'until rz2-c is fenced'");
    power_all(script, {"rz2-c"}, "off");
    type(script, "twinsite go-live --without rz2-c --yes");
    script.await(seconds(180), "all guests count in rz1", [&] { return missing_in(stage, "rz1"); });
    script.must(stage.lab().join(), "join");
    power_all(script, {"rz2-c"}, "on");
    await_whole(script);
    script.must_not_restart(guests_of(stage.plan(), "rz2"));
    return script.done();
}

class RemoteFromEmpty : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose("remote.json", {"--empty", "--blank"}); }
    static void TearDownTestSuite() { LabSession::end(); }
};

TEST_F(RemoteFromEmpty, is_deployed_maintained_removed_and_added) {
    for (const Event& event :
         {Event{"remote-deploy", "empty machines become a cluster", deployed},
          {"remote-maintain", "a remote node is rebooted", maintained},
          {"remote-remove", "one leaves, and joins again", removed_and_added}}) {
        if (!HasFailure()) {
            play(event);
        }
    }
}

class RemoteKeepHome : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose("remote.json"); }
    static void TearDownTestSuite() { LabSession::end(); }
};

TEST_F(RemoteKeepHome, a_killed_guest_costs_its_host_nothing) {
    play({"remote-guest", "a guest on a remote node is killed", guest_is_killed});
}

TEST_F(RemoteKeepHome, is_fenced_before_its_guest_restarts) {
    play({"remote-cut-off", "a remote node loses the cluster's network", cut_off});
    play({"remote-power", "a remote node loses power", loses_power});
}

TEST_F(RemoteKeepHome, outlives_its_member) {
    play({"remote-member", "the member that manages a remote node dies", its_member_dies});
}

TEST_F(RemoteKeepHome, goes_on_in_a_cut) {
    play({"remote-cut", "the sites lose each other", both_sites_go_on});
}

TEST_F(RemoteKeepHome, is_confirmed_dead_with_its_site) {
    play({"remote-go-live", "a site dies with its remote node", a_site_is_confirmed_dead});
}

class RemoteMajority : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose("remote.json", {"--majority"}); }
    static void TearDownTestSuite() { LabSession::end(); }
};

TEST_F(RemoteMajority, is_not_taken_for_dead_with_its_site) {
    play({"remote-majority-cut", "the sites lose each other", one_site_takes_over});
}

TEST_F(RemoteMajority, outlives_its_member) {
    play({"remote-majority-member", "the member that manages a remote node dies", its_member_dies});
}

} // namespace
} // namespace twinsite::lab
