// A transition that is aborted during migrate_from, and so never stops the VM on its source.
#include "tests/unit/vm_agent/fake_pacemaker.hpp"

namespace twinsite::vm {
namespace {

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

TEST_F(Arriving, a_lost_source_is_left_to_fencing) {
    EXPECT_FALSE(probes_the_source([this] {
        node("a").set("in_ccm", "false");
        replan("");
    }));
}

} // namespace
} // namespace twinsite::vm
