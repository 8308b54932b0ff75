#include "lab/campaign/effects.hpp"
#include "lab/campaign/kinds.hpp"
#include "lab/campaign/restarts.hpp"

#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

SitePlan plan_with_two_luns(bool arbitrated) {
    SitePlan plan;
    plan.node_names = {"a1", "a2", "b1", "b2"};
    plan.nodes = {{"a1", {"a", true, true}},
                  {"a2", {"a", false, true}},
                  {"b1", {"b", true, true}},
                  {"b2", {"b", false, true}}};
    plan.luns = {{"red", {"a", {0}, {"a1", "b1"}}}, {"blue", {"b", {1}, {"a1", "b1"}}}};
    plan.guests = {{"rot", {"a", "red", "red", 0}}, {"blau", {"b", "blue", "blue", 0}}};
    plan.arbitrated = arbitrated;
    return plan;
}

enum class Required { never, always, if_arbitrated };

/// rot ran on a2.
struct RestartCase {
    Required required;
    const char* faults;
    double silent;
    double booted;
    std::vector<HostLoss> losses = {};
    double stalled = -1;
};

void expect_verdicts(const std::vector<RestartCase>& cases) {
    for (const RestartCase& each : cases) {
        const auto faults = parse_faults(each.faults);
        ASSERT_TRUE(faults) << each.faults;
        const Restart restart{"rot", "a2", each.silent, each.booted, each.stalled};
        for (const bool arbitrated : {false, true}) {
            const auto cause =
                cause_of(restart, plan_with_two_luns(arbitrated), *faults, each.losses);
            EXPECT_EQ(cause.has_value(),
                      each.required == Required::always ||
                          (arbitrated && each.required == Required::if_arbitrated))
                << each.faults << (arbitrated ? ", arbitrated: " : ": ") << cause.value_or("none");
        }
    }
}

TEST(Restarts, the_loss_of_its_host_requires_one) {
    expect_verdicts({
        {Required::always, "power-cut a2 10+5", 10, 20, {{"a2", 10.2}}},
        {Required::always, "link-cut sites 10+20", 25, 50, {{"a2", 26}}},
        {Required::always, "witness-cut witness 10+20", 25, 40, {{"a2", 26}}},
        {Required::always, "freeze a2 10+20", 10, 25},
        {Required::always, "protocol-blocked corosync:a2 10+20", 30, 35},
        {Required::never, "protocol-blocked drbd:a2 10+20", 30, 35},
        {Required::never, "power-cut a2 10+5", 100, 105, {{"a2", 10.2}}},
        {Required::never, "power-cut a2 50+5", 10, 15, {{"a2", 50.2}}},
        {Required::never, "freeze a2 10+20", 400, 405},
    });
}

TEST(Restarts, planned_work_requires_none_and_justifies_no_fencing) {
    expect_verdicts({
        {Required::never, "slow-migration - 0+60, drain a2 2+20", 150, 155},
        {Required::never, "slow-migration - 0+60, standby a1 2+20", 150, 155, {}, 10},
        {Required::never, "unfit-host a1 0+40, standby a2 2+20", 150, 155},
        {Required::never, "slow-migration - 0+60, shutdown a2 2+70", 60, 65, {{"a2", 70}}},
        {Required::never, "slow-shutdown b1:rot 0+30, twinsited-killed a2:twinsited 5+0", 30, 35},
        {Required::never, "drain a1 0+20, drain b1 5+20", 150, 155},
        {Required::never, "move a1:red:b:a 0+20", 10, 20, {{"a2", 10}}},
    });
}

TEST(Restarts, a_failure_elsewhere_requires_none) {
    expect_verdicts({
        {Required::never, "power-cut a1 10+5", 10, 60, {{"a1", 10.2}}},
        {Required::never, "power-cut a1 10+5", 170, 175, {{"a1", 10.2}}, 20},
        {Required::never, "standby a2 0+40, power-cut b2 10+5", 170, 175, {{"b2", 10.2}}},
        {Required::never, "standby a2 0+40, power-cut a1 10+5", 170, 175, {{"a1", 10.2}}, 20},
        {Required::never, "daemon-killed b2:libvirtd 10+0", 170, 175},
        {Required::never, "site-power-cut b 10+5", 170, 175, {{"b1", 10.2}, {"b2", 10.2}}, 20},
    });
}

