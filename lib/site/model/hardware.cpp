#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/firmware_state.hpp>
#include <twinsite/site/hardware.hpp>
#include <twinsite/site/rate_limits.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// If there are NUMA cells, libvirt ignores <memory>.
std::int64_t installed_memory_mib(const Xml& domain) {
    std::uint64_t bytes = 0;
    for (const Xml& cell : child_or_empty(child_or_empty(domain, "cpu"), "numa").children) {
        bytes += parse_data_size(cell.get("memory"), cell.get("unit")).value_or(0);
    }
    if (bytes == 0) {
        return most_memory_mib(domain);
    }
    for (const Xml& device : devices_of(domain)) {
        if (device.name == "memory") {
            bytes += bytes_of(child_or_empty(device, "target").child("size")).value_or(0);
        }
    }
    return static_cast<std::int64_t>(to_mib(bytes));
}

std::string hardware_source(const Xml& device, std::string_view otherwise) {
    const Source source = source_of(device);
    for (const std::string& value :
         {domain::uplink_of(device).name(), source.volume, source.file, source.name}) {
        if (!value.empty()) {
            return value;
        }
    }
    return std::string(otherwise);
}

std::string hardware_value_in(const std::vector<HardwareItem>& items, const HardwareItem& like) {
    const auto found = std::ranges::find_if(items, [&](const HardwareItem& each) {
        return each.kind == like.kind && each.device == like.device;
    });
    return found == items.end() ? "" : found->value;
}

} // namespace

DomainSize domain_size(const Xml& domain) {
    const std::int64_t memory = installed_memory_mib(domain);
    const std::uint64_t limit = to_mib(bytes_of(domain.child("maxMemory")).value_or(0));
    const std::int64_t cpus = std::max<std::int64_t>(cpus_of(domain), 1);
    return {memory, std::max(memory, static_cast<std::int64_t>(limit)),
            parse_integer(child_or_empty(domain, "vcpu").get("current"), 1, cpus).value_or(cpus),
            cpus};
}

std::string canonical_mac(std::string_view address) {
    auto octets = split(to_lower(address), ":");
    for (std::string& octet : octets) {
        octet = fmt::format("{:0>2}", octet);
    }
    return join(octets, ":");
}

std::string_view hardware_kind(const Xml& device) {
    if (device.name == "interface") {
        return "nic";
    }
    if (is_data_disk(device)) {
        return "disk";
    }
    return device.name == "disk" && device.get("device") == "cdrom" ? "cdrom" : "";
}

std::string hardware_name(const Xml& device) {
    return device.name == "disk" ? std::string(child_or_empty(device, "target").get("dev"))
                                 : canonical_mac(child_or_empty(device, "mac").get("address"));
}

const Xml* find_hardware(const Xml& domain, std::string_view kind, std::string_view name) {
    for (const Xml& device : devices_of(domain)) {
        if (hardware_kind(device) == kind && hardware_name(device) == name) {
            return &device;
        }
    }
    return nullptr;
}

void adopt_macs(Xml& domain, const Xml& live) {
    for (Xml& nic : domain.ensure("devices").children) {
        for (const Xml& running : devices_of(live)) {
            if (nic.name == "interface" && running.name == "interface" &&
                hardware_name(nic).empty() &&
                find_hardware(domain, "nic", hardware_name(running)) == nullptr) {
                nic.ensure("mac").set("address", hardware_name(running));
            }
        }
    }
}

std::vector<HardwareItem> hardware_of(const Topology& topology, const Xml& domain) {
    const DomainSize size = domain_size(domain);
    std::vector<HardwareItem> items{{"memory", "", fmt::format("{} MiB", size.memory_mib)},
                                    {"max-memory", "", fmt::format("{} MiB", size.max_memory_mib)},
                                    {"cpus", "", std::to_string(size.cpus)},
                                    {"max-cpus", "", std::to_string(size.max_cpus)}};
    for (const Xml& device : devices_of(domain)) {
        if (hardware_kind(device) == "nic") {
            items.push_back({"nic", hardware_name(device), hardware_source(device, "other")});
        }
    }
    for (const DomainDisk& disk : guest_disks(topology, domain)) {
        items.push_back({"disk", disk.device, disk.place});
    }
    for (const Xml& device : devices_of(domain)) {
        if (hardware_kind(device) == "cdrom") {
            items.push_back({"cdrom", hardware_name(device), hardware_source(device, "empty")});
        }
    }
    std::ranges::move(limits_in(domain), std::back_inserter(items));
    return items;
}

std::vector<HardwareChange> hardware_changes(const Topology& topology, const Xml& from,
                                             const Xml& to) {
    Xml completed = to;
    adopt_macs(completed, from);
    const auto before = hardware_of(topology, from);
    const auto after = hardware_of(topology, completed);
    std::vector<HardwareChange> changes;
    for (const HardwareItem& item : before) {
        if (hardware_value_in(after, item).empty()) {
            changes.push_back({item.kind, item.device, item.value, ""});
        }
    }
    for (const HardwareItem& item : after) {
        const std::string old = hardware_value_in(before, item);
        // A maximum that only follows the size is not a separate change.
        const bool implied =
            item.kind.starts_with("max-") && !changes.empty() &&
            changes.back() == HardwareChange{item.kind.substr(4), "", old, item.value};
        if (!implied && std::ranges::count(before, item) == 0) {
            changes.push_back({item.kind, item.device, old, item.value});
        }
    }
    // A limit comes and goes with its device.
    std::erase_if(changes, [&](const HardwareChange& change) {
        const RateLimit* limit = rate_limit_called(change.kind);
        return limit != nullptr && (!find_hardware(from, limit->device, change.device) ||
                                    !find_hardware(completed, limit->device, change.device));
    });
    return changes;
}

std::string to_text(const HardwareChange& change) {
    const std::string subject = change.kind + (change.device.empty() ? "" : " " + change.device);
    if (change.from.empty() || change.to.empty()) {
        return one_line(fmt::format("{}: {} {}{}", subject, change.to.empty() ? "remove" : "add",
                                    change.from, change.to));
    }
    return one_line(fmt::format("{}: {} -> {}", subject, change.from, change.to));
}

} // namespace twinsite::site
