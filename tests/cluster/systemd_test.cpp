// Machines as `apt install` leaves them: with systemd, and all that Debian's packages start. Under
// the policy that has the most services.
#include "tests/cluster/empty_lab.hpp"
#include "tests/cluster/lab_session.hpp"

#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

const std::string admin = "rz1-a";

/// Until LINE succeeds on NODE, and prints something else than BEFORE.
void await_change(Script& script, const std::string& node, const std::string& line,
                  const std::string& before, const std::string& what) {
    script.await(seconds(300), what, [&] {
        return script.lab().on(node, line).value_or(before) == before ? "not yet" : "";
    });
}

EventResult deployed(Stage& stage) {
    Script script(stage);
    for (const std::string& node : stage.plan().node_names) {
        await_change(script, node, "grep -o node1 /var/lib/pacemaker/cib/cib.xml", "",
                     node + " runs the sample cluster");
    }
    type(script, "twinsite deploy --yes >/tmp/said; code=$?; cat /tmp/said; exit $code");
    script.run(admin, "! grep 'instead of migrated' /tmp/said");
    script.run(admin, "cibadmin -Q >/tmp/cib && ! grep node1 /tmp/cib");
    script.run(admin, "systemctl is-active twinsite-watchdog && ! pidof sbd");
    install_guests(script);
    await_home(script, seconds(180));
    return script.done();
}

/// It has a promoted copy, a target and a guest.
EventResult reboot_without_drain(Stage& stage) {
    Script script(stage);
    await_settled(script, admin);
    const std::string boot_id = "cat /proc/sys/kernel/random/boot_id";
    const std::string before = script.run("rz2-a", boot_id);
    script.run("rz2-a",
               "systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot");
    await_change(script, "rz2-a", boot_id, before, "it has booted");
    await_home(script, seconds(300));
    script.run(admin, "stonith_admin --history '*' >/tmp/said && ! grep rz2-a /tmp/said");
    script.must_not_restart();
    return script.done();
}

EventResult arbiter_hangs(Stage& stage) {
    Script script(stage);
    const auto booted = boots(stage);
    const std::string process =
        "systemctl -q is-active twinsite-arbiter && systemctl show -P MainPID twinsite-arbiter";
    const std::string before = script.run("rz1-b", process);
    script.run("rz1-b", "systemctl kill --signal STOP twinsite-arbiter");
    await_change(script, "rz1-b", process, before, "another one runs");
    await_home(script, seconds(60));
    must_not_be_fenced(script, booted);
    script.must_not_restart();
    return script.done();
}

TEST(Systemd, new_machines_become_a_cluster_and_one_reboots) {
    LabSession::choose("topology.json", {"--systemd", "--blank", "--arbitrated"});
    play({"deploy", "in place of Debian's sample clusters", deployed});
    if (!HasFailure()) {
        play({"reboot", "a storage host reboots, and nobody has drained it", reboot_without_drain});
        play({"arbiter-hangs", "systemd's watchdog replaces it", arbiter_hangs});
    }
}

} // namespace
} // namespace twinsite::lab
