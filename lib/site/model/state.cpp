#include <twinsite/site/ids.hpp>
#include <twinsite/site/state.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace twinsite::site {

std::string_view ResourceState::promoted_on() const {
    for (const Instance& instance : running) {
        if (instance.promoted) {
            return instance.node;
        }
    }
    return {};
}

const NodeState* ClusterState::node(std::string_view name) const {
    const auto found = std::find_if(nodes.begin(), nodes.end(),
                                    [name](const NodeState& n) { return n.name == name; });
    return found == nodes.end() ? nullptr : &*found;
}

const ResourceState* ClusterState::resource(std::string_view id) const {
    const auto found = resources.find(id);
    return found == resources.end() ? nullptr : &found->second;
}

std::string_view to_string(MovementKind kind) {
    switch (kind) {
    case MovementKind::start:
        return "start";
    case MovementKind::stop:
        return "stop";
    case MovementKind::restart:
        return "restart";
    case MovementKind::migrate:
        return "migrate";
    case MovementKind::promote:
        return "promote";
    case MovementKind::demote:
        return "demote";
    case MovementKind::fence:
        return "fence";
    }
    return "start";
}

bool is_member(const ClusterState& state, std::string_view node) {
    const NodeState* live = state.node(node);
    return live != nullptr && live->online && !live->unclean;
}

std::string new_unpromoted_mirror(const ClusterState& before, const ClusterState& now) {
    for (const auto& [id, resource] : now.resources) {
        const ResourceState* earlier = before.resource(id);
        if (id.starts_with(mirror_id("")) && !resource.running.empty() &&
            resource.promoted_on().empty() && (earlier == nullptr || earlier->running.empty())) {
            return id;
        }
    }
    return {};
}

std::vector<Movement> migrating_vms(const std::vector<Movement>& movements) {
    std::vector<Movement> found;
    std::copy_if(movements.begin(), movements.end(), std::back_inserter(found),
                 [](const Movement& movement) { return movement.kind == MovementKind::migrate; });
    return found;
}

std::string to_text(const Movement& movement) {
    std::string text = fmt::format("{}: {}", movement.resource, to_string(movement.kind));
    if (!movement.from.empty() && !movement.to.empty() && movement.from != movement.to) {
        text += fmt::format(" {} -> {}", movement.from, movement.to);
    } else if (!movement.to.empty()) {
        text += fmt::format(" on {}", movement.to);
    } else if (!movement.from.empty()) {
        text += fmt::format(" on {}", movement.from);
    }
    if (!movement.reason.empty()) {
        text += fmt::format(" ({})", movement.reason);
    }
    return text;
}

} // namespace twinsite::site
