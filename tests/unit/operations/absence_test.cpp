// Changes while nodes are down, and their return.
#include "tests/unit/operations/provisioning.hpp"

#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/catch_up.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/ids.hpp>

namespace twinsite::operations {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class Absence : public Provisioning {
protected:
    static site::NodeState& node_in(const Hosts& hosts, const std::string& name) {
        return *std::ranges::find(hosts->cluster.state.nodes, name, &site::NodeState::name);
    }

    static void set_up(const Hosts& hosts, const std::string& name, bool up) {
        node_in(hosts, name).online = up;
        hosts->hosts[name].devices.clear();
        if (up) {
            hosts->nodes.unreachable.erase(name);
        } else {
            hosts->nodes.unreachable.insert(name);
        }
    }

    static Hosts without_west() {
        Hosts hosts = running();
        set_up(hosts, "h2", false);
        set_up(hosts, "h4", false);
        hosts->cluster.state.resources["mirror_red"].running = {{"h1", true}};
        hosts->nodes.log.clear();
        return hosts;
    }

    static std::string rejoin(const Hosts& hosts, const std::string& name) {
        set_up(hosts, name, true);
        return execute(hosts, CatchUpRequest{name});
    }

    static site::Backlogs backlogs(const Hosts& hosts) {
        return site::backlogs_in(hosts->cluster.cib);
    }

    static void edit_web(const Hosts& hosts, const std::string& node, const std::string& comment) {
        hosts->put(node, "/etc/web.xml",
                   read_file(hosts->on(node, "/etc/web.xml")).value() + "<!--" + comment + "-->");
    }

