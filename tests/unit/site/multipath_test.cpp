// LUNs with fixed portals, and the other ways to export a LUN.
#include "tests/support/topologies.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/domain_check.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/paths.hpp>
#include <twinsite/site/what_if.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <iterator>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class FixedPortals : public ::testing::Test {
protected:
    Topology topology =
        testing::topology_from(read_file(TWINSITE_SOURCE_DIR "/examples/multipath.json").value());
    Lun& red = topology.luns.front();
    Lun& blue = topology.luns.back();

    static std::string summary(const std::vector<Finding>& findings) {
        std::string text;
        for (const Finding& each : findings) {
            if (each.severity != Severity::notice) {
                text += std::string(to_string(each.severity)) + " " + each.code + " " + each.where +
                        ": " + each.problem + "\n";
            }
        }
        return text;
    }

    /// Applies EDIT to red, and expects the parser or `check` to report WORDS.
    void expect_refused(const char* words, const std::function<void(Lun&)>& edit) const {
        Topology changed = topology;
        edit(changed.luns.front());
        const auto loaded = config::parse_topology(config::to_text(changed)).value();
        EXPECT_THAT(summary(loaded.topology ? check(*loaded.topology) : loaded.findings),
                    HasSubstr(words));
    }

    [[nodiscard]] Xml disk_on_red() const {
        Xml disk{"disk", {}, {}};
        disk.ensure("target").set("dev", "vda");
        disk.ensure("auth").set("username", "old");
        set_source(disk, red, red.volumes.front());
        return disk;
    }

    static Xml domain_around(const Xml& disk) {
        Xml domain{"domain", {}, {}};
        domain.ensure("devices").add(disk);
        return domain;
    }

    [[nodiscard]] Result<Lun> added(const std::function<void(LunWish&)>& edit) const {
        LunWish request{"green", "rz1", 64, "", {"rz2-a:/dev/sdx", "rz1-a:/dev/sdx"}};
        edit(request);
        return new_lun(topology, request);
    }
};

TEST_F(FixedPortals, may_be_routed_shared_and_a_nodes_storage_address) {
    red.target.portals[0]["rz1-a"] = topology.node("rz1-a")->storage_address;
    EXPECT_EQ(summary(check(topology)), "");
    EXPECT_EQ(summary(check_lun_subnets(topology)), "");
}

TEST_F(FixedPortals, that_cannot_work_are_refused) {
    expect_refused("no floating address", [](Lun& lun) { lun.address.ip = "10.77.3.101"; });
    expect_refused("does not support ALUA", [](Lun& lun) { lun.target.implementation = "tgt"; });
    expect_refused("1 to 2 fabrics, not 3", [](Lun& lun) { lun.target.portals.resize(3); });
    expect_refused("rz2-a has no address", [](Lun& lun) { lun.target.portals[1].erase("rz2-a"); });
    expect_refused("rz1-b is not a node", [](Lun& lun) { lun.target.portals[0]["rz1-b"] = "::5"; });
    expect_refused("used twice", [](Lun& lun) { lun.target.portals[1] = lun.target.portals[0]; });
    expect_refused("is used by /nodes/rz1-b",
                   [](Lun& lun) { lun.target.portals[0]["rz1-a"] = "10.77.2.12"; });
    expect_refused("value-rejected", [](Lun& lun) { lun.target.portals[0]["rz1-a"] = "0.0.0.0"; });
    expect_refused("the grant port", [](Lun& lun) { lun.target.grant_port = 3262; });
    expect_refused("uses this port", [](Lun& lun) { lun.target.grant_port = 3260; });
    expect_refused("ALUA ID", [](Lun& lun) { lun.mirror.port = 7790 + 16384; });
    expect_refused("does not support persistent",
                   [](Lun& lun) { lun.target.reservation_volumes = {"rot"}; });
    expect_refused("a datastore has no iSCSI target", [](Lun& lun) { lun.datastore = true; });
}

