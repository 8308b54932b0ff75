// A migration from a to b that Pacemaker does not finish.
#include "agents/vm/handover.hpp"
#include "tests/unit/vm_agent/agent_fixture.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::vm {
namespace {

using ocf::ExitCode;
using ::testing::HasSubstr;

constexpr const char* online = "crmd='online' join='member' expected='member'";
constexpr const char* leaving = "crmd='online' join='member' expected='down'";
constexpr const char* fenced = "crmd='offline' join='down' expected='down'";
constexpr const char* lost = "crmd='offline' join='down' expected='member'";
constexpr const char* stopped = "<lrm_rsc_op operation='stop' op-status='0'/>";
constexpr const char* stopping = "<lrm_rsc_op operation='stop' op-status='-1'/>";

std::string state_of(std::string_view attributes, std::string_view calls = stopped,
                     std::string_view rest = "") {
    return fmt::format("<node_state {}><lrm><lrm_resources><lrm_resource id='vm_rot'>{}"
                       "</lrm_resource></lrm_resources></lrm>{}</node_state>",
                       attributes, calls, rest);
}

std::string shutdown(std::string_view since) {
    return fmt::format("<transient_attributes><instance_attributes><nvpair name='shutdown' "
                       "value='{}'/></instance_attributes></transient_attributes>",
                       since);
}

TEST(RemoteNodes, may_take_a_guest_while_they_are_connected) {
    const std::string one = "<node_state uname='r1' remote_node='true' in_ccm='true'/>";
    EXPECT_THAT(remote_nodes_in(one), ::testing::ElementsAre("r1"));
    EXPECT_THAT(remote_nodes_in("<xpath-query>" + one +
                                "<node_state uname='r2' remote_node='true' in_ccm='false'/>"
                                "<node_state uname='r3' remote_node='true' in_ccm='1798222000'/>"
                                "<node_state uname='a/b' remote_node='true' in_ccm='true'/>"
                                "</xpath-query>"),
                ::testing::ElementsAre("r1", "r3"));
    EXPECT_THAT(remote_nodes_in(""), ::testing::IsEmpty());
}

TEST(Standing, is_down_only_on_pacemakers_word) {
    const std::vector<std::pair<std::string, Standing>> table{
        {state_of(online), Standing::online},
        {state_of(online, stopped, shutdown("0")), Standing::online},
        {state_of("crmd='1798222000' join='member' expected='member'"), Standing::online},
        {state_of("remote_node='true' in_ccm='true' node_fenced='0'"), Standing::online},
        {state_of(online, stopping), Standing::stopping_guest},
        {state_of(online, stopped, shutdown("1798222000")), Standing::leaving},
        {state_of(leaving), Standing::leaving},
        {state_of(fenced), Standing::down},
        {state_of("crmd='0' join='down' expected='down'"), Standing::down},
        {state_of("remote_node='true' in_ccm='false' node_fenced='1798222000'"), Standing::down},
        {state_of(fenced, "<lrm_rsc_op id='vm_rot_last_0' operation='monitor' rc-code='7'/>"),
         Standing::down},
        {state_of(fenced, "<lrm_rsc_op id='vm_rot_last_0' operation='start' rc-code='0'/>"),
         Standing::unknown},
        {state_of(fenced,
                  "<lrm_rsc_op id='vm_rot_last_0' operation='migrate_from' op-status='-1'/>"),
         Standing::unknown},
        {state_of(lost, stopping), Standing::unknown},
        {state_of("crmd='online' join='pending' expected='down'"), Standing::unknown},
        {state_of("remote_node='true' in_ccm='false' node_fenced='0'"), Standing::unknown},
        {state_of(""), Standing::unknown},
        {"<node_state", Standing::unknown},
        {"", Standing::unknown}};
    for (const auto& [state, standing] : table) {
        EXPECT_EQ(standing_of(state, "vm_rot"), standing) << state;
    }
    EXPECT_EQ(standing_of(state_of(online, stopping), "vm_blau"), Standing::online);
}

class Handover : public AgentFixture {
protected:
    Handover() {
        environment["PCMK_service"] = "pacemaker-execd";
        set("CRM_meta_on_node", "a");
        set("CRM_meta_migrate_target", "b");
        host.programs = [this](std::vector<std::string> words) {
            words.erase(words.begin(), words.begin() + (words[0] == "env" ? 2 : 0));
            return answer(words);
        };
        host.run_guest(rot);
    }

