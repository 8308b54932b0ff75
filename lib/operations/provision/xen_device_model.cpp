#include "lib/operations/provision/xen_device_model.hpp"

#include <twinsite/site/xen.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

std::vector<deploy::Check> check_xen_device_model(Environment& env, const site::Topology& topology,
                                                  const deploy::Reports& reports,
                                                  const std::map<std::string, site::Xml>& domains) {
    // Exit statuses. The second env runs in the profile.
    constexpr int cannot_execute = 126;
    constexpr int no_apparmor = 127;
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
    const auto hvm = std::ranges::find_if(topology.vms, [&](const site::Vm& vm) {
        return domains.contains(vm.name) && site::is_hvm_domain(domains.at(vm.name));
    });
    const bool needed = hvm != topology.vms.end();
    std::vector<deploy::Check> checks;
    for (const auto& [host, answer] : env.remote.ask_each(requests, std::chrono::minutes(2))) {
        const int status = answer ? answer->output.exit_code : -1;
        const bool no_profile =
            status == 1 && answer->output.err.find("aa-exec: ERROR") != std::string::npos;
        if (status == cannot_execute) {
            checks.push_back(
                {host, needed ? "VM " + hvm->name : "Xen",
                 needed ? deploy::Verdict::error : deploy::Verdict::warning,
                 fmt::format("AppArmor does not let libvirtd start HVM guests: add the line "
                             "\"{} PUx,\" to /etc/apparmor.d/local/usr.sbin.libvirtd, and run "
                             "\"systemctl reload apparmor\"",
                             xen_device_model)});
        } else if (status != 0 && !no_profile && status != no_apparmor) {
            checks.push_back({host, "Xen", deploy::Verdict::warning,
                              "cannot test whether HVM guests can start: " +
                                  (answer ? answer->output.error_text() : answer.error().message)});
        }
    }
    return checks;
}

} // namespace twinsite::operations
