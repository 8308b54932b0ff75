#include "lib/site/check/grants.hpp"
#include "tests/unit/grant/fake_service.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/operations/reservations.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

constexpr const char* guest_on_red =
    "<domain><name>rot</name><uuid>1</uuid><devices><disk><source protocol='iscsi' "
    "name='iqn.2026-11.com.example:red/0'><host name='a'/></source></disk></devices></domain>";

/// The example topology, in which only rot is running.
struct GrantCluster {
    explicit GrantCluster(bool with_grants = true) {
        std::string text = read_file(TWINSITE_SOURCE_DIR "/examples/two-sites.json").value();
        const std::string key = R"(, "grant_volume": "reserved")";
        fake = std::make_shared<testing::FakeEnvironment>(
            with_grants ? text : text.erase(text.find(key), key.size()));
        fake->cluster.state.resources["vm_rot"].running = {{"rz1-b"}};
        fake->nodes.on_program = [](const std::string&, const deploy::Program&) {
            process::Output output;
            output.out = guest_on_red;
            return output;
        };
    }
    [[nodiscard]] Operation recovery(const std::string& lun = "red") const {
        return make_operation("grant recover", RecoverGrantsRequest{lun, false, service});
    }

    std::shared_ptr<testing::FakeEnvironment> fake;
    std::shared_ptr<testing::FakeGrantService> service =
        std::make_shared<testing::FakeGrantService>();
};

TEST(GrantOperations, recovery_keeps_the_operation_contract) {
    testing::expect_operation_contract([] {
        const GrantCluster cluster;
        cluster.service->lose_record();
        return testing::OperationCase{cluster.fake, cluster.recovery(), [cluster] {
                                          return std::to_string(cluster.service->grants().size());
                                      }};
    });
}

TEST(GrantOperations, recovery_registers_running_vms_and_retries_refused_starts) {
    const GrantCluster cluster;
    cluster.service->lose_record();
    cluster.fake->cluster.state.resources["vm_rosa"].failures = {{"rz1-a", "start", "no grant: x"}};
    EXPECT_FALSE(cluster.fake->execute(cluster.recovery()).error);
    EXPECT_EQ(cluster.service->grants().at(0).initiator, "iqn.2008-11.org.linux-kvm:1");
    EXPECT_THAT(cluster.fake->nodes.log,
                ::testing::Contains(HasSubstr("--cleanup --resource vm_rosa")));
    EXPECT_TRUE(cluster.fake->execute(cluster.recovery("green")).error);
}

TEST(GrantOperations, recovery_does_not_choose_between_two_instances) {
    const GrantCluster cluster;
    cluster.fake->cluster.state.resources["vm_rot"].running.push_back({"rz2-b"});
    EXPECT_TRUE(cluster.fake->execute(cluster.recovery()).findings_remain);
    EXPECT_TRUE(cluster.service->grants().empty());
}

TEST(GrantOperations, a_manual_acquisition_is_not_undone_by_recovery) {
    const GrantCluster cluster;
    const AcquireGrantsRequest request{.file =
                                           cluster.fake->directory.write("rot.xml", guest_on_red),
                                       .to = cluster.fake->directory.path() / "new.xml",
                                       .client = cluster.service};
    cluster.fake->preview(make_operation("grant acquire", request));
    EXPECT_TRUE(cluster.service->grants().empty());
    EXPECT_FALSE(cluster.fake->execute(make_operation("grant acquire", request)).error);
    EXPECT_TRUE(cluster.fake->execute(make_operation("grant acquire", request)).error); // it exists
    EXPECT_TRUE(cluster.fake->execute(cluster.recovery()).findings_remain);
    EXPECT_THAT(read_file(request.to).value(),
                HasSubstr(cluster.service->grants().at(0).initiator));
}

TEST(GrantOperations, enforcement_is_refused_while_a_vm_runs_without_a_grant) {
    const GrantCluster cluster(false);
    Environment& env = cluster.fake->env;
    site::Topology topology = load_topology(GrantCluster().fake->env).value();
    Live live = read_cluster(env).value();
    const auto refused = check_ready_for_grants(env, topology, live);
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("rot is running without a grant"));
    EXPECT_TRUE(check_ready_for_grants(env, topology, {live.cib, {}}));
    for (site::Lun& lun : topology.luns) {
        lun.target.grant_enforce = false;
    }
    EXPECT_TRUE(check_ready_for_grants(env, topology, live));
}

/// The target starts when its failure is cleared while the reset is permitted.
testing::OperationCase reservation_reset(const std::string& reason) {
    const auto fake = GrantCluster().fake;
    site::ResourceState& target = fake->cluster.state.resources["target_red"];
    target.running.clear();
    target.failures = {{"rz1-a", "start", reason}};
    const auto permitted = std::make_shared<bool>(false);
    fake->nodes.on_program = [&target, permitted](const std::string&, const deploy::Program& run) {
        if (run.argv.back().ends_with(":red.reset-reservations")) {
            *permitted = run.argv.front() == "touch";
        } else if (run.argv.front() == "crm_resource" && *permitted) {
            target.running = {{"rz1-a"}};
        }
        return process::Output();
    };
    return {fake, make_operation("reservation reset", ResetReservationsRequest{"red"}),
            [&target] { return std::to_string(target.running.size()); }};
}

TEST(ReservationReset, keeps_the_operation_contract) {
    testing::expect_operation_contract([] { return reservation_reset("damaged reservations: x"); });
}

TEST(ReservationReset, is_refused_after_other_failures) {
    const auto fake = reservation_reset("portal is missing").fake;
    const auto refused = plan(fake->env, ResetReservationsRequest{"red"});
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("has not reported damaged"));
}

TEST(GrantFindings, name_what_is_missing) {
    site::Topology topology = load_topology(GrantCluster().fake->env).value();
    EXPECT_TRUE(site::check_grants(topology).empty());
    site::Target& target = topology.luns.front().target;
    target.grant_enforce = false;
    EXPECT_EQ(site::check_grants(topology).at(0).code, "grants-not-enforced");
    target.grant_volume.clear();
    EXPECT_EQ(site::check_grants(topology).at(0).code, "grants-off");
    target.implementation = "tgt";
    EXPECT_EQ(site::check_grants(topology).at(0).code, "grants-unavailable");
    topology.vms.clear();
    EXPECT_TRUE(site::check_grants(topology).empty());
}

} // namespace
} // namespace twinsite::operations
