// Everything outside the process that an operation uses. Tests replace each part.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/deploy/errand.hpp>
#include <twinsite/operations/reporter.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace twinsite::deploy {
class Session;
}

namespace twinsite::operations {

inline constexpr const char* default_topology_file = "/etc/twinsite/topology.json";

/// Pacemaker, as seen from this node. Connects on demand. Errors other than a rejected change have
/// ErrorSource::cluster.
class Cluster : public cluster::Configuration {
public:
    virtual Result<site::ClusterState> state_in(const site::Xml& cib) = 0;
    /// What the scheduler would do next.
    virtual Result<std::vector<site::Movement>> simulate(const site::Xml& cib) = 0;
    /// The local arbiter's state, or why it is unavailable.
    virtual site::Arbiter arbiter() = 0;
    /// Corosync's view.
    virtual Result<site::Quorum> quorum() = 0;
    virtual Status expect_votes(unsigned votes) = 0;
    /// Tells the witness that an operator has confirmed NODE as powered off.
    virtual Status confirm_to_witness(const std::string& node) = 0;
};

using Answers = std::map<std::string, Result<deploy::Answer>>;

/// Runs requests on nodes: over ssh, or directly on the local node. Thread-safe.
class Remote {
public:
    Remote() = default;
    Remote(const Remote&) = delete;
    Remote& operator=(const Remote&) = delete;
    virtual ~Remote() = default;

    virtual Result<deploy::Answer> ask_one(const std::string& node, const deploy::Errand& request,
                                           Milliseconds timeout) = 0;
    virtual Result<deploy::Session> open_session(const std::string& node) = 0;
    /// False if NODE accepts no connection within a second. For nodes that are known to be down.
    virtual bool may_answer(const std::string& /*node*/) { return true; }

    /// Asks all nodes in parallel.
    Answers ask_each(const std::map<std::string, deploy::Errand>& requests, Milliseconds timeout);
    /// Any exit status is an Output. Errors begin with the node's name.
    Result<process::Output> run(const std::string& node, const deploy::Program& program);
    /// The standard output. A non-zero exit status is an error.
    Result<std::string> run_ok(const std::string& node, const deploy::Program& program);
};

/// The options that all operations share. They are not part of a request's identity.
struct RunOptions {
    bool yes = false; ///< false: preview only
    bool dry_run = false;
    bool allow_restarts = false;
    std::optional<Milliseconds> wait{}; ///< until the result is in effect
    Milliseconds lock_timeout{0};       ///< for other operations to finish
};

/// What an unfinished run of the same request has saved. The runner loads and removes it.
struct Checkpoint {
    bool resumed = false;
    std::map<std::string, std::string> values{};
    std::function<Status()> persist{};
    std::string command{};  ///< identifies the request in the topology's .unfinished file
    bool replanned = false; ///< this run has passed a step with Step::replans

    /// "" if it was not saved.
    [[nodiscard]] std::string get(const std::string& key) const;
    /// Durable on return. For steps only.
    Status save(const std::string& key, std::string value);
};

struct Environment {
    Cluster& cluster;
    Remote& remote;
    process::CommandRunner& commands; ///< on the local node
    Clock& clock;
    Reporter& reporter;
    std::function<std::int64_t()> unix_time_ms;
    std::string node; ///< the local host name
    std::string user{};
    std::string topology_file = default_topology_file;
    std::filesystem::path root = "/";

    RunOptions options{};
    Checkpoint checkpoint{};
    /// Set by an operation that completes but leaves something for the operator to do.
    bool findings_remain = false;
    /// Set by a failing step that is certain to have changed nothing.
    bool step_had_no_effect = false;
    // The runner resets these for each operation.
    std::set<std::string> absent{};  ///< see absent_nodes()
    std::set<std::string> awaited{}; ///< nodes that the operation needs even if they are down
    bool absence_reported = false;
    std::vector<std::string> locked_objects{};

    /// A fixed local path, such as /etc/corosync/corosync.conf, below ROOT.
    [[nodiscard]] std::filesystem::path path(const std::filesystem::path& absolute) const {
        return root / absolute.relative_path();
    }
    [[nodiscard]] Deadline deadline(Milliseconds timeout) const {
        return Deadline::after(clock, timeout);
    }
};

/// The request is wrong, or names input that cannot be read.
[[nodiscard]] tl::unexpected<Error> bad_request(Error error);
[[nodiscard]] tl::unexpected<Error> bad_request(std::string message);
template <typename T>
Result<T> or_bad_request(Result<T> result) {
    if (!result) {
        return bad_request(std::move(result).error());
    }
    return result;
}

/// Reports the findings of an invalid file. An unreadable one is a bad request.
Result<site::Topology> load_topology(Environment& env);
Result<std::string> read_topology_text(const Environment& env);
Status write_topology(const Environment& env, const std::string& text);
/// The same for an edit that cannot be repeated: see topology_committed().
Status commit_topology(Environment& env, const std::string& text);
/// Whether this request has committed the file's current content, in this run or an unfinished one.
bool topology_committed(const Environment& env);

} // namespace twinsite::operations
