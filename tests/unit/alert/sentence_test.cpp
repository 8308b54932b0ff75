// What an admin reads of each event, and which events wake nobody.
#include "agents/alert/sentence.hpp"
#include "tests/support/topologies.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

namespace twinsite::alert {
namespace {

using Variables = std::map<std::string, std::string>;

Event event_of(const Variables& variables) {
    return read_event([&](const char* name) {
               const auto found =
                   variables.find(std::string(name).substr(std::string_view("CRM_alert_").size()));
               return found == variables.end() ? std::string() : found->second;
           })
        .value();
}

struct Row {
    Variables given;
    std::string reason;
    std::string told; ///< "": nothing
};

TEST(AlertSentence, each_event_in_one_sentence) {
    const std::vector<Row> rows{
        {{{"kind", "node"}, {"node", "rz1-a"}, {"desc", "lost"}}, "", "rz1-a left the cluster"},
        {{{"kind", "node"}, {"node", "rz1-a"}, {"desc", "member"}},
         "",
         "rz1-a rejoined the cluster"},
        {{{"kind", "fencing"}, {"node", "rz1-a"}, {"task", "reboot"}, {"rc", "0"}},
         "",
         "rz1-a was fenced (reboot): its resources will be recovered on other nodes"},
        {{{"kind", "fencing"},
          {"node", "rz1-a"},
          {"task", "st_notify_fence"},
          {"desc", "Operation off of rz1-a by rz2-a for c@rz2-a: No such device"},
          {"rc", "-19"}},
         "",
         "rz1-a could not be fenced, and its resources stay down until it is confirmed to be off: "
         "Operation off of rz1-a by rz2-a for c@rz2-a: No such device; see twinsite status"},
        {{{"kind", "fencing"}, {"node", "rz1-a"}, {"task", "on"}, {"rc", "0"}}, "", ""},
        {{{"kind", "fencing"}, {"desc", "A fencing device (fence_rz1-a) was added"}}, "", ""},
        {{{"kind", "resource"},
          {"node", "rz1-a"},
          {"rsc", "vm_rot"},
          {"task", "monitor"},
          {"interval", "10s"},
          {"rc", "7"},
          {"target_rc", "0"},
          {"desc", "not running"}},
         "qemu was killed by signal 9",
         "VM rot failed on rz1-a (monitor): qemu was killed by signal 9"},
        {{{"kind", "resource"},
          {"node", "rz2-a"},
          {"rsc", "fence_rz1-a"},
          {"task", "start"},
          {"rc", "1"},
          {"status", "2"},
          {"desc", "Timed Out"}},
         "",
         "Fence_rz1-a failed on rz2-a (start): Timed Out"},
        {{{"kind", "resource"},
          {"node", "rz1-a"},
          {"rsc", "mirror_red"},
          {"task", "monitor"},
          {"interval", "10s"},
          {"rc", "191"},
          {"target_rc", "8"},
          {"desc", "Promoted degraded"}},
         "I/O STANDS STILL",
         "The mirror of LUN red is running on rz1-a, but needs attention: I/O STANDS STILL"},
        {{{"kind", "resource"},
          {"node", "rz1-b"},
          {"rsc", "vm_rot"},
          {"task", "monitor"},
          {"interval", "0s"},
          {"rc", "5"},
          {"target_rc", "7"}},
         "",
         ""},
        {{{"kind", "resource"}, {"node", "rz2-a"}, {"rsc", "mirror_red"}, {"task", "promote"}},
         "",
         "LUN red is now promoted on rz2-a, outside its home site rz1"},
        {{{"kind", "resource"}, {"node", "rz1-a"}, {"rsc", "mirror_red"}, {"task", "promote"}},
         "",
         ""},
        {{{"kind", "resource"}, {"node", "rz2-b"}, {"rsc", "vm_rot"}, {"task", "migrate_from"}},
         "",
         "VM rot is now running on rz2-b, outside its home site rz1"},
        {{{"kind", "resource"}, {"node", "rz2-b"}, {"rsc", "vm_rot"}, {"task", "stop"}}, "", ""},
        {{{"kind", "attribute"}, {"node", "rz1-a"}}, "", ""},
    };
    const site::Topology topology = testing::example_topology();
    for (const Row& row : rows) {
        EXPECT_EQ(sentence(event_of(row.given), &topology, row.reason).value_or(""), row.told);
    }
}

TEST(AlertSentence, a_cancelled_or_pending_action_has_no_result) {
    for (const char* status : {"1", "-1"}) {
        for (const char* code : {"0", "1", "8", "190", "191", "193"}) {
            const Event event = event_of({{"kind", "resource"},
                                          {"rsc", "vm_rot"},
                                          {"task", "monitor"},
                                          {"interval", "10000"},
                                          {"status", status},
                                          {"rc", code}});
            EXPECT_FALSE(has_reason(event));
            EXPECT_EQ(sentence(event, nullptr, ""), std::nullopt) << status << " " << code;
        }
    }
}

TEST(AlertSentence, the_second_promotion_of_a_converged_lun_is_normal) {
    site::Topology topology = testing::example_topology();
    for (site::Lun& lun : topology.luns) {
        lun.target = {};
    }
    const Event event = event_of(
        {{"kind", "resource"}, {"node", "rz2-a"}, {"rsc", "mirror_red"}, {"task", "promote"}});
    EXPECT_EQ(sentence(event, &topology, ""), std::nullopt);
}

TEST(AlertSentence, no_recovery_is_promised_for_a_node_that_may_only_be_contained) {
    site::Topology topology = testing::example_topology();
    topology.policy.isolation = site::Isolation::arbitrated;
    EXPECT_EQ(
        sentence(event_of({{"kind", "fencing"}, {"node", "rz2-a"}, {"task", "off"}}), &topology,
                 ""),
        "rz2-a was fenced (off), or is contained in the other partition; see twinsite status");
}

TEST(AlertSentence, one_node_speaks_of_what_all_are_told) {
    const std::vector<std::string> members{"rz2-b", "rz1-b", "rz2-a"};
    EXPECT_TRUE(speaks("rz1-b", members));
    EXPECT_FALSE(speaks("rz2-a", members));
    EXPECT_TRUE(speaks("rz2-a", {})) << "twice is better than not at all";
}

TEST(AlertSentence, a_reason_is_that_of_this_failure_and_not_of_an_older_one) {
    const Event event = event_of({{"kind", "resource"},
                                  {"rsc", "vm_rot"},
                                  {"task", "monitor"},
                                  {"rc", "7"},
                                  {"timestamp_epoch", "2000"}});
    const auto status = [](std::string_view changed) {
        return fmt::format(R"(<lrm_resource id="vm_rot">)"
                           R"(<lrm_rsc_op operation="start" rc-code="7" last-rc-change="2000"/>)"
                           R"(<lrm_rsc_op operation="monitor" rc-code="7" last-rc-change="{}" )"
                           R"(exit-reason="qemu is gone"/></lrm_resource>)",
                           changed);
    };
    EXPECT_EQ(reason_in(event, status("1999")).value(), "qemu is gone");
    EXPECT_EQ(reason_in(event, status("1000")).error().kind, ErrorKind::not_found);
    EXPECT_FALSE(reason_in(event, "<lrm_resource"));
}

TEST(AlertSentence, who_starts_it_by_hand_is_told_what_it_is) {
    const auto event = read_event([](const char*) { return std::string(); });
    ASSERT_FALSE(event);
    EXPECT_THAT(event.error().message, ::testing::HasSubstr("pcs alert create"));
}

} // namespace
} // namespace twinsite::alert
