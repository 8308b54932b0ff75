#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/node_sessions.hpp>

namespace twinsite::operations {

Result<Session*> NodeSessions::open(const std::string& node) {
    if (!sessions_.contains(node)) {
        const bool silent = node != env_.node && is_down(node) && !env_.remote.may_answer(node);
        sessions_.emplace(node, silent ? fail(ErrorKind::unreachable, node + " is down")
                                       : env_.remote.open_session(node));
    }
    return sessions_.at(node).map([](Session& session) { return &session; });
}

Result<Session*> NodeSessions::unless_down(const std::string& node) {
    auto session = open(node);
    if (session) {
        return session;
    }
    if (down_nodes(env_).contains(node)) {
        return nullptr;
    }
    const auto live = TRY(read_cluster(env_));
    return live.state.quorate && live.state.node(node) == nullptr ? nullptr : session;
}

bool NodeSessions::is_down(const std::string& node) {
    if (!down_) {
        down_ = down_nodes(env_);
    }
    return down_->contains(node);
}

Status NodeSessions::all_reached_unless_down() {
    for (const auto& each : sessions_) {
        TRY(unless_down(each.first).map([](const Session*) {}));
    }
    return {};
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
