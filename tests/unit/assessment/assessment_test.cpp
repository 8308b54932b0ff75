#include "tests/unit/assessment/healthy_cluster.hpp"

#include <twinsite/mirror/fence.hpp>
#include <twinsite/site/vm_list.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;

class Assess : public ::testing::Test, public testing::HealthyCluster {
protected:
    /// "VERDICT: CODE WHERE: PROBLEM" of the first finding.
    [[nodiscard]] std::string headline() const {
        const auto findings = assess(topology, snapshot).findings;
        return findings.empty()
                   ? "ok"
                   : fmt::format("{}: {} {}: {}", to_string(verdict_of(findings)), findings[0].code,
                                 findings[0].where, findings[0].problem);
    }
    void expect(const std::string& start, const std::string& cause = {}) const {
        EXPECT_THAT(headline(), ::testing::AllOf(::testing::StartsWith(start), HasSubstr(cause)));
    }
    /// rot is out of service for CAUSE, and nothing promises a failback.
    void expect_outage(const std::string& finding, const std::string& cause) const {
        expect("outage: " + finding, cause);
        const auto assessed = assess(topology, snapshot);
        EXPECT_THAT(assessed.map.vms.front().outage, HasSubstr(cause));
        for (const Finding& each : assessed.findings) {
            EXPECT_FALSE(each.code.ends_with("away-from-home")) << each.problem;
        }
    }
    void fail_start(const std::string& id, const std::string& reason) {
        resource(id).running.clear();
        resource(id).failures = {{"rz1-a", "start", reason}, {"rz2-a", "start", reason}};
    }
};

TEST_F(Assess, a_healthy_cluster_has_no_finding) {
    EXPECT_EQ(headline(), "ok");
}

TEST_F(Assess, a_vm_that_failed_everywhere_comes_before_other_errors) {
    node("rz2-b").attributes.erase("site");
    fail_start("vm_rot", "no bridge br0");
    expect_outage("vm-down vm_rot", "start failed on rz1-a, rz2-a (no bridge br0)");
    place({"vm_rot"}, "rz1-a");
    resource("vm_rot").pending = "Starting";
    expect_outage("vm-down vm_rot", "is starting on rz1-a; start failed");
    resource("vm_rot").pending.clear();
    node("rz2-b").attributes["site"] = "rz2";
    expect("ok: failed-action vm_rot");
}

TEST_F(Assess, a_stopped_vm_has_the_most_fundamental_cause) {
    resource("vm_rot").running.clear();
    expect_outage("vm-down", "a constraint");
    topology.vms[0].memory_mib = 9'000'000;
    expect_outage("vm-down", "has 9000000 MiB free");
    resource("vm_rot").managed = false;
    expect_outage("vm-down", "unmanaged");
    node("rz2-b").unclean = true;
    expect_outage("vm-down", "until rz2-b is fenced");
    snapshot.state.quorate = false;
    expect_outage("vm-down", "no quorum");
}

TEST_F(Assess, a_lun_without_its_target_or_address) {
    for (const std::string id : {"target_red", "address_red"}) {
        reset();
        resource("target_red").running.clear();
        fail_start(id, "in use");
        expect_outage("lun-unavailable lun_red", id + " start failed");
        expect("outage", "Affected VMs: rot, rosa");
    }
}

TEST_F(Assess, a_lun_that_lost_both_disks_to_full_pools) {
    node("rz1-a").attributes["mirror-pool-red"] = "91";
    expect("warning: thin-pool-full mirror_red");
    node("rz1-a").attributes["mirror-pool-red"] = "100";
    expect("error: thin-pool-full mirror_red");
    node("rz2-a").attributes["mirror-pool-red"] = "100";
    resource("mirror_red").running[0].promoted = false;
    expect_outage("lun-unavailable", "its thin pool is full on rz1-a and rz2-a");
}

TEST_F(Assess, a_copy_that_must_not_be_promoted) {
    node("rz1-a").online = false;
    place({"mirror_red"}, "rz2-a");
    resource("vm_rot").running.clear();
    degrade("mirror_red", "rz2-a", "the peer has newer data");
    expect_outage("lun-unavailable", "rz1-a: OFFLINE; rz2-a: the peer has newer data");
}

TEST_F(Assess, suspended_io_in_the_words_of_the_mirror_agent) {
    mirror::Observation seen;
    seen.role = mirror::Role::primary;
    seen.suspended = "fencing";
    degrade("mirror_red", "rz1-a", mirror::standing_io(seen, "the witness is unreachable"));
    expect_outage("lun-unavailable", "the witness is unreachable");
    resource("mirror_red").failures[0].current = false;
    expect("ok: failed-action mirror_red", "was degraded");
}

