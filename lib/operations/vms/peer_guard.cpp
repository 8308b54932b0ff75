#include "lib/operations/vms/peer_guard.hpp"

#include <twinsite/operations/disks/guests.hpp>

#include <utility>

namespace twinsite::operations {

namespace {

/// Twice the time for which a request to a failed host can hold up the command.
constexpr Milliseconds longest_silence{30'000};
constexpr Milliseconds sign_of_life_interval{2000};

} // namespace

PeerGuard::PeerGuard(Environment& env, const site::ClusterState& state, const Lease& lease)
    : env_(env)
    , next_sign_(env.deadline(sign_of_life_interval)) {
    for (const site::NodeState& node : state.nodes) {
        if (node.name == env.node || !node.online || node.unclean) {
            continue;
        }
        auto session = env.remote.open_session(node.name);
        if (session && session->defer({own_program(), "end-lease", lease.token}, longest_silence)) {
            session_.emplace(*std::move(session));
            return;
        }
    }
}

void PeerGuard::keep_alive() {
    if (session_ && next_sign_.passed(env_.clock)) {
        if (!session_->keep_alive()) {
            session_.reset();
        }
        next_sign_ = env_.deadline(sign_of_life_interval);
    }
}

void PeerGuard::dismiss() {
    if (session_) {
        static_cast<void>(session_->commit()); // ending a lease twice does no harm
    }
}

} // namespace twinsite::operations
