// The alert rules and the dashboard ask for metrics that exist, in words that Prometheus knows.
#include "tests/support/scratch_directory.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/assessment/healthy_cluster.hpp"
#include "twinsited/metrics.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/assessment.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <string>
#include <vector>

namespace twinsite {
namespace {

using ::testing::IsSubsetOf;
using ::testing::Not;
using Names = std::set<std::string>;

const std::filesystem::path folder = TWINSITE_MONITORING;

Names metrics_in(const std::string& text) {
    static const std::regex metric("ha_cluster_[a-z_]+");
    return {std::sregex_token_iterator(text.begin(), text.end(), metric),
            std::sregex_token_iterator()};
}

/// Of a cluster that has something to say about everything.
std::string every_metric() {
    auto topology = testing::example_topology();
    topology.witness = "192.0.2.9";
    site::ClusterState state;
    for (const site::Node& node : topology.nodes) {
        site::NodeState live;
        live.name = node.name;
        live.online = true;
        live.attributes = {{"mirror-behind-red", "1"},
                           {"mirror-pool-red", "40"},
                           {"mirror-verified-red", "1790000000"}};
        state.nodes.push_back(live);
    }
    state.resources["mirror_red"] = {
        .id = "mirror_red", .running = {{"rz1-a", true}}, .pending = ""};
    site::SiteMap map = site::map_sites(topology, state);
    map.luns.front().paths = {{"rz1-b", {"rz1-a", "192.0.2.1", 0}, site::PathState::active}};
    map.vms.front().backed_up = 1790000000;
    map.quorum = site::Quorum{
        .quorate = true, .own_id = 1, .links = {{2, 0, true}}, .voters = {{1, true, true}}};
    return site::to_prometheus(map, {{"vm-away-from-home", site::Severity::warning, "", "", ""}});
}

std::string text_of(const char* file) {
    return read_file(folder / file).value();
}

class Promtool : public ::testing::Test {
protected:
    testing::ScratchDirectory scratch;

    void SetUp() override {
        if (run({"--version"}).exit_code != 0) {
            GTEST_SKIP() << "promtool is not installed: \"./run setup\" fetches it, where the "
                            "mirror has it";
        }
    }
    static process::Output run(std::vector<std::string> words, const std::string& input = {}) {
        const std::string fetched = "/var/cache/twinsite/bin/promtool";
        words.insert(words.begin(), std::filesystem::exists(fetched) ? fetched : "promtool");
        process::SystemCommandRunner runner;
        auto output = runner.run({std::move(words), input, {}},
                                 Deadline::after(SystemClock(), std::chrono::seconds(50)));
        return output ? *output : process::Output{-1, "", output.error().message};
    }
};

TEST(Monitoring, only_metrics_that_exist_are_asked_for) {
    const Names told = metrics_in(every_metric() + daemon::Metrics().text({}));
    for (const char* file : {"twinsite.rules.yml", "grafana.json"}) {
        const Names asked = metrics_in(text_of(file));
        EXPECT_THAT(asked, Not(::testing::IsEmpty()));
        EXPECT_THAT(asked, IsSubsetOf(told)) << file;
    }
}

TEST_F(Promtool, the_metrics_are_well_formed) {
    const auto checked = run({"check", "metrics"}, every_metric());
    EXPECT_EQ(checked.exit_code, 0) << checked.out << checked.err;
}

TEST_F(Promtool, each_alert_comes_when_it_should_and_not_before) {
    static_cast<void>(scratch.write("rules.yml", text_of("twinsite.rules.yml")));
    const auto test = scratch.write("test.yml", read_file(TWINSITE_RULES_TEST).value());
    const auto tried = run({"test", "rules", test});
    EXPECT_EQ(tried.exit_code, 0) << tried.out << tried.err;
}

/// A promtool test: after MINUTES of METRICS, exactly ALERTS fire among those that SELECTOR
/// matches.
nlohmann::json rule_case(const std::string& name, const std::string& metrics, int minutes,
                         const Names& alerts, const std::string& selector = {}) {
    using nlohmann::json;
    json series = json::array();
    for (const std::string_view line : lines(metrics)) {
        if (const auto blank = line.rfind(' '); line.starts_with("ha_cluster_")) {
            series.push_back({{"series", line.substr(0, blank)},
                              {"values", fmt::format("{}+0x{}", line.substr(blank + 1), minutes)}});
        }
    }
    json expected = json::array();
    for (const std::string& alert : alerts) {
        expected.push_back({{"labels", fmt::format("{{alertname=\"{}\"}}", alert)}, {"value", 1}});
    }
    const json query = {
        {"expr", fmt::format("max by (alertname) (ALERTS{{alertstate=\"firing\",{}}}) # {}",
                             selector, name)},
        {"eval_time", fmt::format("{}m", minutes)},
        {"exp_samples", expected}};
    return {
        {"interval", "1m"}, {"input_series", series}, {"promql_expr_test", json::array({query})}};
}

class Rules : public Promtool, public testing::HealthyCluster {
protected:
    nlohmann::json cases = nlohmann::json::array();

