// A transition that is aborted during or after migrate_from, and so never stops the VM on its
// source.
#include "agents/vm/keeper.hpp"
#include "tests/unit/vm_agent/fake_pacemaker.hpp"

#include <twinsite/base/file.hpp>

namespace twinsite::vm {
namespace {

using namespace std::chrono_literals;

class Arriving : public PacemakerFixture {
protected:
    Arriving() {
        set("CRM_meta_on_node", "b");
        set("CRM_meta_migrate_source", "a");
        record("a", "vm_rot", "migrate_to", "0", "0");
        record("b", "vm_rot", "migrate_from", "-1", "193");
    }

    /// CHANGE happens while the action waits for the guest.
    bool probes_the_source(const std::function<void()>& change) {
        host.pause_guest(hypervisor::PauseReason::migration, hypervisor::Job::migration_in);
        host.later(std::chrono::seconds(1), [&] {
            change();
            host.run_guest(rot);
        });
        EXPECT_EQ(perform("migrate_from").code, ocf::ExitCode::success);
        return ran("crm_resource --refresh --resource vm_rot --node a");
    }
};

TEST_F(Arriving, an_intact_transition_is_left_alone) {
    record("c", "vm_other", "migrate_to", "-1", "193");
    EXPECT_FALSE(probes_the_source([] {}));
    EXPECT_FALSE(ran("crm_simulate"));
}

TEST_F(Arriving, a_new_plan_that_keeps_the_guest_is_left_alone) {
    EXPECT_FALSE(probes_the_source([this] { replan(migration); }));
}

TEST_F(Arriving, the_source_is_probed_if_the_guest_is_wanted_elsewhere) {
    EXPECT_TRUE(probes_the_source(
        [this] { replan("<rsc_action action='move' resource='vm_rot' source='b' dest='c'/>"); }));
}

TEST_F(Arriving, the_source_is_probed_if_other_actions_delay_the_new_plan) {
    record("c", "mirror_red", "start", "-1", "193");
    EXPECT_TRUE(probes_the_source([this] { replan(migration); }));
}

TEST_F(Arriving, the_source_is_probed_if_an_earlier_keeper_has_yet_to_remove_its_hold) {
    std::filesystem::create_directories(scratch.path() / "run");
    const auto earlier = try_lock_file(keeper_file(scratch.path() / "run", "vm_rot"));
    ASSERT_TRUE(earlier);
    EXPECT_TRUE(probes_the_source([] {}));
    EXPECT_FALSE(ran(std::string(keeper_verb)));
}

TEST_F(Arriving, a_lost_source_is_left_to_fencing) {
    EXPECT_FALSE(probes_the_source([this] {
        node("a").set("in_ccm", "false");
        replan("");
    }));
}

class Arrived : public Arriving {
protected:
    Arrived() {
        node("a").ensure("lrm").children.clear();
        add_source_call("vm_rot", "stop", 3);
        add_source_call("vm_rot", "migrate_to", 7);
        add_source_call("vm_other", "start", 8);
    }

    /// An ID of -1 means pending.
    void add_source_call(const char* resource, const char* operation, int id) {
        node("a")
            .ensure("lrm")
            .ensure("lrm_resources")
            .add({"lrm_resource",
                  {{"id", resource}},
                  {{"lrm_rsc_op",
                    {{"operation", operation},
                     {"call-id", std::to_string(id)},
                     {"interval", "0"},
                     {"op-status", id < 0 ? "-1" : "0"},
                     {"rc-code", "0"}},
                    {}}}});
    }

    /// CHANGE happens a while AFTER migrate_from. Runs the keeper that it has started, if any.
    bool probes_the_source_later(std::chrono::seconds after, const std::function<void()>& change) {
        EXPECT_FALSE(probes_the_source([] {}));
        record("b", "vm_rot", "migrate_from", "0", "0");
        host.later(after, change);
        for (const std::string& command : std::vector(commands)) {
            if (const auto words = split(command); words.at(1) == keeper_verb) {
                instead = [&](const VmAgent& agent) { keep_guest(agent.context(), words.at(2)); };
                perform("migrate_from");
            }
        }
        return ran("crm_resource --refresh --resource vm_rot --node a");
    }
};

TEST_F(Arrived, the_source_is_probed_as_soon_as_the_transition_is_aborted) {
    EXPECT_TRUE(probes_the_source_later(1s, [this] { replan(migration); }));
    EXPECT_LT(took, 2s);
}

TEST_F(Arrived, the_source_is_probed_if_the_abort_came_before_the_action) {
    EXPECT_TRUE(probes_the_source_later(1s, [] {}));
    EXPECT_LT(took, 6s);
}

TEST_F(Arrived, a_stop_that_waits_for_other_migrations_is_watched_until_an_abort) {
    add_source_call("vm_other", "migrate_to", -1);
    EXPECT_TRUE(probes_the_source_later(10min, [this] { replan(migration); }));
    EXPECT_GE(took, 10min);
}

TEST_F(Arrived, the_watch_outlasts_a_cib_that_does_not_answer_for_a_while) {
    EXPECT_TRUE(probes_the_source_later(1s, [this] {
        cib_answers = false;
        host.later(30s, [this] {
            cib_answers = true;
            replan(migration);
        });
    }));
    EXPECT_LT(took, 35s);
}

TEST_F(Arrived, the_watch_ends_when_pacemaker_has_stopped) {
    EXPECT_FALSE(probes_the_source_later(1s, [this] { cib_answers = false; }));
    EXPECT_GE(took, 2min);
    EXPECT_LT(took, 3min);
}

TEST_F(Arrived, a_stop_that_has_begun_is_left_alone) {
    EXPECT_FALSE(probes_the_source_later(1s, [this] {
        add_source_call("vm_rot", "stop", -1);
        replan(migration);
    }));
    EXPECT_LT(took, 2s);
}

TEST_F(Arrived, a_stop_that_has_finished_is_left_alone) {
    EXPECT_FALSE(probes_the_source_later(1s, [this] { add_source_call("vm_rot", "stop", 9); }));
    EXPECT_LT(took, 2s);
}

TEST_F(Arrived, a_lost_source_is_left_to_fencing) {
    EXPECT_FALSE(probes_the_source_later(1s, [this] { node("a").set("in_ccm", "false"); }));
    EXPECT_LT(took, 2s);
}

} // namespace
} // namespace twinsite::vm
