// What runs where, as Pacemaker has it at a moment: crm_mon's XML.
#pragma once

#include <twinsite/base/result.hpp>

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::fencing {

class Placement {
public:
    /// Error: protocol.
    static Result<Placement> read(std::string_view xml);

    /// The id of every active resource there.
    [[nodiscard]] std::vector<std::string> resources_on(std::string_view host) const;
    [[nodiscard]] bool is_promoted(std::string_view resource, std::string_view host) const;
    /// Promoted on a host that is here, or nowhere while a lost host still has a copy: it was being
    /// moved. Pacemaker forgets what ran on a lost host as soon as that one counts as fenced.
    [[nodiscard]] bool may_be_promoted_here(std::string_view mirror) const;
    /// It takes part in the cluster, which wants it fenced all the same: a stop has failed there.
    [[nodiscard]] bool is_online_and_unclean(std::string_view host) const {
        return online_.contains(host) && unclean_.contains(host);
    }

private:
    struct Entry {
        std::string resource;
        std::string host;
        bool promoted = false;
    };
    std::vector<Entry> entries_;
    std::set<std::string, std::less<>> online_;
    std::set<std::string, std::less<>> unclean_;
};

/// Whether crm_mon's XML lists a pending stonith_admin request for HOST, other than fence_netpdu's.
Result<bool> operator_requests_fencing(std::string_view status, std::string_view host);

/// A constraint of contained(): the VM may still run on HOST, and is started nowhere else.
struct HeldVm {
    std::string constraint; ///< its id
    std::string host;
    std::string vm{};
};

/// For cibadmin --create.
std::string constraint_for(const std::string& resource, const std::string& host);
/// Those in CONSTRAINTS, which is the CIB's section. Error: protocol.
Result<std::vector<HeldVm>> held_vms(std::string_view constraints);

} // namespace twinsite::fencing
