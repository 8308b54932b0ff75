#include "lib/deploy/corosync_settings.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/corosync_text.hpp>

#include <fmt/format.h>

#include <vector>

namespace twinsite::deploy {

namespace {

/// A node is known by its number; the order in the file says nothing.
void add_node(Settings& settings, Settings node) {
    const std::string name = "node " + node["nodeid"];
    for (const auto& [key, value] : node) {
        settings[fmt::format("{}.{}", name, key)] = value;
    }
}

} // namespace

Settings settings_in(std::string_view text) {
    Settings settings;
    std::map<std::size_t, Settings> nodes;
    std::map<std::size_t, Settings> links;
    for (const site::CorosyncLine& line : site::parse_corosync_text(text).lines) {
        const std::string section = line.section.substr(line.section.rfind('.') + 1);
        if (section == "node") {
            nodes[line.instance][line.key] = line.value;
        } else if (line.section == "totem.interface") {
            links[line.instance][line.key] = line.value;
        } else if (!section.empty()) {
            settings[fmt::format("{}.{}", section, line.key)] = line.value;
        }
    }
    for (auto& [instance, link] : links) {
        const auto number = link.extract("linknumber");
        for (const auto& [key, value] : link) {
            settings[fmt::format("totem.interface.{}.{}", number ? number.mapped() : "0", key)] =
                value;
        }
    }
    for (const auto& [instance, node] : nodes) {
        add_node(settings, node);
    }
    return settings;
}

Settings settings_in_force(std::string_view text) {
    constexpr std::string_view nodes = "nodelist.node.";
    Settings settings;
    std::map<std::string, Settings> by_position;
    for (const std::string_view line : lines(text)) {
        const auto type = line.find(" (");
        const auto value = line.find(") = ");
        if (type == std::string_view::npos || value == std::string_view::npos || value < type) {
            continue;
        }
        const std::string_view key = line.substr(0, type);
        const std::string said(trim(line.substr(value + 4)));
        const auto dot = key.find('.', nodes.size());
        if (key.starts_with(nodes) && dot != std::string_view::npos) {
            by_position[std::string(key.substr(0, dot))][std::string(key.substr(dot + 1))] = said;
        } else {
            settings[std::string(key)] = said;
        }
    }
    for (const auto& [position, node] : by_position) {
        add_node(settings, node);
    }
    return settings;
}

std::string cluster_name(const Settings& settings) {
    const auto found = settings.find("totem.cluster_name");
    return found == settings.end() ? "" : found->second;
}

bool is_unused_sample(const Settings& settings, const Result<std::string>& cib) {
    std::vector<std::string> addresses;
    for (const auto& [key, value] : settings) {
        if (key.starts_with("node ") && key.ends_with("_addr")) {
            addresses.push_back(value);
        }
    }
    const bool unused = cib ? cib->find("<resources/>") != std::string::npos
                            : cib.error().kind == ErrorKind::not_found;
    return unused && cluster_name(settings) == "debian" &&
           addresses == std::vector<std::string>{"127.0.0.1"};
}

} // namespace twinsite::deploy
