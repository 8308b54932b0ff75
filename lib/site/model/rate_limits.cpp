#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/rate_limits.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// libvirt counts a NIC's rate in KiB, in 32 bits.
constexpr std::int64_t highest_rate = std::int64_t{1} << 40;
/// A guest could not work below this, so it is taken for a mistake.
constexpr std::int64_t lowest_rate = std::int64_t{64} << 10;

std::string total_element(const RateLimit& kind) {
    return fmt::format("total_{}_sec", kind.unit);
}

std::string limit_text(const RateLimit& kind, std::int64_t value) {
    if (kind.name == disk_iops.name) {
        return fmt::format("{} IOPS", value);
    }
    return value % (1 << 20) == 0 ? fmt::format("{} MiB/s", value >> 20)
                                  : fmt::format("{} KiB/s", value >> 10);
}

} // namespace

const RateLimit* rate_limit_called(std::string_view kind) {
    const auto* found = std::ranges::find(rate_limits, kind, &RateLimit::name);
    return found == rate_limits.end() ? nullptr : found;
}

Result<std::int64_t> parse_limit(const RateLimit& kind, std::string_view text) {
    if (text == "0" || kind.name == disk_iops.name) {
        return parse_integer(text, 0, highest_rate).map_error([&](const Error& error) {
            return error.in(fmt::format("--{}", kind.name));
        });
    }
    const std::size_t unit = text.find_first_not_of("0123456789");
    const auto bytes = static_cast<std::int64_t>(
        unit == std::string_view::npos
            ? 0
            : parse_data_size(text.substr(0, unit), text.substr(unit)).value_or(0));
    if (bytes < lowest_rate || bytes > highest_rate || text.ends_with('b')) { // "Mb" may mean bits
        return fail(ErrorKind::invalid_config,
                    fmt::format("--{}: \"{}\" is not 0 or a size from 64K to 1T, such as 100M",
                                kind.name, printable(text)));
    }
    return bytes / 1024 * 1024;
}

std::int64_t limit_of(const Xml& device, const RateLimit& kind) {
    if (kind.unit.empty()) {
        const Xml& outbound = child_or_empty(child_or_empty(device, "bandwidth"), "outbound");
        return parse_integer(outbound.get("average"), 0, UINT32_MAX).value_or(0) * 1024;
    }
    const Xml& total = child_or_empty(child_or_empty(device, "iotune"), total_element(kind));
    return parse_integer(trim(total.text), 0, INT64_MAX).value_or(0);
}

void set_limit(Xml& domain, const RateLimit& kind, std::string_view device, std::int64_t value) {
    for (Xml& each : domain.ensure("devices").children) {
        if (hardware_kind(each) != kind.device || hardware_name(each) != device) {
            continue;
        }
        Xml& limits = each.ensure(kind.unit.empty() ? "bandwidth" : "iotune");
        std::erase_if(limits.children, [&](const Xml& part) {
            return kind.unit.empty() ||
                   part.name.find(fmt::format("_{}_sec", kind.unit)) != std::string::npos;
        });
        if (value > 0 && kind.unit.empty()) {
            for (const char* direction : {"inbound", "outbound"}) {
                limits.ensure(direction).set("average", std::to_string(value / 1024));
            }
        } else if (value > 0) {
            limits.ensure(total_element(kind)).text = std::to_string(value);
        }
        if (std::ranges::count(limits.children, "group_name", &Xml::name) ==
            std::ssize(limits.children)) {
            each.children.erase(each.children.begin() + (&limits - each.children.data()));
        }
    }
}

std::vector<HardwareItem> limits_in(const Xml& domain) {
    std::vector<HardwareItem> items;
    for (const Xml& device : devices_of(domain)) {
        for (const RateLimit& kind : rate_limits) {
            if (const std::int64_t value = limit_of(device, kind);
                value > 0 && hardware_kind(device) == kind.device) {
                items.push_back(
                    {std::string(kind.name), hardware_name(device), limit_text(kind, value)});
            }
        }
    }
    return items;
}

} // namespace twinsite::site
