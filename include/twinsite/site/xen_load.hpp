// The load of Xen guests, for which libvirt has no `virsh domstats`.
#pragma once

#include <twinsite/base/text.hpp>
#include <twinsite/site/load.hpp>

#include <algorithm>

namespace twinsite::site {

inline std::vector<std::string> xentop_command() {
    return {"xentop", "--batch", "--iterations=1", "--full-name"};
}

/// The same counters as read_domstats(), from the output of that command.
inline Reading read_xentop(std::string_view text) {
    Reading reading;
    std::vector<std::string> heading;
    for (const std::string_view line : lines(text)) {
        const auto row = split(line);
        if (heading.empty()) {
            heading = row;
            continue;
        }
        if (row.size() != heading.size() || row[0] == "Domain-0") {
            continue;
        }
        const auto count = [&](const char* kind, const char* column, double per_unit) {
            const auto at =
                static_cast<std::size_t>(std::ranges::find(heading, column) - heading.begin());
            if (const auto value = parse_integer(at < row.size() ? row[at] : "", 0, INT64_MAX)) {
                reading[{kind, row[0]}].total += static_cast<double>(*value) / per_unit;
            }
        };
        count("cpu", "CPU(sec)", 1);
        count("memory", "MEM(k)", 1024);
        count("network", "NETTX(k)", 1024);
        count("network", "NETRX(k)", 1024);
        count("disk", "VBD_RSECT", 2048);
        count("disk", "VBD_WSECT", 2048);
    }
    return reading;
}

} // namespace twinsite::site
