// The attribute by which a returned replica delays the failback, from monitor to monitor.
#include "agents/mirror/mirror_agent.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/mirror/fake_mirror.hpp"
#include "tests/unit/mirror/fake_score.hpp"

#include <gtest/gtest.h>

#include <map>

namespace twinsite::mirror {
namespace {

/// attrd_updater on the node "a". Every other program succeeds without output.
class OneNodeAttributes final : public process::CommandRunner {
public:
    std::map<std::string, std::string> values;
    int calls = 0;
    bool answers = true;

    Result<process::Output> run(const process::Command& command,
                                const Deadline& /*deadline*/) override {
        ++calls;
        if (!answers) {
            return process::Output{102, "", "not connected"};
        }
        std::map<std::string, std::string> options;
        for (const std::string& word : command.argv) {
            options[word.substr(0, word.find('='))] = word.substr(word.find('=') + 1);
        }
        std::string& value = values[options["--name"]];
        if (options.contains("--query")) {
            return process::Output{0, "name=\"x\" host=\"a\" value=\"" + value + "\"\n", ""};
        }
        value = options["--update"];
        return process::Output();
    }
};

class DelayedFailback : public ::testing::Test {
protected:
    /// The attribute after a monitor at TIME.
    std::string at(UnixTime time, const Observation& seen, bool started = false) {
        FailbackDelay failback("red", folders, {delay, "a"}, attributes);
        EXPECT_EQ(failback.update(seen, started, link, time, deadline).has_value(),
                  attributes.answers);
        return attributes.values["mirror-failback-red"];
    }
    static Observation resyncing() {
        Observation seen = testing::FakeMirror::connected(Role::secondary, Role::primary);
        seen.volumes[0].disk = Disk::inconsistent;
        seen.peers[0].volumes[0].replication = Replication::sync_target;
        return seen;
    }

    const Observation following = testing::FakeMirror::connected(Role::secondary, Role::primary);
    const Observation alone = testing::FakeMirror::disconnected();
    testing::ScratchDirectory scratch;
    Folders folders{.state = scratch.path() / "state",
                    .run = scratch.path() / "run",
                    .devices = scratch.path() / "devices",
                    .drbd = {scratch.path() / "drbd.conf", scratch.path(), scratch.path()},
                    .corosync = scratch.path() / "corosync.conf"};
    testing::FakeClock clock;
    Deadline deadline = Deadline::after(clock, Milliseconds(60'000));
    OneNodeAttributes attributes;
    UnixTime delay = 120;
    std::string link = "1.1";
};

TEST_F(DelayedFailback, lasts_from_the_end_of_the_resynchronization) {
    EXPECT_EQ(at(0, resyncing(), true), "resync");
    EXPECT_EQ(at(500, following), "620");
    EXPECT_EQ(at(619, following), "620");
    EXPECT_EQ(at(620, following), "");
    attributes.calls = 0;
    EXPECT_EQ(at(630, following), "");
    EXPECT_EQ(attributes.calls, 0);
}

TEST_F(DelayedFailback, begins_again_after_every_loss_of_the_link) {
    EXPECT_EQ(at(0, alone), "");
    EXPECT_EQ(at(10, following), "130");
    link = "1.2";
    EXPECT_EQ(at(20, following), "140");
    EXPECT_EQ(at(30, alone), "140");
    EXPECT_EQ(at(40, following), "160");
}

TEST_F(DelayedFailback, does_not_apply_to_a_cold_start_or_without_the_parameter) {
    EXPECT_EQ(at(0, alone, true), "");
    EXPECT_EQ(at(1, testing::FakeMirror::connected()), "");
    EXPECT_EQ(at(2, following), "");
    delay = 0;
    EXPECT_EQ(at(3, resyncing(), true), "");
    EXPECT_EQ(attributes.calls, 0);
}

TEST_F(DelayedFailback, starts_no_program_during_a_failover) {
    EXPECT_EQ(at(0, following, true), "120");
    attributes.calls = 0;
    EXPECT_EQ(at(200, alone), "120");
    EXPECT_EQ(at(201, testing::FakeMirror::disconnected(Role::primary)), "120");
    EXPECT_EQ(attributes.calls, 0);
}

TEST_F(DelayedFailback, ends_with_the_second_monitor_after_a_promotion) {
    attributes.values["twinsite-readiness"] = "unready";
    EXPECT_EQ(at(0, following, true), "host-unready");
    EXPECT_EQ(at(10, testing::FakeMirror::connected(Role::primary)), "host-unready");
    EXPECT_EQ(at(19, testing::FakeMirror::connected(Role::primary)), "");
}

TEST_F(DelayedFailback, waits_for_its_host_but_not_for_ever_for_one_that_remains_settling) {
    attributes.values["twinsite-readiness"] = "unready";
    EXPECT_EQ(at(0, following, true), "host-unready");
    EXPECT_EQ(at(1000, following), "host-unready");
    attributes.values["twinsite-readiness"] = "settling";
    EXPECT_EQ(at(1010, following), "1130");
    EXPECT_EQ(at(1249, following), "1130");
    EXPECT_EQ(at(1250, following), "");
}

TEST_F(DelayedFailback, ends_when_the_attribute_is_deleted_or_the_parameter_is_cleared) {
    EXPECT_EQ(at(0, resyncing(), true), "resync");
    attributes.values.clear();
    EXPECT_EQ(at(10, resyncing()), "");
    EXPECT_EQ(at(20, following), "");
    EXPECT_EQ(at(30, following, true), "150");
    delay = 0;
    EXPECT_EQ(at(40, following), "");
}

TEST_F(DelayedFailback, survives_an_attribute_daemon_that_does_not_answer) {
    attributes.answers = false;
    EXPECT_EQ(at(0, following, true), "");
    attributes.answers = true;
    EXPECT_EQ(at(10, following), "130");
}

TEST_F(DelayedFailback, is_published_before_the_score_and_withdrawn_by_a_stop) {
    struct Score final : PromotionScore {
        std::function<void()> on_publish;
        Status publish(const std::string& /*score*/, const Deadline& /*deadline*/) override {
            on_publish();
            return {};
        }
        Status withdraw(const Deadline& /*deadline*/) override { return {}; }
    } score;
    std::string seen_with_score;
    score.on_publish = [&] { seen_with_score = attributes.values["mirror-failback-red"]; };
    testing::FakeMirror drbd;
    drbd.when_up = following;
    testing::NoWatcher watcher;
    LocalCaretaker caretaker("red", folders, drbd, attributes, clock, [] { return 1000; },
                             {.failback = {delay, "a"}});
    MirrorAgent agent({.resource = "red"}, {drbd, score, caretaker, watcher, clock, {}}, deadline);
    static_cast<void>(agent.start());
    EXPECT_EQ(seen_with_score, "1120");
    static_cast<void>(agent.stop());
    EXPECT_EQ(attributes.values["mirror-failback-red"], "");
}

} // namespace
} // namespace twinsite::mirror
