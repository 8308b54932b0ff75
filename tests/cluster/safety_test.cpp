// Failures that once cost acknowledged writes, or after which service did not come back without a
// hand. That nothing acknowledged is lost and nothing runs twice, every scenario judges by itself
// (see perform()).
#include "lab/scenario/sites.hpp"
#include "tests/cluster/policies.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

std::string missing_service(Stage& stage) {
    return stage.missing_counts(stage.plan().guest_names());
}

/// The LUN whose home is in SITE.
std::string lun_of(const SitePlan& plan, const std::string& site) {
    for (const auto& [name, lun] : plan.luns) {
        if (lun.home == site) {
            return name;
        }
    }
    return {};
}

/// A host with guests beside their LUN's promoted copy loses every network and stays up. Until it
/// is fenced nobody can tell it so: it must not go on writing by itself.
EventResult host_loses_all_networks(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string host = node_of_first_site(stage.plan(), true);
    const auto concerned = guests_on(script, host);
    script.must(script.lab().cut({host}), "cut");
    await_fenced(script, host, stage.observer(host));
    script.await(seconds(180), "all guests count", [&] { return missing_service(stage); });
    script.must(script.lab().join({host}), "join");
    await_home(script, seconds(300));
    script.must_not_restart(concerned);
    return script.done();
}

/// What a join can leave (docs/dev/decisions/0090): here one copy of the CIB is changed by hand.
EventResult one_cib_is_ahead(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string lun = lun_of(stage.plan(), winning_site(stage.plan()));
    await_settled(script, stage.observer({}));
    const auto dc = split(script.run(stage.observer({}), "crmadmin --dc_lookup --quiet"));
    const std::string node = stage.observer(dc.empty() ? "" : dc.front());
    const auto before = boots(stage);
    script.run(node, fmt::format("cibadmin -N {0} -M -X '<cib epoch=\"500\"/>' && cibadmin -N {0} "
                                 "--delete-all --force -A \"//lrm_resource[@id='address_{1}']\"",
                                 node, lun));
    script.must(
        stage.hold(seconds(20),
                   [&] { return stage.missing_at_home(node).empty() ? "it is right" : ""; }),
        "Pacemaker leaves that node with a wrong picture");
    script.await(seconds(180), "the node sees what is",
                 [&] { return stage.missing_at_home(node); });
    script.must_not_restart();
    must_not_be_fenced(script, before);
    return script.done();
}

/// What a merge of partitions can leave (docs/dev/decisions/0088). That takes a cut in the middle
/// of an election, so here the old history is put back by hand.
EventResult old_history_returns(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string host = node_of_first_site(stage.plan(), true);
    const std::string other = stage.observer(host);
    const std::string state = fmt::format("//node_state[@uname='{}']", host);
    await_settled(script, other);
    script.run(other, "crm_attribute -n enable-startup-probes -v true && crm_attribute -n "
                      "maintenance-mode -v false");
    script.run(other, fmt::format("(echo '<cib><configuration>'; cibadmin -Q -o crm_config; "
                                  "echo '</configuration><status>'; cibadmin -Q -A \"{}\"; "
                                  "echo '</status></cib>') >/tmp/before",
                                  state));
    script.run(other, "crm_attribute -n enable-startup-probes -v false && crm_attribute -n "
                      "maintenance-mode -v true");
    script.run(other, "stonith_admin --reboot " + host);
    await_fenced(script, host, other);
    script.await(seconds(120), "it has joined again", [&] {
        return script.lab().on(
                   other, fmt::format("cibadmin -Q -A \"{}[@join='member']/lrm[not(*/*)]\"", state))
                   ? ""
                   : "no";
    });
    await_settled(script, other);
    script.run(other, "cibadmin --modify --xml-file /tmp/before");
    await_home(script, seconds(300));
    script.tell(script.run(other, "cat /lab/state/node/*/var/log/pacemaker/pacemaker.log | "
                                  "grep 'status of all resources to be redetected'"));
    return script.done();
}

/// Behind the topology's back one site has more votes. In a cut it is quorate, and has the other
/// one switched off over a network of its own: that one must not have written in the meantime.
EventResult cut_between_unequal_sites(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string smaller = winning_site(stage.plan());
    const std::string larger = other_site(stage.plan(), smaller);
    const std::string voter = nodes_of(stage.plan(), larger).back();
    const auto concerned = guests_of(stage.plan(), smaller);
    script.run(voter, "corosync-quorumtool -v 2");
    script.must(stage.hold(seconds(5), [&] { return missing_service(stage); }), "all count on");
    script.must(script.lab().cut({}), "cut");
    script.await(seconds(30), "the smaller site stands still",
                 [&] { return still_heard(stage, concerned); });
    script.must(stage.hold(seconds(20), [&] { return still_heard(stage, concerned); }),
                "and stays so");
    for (const std::string& node : nodes_of(stage.plan(), smaller)) {
        script.must(script.lab().power(node, "off"), "it is switched off");
        script.run(voter, "stonith_admin --confirm " + node);
    }
    script.await(seconds(240), "all guests count in " + larger,
                 [&] { return missing_in(stage, larger); });
    script.must_not_restart(concerned);
    return script.done();
}

