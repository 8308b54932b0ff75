#include "tests/unit/operations/fake_environment.hpp"

#include "tests/support/topologies.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/preflight.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

namespace twinsite::testing {

Result<site::Xml> FakeCluster::read() {
    return error ? fail(*error) : Result<site::Xml>(cib);
}

Status FakeCluster::change(const site::Xml& before, const site::Xml& after) {
    if (error) {
        return fail(*error);
    }
    if (*before.child("configuration") != cib.ensure("configuration")) {
        return fail(ErrorKind::conflict, "the cluster's configuration changed in the meantime");
    }
    cib.ensure("configuration") = *after.child("configuration");
    ++changes;
    return {};
}

Result<site::ClusterState> FakeCluster::state_in(const site::Xml& of) {
    return interpret ? interpret(of) : state;
}

Result<std::vector<site::Movement>> FakeCluster::simulate(const site::Xml& of) {
    return schedule ? schedule(of) : std::vector<site::Movement>();
}

Status FakeCluster::expect_votes(unsigned expected) {
    return votes.map([&](site::Quorum& quorum) {
        quorum.expected_votes = expected;
        state.quorate = quorum.quorate = 2 * quorum.total_votes > expected;
    });
}

Result<deploy::Answer> FakeNodes::ask_one(const std::string& node, const deploy::Errand& request,
                                          Milliseconds /*timeout*/) {
    const std::scoped_lock guard(mutex_);
    if (unreachable.contains(node)) {
        return fail(ErrorKind::unreachable, "no route to host");
    }
    if (request.run) {
        log.push_back(node + "$ " + join(request.run->argv, " "));
    }
    if (on_request) {
        return on_request(node, request);
    }
    deploy::Answer answer;
    if (request.run && on_program) {
        answer.output = TRY(on_program(node, *request.run));
    }
    return answer;
}

Result<deploy::Session> FakeNodes::open_session(const std::string& node) {
    const std::scoped_lock guard(mutex_);
    if (!on_session || unreachable.contains(node)) {
        return fail(ErrorKind::unreachable, node + ": no route to host");
    }
    return on_session(node);
}

Result<process::Output> FakeNodes::run(const process::Command& command,
                                       const Deadline& /*deadline*/) {
    const std::scoped_lock guard(mutex_);
    log.push_back(local + "$ " + join(command.argv, " "));
    return on_program ? on_program(local, {command.argv, command.input}) : process::Output();
}

void RecordingReporter::note(const std::string& line) {
    const std::scoped_lock guard(mutex_);
    text += line + "\n";
}

void RecordingReporter::warning(const std::string& line) {
    note(line);
}

void RecordingReporter::activity(const std::string& node, const std::string& what) {
    note(node.empty() ? what : node + ": " + what);
}

void RecordingReporter::progress(const operations::Progress& progress) {
    activity(progress.node,
             fmt::format("{} {}/{}", progress.what, progress.done_bytes, progress.total_bytes));
}

void RecordingReporter::findings(const std::vector<site::Finding>& findings) {
    for (const site::Finding& finding : findings) {
        note(fmt::format("{} [{}]", finding.problem, finding.code));
    }
}

void RecordingReporter::checks(const std::vector<deploy::Check>& checks) {
    for (const deploy::Check& check : checks) {
        activity(check.node, check.subject + ": " + check.text);
    }
}

void RecordingReporter::result(const std::string& key, const operations::Json& value) {
    const std::scoped_lock guard(mutex_);
    results[key] = value.dump();
}

void RecordingReporter::preview(const operations::Plan& plan) {
    for (const operations::Step& step : plan.steps) {
        step_started(step);
        for (const std::string& detail : step.details) {
            note(detail);
        }
    }
}

void RecordingReporter::step_started(const operations::Step& step) {
    activity(step.node, step.name);
}

FakeEnvironment::FakeEnvironment(const std::string& topology)
    : env{cluster, nodes, nodes, clock, reporter, {}, "localhost", "root"} {
    env.unix_time_ms = [this] {
        return 1'793'671'925'000 +
               std::chrono::floor<Milliseconds>(clock.now().time_since_epoch()).count();
    };
    env.root = directory.path();
    env.topology_file = env.path(operations::default_topology_file);
    std::filesystem::create_directories(env.path("/etc/twinsite"));
    cluster.cib.name = "cib";
    cluster.state.quorate = true;
    if (!topology.empty()) {
        EXPECT_TRUE(write_note(env.topology_file, topology));
        const site::Topology parsed = topology_from(topology);
        const site::Xml rendered = site::render_cib(parsed);
        cluster.cib = site::merge_cib(rendered, rendered).value();
        for (const site::Node& node : parsed.nodes) {
            cluster.state.nodes.push_back({.name = node.name, .online = true, .attributes = {}});
        }
        cluster.state.dc = env.node = parsed.nodes.front().name;
    }
    nodes.local = env.node;
}

operations::Outcome FakeEnvironment::preview(const operations::Operation& operation) {
    env.options.yes = false;
    return operations::run(env, operation);
}

operations::Outcome FakeEnvironment::execute(const operations::Operation& operation) {
    env.options.yes = true;
    return operations::run(env, operation);
}

namespace {

struct SimulatedKill {};

/// Without the scratch directory's name, which differs between cases.
std::string end_state_of(const OperationCase& subject) {
    site::Xml cib = subject.fake->cluster.cib;
    if (site::backup_facts(cib).contains("backup-cluster-id")) {
        site::set_backup_fact(cib, "backup-cluster-id", "random");
    }
    std::string state =
        site::to_text(cib) + read_topology_text(subject.fake->env).value_or("") + subject.state();
    const std::string root = subject.fake->env.root;
    for (auto at = state.find(root); at != std::string::npos; at = state.find(root, at)) {
        state.erase(at, root.size());
    }
    return state;
}

std::vector<std::string> steps_in_state(const operations::Outcome& outcome,
                                        operations::StepState state) {
    std::vector<std::string> names;
    for (const operations::StepOutcome& each : outcome.steps) {
        if (each.state == state) {
            names.push_back(fmt::format("{}: {} ({})", each.step.node, each.step.name,
                                        static_cast<int>(each.step.effect)));
        }
    }
    return names;
}

void expect_locks_honoured(const OperationCase& subject) {
    operations::Environment& env = subject.fake->env;
    auto locks =
        subject.operation.locks ? subject.operation.locks(env).value() : operations::Locks{};
    if (locks.cluster != operations::Locks::Mode::none) {
        locks = {};
    } else if (locks.objects.empty()) {
        return;
    }
    const auto held = acquire_locks(env, locks, {});
    EXPECT_THAT(subject.fake->execute(subject.operation).error.value_or(Error()).message,
                ::testing::HasSubstr("another twinsite command"));
}

/// Step INDEX fails before it acts or, if KILLED, the process dies just after it has acted.
void interrupt_at(const OperationCase& subject, std::size_t index, bool killed) {
    operations::Operation faulty = subject.operation;
    faulty.plan = [&](operations::Environment& env) -> Result<operations::Plan> {
        auto plan = TRY(subject.operation.plan(env));
        plan.steps.at(index).run = [killed, work = plan.steps.at(index).run]() -> Status {
            if (killed) {
                EXPECT_TRUE(work());
                throw SimulatedKill();
            }
            return fail(ErrorKind::unreachable, "injected");
        };
        return plan;
    };
    if (killed) {
        EXPECT_THROW(subject.fake->execute(faulty), SimulatedKill);
        EXPECT_EQ(unfinished_operations(subject.fake->env).value().size(),
                  faulty.resumable ? 1U : 0U);
    } else {
        EXPECT_EQ(subject.fake->execute(faulty).error.value_or(Error()).message, "injected");
    }
}

} // namespace

void expect_operation_contract(const std::function<OperationCase()>& make) {
    const OperationCase reference = make();
    SCOPED_TRACE(reference.operation.request);
    const std::string before = end_state_of(reference);
    const auto previewed = reference.fake->preview(reference.operation);
    ASSERT_THAT(previewed.error.value_or(Error()).message, ::testing::HasSubstr("add --yes"))
        << reference.fake->reporter.text;
    EXPECT_EQ(previewed.error->source, ErrorSource::operation);
    expect_locks_honoured(reference);
    ASSERT_EQ(end_state_of(reference), before);

    const auto executed = reference.fake->execute(reference.operation);
    ASSERT_FALSE(executed.error) << executed.error->message << "\n"
                                 << reference.fake->reporter.text;
    const auto steps = steps_in_state(executed, operations::StepState::done);
    EXPECT_EQ(steps, steps_in_state(previewed, operations::StepState::planned));
    EXPECT_EQ(executed.applied, true);
    const std::string after = end_state_of(reference);

    for (std::size_t i = 0; i < 2 * steps.size() && !::testing::Test::HasFailure(); ++i) {
        const bool killed = i % 2 == 1;
        if (i + 1 == 2 * steps.size() && !reference.operation.resumable) {
            break; // it is complete and has no record, so another run is a new operation
        }
        SCOPED_TRACE((killed ? "killed after " : "failed at ") + steps[i / 2]);
        const OperationCase subject = make();
        interrupt_at(subject, i / 2, killed);
        const auto repeated = subject.fake->execute(subject.operation);
        ASSERT_FALSE(repeated.error) << repeated.error->message;
        EXPECT_EQ(end_state_of(subject), after);
        EXPECT_TRUE(unfinished_operations(subject.fake->env).value().empty());
    }
}

} // namespace twinsite::testing