    process::Output attrd(const std::vector<std::string>& words) {
        const auto value = [](const std::string& word) { return word.substr(word.find('=') + 1); };
        if (words[1] == "--private") {
            if (!deaf) {
                values[value(words[3])] = words[4] == "--delete" ? "" : value(words[4]);
            }
            return {};
        }
        process::Output output;
        for (const auto& [node, held] : values) {
            output.out += fmt::format("name=\"n\" host=\"{}\" value=\"{}\"\n", node, held);
        }
        return values.empty() ? process::Output{78, "", "attribute does not exist"} : output;
    }

    process::Output answer(const std::vector<std::string>& words) {
        if (words[0] == broken) {
            return {102, "", "not connected"};
        }
        if (words[0] == "attrd_updater") {
            return attrd(words);
        }
        if (words[0] == "crm_resource" && words[1] == "--refresh" && words.back() == "b") {
            calls = "";
        }
        return {0, words[0] == "crm_node" ? members : state_of(target, calls), ""};
    }

    void migrate() {
        ASSERT_EQ(perform("migrate_to").code, ExitCode::success);
        host.target->already_active = true;
    }
    [[nodiscard]] bool runs_on_target() const { return host.target->already_active; }
    [[nodiscard]] bool probe_is_due() const { return calls.empty(); }
    [[nodiscard]] bool open() const {
        return std::ranges::any_of(values, [](const auto& held) { return !held.second.empty(); });
    }

