// Who is plugged in where, and which cables are cut. Pure.
#pragma once

#include "lab/wires/frame.hpp"

#include <twinsite/base/result.hpp>

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::wires {

struct Port {
    std::string name;    ///< "rz1-a.cluster"
    std::string network; ///< "cluster", "storage", "management"
    /// One for what stands in a site. A third place has a cable to each, and joins none of them.
    std::vector<std::string> sites;
    Mac mac{};
};

class Wiring {
public:
    explicit Wiring(std::vector<Port> ports)
        : ports_(std::move(ports)) {}

    [[nodiscard]] const std::vector<Port>& ports() const { return ports_; }

    /// Whether a frame gets from one port to the other; never to itself.
    [[nodiscard]] bool connects(const Port& from, const Port& to) const;

    /// Half the round-trip time between the sites; zero for ports that have a site in common.
    [[nodiscard]] std::chrono::microseconds delay(const Port& from, const Port& to) const;

    /// The VLAN that PORT has untagged; 0 for a trunk.
    [[nodiscard]] std::int64_t access_vlan(const Port& port) const;
    /// VLAN 0 is that of the untagged frames on trunks.
    [[nodiscard]] bool carries(const Port& port, std::int64_t vlan) const;

    /// "access PORT VLAN": makes it an access port, or with 0 a trunk. "deny PORT VLAN", "allow
    /// PORT VLAN": on a trunk. "latency MICROSECONDS": the round-trip time between the sites. "cut
    /// sites NETWORK", "join sites NETWORK": the cable between the sites; "cut PORT [SITE]", "join
    /// PORT [SITE]": that of one port, or of a third place the one to SITE. Errors invalid_config,
    /// not_found.
    Status command(std::string_view text);

private:
    Status configure_vlan(const std::vector<std::string>& words);
    [[nodiscard]] bool plugged(const Port& port, const std::string& site) const;

    std::vector<Port> ports_;
    std::chrono::microseconds round_trip_{};
    std::set<std::string> cut_networks_;
    std::set<std::pair<std::string, std::string>> unplugged_; ///< port, site
    std::map<std::string, std::int64_t> access_vlans_;
    std::set<std::pair<std::string, std::int64_t>> denied_vlans_;
};

} // namespace twinsite::wires
