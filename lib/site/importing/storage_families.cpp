#include "lib/site/importing/lun_parts.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace twinsite::site::importing {

namespace {

constexpr std::size_t nobody = static_cast<std::size_t>(-1);
constexpr std::size_t most_claims = 8; // enough to name them

/// Mirrors spread over what binds resources to each other, one step at a time. Whoever is reached
/// belongs to the mirror that was there first.
class Binder {
public:
    explicit Binder(const Working& work)
        : work_(work)
        , items_(work.inventory.items()) {}

    Families run() {
        name_points();
        for (std::size_t i = 0; i < items_.size(); ++i) {
            if (items_[i].is_mirror()) {
                mirrors_.emplace(items_[i].parameter("drbd_resource"), i);
                reach(i, i);
            }
        }
        // What parameters say binds before a colocation does, and an order alone binds only what
        // nothing else has bound.
        bind_by_content();
        bind_by_portals();
        spread();
        for (const bool orders : {false, true}) {
            bind(orders);
            begin_again();
            spread();
        }
        keep_addresses_of_one_mirror();
        return collect();
    }

private:
    const Working& work_;
    const std::vector<Item>& items_;
    std::map<std::string, std::size_t, std::less<>> mirrors_; ///< by DRBD's name
    std::unordered_map<std::string, std::size_t> groups_;     ///< points behind the items
    std::vector<std::vector<std::size_t>> neighbours_;
    std::vector<std::size_t> owner_;               ///< a mirror, by point
    std::vector<std::vector<std::size_t>> claims_; ///< the other mirrors that came as soon
    std::vector<std::size_t> steps_;               ///< from the mirror
    std::vector<std::size_t> front_;               ///< points reached in the last step
    std::vector<bool> shared_;                     ///< addresses of several targets
    std::set<std::size_t> serving_;
    std::map<std::size_t, std::vector<std::size_t>> listeners_; ///< by shared address

    void name_points() {
        for (std::size_t i = 0; i < items_.size(); ++i) {
            if (!items_[i].group.empty()) {
                groups_.emplace(items_[i].group, items_.size() + groups_.size());
            }
        }
        const std::size_t points = items_.size() + groups_.size();
        neighbours_.resize(points);
        owner_.resize(points, nobody);
        claims_.resize(points);
        steps_.resize(points, 0);
        shared_.resize(points, false);
        for (std::size_t i = 0; i < items_.size(); ++i) {
            if (!items_[i].group.empty() && conducts(i)) {
                join(i, groups_.at(items_[i].group));
            }
        }
    }

    /// VMs use a LUN, and what runs everywhere belongs to none, unless it lies on a mirror that is
    /// promoted everywhere, as cluster file systems do.
    [[nodiscard]] bool conducts(std::size_t item) const {
        const Item& it = items_[item];
        return it.is_mirror() || lies_between(it) ||
               (!it.is_vm() && !it.is_fence_device() && it.clone.empty());
    }

    [[nodiscard]] static bool lies_between(const Item& item) {
        return item.is_file_system() || item.is_volume_group();
    }

    void join(std::size_t a, std::size_t b) {
        neighbours_[a].push_back(b);
        neighbours_[b].push_back(a);
    }

    [[nodiscard]] std::optional<std::size_t> point_of(const std::string& id) const {
        if (const auto group = groups_.find(id); group != groups_.end()) {
            return group->second;
        }
        const auto& members = work_.inventory.members(id);
        if (members.size() == 1 && conducts(members.front())) {
            return members.front();
        }
        // A clone of a group.
        const auto inner = members.empty() ? groups_.end() : groups_.find(items_[members[0]].group);
        return inner == groups_.end() || members.size() == 1 ? std::nullopt
                                                             : std::optional(inner->second);
    }

    [[nodiscard]] bool is_mirror(std::size_t point) const {
        return point < items_.size() && items_[point].is_mirror();
    }

    void bind(bool orders) {
        for (const Bond& bond : work_.bonds) {
            const bool by_node = bond.by.empty() || (bond.with_promoted && bond.score == infinity);
            if (bond.order != orders || bond.score <= 0 || !by_node || bond.serialize) {
                continue;
            }
            const auto one = point_of(bond.resource);
            const auto other = point_of(bond.with);
            // Two mirrors that are held together are still two LUNs.
            if (one && other && !(is_mirror(*one) && is_mirror(*other))) {
                join(*one, *other);
            }
        }
    }

    void reach(std::size_t point, std::size_t mirror) {
        if (owner_[point] == nobody) {
            owner_[point] = mirror;
            front_.push_back(point);
        } else if (owner_[point] != mirror && claims_[point].size() < most_claims) {
            claims_[point].push_back(mirror);
        }
    }

    void begin_again() {
        std::fill(steps_.begin(), steps_.end(), 0);
        for (std::size_t point = 0; point < owner_.size(); ++point) {
            if (owner_[point] != nobody) {
                front_.push_back(point);
            }
        }
    }

