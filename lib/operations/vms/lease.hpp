// CIB entries that must not outlive a command. A separate process removes them if the command is
// killed, and a date rule disables them if its node fails.
#pragma once

#include <twinsite/deploy/session.hpp>
#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

struct Lease {
    std::string token;
    std::int64_t expiry = 0; ///< Unix time

    /// Overrides a meta attribute of PARENT, which is a primitive or an operation.
    void set_meta(site::Xml& parent, const std::string& name, const std::string& value) const;
    /// As "crm_resource --move --lifetime" does.
    void move(site::Xml& cib, const std::string& resource, const std::string& node) const;
};

struct GuardedLease {
    Lease lease;
    deploy::Session guard; ///< runs end_lease() when it closes, unless it was committed
};
/// For work that takes at most DURATION.
Result<GuardedLease> begin_lease(Environment& env, Milliseconds duration);

/// Nothing if ENTRY, a constraint or a set of attributes, belongs to no lease.
std::optional<Lease> lease_of(const site::Xml& entry);
/// Removes the entries below PARENT whose lease satisfies ENDS.
void remove_leased(site::Xml& parent, const std::function<bool(const Lease&)>& ends);
void remove_leased(site::Xml& parent, const std::string& token);

std::string move_constraint_id(const std::string& resource);

} // namespace twinsite::operations
