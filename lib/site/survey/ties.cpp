#include "lib/site/survey/ties.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>
#include <set>

namespace twinsite::site::surveying {

using importing::Bond;

Ties::Ties(const Inventory& inventory, const std::vector<Bond>& bonds)
    : ties_(inventory.items().size()) {
    const std::vector<Item>& items = inventory.items();
    for (std::size_t i = 1; i < items.size(); ++i) {
        const Item& item = items[i];
        if (item.group.empty() || item.group != items[i - 1].group) {
            continue;
        }
        for (const bool order : {false, true}) {
            const auto option = item.meta.find(order ? "ordered" : "collocated");
            if (option == item.meta.end() || parse_boolean(option->second).value_or(true)) {
                Bond bond;
                bond.score = infinite_score;
                bond.order = bond.strict = order;
                add(i, i - 1, bond);
            }
        }
    }
    for (const Bond& bond : bonds) {
        if (bond.score <= 0 || bond.serialize) {
            continue;
        }
        for (const std::size_t item : inventory.members(bond.resource)) {
            for (const std::size_t with : inventory.members(bond.with)) {
                add(item, with, bond);
            }
        }
    }
}

/// What stops first depends on the other. A colocation counts in both directions.
void Ties::add(std::size_t item, std::size_t on, const Bond& bond) {
    if (!bond.stops) {
        ties_[item].push_back({on, bond});
    }
    if (bond.stops || !bond.order) {
        Bond reversed = bond;
        std::swap(reversed.with_promoted, reversed.resource_promoted);
        ties_[on].push_back({item, std::move(reversed)});
    }
}

bool Ties::leads_to(std::size_t from, const Filter& follow, const Filter& goal) const {
    std::set<std::size_t> seen{from};
    for (std::vector<std::size_t> open{from}; !open.empty();) {
        const std::size_t item = open.back();
        open.pop_back();
        for (const Dependency& each : ties_[item]) {
            if (!follow(each)) {
                continue;
            }
            if (goal(each)) {
                return true;
            }
            if (seen.insert(each.on).second) {
                open.push_back(each.on);
            }
        }
    }
    return false;
}

} // namespace twinsite::site::surveying
