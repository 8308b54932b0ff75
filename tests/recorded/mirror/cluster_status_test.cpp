// crm_mon's XML: 2.1.5's of a cluster of two, its peer online, lost, and gone; 3.0.0's of four.
#include "agents/mirror/handler/handler.hpp"

#include <twinsite/base/file.hpp>

#include <gtest/gtest.h>

namespace twinsite::mirror {
namespace {

PeerInCluster parsed(std::string_view name, const std::string& own = "rz2-a",
                     const std::string& peer = "rz1-a") {
    return parse_cluster_status(
               read_file(std::filesystem::path(TWINSITE_RECORDED) / name).value(),
               {.resource = "red", .mirror = "mirror_red", .peer = peer, .own_node = own})
        .value();
}

TEST(RecordedClusterStatus, a_peer_that_is_online_and_promoted) {
    const auto seen = parsed("crm_mon-2.1.5-online.xml");
    EXPECT_EQ(seen.node, PeerNode::online);
    EXPECT_EQ(seen.replica, PeerReplica::promoted);
    EXPECT_TRUE(seen.quorum);
    EXPECT_EQ(seen.clone, "mirror_red-clone");
    EXPECT_EQ(seen.banned_node, "rz2-a");
    EXPECT_EQ(seen.accepted_loss, "true");
    EXPECT_EQ(seen.peer_id, 1U);
}

TEST(RecordedClusterStatus, the_same_from_the_other_side) {
    const auto seen = parsed("crm_mon-2.1.5-online.xml", "rz1-a", "rz2-a");
    EXPECT_EQ(seen.replica, PeerReplica::unpromoted);
    EXPECT_EQ(seen.accepted_loss, "") << "accepted on the other node only";
}

TEST(RecordedClusterStatus, a_lost_peer_is_not_down) {
    EXPECT_EQ(parsed("crm_mon-2.1.5-unclean.xml").node, PeerNode::unclean);
}

TEST(RecordedClusterStatus, a_fenced_peer_is_down) {
    EXPECT_EQ(parsed("crm_mon-2.1.5-down.xml").node, PeerNode::down);
}

TEST(RecordedClusterStatus, pacemaker_3_says_the_same) {
    const auto seen = parsed("crm_mon-3.0.0.xml", "rz1-a", "rz2-a");
    EXPECT_EQ(seen.node, PeerNode::online);
    EXPECT_EQ(seen.replica, PeerReplica::promoted);
    EXPECT_TRUE(seen.quorum);
    EXPECT_EQ(seen.clone, "mirror_red-clone");
    EXPECT_EQ(parsed("crm_mon-3.0.0.xml", "rz1-a", "rz2-b").node, PeerNode::unclean);
}

TEST(RecordedClusterStatus, where_nobody_is_fenced_a_lost_peer_may_live) {
    std::string xml =
        read_file(std::filesystem::path(TWINSITE_RECORDED) / "crm_mon-2.1.5-down.xml").value();
    const std::string enabled = "stonith-enabled=\"true\"";
    xml.replace(xml.find(enabled), enabled.size(), "stonith-enabled=\"false\"");
    EXPECT_EQ(
        parse_cluster_status(
            xml, {.resource = "red", .mirror = "mirror_red", .peer = "rz1-a", .own_node = "x"})
            ->node,
        PeerNode::unclean);
}

TEST(RecordedClusterStatus, fencing_is_known_by_its_newer_name_too) {
    const std::string recorded =
        read_file(std::filesystem::path(TWINSITE_RECORDED) / "crm_mon-2.1.5-down.xml").value();
    const std::string older = "stonith-enabled=\"true\"";
    for (const auto& [newer, state] : {std::pair{"fencing-enabled=\"true\"", PeerNode::down},
                                       std::pair{"fencing-enabled=\"false\"", PeerNode::unclean},
                                       std::pair{"", PeerNode::unclean}}) {
        std::string xml = recorded;
        xml.replace(xml.find(older), older.size(), newer);
        EXPECT_EQ(
            parse_cluster_status(
                xml, {.resource = "red", .mirror = "mirror_red", .peer = "rz1-a", .own_node = "x"})
                ->node,
            state)
            << newer;
    }
}

TEST(RecordedClusterStatus, a_node_the_cluster_does_not_know_is_unknown) {
    EXPECT_EQ(parsed("crm_mon-2.1.5-online.xml", "rz2-a", "rz9-z").node, PeerNode::unknown);
}

TEST(RecordedClusterStatus, anything_else_is_an_error) {
    for (const char* bad :
         {"", "<x/>", "crm_mon: Connection to cluster failed", "<pacemaker-result"}) {
        EXPECT_EQ(parse_cluster_status(bad, {}).error().kind, ErrorKind::protocol) << bad;
    }
}

} // namespace
} // namespace twinsite::mirror
