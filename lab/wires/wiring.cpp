#include "lab/wires/wiring.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::wires {

bool Wiring::plugged(const Port& port, const std::string& site) const {
    return !unplugged_.contains({port.name, site});
}

bool Wiring::connects(const Port& from, const Port& to) const {
    if (from.name == to.name || from.network != to.network) {
        return false;
    }
    const bool third_place = from.sites.size() > 1 || to.sites.size() > 1;
    for (const std::string& here : from.sites) {
        for (const std::string& there : to.sites) {
            const bool path =
                here == there || (!third_place && !cut_networks_.contains(from.network));
            if (path && plugged(from, here) && plugged(to, there)) {
                return true;
            }
        }
    }
    return false;
}

std::chrono::microseconds Wiring::delay(const Port& from, const Port& to) const {
    const bool local = std::ranges::find_first_of(from.sites, to.sites) != from.sites.end();
    return local ? std::chrono::microseconds(0) : round_trip_ / 2;
}

std::int64_t Wiring::access_vlan(const Port& port) const {
    const auto found = access_vlans_.find(port.name);
    return found == access_vlans_.end() ? 0 : found->second;
}

bool Wiring::carries(const Port& port, std::int64_t vlan) const {
    const std::int64_t access = access_vlan(port);
    return access == 0 ? vlan == 0 || !denied_vlans_.contains({port.name, vlan}) : vlan == access;
}

Status Wiring::configure_vlan(const std::vector<std::string>& words) {
    const std::int64_t vlan = TRY(parse_integer(words[2], 0, 4094));
    if (std::ranges::count(ports_, words[1], &Port::name) == 0) {
        return fail(ErrorKind::not_found, fmt::format("there is no port {}", printable(words[1])));
    }
    if (words[0] == "access") {
        access_vlans_[words[1]] = vlan;
    } else if (words[0] == "deny") {
        denied_vlans_.emplace(words[1], vlan);
    } else {
        denied_vlans_.erase({words[1], vlan});
    }
    return {};
}

Status Wiring::command(std::string_view text) {
    const auto words = split(text);
    if (words.size() == 3 && (words[0] == "access" || words[0] == "deny" || words[0] == "allow")) {
        return configure_vlan(words);
    }
    if (words.size() == 2 && words[0] == "latency") {
        round_trip_ = std::chrono::microseconds(TRY(parse_integer(words[1], 0, 1'000'000)));
        return {};
    }
    const bool cut = !words.empty() && words[0] == "cut";
    const bool both_sites = words.size() == 3 && words[1] == "sites";
    if (words.size() < 2 || words.size() > 3 || (!cut && words[0] != "join")) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is no command", printable(text)));
    }
    const auto change = [cut](auto& all, const auto& one) {
        if (cut) {
            all.insert(one);
        } else {
            all.erase(one);
        }
    };
    if (both_sites) {
        change(cut_networks_, words[2]);
        return {};
    }
    const auto port = std::find_if(ports_.begin(), ports_.end(),
                                   [&](const Port& each) { return each.name == words[1]; });
    if (port == ports_.end()) {
        return fail(ErrorKind::not_found, fmt::format("there is no port {}", printable(words[1])));
    }
    for (const std::string& site : port->sites) {
        if (words.size() == 2 || site == words[2]) {
            change(unplugged_, std::pair(port->name, site));
        }
    }
    return {};
}

} // namespace twinsite::wires
