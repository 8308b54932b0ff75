// Operations that wait for each other, make room for each other, and continue each other.
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/history.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/operations/vm_control.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

class Queue : public ::testing::Test {
protected:
    static Operation doing(std::string request, const std::vector<Step>& steps) {
        return {std::move(request), [steps](Environment&) { return Plan{steps}; }};
    }

    /// In an environment of its own, as another process would.
    std::string run_beside(const Operation& operation) {
        Environment other = env;
        other.options.yes = true;
        return run(other, operation).error.value_or(Error()).message;
    }

    testing::FakeEnvironment fake{testing::example_text()};
    Environment& env = fake.env;
    Operation quick = doing("quick", {{.name = "step", .run = [] { return Status(); }}});
};

TEST_F(Queue, a_command_waits_until_its_deadline_and_names_the_holder) {
    std::string error;
    const auto wait = [&] {
        error = run_beside(quick);
        return Status();
    };
    env.options.lock_timeout = std::chrono::minutes(3);
    const auto began = env.clock.now();
    ASSERT_FALSE(fake.execute(doing("slow work", {{.name = "step", .run = wait}})).error);
    EXPECT_GE(env.clock.now() - began, std::chrono::minutes(3));
    EXPECT_LT(env.clock.now() - began, std::chrono::seconds(185));
    EXPECT_THAT(fake.reporter.text, HasSubstr("waiting up to 180 s for \"twinsite slow work\""));
    EXPECT_THAT(error, HasSubstr("\"twinsite slow work\" (root on rz1-a"));
}

TEST_F(Queue, a_command_runs_when_the_other_node_has_finished) {
    int refusals = 5;
    fake.nodes.on_program = [&](const std::string& node, const deploy::Program& program) {
        const bool busy = node == "rz2-a" && program.argv.back() == "busy" && refusals-- > 0;
        return process::Output{.out = busy ? "busy\n" : "", .err = {}};
    };
    EXPECT_TRUE(fake.execute(quick).error);
    env.options.lock_timeout = std::chrono::minutes(1);
    EXPECT_FALSE(fake.execute(quick).error);
    EXPECT_LT(refusals, 0);
}

TEST_F(Queue, a_long_step_blocks_only_its_objects_and_sees_later_changes) {
    const auto topology = load_topology(env).value();
    const auto append = [&] { return write_topology(env, read_topology_text(env).value() + "\n"); };
    int copies = 0;
    const auto copy = [&] {
        ++copies;
        EXPECT_EQ(run_beside(doing("edit", {{.name = "step", .run = append}})), "");
        Environment other = env;
        other.locked_objects.clear();
        EXPECT_FALSE(check_not_importing(other, topology, "red"));
        return Status();
    };
    std::string planned_with;
    const Operation import{"import", [&](Environment&) {
                               const auto define = [&, text = read_topology_text(env).value()] {
                                   planned_with = text;
                                   EXPECT_THAT(run_beside(quick), HasSubstr("another twinsite"));
                                   return Status();
                               };
                               return Plan{
                                   {{.name = "copy", .run = copy, .only_locks = {"import:red"}},
                                    {.name = "define", .run = define}}};
                           }};
    ASSERT_FALSE(fake.execute(import).error);
    EXPECT_EQ(copies, 1);
    EXPECT_EQ(planned_with, read_topology_text(env).value());
}

TEST_F(Queue, only_a_forced_stop_passes_a_pending_shutdown) {
    StopVmRequest request{"rot"};
    const auto held = acquire_locks(env, locks(env, request).value(), {});
    EXPECT_FALSE(acquire_locks(env, locks(env, request).value(), {}));
    request.force = true;
    EXPECT_TRUE(acquire_locks(env, locks(env, request).value(), {}));
    request.name = "blau";
    EXPECT_THAT(locks(env, request).value().objects, ::testing::ElementsAre("vm:blau"));
}

TEST_F(Queue, the_preview_of_a_forced_stop_shows_that_it_passes_a_shutdown) {
    const auto held = acquire_locks(env, locks(env, StopVmRequest{"rot"}).value(), {});
    const Outcome preview =
        fake.preview(make_operation("stop", StopVmRequest{.name = "rot", .force = true}));
    ASSERT_EQ(preview.steps.size(), 1U);
    EXPECT_EQ(preview.steps[0].step.name, "power off rot, which is shutting down");
}

