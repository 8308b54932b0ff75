#include <twinsite/site/availability.hpp>

#include <algorithm>

namespace twinsite::site {

namespace {

bool is_usable_copy(const CopyEntry& copy) {
    return copy.running && copy.state == CopyState::good;
}

std::string_view site_of_node(const SiteMap& map, std::string_view name) {
    const auto found = std::ranges::find_if(
        map.nodes, [&](const NodeEntry& each) { return each.node->name == name; });
    return found == map.nodes.end() ? std::string_view() : found->node->site;
}

} // namespace

bool is_available(const NodeEntry& node) {
    return node.node->compute && node.state == "online";
}

std::string present_home(const SiteMap& map, const std::string& home) {
    const auto has_host = [&](const std::string& site) {
        return std::ranges::any_of(map.nodes, [&](const NodeEntry& node) {
            return node.node->site == site && is_available(node);
        });
    };
    const auto other = std::ranges::find_if(map.sites, has_host);
    return has_host(home) || other == map.sites.end() ? home : *other;
}

std::string lun_lost_with(const SiteMap& map, std::string_view lost) {
    const auto is_lost = [&](const std::string& node) {
        return node == lost || site_of_node(map, node) == lost;
    };
    for (const LunEntry& lun : map.luns) {
        const bool has_vms = std::ranges::any_of(map.vms, [&](const VmEntry& vm) {
            return !vm.disabled && std::ranges::count(vm.vm->luns, lun.lun->name) > 0;
        });
        const bool survives = std::ranges::any_of(lun.copies, [&](const CopyEntry& copy) {
            return is_usable_copy(copy) && !is_lost(copy.node);
        });
        if (has_vms && !lun.promoted_on.empty() && is_lost(lun.promoted_on) && !survives) {
            return lun.lun->name;
        }
    }
    return {};
}

} // namespace twinsite::site
