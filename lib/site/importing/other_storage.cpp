#include "lib/site/importing/lun_parts.hpp"

#include <cstddef>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace twinsite::site::importing {

namespace {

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

std::vector<std::string> other_storage(const Working& work) {
    return Search(work).run();
}

} // namespace twinsite::site::importing