    static std::string web_on(const Hosts& hosts, const std::string& node) {
        return read_file(hosts->on(node, "/etc/web.xml")).value();
    }
};

TEST_F(Absence, a_new_volume_has_one_replica_until_the_other_node_catches_up) {
    const Hosts hosts = expect_contract(without_west, data);
    EXPECT_THAT(hosts->reporter.text, HasSubstr("red/data has only one replica until h2"));
    EXPECT_THAT(hosts->nodes.log, Not(Contains(HasSubstr("wait-connect"))));
    EXPECT_THAT(backlogs(hosts).at("h2").luns, ElementsAre("red"));
    EXPECT_THAT(backlogs(hosts).at("h4").luns, IsEmpty());
    EXPECT_TRUE(exists(hosts->on("h3", catch_up_flag)));

    ASSERT_EQ(rejoin(hosts, "h2"), "");
    const auto& disk = hosts->hosts["h2"].disks.at("/dev/vg0/red_data");
    EXPECT_EQ(disk.mib, hosts->hosts["h1"].disks.at("/dev/vg0/red_data").mib);
    EXPECT_THAT(hosts->nodes.log, Contains(HasSubstr("red_data internal create-md --force")));
    EXPECT_THAT(hosts->nodes.log, Not(Contains(::testing::ContainsRegex("h2.*set-gi"))));
    EXPECT_EQ(topology_on(hosts, "h2"), topology_on(hosts, "h1"));
    EXPECT_FALSE(backlogs(hosts).contains("h2"));
    EXPECT_TRUE(backlogs(hosts).contains("h4"));
}

TEST_F(Absence, a_grown_replica_keeps_its_metadata) {
    const Hosts hosts = expect_contract(without_west, GrowRequest{"red/web", 128});
    EXPECT_THAT(hosts->nodes.log, Contains("h1$ lvextend --size 132m /dev/vg0/red_web"));
    EXPECT_THAT(backlogs(hosts).at("h2").luns, ElementsAre("red"));

    hosts->hosts["h1"].disks.at("/dev/vg0/red_web").mib = 160; // larger extents
    hosts->nodes.log.clear();
    ASSERT_EQ(rejoin(hosts, "h2"), "");
    auto& log = hosts->nodes.log;
    std::erase_if(log, [](const std::string& line) {
        return !line.ends_with("-md") && line.find("red_web") == std::string::npos;
    });
    EXPECT_THAT(log,
                ElementsAre(HasSubstr("apply-al"), HasSubstr("dump-md"),
                            "h2$ lvextend --size 160m /dev/vg0/red_web", HasSubstr("restore-md")));
    EXPECT_FALSE(backlogs(hosts).contains("h2"));
}

TEST_F(Absence, a_volume_that_was_deleted_and_added_again_gets_a_new_disk) {
    const Hosts hosts = after(data)();
    set_up(hosts, "h2", false);
    hosts->cluster.state.resources["mirror_red"].running = {{"h1", true}};
    ASSERT_EQ(execute(hosts, RemoveVolumeRequest{{"red/data", "red/data", true}}), "");
    ASSERT_EQ(execute(hosts, AddVolumeRequest{"red/data", 16}), "");
    ASSERT_EQ(hosts->hosts["h2"].disks.at("/dev/vg0/red_data").mib, 36);
    ASSERT_EQ(rejoin(hosts, "h2"), "");
    EXPECT_EQ(hosts->hosts["h2"].disks.at("/dev/vg0/red_data").mib, 20);
}

TEST_F(Absence, a_foreign_disk_keeps_the_mirror_banned_and_is_not_touched) {
    const Hosts hosts = without_west();
    ASSERT_EQ(execute(hosts, data), "");
    hosts->hosts["h2"].disks["/dev/vg0/red_data"] = {500};
    EXPECT_THAT(rejoin(hosts, "h2"), HasSubstr("may hold other data"));
    EXPECT_EQ(hosts->hosts["h2"].disks.at("/dev/vg0/red_data").metadata,
              twinsite::testing::FakeHosts::Metadata::none);
    EXPECT_THAT(backlogs(hosts).at("h2").luns, ElementsAre("red"));
    const auto findings = site::check_backlogs(hosts->cluster.cib, hosts->cluster.state);
    ASSERT_EQ(findings.size(), 2U);
    EXPECT_EQ(findings[0].code, "node-outdated");
    EXPECT_THAT(findings[0].problem, HasSubstr("may hold other data"));
    EXPECT_EQ(findings[1].severity, site::Severity::notice); // h4 is still down
}

TEST_F(Absence, an_edited_domain_bans_only_its_vm) {
    const Hosts hosts = without_west();
    edit_web(hosts, "h1", "new");
    ASSERT_EQ(execute(hosts, SyncRequest()), "");
    EXPECT_EQ(backlogs(hosts).at("h2"), site::Backlog{.vms = {"web"}});
    ASSERT_EQ(rejoin(hosts, "h4"), "");
    EXPECT_EQ(web_on(hosts, "h4"), web_on(hosts, "h1"));
    EXPECT_FALSE(backlogs(hosts).contains("h4"));
}

TEST_F(Absence, conflicting_edits_are_both_kept_and_do_not_hold_back_the_mirror) {
    const Hosts hosts = without_west();
    edit_web(hosts, "h1", "ours");
    ASSERT_EQ(execute(hosts, data), "");
    edit_web(hosts, "h2", "theirs");
    EXPECT_THAT(rejoin(hosts, "h2"), HasSubstr("both versions are kept"));
    EXPECT_THAT(web_on(hosts, "h1"), HasSubstr("ours"));
    EXPECT_THAT(web_on(hosts, "h2"), HasSubstr("theirs"));
    EXPECT_THAT(backlogs(hosts).at("h2").vms, ElementsAre("web"));
    EXPECT_THAT(backlogs(hosts).at("h2").luns, IsEmpty());

    ASSERT_EQ(execute(hosts, SyncRequest{true}), "");
    EXPECT_FALSE(backlogs(hosts).contains("h2"));
}

TEST_F(Absence, an_unfinished_manual_edit_is_not_distributed) {
    const Hosts hosts = without_west();
    ASSERT_EQ(execute(hosts, data), "");
    edit_web(hosts, "h1", "half");
    EXPECT_THAT(rejoin(hosts, "h4"), HasSubstr("was edited on h1"));
    EXPECT_THAT(web_on(hosts, "h4"), Not(HasSubstr("half")));
}

TEST_F(Absence, the_first_backlog_makes_this_cib_prevail) {
    const Hosts hosts = without_west();
    hosts->cluster.running = true;
    hosts->cluster.cib.set("admin_epoch", "4");
    const auto topology = load_topology(hosts->env).value();
    ASSERT_TRUE(record_missed(hosts->env, topology));
    ASSERT_TRUE(record_missed(hosts->env, topology, {.vms = {"web"}}));
    EXPECT_THAT(hosts->nodes.log, ElementsAre(HasSubstr("<cib admin_epoch=\"5\"/>")));
}

TEST_F(Absence, backups_are_recorded_once_a_site_is_known_to_be_down) {
    const Hosts hosts = without_west();
    const auto topology = load_topology(hosts->env).value();
    EXPECT_TRUE(site::may_record_backup(topology, hosts->cluster.state));
    node_in(hosts, "h4").unclean = true;
    EXPECT_FALSE(site::may_record_backup(topology, hosts->cluster.state));
}

TEST_F(Absence, an_outdated_node_changes_nothing) {
    const Hosts hosts = running();
    site::set_backlog(hosts->cluster.cib, "h1", site::Backlog());
    EXPECT_THAT(execute(hosts, data), HasSubstr("h1 has missed changes"));
    EXPECT_THAT(execute(hosts, SyncRequest()), HasSubstr("h1 has missed changes"));
    EXPECT_EQ(execute(hosts, SyncRequest{true}), "");
    EXPECT_THAT(backlogs(hosts), IsEmpty());
}

TEST_F(Absence, a_node_that_is_not_known_to_be_down_fails_the_preview) {
    const std::vector<std::function<void(const Hosts&)>> doubts{
        [](const Hosts& hosts) { node_in(hosts, "h4").unclean = true; },
        [](const Hosts& hosts) { node_in(hosts, "h4").online = true; },
        [](const Hosts& hosts) { node_in(hosts, "h4").maintenance = true; },
        [](const Hosts& hosts) { hosts->cluster.state.quorate = false; },
        [](const Hosts& hosts) { hosts->cluster.state.properties["maintenance-mode"] = "true"; }};
    for (const auto& doubt : doubts) {
        const Hosts hosts = without_west();
        doubt(hosts);
        hosts->env.options.dry_run = true;
        EXPECT_NE(execute(hosts, data), "");
        EXPECT_NE(execute(hosts, GrowRequest{"red/web", 128}), "");
        EXPECT_NE(execute(hosts, remove_web), "");
    }
}

TEST_F(Absence, both_sides_of_an_arbitrated_partition_refuse_changes) {
    const std::vector<std::vector<std::string>> far_sides{{"h2", "h4"}, {"h3"}};
    for (const auto& beyond : far_sides) {
        for (const bool has_ssh : {false, true}) {
            const Hosts hosts = running();
            hosts->cluster.cib.ensure("configuration")
                .ensure("resources")
                .add({"primitive", {{"id", "arbiter-dead"}, {"type", "fence_arbiter"}}, {}});
            hosts->cluster.arbitration = {.witness = true, .beyond = beyond};
            for (const std::string& name : beyond) {
                set_up(hosts, name, has_ssh);
                node_in(hosts, name).online = false; // Pacemaker regards it as fenced
                hosts->cluster.arbitration.hosts[name] = {.lease = true, .lead = true};
            }
            const std::string before = hosts->state();
            EXPECT_NE(execute(hosts, data), "");
            EXPECT_THAT(execute(hosts, remove_web), HasSubstr("only one side's changes"));
            EXPECT_EQ(hosts->state(), before);
        }
    }
}

TEST(DownNodes, under_arbitrated_need_the_witness_or_a_proof) {
    site::ClusterState state;
    state.quorate = true;
    state.nodes = {{.name = "far", .attributes = {}}};
    const auto is_down = [&](bool witness, site::Arbiter::Host host) {
        return !site::down_nodes(state, site::Arbiter{.witness = witness, .hosts = {{"far", host}}})
                    .empty();
    };
    EXPECT_FALSE(is_down(true, {.lease = true}));
    EXPECT_FALSE(is_down(false, {}));
    EXPECT_TRUE(is_down(true, {}));
    EXPECT_TRUE(is_down(false, {.dead = true}));
    EXPECT_THAT(site::down_nodes(state, site::Arbiter{.answers = false}), IsEmpty());
}

TEST_F(Absence, a_host_is_replaced_while_another_is_down) {
    const Hosts hosts = without_west();
    ASSERT_EQ(execute(hosts, data), "");
    hosts->nodes.unreachable.erase("h2");
    for (const std::string& file : hosts->hosts["h2"].files) {
        std::filesystem::remove(file);
    }
    hosts->hosts["h2"] = {};
    ASSERT_EQ(execute(hosts, ReplaceNodeRequest{"h2"}), "") << hosts->reporter.text;
    EXPECT_EQ(hosts->hosts["h2"].disks.size(), 2U);
    EXPECT_FALSE(backlogs(hosts).contains("h2"));
}

TEST_F(Absence, a_new_lun_begins_with_one_replica) {
    const Hosts hosts = without_west();
    ASSERT_EQ(execute(hosts, green), "") << hosts->reporter.text;
    EXPECT_THAT(hosts->nodes.log, Contains(::testing::ContainsRegex("h1.*green.*set-gi")));
    EXPECT_THAT(backlogs(hosts).at("h2").luns, Contains("green"));
}

TEST_F(Absence, a_change_of_corosync_waits_for_all_members) {
    const Hosts hosts = without_west();
    edit(hosts, setting({"corosync", "token_ms"}, "7000"));
    EXPECT_THAT(execute(hosts, SyncRequest()), HasSubstr("h2 must be repaired"));
}

} // namespace
} // namespace twinsite::operations
