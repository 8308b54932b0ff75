#include "tests/unit/operations/provisioning.hpp"

#include <twinsite/site/absence.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

TEST(InitWithWitness, selects_arbitrated_only_for_a_third_host_that_resolves) {
    testing::FakeHosts hosts;
    hosts.put("h1", "/etc/bmc", "password\n");
    hosts.nodes.on_program = [](const std::string&, const deploy::Program& program) {
        const std::map<std::string, std::string> known{{"third", "2001:db8::9"},
                                                       {"h2", "192.0.2.2"}};
        const auto found = known.find(program.argv.back());
        return found == known.end() ? process::Output{2, "", ""}
                                    : process::Output{0, found->second + " STREAM\n", ""};
    };
    InitRequest request;
    request.sites = {"east=h1", "west=h2"};
    request.lun_ips = {"east=192.0.2.101", "west=192.0.2.102"};
    request.bmcs = {"h1=192.0.2.51", "h2=192.0.2.52"};
    request.cluster_networks = {"192.0.2.0/24"};
    request.bmc.user = "u";
    request.bmc.secret_file = hosts.on("h1", "/etc/bmc");
    const auto error_with = [&](const char* witness) {
        request.witness = witness;
        return hosts.execute(make_operation("init", request)).error.value_or(Error()).message;
    };
    EXPECT_THAT(error_with("typo"), ::testing::HasSubstr("--witness: cannot resolve"));
    EXPECT_THAT(error_with("h2"), ::testing::HasSubstr("cannot run on the cluster node h2"));
    ASSERT_EQ(error_with("third"), "");
    const site::Topology topology = load_topology(hosts.env).value();
    EXPECT_EQ(topology.policy.isolation, site::Isolation::arbitrated);
    EXPECT_EQ(topology.arbitration.host, "third");
    EXPECT_THAT(topology.arbitration.urls, ::testing::ElementsAre("https://[2001:db8::9]:2379"));
}

class GainingWitness : public Provisioning {
protected:
    GainingWitness() {
        hosts->nodes.on_request = [usual = hosts->nodes.on_request](const std::string& node,
                                                                    const deploy::Errand& errand) {
            auto answer = usual(node, errand);
            if (errand.run && errand.run->argv[0].ends_with("twinsite-watchdog")) {
                answer->output.out = "/dev/watchdog\twdat_wdt\t-\t-\n";
            }
            return answer;
        };
        edit(hosts, in_sequence({setting({"witness", "etcd"}, R"(["http://192.0.2.9:2379"])"),
                                 setting({"policy", "isolation"}, R"("arbitrated")")}));
    }

    Hosts hosts = running();
};

TEST_F(GainingWitness, fences_by_time_only_when_all_nodes_are_armed) {
    hosts->cluster.votes = site::Quorum{.voters = {{1, true, true}, {2, true, false}}};
    EXPECT_THAT(execute(hosts, AddWitnessRequest()), ::testing::HasSubstr("the witness's vote"));
    const auto starts = [&](const char* unit) {
        return std::ranges::count_if(hosts->nodes.log, [&](const std::string& line) {
            return line.find("systemctl start") != std::string::npos && line.ends_with(unit);
        });
    };
    EXPECT_EQ(starts("twinsite-arbiter"), 4);
    EXPECT_EQ(starts("twinsite-watchdog"), 0);
    hosts->cluster.votes->voters.back().has_vote = true;
    EXPECT_THAT(execute(hosts, AddWitnessRequest()), ::testing::HasSubstr("is not present"));
    EXPECT_EQ(starts("twinsite-watchdog"), 4);
    const std::string cib = site::to_text(hosts->cluster.cib);
    EXPECT_THAT(cib, ::testing::HasSubstr("twinsite-level-h1-power"));
    EXPECT_THAT(cib, ::testing::Not(::testing::HasSubstr("twinsite-level-h1-time")));
}

TEST_F(GainingWitness, needs_every_node) {
    hosts->cluster.state.nodes.back().online = false;
    EXPECT_THAT(execute(hosts, AddWitnessRequest()), ::testing::HasSubstr("h4 is offline"));
    EXPECT_FALSE(site::is_arbitrated(hosts->cluster.cib));
}

TEST_F(GainingWitness, arbiters_restart_before_corosync_gets_other_times) {
    execute(hosts, AddWitnessRequest());
    edit(hosts, setting({"corosync", "token_ms"}, "4000"));
    hosts->nodes.log.clear();
    ASSERT_EQ(execute(hosts, SyncRequest()), "");
    const auto& log = hosts->nodes.log;
    EXPECT_LT(std::ranges::find(log, "h4$ systemctl try-restart twinsite-arbiter"),
              std::ranges::find(log, "h1$ corosync-cfgtool -R"));
}

} // namespace
} // namespace twinsite::operations