    void expect_after(int minutes, const std::string& name, const Names& alerts) {
        const auto assessed = site::assess(topology, snapshot);
        cases.push_back(
            rule_case(name, site::to_prometheus(assessed.map, assessed.findings), minutes, alerts));
    }
    void verify() {
        const nlohmann::json file = {{"rule_files", {(folder / "twinsite.rules.yml").string()}},
                                     {"evaluation_interval", "1m"},
                                     {"tests", cases}};
        const auto tried = run({"test", "rules", scratch.write("test.yml", file.dump(1))});
        EXPECT_EQ(tried.exit_code, 0) << tried.out << tried.err;
    }
};

TEST_F(Rules, each_error_finding_fires_one_critical_alert) {
    site::SiteMap map;
    map.quorate = true;
    for (const site::FindingKind& kind : site::finding_kinds()) {
        const site::Finding finding{std::string(kind.code), site::Severity::error, "a\"b", "", ""};
        cases.push_back(rule_case(finding.code, site::to_prometheus(map, {finding, finding}), 3,
                                  {site::is_outage(finding) ? "TwinsiteOutage" : "TwinsiteError"},
                                  "severity=\"critical\""));
    }
    verify();
}

TEST_F(Rules, faults_fire_once_they_last) {
    resource("vm_rot").running.clear();
    expect_after(1, "a restart", {});
    expect_after(3, "a VM is down", {"TwinsiteOutage"});
    reset();
    degrade("vm_rot", "rz1-a", "the guest agent is not responding");
    expect_after(16, "degraded", {"TwinsiteWarning"});
    reset();
    evacuate_rz1();
    node("rz1-a").online = node("rz1-b").online = false;
    expect_after(16, "a site has failed", {"TwinsiteNodeDown", "TwinsiteCopyNotGood"});
    verify();
}

TEST_F(Rules, planned_work_is_quiet_unless_recovery_stays_off) {
    evacuate_rz1();
    node("rz1-a").standby = node("rz1-b").standby = true;
    resource("vm_cyan").running.clear();
    resource("vm_cyan").disabled = true;
    expect_after(245, "a drained site and a disabled VM", {});
    reset();
    snapshot.state.properties["maintenance-mode"] = "true";
    expect_after(60, "maintenance", {});
    expect_after(245, "forgotten maintenance", {"TwinsiteLastingWarning"});
    verify();
}

/// Prometheus' own engine, fed with what twinsite prints.
TEST_F(Promtool, every_query_of_the_dashboard_finds_something) {
    using nlohmann::json;
    json series = json::array();
    const std::string printed = every_metric();
    for (const std::string_view line : lines(printed)) {
        if (const auto blank = line.rfind(' '); line.starts_with("ha_cluster_")) {
            series.push_back(
                {{"series", line.substr(0, blank)}, {"values", line.substr(blank + 1)}});
        }
    }
    json queries = json::array();
    const json dashboard = json::parse(text_of("grafana.json"));
    for (const auto& panel : dashboard.at("panels")) {
        for (const auto& target : panel.at("targets")) {
            const json one = {{"labels", "{}"}, {"value", 1}};
            queries.push_back(
                {{"expr", fmt::format("count({}) > bool 0", target.at("expr").get<std::string>())},
                 {"eval_time", "0m"},
                 {"exp_samples", json::array({one})}});
        }
    }
    ASSERT_GT(queries.size(), 10U);
    const json test = {{"interval", "1m"}, {"input_series", series}, {"promql_expr_test", queries}};
    const json file = {{"tests", json::array({test})}}; // JSON is YAML
    const auto tried = run({"test", "rules", scratch.write("test.yml", file.dump(1))});
    EXPECT_EQ(tried.exit_code, 0) << tried.out << tried.err;
}

} // namespace
} // namespace twinsite
