#include "lib/deploy/disk_names.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/backing_disk_rules.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::deploy {

namespace {

std::set<std::string> plain_backing_disks(const site::Topology& topology, const std::string& node) {
    std::set<std::string> disks;
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            for (const site::Replica& at : volume.replicas) {
                if (at.node == node && !names_logical_volume(at.disk)) {
                    disks.insert(at.disk);
                }
            }
        }
    }
    return disks;
}

/// "" if a rule cannot name DISK safely.
std::string hiding_rule(const std::string& disk) {
    if (has_unstable_name(disk) || !path_matches(disk, "^/dev/[-A-Za-z0-9/#+.:=@_]+$")) {
        return {};
    }
    const std::string name = disk.substr(std::string_view("/dev/").size());
    const bool is_link = name.find('/') != std::string::npos;
    return fmt::format(R"({}=="{}", {}, ENV{{.TWINSITE_NAME}}="{}", GOTO="twinsite_backing")"
                       "\n",
                       is_link ? "SYMLINK" : "KERNEL", name,
                       R"(PROGRAM=="/sbin/blkid -p -n drbd -s TYPE -o value $devnode", )"
                       R"(RESULT=="drbd")",
                       is_link ? name : "disk/twinsite-backing/" + name);
}

} // namespace

std::string backing_disk_rules(const site::Topology& topology, const std::string& node) {
    std::string rules;
    for (const std::string& disk : plain_backing_disks(topology, node)) {
        rules += hiding_rule(disk);
    }
    if (rules.empty()) {
        return {};
    }
    return R"(# Managed by twinsite. Do not edit.
SUBSYSTEM!="block", GOTO="twinsite_backing_end"
ACTION=="remove", GOTO="twinsite_backing_end"
ENV{DM_SUSPENDED}=="1", GOTO="twinsite_backing_end"
)" + rules +
           R"(GOTO="twinsite_backing_end"

LABEL="twinsite_backing"
# Drops the links for the guest's labels and UUIDs.
SYMLINK="$env{.TWINSITE_NAME}"
ENV{DM_NAME}=="?*", SYMLINK+="mapper/$env{DM_NAME}", ENV{DM_UDEV_DISABLE_OTHER_RULES_FLAG}="1"
ENV{TWINSITE_GUEST_DATA}="1", ENV{ID_FS_TYPE}="drbd", ENV{ID_FS_USAGE}=""
LABEL="twinsite_backing_end"
)";
}

std::vector<site::Finding> check_backing_disk_rules(const site::Topology& topology,
                                                    const std::string& node,
                                                    std::string_view installed) {
    std::vector<std::string> scanned;
    bool nameable = true;
    for (const std::string& disk : plain_backing_disks(topology, node)) {
        const std::string rule = hiding_rule(disk);
        if (rule.empty() || installed.find(rule) == std::string_view::npos) {
            scanned.push_back(disk);
            nameable = nameable && !rule.empty();
        }
    }
    if (scanned.empty()) {
        return {};
    }
    return {{"udev-scans-guest-disks", site::Severity::warning, "/nodes/" + node,
             fmt::format("udev on {} scans {} and can assemble a guest's RAID there", node,
                         join(scanned, ", ")),
             nameable
                 ? "Run \"twinsite deploy\"."
                 : "Use the /dev/disk/by-id names in the topology, then run \"twinsite deploy\"."}};
}

} // namespace twinsite::deploy
