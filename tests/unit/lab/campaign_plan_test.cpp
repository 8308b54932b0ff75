#include "lab/campaign/dice.hpp"
#include "lab/campaign/kinds.hpp"
#include "lab/campaign/planner.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace twinsite::lab {
namespace {

SitePlan two_sites(bool witness) {
    SitePlan plan;
    plan.node_names = {"a1", "a2", "b1", "b2"};
    plan.nodes = {{"a1", {"a", true, true}},
                  {"a2", {"a", false, true}},
                  {"b1", {"b", true, true}},
                  {"b2", {"b", false, true}}};
    plan.luns = {{"red", {"a", {0}, {"a1", "b1"}, false}}};
    plan.guests = {{"rot", {"a", "red", "red", 0}}};
    plan.pdus = {"pdu-a"};
    plan.witness = witness;
    plan.arbitrated = witness;
    plan.grants = witness;
    plan.luns.at("red").multipath = witness;
    return plan;
}

TEST(Dice, repeats_itself_on_every_machine) {
    Dice dice(1);
    EXPECT_EQ(dice.next(), 0x910a2dec89025cc1U);
    EXPECT_EQ(dice.next(), 0xbeeb8da1658eec67U);
}

TEST(CampaignPlan, the_same_seed_plans_the_same_round) {
    const SitePlan plan = two_sites(true);
    for (unsigned number = 1; number < 50; ++number) {
        const auto seed = seed_of_round(7, number);
        EXPECT_EQ(plan_round(seed, plan), plan_round(seed, plan));
        EXPECT_NE(plan_round(seed, plan), plan_round(seed_of_round(8, number), plan));
    }
}

TEST(CampaignPlan, every_kind_is_played_and_only_where_it_can_happen) {
    for (const bool witness : {false, true}) {
        const SitePlan plan = two_sites(witness);
        std::set<std::string> played;
        for (unsigned number = 1; number < 400; ++number) {
            const auto faults = plan_round(seed_of_round(1, number), plan, 5);
            EXPECT_FALSE(faults.empty());
            EXPECT_LE(faults.size(), 5U);
            for (const Fault& fault : faults) {
                played.insert(fault.kind);
                EXPECT_GE(fault.at, 0);
            }
        }
        EXPECT_EQ(played.contains("witness-cut"), witness);
        EXPECT_EQ(played.contains("false-confirm"), plan.grants);
        EXPECT_EQ(played.contains("fabric-cut"), plan.luns.at("red").multipath);
        EXPECT_EQ(played.size(), fault_kinds().size() - (witness ? 0 : 15));
    }
}

TEST(CampaignPlan, slow_migrations_and_unfit_hosts_meet_a_command) {
    const std::set<std::string> commands{"drain", "standby", "move"};
    unsigned met = 0;
    for (unsigned number = 1; number < 100; ++number) {
        const auto faults = plan_round(seed_of_round(1, number), two_sites(true), 100);
        for (const Fault& fault : faults) {
            const auto is_command_meanwhile = [&](const Fault& other) {
                return commands.contains(other.kind) && fault.at < other.at &&
                       other.at < fault.ends();
            };
            if (fault.kind == "slow-migration" || fault.kind == "unfit-host") {
                EXPECT_TRUE(std::ranges::any_of(faults, is_command_meanwhile)) << to_text(faults);
                ++met;
            }
        }
    }
    EXPECT_GT(met, 20U);
}

TEST(CampaignPlan, what_is_broken_for_a_time_is_repaired) {
    const SitePlan plan = two_sites(true);
    for (const FaultKind& kind : fault_kinds()) {
        for (const std::string& target : kind.targets(plan)) {
            const Fault fault{std::string(kind.name), target, 0, 5};
            EXPECT_FALSE(kind.strike(fault).empty()) << kind.name;
            const bool by_itself = kind.longest == 0 || kind.name == "agents-killed";
            EXPECT_EQ(kind.repair(fault).empty(), by_itself) << kind.name;
        }
    }
}

TEST(CampaignPlan, a_round_is_read_back_from_its_text) {
    const SitePlan plan = two_sites(true);
    for (unsigned number = 1; number < 100; ++number) {
        const auto faults = plan_round(seed_of_round(3, number), plan);
        const auto read = parse_faults(to_text(faults));
        ASSERT_TRUE(read) << read.error().message;
        EXPECT_EQ(to_text(*read), to_text(faults));
    }
}

TEST(CampaignPlan, what_is_no_fault_is_refused) {
    for (const char* text : {"power-cut", "power-cut a1", "earthquake a1 0+1", "power-cut a1 1",
                             "power-cut a1 -1+2", "power-cut a1 x+2", "power-cut a1 1+2s"}) {
        EXPECT_FALSE(parse_faults(text)) << text;
    }
}

} // namespace
} // namespace twinsite::lab
