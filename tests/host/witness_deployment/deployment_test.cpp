// The witness steps of `deploy`, with a real etcd that is started from the deployed files.
#include "tests/support/rooted_test.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/witness_setup.hpp>
#include <twinsite/process/pipes.hpp>
#include <twinsite/witness/witness.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <sched.h>

#include <algorithm>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

class WitnessDeployment : public RootedTest {
protected:
    void SetUp() override {
        RootedTest::SetUp();
        const std::string etcd = "/var/cache/twinsite/bin/etcd";
        if (IsSkipped() || !std::filesystem::exists(etcd)) {
            GTEST_SKIP() << "the root or etcd is missing: run \"./run setup\"";
        }
        const std::string tests = TWINSITE_SOURCE_DIR "/tests";
        auto& stream = host.emplace(
            process::LineStream::open(
                {{"sh", "-c", "echo $$; exec \"$@\"", "-", tests + "/support/in-root", "--bind",
                  etcd + "=/package/etcd", "--bind", tests + "/host/witness_deployment=/scripts",
                  "/scripts/witness-host"},
                 {},
                 {}})
                .value());
        const std::string parent = stream.next(patience).value().value_or("");
        ASSERT_EQ(stream.next(patience).value(), "ready");
        host_pid = trim(read_file(fmt::format("/proc/{0}/task/{0}/children", parent)).value());
        // The nodes share the host's private loopback network.
        const FileDescriptor network(
            ::open(("/proc/" + host_pid + "/ns/net").c_str(), O_RDONLY | O_CLOEXEC));
        ASSERT_EQ(::setns(network.get(), CLONE_NEWNET), 0);
        fake.env.unix_time_ms = [] { return std::time(nullptr) * 1000; };
        fake.nodes.on_request = std::bind_front(&WitnessDeployment::on_node, this);
        fake.nodes.on_program = [this](const std::string&, const deploy::Program& program) {
            if (program.argv.front() == "getent") {
                return process::Output{0, "::1 STREAM\n127.0.0.1 STREAM\n", ""};
            }
            const auto words = std::ranges::find(program.argv, "third") + 1;
            return on_host(join(std::vector(words, program.argv.end()), " "), program.input);
        };
        const auto chosen = operations::with_witness(fake.env, example_topology(), "third").value();
        topology = topology_from(config::to_text(chosen));
    }

    void TearDown() override { ::setns(own_network.get(), CLONE_NEWNET); }

    process::Output on_host(const std::string& command, const std::string& input = "") {
        return runner
            .run({{"nsenter", "-t", host_pid, "-m", "-p", "-r", "-w", "sh", "-c", command},
                  input,
                  {{"PATH", "/usr/sbin:/usr/bin:/sbin:/bin"}}},
                 Deadline::after(clock, patience))
            .value();
    }

    [[nodiscard]] std::string path_on(const std::string& node, const std::string& word) const {
        return word.starts_with("/etc/") ? (scratch.path() / node).string() + word : word;
    }

    Result<deploy::Answer> on_node(const std::string& node, deploy::Errand request) {
        for (deploy::NodeFile& file : request.write) {
            file.path = path_on(node, file.path);
        }
        if (request.run) {
            std::vector<std::string>& argv = request.run->argv;
            std::ranges::transform(argv, argv.begin(),
                                   [&](const std::string& word) { return path_on(node, word); });
        }
        return deploy::carry_out(request, runner, clock);
    }

    Result<operations::Plan> plan(deploy::Renewal renewal = deploy::Renewal::when_due) {
        return operations::plan_witness(fake.env, topology, renewal);
    }

    /// The error, or "".
    std::string deploy_witness(deploy::Renewal renewal = deploy::Renewal::when_due) {
        const Status done = plan(renewal).and_then(
            [&](const auto& steps) { return operations::run_steps(fake.env, steps); });
        return done ? "" : done.error().message;
    }