/// A host of each site dies, one comes back: three of four votes, and what is missing was fenced.
EventResult one_of_two_hosts_returns(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    std::vector<std::string> hosts;
    for (const std::string& node : stage.plan().node_names) {
        if (!stage.plan().nodes.at(node).storage) {
            hosts.push_back(node);
        }
    }
    power_all(script, hosts, "off");
    script.await(seconds(30), "their guests are silent", [&]() -> std::string {
        return missing_service(stage).empty() ? "all guests count" : "";
    });
    script.must(script.lab().power(hosts.front(), "on"), "one comes back");
    script.await(seconds(180), "all guests count again", [&] { return missing_service(stage); });
    script.tell(script.run(hosts.front(), "twinsite status || true"));
    script.must(script.lab().power(hosts.back(), "on"), "the other one, too");
    await_home(script, seconds(300));
    return script.done();
}

/// The mirror alone, or the whole link, is lost first; then the first site dies. The operator says
/// so, and accepts what its copy had written alone.
EventResult site_dies_after_the_link(Stage& stage, const std::vector<std::string>& link) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string lost = winning_site(stage.plan());
    const std::string living = other_site(stage.plan(), lost);
    script.must(script.lab().cut(link), "cut");
    await_writes_in_cut(script);
    power_all(script, nodes_of(stage.plan(), lost), "off");
    const auto concerned = guests_on_lun(stage.plan(), lun_of(stage.plan(), lost));
    script.await(seconds(30), "its guests are silent",
                 [&] { return still_heard(stage, concerned); });
    const std::string operators = nodes_of(stage.plan(), living).front();
    script.tell(script.run(
        operators,
        fmt::format("twinsite go-live {0} 2>&1; twinsite go-live {0} --yes 2>&1", living),
        seconds(120)));
    script.accept_loss_of(concerned);
    script.await(seconds(180), "all guests count in " + living,
                 [&] { return missing_in(stage, living); });
    script.must(script.lab().join(link), "join");
    power_all(script, nodes_of(stage.plan(), lost), "on");
    resolve_for(script, lun_of(stage.plan(), lost), living);
    await_home(script, seconds(360));
    return script.done();
}

EventResult site_dies_after_the_mirrors_link(Stage& stage) {
    return site_dies_after_the_link(stage, {"sites", "storage"});
}

EventResult site_dies_after_all_links(Stage& stage) {
    return site_dies_after_the_link(stage, {});
}

/// Bans come and go while the link flaps; then the copy that wrote alone is lost.
EventResult home_copy_dies_after_a_flapping_link(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string host = node_of_first_site(stage.plan(), true);
    script.must(script.lab().cut({"sites", "storage"}), "cut");
    await_solitude(script);
    for (int times = 0; times < 4; ++times) {
        script.must(script.lab().join({"sites", "storage"}), "join");
        static_cast<void>(stage.wait(seconds(10), [&]() -> std::string {
            return missing_solitude(stage).empty() ? "not connected" : "";
        }));
        script.must(script.lab().cut({"sites", "storage"}), "cut again");
    }
    script.must(script.lab().power(host, "off"), "pull the plug of the copy that writes alone");
    await_fenced(script, host, stage.observer(host));
    script.must(script.lab().join({"sites", "storage"}), "join");
    script.must(script.lab().power(host, "on"), "put the plug back");
    await_home(script, seconds(300));
    return script.done();
}

/// What is written during a drain is on the other copy alone. `drain` says so beforehand; when that
/// copy's host dies nothing stale is promoted, and its return is enough.
EventResult other_host_dies_during_a_drain(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string host = node_of_first_site(stage.plan(), true);
    const std::string lun = lun_of(stage.plan(), winning_site(stage.plan()));
    std::string drained;
    for (const std::string& node : stage.plan().luns.at(lun).replicas) {
        drained = node == host ? drained : node;
    }
    const std::string told = script.run(
        drained, fmt::format("twinsite drain node {} --yes --wait 200", drained), seconds(240));
    script.must(told.find(lun) != std::string::npos,
                "drain does not tell what stands still: " + told);
    script.must(script.lab().power(host, "off"), "pull the plug of the other copy's host");
    await_fenced(script, host, drained);
    script.must(script.lab().power(host, "on"), "put the plug back");
    script.await(seconds(180), "all guests count", [&] { return missing_service(stage); });
    script.run(drained, fmt::format("twinsite undrain node {} --yes", drained), seconds(60));
    await_home(script, seconds(300));
    return script.done();
}

