#include "lib/site/model/fence_devices.hpp"

#include "lib/site/model/quoting.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace twinsite::site {

std::vector<FenceDevice> fence_devices(const Topology& topology, const Node& node) {
    std::vector<FenceDevice> devices;
    for (const Outlet& outlet : node.power) {
        const auto same =
            std::find_if(devices.begin(), devices.end(),
                         [&](const FenceDevice& device) { return device.pdu->name == outlet.pdu; });
        if (same != devices.end()) {
            same->outlets.push_back(outlet.outlet);
        } else if (const Pdu* pdu = topology.pdu(outlet.pdu)) {
            devices.push_back({fence_id(node.name, devices.size()), pdu, {outlet.outlet}});
        }
    }
    return devices;
}

std::string_view agent_of(const Bmc& bmc) {
    return bmc.type == "redfish" ? "fence_redfish" : "fence_ipmilan";
}

bool only_bmc_proves(const Topology& topology, const Node& node) {
    const bool ends_itself =
        topology.policy.isolation != Isolation::keep_home && !node.watchdog.empty();
    return node.bmc && node.power.empty() && !ends_itself;
}

std::string password_script_for(std::string_view file) {
    return fmt::format("head -n1 {}", shell_word(file));
}

std::string file_in_password_script(std::string_view script) {
    const auto words = split(script, " ");
    if (words.size() < 2) {
        return {};
    }
    const std::string program = words.front().substr(words.front().rfind('/') + 1);
    const std::string options = join(std::span(words).subspan(1, words.size() - 2), " ");
    const bool prints =
        (program == "cat" && options.empty()) ||
        (program == "head" && (options == "-n1" || options == "-n 1" || options == "-1"));
    std::string file = words.back();
    for (const char quote : {'\'', '"'}) {
        if (file.size() > 2 && file.front() == quote && file.back() == quote) {
            file = file.substr(1, file.size() - 2);
        }
    }
    // What the shell would make something else of is no file's name.
    const bool plain = shell_word(file) == file || password_script_for(file) == script;
    return prints && plain && file.starts_with('/') ? file : std::string{};
}

} // namespace twinsite::site
