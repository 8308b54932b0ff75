#include "tests/unit/arbiter/world.hpp"

#include <algorithm>

namespace twinsite::arbiter::model {

bool Witness::holds(const Condition& condition) const {
    const auto found = values_.find(condition.key);
    if (condition.value) {
        return found != values_.end() && found->second.text == *condition.value;
    }
    return condition.revision == (found == values_.end() ? 0 : found->second.revision);
}

bool Witness::commit(const Transaction& transaction, const std::string& owner) {
    if (!std::all_of(transaction.when.begin(), transaction.when.end(),
                     [this](const Condition& condition) { return holds(condition); })) {
        return false;
    }
    ++revision_;
    for (const Change& change : transaction.then) {
        if (change.value) {
            values_[change.key] = {*change.value, revision_, change.leased ? owner : ""};
        } else if (change.key.ends_with('/')) {
            std::erase_if(values_,
                          [&](const auto& each) { return each.first.starts_with(change.key); });
        } else {
            values_.erase(change.key);
        }
    }
    return true;
}

void Witness::expire(Time now) {
    std::erase_if(leases_, [now](const auto& lease) { return lease.second <= now; });
    std::erase_if(values_, [this](const auto& value) {
        return !value.second.owner.empty() && !leases_.contains(value.second.owner);
    });
}

WitnessState Witness::read() const {
    std::vector<Entry> entries;
    entries.reserve(values_.size());
    for (const auto& [key, value] : values_) {
        entries.push_back({key, value.text, value.revision});
    }
    return read_entries(entries);
}

} // namespace twinsite::arbiter::model
