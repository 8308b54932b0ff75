#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/reboot.hpp>
#include <twinsite/site/reboot_stay.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

Result<bool> is_rebooting(Environment& env) {
    const std::string jobs = TRY(env.commands.run_ok(
        {{"systemctl", "list-jobs", "--no-legend", "reboot.target", "kexec.target"}, {}, {}},
        env.deadline(std::chrono::seconds(10))));
    return jobs.find(".target") != std::string::npos;
}

} // namespace

Status prepare_for_reboot(Environment& env) {
    std::error_code unreadable;
    if (!std::filesystem::exists(env.topology_file, unreadable) || !TRY(is_rebooting(env))) {
        return {};
    }
    const site::Topology topology = TRY(load_topology(env));
    const site::SiteMap map = site::map_sites(topology, TRY(read_cluster(env)).state);
    std::vector<std::string> luns;
    TRY(edit_cib(env, [&](site::Xml& cib) {
        luns = site::add_reboot_stays(cib, topology, map, env.node, env.unix_time_ms() / 1000);
        return Status();
    }));
    if (!luns.empty()) {
        env.reporter.note(fmt::format("The VMs of {} stay in their site while {} reboots.",
                                      join(luns, ", "), env.node));
    }
    return {};
}

} // namespace twinsite::operations
