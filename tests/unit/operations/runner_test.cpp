// The runner, its locks and its records, with operations that only log their steps.
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/operations/history.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/operations/progress.hpp>

#include <gmock/gmock.h>

#include <fstream>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

class Runner : public ::testing::Test {
protected:
    testing::FakeEnvironment fake{testing::example_text()};
    Environment& env = fake.env;
    std::string steps_run;
    std::function<Status()> second = [] { return Status(); };
    Operation operation{"example", [this](Environment& /*env*/) {
                            Plan result;
                            result.add(
                                {.node = "rz1-b", .name = "first", .once = true, .run = [this] {
                                     steps_run += "1";
                                     return Status();
                                 }});
                            result.add({.name = "second", .run = [this] {
                                            steps_run += "2";
                                            return second();
                                        }});
                            return result;
                        }};

    Outcome fail_second_step() {
        const auto working =
            std::exchange(second, [] { return fail(ErrorKind::timeout, "too slow"); });
        Outcome outcome = fake.execute(operation);
        second = working;
        return outcome;
    }
    std::string error_with(const Locks& wanted) {
        operation.locks = [wanted](Environment& /*env*/) { return wanted; };
        return fake.execute(operation).error.value_or(Error()).message;
    }
    [[nodiscard]] std::filesystem::path record_file() const {
        return *std::filesystem::directory_iterator(env.path("/var/lib/twinsite/operations"));
    }
    std::string journal_results() {
        std::string all;
        for (const HistoryEvent& event : local_history(env, 0).events) {
            all += event.result + " ";
        }
        return all;
    }
};

TEST_F(Runner, a_preview_takes_no_lock_and_stores_nothing) {
    const auto held = acquire_locks(env, {}, {});
    EXPECT_THAT(fake.preview(operation).error->message, HasSubstr("add --yes"));
    env.options.dry_run = true;
    EXPECT_FALSE(fake.execute(operation).error);
    EXPECT_EQ(steps_run, "");
    EXPECT_FALSE(std::filesystem::exists(env.path("/var")));
}

TEST_F(Runner, a_failed_run_is_listed_and_continues_after_its_completed_steps) {
    EXPECT_EQ(fail_second_step().applied, std::nullopt);
    const auto listed = unfinished_operations(env).value().at(0);
    EXPECT_EQ(listed.request + ", " + listed.step + ", " + listed.error,
              "example, second, too slow");
    EXPECT_FALSE(listed.running);
    const Outcome again = fake.execute(operation);
    EXPECT_TRUE(again.resumed);
    EXPECT_EQ(again.steps.at(0).state, StepState::skipped);
    EXPECT_EQ(steps_run, "122");
    EXPECT_EQ(journal_results(), "failed ok ");
    EXPECT_FALSE(fake.execute(operation).resumed);
}

TEST_F(Runner, steps_completed_more_than_a_day_ago_run_again) {
    fail_second_step();
    fake.clock.pause(std::chrono::hours(25));
    fake.execute(operation);
    EXPECT_EQ(steps_run, "1212");
}

TEST_F(Runner, a_running_operation_differs_from_a_killed_one) {
    second = [this]() -> Status {
        EXPECT_TRUE(unfinished_operations(env).value().at(0).running);
        EXPECT_EQ(journal_results(), "running ");
        throw std::runtime_error("killed");
    };
    EXPECT_THROW(fake.execute(operation), std::runtime_error);
    EXPECT_FALSE(unfinished_operations(env).value().at(0).running);
    EXPECT_EQ(journal_results(), "interrupted ");
    EXPECT_EQ(fake.execute(make_operation("history --dismiss", DismissRequest{})).applied, true);
    EXPECT_TRUE(unfinished_operations(env).value().empty());
}

