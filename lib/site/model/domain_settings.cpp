#include "lib/site/model/domain_settings.hpp"

#include "lib/site/model/domain_elements.hpp"

#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/text.hpp>

#include <algorithm>
#include <map>

namespace twinsite::site {

std::string qemu_prefix(const Xml& domain) {
    constexpr std::string_view declaration = "xmlns:";
    for (const auto& [key, value] : domain.attributes) {
        if (key.starts_with(declaration) && value == qemu_namespace) {
            return key.substr(declaration.size());
        }
    }
    return "qemu";
}

std::vector<IscsiTimeout> unsuitable_iscsi_timeouts(const Xml& domain, bool anticipate) {
    if (std::ranges::none_of(devices_of(domain), [anticipate](const Xml& device) {
            const Source source = source_of(device);
            const bool movable = source.device.find("/dm-uuid-mpath-") != std::string::npos ||
                                 source.file.starts_with(datastore::mount_point(""));
            return is_data_disk(device) &&
                   (source.is_iscsi() || source.mode == "direct" || (anticipate && movable));
        })) {
        return {};
    }
    std::map<std::string_view, std::string_view> environment;
    const std::string command_line = qemu_prefix(domain) + ":commandline";
    for (const Xml& section : domain.children) {
        if (section.name == command_line) {
            for (const Xml& variable : section.children) {
                environment[variable.get("name")] = variable.get("value");
            }
        }
    }
    // The user timeout also ends each connection attempt, which adds a second of back-off.
    std::vector<IscsiTimeout> timeouts{{"LIBISCSI_TCP_USER_TIMEOUT", 5000, 10000},
                                       {"LIBISCSI_TCP_KEEPIDLE", 2, 10},
                                       {"LIBISCSI_TCP_KEEPINTVL", 1, 5},
                                       {"LIBISCSI_TCP_KEEPCNT", 3, 10}};
    std::erase_if(timeouts, [&](const IscsiTimeout& each) {
        return parse_integer(environment[each.name], 1, each.highest).has_value();
    });
    return timeouts;
}

bool bypasses_host_cache(std::string_view cache_mode) {
    return cache_mode == "none" || cache_mode == "directsync";
}

} // namespace twinsite::site
