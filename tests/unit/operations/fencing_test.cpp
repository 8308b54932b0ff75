// What `init` finds on hosts without PDUs, and which devices count as tested.
#include "lib/operations/fencing/device_tests.hpp"
#include "lib/operations/fencing/discovery.hpp"
#include "lib/operations/fencing/test_results.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_hosts.hpp"

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using Words = std::vector<std::string>;

class InitWithoutPdus : public ::testing::Test {
protected:
    InitWithoutPdus() {
        hosts.nodes.on_program = [](const std::string&, const deploy::Program&) {
            return process::Output{0, "192.0.2.9 STREAM\n", ""};
        };
        hosts.nodes.on_request = [this, usual = hosts.nodes.on_request](
                                     const std::string& node, const deploy::Errand& errand) {
            auto answer = usual(node, errand);
            if (errand.run) {
                answer->output.out = errand.run->argv[0] == "ipmitool" ? lan[node] : watchdogs;
            }
            return answer;
        };
        request.sites = {"east=h1", "west=h2"};
        request.lun_ips = {"east=192.0.2.101", "west=192.0.2.102"};
        request.cluster_networks = {"192.0.2.0/24"};
        request.witness = "third";
        request.single_link = true;
    }

    std::string init() {
        return hosts.execute(make_operation("init", request)).error.value_or(Error()).message;
    }

    testing::FakeHosts hosts;
    InitRequest request;
    std::string watchdogs = "/dev/watchdog\twdat_wdt\t-\t-\n";
    std::map<std::string, std::string> lan;
};

TEST_F(InitWithoutPdus, refuses_an_unreliable_watchdog_with_the_remedy) {
    for (const auto& [list, remedy] : std::map<std::string, std::string>{
             {"", "it has no watchdog"},
             {"/dev/watchdog\t-\t-\t-\n", "--software-watchdog"},
             {"/dev/watchdog\tSoftware Watchdog\t-\t-\n", "--software-watchdog"},
             {"/dev/watchdog\twdat_wdt\tsystemd\t-\n", "RuntimeWatchdogSec=0"},
             {"/dev/watchdog\twdat_wdt\twatchdog-mux\t-\n", "held by watchdog-mux"},
             {"/dev/watchdog\tiTCO_wdt\t-\t19300\n", "19.3 s"}}) {
        watchdogs = list;
        EXPECT_THAT(init(), HasSubstr(remedy));
        EXPECT_FALSE(read_topology_text(hosts.env));
    }
}

TEST_F(InitWithoutPdus, chooses_hardware_and_reports_a_single_link) {
    watchdogs = "/dev/watchdog\tSoftware Watchdog\t-\t-\n/dev/watchdog1\tiTCO_wdt\t-\t-\n"
                "/dev/watchdog2\twdat_wdt\t-\t-\n";
    request.single_link = false;
    EXPECT_THAT(init(), HasSubstr("--single-link"));
    request.single_link = true;
    ASSERT_EQ(init(), "");
    EXPECT_EQ(load_topology(hosts.env)->nodes.at(1).watchdog, "/dev/watchdog2");
    EXPECT_THAT(hosts.reporter.text, HasSubstr("[single-corosync-link]"));
    EXPECT_THAT(hosts.reporter.text,
                HasSubstr("survives:\n  - a host's power failure\n  - a site failure\n"));
}

TEST_F(InitWithoutPdus, asks_each_host_for_its_bmc) {
    hosts.put("h1", "/etc/bmc", "password\n");
    request.witness.clear();
    EXPECT_THAT(init(), HasSubstr("--witness HOST"));
    request.bmc.user = "u";
    request.bmc.secret_file = hosts.on("h1", "/etc/bmc");
    const std::string start = "IP Address Source       : DHCP Address\nIP Address              : ";
    lan = {{"h1", start + "192.0.2.51\n"}, {"h2", start + "0.0.0.0\n"}};
    EXPECT_THAT(init(), HasSubstr("--bmc h2=ADDRESS"));
    lan["h2"] = start + "192.0.2.52\r\nDefault Gateway IP      : 192.0.2.254\r\n";
    ASSERT_EQ(init(), "");
    EXPECT_EQ(load_topology(hosts.env)->nodes.at(1).bmc.value_or(site::Bmc()).address,
              "192.0.2.52");
    EXPECT_THAT(hosts.reporter.text, HasSubstr("after:\n  - the power failure of h1 or h2\n"));
}

