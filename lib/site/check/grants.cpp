#include "lib/site/check/grants.hpp"

#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <set>

namespace twinsite::site {

namespace {

Finding finding_without_grants(const Lun& lun) {
    const std::string where = "/luns/" + lun.name;
    if (!capabilities_of(lun).iscsi || lun.target.implementation == "tgt") {
        return {
            "grants-unavailable", Severity::notice, where,
            fmt::format("{} cannot lock out a second instance of a VM, because {}; its disks are "
                        "protected only by node fencing and, where enabled, the libvirt hook",
                        lun.name,
                        !capabilities_of(lun).iscsi ? "VMs open its DRBD devices directly"
                                                    : "it is exported by tgt"),
            "Set the meta attribute libvirt_hook=true on its VMs, or export the LUN with LIO."};
    }
    const std::string last_steps = fmt::format(
        R"("twinsite grant recover {} --yes", then remove "grant_enforce" and deploy again.)",
        lun.name);
    if (lun.has_grants()) {
        return {"grants-not-enforced", Severity::warning, where + "/target/grant_enforce",
                fmt::format("{} records grants, but still admits initiators without one", lun.name),
                "Run " + last_steps};
    }
    return {
        "grants-off", Severity::notice, where + "/target",
        fmt::format("{} would accept writes from two instances of the same VM", lun.name),
        R"(Add an empty 16 MiB volume, set "grant_volume" to its name and "grant_enforce" to false, deploy, run )" +
            last_steps};
}

} // namespace

std::vector<Finding> check_grants(const Topology& topology) {
    std::set<std::string_view> used;
    for (const Vm& vm : topology.vms) {
        used.insert(vm.luns.begin(), vm.luns.end());
    }
    std::vector<Finding> findings;
    for (const Lun& lun : topology.luns) {
        if (lun.has_grants() ? !lun.target.grant_enforce
                             : used.contains(lun.name) && !capabilities_of(lun).image_files) {
            findings.push_back(finding_without_grants(lun));
            // LIO's session timeouts can be shortened only in an ACL.
            if (lun.target.portals.size() > 1 && lun.target.initiators.empty()) {
                findings.back().severity = Severity::warning;
                findings.back().problem +=
                    "; a write that is delayed in one fabric can also overwrite newer data";
            }
        }
    }
    return findings;
}

} // namespace twinsite::site
