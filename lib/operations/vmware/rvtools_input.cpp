#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/environment.hpp>
#include <twinsite/operations/rvtools.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

Result<std::optional<vmware::Sizing>> add_rvtools_vms(site::Topology& topology,
                                                      const RvtoolsInput& input) {
    if (input.file.empty()) {
        return std::nullopt;
    }
    const std::string bytes = TRY(or_bad_request(read_input(input.file, 128 * default_file_limit)));
    auto sizing = vmware::parse_vinfo(bytes, input.encoding).and_then([&](const auto& vms) {
        return vmware::add_inventory(topology, vms, input.options);
    });
    if (!sizing) {
        return bad_request(sizing.error().in(one_line(input.file)));
    }
    return *std::move(sizing);
}

Json to_json(const vmware::Sizing& sizing) {
    Json sites = Json::object();
    for (const auto& [name, totals] : sizing.sites) {
        sites[name] = {{"vms", totals.vms},
                       {"cpus", totals.cpus},
                       {"memory_mib", totals.memory_mib},
                       {"disk_mib", totals.disk_mib}};
    }
    Json skipped = Json::array();
    for (const auto& [reason, names] : sizing.skipped) {
        for (const std::string& name : names) {
            skipped.push_back({{"vm", name}, {"reason", reason}});
        }
    }
    return {{"sites", sites}, {"distributed", sizing.distributed}, {"skipped", skipped}};
}

} // namespace twinsite::operations