TEST_F(FixedPortals, on_two_fabrics_need_acls_to_reject_delayed_writes) {
    red.target.grant_volume.clear();
    red.target.initiators.clear();
    EXPECT_THAT(summary(check(topology)), HasSubstr("delayed in one fabric"));
    red.target.initiators = {"iqn.2020-01.example:host"};
    EXPECT_THAT(summary(check(topology)), Not(HasSubstr("delayed in one fabric")));
    red.target.initiators.clear();
    red.target.portals.resize(1);
    EXPECT_THAT(summary(check(topology)), Not(HasSubstr("delayed in one fabric")));
}

TEST_F(FixedPortals, a_client_has_its_volumes_to_itself) {
    topology.vms.erase(topology.vms.begin());
    red.target.clients = {{"iqn.2020-01.example:db", {"rot"}, "db", "/etc/db.chap"}};
    EXPECT_EQ(testing::topology_from(config::to_text(topology)), topology);
    EXPECT_FALSE(check_unused(topology, red, red.volumes.front()));
    expect_refused("also be a disk of rosa",
                   [](Lun& lun) { lun.target.clients[0].volumes = {"rosa"}; });
    expect_refused("grant record", [](Lun& lun) { lun.target.clients[0].volumes = {"reserved"}; });
    expect_refused("unknown-reference", [](Lun& lun) { lun.target.clients[0].volumes = {"x"}; });
    expect_refused("at least one", [](Lun& lun) { lun.target.clients[0].volumes.clear(); });
    expect_refused("commas", [](Lun& lun) { lun.target.clients[0].chap_user = "a,b"; });
    expect_refused("enforced", [](Lun& lun) { lun.target.grant_enforce = false; });
    expect_refused("twice", [](Lun& lun) { lun.target.initiators = {"iqn.2020-01.example:DB"}; });
}

TEST_F(FixedPortals, unused_keys_are_not_written_for_the_previous_release) {
    const std::string text = config::to_text(testing::example_topology());
    for (const char* key :
         {"hypervisor", "portals", "grant_port", "clients", "datastore", "reservation"}) {
        EXPECT_THAT(text, Not(HasSubstr(key)));
    }
}

TEST_F(FixedPortals, a_new_lun_inherits_them_unless_it_gets_an_address) {
    red.target.clients.resize(1);
    const Lun same = added([](LunWish&) {}).value();
    EXPECT_EQ(same.target.portals, red.target.portals);
    EXPECT_EQ(same.target.grant_port, 3263);
    EXPECT_TRUE(same.target.clients.empty());
    const Lun floating = added([](LunWish& lun) { lun.ip = "10.77.2.103/24"; }).value();
    EXPECT_THAT(floating.service_ips(), ElementsAre("10.77.2.103"));
    EXPECT_EQ(floating.address.prefix, 24);
    EXPECT_FALSE(added([](LunWish& lun) { lun.disks[0] = "rz2-b:/dev/sdx"; }));
    EXPECT_FALSE(added([&](LunWish& lun) {
        lun.ip = "10.77.2.103";
        lun.portals = red.target.portals;
    }));
}

TEST_F(FixedPortals, choose_the_nodes_of_a_new_lun) {
    for (Node& node : topology.nodes) {
        node.storage = true;
        node.pool = "vg0";
    }
    const Lun green = added([](LunWish& lun) {
                          lun.disks.clear();
                          lun.portals = {{{"rz1-b", "10.77.3.12"}, {"rz2-b", "10.78.3.22"}}};
                      }).value();
    EXPECT_THAT(green.members(), ElementsAre("rz1-b", "rz2-b"));
}

TEST_F(FixedPortals, a_datastore_is_no_model_for_a_target) {
    red = added([](LunWish& lun) {
              lun.name = "images";
              lun.datastore = true;
              lun.ip = "10.77.2.111/24";
          }).value();
    EXPECT_FALSE(red.has_target() || red.converged() || may_change_volumes(red));
    const Lun next = added([](LunWish& lun) { lun.ip = "10.77.2.103"; }).value();
    EXPECT_EQ(next.target.iqn, "iqn.2026-11.com.example:green");
    EXPECT_FALSE(next.datastore);
}

