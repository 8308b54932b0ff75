// The checks that survey_cluster() combines.
#pragma once

#include "lib/site/importing/working.hpp"

#include <twinsite/site/survey.hpp>

#include <vector>

namespace twinsite::site::surveying {

inline constexpr std::string_view agent_prefix = "ocf:twinsite:";

struct Subject {
    const importing::Working& work;
    const std::vector<importing::Bond>& bonds; ///< all that the CIB has
    const SurveySources& sources;
    std::vector<std::size_t> items; ///< to be checked; indices into the inventory

    [[nodiscard]] const Item& item(std::size_t index) const {
        return work.inventory.items()[index];
    }
};

/// "vm" for ocf:twinsite:vm; "" for the agents of others.
std::string agent_name(const Item& item);
/// The ID by which constraints refer to ITEM: that of its clone or group, if it has one.
const std::string& outermost_id(const Item& item);
/// The remedy for either tool.
std::string with_pcs_or_crm(std::string_view pcs, std::string_view crm);
Finding not_understood(Severity severity, std::string where, std::string_view reason);

/// The LUNs that hold a VM's disks, as indices into the topology: by its domain XML, or by its
/// constraints if that is unreadable.
std::vector<std::size_t> luns_used_by(const Subject& subject, const Item& vm);

/// monitor-missing, timeout-too-short.
void check_operations(const Subject& subject, Survey& survey);
/// colocation-missing, order-missing, order-restarts-vm, vm-not-tied-to-lun.
void check_dependencies(const Subject& subject, Survey& survey);

} // namespace twinsite::site::surveying
