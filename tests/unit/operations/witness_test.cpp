#include "tests/unit/operations/fake_hosts.hpp"

#include <twinsite/operations/provision.hpp>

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

} // namespace
} // namespace twinsite::operations