TEST_F(FixedPortals, a_vm_must_use_the_multipath_device) {
    Xml disk = disk_on_red();
    const auto findings = [&] {
        return summary(check_domain(topology, topology.vms[0], domain_around(disk)));
    };
    EXPECT_EQ(disk.get("type"), "block");
    EXPECT_EQ(disk.child("auth"), nullptr);
    EXPECT_EQ(findings(), "");
    const std::string wwid = wwid_of(red, red.volumes.front());
    for (const std::string& single :
         {"/dev/disk/by-id/scsi-" + wwid,
          "/dev/disk/by-path/ip-10.78.4.21:3260-iscsi-" + red.target.iqn + "-lun-0"}) {
        disk.ensure("source").set("dev", single);
        EXPECT_THAT(findings(), HasSubstr("error vm-disk-unsafe")) << single;
    }
    disk.ensure("source").set("dev", "/dev/mapper/mpatha");
    EXPECT_THAT(findings(), HasSubstr("error vm-disk-not-on-lun"));
    disk.ensure("source") = {"source", {{"protocol", "iscsi"}, {"name", red.target.iqn}}, {}};
    EXPECT_THAT(findings(), HasSubstr("error vm-disk-unsafe"));
}

TEST_F(FixedPortals, a_vm_is_prepared_for_a_move_to_a_floating_address) {
    Xml domain = domain_around(disk_on_red());
    apply_failover_settings(domain);
    EXPECT_THAT(to_text(domain), HasSubstr("LIBISCSI_TCP_USER_TIMEOUT"));
}

TEST_F(FixedPortals, vms_cannot_share_a_volume_even_read_only) {
    Xml disk = disk_on_red();
    disk.ensure("readonly");
    const Xml domain = domain_around(disk);
    EXPECT_THAT(summary(check_domain_conflicts(
                    topology, {{topology.vms[0], domain}, {topology.vms[1], domain}})),
                HasSubstr("rosa and rot both use red/rot"));
}

TEST_F(FixedPortals, a_moved_disk_is_uncached_or_gets_a_login) {
    topology.vms.resize(1);
    Xml disk = disk_on_red();
    const auto planned = [&] {
        return plan_disk_move(topology, topology.vms[0], domain_around(disk), "vda", blue,
                              blue.volumes[0]);
    };
    EXPECT_FALSE(planned());
    disk.ensure("driver").set("cache", "none");
    EXPECT_EQ(planned().value().source, multipath_device(blue, blue.volumes[0]));
    blue.target.portals.clear();
    blue.address.ip = "10.77.2.102";
    blue.target.chap_user = "hosts";
    blue.target.chap_secret_file = "/etc/chap";
    disk = moved_disk(disk, planned().value(), blue, blue.volumes[0]);
    EXPECT_EQ(disk.ensure("source").ensure("auth").get("username"), "hosts");
}

TEST_F(FixedPortals, vms_survive_the_loss_of_one_fabric_but_not_of_both) {
    const auto outcome = [&](const std::vector<std::string>& events) {
        return what_if(topology, parse_failure(topology, events).value());
    };
    EXPECT_EQ(std::ranges::count(outcome({"fabric:1"}).vms, VmFate::stays, &VmOutcome::fate), 4);
    EXPECT_THAT(outcome({"fabric:1", "node:rz1-a"}).luns[0].active_portals,
                ElementsAre(Portal{"rz2-a", "10.78.4.21", 1}));
    const Outcome both = outcome({"fabric:1", "fabric:2"});
    EXPECT_EQ(both.vms[0].fate, VmFate::stays) << "it runs on the storage node";
    EXPECT_EQ(both.vms[1].fate, VmFate::waits);
    for (const char* event : {"fabric:0", "fabric:3", "fabric:a", "fabric"}) {
        EXPECT_FALSE(parse_failure(topology, std::vector<std::string>{event})) << event;
    }
}

/// Only red, served by rz1-a.
class StoragePaths : public FixedPortals {
protected:
    ClusterState state;

    StoragePaths() {
        topology.luns.resize(1);
        topology.vms.clear();
        for (const Node& node : topology.nodes) {
            NodeState& live = state.nodes.emplace_back();
            live.name = node.name;
            live.online = true;
            live.attributes["master-mirror_red"] = "10000";
            state.resources["initiator_red"].running.push_back({node.name, false});
        }
        state.resources["mirror_red"].running = {{"rz1-a", true}, {"rz2-a", false}};
        state.resources["portals_red"].running = {{"rz1-a", false}, {"rz2-a", false}};
        state.resources["target_red"].running = {{"rz1-a", false}};
        report({"++++", "++++", "++++", "++++"});
    }