TEST_F(Queue, a_long_step_keeps_the_objects_of_its_operation_but_not_the_topology) {
    const auto needing = [&](const std::string& object) {
        Operation other = quick;
        other.locks = [object](Environment&) { return Locks{.objects = {object}}; };
        return run_beside(other);
    };
    const auto copy = [&] {
        EXPECT_EQ(needing("topology"), "");
        EXPECT_THAT(needing("vm:rot"), HasSubstr("\"twinsite clone\""));
        EXPECT_THAT(needing("volume:red"), HasSubstr("working on volume:red"));
        return Status();
    };
    Operation clone =
        doing("clone", {{.name = "copy", .run = copy, .only_locks = locks_for_filling({"red"})}});
    clone.locks = [](Environment&) {
        return Locks{Locks::Mode::shared, {"vm:rot", "topology", "volume:red"}};
    };
    EXPECT_FALSE(fake.execute(clone).error);
}

TEST_F(Queue, an_operation_locks_the_cluster_only_when_it_is_planned_again) {
    std::vector<std::string> errors;
    const auto try_another = [&] {
        errors.push_back(run_beside(quick));
        return Status();
    };
    Operation import{"import", [&](Environment& on) {
                         return Plan{{{.name = on.checkpoint.replanned ? "add" : "convert",
                                       .run = try_another,
                                       .replans = !on.checkpoint.replanned}}};
                     }};
    import.locks = [](Environment&) { return Locks{Locks::Mode::none, { "vm:new" }};
};
EXPECT_EQ(fake.execute(import).applied, true);
EXPECT_THAT(errors, ::testing::ElementsAre("", HasSubstr("another twinsite")));
} // namespace

/// rz1-a has died after it changed the topology.
class DeadNode : public Queue {
protected:
    void SetUp() override {
        second.env.node = "rz2-a";
        fake.nodes.on_request = [&](const std::string& node, const deploy::Errand& request) {
            for (const deploy::NodeFile& file : request.write) {
                if (const auto path = second.env.path(file.path); node == "rz2-a") {
                    create_directories(path.parent_path());
                    EXPECT_TRUE(write_note(path, file.content));
                }
            }
            return deploy::Answer();
        };
        ASSERT_TRUE(fake.execute(addition).error);
        second.cluster.state.nodes.front().online = false;
    }

    Plan plan_addition(Environment& on) const {
        const auto commit = [&]() -> Status {
            TRY(on.checkpoint.save("choice", on.node));
            return commit_topology(on, changed);
        };
        Plan steps;
        if (!topology_committed(on)) {
            steps.add({.name = "commit", .run = commit});
        }
        steps.add({.name = "finish", .run = [&]() -> Status {
                       return on.checkpoint.resumed && on.checkpoint.get("choice") == "rz1-a"
                                  ? Status()
                                  : fail(ErrorKind::internal, "power failure");
                   }});
        return steps;
    }

    void expect_taken_over() {
        EXPECT_EQ(read_topology_text(second.env).value(), changed);
        EXPECT_THAT(site::backlogs_in(second.cluster.cib)["rz1-a"].deleted,
                    ::testing::ElementsAre(HasSubstr(".unfinished"), HasSubstr("/operations/")));
        EXPECT_TRUE(unfinished_operations(second.env).value().empty());
    }

    testing::FakeEnvironment second{testing::example_text()};
    std::string changed = read_topology_text(env).value() + "\n";
    Operation addition{"add", [this](Environment& on) { return plan_addition(on); }};
};

TEST_F(DeadNode, another_member_continues_its_operation) {
    EXPECT_FALSE(second.execute(addition).error) << second.reporter.text;
    expect_taken_over();
}

TEST_F(DeadNode, another_member_dismisses_its_operation_and_can_remove_what_it_has_added) {
    EXPECT_FALSE(second.execute(make_operation("history --dismiss", DismissRequest())).error)
        << second.reporter.text;
    expect_taken_over();
}

} // namespace twinsite::operations
} // namespace twinsite::operations
