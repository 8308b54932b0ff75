#include "lib/site/status/site_map_page.hpp"

#include <twinsite/base/markup.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::page {

namespace {

std::int64_t room_of(const NodeEntry& node) {
    return node.node->compute ? std::max<std::int64_t>(0, node.node->usable_mib()) : 0;
}

std::int64_t memory_of_vms(const SiteMap& map, std::string_view home) {
    std::int64_t sum = 0;
    for (const VmEntry& vm : map.vms) {
        sum += home.empty() || vm.vm->home == home ? vm.vm->memory_mib : 0;
    }
    return sum;
}

std::string line(const Loss& loss) {
    constexpr std::int64_t all = 100;
    const std::string what =
        loss.host.empty() ? fmt::format("site {}", loss.site) : fmt::format("host {}", loss.host);
    const std::string where = loss.host.empty()
                                  ? "in the other site"
                                  : fmt::format("on the other hosts of {}", loss.site);
    return fmt::format(
        "<h3>{}{}</h3>{}<small>{} MiB of VMs, {} MiB {}</small>\n", escape_markup(what),
        loss.needed_mib > loss.room_mib ? R"( <span class="bad">does not fit</span>)" : "",
        bar(loss.needed_mib, loss.room_mib, all), loss.needed_mib, loss.room_mib,
        escape_markup(where));
}

} // namespace

std::string bar(std::int64_t used, std::int64_t room, std::int64_t full) {
    constexpr std::int64_t whole = 100;
    const std::int64_t percent = room <= 0 ? (used > 0 ? whole + 1 : 0) : used * whole / room;
    return fmt::format("<div class=\"bar\"><i{} style=\"width:{}%\"></i></div>",
                       percent > full || used > room ? " class=\"full\"" : "",
                       std::min(whole, percent));
}

std::vector<Loss> losses(const SiteMap& map) {
    std::vector<Loss> all;
    for (const std::string& site : map.sites) {
        std::int64_t elsewhere = 0;
        std::int64_t here = 0;
        for (const NodeEntry& node : map.nodes) {
            (node.node->site == site ? here : elsewhere) += room_of(node);
        }
        all.push_back({site, "", memory_of_vms(map, {}), elsewhere});
        for (const NodeEntry& node : map.nodes) {
            if (node.node->site == site && room_of(node) > 0) {
                all.push_back(
                    {site, node.node->name, memory_of_vms(map, site), here - room_of(node)});
            }
        }
    }
    return all;
}

std::string capacity(const SiteMap& map) {
    std::string out = part("capacity", "If one of these is lost") + "<div class=\"sites\">\n";
    const std::vector<Loss> all = losses(map);
    for (const std::string& site : map.sites) {
        out += "<div>";
        for (const Loss& loss : all) {
            out += loss.site == site ? line(loss) : "";
        }
        out += "</div>\n";
    }
    return out + "</div><p><small>Sums only; twinsite check proves that each VM finds a host."
                 "</small></p></section>\n";
}

} // namespace twinsite::site::page
