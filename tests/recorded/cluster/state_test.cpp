// What crm_simulate of each Pacemaker prints of one CIB, in which much goes on at once.
#include <twinsite/base/file.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/cluster/simulation.hpp>

#include <gtest/gtest.h>

#include <filesystem>

namespace twinsite::cluster {
namespace {

std::string recorded(const std::string& name) {
    return read_file(std::filesystem::path(TWINSITE_RECORDED) / name).value();
}

class RecordedState : public ::testing::TestWithParam<const char*> {
protected:
    void SetUp() override {
        const auto parsed = parse_state(parse_cib(recorded("cib.xml")).value(),
                                        recorded(std::string("crm_simulate-") + GetParam()));
        ASSERT_TRUE(parsed) << parsed.error().message;
        state = *parsed;
    }
    const site::ResourceState& resource(const char* id) { return *state.resource(id); }

    site::ClusterState state;
};

TEST_P(RecordedState, tells_how_the_nodes_are) {
    ASSERT_EQ(state.nodes.size(), 4U);
    EXPECT_TRUE(state.quorate);
    EXPECT_EQ(state.dc, "rz1-a");
    EXPECT_TRUE(state.node("rz1-a")->online);
    EXPECT_FALSE(state.node("rz1-a")->standby);
    EXPECT_TRUE(state.node("rz1-b")->standby);
    EXPECT_FALSE(state.node("rz2-b")->online);
    EXPECT_TRUE(state.node("rz2-b")->unclean) << "lost and not yet fenced";
}

TEST_P(RecordedState, tells_attributes_also_of_a_node_that_is_gone) {
    EXPECT_EQ(state.node("rz2-b")->attributes.at("site"), "rz2");
    EXPECT_EQ(state.node("rz2-a")->attributes.at("master-mirror_red"), "1000") << "a transient one";
}

TEST_P(RecordedState, tells_where_resources_run) {
    ASSERT_EQ(resource("target_red").running.size(), 1U) << "in a group";
    EXPECT_EQ(resource("target_red").running[0].node, "rz2-a");
    EXPECT_EQ(resource("mirror_red").running.size(), 2U);
    EXPECT_EQ(state.resources.count("mirror_red:0"), 0U);
}

TEST_P(RecordedState, a_copy_that_is_being_demoted_is_still_promoted) {
    EXPECT_EQ(resource("mirror_red").promoted_on(), "rz2-a");
    EXPECT_EQ(resource("mirror_red").pending, "Demoting");
    EXPECT_EQ(resource("vm_blau").pending, "Migrating");
    EXPECT_EQ(resource("vm_rot").pending, "");
}

TEST_P(RecordedState, tells_what_has_failed_and_what_is_nobodys) {
    EXPECT_TRUE(resource("vm_rot").failed);
    EXPECT_TRUE(resource("vm_rot").managed);
    EXPECT_FALSE(resource("vm_cyan").failed);
    EXPECT_FALSE(resource("vm_cyan").managed);
}

TEST_P(RecordedState, tells_the_clusters_options) {
    EXPECT_EQ(state.properties.at("stonith-enabled"), "true");
}

INSTANTIATE_TEST_SUITE_P(Pacemaker, RecordedState, ::testing::Values("2.1.5.xml", "3.0.0.xml"),
                         [](const auto& each) {
                             return std::string("v") + each.param[0] + "_" + each.param[2];
                         });

TEST(SchedulersAnswer, without_a_status_is_an_error) {
    const site::Xml cib{"cib", {}, {}};
    for (const char* bad :
         {"", "Connection refused", "<pacemaker-result/>",
          "<pacemaker-result><status code=\"105\" message=\"No such object\"/></pacemaker-result>",
          "<pacemaker-result><status code=\"0\" message=\"OK\"/></pacemaker-result>"}) {
        EXPECT_EQ(parse_state(cib, bad).error().kind, ErrorKind::protocol) << bad;
    }
}

} // namespace
} // namespace twinsite::cluster