EventResult run_is_full_beside_a_flapping_link(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string host = node_of_first_site(stage.plan(), true);
    script.run(host, "cat /dev/zero >/run/lab-filler 2>/dev/null; true");
    for (int times = 0; times < 5; ++times) {
        script.must(script.lab().cut({host, "storage"}), "cut");
        script.must(stage.hold(seconds(2), [] { return std::string(); }), "a moment");
        script.must(script.lab().join({host, "storage"}), "join");
        script.await(seconds(60), "all guests count", [&] { return missing_service(stage); });
    }
    // The stop makes room, which the filler takes again.
    const std::string group = "lun_" + lun_of(stage.plan(), stage.plan().site_of(host));
    const auto set_role = [&](const char* role) {
        script.run(host,
                   fmt::format("crm_resource -r {} --meta -p target-role -v {}", group, role));
        await_settled(script, host);
    };
    for (const std::string& guest : stage.plan().guest_names()) {
        script.run(host, fmt::format("crm_resource -r vm_{} --meta -p is-managed -v false", guest));
    }
    set_role("Stopped");
    script.run(host, "cat /dev/zero >>/run/lab-filler 2>/dev/null; true");
    set_role("Started");
    script.await(seconds(60), "the LUN starts there", [&] { return stage.missing_at_home(host); });
    for (const std::string& guest : stage.plan().guest_names()) {
        script.run(host, fmt::format("crm_resource -r vm_{} --meta -d is-managed", guest));
    }
    script.run(host, "rm -f /run/lab-filler");
    await_home(script, seconds(240));
    script.must_not_restart();
    return script.done();
}

/// Everything loses power in the same moment and gets it back: what the cluster knew is on its
/// disks.
EventResult black_out(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    script.must(script.lab().power("all", "off"), "the power fails");
    script.must(script.lab().power("all", "on"), "it is back");
    await_home(script, seconds(360));
    return script.done();
}

/// A node whose clock is two hours off takes over like any other.
EventResult wrong_clock_takes_over(Stage& stage, const std::string& off) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string host = node_of_first_site(stage.plan(), true);
    std::string heir;
    for (const std::string& node :
         stage.plan().luns.at(lun_of(stage.plan(), winning_site(stage.plan()))).replicas) {
        heir = node == host ? heir : node;
    }
    script.must(script.lab().order({"clock", heir, "--", off}), "the clock jumps");
    script.must(script.lab().power(host, "off"), "pull the plug");
    script.await(seconds(180), "all guests count", [&] { return missing_service(stage); });
    script.must(script.lab().power(host, "on"), "put the plug back");
    script.must(script.lab().order({"clock", heir}), "the clock is right again");
    await_home(script, seconds(300));
    return script.done();
}

EventResult clock_goes_back(Stage& stage) {
    return wrong_clock_takes_over(stage, "-7200");
}

EventResult clock_goes_forward(Stage& stage) {
    return wrong_clock_takes_over(stage, "7200");
}

TEST_F(KeepHome, a_host_loses_all_its_networks) {
    play({"keep-home-isolated", "a host with guests and their LUN loses every network",
          host_loses_all_networks});
}
TEST_F(KeepHome, an_old_history_returns) {
    play({"keep-home-old-history", "Pacemaker forgets that a host has rebooted",
          old_history_returns});
}
TEST_F(KeepHome, one_copy_of_the_cib_is_ahead) {
    play({"keep-home-cib", "a node's CIB refuses that of the DC", one_cib_is_ahead});
}

TEST_F(KeepHome, a_black_out) {
    play({"keep-home-black-out", "all nodes lose power at once", black_out});
}
TEST_F(KeepHome, one_of_two_lost_hosts_returns) {
    play({"keep-home-three-votes", "a host of each site dies, one comes back",
          one_of_two_hosts_returns});
}
TEST_F(KeepHome, a_site_dies_after_the_mirrors_link) {
    play({"keep-home-go-live-ban", "the mirrors' link is cut, then a site dies",
          site_dies_after_the_mirrors_link});
}
TEST_F(KeepHome, a_site_dies_after_all_links) {
    play({"keep-home-rolling", "all links are cut, then a site dies", site_dies_after_all_links});
}
TEST_F(KeepHome, the_other_host_dies_during_a_drain) {
    play({"keep-home-drained", "a storage host is drained, the other one dies",
          other_host_dies_during_a_drain});
}
TEST_F(KeepHome, run_is_full_while_the_link_flaps) {
    play({"keep-home-run-full", "/run is full beside a flapping link",
          run_is_full_beside_a_flapping_link});
}
TEST_F(KeepHome, a_clock_goes_back) {
    play({"keep-home-clock-back", "a clock is two hours slow at a takeover", clock_goes_back});
}
TEST_F(KeepHome, a_clock_goes_forward) {
    play(
        {"keep-home-clock-forward", "a clock is two hours fast at a takeover", clock_goes_forward});
}
TEST_F(KeepHome, a_cut_between_unequal_sites) {
    play({"keep-home-unequal", "one site has more votes, and the link is cut",
          cut_between_unequal_sites});
    LabSession::end(); // its votes are not the topology's any more
}

TEST_F(Majority, a_host_loses_all_its_networks) {
    play({"majority-isolated", "a host with guests and their LUN loses every network",
          host_loses_all_networks});
}
TEST_F(Majority, a_black_out) {
    play({"majority-black-out", "all nodes lose power at once", black_out});
}
TEST_F(Majority, the_home_copy_dies_after_a_flapping_link) {
    play({"majority-flapping", "the mirrors' link flaps, then the home copy's host dies",
          home_copy_dies_after_a_flapping_link});
}

} // namespace
} // namespace twinsite::lab
