#include "lib/site/importing/agent_parameters.hpp"

#include "lib/site/importing/fence_agents.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

namespace twinsite::site::importing {

namespace {

/// Words are separated by blanks.
struct OldAgent {
    std::string_view type;
    /// NAME=VALUE that says what both do by default; NAME alone: needed by the old one only.
    std::string_view without_effect;
    /// What twinsite's agent has, too; contract.Import compares it with the agents' metadata.
    std::string_view shared;
};

constexpr std::array agents = std::to_array<OldAgent>({
    {"VirtualDomain",
     "force_stop=false autoset_utilization_cpu=false autoset_utilization_host_memory=false "
     "autoset_utilization_hv_memory=false unset_utilization_cpu=false "
     "unset_utilization_host_memory=false unset_utilization_hv_memory=false migration_downtime=0 "
     "migration_speed=0 save_config_on_stop=false sync_config_on_stop=false start_resources=false "
     "stateless=false",
     "hypervisor force_stop shutdown_mode snapshot start_resources save_config_on_stop "
     "sync_config_on_stop autoset_utilization_cpu migration_user migration_network_suffix "
     "migration_downtime migration_speed migrateuri migrateport remoteuri"},
    {"drbd", "wfc_timeout=5 stop_outdates_secondary=false ignore_missing_notifications=false",
     "adjust_master_score wfc_timeout"},
    {"IPaddr2",
     "arp_interval=200 arp_count=5 arp_count_refresh=0 arp_bg=true lvs_support=false nodad=false "
     "noprefixroute=false unique_clone_address=false check_link_status=true run_arping=false "
     "run_arping=true flush_routes=false",
     "broadcast iflabel arp_count arp_interval arp_count_refresh arp_bg nodad noprefixroute "
     "preferred_lft network_namespace unique_clone_address lvs_support lvs_ipv6_addrlabel "
     "lvs_ipv6_addrlabel_value check_link_status"},
    {"iSCSITarget", "tid", "outgoing_username"},
    {"iSCSILogicalUnit",
     "lio_iblock liot_bstype=block tgt_bstype=rdwr tgt_device_type=disk write_cache=0",
     "scsi_sn vendor_id product_id emulate_tpu emulate_3pc emulate_caw tgt_bstype tgt_bsoflags"},
});

/// Those of the fence agents' common library, and Pacemaker's own. What belongs to a login by
/// telnet or ssh went with it.
constexpr OldAgent fence_agent{
    "",
    "cmd_prompt command_prompt ssh secure ssh_options identity_file page hidden_page telnet_port "
    "login_timeout=5 power_timeout=20 power_wait=0 shell_timeout=3 shell_timeout=5 retry_on=1 "
    "stonith_status_sleep=1 delay=0 verbose verbose_level debug debug_file quiet "
    "disable_timeout method=onoff pcmk_delay_base=0 pcmk_delay_max=0 pcmk_action_limit=1 "
    "pcmk_reboot_action=reboot pcmk_off_action=off pcmk_on_action=on pcmk_status_action=status "
    "pcmk_monitor_action=monitor pcmk_list_action=list pcmk_reboot_timeout=60 pcmk_off_timeout=60 "
    "pcmk_on_timeout=60 pcmk_status_timeout=60 pcmk_monitor_timeout=60 pcmk_list_timeout=60 "
    "pcmk_reboot_retries=2 pcmk_off_retries=2 pcmk_on_retries=2 pcmk_status_retries=2 "
    "pcmk_monitor_retries=2 pcmk_list_retries=2",
    "method inet4_only inet6_only power_timeout login_timeout shell_timeout power_wait "
    "stonith_status_sleep delay retry_on"};

const OldAgent* agent_of(const Item& item) {
    if (item.is_fence_device()) {
        return &fence_agent;
    }
    const std::string type = item.kind.substr(item.kind.rfind(':') + 1);
    const auto found = std::find_if(agents.begin(), agents.end(),
                                    [&](const OldAgent& agent) { return agent.type == type; });
    return found == agents.end() || item.kind.starts_with("ocf:twinsite:") ? nullptr : &*found;
}

/// "0", "no" and "false" are one, and so are "60s" and "60".
std::string plain(std::string_view value) {
    if (const auto yes = parse_boolean(value); yes && value.size() > 1) {
        return *yes ? "1" : "0";
    }
    const bool seconds = value.ends_with('s') &&
                         parse_integer(value.substr(0, value.size() - 1), 0, 1 << 30).has_value();
    return std::string(value.substr(0, value.size() - (seconds ? 1 : 0)));
}

bool is_without_effect(const OldAgent& agent, std::string_view name, std::string_view value) {
    const auto words = split(agent.without_effect, " ");
    return std::any_of(words.begin(), words.end(), [&](std::string_view word) {
        const auto equals = word.find('=');
        return word.substr(0, equals) == name &&
               (equals == std::string_view::npos || plain(word.substr(equals + 1)) == plain(value));
    });
}

} // namespace

LeftParameters left_parameters(const Item& item) {
    LeftParameters left;
    const OldAgent* agent = agent_of(item);
    const BmcAgent* bmc = bmc_agent(item.kind.substr(item.kind.rfind(':') + 1));
    const bool same_agent = bmc != nullptr && !bmc->speaks.empty();
    const bool ours = item.kind.ends_with(":fence_netpdu") || same_agent || agent == nullptr;
    const auto shared = agent == nullptr ? std::vector<std::string>{} : split(agent->shared, " ");
    for (std::string& name : item.left()) {
        if (agent != nullptr && is_without_effect(*agent, name, item.parameter(name))) {
            continue;
        }
        const bool known = ours || name.starts_with("pcmk_") ||
                           std::find(shared.begin(), shared.end(), name) != shared.end();
        (known ? left.to_set : left.others).push_back(std::move(name));
    }
    return left;
}

} // namespace twinsite::site::importing
