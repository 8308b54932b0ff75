// Which frames get where in the lab, and what a PDU's wire makes of them.
#include "lab/wires/frame.hpp"
#include "lab/wires/wiring.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>
#include <string>
#include <vector>

namespace twinsite::wires {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class Cables : public ::testing::Test {
protected:
    Wiring wiring{{{"a.cluster", "cluster", {"rz1"}},
                   {"b.cluster", "cluster", {"rz1"}},
                   {"c.cluster", "cluster", {"rz2"}},
                   {"a.storage", "storage", {"rz1"}},
                   {"c.storage", "storage", {"rz2"}},
                   {"witness", "cluster", {"rz1", "rz2"}}}};

    /// Whom port FROM reaches.
    [[nodiscard]] std::vector<std::string> reached(std::size_t from) const {
        std::vector<std::string> names;
        for (const Port& to : wiring.ports()) {
            if (wiring.connects(wiring.ports()[from], to)) {
                names.push_back(to.name);
            }
        }
        return names;
    }
    void order(std::string_view command) { EXPECT_TRUE(wiring.command(command)) << command; }
};

TEST_F(Cables, each_network_is_one_while_the_sites_are_joined) {
    EXPECT_THAT(reached(0), ElementsAre("b.cluster", "c.cluster", "witness"));
    EXPECT_THAT(reached(3), ElementsAre("c.storage"));
}

TEST_F(Cables, a_cut_between_the_sites_parts_one_network_and_the_witness_joins_nobody) {
    order("cut sites cluster");
    EXPECT_THAT(reached(0), ElementsAre("b.cluster", "witness"));
    EXPECT_THAT(reached(2), ElementsAre("witness"));
    EXPECT_THAT(reached(3), ElementsAre("c.storage"));
    EXPECT_THAT(reached(5), ElementsAre("a.cluster", "b.cluster", "c.cluster"));
    order("join sites cluster");
    EXPECT_THAT(reached(0), ElementsAre("b.cluster", "c.cluster", "witness"));
}

TEST_F(Cables, the_witness_loses_one_site) {
    order("cut witness rz1");
    EXPECT_THAT(reached(5), ElementsAre("c.cluster"));
    EXPECT_THAT(reached(0), ElementsAre("b.cluster", "c.cluster"));
}

TEST_F(Cables, a_node_loses_one_network) {
    order("cut a.cluster");
    EXPECT_THAT(reached(0), IsEmpty());
    EXPECT_THAT(reached(1), ElementsAre("c.cluster", "witness"));
    EXPECT_THAT(reached(3), ElementsAre("c.storage"));
}

TEST_F(Cables, latency_applies_only_between_the_sites) {
    const auto delay = [&](std::size_t from, std::size_t to) {
        return wiring.delay(wiring.ports()[from], wiring.ports()[to]).count();
    };
    EXPECT_EQ(delay(0, 2), 0);
    order("latency 1000");
    EXPECT_FALSE(wiring.command("latency -1"));
    EXPECT_FALSE(wiring.command("latency 1ms"));
    EXPECT_EQ(delay(0, 2), 500);
    EXPECT_EQ(delay(4, 3), 500);
    EXPECT_EQ(delay(0, 1), 0);
    EXPECT_EQ(delay(0, 5), 0);
}

TEST_F(Cables, a_port_carries_the_vlans_that_it_is_given) {
    order("access a.cluster 20");
    order("deny b.cluster 20");
    const auto& ports = wiring.ports();
    EXPECT_TRUE(wiring.carries(ports[0], 20) && wiring.carries(ports[1], 30));
    EXPECT_FALSE(wiring.carries(ports[0], 0) || wiring.carries(ports[1], 20));
    const Frame plain(60, 7);
    EXPECT_EQ(vlan_of(in_vlan(plain, 4094)), 4094);
    EXPECT_EQ(in_vlan(in_vlan(plain, 20), 0), plain);
}

TEST_F(Cables, what_is_no_command_changes_nothing) {
    for (const char* text : {"", "cut", "cut sites", "cut nobody", "mend a.cluster", "cut a b c"}) {
        EXPECT_FALSE(wiring.command(text)) << text;
    }
    EXPECT_THAT(reached(0), ElementsAre("b.cluster", "c.cluster", "witness"));
}

const Host node{parse_mac("02:77:00:00:00:01").value(), {10, 77, 1, 11}};
const Host pdu{parse_mac("02:77:ff:00:00:00").value(), {10, 77, 1, 31}};

TEST(WireFrames, a_question_for_an_address_is_answered_by_its_owner_only) {
    Frame question(42);
    const auto put = [&](std::size_t at, FrameView bytes) {
        std::copy(bytes.begin(), bytes.end(), question.begin() + static_cast<std::ptrdiff_t>(at));
    };
    put(6, node.mac);
    put(12, Frame{8, 6, 0, 1, 8, 0, 6, 4, 0, 1});
    put(22, node.mac);
    put(28, node.address);
    put(38, pdu.address);
    const auto answer = answer_arp(question, pdu);
    ASSERT_TRUE(answer);
    EXPECT_EQ(destination_of(*answer), node.mac);
    EXPECT_EQ(source_of(*answer), pdu.mac);
    EXPECT_FALSE(answer_arp(question, node));
    EXPECT_FALSE(answer_arp(FrameView(question).first(41), pdu));
}

TEST(WireFrames, a_datagram_survives_the_way_there_and_back) {
    const Datagram sent{
        .from = node, .from_port = 4000, .to = pdu, .to_port = 161, .payload = {1, 2}};
    const auto frames = make_udp(sent, 7);
    ASSERT_EQ(frames.size(), 1U);
    const auto got = parse_udp(frames[0]);
    ASSERT_TRUE(got);
    EXPECT_EQ(got->from.address, node.address);
    EXPECT_EQ(got->from_port, 4000);
    EXPECT_EQ(got->to_port, 161);
    EXPECT_THAT(got->payload, ElementsAre(1, 2));
    for (std::size_t size = 0; size < frames[0].size(); ++size) {
        EXPECT_FALSE(parse_udp(FrameView(frames[0]).first(size))) << size;
    }
}

TEST(WireFrames, a_long_answer_goes_in_fragments) {
    Datagram sent{.from = pdu, .from_port = 161, .to = node, .to_port = 4000, .payload = {}};
    sent.payload.resize(3000);
    std::iota(sent.payload.begin(), sent.payload.end(), std::uint8_t{0});
    const auto frames = make_udp(sent, 7);
    ASSERT_EQ(frames.size(), 3U);
    std::size_t carried = 0;
    for (const Frame& frame : frames) {
        EXPECT_LE(frame.size(), 1514U);
        const std::size_t place = (unsigned{frame[20]} << 8U | frame[21]) & 0x1fffU;
        EXPECT_EQ(place * 8, carried);
        carried += frame.size() - 34;
        EXPECT_EQ((frame[20] & 0x20U) != 0, carried < 3008) << "more follow";
    }
    EXPECT_EQ(carried, 3008U);
}

} // namespace
} // namespace twinsite::wires
