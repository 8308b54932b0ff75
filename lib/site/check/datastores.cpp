#include "lib/site/check/datastores.hpp"

#include "lib/site/model/address_bits.hpp"
#include "lib/site/model/domain_elements.hpp"
#include "lib/site/model/domain_settings.hpp"

#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

constexpr std::int64_t datastore_warning_percent = 85;
/// A large write fails before the last block is taken.
constexpr std::int64_t datastore_full_percent = 99;

void check_datastore_space(const Lun& lun, std::int64_t percent, std::vector<Finding>& findings) {
    const std::string remedy =
        fmt::format("Run \"twinsite lun grow {} --size SIZE\", or delete unused files in {}.",
                    lun.name, datastore::mount_point(lun.name));
    if (percent >= datastore_full_percent) {
        findings.push_back(
            {"datastore-full", Severity::error, lun_group_id(lun.name),
             fmt::format("datastore {} is full: guests are paused when they need space", lun.name),
             remedy});
    } else if (percent >= datastore_warning_percent) {
        findings.push_back({"datastore-full", Severity::warning, lun_group_id(lun.name),
                            fmt::format("datastore {} is {}% full", lun.name, percent), remedy});
    }
}

void check_datastore_mount(const Lun& lun, const NodeState& node, const ClusterState& state,
                           std::vector<Finding>& findings) {
    const ResourceState* mount = state.resource(mount_id(lun.name));
    if (mount == nullptr || !node.online || node.standby || node.pending ||
        node.attributes.contains(drained_attribute)) {
        return;
    }
    const auto problem = node.attributes.find(datastore::mount_attribute(lun.name));
    const bool started = std::ranges::count(mount->running, node.name, &Instance::node) > 0;
    if (!started || (problem != node.attributes.end() && !problem->second.empty())) {
        findings.push_back(
            {"datastore-unavailable", Severity::warning, node.name,
             fmt::format("datastore {} is {} on {}: its VMs cannot run there", lun.name,
                         started ? printable(problem->second) : "unmounted", node.name),
             started
                 ? fmt::format("Check that {} can reach TCP port 2049 of {}.", node.name,
                               lun.address.ip)
                 : fmt::format("Find out why {} is stopped there (crm_mon).", mount_id(lun.name))});
    }
}

} // namespace

void check_datastore_networks(const Topology& topology, std::vector<Finding>& findings) {
    for (const Lun& lun : topology.luns) {
        for (const Node& node : topology.nodes) {
            if (capabilities_of(lun).image_files &&
                (node.compute || lun.has_replica_on(node.name)) &&
                addresses_in_subnet(node, lun.address).empty()) {
                findings.push_back(
                    {"datastore-unreachable", Severity::error, "/luns/" + lun.name + "/address",
                     fmt::format("{} has no address in the subnet of datastore {} ({}/{})",
                                 node.name, lun.name, lun.address.ip, lun.address.prefix),
                     "Give the datastore an address in the storage network of all nodes."});
            }
        }
    }
}

void check_image_disk(const Topology& topology, const Vm& vm, const Xml& disk,
                      std::vector<Finding>& findings) {
    const Source source = source_of(disk);
    const auto holds_it = [&](const Lun& lun) { return !image_on(lun, source.file).empty(); };
    if (std::ranges::none_of(topology.luns, holds_it) || disk.child("readonly") != nullptr) {
        return;
    }
    if (!bypasses_host_cache(child_or_empty(disk, "driver").get("cache"))) {
        findings.push_back(
            {"vm-disk-unsafe", Severity::error, vm.config,
             fmt::format("the host's page cache could write to {} after {} has restarted elsewhere",
                         source.describe(), vm.name),
             fix_remedy(vm)});
    }
    if (!source.keeps_owner) {
        findings.push_back(
            {"vm-disk-unsafe", Severity::warning, vm.config,
             fmt::format("libvirt changes the owner of {}: a failed start on another host would "
                         "lock {} out of its disk",
                         source.describe(), vm.name),
             "Add <seclabel model='dac' relabel='no'/> to its <source>, and make QEMU's user "
             "(libvirt-qemu or qemu) the owner of the file."});
    }
}

void check_datastore_state(const Topology& topology, const ClusterState& state,
                           std::vector<Finding>& findings) {
    for (const Lun& lun : topology.luns) {
        const auto percent = datastore_usage(lun, state);
        if (!percent) { // other findings report a LUN that is not served
            continue;
        }
        check_datastore_space(lun, *percent, findings);
        for (const Node& node : topology.nodes) {
            if (const NodeState* now = state.node(node.name); now != nullptr && node.compute) {
                check_datastore_mount(lun, *now, state, findings);
            }
        }
    }
}

} // namespace twinsite::site
