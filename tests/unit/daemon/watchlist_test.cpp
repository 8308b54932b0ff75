// When Pacemaker hears of a failure from the daemon, and when a monitor is spared its look.
#include "tests/support/fake_host.hpp"
#include "twinsited/watch.hpp"
#include "twinsited/watchlist.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <random>

namespace twinsite::daemon {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Kind = Message::Kind;
using Code = std::optional<int>;

class Watching : public ::testing::Test {
protected:
    [[nodiscard]] Message monitor(const std::string& resource = "vm_a", int code = 0) const {
        return {.kind = Kind::end,
                .sent = now,
                .agent = "vm",
                .resource = resource,
                .action = "monitor",
                .exit_code = code,
                .parameters = {{"CRM_meta_interval", "10000"},
                               {"CRM_meta_timeout", "30000"},
                               {"CRM_meta_on_node", "rz1-a"},
                               {"CRM_meta_on_node_uuid", "1"}},
                .guest = Guest{
                    .uri = "qemu:///system", .uuid = resource, .process = 7, .proof = Proof()}};
    }
    void say(Kind kind, const std::string& action, const std::string& resource = "vm_a") {
        list.take({.kind = kind, .sent = now, .resource = resource, .action = action, .time = 90s},
                  now);
    }
    /// The call's number; 0 when no check is due.
    int begin_check() {
        const auto check = list.next_check(now);
        if (check) {
            list.check_begun(*check, ++calls, now);
        }
        return check ? calls : 0;
    }
    /// Whether a failure is found when one event's checks end as CODES say.
    bool fails(const std::vector<Code>& codes) {
        list.doubt("vm_a", now);
        bool failed = false;
        for (const Code& code : codes) {
            failed |= list.check_ended({begin_check(), code, "why"}, now).has_value();
            now += 1s;
        }
        return failed;
    }
    bool is_answered() { return list.answer_to(monitor(), now) != nullptr; }

    TimePoint now = TimePoint(1h);
    Watchlist list;
    int calls = 0;
};

TEST_F(Watching, only_positive_evidence_is_a_failure) {
    const std::vector<std::pair<std::vector<Code>, bool>> table{{{7}, true},
                                                                {{9}, true},
                                                                {{1, 1}, true},
                                                                {{1, 7}, true},
                                                                {{1}, false},
                                                                {{1, 0}, false},
                                                                {{0}, false},
                                                                {{8}, false},
                                                                {{190}, false},
                                                                {{191}, false},
                                                                {{5}, false},
                                                                {{6, 6}, false},
                                                                {{Code(), Code()}, false},
                                                                {{1, Code(), 1}, false}};
    for (const auto& [codes, failure] : table) {
        list = {};
        list.take(monitor(), now);
        EXPECT_EQ(fails(codes), failure) << ::testing::PrintToString(codes);
    }
}

TEST_F(Watching, what_an_action_does_is_no_failure) {
    for (const char* action : {"stop", "migrate_to", "demote", "promote", "reload-agent"}) {
        list.take(monitor(), now);
        list.doubt("vm_a", now += 1min);
        const int call = begin_check();
        ASSERT_NE(call, 0) << action;
        say(Kind::begin, action);
        EXPECT_FALSE(list.check_ended({call, 7, ""}, now)) << action;
        EXPECT_FALSE(list.take(monitor(), now)) << "a monitor beside " << action << " by hand";
        say(Kind::end, action);
    }
}

TEST_F(Watching, a_check_of_before_a_restart_says_nothing_of_after) {
    list.take(monitor(), now);
    list.doubt("vm_a", now);
    const int call = begin_check();
    say(Kind::end, "start"); // its beginning was missed
    EXPECT_TRUE(list.take(monitor(), now));
    EXPECT_FALSE(list.check_ended({call, 7, ""}, now));
}

TEST_F(Watching, an_action_that_was_killed_holds_the_watch_until_its_timeout) {
    say(Kind::begin, "stop");
    now += 89s;
    EXPECT_FALSE(list.take(monitor(), now));
    now += 2s;
    EXPECT_TRUE(list.take(monitor(), now));
}

TEST_F(Watching, a_failure_is_told_once) {
    list.take(monitor(), now);
    list.failure_told("vm_a", now);
    list.take(monitor(), now); // it had looked before
    EXPECT_FALSE(fails({7}));
    say(Kind::end, "start");
    list.take(monitor(), now);
    list.take(monitor("vm_a", 7), now); // Pacemaker's own monitor was first
    EXPECT_FALSE(fails({7}));
}

TEST_F(Watching, old_news_probes_and_other_reactions_are_not_watched) {
    EXPECT_FALSE(list.take(monitor(), now + 6s));
    Message probe = monitor();
    probe.parameters.clear();
    EXPECT_FALSE(list.take(probe, now));
    for (const char* reaction : {"ignore", "block", "stop", "fence", "standby", "demote"}) {
        Message other = monitor();
        other.parameters["CRM_meta_on_fail"] = reaction;
        EXPECT_FALSE(list.take(other, now)) << reaction;
    }
}

TEST_F(Watching, a_monitor_that_looked_before_the_event_clears_no_doubt) {
    list.take(monitor(), now);
    list.doubt("vm_a", now);
    list.take(monitor(), now);
    EXPECT_FALSE(is_answered());
    EXPECT_NE(begin_check(), 0);
}

TEST_F(Watching, a_proof_is_of_the_same_parameters_and_not_old) {
    list.take(monitor(), now);
    EXPECT_TRUE(is_answered());
    Message changed = monitor();
    changed.parameters["config"] = "/another";
    EXPECT_EQ(list.answer_to(changed, now), nullptr);
    now += Watchlist::oldest_proof;
    list.take(monitor("vm_b"), now);
    EXPECT_FALSE(is_answered());
}

TEST_F(Watching, one_monitor_in_twenty_seconds_looks_and_calls_the_roll) {
    list.take(monitor(), now);
    now += Watchlist::roll_call_interval;
    EXPECT_FALSE(is_answered());
    EXPECT_TRUE(is_answered());
}

TEST_F(Watching, a_storm_of_events_costs_few_checks) {
    constexpr int resources = 10;
    std::mt19937 dice(1); // NOLINT(cert-msc51-cpp): the same storm each time
    for (int i = 0; i < resources; ++i) {
        list.take(monitor(std::to_string(i)), now);
    }
    std::deque<int> running;
    for (int ms = 0; ms < 60'000; ++ms, now += 1ms) {
        list.doubt(std::to_string(dice() % (2UL * resources)), now); // half of them are nobody's
        if (const int call = begin_check(); call != 0) {
            running.push_back(call);
        }
        ASSERT_LE(running.size(), Watchlist::most_checks);
        if (!running.empty() && ms % 20 == 0) {
            ASSERT_FALSE(list.check_ended({running.front(), 0, ""}, now));
            running.pop_front();
        }
    }
    EXPECT_THAT(calls,
                ::testing::AllOf(::testing::Gt(5 * resources), ::testing::Lt(15 * resources)));
}

TEST_F(Watching, nothing_is_kept_for_ever) {
    list.take(monitor(), now);
    list.take(monitor("vm_b"), now);
    list.doubt("vm_a", now);
    begin_check(); // Pacemaker ends before it answers
    list.tidy_up(now + 61s);
    EXPECT_FALSE(list.is_busy());
    EXPECT_EQ(list.entries().size(), 1U);
    list.tidy_up(now + 6min);
    EXPECT_THAT(list.entries(), IsEmpty());
    EXPECT_THAT(list.resources_of("domain vm_b"), IsEmpty());
}

TEST_F(Watching, addresses_are_known_however_they_are_written) {
    list.take({.kind = Kind::end,
               .sent = now,
               .agent = "vip",
               .resource = "address",
               .action = "monitor",
               .parameters = {{"ip", "192.0.2.5/24,2001:DB8:0::5/64 nonsense"}}},
              now);
    EXPECT_THAT(list.resources_of("address 192.0.2.5"), ElementsAre("address"));
    EXPECT_THAT(list.resources_of("address 2001:db8::5"), ElementsAre("address"));
    EXPECT_THAT(list.resources_of("address 192.0.2."), IsEmpty());
}

struct ScriptedExecutor final : cluster::Executor {
    Result<bool> is_monitored(const std::string&) override { return monitored; }
    Result<bool> is_managed(const std::string&, const std::string&) override { return managed; }
    Result<int> begin(const cluster::Action&) override {
        ++begun;
        return call;
    }
    std::vector<cluster::ActionResult> take_results() override { return {}; }

