#include "twinsited/network_ports.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>

#include <algorithm>
#include <system_error>
#include <vector>

namespace twinsite::daemon {

namespace {

struct PortCount {
    unsigned physical = 0;
    unsigned working = 0; ///< of those
    unsigned other = 0;   ///< neither physical nor a guest's
};

std::set<std::string> names_with_prefix(const std::filesystem::path& directory,
                                        std::string_view prefix) {
    std::set<std::string> names;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        if (const std::string name = entry->path().filename(); name.starts_with(prefix)) {
            names.insert(name.substr(prefix.size()));
        }
    }
    return names;
}

bool has_entry(const std::filesystem::path& interface, const char* name) {
    std::error_code absent;
    return std::filesystem::exists(interface / name, absent);
}

/// A driver without link detection says "unknown". A bond can also fail a port that has a carrier.
bool passes_frames(const std::filesystem::path& interface) {
    const std::string state(trim(read_file(interface / "operstate").value_or("unknown")));
    return (state == "up" || state == "unknown") &&
           trim(read_file(interface / "bonding_slave/mii_status").value_or("up")) != "down";
}

PortCount count_ports(const std::filesystem::path& interfaces, const std::string& name) {
    const std::filesystem::path interface = interfaces / name;
    const auto below = names_with_prefix(interface, "lower_");
    PortCount count;
    if (has_entry(interface, "tun_flags") || name.starts_with("vif")) { // a guest of qemu or Xen
        return count;
    }
    if (below.empty() && has_entry(interface, "device")) {
        count.physical = count.working = 1;
    } else if (below.empty() && !has_entry(interface, "bridge")) {
        count.other = 1;
    }
    for (const std::string& lower : below) {
        const PortCount part = count_ports(interfaces, lower);
        count.physical += part.physical;
        count.working += part.working;
        count.other += part.other;
    }
    count.working = passes_frames(interface) ? count.working : 0;
    return count;
}

} // namespace

Uplinks read_uplinks(const std::set<std::string>& bridges,
                     const std::filesystem::path& interfaces) {
    Uplinks uplinks;
    for (const std::string& bridge : bridges) {
        if (!has_entry(interfaces / bridge, "bridge")) {
            continue;
        }
        const PortCount count = count_ports(interfaces, bridge);
        if (count.working > 0) {
            uplinks.working.insert(bridge);
        } else if (count.physical > 0 || count.other == 0) {
            uplinks.lost.insert(bridge);
        }
    }
    return uplinks;
}

bool is_better_connected_elsewhere(const Uplinks& own, const attrd::Values& offers,
                                   const std::string& node) {
    return std::ranges::any_of(offers, [&](const auto& offer) {
        const auto bridges = split(offer.second, ",");
        const auto has = [&](const std::string& name) {
            return std::ranges::count(bridges, name) > 0;
        };
        return to_lower(offer.first) != to_lower(node) && std::ranges::any_of(own.lost, has) &&
               std::ranges::all_of(own.working, has);
    });
}

std::string describe_links(const std::string& replication_interface,
                           const std::filesystem::path& interfaces) {
    std::vector<std::string> words;
    for (const std::string& bond : split(read_file(interfaces / "bonding_masters").value_or(""))) {
        const PortCount count = count_ports(interfaces, bond);
        if (count.working < count.physical) {
            words.push_back(readiness::degraded_bond + bond);
        }
    }
    if (!replication_interface.empty() &&
        count_ports(interfaces, replication_interface).physical == 1) {
        words.push_back(readiness::single_port + replication_interface);
    }
    return join(words, " ");
}

} // namespace twinsite::daemon
