// twinsited on real nodes: what needs DRBD, LIO or a second host. The rest is in tests/host/daemon.
#include "lab/scenario/sites.hpp"
#include "tests/cluster/policies.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

void await_line(Script& script, const std::string& node, std::string_view what,
                const std::string& line) {
    script.await(seconds(90), what,
                 [&] { return script.lab().on(node, line) ? "" : "not yet: " + line; });
}

EventResult things_vanish(Stage& stage) {
    Script script(stage);
    const std::string host = stage.plan().home_replica("red");
    const auto before = boots(stage);
    for (const auto& [resource, deed] :
         {std::pair("address_red", "ip address delete 10.77.2.101/24 dev storage0"),
          std::pair("target_red", "rmdir /sys/kernel/config/target/iscsi/*:red/tpgt_1/np/*")}) {
        await_home(script, seconds(120));
        await_line(script, host, "it is watched",
                   fmt::format("twinsited status | grep ^{}", resource));
        script.run(host, deed);
        // Its own monitor may have been first: one time in forty.
        await_line(script, host, "Pacemaker knows",
                   fmt::format("crm_mon -1 | grep -E '{} (asyncmon|.*monitor) '", resource));
        script.tell(script.run(
            host, fmt::format(
                      "crm_mon -1 | grep '{0} .* returned'; grep {0} /lab/own/twinsited.log; true",
                      resource)));
        await_settled(script, host);
    }
    await_home(script, seconds(120));
    script.run(host,
               "grep -q 'Pacemaker was notified' /lab/own/twinsited.log && crm_resource --cleanup");
    must_not_be_fenced(script, before);
    script.must_not_restart();
    return script.done();
}

EventResult a_disk_is_lost(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string host = stage.plan().home_replica("red");
    await_line(script, host, "it is watched", "twinsited status | grep ^mirror_red");
    const std::string took = script.run(host, R"sh(drbdadm detach red; began=$(date +%s%3N)
        until [ "$(crm_attribute --promotion=mirror_red --query --quiet)" -lt 1000 ]; do sleep 0.1; done
        echo -n $(($(date +%s%3N) - began)))sh");
    script.tell(fmt::format("Pacemaker has the lower score after {} ms", took));
    script.must(parse_integer(took, 0, 4000).has_value(), "that is sooner than most monitors come");
    const auto guests = guests_on_lun(stage.plan(), "red");
    script.await(seconds(180), "its guests count in the other site",
                 [&] { return missing_in(stage, "rz2", guests); });
    script.run(host, "drbdadm attach red");
    await_home(script, seconds(240));
    script.must_not_restart();
    return script.done();
}

constexpr const char* supply = "/tmp/sensors/sys/class/hwmon/hwmon0/in1_lcrit_alarm";

void set_supply(Script& script, const std::string& node, bool failed) {
    script.run(node, fmt::format("echo {:d} >{}", failed, supply));
}

/// Sensors that the test writes, read every second; the policy that lets them count.
void prepare_health(Script& script) {
    for (const std::string& node : script.stage().plan().node_names) {
        script.run(node, fmt::format(R"(set -e; mkdir -p $(dirname {0}); echo 0 >{0}
            echo 'OPTIONS="--sensors /tmp/sensors --health-interval 1 --health-hold 40"' >/etc/default/twinsited
            sed -i 's/"overflow": true/&, "drain_unhealthy": true/' /etc/twinsite/topology.json
            pkill -x twinsited; until grep -qs wired /var/lib/twinsite/health; do sleep 0.5; done)",
                                     supply));
    }
    script.run("rz1-a", "twinsite apply --yes");
    await_home(script, seconds(120));
}

std::string missing_away_from(Stage& stage, const std::string& node) {
    for (const std::string& guest : stage.plan().guest_names()) {
        if (stage.heard_on(guest) == node) {
            return fmt::format("{} is still on {}", guest, node);
        }
    }
    return stage.missing_counts(stage.plan().guest_names());
}

EventResult a_sensor_flaps(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    prepare_health(script);
    const auto guests = guests_on(script, "rz1-b");
    script.run("rz1-b", fmt::format("setsid timeout 80 sh -c 'while :; do echo 1 >{0}; sleep 4; "
                                    "echo 0 >{0}; sleep 6; done' </dev/null >/dev/null 2>&1 &",
                                    supply));
    script.await(seconds(60), "its guests have left",
                 [&] { return missing_away_from(stage, "rz1-b"); });
    script.must(missing_in(stage, "rz1", guests).empty(), "they stay in the site of their LUN");
    script.tell(script.run("rz1-a", "twinsite status | grep -A2 'its health is red'"));

    set_supply(script, "rz2-b", true);
    await_line(script, "rz1-a", "the other site's host is only yellow",
               "attrd_updater -Q -n '#health-twinsite' -N rz2-b | grep yellow");
    set_supply(script, "rz2-b", false);
    script.run("rz2-b", "pkill -HUP -x twinsited");

    script.run("rz1-b", "pkill -9 -x twinsited");
    script.must(
        stage.hold(seconds(45),
                   [&] { return stage.heard_on(guests.front()) == "rz1-b" ? "it came back" : ""; }),
        "nothing returns while it flaps");
    script.await(seconds(180), "they return after the calm",
                 [&] { return stage.heard_on(guests.front()) == "rz1-b" ? "" : "not yet"; });
    await_home(script, seconds(120));
    for (const std::string& guest : stage.plan().guest_names()) {
        const unsigned moves = script.so_far(guest).migrations;
        script.must(moves == (std::ranges::count(guests, guest) > 0 ? 2 : 0),
                    fmt::format("{} moved {} times", guest, moves));
    }
    script.must_not_restart();
    return script.done();
}

EventResult a_storage_host_is_red(Stage& stage) {
    Script script(stage);
    set_supply(script, "rz1-a", true);
    script.await(seconds(180), "LUN and guests have left",
                 [&] { return missing_in(stage, "rz2"); });
    await_settled(script, "rz2-a");
    script.run(
        "rz1-a",
        "drbdadm dstate red | grep UpToDate/UpToDate && drbdadm role red | grep Secondary/Primary");

    // Red is better than nothing.
    const auto lost = guests_on(script, "rz2-a");
    power_all(script, {"rz2-a"}, "off");
    script.await(seconds(30), "the guests are silent",
                 [&] { return still_heard(stage, stage.plan().guest_names()); });
    script.await(seconds(180), "the red host serves them",
                 [&] { return stage.missing_counts(stage.plan().guest_names()); });
    set_supply(script, "rz1-a", false);
    script.run("rz1-a", "pkill -HUP -x twinsited");
    power_all(script, {"rz2-a"}, "on");
    await_home(script, seconds(300));
    script.must_not_restart(lost);
    return script.done();
}

TEST_F(KeepHome, an_address_and_a_target_vanish) {
    play({"daemon-vanish", "an address and a portal are removed by hand", things_vanish});
}

TEST_F(KeepHome, a_mirror_loses_its_disk) {
    play({"daemon-disk", "a promoted mirror loses its disk", a_disk_is_lost});
}

TEST_F(KeepHome, hosts_are_drained_for_their_health) {
    play({"daemon-flapping", "a power supply of a plain host comes and goes", a_sensor_flaps});
    play({"daemon-red", "a storage host is red, and then the only one", a_storage_host_is_red});
}

} // namespace
} // namespace twinsite::lab
