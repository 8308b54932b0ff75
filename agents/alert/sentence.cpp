#include "agents/alert/sentence.hpp"

#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace twinsite::alert {

namespace {

// ocf/exit_code.hpp: works, and should be looked at.
constexpr int degraded = 190;
constexpr int degraded_promoted = 191;

bool is_degraded(const Event& event) {
    return event.exit_code == degraded || event.exit_code == degraded_promoted;
}

bool is_failure(const Event& event) {
    return event.execution != 0 || event.exit_code != event.expected;
}

/// What follows PREFIX in TEXT, or "".
std::string after(std::string_view text, std::string_view prefix) {
    return std::string(text.starts_with(prefix) ? text.substr(prefix.size()) : "");
}

/// The resource as people call it.
std::string called(const std::string& id) {
    const auto named = [&](std::string_view words, std::string (*id_of)(std::string_view)) {
        const std::string name = after(id, id_of(""));
        return name.empty() ? name : fmt::format("{} {}", words, name);
    };
    for (const std::string& name :
         {named("VM", site::vm_id), named("the mirror of LUN", site::mirror_id),
          named("the address of LUN", site::address_id),
          named("the target of LUN", site::target_id)}) {
        if (!name.empty()) {
            return name;
        }
    }
    return id;
}

std::string capitalised(std::string text) {
    if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') {
        text[0] = static_cast<char>(text[0] - 'a' + 'A');
    }
    return text;
}

std::optional<std::string> about_node(const Event& event) {
    if (event.description == "member") {
        return fmt::format("{} is back in the cluster", event.node);
    }
    return event.description == "lost"
               ? std::optional(fmt::format("{} left the cluster", event.node))
               : std::nullopt;
}

std::optional<std::string> about_fencing(const Event& event) {
    if (event.task == "on" && event.exit_code == 0) {
        return {};
    }
    if (event.task != "off" && event.task != "reboot" && event.task != "on") {
        return {}; // a fence device was registered
    }
    if (event.exit_code == 0) {
        return fmt::format("{} was fenced ({}): what it ran starts elsewhere", event.node,
                           event.task);
    }
    return fmt::format("{} could not be fenced, and what it ran stays down until it is proven off: "
                       "{}; see twinsite status",
                       event.node, event.description);
}

/// The home of what EVENT has just brought up in another site.
std::string home_left(const Event& event, const site::Topology& topology) {
    const site::Node* node = topology.node(event.node);
    if (node == nullptr) {
        return {};
    }
    const auto away = [&](const auto& all, std::string (*id_of)(std::string_view)) {
        const auto found = std::find_if(all.begin(), all.end(), [&](const auto& one) {
            return id_of(one.name) == event.resource;
        });
        return found != all.end() && found->home != node->site ? found->home : std::string();
    };
    if (event.task == "promote") {
        return away(topology.luns, site::mirror_id);
    }
    return event.task == "start" || event.task == "migrate_from" ? away(topology.vms, site::vm_id)
                                                                 : std::string();
}

std::optional<std::string> about_resource(const Event& event, const site::Topology* topology,
                                          const std::string& reason) {
    const std::string name = capitalised(called(event.resource));
    const std::string& why = reason.empty() ? event.description : reason;
    if (is_degraded(event)) {
        return fmt::format("{} works on {}, but needs attention: {}", name, event.node, why);
    }
    if (is_failure(event)) {
        return event.task == "monitor" && !event.recurring
                   ? std::nullopt // it was looked for where it should not run
                   : std::optional(fmt::format("{} failed on {} ({}): {}", name, event.node,
                                               event.task == "asyncmon" ? "monitor" : event.task,
                                               why));
    }
    const std::string home = topology == nullptr ? "" : home_left(event, *topology);
    if (home.empty()) {
        return {};
    }
    return event.task == "promote"
               ? fmt::format("LUN {} is written on {} now, away from its home {}",
                             after(event.resource, site::mirror_id("")), event.node, home)
               : fmt::format("{} runs on {} now, away from its home {}", name, event.node, home);
}

} // namespace

bool has_reason(const Event& event) {
    return event.kind == EventKind::resource && is_failure(event);
}

bool speaks(const std::string& local, const std::vector<std::string>& members) {
    const bool member = std::find(members.begin(), members.end(), local) != members.end();
    return !member || local == *std::min_element(members.begin(), members.end());
}

std::optional<std::string> sentence(const Event& event, const site::Topology* topology,
                                    const std::string& reason) {
    switch (event.kind) {
    case EventKind::node:
        return about_node(event);
    case EventKind::fencing:
        return about_fencing(event);
    case EventKind::resource:
        return about_resource(event, topology, reason);
    case EventKind::other:
        break;
    }
    return {};
}

} // namespace twinsite::alert
