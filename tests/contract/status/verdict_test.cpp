// The verdict of `status` on states that Pacemaker's own tools have produced.
#include "tests/contract/cli/cib_in_file.hpp"

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

class StatusVerdict : public CibInFile {
protected:
    /// `verdict` prints the exit code and the distinct codes of the findings.
    std::string play(const std::string& commands) {
        const auto run = script(running_cluster() + R"sh(
settle() { crm_simulate -x cib.xml -S -O next.xml "$@" >/dev/null && mv next.xml cib.xml; }
inject() { crm_simulate -x cib.xml -R -i "$1" -I next.xml >/dev/null && mv next.xml cib.xml; }
role() { crm_resource -r "$1" --meta -p target-role -v "$2" >/dev/null; }
verdict() {
    twinsite status >out
    echo $? $(sed -n 's/^[a-z]*: .*\[\([a-z-]*\)\]$/\1/p' out | sort -u)
}
for node in rz1-a rz2-a; do for lun in red blue; do
    crm_attribute -N $node -l reboot -n master-mirror_$lun -v 10000
done; done
)sh" + commands);
        return run.out + run.err;
    }
};

TEST_F(StatusVerdict, disabled_resources) {
    EXPECT_EQ(play("role vm_rot Stopped; settle; verdict\n"
                   "role lun_red Stopped; role vm_rosa Stopped; settle; verdict\n"
                   "role mirror_red-clone Stopped; settle; verdict\n"),
              "0 resource-disabled\n0 resource-disabled\n0 mirror-degraded resource-disabled\n");
}

TEST_F(StatusVerdict, a_site_in_standby) {
    EXPECT_EQ(
        play("crm_attribute -N rz1-a -n standby -v on; crm_attribute -N rz1-b -n standby -v on\n"
             "settle; settle; verdict\n"),
        "0 lun-away-from-home mirror-degraded node-standby vm-away-from-home\n");
}

TEST_F(StatusVerdict, expect_home_fails_for_planned_absences_too) {
    EXPECT_EQ(play(R"sh(
home() { settle; settle; twinsite status --expect-home >/dev/null; echo $?; }
home; role vm_rot Stopped; home; role vm_rot Started; home
crm_attribute -N rz1-a -n standby -v on; crm_attribute -N rz1-b -n standby -v on; home
)sh"),
              "0\n1\n0\n1\n");
}

TEST_F(StatusVerdict, a_degraded_monitor_its_recovery_and_maintenance) {
    EXPECT_EQ(play("inject vm_rot_monitor_10000@rz1-a=190; verdict\n"
                   "inject vm_rot_monitor_10000@rz1-a=0; verdict\n"
                   "crm_attribute -n maintenance-mode -v true; verdict\n"),
              "1 resource-degraded\n0 failed-action\n1 failed-action maintenance-mode\n");
}

TEST_F(StatusVerdict, a_killed_guest_and_its_restart) {
    EXPECT_EQ(play("inject vm_rot_monitor_10000@rz1-a=7; verdict; settle; verdict\n"),
              "1 vm-down\n0 failed-action\n");
}

TEST_F(StatusVerdict, a_target_that_starts_nowhere) {
    EXPECT_THAT(
        play("for node in rz1-a rz2-a; do inject target_red_start_0@$node=6; done\n"
             "settle; verdict; grep -m1 '^error' out\n"),
        ::testing::ContainsRegex("^1 .*error: +lun_red: .*target_red start failed on rz1-a"));
}

} // namespace
} // namespace twinsite::testing
