#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/operations/history.hpp>
#include <twinsite/operations/json.hpp>

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {
namespace {

using ::testing::ElementsAre;

TEST(ClusterHistory, reads_failovers_and_fencing_across_a_new_year) {
    const std::string from = " b pacemaker-controld  [891] (function) \tnotice: ";
    const std::string log =
        "Dec 31 23:59:58.120" + from + "Node a state is now lost | nodeid=1 previous=member\n" +
        "Dec 31 23:59:59" + from +
        "Peer a was not terminated (off) by b on behalf of x@b: Timed out\n" +
        std::string(9, '\0') + "Jan 01 00:00:01.000" + from +
        "Peer a was terminated (off) by b on behalf of x@b: OK | event=1\n" +
        "Jan 01 00:00:02.000" + from + "Result of promote operation for red on b: OK\r\n" +
        "Jan 01 00:00:03.000" + from +
        "Result of monitor operation for red on b: promoted | rc=8\n" + "Jan 01 00:00:03.000" +
        from + "Result of probe operation for web on b: not running\n" + "Jan 01 00:00:04.000" +
        from + "Result of start operation for web on b: error (no disk) | rc=1\n" +
        "Jan 01 00:00:05.000" + from + "Result of start oper";
    std::vector<std::string> events;
    for (const auto& event :
         parse_pacemaker_log(log, parse_since("2027-01-02", 0).value() / 1000)) {
        events.push_back(local_time(event.time_ms / 1000) + " " + event.text + "," + event.result +
                         "," + event.error);
    }
    EXPECT_THAT(events,
                ElementsAre("2026-12-31 23:59:58 a left the cluster,,",
                            "2026-12-31 23:59:59 fencing of a (off),failed,Timed out",
                            "2027-01-01 00:00:01 fencing of a (off),ok,",
                            "2027-01-01 00:00:02 red promoted on b,ok,",
                            "2027-01-01 00:00:04 start of web on b,failed,error (no disk)"));
}

TEST(ClusterHistory, merges_the_nodes_and_names_those_that_are_missing) {
    testing::FakeEnvironment fake(testing::example_text());
    fake.nodes.unreachable = {"rz1-b"};
    fake.nodes.on_program = [](const std::string& node, const deploy::Program& /*program*/) {
        const std::int64_t skew = node == "rz2-a" ? 50 : 0;
        const History its{{{1000 + skew, node, "fencing", "fenced"},
                           {2000 + skew, node, "operation", node},
                           {4000 + skew, node, "fencing", "fenced"}}};
        return process::Output{0, to_json(its).dump(), ""};
    };
    const History all = cluster_history(fake.env, testing::example_topology(), 0);
    std::vector<std::string> texts;
    std::ranges::transform(all.events, std::back_inserter(texts), &HistoryEvent::text);
    EXPECT_THAT(texts, ElementsAre("fenced", "rz2-b", "rz2-a", "fenced"));
    EXPECT_THAT(all.gaps, ::testing::Contains("rz1-b: no route to host"));
}

TEST(ClusterHistory, accepts_ages_and_times) {
    EXPECT_EQ(parse_since("90m", 7'200'000), 1'800'000);
    EXPECT_EQ(parse_since("@12", 0), 12'000);
    EXPECT_EQ(local_time(parse_since("2026-11-03 14:05", 0).value() / 1000), "2026-11-03 14:05:00");
    for (const char* text :
         {"", "7", "d", "-1h", "@", "2026-02-30", "2026-11-03 x", "99999999999999999d"}) {
        EXPECT_FALSE(parse_since(text, 0)) << text;
    }
}

TEST(SecretMasking, covers_each_syntax_and_keeps_the_rest) {
    Redactor redactor;
    redactor.add_secret("from-a-file\r");
    redactor.learn(R"(<recipient id="r" value="https://chat.example/T0?a&amp;b"/>)");
    const std::map<std::string, std::string> cases{
        {R"(shared-secret  "a b";)", R"(shared-secret  "****";)"},
        {R"(<nvpair value="x" name="snmp_priv_passwd"/>)",
         R"(<nvpair value="****" name="snmp_priv_passwd"/>)"},
        {"<graphics passwd='x' port='1'/>", "<graphics passwd='****' port='1'/>"},
        {"params ip=1 Community=x plug=2", "params ip=1 Community=**** plug=2"},
        {"fence_x --password x -o off", "fence_x --password **** -o off"},
        {R"({"password": "x"})", R"({"password": "****"})"},
        {"/nvpair[@id='f-password']:  @value=x", "/nvpair[@id='f-password']:****"},
        {"login of iqn.2026-12.invalid.twinsite:web.7.0a1b failed",
         "login of iqn.2026-12.invalid.twinsite:**** failed"},
        {"iscsi://user:x@host:3260/iqn", "iscsi://user:****@host:3260/iqn"},
        {"sent from-a-file to https://chat.example/T0?a&b", "sent **** to ****"}};
    for (const auto& [line, masked] : cases) {
        EXPECT_EQ(redactor.redact(line), masked);
    }
    for (const char* line : {"", "password", "password=", "token: 3000", "the secret is missing",
                             R"(<nvpair name="password_file" value="/etc/pdu.secret"/>)"}) {
        EXPECT_EQ(redactor.redact(line), line);
    }
}

} // namespace
} // namespace twinsite::operations