TEST(Restarts, a_guest_whose_state_is_unknown_is_recovered) {
    expect_verdicts({
        {Required::always, "standby a2 0+40, power-cut a1 12+5", 10, 25, {{"a1", 12.2}}},
        {Required::always, "standby a2 0+40, daemon-killed a1:libvirtd 12+0", 10, 25},
        {Required::always, "agents-killed b2 10+5", 170, 175},
        {Required::always, "run-full a2 10+5", 170, 175},
    });
}

TEST(Restarts, a_kill_requires_one_of_that_guest_at_that_time) {
    expect_verdicts({
        {Required::always, "guest-killed rot 10+0", 10.5, 13},
        {Required::never, "guest-killed blau 10+0", 10.5, 13},
        {Required::never, "guest-killed rot 10+0", 60, 63},
    });
}

TEST(Restarts, lost_storage_requires_one_only_if_the_guest_missed_it) {
    expect_verdicts({
        {Required::always, "wire-cut a2:storage 10+35", 10, 55},
        {Required::never, "wire-cut a2:storage 10+5", 170, 175, {}, 16},
        {Required::never, "wire-cut b2:storage 10+35", 10, 55},
        {Required::always, "standby a1 0+30, standby b1 5+30", 160, 165},
        {Required::always, "disk-lost b1:red 0+20, power-cut a1 5+9", 160, 165, {{"a1", 5}}, 40},
        {Required::never, "disk-lost b1:blue 0+20, power-cut a1 5+9", 160, 165, {{"a1", 5}}, 15},
        {Required::always,
         "power-cut a1 0+9, pdu-silent p 0+9, etcd-killed witness:etcd 2+0",
         160,
         165,
         {{"a1", 0.2}},
         40},
        {Required::never, "drain a1 0+9, etcd-killed witness:etcd 2+0", 160, 165},
        {Required::never, "standby a1 0+10, standby b1 100+10", 260, 265},
    });
}

TEST(Restarts, a_failed_migration_requires_one_only_if_the_guest_cannot_stay) {
    expect_verdicts({
        {Required::always, "unfit-host a1 0+40, shutdown a2 2+70", 100, 105},
        {Required::if_arbitrated, "unfit-host b2 0+40, move a1:red:b:a 2+20", 160, 165},
        {Required::if_arbitrated, "drain a1 0+40, power-cut b2 9+5", 160, 165, {{"b2", 9.2}}},
        {Required::never, "unfit-host b2 0+40, move b1:blue:a:b 2+20", 160, 165},
        {Required::never, "unfit-host a2 0+40, move a1:red:b:a 2+20", 160, 165},
        {Required::never, "unfit-host b2 0+40, drain a2 2+20", 160, 165},
    });
}

TEST(Restarts, every_kind_of_fault_is_classified) {
    for (const FaultKind& kind : fault_kinds()) {
        EXPECT_TRUE(effects_of({std::string(kind.name), "-"}, plan_with_two_luns(false), "rot"))
            << kind.name;
    }
}

TEST(Restarts, are_read_from_the_output_since_the_round_began) {
    const auto at = [](int second) { return TimePoint(std::chrono::seconds(second)); };
    const GuestHistory history{{at(90), "a1", GuestLine::Kind::booted},
                               {at(99), "a1"},
                               {at(101), "a1"},
                               {at(110), "a2"},
                               {at(111), "a2"},
                               {at(120), "b1", GuestLine::Kind::booted},
                               {at(130), "b2", GuestLine::Kind::booted}};
    const auto restarts = restarts_of("rot", history, at(100));
    ASSERT_EQ(restarts.size(), 2U);
    EXPECT_EQ(restarts[0].host, "a2");
    EXPECT_EQ(restarts[0].stalled, 10);
    EXPECT_EQ(restarts[0].silent, 11);
    EXPECT_EQ(restarts[0].booted, 20);
    EXPECT_EQ(restarts[1].host, "b1");
    EXPECT_LT(restarts[1].stalled, 0);
}

} // namespace
} // namespace twinsite::lab
