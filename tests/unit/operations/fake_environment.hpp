// An Environment without a cluster, nodes or real time. Its files are in a scratch directory.
#pragma once

#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/deploy/session.hpp>
#include <twinsite/operations/runner.hpp>

#include <memory>
#include <mutex>
#include <set>

namespace twinsite::testing {

class FakeCluster final : public operations::Cluster {
public:
    site::Xml cib;
    site::ClusterState state;
    std::optional<Error> error; ///< of read() and change()
    bool running = false;       ///< false: like a CIB file, so nothing is waited for
    Result<site::Quorum> votes = fail(ErrorKind::unreachable, "Corosync is not running");
    site::Arbiter arbitration;
    int changes = 0;
    std::function<site::ClusterState(const site::Xml&)> interpret;         ///< default: STATE
    std::function<std::vector<site::Movement>(const site::Xml&)> schedule; ///< default: nothing

    [[nodiscard]] bool acts() const override { return running; }
    Result<site::Xml> read() override;
    Status change(const site::Xml& before, const site::Xml& after) override;
    Result<site::ClusterState> state_in(const site::Xml& of) override;
    Result<std::vector<site::Movement>> simulate(const site::Xml& of) override;
    site::Arbiter arbiter() override { return arbitration; }
    Result<site::Quorum> quorum() override { return votes; }
    Status expect_votes(unsigned expected) override;
    Status confirm_to_witness(const std::string& /*node*/) override { return {}; }
};

/// All nodes, the local one included. Handlers are called one at a time.
class FakeNodes final : public operations::Remote, public process::CommandRunner {
public:
    std::string local;
    std::set<std::string> unreachable;
    std::vector<std::string> log; ///< "NODE$ COMMAND"
    /// Default: success without output.
    std::function<Result<process::Output>(const std::string&, const deploy::Program&)> on_program;
    /// Replaces ON_PROGRAM for remote requests.
    std::function<Result<deploy::Answer>(const std::string&, const deploy::Errand&)> on_request;
    /// Default: unreachable.
    std::function<Result<deploy::Session>(const std::string&)> on_session;

    Result<deploy::Answer> ask_one(const std::string& node, const deploy::Errand& request,
                                   Milliseconds timeout) override;
    Result<deploy::Session> open_session(const std::string& node) override;
    Result<process::Output> run(const process::Command& command, const Deadline& deadline) override;

private:
    std::recursive_mutex mutex_;
};

class RecordingReporter final : public operations::Reporter {
public:
    std::string text;                           ///< everything, one line each
    std::map<std::string, std::string> results; ///< as JSON

    void note(const std::string& line) override;
    void warning(const std::string& line) override;
    void activity(const std::string& node, const std::string& what) override;
    void progress(const operations::Progress& progress) override;
    void findings(const std::vector<site::Finding>& findings) override;
    void checks(const std::vector<deploy::Check>& checks) override;
    void result(const std::string& key, const operations::Json& value) override;
    void preview(const operations::Plan& plan) override;
    void step_started(const operations::Step& step) override;

private:
    std::mutex mutex_;
};

class FakeEnvironment {
public:
    /// Writes TOPOLOGY (JSON; "": none) to env.topology_file and applies it to the CIB. All nodes
    /// are online, and the first one is local.
    explicit FakeEnvironment(const std::string& topology);

    operations::Outcome preview(const operations::Operation& operation);
    operations::Outcome execute(const operations::Operation& operation);

    ScratchDirectory directory; ///< env.root
    FakeClock clock;
    FakeCluster cluster;
    FakeNodes nodes;
    RecordingReporter reporter;
    operations::Environment env;
};

/// A fresh system, and an operation that has something to do on it.
struct OperationCase {
    std::shared_ptr<FakeEnvironment> fake;
    operations::Operation operation;
    /// The state to compare besides the CIB and the topology file.
    std::function<std::string()> state = [] { return std::string(); };
};

/// Expects that a preview changes nothing and lists the steps that are executed, that the locks
/// are honoured, and that a run which fails before or after any step reaches the same end state
/// when it is repeated.
void expect_operation_contract(const std::function<OperationCase()>& make);

} // namespace twinsite::testing
