// Commands while the cluster changes its own configuration.
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/operations/prediction.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/migration_hold.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

class AutomaticChanges : public ::testing::Test, protected testing::FakeEnvironment {
protected:
    AutomaticChanges()
        : FakeEnvironment(testing::example_text()) {
        cluster.running = true;
        env.options.yes = true;
    }

    site::Xml& section(const char* name) {
        return cluster.cib.ensure("configuration").ensure(name);
    }
    site::Xml& vm(const std::string& name) {
        return *section("resources").child_with_id("vm_" + name);
    }

    void ban(const std::string& id, const std::string& resource) {
        section("constraints").add({"rsc_location", {{"id", id}, {"rsc", resource}}, {}});
    }
    void hold(const std::string& name, std::int64_t expiry = INT32_MAX) {
        site::Lease{site::hold_token("vm_" + name), expiry}.set_meta(vm(name), "reason", "none");
        site::Lease{site::block_token("vm_" + name), expiry}.set_meta(
            vm(name).ensure("operations").children.front(), "on-fail", "block");
    }
    [[nodiscard]] std::size_t holds(const std::string& name) const {
        const std::string id = "vm_" + name;
        return site::leases_in(cluster.cib, id, site::hold_token(id)).size() +
               site::leases_in(cluster.cib, id, site::block_token(id)).size();
    }
    [[nodiscard]] bool is_drained() const {
        return site::nodes_in_standby(cluster.cib).contains("rz1-b");
    }

    std::string run_after(const Plan& plan, const std::function<void()>& meanwhile) {
        meanwhile();
        const Status done = run_steps(env, plan);
        return done ? "" : done.error().message;
    }
    /// MEANWHILE happens between the review and the change.
    std::string drain(const std::function<void()>& meanwhile) {
        site::Xml after = site::with_standby(cluster.cib, {"rz1-b"}, true).value().cib;
        return run_after(plan_change(env, predict_change(env, cluster.cib, after).value(),
                                     {.allow_restarts = true}),
                         meanwhile);
    }

    /// MOVEMENT is scheduled if the CIB has a ban, and ANYWAY or once rz1-b is drained.
    void schedule_with_ban(const site::Movement& movement, bool anyway = false) {
        cluster.schedule = [movement, anyway](const site::Xml& cib) {
            const bool happens = site::to_text(cib).find(mirror_ban) != std::string::npos &&
                                 (anyway || site::nodes_in_standby(cib).contains("rz1-b"));
            return happens ? std::vector{movement} : std::vector<site::Movement>();
        };
    }

    static constexpr const char* mirror_ban = "twinsite-mirror-fence-red";
};

TEST_F(AutomaticChanges, new_entries_are_kept) {
    EXPECT_EQ(drain([this] {
                  hold("rot");
                  ban(mirror_ban, "mirror_red-clone");
                  ban("apart-vm_rosa", "vm_rosa");
              }),
              "");
    EXPECT_TRUE(is_drained());
    EXPECT_EQ(holds("rot"), 2U);
    EXPECT_NE(section("constraints").child_with_id(mirror_ban), nullptr);
    EXPECT_NE(section("constraints").child_with_id("apart-vm_rosa"), nullptr);
}

TEST_F(AutomaticChanges, ended_entries_do_not_return_and_others_remain) {
    hold("rot");
    hold("rosa");
    ban(mirror_ban, "mirror_red-clone");
    EXPECT_EQ(drain([this] {
                  site::remove_leased(vm("rot"), site::is_hold_or_block);
                  section("constraints").children.pop_back();
              }),
              "");
    EXPECT_TRUE(is_drained());
    EXPECT_EQ(holds("rot"), 0U);
    EXPECT_EQ(holds("rosa"), 2U);
    EXPECT_EQ(section("constraints").child_with_id(mirror_ban), nullptr);
}

TEST_F(AutomaticChanges, a_changed_ban_replaces_the_old_one) {
    ban(mirror_ban, "mirror_red-clone");
    const auto count = section("constraints").children.size();
    EXPECT_EQ(drain([this] { section("constraints").children.back().set("node", "rz2-a"); }), "");
    EXPECT_EQ(section("constraints").children.size(), count);
    EXPECT_EQ(section("constraints").child_with_id(mirror_ban)->get("node"), "rz2-a");
}

TEST_F(AutomaticChanges, entries_of_a_removed_vm_are_dropped) {
    site::Topology topology = testing::example_topology();
    std::erase_if(topology.vms, [](const site::Vm& each) { return each.name == "cyan"; });
    EXPECT_EQ(run_after(plan_apply(env, topology, {}).value(),
                        [this] {
                            hold("cyan");
                            ban("apart-vm_cyan", "vm_cyan");
                        }),
              "");
    EXPECT_THAT(site::to_text(cluster.cib), ::testing::Not(HasSubstr("vm_cyan")));
}

TEST_F(AutomaticChanges, an_admins_change_beside_them_is_a_conflict) {
    EXPECT_THAT(drain([this] {
                    hold("rot");
                    ban("cli-ban-vm_rot", "vm_rot");
                }),
                HasSubstr("changed in the meantime; nothing was changed"));
    EXPECT_FALSE(is_drained());
}

TEST_F(AutomaticChanges, a_lun_that_would_now_stop_is_a_conflict) {
    schedule_with_ban({"target_red", site::MovementKind::stop, "rz1-a", "", ""});
    EXPECT_THAT(drain([this] { ban(mirror_ban, "mirror_red-clone"); }),
                HasSubstr("would now also cause \"target_red: stop"));
    EXPECT_FALSE(is_drained());
}

TEST_F(AutomaticChanges, a_guest_that_would_now_restart_is_a_conflict) {
    schedule_with_ban({"vm_rot", site::MovementKind::restart, "rz1-b", "rz1-a", ""});
    EXPECT_THAT(drain([this] { ban(mirror_ban, "mirror_red-clone"); }),
                HasSubstr("would now also cause \"vm_rot: "));
    EXPECT_FALSE(is_drained());
}

TEST_F(AutomaticChanges, a_stop_that_happens_anyway_is_no_conflict) {
    schedule_with_ban({"target_red", site::MovementKind::stop, "rz1-a", "", ""}, true);
    EXPECT_EQ(drain([this] { ban(mirror_ban, "mirror_red-clone"); }), "");
    EXPECT_TRUE(is_drained());
}

TEST_F(AutomaticChanges, a_write_that_loses_the_race_is_repeated_a_limited_number_of_times) {
    for (const int races : {1000, 6}) {
        int left = races;
        const std::string error = drain([&] {
            cluster.schedule = [&](const site::Xml& /*cib*/) {
                site::remove_leased(vm("rot"), site::is_hold_or_block);
                left = std::max(left - 1, 0);
                hold("rot", INT32_MAX - left);
                return std::vector<site::Movement>();
            };
        });
        cluster.schedule = nullptr;
        EXPECT_EQ(is_drained(), races == 6) << error;
        EXPECT_EQ(holds("rot"), 2U);
    }
}

} // namespace
} // namespace twinsite::operations
