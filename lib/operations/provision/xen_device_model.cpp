#include "lib/operations/provision/xen_device_model.hpp"

#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

std::vector<deploy::Check> check_xen_device_model(Environment& env, const site::Topology& topology,
                                                  const deploy::Reports& reports,
                                                  const std::map<std::string, site::Xml>& domains) {
    // The second env runs in the profile. A host without it exits with 1, and one without AppArmor
    // with 127.
    constexpr int cannot_execute = 126;
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : topology.nodes) {
        if (topology.xen() && node.compute && reports.contains(node.name) &&
            reports.at(node.name).xen.dom0) {
            requests[node.name].run = {{"env", "aa-exec", "--profile=libvirtd", "--", "env",
                                        xen_device_model, "--version"},
                                       {}};
        }
    }
    if (requests.empty()) {
        return {};
    }
    const bool needed = std::ranges::any_of(
        domains, [](const auto& each) { return site::is_hvm_domain(each.second); });
    const auto verdict = needed ? deploy::Verdict::error : deploy::Verdict::warning;
    std::vector<deploy::Check> checks;
    for (const auto& [host, answer] : env.remote.ask_each(requests, std::chrono::minutes(2))) {
        if (!answer) {
            checks.push_back(
                {host, "Xen", deploy::Verdict::warning,
                 "cannot test whether HVM guests can start: " + answer.error().message});
        } else if (answer->output.exit_code == cannot_execute) {
            checks.push_back(
                {host, "Xen", verdict,
                 fmt::format("AppArmor does not let libvirtd start HVM guests: add the line "
                             "\"{} PUx,\" to /etc/apparmor.d/local/usr.sbin.libvirtd, and run "
                             "\"systemctl reload apparmor\"",
                             xen_device_model)});
        }
    }
    return checks;
}

} // namespace twinsite::operations
