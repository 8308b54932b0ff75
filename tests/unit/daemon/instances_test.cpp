// Which instances of a VM the hook refuses, and which ones the daemon reports or kills.
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "twinsited/instance_watch.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/guard/admission.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::daemon {
namespace {

using grant::Standing;
using guard::HookOperation;

std::string instance_xml(const char* name, int uuid, int lun, const char* in_disk = "") {
    return fmt::format(R"(<domain type='kvm'><name>{}</name><memory>65536</memory>
<uuid>11111111-2222-3333-4444-55555555555{}</uuid><devices><disk type='network' device='disk'>
<source protocol='iscsi' name='iqn.2026-11.example:red/{}'><host name='192.0.2.1'/>
<initiator><iqn name='iqn.2026-11.example:granted'/></initiator></source>
<target dev='vda'/>{}</disk></devices></domain>)",
                       name, uuid, lun, in_disk);
}

/// Node a, with one instance of vm_web.
class Instances : public ::testing::Test, public process::CommandRunner {
protected:
    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        const bool saved = !command.environment.empty();
        if (!(saved ? has_saved_cib : pacemaker_runs)) {
            return process::Output{102, "", "not connected"};
        }
        const std::map<std::string, std::string> answers{
            {"/cib/configuration/resources", fmt::format(R"(<resources>
<template id='t' class='ocf' provider='twinsite' type='vm'><instance_attributes id-ref='i'/></template>
<primitive id='x'><instance_attributes id='i'><nvpair name='grant_targets' value='{}'/></instance_attributes></primitive>
<group id='g'><meta_attributes><nvpair name='libvirt_hook' value='{}'/></meta_attributes>
<primitive id='vm_web' template='t'><instance_attributes><nvpair name='config' value='{}'/>
</instance_attributes></primitive></group></resources>)",
                                                         targets, hook_setting, config)},
            {"/cib/configuration/nodes", fmt::format(R"(<nodes><node uname='a'><instance_attributes>
<nvpair name='maintenance' value='{}'/></instance_attributes></node></nodes>)",
                                                     maintenance)},
            {"/cib/configuration/alerts", R"(<alerts>
<alert id='t' path='/usr/libexec/twinsite/alert'><recipient value='root'/></alert>
<alert id='o' path='/opt/other'><recipient value='root'/></alert></alerts>)"},
            {"--inactive",
             fmt::format(R"(<pacemaker-result><summary><current_dc present='{0}'/></summary>
<nodes><node name='a' online='{0}' maintenance='{1}'/></nodes><resources><group>
<resource id='vm_web' managed='{2}'><node name='{3}'/></resource></group></resources></pacemaker-result>)",
                         !saved, maintenance && !saved, managed, location)},
            {"--name", "a\n"},
            {"--partition", members},
            {"--name=twinsite-instances", attributes},
            {"--name=twinsite-migration-vm_web", attributes}};
        last_arguments.push_back(command.argv.back());
        const auto answer = answers.find(command.argv.back());
        return process::Output{0, answer == answers.end() ? "" : answer->second, ""};
    }

    std::string problems_after(int seconds) {
        InstanceProblems problems;
        for (int i = 0; i < seconds; ++i) {
            clock.pause(Milliseconds(1000));
            problems = survey.run(monitored);
        }
        return join(std::vector(problems.begin(), problems.end()), " ");
    }

    bool refuses(HookOperation operation, const guard::Domain& domain) {
        return guard::hook_refusal(operation, domain, *this, clock, scratch.path())
            .value()
            .has_value();
    }
    bool refuses_start(const std::string& xml) {
        return refuses(HookOperation::prepare, hypervisor::parse_live_domain(xml).value());
    }

    testing::ScratchDirectory scratch;
    testing::FakeClock clock;
    std::string web_xml = instance_xml("web", 1, 1);
    std::string config = scratch.write("web.xml", web_xml);
    guard::Domain web = hypervisor::parse_live_domain(web_xml).value();
    std::string targets = "iqn.2026-11.example:red";
    std::string hook_setting;
    std::string location = "b";
    std::string members = "a b";
    std::string attributes;
    bool pacemaker_runs = true;
    bool has_saved_cib = true;
    bool managed = true;
    bool maintenance = false;
    bool overridden = false;
    Result<Standing> standing = Standing::held;
    std::vector<Instance> running{{100, web, true}};
    MonitoredGuests monitored;
    std::vector<std::string> last_arguments;
    InstanceSurvey survey{{[this] { return running; },
                           [this](const Instance&, const guard::ManagedVm&) { return standing; },
                           [this](const Instance&) {
                               running.clear();
                               return Status();
                           },
                           [this] { return overridden; }},
                          *this,
                          clock};
};

TEST_F(Instances, the_hook_guards_only_resources_that_enable_it) {
    EXPECT_TRUE(refuses_start(web_xml));
    hook_setting = "false";
    EXPECT_FALSE(refuses_start(web_xml));
    hook_setting = targets = "";
    EXPECT_FALSE(refuses_start(web_xml));
    hook_setting = "true";
    EXPECT_TRUE(refuses_start(web_xml));
}