    /// What their parameters say: unit to mirror by its path, unit to target by the IQN.
    void bind_by_content() {
        std::map<std::string, std::size_t> targets;
        for (std::size_t i = 0; i < items_.size(); ++i) {
            if (items_[i].is_target()) {
                targets.emplace(to_lower(items_[i].parameter("iqn")), i);
                if (!exported(items_[i]).empty()) {
                    serving_.insert(i);
                }
            }
        }
        for (std::size_t i = 0; i < items_.size(); ++i) {
            const auto target = targets.find(to_lower(items_[i].parameter("target_iqn")));
            if (items_[i].is_logical_unit() && target != targets.end()) {
                join(i, target->second);
                serving_.insert(target->second);
            }
            if (items_[i].is_logical_unit() || items_[i].is_target()) {
                for (const ExportedUnit& unit : exported(items_[i])) {
                    if (const std::size_t mirror = mirror_below(unit.path); mirror != nobody) {
                        reach(i, mirror);
                    }
                }
            }
            if (items_[i].is_file_system()) {
                if (const auto mirror = mirror_below(items_[i].parameter("device"));
                    mirror != nobody) {
                    reach(i, mirror);
                }
            }
        }
    }

    /// A target that exports nothing does not compete for an address.
    void bind_by_portals() {
        std::map<std::string, std::set<std::size_t>> targets_at;
        for (std::size_t i = 0; i < items_.size(); ++i) {
            if (items_[i].is_target()) {
                for (const Portal& portal : portals(items_[i])) {
                    targets_at[portal.address].insert(i);
                }
            }
        }
        const auto is_idle = [&](std::size_t target) { return !serving_.contains(target); };
        for (std::size_t i = 0; i < items_.size(); ++i) {
            const auto served =
                items_[i].is_address() ? targets_at.find(address_of(items_[i])) : targets_at.end();
            if (served == targets_at.end()) {
                continue;
            }
            std::vector<std::size_t> targets(served->second.begin(), served->second.end());
            if (!std::ranges::all_of(targets, is_idle)) {
                std::erase_if(targets, is_idle);
            }
            if (targets.size() > 1) {
                shared_[i] = true;
                listeners_[i] = std::move(targets);
            } else {
                join(i, targets.front());
            }
        }
    }

    void keep_addresses_of_one_mirror() {
        for (const auto& [address, targets] : listeners_) {
            const std::size_t mirror = owner_[targets.front()];
            if (mirror != nobody && std::ranges::all_of(targets, [&](std::size_t target) {
                    return owner_[target] == mirror && claims_[target].empty();
                })) {
                shared_[address] = false;
                owner_[address] = mirror;
                claims_[address].clear();
            }
        }
    }

    [[nodiscard]] std::size_t mirror_at(const std::string& path) const {
        std::string name = names_resource(path);
        for (const DrbdResource& drbd : work_.drbd) {
            name = name.empty() && drbd.is_device(path) ? drbd.name : name;
        }
        const auto found = mirrors_.find(name);
        return name.empty() || found == mirrors_.end() ? nobody : found->second;
    }

    /// Without DRBD's files the only mirror is meant by any of its devices.
    [[nodiscard]] std::size_t mirror_below(const std::string& device) const {
        const std::size_t mirror = mirror_at(device);
        const bool only = mirrors_.size() == 1 && work_.drbd.empty();
        return mirror == nobody && only && is_device_of(device, {}, nullptr)
                   ? mirrors_.begin()->second
                   : mirror;
    }

    void spread() {
        for (std::size_t step = 1; !front_.empty(); ++step) {
            const std::vector<std::size_t> last = std::exchange(front_, {});
            for (const std::size_t point : last) {
                if (!shared_[point] && (claims_[point].empty() || point >= items_.size())) {
                    pass_on(point, step);
                }
            }
        }
    }

    /// A group that several mirrors claim is contested as a whole.
    void pass_on(std::size_t point, std::size_t step) {
        for (const std::size_t next : neighbours_[point]) {
            if (owner_[next] == nobody || steps_[next] == step) {
                steps_[next] = step;
                reach(next, owner_[point]);
                for (const std::size_t mirror : claims_[point]) {
                    reach(next, mirror);
                }
            }
        }
    }

    /// All mirrors that a point belongs to, each once.
    [[nodiscard]] std::vector<std::size_t> claimants(std::size_t point) const {
        std::vector<std::size_t> mirrors{owner_[point]};
        mirrors.insert(mirrors.end(), claims_[point].begin(), claims_[point].end());
        std::sort(mirrors.begin(), mirrors.end());
        mirrors.erase(std::unique(mirrors.begin(), mirrors.end()), mirrors.end());
        return mirrors;
    }

