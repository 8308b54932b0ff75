// The nodes of a topology, as the commands see them that work on all of them: what each needs, what
// it says, and what is done on it.
#pragma once

#include "cli/command.hpp"
#include "cli/output.hpp"

#include <twinsite/deploy/node_report.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/deploy/preflight.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <map>
#include <string>
#include <vector>

namespace twinsite::cli {

class Machines {
public:
    /// OPTIONS and TOPOLOGY outlive it.
    Machines(const Options& options, const site::Topology& topology)
        : options_(options)
        , topology_(topology)
        , progress_(options) {}

    /// What each node needs, as far as this host knows. Errors: this is no node, or a file that is
    /// to be copied is not here.
    Status collect_files();

    /// All compare the files. `files` adds the certificates, `storage` the disks and mirrors, and
    /// `everything` both, the inventory, and the connections to the other nodes.
    enum class Scope { files, storage, everything };
    /// Ask every node at the same time. Those that did not answer are in silent() afterwards.
    void look(Scope scope);
    [[nodiscard]] const deploy::Reports& reports() const { return reports_; }
    /// Why a node did not answer.
    [[nodiscard]] const std::map<std::string, std::string>& silent() const { return silent_; }
    [[nodiscard]] bool differs(const std::string& node, const std::string& path) const;

    /// What differs, and then look again at what it changes.
    Status write_files();
    /// One after the other; the first that fails ends it.
    Status take(const std::vector<deploy::Step>& steps);
    /// Shows what take() would do.
    void preview(const std::vector<deploy::Step>& steps) const;
    /// Its output, whatever the exit code.
    Result<process::Output> run(const deploy::Step& step);
    [[nodiscard]] const deploy::NodeFile* file(const std::string& node,
                                               const std::string& path) const;
    [[nodiscard]] const Progress& progress() const { return progress_; }

private:
    Status check_new_secrets();

    const Options& options_;
    const site::Topology& topology_;
    Progress progress_;
    std::map<std::string, std::vector<deploy::NodeFile>> files_;
    deploy::Reports reports_;
    std::map<std::string, std::string> silent_;
    std::string new_secret_; ///< the path of a secret that was generated; "" for none
};

// The nodes against each other, over ssh.

struct NodeComparison {
    std::vector<site::Finding> findings; ///< about files, clocks and certificates
    std::vector<std::string> left_out;   ///< a sentence for each node that was not asked, and why
};

/// Their files and clocks. Finds nothing where this is no node.
NodeComparison compare_nodes(const Options& options, const site::Topology& topology);

} // namespace twinsite::cli
