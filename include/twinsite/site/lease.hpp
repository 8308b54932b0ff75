// CIB entries that a date rule disables, so that they cannot outlive the process that needs them.
#pragma once

#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace twinsite::site {

struct Lease {
    std::string token;       ///< without dots
    std::int64_t expiry = 0; ///< Unix time

    /// Holds until the expiry. SUFFIX tells the rules of one lease apart.
    [[nodiscard]] Xml rule(std::string_view suffix) const;
    /// Overrides a meta attribute of PARENT, which is a primitive or an operation.
    void set_meta(Xml& parent, const std::string& name, const std::string& value) const;
    /// As "crm_resource --move --lifetime" does.
    void move(Xml& cib, const std::string& resource, const std::string& node) const;
    /// Selects its entries.
    [[nodiscard]] std::string xpath() const;
};

/// Nothing if ENTRY, a constraint or a set of attributes, belongs to no lease.
std::optional<Lease> lease_of(const Xml& entry);
/// Removes the entries below PARENT whose lease satisfies ENDS.
void remove_leased(Xml& parent, const std::function<bool(const Lease&)>& ends);
void remove_leased(Xml& parent, const std::string& token);

std::string move_constraint_id(const std::string& resource);

} // namespace twinsite::site