    /// The target that serves comes first, and the addresses of the other targets come last.
    void put_serving_first(Family& family) const {
        std::ranges::sort(family.targets, {}, [&](std::size_t target) {
            return std::pair(!serving_.contains(target), std::string_view(items_[target].id));
        });
        std::set<std::string> of_others;
        for (std::size_t i = 1; i < family.targets.size(); ++i) {
            for (const Portal& portal : portals(items_[family.targets[i]])) {
                of_others.insert(portal.address);
            }
        }
        std::stable_partition(
            family.addresses.begin(), family.addresses.end(),
            [&](std::size_t address) { return !of_others.contains(address_of(items_[address])); });
    }

    Families collect() {
        Families families;
        families.serving = serving_;
        std::map<std::size_t, Family> by_mirror;
        for (std::size_t i = 0; i < items_.size(); ++i) {
            const Item& item = items_[i];
            if (item.is_mirror()) {
                by_mirror[i].mirror = i;
            }
            if (shared_[i] || (!claims_[i].empty() && item.is_address())) {
                families.shared_addresses.push_back(i);
                continue;
            }
            if (owner_[i] == nobody || item.is_mirror()) {
                continue;
            }
            if (!claims_[i].empty()) {
                if (item.is_target()) {
                    families.contested.emplace_back(i, claimants(i));
                }
                for (const std::size_t mirror :
                     lies_between(item) ? claimants(i) : std::vector<std::size_t>{}) {
                    by_mirror[mirror].between.push_back(i);
                }
                continue;
            }
            Family& family = by_mirror[owner_[i]];
            if (item.is_target()) {
                family.targets.push_back(i);
            } else if (item.is_logical_unit()) {
                family.units.push_back(i);
            } else if (item.is_address()) {
                family.addresses.push_back(i);
            } else {
                (lies_between(item) ? family.between : family.others).push_back(i);
            }
        }
        for (auto& [mirror, family] : by_mirror) {
            put_serving_first(family);
            families.list.push_back(std::move(family));
        }
        return families;
    }
};

class Search {
public:
    explicit Search(const Working& work)
        : work_(work)
        , items_(work.inventory.items())
        , storage_(items_.size()) {}

    std::vector<std::string> run() {
        for (const Bond& bond : work_.bonds) {
            if (bond.score > 0 && !bond.serialize) {
                add(bond);
            }
        }
        for (std::size_t i = 0; i < items_.size(); ++i) {
            const Item& item = items_[i];
            if ((item.is_mirror() || item.is_file_system() || item.is_volume_group()) &&
                !work_.lun_of.contains(item.id)) {
                reach(i, item.id);
            }
        }
        while (!open_.empty()) {
            const std::size_t nth = open_.back();
            open_.pop_back();
            const Item& item = items_[nth];
            reach_all(item.group, storage_[nth]);
            for (const std::string_view name :
                 std::initializer_list<std::string_view>{item.id, item.group, item.clone}) {
                for (const std::string_view user : needed_by_[name]) {
                    reach_all(user, storage_[nth]);
                }
            }
        }
        return by_vm();
    }

private:
    const Working& work_;
    const std::vector<Item>& items_;
    std::vector<std::string> storage_; ///< that each item needs
    std::unordered_map<std::string_view, std::vector<std::string_view>> needed_by_;
    std::unordered_set<std::string_view> reached_; ///< resources, as a whole
    std::vector<std::size_t> open_;                ///< items whose users were not reached yet

    /// What stops first needs the other, as what starts last does. A VM that storage is bound to
    /// needs it, too.
    void add(const Bond& bond) {
        const bool turned = bond.stops || !work_.vms_behind(bond.with).empty();
        needed_by_[turned ? bond.resource : bond.with].push_back(turned ? bond.with
                                                                        : bond.resource);
    }

    void reach_all(std::string_view resource, const std::string& storage) {
        if (!resource.empty() && reached_.insert(resource).second) {
            for (const std::size_t item : work_.inventory.members(resource)) {
                reach(item, storage);
            }
        }
    }

    /// A VM is where it ends: who needs a VM does not need its disks.
    void reach(std::size_t item, const std::string& storage) {
        if (storage_[item].empty()) {
            storage_[item] = storage;
            if (!items_[item].is_vm()) {
                open_.push_back(item);
            }
        }
    }

    [[nodiscard]] std::vector<std::string> by_vm() const {
        std::vector<std::string> found(work_.topology.vms.size());
        for (const auto& [id, vm] : work_.vm_of) {
            if (work_.topology.vms[vm].luns.empty()) {
                found[vm] = storage_[work_.inventory.members(id).front()];
            }
        }
        return found;
    }
};

} // namespace

Families storage_families(const Working& work) {
    return Binder(work).run();
}

std::vector<std::string> other_storage(const Working& work) {
    return Search(work).run();
}

} // namespace twinsite::site::importing