TEST_F(Assess, a_failed_secondary_is_no_outage) {
    resource("mirror_red").failed = true;
    resource("mirror_red").failures = {{"rz2-a", "monitor", "timed out", false, true}};
    expect("warning: failed-action mirror_red");
    resource("mirror_red").failures[0].node = "rz1-a";
    expect_outage("lun-unavailable", "monitor failed on rz1-a");
}

TEST_F(Assess, an_outage_is_recognized_in_the_words_of_release_0_1_0) {
    for (const char* reason :
         {"its disks have not answered this host for 35 s: timed out",
          "it has had no connection to one of its disks for 70 s, though they answer this host",
          "paused, because there is no space left for its disk vda: make room there"}) {
        degrade("vm_rot", "rz1-a", reason);
        expect_outage("vm-io-blocked vm_rot", reason);
    }
    resource("vm_rot").failures.clear();
    degrade("mirror_red", "rz1-a", "I/O STANDS STILL: the fence handler has not answered");
    expect_outage("lun-unavailable", "I/O STANDS STILL");
}

TEST_F(Assess, a_degraded_vm_is_judged_by_its_reason) {
    degrade("vm_rot", "rz1-a", "storage has been unreachable from this host for 35 s");
    expect_outage("vm-io-blocked vm_rot", "unreachable");
    degrade("vm_rot", "rz1-a", "paused by an administrator");
    expect("ok: vm-paused vm_rot");
    degrade("vm_rot", "rz1-a", "no grant; run \"twinsite grant recover\"");
    expect("error: resource-degraded vm_rot");
    degrade("vm_rot", "rz1-a", "no libvirtd");
    expect("warning: resource-degraded vm_rot", "no libvirtd");
    EXPECT_EQ(list_vms(topology, map_sites(topology, snapshot.state), {}, {})[0].state,
              "running (degraded: no libvirtd)");
}

TEST_F(Assess, corosync_overrules_a_stale_cib) {
    snapshot.quorum = Quorum{.quorate = true, .voters = {{2}, {3}, {4}}};
    expect_outage("resource-state-unknown lun_red", "rz1-a, which is unclean");
}

TEST_F(Assess, a_migration_is_neither_an_outage_nor_a_second_instance) {
    resource("vm_rot").running.push_back({"rz1-b", false});
    expect("error: vm-stray-instance vm_rot");
    resource("vm_rot").migrating = true;
    EXPECT_EQ(headline(), "ok");
    place({"vm_rot"}, "rz1-b");
    resource("vm_rot").pending = "Stopping";
    EXPECT_EQ(headline(), "ok");
}

TEST_F(Assess, disabled_resources_are_no_alarm_unless_others_need_them) {
    const auto disable = [&](const char* id) {
        resource(id).disabled = true;
        resource(id).running.clear();
    };
    disable("vm_rosa");
    expect("ok: resource-disabled vm_rosa");
    EXPECT_EQ(missing_in(map_sites(topology, snapshot.state)), "");
    disable("target_red");
    expect_outage("vm-io-blocked vm_rot", "LUN red is disabled");
    disable("vm_rot");
    disable("mirror_red");
    expect("ok");
    EXPECT_EQ(missing_in(map_sites(topology, snapshot.state)), "");
}

TEST_F(Assess, a_standby_excuses_only_its_own_effects) {
    evacuate_rz1();
    expect("warning");
    node("rz1-a").standby = node("rz1-b").standby = true;
    expect("ok");
    node("rz2-a").attributes["master-mirror_blue"] = "10";
    expect("warning: mirror-degraded mirror_blue");
    resource("vm_rot").running.clear();
    expect("outage: vm-down");
}

TEST_F(Assess, nodes_and_maintenance) {
    place({"vm_rosa"}, "rz1-a");
    node("rz1-b").online = false;
    expect("warning: node-offline rz1-b");
    node("rz1-b").standby = true;
    expect("ok: node-standby rz1-b");
    resource("vm_rot").managed = false;
    expect("warning: maintenance-mode vm_rot");
    node("rz1-a").maintenance = true;
    expect("warning: maintenance-mode rz1-a");
    snapshot.state.properties["maintenance-mode"] = "yes";
    expect("warning: maintenance-mode " + topology.cluster);
}