TEST_F(Instances, the_hook_recognizes_copies_but_not_namesakes_or_readers) {
    EXPECT_TRUE(refuses_start(instance_xml("renamed", 1, 2)));
    EXPECT_TRUE(refuses_start(instance_xml("copy", 2, 1)));
    EXPECT_FALSE(refuses_start(instance_xml("web", 2, 2)));
    EXPECT_FALSE(refuses_start(instance_xml("reader", 2, 1, "<readonly/>")));
}

TEST_F(Instances, a_start_permit_ends_with_the_action) {
    for (const std::string_view action : {"start", "monitor"}) {
        const auto permit = guard::StartPermit::for_action(action, "vm_web", scratch.path());
        EXPECT_EQ(refuses_start(web_xml), action != "start");
    }
    static_cast<void>(scratch.write("vm-vm_web.starting", ""));
    EXPECT_TRUE(refuses_start(web_xml)) << "the file of a killed agent";
}

TEST_F(Instances, an_announced_migration_admits_one_process) {
    EXPECT_TRUE(refuses(HookOperation::migrate, web));
    attributes = R"(name="twinsite-migration-vm_web" host="a" value="a")";
    EXPECT_FALSE(refuses(HookOperation::migrate, web));
    EXPECT_FALSE(refuses_start(web_xml));
    EXPECT_TRUE(refuses_start(web_xml));
    EXPECT_FALSE(refuses(HookOperation::migrate, web));
    clock.pause(std::chrono::minutes(2));
    EXPECT_TRUE(refuses_start(web_xml));
}

TEST_F(Instances, a_stray_one_is_reported_until_pacemaker_adopts_it) {
    EXPECT_EQ(problems_after(1), "");
    EXPECT_EQ(problems_after(5), "stray:vm_web");
    pacemaker_runs = false;
    EXPECT_EQ(problems_after(60), "stray:vm_web");
    pacemaker_runs = true;
    location = "a";
    EXPECT_EQ(problems_after(20), "");
    location = "";
    EXPECT_EQ(problems_after(60), "") << "a refresh erases the resource's history";
    EXPECT_EQ(survey.ended_count(), 0U);
}

TEST_F(Instances, a_monitored_one_costs_no_query_and_does_not_hide_a_copy) {
    location = "a";
    monitored[100] = {"vm_web"};
    EXPECT_EQ(problems_after(60), "");
    EXPECT_THAT(last_arguments, ::testing::IsEmpty());
    running.push_back(
        {101, hypervisor::parse_live_domain(instance_xml("copy", 2, 1)).value(), true});
    EXPECT_EQ(problems_after(5), "stray:vm_web");
}

TEST_F(Instances, a_superseded_one_is_killed_even_if_pacemaker_has_exited) {
    standing = Standing::revoked;
    pacemaker_runs = false;
    EXPECT_EQ(problems_after(1), "");
    EXPECT_EQ(problems_after(5), "ended:vm_web");
    EXPECT_TRUE(running.empty());
    EXPECT_EQ(problems_after(120), "");
}

TEST_F(Instances, maintenance_and_the_override_only_report) {
    standing = Standing::revoked;
    for (const bool live : {true, false}) {
        pacemaker_runs = live;
        for (bool* setting : {&managed, &maintenance, &overridden}) {
            *setting = !*setting;
            EXPECT_THAT(problems_after(30), ::testing::EndsWith("revoked:vm_web"));
            *setting = !*setting;
        }
    }
    EXPECT_EQ(survey.ended_count(), 0U);
}

TEST_F(Instances, nothing_unknown_kills_a_guest) {
    monitored[100] = {"vm_web"};
    standing = fail(ErrorKind::timeout, "no answer");
    EXPECT_EQ(problems_after(60), "");
    standing = Standing::missing;
    EXPECT_EQ(problems_after(60), "missing:vm_web");
    standing = Standing::revoked;
    pacemaker_runs = has_saved_cib = false;
    EXPECT_EQ(problems_after(60), "revoked:vm_web");
    standing = fail(ErrorKind::timeout, "no answer");
    pacemaker_runs = true;
    EXPECT_EQ(problems_after(60), "revoked:vm_web");
    EXPECT_EQ(survey.ended_count(), 0U);
}

TEST_F(Instances, each_problem_is_alerted_once_and_a_member_speaks_for_remote_nodes) {
    InstancePublisher publisher(*this, clock);
    const auto alerted_nodes = [&] {
        clock.pause(InstancePublisher::refresh_interval);
        std::string nodes;
        for (const cluster::Alert& alert : publisher.publish({"stray:vm_web"})) {
            nodes += alert.environment.at("CRM_alert_node");
        }
        return nodes;
    };
    pacemaker_runs = false;
    EXPECT_EQ(alerted_nodes(), "");
    pacemaker_runs = true;
    members = "b";
    EXPECT_EQ(alerted_nodes(), "") << "a remote node must not use its executor";
    EXPECT_THAT(last_arguments, ::testing::Contains("--update=stray:vm_web"));
    members = "b a";
    EXPECT_EQ(alerted_nodes(), "a");
    attributes = "host=\"b\" value=\"stray:vm_x\"\nhost=\"r\" value=\"ended:vm_y override:host\"\n";
    EXPECT_EQ(alerted_nodes(), "r");
    EXPECT_EQ(alerted_nodes(), "");
}

} // namespace
} // namespace twinsite::daemon