/// The node is reset by the first device that is used, unless that is miswired.
class FencingTest : public ::testing::Test {
protected:
    FencingTest() {
        topology.policy.isolation = site::Isolation::arbitrated;
        topology.nodes.at(1).watchdog = "/dev/watchdog";
        fake.cluster.votes = site::Quorum{};
        fake.nodes.on_request = std::bind_front(&FencingTest::answer, this);
        fake.nodes.on_session = [this](const std::string& node) {
            return deploy::Session::over(node, std::bind_front(&FencingTest::serve, this));
        };
    }

    Result<deploy::Answer> answer(const std::string& node, const deploy::Errand& errand) {
        for (const deploy::NodeFile& file : errand.write) {
            results[node] = file.content;
        }
        const Words argv = errand.run ? errand.run->argv : Words{""};
        deploy::Answer reply;
        if (argv.back() == arbiter::fencing_tests_file) {
            reply.output.out = results[node];
        } else if (argv.back().ends_with("boot_id")) {
            reply.output.out = std::to_string(boots);
        } else if (std::ranges::count(argv, "list") > 0 && !argv.back().empty()) {
            reply.output.out = listed;
        }
        return reply;
    }

    Result<Words> serve(const Words& request) {
        log.push_back(join(request, " "));
        if (log.back().ends_with("begin-test /dev/watchdog")) {
            reset_at = fake.clock.now() + watchdog_time;
        } else if (log.back().find("action=reboot") != std::string::npos && !miswired) {
            ++boots;
        } else if (reset_at && fake.clock.now() >= *reset_at) {
            reset_at.reset();
            ++boots;
            return fail(ErrorKind::unreachable, "connection closed");
        }
        return Words();
    }

    /// Runs only the step that resets the node.
    std::string test(const std::string& kind) {
        const auto plan = plan_fencing_tests(fake.env, topology, {"rz1-b:" + kind});
        if (!plan) {
            return plan.error().message;
        }
        const Status done =
            std::ranges::find(plan->steps, Effect::destructive, &Step::effect)->run();
        return done ? "" : done.error().message;
    }

    Words problems() {
        Words left_out;
        Words found;
        for (const site::Finding& each : check_fencing_tests(fake.env, topology, left_out)) {
            found.push_back(each.problem);
        }
        EXPECT_THAT(left_out, ElementsAre());
        return found;
    }

    testing::FakeEnvironment fake{testing::example_text()};
    site::Topology topology = testing::example_topology();
    std::map<std::string, std::string> results;
    std::string listed = "/dev/watchdog\tiTCO_wdt\t-\t-\n";
    Words log;
    int boots = 0;
    bool miswired = false;
    Milliseconds watchdog_time{10'050};
    std::optional<TimePoint> reset_at;
};

TEST_F(FencingTest, outlets_count_only_while_they_are_those_that_reset_the_node) {
    const auto untested = Contains(HasSubstr("rz1-b through its outlets"));
    EXPECT_THAT(problems(), untested);
    ASSERT_EQ(test("pdu"), "");
    EXPECT_THAT(log, Contains(HasSubstr("systemctl stop corosync")));
    EXPECT_THAT(problems(), Not(untested));
    miswired = true;
    EXPECT_THAT(test("pdu"), HasSubstr("rz1-b kept running"));
    EXPECT_THAT(problems(), untested);
    miswired = false;
    ASSERT_EQ(test("pdu"), "");
    topology.nodes.at(1).power.at(0).outlet = "7";
    EXPECT_THAT(problems(), untested);
    EXPECT_THAT(test("bmc"), HasSubstr("--test-only"));
}

TEST_F(FencingTest, a_watchdog_is_timed_and_a_slow_one_refused) {
    ASSERT_EQ(test("watchdog"), "");
    EXPECT_EQ(results["rz1-b"], "10100 watchdog iTCO_wdt\n");
    watchdog_time = Milliseconds(19'200);
    EXPECT_THAT(test("watchdog"), HasSubstr("took at least 19.2 s"));
    EXPECT_EQ(results["rz1-b"], "19200 watchdog iTCO_wdt\n");
    watchdog_time = std::chrono::hours(1);
    EXPECT_THAT(test("watchdog"), HasSubstr("took at least 45.0 s"));
    EXPECT_THAT(log, Contains(::testing::AllOf(HasSubstr("defer"), HasSubstr("end-test"))));
}

TEST_F(FencingTest, software_and_slow_watchdogs_remain_findings) {
    listed = "/dev/watchdog\t-\t-\t19200\n";
    topology.nodes.at(1).power.clear();
    Words left_out;
    Words codes;
    for (const site::Finding& each : check_fencing_tests(fake.env, topology, left_out)) {
        if (each.severity != site::Severity::notice) {
            codes.push_back(each.code);
        }
    }
    EXPECT_THAT(codes, ElementsAre("watchdog-too-slow", "watchdog-software"));
}

} // namespace
} // namespace twinsite::operations
