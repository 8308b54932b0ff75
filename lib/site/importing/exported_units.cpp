#include "lib/site/importing/lun_parts.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>

namespace twinsite::site::importing {

bool is_unit_number(std::string_view text) {
    return parse_integer(text, 0, 16383).has_value();
}

std::vector<ExportedUnit> exported(const Item& item) {
    std::vector<ExportedUnit> units;
    if (item.is_logical_unit()) {
        units.push_back(
            {parse_integer(item.parameter("lun"), 0, 16383).value_or(0), item.parameter("path")});
        return units;
    }
    for (const std::string& word : split(item.parameter("luns"))) {
        const auto equals = word.find('=');
        if (equals != std::string::npos) {
            units.push_back({parse_integer(word.substr(0, equals), 0, 16383).value_or(0),
                             word.substr(equals + 1)});
        }
    }
    return units;
}

std::vector<Portal> all_portals(const Item& target) {
    std::vector<Portal> portals;
    for (const std::string& word : split(target.parameter("portals"))) {
        Portal portal{word, 3260};
        const bool bracket = word.starts_with('[');
        const auto mark = bracket ? word.find(']') : word.find(':');
        const bool plain_six = !bracket && std::count(word.begin(), word.end(), ':') > 1;
        if (mark != std::string::npos && !plain_six) {
            portal.address = word.substr(bracket ? 1 : 0, mark - (bracket ? 1 : 0));
            const auto colon = word.find(':', mark);
            if (colon != std::string::npos) {
                portal.port = parse_integer(word.substr(colon + 1), 1, 65535).value_or(3260);
            }
        }
        portals.push_back(std::move(portal));
    }
    return portals;
}

std::vector<Portal> portals(const Item& target) {
    std::vector<Portal> portals = all_portals(target);
    std::erase_if(portals, [](const Portal& each) {
        return each.address == "0.0.0.0" || each.address == "::" || each.address == "*";
    });
    return portals;
}

std::string names_resource(std::string_view path) {
    constexpr std::string_view by_res = "/dev/drbd/by-res/";
    if (!path.starts_with(by_res)) {
        return {};
    }
    path.remove_prefix(by_res.size());
    return std::string(path.substr(0, path.find('/')));
}

} // namespace twinsite::site::importing
