#include "tests/unit/assessment/healthy_cluster.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/operations/inspection.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

TEST(ReadStatus, shows_an_operation_until_it_is_finished) {
    const testing::HealthyCluster healthy;
    testing::FakeEnvironment fake(testing::example_text());
    fake.cluster.cib = healthy.snapshot.cib;
    fake.cluster.state = healthy.snapshot.state;
    const auto findings = [&] { return read_status(fake.env, healthy.topology).value().findings; };

    Status result = fail(ErrorKind::timeout, "no answer");
    Plan steps;
    steps.steps.push_back({.name = "resize", .run = [&] { return result; }});
    const Operation operation{"lun grow red", [&](Environment&) { return steps; }};

    ASSERT_TRUE(fake.execute(operation).error);
    const auto found = findings();
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].code, "operation-unfinished");
    EXPECT_EQ(found[0].severity, site::Severity::warning);
    EXPECT_THAT(found[0].problem, ::testing::HasSubstr("no answer"));
    EXPECT_THAT(found[0].remedy, ::testing::HasSubstr("twinsite lun grow red --yes"));

    result = {};
    ASSERT_FALSE(fake.execute(operation).error);
    EXPECT_TRUE(findings().empty());
}

} // namespace
} // namespace twinsite::operations
