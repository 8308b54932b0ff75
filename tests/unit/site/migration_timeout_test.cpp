#include "tests/support/topologies.hpp"

#include <twinsite/site/check.hpp>
#include <twinsite/site/import.hpp>
#include <twinsite/site/migration_timeout.hpp>
#include <twinsite/site/render.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;

Topology with_large_vm() {
    Topology topology = testing::example_topology();
    topology.vms.front().memory_mib = 262'144;
    topology.migration.speed_mib = 200;
    topology.migration.link_mbit = 10'000;
    return topology;
}

std::vector<Finding> about_timeouts(const Topology& topology) {
    auto findings = check(topology);
    std::erase_if(findings,
                  [](const Finding& each) { return each.code != "migration-timeout-too-short"; });
    return findings;
}

TEST(MigrationTimeout, follows_from_the_memory_and_the_slower_of_limit_and_link) {
    struct Row {
        std::int64_t memory_mib, speed_mib, link_mbit, common, own, expected;
    };
    for (const Row& row : std::vector<Row>{{0, 0, 0, 0, 0, 1800},
                                           {4096, 0, 0, 0, 0, 1800},
                                           {65'536, 0, 0, 0, 0, 3300},
                                           {65'536, 500, 0, 0, 0, 3300},
                                           {65'536, 0, 10'000, 0, 0, 1800},
                                           {262'144, 200, 10'000, 0, 0, 3933},
                                           {262'144, 0, 0, 600, 0, 600},
                                           {262'144, 0, 0, 600, 90, 90},
                                           {std::int64_t{1} << 40, 0, 1, 0, 0, 604'800}}) {
        Migration migration;
        migration.speed_mib = row.speed_mib;
        migration.link_mbit = row.link_mbit;
        migration.timeout = row.common;
        Vm vm;
        vm.memory_mib = row.memory_mib;
        vm.migration_timeout = row.own;
        EXPECT_EQ(migration_timeout_s(migration, vm), row.expected) << row.memory_mib;
    }
}

TEST(MigrationTimeout, is_rendered_with_the_downtime_limit) {
    Topology topology = with_large_vm();
    topology.migration.max_downtime_ms = 2000;
    const std::string cib = to_text(render_cib(topology));
    EXPECT_THAT(cib, HasSubstr(R"(name="migrate_to" interval="0s" timeout="3933s")"));
    EXPECT_THAT(cib, HasSubstr(R"(name="migration_max_downtime" value="2000")"));
}

TEST(MigrationTimeout, is_imported_unless_it_is_a_default) {
    for (const auto& [configured, expected] :
         std::vector<std::pair<int, int>>{{0, 0}, {300, 0}, {90, 90}, {100'000, 100'000}}) {
        Topology topology = testing::example_topology();
        topology.vms.front().migration_timeout = configured;
        const auto imported = import_cib(render_cib(topology), {});
        ASSERT_TRUE(imported);
        EXPECT_EQ(imported->topology.vms.at(0).migration_timeout, expected);
    }
}

TEST(MigrationTimeout, that_is_too_short_for_the_memory_is_a_finding) {
    Topology topology = with_large_vm();
    EXPECT_TRUE(about_timeouts(topology).empty());
    topology.migration.timeout = 1310;
    const auto findings = about_timeouts(topology);
    ASSERT_EQ(findings.size(), 1U);
    EXPECT_EQ(findings[0].problem, "a migration of rot is canceled after 1310 s, but copying its "
                                   "262144 MiB of memory once can take 1311 s");
    topology.vms.front().migration_timeout = 1311;
    EXPECT_TRUE(about_timeouts(topology).empty());
}

} // namespace
} // namespace twinsite::site