    Result<witness::Answer> commit_as(const std::string& node,
                                      const arbiter::Transaction& change = {}) {
        const site::Arbitration& files = topology.arbitration;
        const auto client =
            TRY(witness::open({files.urls, topology.cluster, path_on("rz1-a", files.ca_file),
                               node.empty() ? "" : path_on(node, files.certificate_file),
                               node.empty() ? "" : path_on(node, files.key_file), patience},
                              clock));
        return client->commit(change, Deadline::after(clock, patience));
    }

    static constexpr Milliseconds patience{30'000};
    FileDescriptor own_network{::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)};
    std::optional<process::LineStream> host;
    std::string host_pid;
    SystemClock clock;
    process::SystemCommandRunner runner;
    FakeEnvironment fake{example_text()};
    site::Topology topology;
};

TEST_F(WitnessDeployment, serves_only_the_nodes_and_keeps_its_data_through_a_renewal) {
    EXPECT_EQ(topology.policy.isolation, site::Isolation::arbitrated);
    EXPECT_THAT(topology.arbitration.urls, ::testing::ElementsAre("https://127.0.0.1:2379"));
    ASSERT_EQ(deploy_witness(), "");
    EXPECT_FALSE(plan().value().changes_anything());
    EXPECT_EQ(on_host("ls /var/lib/etcd; stat -c %a:%G /etc/twinsite-witness/server.key").out,
              "twinsite\n640:etcd\n");
    EXPECT_THAT(fake.reporter.text + join(fake.nodes.log, "\n"),
                ::testing::Not(HasSubstr("PRIVATE KEY")));
    EXPECT_FALSE(commit_as(""));
    const auto solo =
        arbiter::go_solo({}, "red", {"rz1-a", "rz1", {}}).value_or(arbiter::Transaction());
    EXPECT_TRUE(commit_as("rz1-a", solo).value().done);

    const std::string certificate = on_host("cat /etc/twinsite-witness/server.pem").out;
    std::filesystem::remove_all(scratch.path() / "rz1-a"); // a replaced node
    ASSERT_EQ(deploy_witness(deploy::Renewal::all), "");
    EXPECT_NE(on_host("cat /etc/twinsite-witness/server.pem").out, certificate);
    EXPECT_FALSE(commit_as("rz2-b", solo).value().done) << "the key exists";

    for (const site::Node& node : topology.nodes) {
        std::filesystem::remove_all(scratch.path() / node.name);
    }
    EXPECT_THAT(deploy_witness(), HasSubstr("another cluster of the same name"));
    topology.cluster = "other";
    EXPECT_THAT(deploy_witness(), HasSubstr("is the witness of another cluster"));
}

TEST_F(WitnessDeployment, continues_after_an_interruption_at_each_step) {
    for (const operations::Plan whole = plan().value();
         const operations::Step& last : whole.steps) {
        for (const operations::Plan rest = plan().value();
             const operations::Step& step : rest.steps) {
            const Status done = step.run();
            ASSERT_TRUE(done) << done.error().message;
            if (step.name == last.name) {
                break;
            }
        }
    }
    EXPECT_FALSE(plan().value().changes_anything());
    EXPECT_TRUE(commit_as("rz2-a"));
}

TEST_F(WitnessDeployment, overwrites_nothing_that_it_did_not_create) {
    for (const std::string file :
         {"/var/lib/etcd/default", "/etc/default/etcd", "/etc/etcd/etcd.yml",
          "/etc/systemd/system/etcd.service", "/etc/systemd/system/etcd.service.d/override.conf"}) {
        ASSERT_TRUE(on_host("install -D /etc/debian_version " + file).ok());
        EXPECT_THAT(deploy_witness(), HasSubstr("third already has an etcd")) << file;
        ASSERT_TRUE(on_host("rm " + file).ok());
    }
    ASSERT_TRUE(
        on_node("rz2-a", {{{topology.arbitration.key_file, "an administrator's key"}}, {}, {}}));
    EXPECT_THAT(deploy_witness(), HasSubstr("on rz2-a was not created by twinsite"));
}

} // namespace
} // namespace twinsite::testing