TEST_F(Runner, a_newer_record_is_kept_and_a_damaged_one_is_replaced) {
    fail_second_step();
    ASSERT_TRUE(write_note(record_file(), R"({"version": 2})"));
    EXPECT_THAT(error_with({}), HasSubstr("has format version 2"));
    EXPECT_EQ(read_file(record_file()), R"({"version": 2})");
    ASSERT_TRUE(write_note(record_file(), R"({"version": 1, "requ)"));
    EXPECT_THAT(unfinished_operations(env).error().message, HasSubstr("is damaged"));
    EXPECT_EQ(error_with({}), "");
    EXPECT_EQ(steps_run, "1212");
}

TEST_F(Runner, a_truncated_journal_entry_costs_only_that_entry) {
    fake.execute(operation);
    std::ofstream(env.path("/var/lib/twinsite/journal.jsonl"), std::ios::app)
        << R"({"version":1,"id)";
    operation.plan = [](Environment& /*env*/) { return bad_request("no such VM"); };
    fake.execute(operation);
    EXPECT_EQ(journal_results(), "ok refused ");
    EXPECT_THAT(local_history(env, 0).gaps.at(0), HasSubstr("an entry is damaged"));
}

TEST_F(Runner, an_unwritable_state_directory_is_only_a_warning) {
    ASSERT_TRUE(write_note(env.path("/var"), ""));
    EXPECT_EQ(fake.execute(operation).applied, true);
    EXPECT_THAT(fake.reporter.text, HasSubstr("cannot be recorded"));
}

TEST_F(Runner, operations_on_different_objects_run_side_by_side) {
    const auto held = acquire_locks(env, {Locks::Mode::shared, {"vm:rot"}}, {});
    EXPECT_EQ(error_with({Locks::Mode::shared, {"vm:rosa", "vm:rosa"}}), "");
    EXPECT_THAT(error_with({Locks::Mode::shared, {"vm:rot"}}), HasSubstr("working on vm:rot"));
    EXPECT_THAT(error_with({}), HasSubstr("changing the cluster"));
    EXPECT_EQ(conflicting_lock(env, {Locks::Mode::shared, {"vm:rosa"}}, "other"), "");
    EXPECT_EQ(conflicting_lock(env, {Locks::Mode::shared, {"vm:rot"}}, "other"), "busy vm:rot");
    EXPECT_EQ(conflicting_lock(env, {}, ""), "busy");
}

TEST_F(Runner, the_lock_of_a_node_with_the_previous_release_is_honoured) {
    fake.nodes.on_program = [](const std::string& node, const deploy::Program& program) {
        const bool plain = program.argv.back() == "busy";
        return process::Output{plain ? 0 : 2, plain && node == "rz2-b" ? "busy\n" : "", ""};
    };
    EXPECT_THAT(error_with({Locks::Mode::shared, {"vm:rot"}}), HasSubstr("on rz2-b"));
    EXPECT_EQ(error_with({Locks::Mode::none, {"vm:rot"}}), "");
    fake.nodes.unreachable = {"rz2-b"};
    EXPECT_EQ(error_with({}), "");
}

TEST(TransferProgress, shows_the_rate_and_the_time_left) {
    ProgressMeter meter;
    const auto text_at = [&](int seconds, std::uint64_t mib) {
        const Progress now{"a", "copy", mib << 20U, 40ULL << 30U};
        const auto rate =
            meter.update(now, TimePoint(std::chrono::seconds(seconds)), Milliseconds(5000));
        return rate ? to_text(now, *rate) : "";
    };
    EXPECT_EQ(text_at(0, 240), "");
    EXPECT_EQ(text_at(100, 10240), "copy: 25% of 40.0 GiB, 100.0 MiB/s, 0:05:07 left");
    EXPECT_EQ(text_at(101, 10340), "");
    EXPECT_THAT(text_at(102, 40960), HasSubstr("100%"));
    EXPECT_EQ(text_at(103, 0), "");
    EXPECT_EQ(text_at(110, 0), "copy: 0% of 40.0 GiB, 0.0 MiB/s");
}

} // namespace
} // namespace twinsite::operations