    /// For each host: both fabrics to rz1-a, then both to rz2-a.
    void report(const std::vector<std::string>& hosts) {
        for (std::size_t host = 0; host < hosts.size(); ++host) {
            std::string& value = state.nodes[host].attributes["twinsite-paths-red"] = "";
            for (std::size_t i = 0; i < hosts[host].size(); ++i) {
                value += red.portals()[i].ip + (hosts[host][i] == '+' ? "=up " : "=down ");
            }
        }
    }

    [[nodiscard]] SiteMap map() const { return map_sites(topology, state); }
    [[nodiscard]] std::string findings() const { return summary(check_paths(state, map())); }
};

TEST_F(StoragePaths, are_active_to_the_serving_node) {
    EXPECT_EQ(findings(), "");
    EXPECT_EQ(missing_in(map()), "");
    EXPECT_THAT(to_text(map()), HasSubstr("10.77.4.11 active for 4 of 4 hosts\n"));
    EXPECT_THAT(to_html(map(), {}), HasSubstr("standby for 4 of 4 hosts"));
    const std::string labels = R"({lun="red",host="rz1-b",node="rz2-a",fabric="2"})";
    EXPECT_THAT(to_prometheus(map(), {}), HasSubstr("path_up" + labels + " 1\n"));
    EXPECT_THAT(to_prometheus(map(), {}), HasSubstr("path_active" + labels + " 0\n"));
}

TEST_F(StoragePaths, a_fabric_is_lost_although_nodes_reach_their_own_portals) {
    report({"+++-", "+-+-", "+-++", "+-+-"});
    EXPECT_EQ(findings(), "warning fabric-lost lun_red: no host reaches red over fabric 2 "
                          "(10.77.4.11, 10.78.4.21)\n");
    EXPECT_EQ(last_copy_on(topology, state, {"rz1-a"}), "");
    report({"+++-", "----"});
    EXPECT_THAT(findings(), HasSubstr("error storage-path-down"));
    EXPECT_THAT(findings(), HasSubstr("no active path is left on rz1-b"));
}

TEST_F(StoragePaths, a_drain_needs_paths_to_the_other_node) {
    report({"++++", "++--"});
    EXPECT_THAT(
        findings(),
        HasSubstr(
            "warning storage-path-down lun_red: paths to red are down from rz1-b to 10.78.3.21"));
    EXPECT_EQ(missing_in(map()), "rz1-b has no path to red on rz2-a");
    EXPECT_THAT(last_copy_on(topology, state, {"rz1-a"}), HasSubstr("rz1-b has no path"));
    EXPECT_EQ(last_copy_on(topology, state, {"rz1-a", "rz1-b"}), "");
    EXPECT_EQ(last_copy_on(topology, state, {"rz2-a"}), "");
}

TEST_F(StoragePaths, stopped_portals_are_not_a_network_fault) {
    report({"++--", "++--", "++--", "++--"});
    state.resources["portals_red"].running.pop_back();
    EXPECT_EQ(findings(), "warning resource-degraded portals_red: it is not running on rz2-a, so "
                          "red cannot fail over to that node\n");
    state.nodes[2].online = false;
    EXPECT_EQ(findings(), "");
}

TEST_F(StoragePaths, a_missing_garbled_or_stale_report_is_unknown) {
    report({""});
    state.nodes[1].attributes["twinsite-paths-red"] = "= 10.77.3.11 10.77.4.11=slow =down";
    state.nodes[3].unclean = true;
    EXPECT_EQ(std::ranges::count(map().luns[0].paths, PathState::unknown, &PathEntry::state), 12);
    EXPECT_THAT(to_prometheus(map(), {}), Not(HasSubstr("host=\"rz1-b\"")));
    EXPECT_EQ(findings(), "");
}

TEST_F(StoragePaths, a_host_needs_multipathd) {
    state.nodes[1].attributes["twinsite-paths-red"] += "multipathd=down";
    EXPECT_THAT(findings(), HasSubstr("error multipathd-down rz1-b"));
}

} // namespace
} // namespace twinsite::site
