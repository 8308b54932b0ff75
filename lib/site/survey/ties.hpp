// What Pacemaker's constraints and groups make of two primitives, directly or through others.
#pragma once

#include "lib/site/importing/working.hpp"

#include <functional>
#include <vector>

namespace twinsite::site::surveying {

/// From one primitive to another that it depends on. Both are indices into the inventory.
struct Dependency {
    std::size_t on = 0;
    importing::Bond bond{}; ///< a group's has no constraint
};

class Ties {
public:
    using Filter = std::function<bool(const Dependency&)>;

    Ties(const Inventory& inventory, const std::vector<importing::Bond>& bonds);

    /// Whether a chain of the dependencies that FOLLOW accepts has one that GOAL accepts.
    [[nodiscard]] bool leads_to(std::size_t from, const Filter& follow, const Filter& goal) const;
    [[nodiscard]] const std::vector<Dependency>& of(std::size_t item) const { return ties_[item]; }

private:
    void add(std::size_t item, std::size_t on, const importing::Bond& bond);

    std::vector<std::vector<Dependency>> ties_;
};

} // namespace twinsite::site::surveying