TEST_F(Assess, node_attributes_of_the_agents_and_the_daemon) {
    const std::vector<std::array<std::string, 3>> cases{
        {"mirror-link-red", "flapping", "warning: mirror-link-flapping mirror_red"},
        {"mirror-verified-red", "1700000000", "ok: mirror-not-verified mirror_red"},
        {"mirror-unfit-red", "no-carrier", "warning: replica-cannot-serve mirror_red"},
        {"twinsite-links", "degraded:bond0", "warning: bond-degraded rz1-a"},
        {"twinsite-instances", "future:x : stray:vm_cyan", "error: vm-stray-instance vm_cyan"},
        {"twinsite-instances", "revoked:vm_cyan", "error: vm-grant-lost vm_cyan"},
        {"twinsite-instances", "missing:vm_cyan", "error: vm-grant-lost vm_cyan"},
        {"twinsite-instances", "ended:vm_cyan", "warning: vm-instance-ended vm_cyan"},
        {"twinsite-instances", "override:host", "warning: libvirt-hook-overridden rz1-a"}};
    for (const auto& [name, value, expected] : cases) {
        reset();
        node("rz1-a").attributes[name] = value;
        expect(expected);
    }
}

TEST_F(Assess, lost_redundancy) {
    fail_start("fence_rz1-a", "no response");
    expect("warning: fence-device-down fence_rz1-a", "no response");
    snapshot.quorum = Quorum{.quorate = true};
    snapshot.quorum->links = {{2, 0, true}, {2, 1, false}};
    expect("warning: cluster-link-down rz1-b");
    snapshot.state.resources.erase("vm_rot");
    expect("warning: resource-not-configured vm_rot");
    snapshot.arbiter = Arbiter{.reason = "connection refused"};
    expect("error: witness-unreachable", "connection refused");
}

TEST_F(Assess, a_fence_device_of_all_nodes_has_failed_or_is_disabled) {
    for (const auto& [policy, id] : std::map<Isolation, std::string>{
             {Isolation::arbitrated, "arbiter-dead"}, {Isolation::majority, "watchdog"}}) {
        reset();
        topology.policy.isolation = policy;
        const auto problem = [&] {
            const auto findings = assess(topology, snapshot).findings;
            const auto found = std::ranges::find(findings, "fence-device-down", &Finding::code);
            return found == findings.end() ? "" : found->where + ": " + found->problem;
        };
        snapshot.state.resources[id].id = id;
        EXPECT_EQ(problem(), "");
        fail_start(id, "no response");
        EXPECT_THAT(problem(), HasSubstr("no response"));
        place({id}, "rz1-b");
        EXPECT_EQ(problem(), "");
        resource(id).disabled = true;
        EXPECT_EQ(problem(), id + ": it cannot fence any node: it is disabled");
    }
}

TEST_F(Assess, the_other_side_of_an_arbitrated_partition_is_no_outage) {
    evacuate_rz1();
    place({"mirror_red"}, "rz2-a");
    for (const char* id : {"address_red", "target_red", "vm_rot", "vm_rosa"}) {
        resource(id).running.clear();
    }
    node("rz1-a").online = node("rz1-b").online = false;
    snapshot.arbiter =
        Arbiter{.witness = true, .written_alone = {{"red", "rz1"}}, .beyond = {"rz1-a", "rz1-b"}};
    expect("warning: sites-apart");
    snapshot.arbiter->beyond.clear();
    expect_outage("lun-unavailable lun_red", "no copy is promoted");
}

TEST_F(Assess, the_age_of_a_scheduled_backup) {
    topology.vms.resize(1);
    topology.backup.to = "/backup";
    topology.backup.every_hours = 24;
    expect("warning: vm-backup-overdue vm_rot", "no backup yet");
    snapshot.cib.ensure("configuration")
        .ensure("crm_config")
        .add({"cluster_property_set", {{"id", "twinsite-backups"}}, {}})
        .add(
            {"nvpair", {{"name", "last-backup-rot"}, {"value", std::to_string(snapshot.now)}}, {}});
    snapshot.now += 35L * 3600;
    EXPECT_EQ(headline(), "ok: volume-not-backed-up lun_blue: no scheduled backup covers blue");
    EXPECT_THAT(to_text(assess(topology, snapshot).map), HasSubstr("backup 35 h ago"));
    snapshot.now += 2L * 3600;
    expect("warning: vm-backup-overdue vm_rot", "37 hours old");
}

TEST_F(Assess, the_page_begins_with_the_outage_and_escapes_its_cause) {
    fail_start("vm_rot", "<script>");
    const auto assessed = assess(topology, snapshot);
    const std::string page = to_html(assessed.map, assessed.findings);
    EXPECT_THAT(page, HasSubstr(": outage</title>"));
    EXPECT_LT(page.find("&lt;script&gt;"), page.find("<h2>rz1"));
    EXPECT_EQ(page.find("<script>"), std::string::npos);
}

} // namespace
} // namespace twinsite::site
