// How a request changes the record. Pure.
#pragma once

#include <twinsite/grant/authority.hpp>

#include <vector>

namespace twinsite::grant {

/// Whether both admit the same initiator to the same LUN.
bool same_login(const Grant& a, const Grant& b);

/// Whether they overlap and either belong to one owner or are incompatible.
bool competes(const Grant& a, const Grant& b);

struct Change {
    Record record{};
    std::vector<Grant> added{};
    std::vector<Grant> removed{};
};

/// For acquire, extend, adopt and revoke. New names contain SALT, which must be random: no name may
/// recur, even after the record was lost.
Result<Change> decide(const Record& record, const Request& request, const Policy& policy,
                      std::string_view salt);

} // namespace twinsite::grant
