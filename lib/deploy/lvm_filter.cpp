#include "lib/deploy/disk_names.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/block/switch_name.hpp>
#include <twinsite/deploy/lvm_filter.hpp>
#include <twinsite/multipath/configuration.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

namespace twinsite::deploy {

namespace {

constexpr std::string_view filter_marker = "# managed by twinsite";

std::string_view lvm_setting(std::string_view settings, const std::string& name) {
    for (const std::string_view line : lines(settings)) {
        if (trim(line).starts_with(name + "=")) {
            return trim(line).substr(name.size() + 1);
        }
    }
    return {};
}

/// Each is "a" or "r", and an expression between two delimiters.
std::vector<std::string> global_filter_rules(std::string_view settings) {
    auto rules = split(lvm_setting(settings, "global_filter"), "\"");
    std::erase_if(rules, [](const std::string& rule) {
        return rule.size() < 4 || (rule[0] != 'a' && rule[0] != 'r');
    });
    return rules;
}

bool filter_rejects(const std::vector<std::string>& rules, const std::string& path) {
    const auto first = std::ranges::find_if(rules, [&](const std::string& rule) {
        return path_matches(path, rule.substr(2, rule.size() - 3));
    });
    return first != rules.end() && first->starts_with('r');
}

/// As patterns that end with "*".
std::vector<std::string> multipath_devices_on(const site::Topology& topology,
                                              const std::string& node) {
    std::set<std::string> patterns;
    const site::Node* known = topology.node(node);
    for (const site::Lun& lun : topology.luns) {
        if (site::capabilities_of(lun).several_paths && known != nullptr && known->compute) {
            patterns.insert(fmt::format("{}/*", multipath::link_directory));
        }
        if (site::capabilities_of(lun).several_paths && lun.has_replica_on(node)) {
            patterns.insert(fmt::format("/dev/mapper/{}*", block::switch_prefix));
        }
    }
    return {patterns.begin(), patterns.end()};
}

/// Those that LVM scans unless a filter rejects them.
std::vector<std::string> guest_devices_on(const site::Topology& topology, const std::string& node,
                                          std::string_view settings) {
    if (lvm_setting(settings, "scan_lvs").empty() ||
        lvm_setting(settings, "use_devicesfile") == "1") {
        return {};
    }
    auto devices = multipath_devices_on(topology, node);
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            const auto at = std::ranges::find(volume.replicas, node, &site::Replica::node);
            if (at == volume.replicas.end()) {
                continue;
            }
            devices.push_back(volume.device);
            if (!names_logical_volume(at->disk) || lvm_setting(settings, "scan_lvs") != "0") {
                devices.push_back(at->disk);
            }
        }
    }
    return devices;
}

/// For the devices and their partitions.
std::string rejecting_rules(std::vector<std::string> devices) {
    for (std::string& path : devices) {
        if (path.ends_with('*')) {
            path = fmt::format("\"r|^{}|\"", path.substr(0, path.size() - 1));
            continue;
        }
        std::ranges::replace_if(
            path,
            [](unsigned char c) {
                return std::isalnum(c) == 0 && c != '/' && c != '-' && c != '_' && c != ':';
            },
            '.');
        const char* separator = path_matches(path, "[0-9]$") ? "p" : "";
        path = fmt::format("\"r|^{}({}[0-9]+)?$|\"", path,
                           path_matches(path, "^/dev/(disk|mapper|zvol)/") ? "-part" : separator);
    }
    return join(devices, ", ");
}

} // namespace

std::vector<std::string> lvm_settings_command() {
    return {"lvmconfig", "--typeconfig", "full", "devices"};
}

std::vector<site::Finding> check_lvm_filter(const site::Topology& topology, const std::string& node,
                                            std::string_view settings) {
    const auto rules = global_filter_rules(settings);
    auto scanned = guest_devices_on(topology, node, settings);
    std::erase_if(scanned, [&](const std::string& path) { return filter_rejects(rules, path); });
    if (scanned.empty()) {
        return {};
    }
    return {{"lvm-scans-guest-disks", site::Severity::warning, "/nodes/" + node,
             fmt::format("LVM on {} scans {} and can activate a guest's volume group there", node,
                         join(scanned, ", ")),
             std::ranges::any_of(scanned, has_unstable_name)
                 ? "use the /dev/disk/by-id names in the topology, then run \"twinsite deploy\""
                 : fmt::format("run \"twinsite deploy\", or begin your own global_filter with {}",
                               rejecting_rules(scanned))}};
}

std::optional<std::string> with_lvm_filter(const site::Topology& topology, const std::string& node,
                                           std::string_view settings, std::string_view text) {
    auto devices = guest_devices_on(topology, node, settings);
    std::erase_if(devices, has_unstable_name);
    std::string edited;
    bool ours = false;
    for (const std::string_view line : lines(text)) {
        if (line.ends_with(filter_marker)) {
            ours = true;
        } else {
            edited.append(line).push_back('\n');
        }
    }
    const bool unfiltered = std::ranges::all_of(
        global_filter_rules(settings), [](const auto& rule) { return rule.starts_with('a'); });
    if (!ours && (!unfiltered || devices.empty())) {
        return std::nullopt;
    }
    if (!devices.empty()) {
        edited += fmt::format("devices {{ global_filter = [ {} ] }} {}\n", rejecting_rules(devices),
                              filter_marker);
    }
    return edited == text ? std::nullopt : std::optional(edited);
}

} // namespace twinsite::deploy
