#include "lib/deploy/corosync_settings.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <vector>

namespace twinsite::deploy {

Settings settings_in(std::string_view text) {
    Settings settings;
    std::vector<std::pair<std::string, Settings>> sections;
    for (const std::string_view line : lines(text)) {
        const std::string_view word = trim(line);
        if (word.ends_with('{')) {
            sections.emplace_back(trim(word.substr(0, word.size() - 1)), Settings());
        } else if (word == "}" && !sections.empty()) {
            auto [section, values] = std::move(sections.back());
            sections.pop_back();
            // A node is known by its number; the order in the file says nothing.
            const std::string name = section == "node" ? "node " + values["nodeid"] : section;
            for (const auto& [key, value] : values) {
                settings[fmt::format("{}.{}", name, key)] = value;
            }
        } else if (const auto colon = word.find(':');
                   colon != std::string_view::npos && !word.starts_with('#') && !sections.empty()) {
            sections.back().second[std::string(trim(word.substr(0, colon)))] =
                std::string(trim(word.substr(colon + 1)));
        }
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
    for (auto& [position, values] : by_position) {
        const std::string node = "node " + values["nodeid"];
        for (const auto& [key, value] : values) {
            settings[fmt::format("{}.{}", node, key)] = value;
        }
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