    Result<bool> managed = true;
    Result<bool> monitored = true;
    Result<int> call = 1;
    int begun = 0;
};

TEST_F(Watching, pacemaker_is_told_in_one_way_at_most_and_only_of_what_it_looks_after) {
    const auto silent = fail(ErrorKind::unreachable, "");
    struct Row {
        Result<bool> managed;
        Result<bool> monitored;
        Result<int> call;
        int by_executor;
        int by_tool;
    };
    for (const Row& row : std::vector<Row>{{true, true, 1, 1, 0},
                                           {false, true, 1, 0, 0},
                                           {silent, true, 1, 0, 0},
                                           {true, false, 1, 0, 0},
                                           {true, silent, 1, 0, 0},
                                           {true, true, silent, 1, 1},
                                           {true, true, fail(ErrorKind::timeout, ""), 1, 0}}) {
        testing::FakeClock clock;
        testing::FakeHost host(clock);
        int tools = 0;
        host.programs = [&](const std::vector<std::string>& argv) {
            EXPECT_THAT(argv,
                        ElementsAre("crm_resource", "--fail", "--resource=vm_a", "--node=rz1-a"));
            ++tools;
            return process::Output();
        };
        ScriptedExecutor executor;
        std::tie(executor.managed, executor.monitored, executor.call) =
            std::tie(row.managed, row.monitored, row.call);
        static_cast<void>(report({monitor(), 7, "", now}, executor, host, clock));
        EXPECT_EQ(std::pair(executor.begun, tools), std::pair(row.by_executor, row.by_tool));
    }
}

TEST_F(Watching, a_remote_nodes_executor_is_never_spoken_to) {
    Message remote = monitor();
    remote.parameters["CRM_meta_on_node_uuid"] = "rz1-a";
    list.take(remote, now);
    list.doubt("vm_a", now);
    EXPECT_FALSE(list.is_busy());
    EXPECT_EQ(list.answer_to(remote, now), nullptr) << "the monitor looks by itself";

    testing::FakeClock clock;
    testing::FakeHost host(clock);
    ScriptedExecutor executor;
    executor.monitored = fail(ErrorKind::internal, "it was asked");
    EXPECT_EQ(report({remote, 7, "", now}, executor, host, clock).error().kind,
              ErrorKind::conflict);
    EXPECT_EQ(executor.begun, 0);
}

} // namespace
} // namespace twinsite::daemon
