// All nodes of a topology: the files that each needs, what it reports, and commands to run on it.
#pragma once

#include <twinsite/deploy/generations.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

/// File contents that are not on disk yet, by path.
using PendingFiles = std::map<std::string, std::string>;

class Machines {
public:
    /// ENV and TOPOLOGY outlive it.
    Machines(Environment& env, const site::Topology& topology)
        : env_(env)
        , topology_(topology) {}

    /// Reads and renders what each node needs. Errors: this host is not a cluster member, or lacks
    /// a file.
    Status collect_files(const PendingFiles& pending = {});
    /// The same for the topology file alone.
    Status collect_topology();

    /// All compare the files. `files` adds the certificates, `storage` the disks and mirrors, and
    /// `everything` both, the inventory, and the connections to the other nodes.
    enum class Scope { files, storage, everything };
    /// Probes all nodes in parallel, except absent ones. The reports omit the replicas that are
    /// left out.
    void look(Scope scope);
    /// From now on only NODES and this host count, with all of their replicas.
    void limit_to(site::NodeNames nodes);
    /// From now on, nothing is planned for the replica of LUN on NODE.
    void leave_out(const std::string& lun, const std::string& node);
    /// Those members of LUN's mirror, and the ones that are absent or have yet to catch up with it.
    [[nodiscard]] site::NodeNames left_out(const site::Lun& lun) const;
    /// Records what those nodes will miss of the files that differ, and of the LUNs in CHANGED.
    Status record_absence(const std::set<std::string>& changed = {});
    /// Leaves the files that a node has changed itself as they are. Returns a sentence for each,
    /// by node and path.
    Result<std::map<std::pair<std::string, std::string>, std::string>> keep_conflicting_files();
    [[nodiscard]] const deploy::Reports& reports() const { return reports_; }
    /// The nodes without a report, and why.
    [[nodiscard]] const std::map<std::string, std::string>& silent() const { return silent_; }
    [[nodiscard]] Status all_reachable() const;
    /// The nodes of the topology that were not probed, because they are down.
    [[nodiscard]] const site::NodeNames& absent() const { return absent_; }
    [[nodiscard]] bool cluster_runs() const;
    [[nodiscard]] bool differs(const std::string& node, const std::string& path) const;
    [[nodiscard]] const deploy::NodeFile* file(const std::string& node,
                                               const std::string& path) const;

    /// Error conflict: write_files() would replace a key that the cluster uses or, unless FORCE is
    /// set, a change that this node lacks.
    [[nodiscard]] Result<deploy::Succession> check_files(bool force = false) const;
    /// Writes the files that differ, after check_files().
    Status write_files(bool force = false);
    /// Runs STEPS in order, until one fails.
    Status take(const std::vector<deploy::Step>& steps);
    /// The same for steps that depend only on those of their own node. The nodes work in parallel.
    Status take_per_node(const std::vector<deploy::Step>& steps);
    /// Any exit status is an Output.
    Result<process::Output> run(const deploy::Step& step);

    [[nodiscard]] Environment& env() const { return env_; }
    [[nodiscard]] const site::Topology& topology() const { return topology_; }

private:
    [[nodiscard]] Status check_new_secrets() const;
    [[nodiscard]] Status check_keys() const;
    void leave_out_outdated_replicas();
    void omit_replica(const site::Lun& lun, const std::string& node);

    Environment& env_;
    const site::Topology& topology_;
    deploy::FilesByNode files_;
    deploy::Reports reports_;
    std::map<std::string, std::string> silent_;
    site::NodeNames absent_;
    std::optional<site::NodeNames> only_;
    std::map<std::string, site::NodeNames> outdated_replicas_;      ///< by LUN
    std::set<std::pair<std::string, std::string>> failed_replicas_; ///< LUN and node
    std::set<std::string> edited_;      ///< the paths of the files that have a new generation
    std::set<std::string> new_secrets_; ///< the paths of those that were generated
};

/// "NODE$ COMMAND" for each, as the details of a step.
std::vector<std::string> command_lines(const std::vector<deploy::Step>& steps);
/// Adds one step to PLAN for each of COMMANDS.
void add_commands(Plan& plan, Environment& env, const std::vector<deploy::Step>& commands,
                  Effect effect = Effect::change);
/// Runs REQUEST on NODES in parallel, except absent ones. It is an error if another is unreachable.
Result<std::map<std::string, deploy::Answer>>
ask_all(Environment& env, const std::vector<site::Node>& nodes, const deploy::Errand& request);

/// As Machines::check_files(), for the topology file alone and without probing anything else.
Result<deploy::Succession> compare_topologies(Environment& env, const site::Topology& topology);

struct NodeComparison {
    std::vector<site::Finding> findings; ///< about files, clocks and certificates
    std::vector<std::string> left_out;   ///< a sentence for each node that was not compared
};
/// Finds nothing if this host is not a node.
NodeComparison compare_nodes(Environment& env, const site::Topology& topology);

} // namespace twinsite::operations
