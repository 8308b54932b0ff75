// Tells a port that a firewall blocks from one on which nothing listens yet.
#pragma once

#include <twinsite/base/deadline.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite {

/// A port of another node, on which nothing needs to listen yet.
struct Port {
    std::string address{};
    std::int64_t number = 0;
    bool udp = false;
    bool operator==(const Port&) const = default;
};

enum class Passage {
    silent,   ///< dropped or, for UDP, received by a program
    rejected, ///< by a firewall
    open,
};

/// Whether each of PORTS can be reached, all at the same time. Empty if one has no route.
std::vector<Passage> probe_ports(const std::vector<Port>& ports, const Deadline& deadline);

} // namespace twinsite
