#include <twinsite/operations/disks/node_sessions.hpp>

namespace twinsite::operations {

Result<Session*> NodeSessions::open(const std::string& node) {
    if (!sessions_.contains(node)) {
        sessions_.emplace(node, env_.remote.open_session(node));
    }
    return sessions_.at(node).map([](Session& session) { return &session; });
}

Result<Session*> NodeSessions::unless_down(const std::string& node) {
    auto session = open(node);
    if (session) {
        return session;
    }
    const auto live = TRY(read_cluster(env_));
    const site::NodeState* state = live.state.node(node);
    if (live.state.quorate && (state == nullptr || !(state->online || state->unclean ||
                                                     state->pending || state->maintenance))) {
        return nullptr;
    }
    return session;
}

Status NodeSessions::all_reached() const {
    for (const auto& [node, session] : sessions_) {
        if (!session) {
            return fail(session.error());
        }
    }
    return {};
}

} // namespace twinsite::operations
