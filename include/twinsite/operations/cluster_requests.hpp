// Operations that change where resources run.
#pragma once

#include <twinsite/operations/plan.hpp>
#include <twinsite/site/go_live.hpp>

namespace twinsite::operations {

struct ApplyRequest {};
Result<Plan> plan(Environment& env, const ApplyRequest& request);
Result<Locks> locks(Environment& env, const ApplyRequest& request);

struct DrainRequest {
    std::string kind{}; ///< node or site
    std::string name{};
    bool undrain = false;
    bool keep_mirrors = false;
};
Result<Plan> plan(Environment& env, const DrainRequest& request);
Result<Locks> locks(Environment& env, const DrainRequest& request);

struct MoveRequest {
    std::string kind{}; ///< vm or lun
    std::string name{};
    std::string to{};
    bool with_lun = false;
};
Result<Plan> plan(Environment& env, const MoveRequest& request);
Result<Locks> locks(Environment& env, const MoveRequest& request);

struct MaintainRequest {
    std::string command{}; ///< a program and its arguments; "" for none
    bool reboot = false;
    std::vector<std::string> nodes{}; ///< none: all
};
Result<Plan> plan(Environment& env, const MaintainRequest& request);

struct BalanceRequest {
    unsigned min_hours = 24; ///< of load history
    unsigned max_moves = 0;  ///< 0: no limit
    bool within_site = false;
    bool scheduled = false; ///< within each site, and with the topology's limit
};
Result<Plan> plan(Environment& env, const BalanceRequest& request);
/// Why this node must not start a scheduled run now; "" if one is due. Takes no lock.
Result<std::string> why_balance_is_not_due(Environment& env);

// Recovery needs no quorum, and does not wait for the cluster lock: its holder may be waiting for
// the very LUN that is being recovered.

struct GoLiveRequest : site::GoLiveWish {
    std::string new_witness{}; ///< the host that replaces a lost witness.host
};
Result<Plan> plan(Environment& env, const GoLiveRequest& request);
Result<Locks> locks(Environment& env, const GoLiveRequest& request);

struct ResolveRequest {
    std::vector<std::string> luns{}; ///< none: those with a copy on this node, or else all
    std::string keep{};              ///< the site whose copies survive
};
Result<Plan> plan(Environment& env, const ResolveRequest& request);
Result<Locks> locks(Environment& env, const ResolveRequest& request);
/// The state of this node's copies of LUNS, for a resolve on another node.
Json describe_copies(Environment& env, const std::vector<std::string>& luns);

} // namespace twinsite::operations
