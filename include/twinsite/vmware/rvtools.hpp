// The vInfo sheet of RVTools, which lists the VMs of a vCenter. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>

#include <map>

namespace twinsite::vmware {

struct InventoryVm {
    std::string name{};
    bool running = true;
    /// A template or an SRM placeholder. An error if the cell is unreadable, which matters only
    /// when powered-off VMs are counted.
    Result<bool> is_template = false;
    std::int64_t cpus = 0;
    std::int64_t memory_mib = 0;
    std::int64_t disk_mib = 0;            ///< provisioned; 0: not stated
    std::vector<std::string> locations{}; ///< its host, cluster and data center
};

/// BYTES is an XLSX or CSV file. ENCODING is a name that iconv(3) knows, or "" to detect it.
/// Error invalid_config, with the line and the column.
Result<std::vector<InventoryVm>> parse_vinfo(std::string_view bytes,
                                             const std::string& encoding = {});

struct SizingOptions {
    std::vector<std::string> sites{}; ///< PATTERN=SITE; the first match applies
    bool powered_off = false;
};

struct Sizing {
    struct Totals {
        std::int64_t vms = 0;
        std::int64_t cpus = 0;
        std::int64_t memory_mib = 0;
        std::int64_t disk_mib = 0;
    };
    std::map<std::string, Totals> sites{};
    std::int64_t distributed = 0; ///< VMs whose site was chosen by free memory
    std::map<std::string, std::vector<std::string>> skipped{}; ///< names, by reason
};

/// Adds each VM to TOPOLOGY, on the first LUN of its site. Error invalid_config.
Result<Sizing> add_inventory(site::Topology& topology, const std::vector<InventoryVm>& vms,
                             const SizingOptions& options);
std::string to_text(const Sizing& sizing);

} // namespace twinsite::vmware