    std::map<std::string, std::string> values;
    std::string members = "a b c d";
    std::string target = online;
    std::string calls = stopped;
    std::string broken;
    bool deaf = false;
};

TEST_F(Handover, a_migration_that_ends_as_usual_disturbs_nobody) {
    host.during_migration = [this] { EXPECT_EQ(values["b"], "b"); };
    migrate();
    set("CRM_meta_on_node", "b");
    host.run_guest(rot);
    EXPECT_EQ(perform("migrate_from").code, ExitCode::success);
    EXPECT_FALSE(open());
    set("CRM_meta_on_node", "a");
    host.end_guest();
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_FALSE(probe_is_due());
}

TEST_F(Handover, a_guest_stays_unless_its_target_was_told) {
    const std::vector<std::function<void()>> faults{[&] { broken = "attrd_updater"; },
                                                    [&] { broken = "crm_node"; },
                                                    [&] { deaf = true; }, [&] { members = "a c"; }};
    for (const auto& strike : faults) {
        values.clear();
        broken.clear();
        deaf = false;
        strike();
        EXPECT_THAT(perform("migrate_to").reason, HasSubstr("not migrated"));
        EXPECT_FALSE(host.did("migrate"));
    }
}

TEST_F(Handover, a_migration_does_not_keep_pacemaker_from_bringing_its_lun_back) {
    give(Milliseconds(300000));
    host.migration_takes = Milliseconds(200000);
    take_disks_away(Milliseconds(10000));
    EXPECT_THAT(perform("migrate_to").reason, HasSubstr("storage was unreachable for 30 s"));
    EXPECT_LT(took, Milliseconds(50000));
}

TEST_F(Handover, a_lun_that_moves_now_and_then_ends_no_migration) {
    give(Milliseconds(300000));
    host.migration_takes = Milliseconds(200000);
    for (const int second : {10, 50, 90}) {
        take_disks_away(Milliseconds(second * 1000), Milliseconds(28000));
    }
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
}

TEST_F(Handover, a_target_that_is_slow_to_log_in_to_ends_no_migration) {
    give(Milliseconds(300000));
    host.migration_takes = Milliseconds(200000);
    host.probe_takes = Milliseconds(4000);
    EXPECT_EQ(perform("migrate_to").code, ExitCode::success);
}

TEST_F(Handover, a_start_heeds_every_form_of_a_nodes_name) {
    for (const char* name : {"kvm_1", "kvm-1.example.com", "192.0.2.1", "2001:db8::1"}) {
        host.end_guest();
        host.target->already_active = true;
        values = {{"c", name}};
        const bool started = perform("start").code == ExitCode::success;
        EXPECT_FALSE(started && runs_on_target()) << name;
    }
}

TEST_F(Handover, a_value_that_names_no_node_reaches_no_tool) {
    host.end_guest();
    values["c"] = "x'] | //*[@id='y";
    EXPECT_EQ(perform("start").code, ExitCode::success);
    EXPECT_THAT(host.done, ::testing::Not(::testing::Contains(HasSubstr("@id='y"))));
}

TEST_F(Handover, a_stop_on_the_source_has_pacemaker_find_the_guest) {
    migrate();
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_TRUE(probe_is_due());
    EXPECT_TRUE(runs_on_target());
    EXPECT_FALSE(open());
}

TEST_F(Handover, a_stop_leaves_the_target_to_pacemakers_own_stop) {
    migrate();
    calls = stopping;
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_FALSE(probe_is_due());
    EXPECT_FALSE(open());
}

TEST_F(Handover, a_stop_ends_the_guest_on_a_target_that_leaves_the_cluster) {
    migrate();
    target = leaving;
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_FALSE(runs_on_target());
}

TEST_F(Handover, a_stop_does_not_reach_into_another_partition) {
    migrate();
    target = lost;
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    EXPECT_TRUE(runs_on_target());
    EXPECT_TRUE(open());
}

TEST_F(Handover, a_start_knows_of_it_after_any_two_nodes_have_lost_their_values) {
    for (const char* left : {"a", "b", "c"}) {
        migrate();
        std::erase_if(values, [&](const auto& held) { return held.first != left; });
        EXPECT_EQ(perform("start").code, ExitCode::success);
        EXPECT_FALSE(runs_on_target()) << left;
    }
}

TEST_F(Handover, a_start_on_the_target_takes_the_guest_as_it_is) {
    migrate();
    set("CRM_meta_on_node", "b");
    host.run_guest(rot);
    EXPECT_EQ(perform("start").code, ExitCode::success);
    EXPECT_TRUE(runs_on_target());
    EXPECT_FALSE(open());
}

TEST_F(Handover, a_start_that_cannot_ask_the_target_fails_once_and_has_it_probed) {
    migrate();
    host.target = fail(ErrorKind::unreachable, "no route");
    EXPECT_THAT(perform("start").reason, HasSubstr("may have left it running on b"));
    EXPECT_TRUE(probe_is_due());
    EXPECT_EQ(perform("start").code, ExitCode::success);
}

/// Whatever the target's standing, whichever program fails, with and without a stop in between.
TEST_F(Handover, a_guest_is_created_only_when_the_other_is_gone) {
    for (const char* standing : {online, leaving, fenced, lost}) {
        for (const char* program : {"", "attrd_updater", "cibadmin", "crm_resource"}) {
            for (const int variant : {0, 1, 2, 3}) {
                const bool answers = (variant & 1) != 0;
                const bool source_lives = (variant & 2) != 0;
                SCOPED_TRACE(fmt::format("{}; without {}; {}", standing, program, variant));
                broken.clear();
                calls = stopped;
                host.target = hypervisor::TargetView{};
                host.run_guest(rot);
                migrate();
                target = standing;
                broken = program;
                if (!answers) {
                    host.target = fail(ErrorKind::timeout, "silent");
                }
                if (source_lives) {
                    EXPECT_EQ(perform("stop").code, ExitCode::success);
                }
                if (probe_is_due()) {
                    continue; // Pacemaker starts nothing before it
                }
                const bool started = perform("start").code == ExitCode::success;
                const bool gone = answers ? !runs_on_target() : target == fenced;
                EXPECT_EQ(host.domain.has_value(), started);
                EXPECT_TRUE(gone || !started);
                EXPECT_TRUE(started || !gone || !broken.empty());
            }
        }
    }
}

} // namespace
} // namespace twinsite::vm
