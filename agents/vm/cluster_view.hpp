// What a long action of the agent needs to know about the rest of the cluster.
#pragma once

#include "agents/vm/context.hpp"

#include <twinsite/site/lease.hpp>
#include <twinsite/site/xml.hpp>

namespace twinsite::vm {

/// One entry of a node's resource history.
struct RecordedCall {
    std::string node;
    std::string resource;
    std::string operation;
    std::int64_t id = 0; ///< the order on its node; 0 while it is pending
    bool recurring = false;
    bool pending = false;
    bool succeeded = false;
};

// These are pure.

/// Of the nodes that are members.
[[nodiscard]] std::vector<RecordedCall> recorded_calls(const site::Xml& cib);
/// Differs between two CIBs if Pacemaker has aborted its transition in between.
[[nodiscard]] std::string transition_inputs(const site::Xml& cib);
[[nodiscard]] std::vector<std::string> member_nodes(const site::Xml& cib);
/// "" if NODE does not have it.
[[nodiscard]] std::string attribute_of(const site::Xml& cib, std::string_view node,
                                       std::string_view name);
/// When NODE was told to shut down, as Unix time.
[[nodiscard]] std::optional<std::int64_t> shutdown_time(const site::Xml& cib,
                                                        std::string_view node);

/// The history of RESOURCE on HOST after a probe that has found it running, with the parameters of
/// its migrate_to on SOURCE. Nothing if there is no such migration.
[[nodiscard]] std::optional<site::Xml> history_of_running(const site::Xml& cib,
                                                          std::string_view resource,
                                                          std::string_view source,
                                                          const std::string& host);

/// Follows the CIB. It is read in full only when its version has changed.
class CibFollower {
public:
    explicit CibFollower(const Context& context)
        : context_(context) {}

    /// Whether it has changed. After an error, cib() is the last one that was read.
    Result<bool> refresh();
    /// It has been unreadable for so long that Pacemaker is taken to have stopped on this node.
    [[nodiscard]] bool is_lost() const;
    [[nodiscard]] const site::Xml& cib() const { return cib_; }

private:
    const Context& context_;
    site::Xml cib_;
    TimePoint read_at_ = context_.clock.now();
};

/// One of Pacemaker's tools, with a timeout of its own.
Status run_pacemaker_tool(const Context& context, std::vector<std::string> argv,
                          std::string input = {});
/// It is no error if nothing matches.
Status delete_from_cib(const Context& context, const std::string& xpath);
Status end_leases(const Context& context, const std::vector<site::Lease>& leases);

[[nodiscard]] std::int64_t unix_time();

} // namespace twinsite::vm
