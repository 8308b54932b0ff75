// The configuration that a Linux initiator needs for LUNs that both storage nodes present.
#pragma once

#include <array>
#include <string>
#include <string_view>

namespace twinsite::multipath {

struct Setting {
    std::string_view name;
    std::string_view value;
};

/// The section "defaults" of multipath.conf(5). find_multipaths keeps its value, because any other
/// than "strict" may claim the host's own disks.
inline constexpr std::array daemon_settings{Setting{"polling_interval", "1"},
                                            Setting{"max_polling_interval", "1"},
                                            Setting{"queue_without_daemon", "yes"}};

/// Seconds from the failure of a connection until its writes are retried on another path. The
/// target must have closed it by then, or a delayed write could overwrite a newer one. That takes
/// up to 9 s (docs/dev/decisions/0111).
inline constexpr std::string_view path_retry_delay = "10";

/// The section "device", for every initiator.
inline constexpr std::array device_settings{Setting{"vendor", "TWINSITE"},
                                            Setting{"product", "VIRTUAL-DISK"},
                                            Setting{"path_grouping_policy", "group_by_prio"},
                                            Setting{"detect_prio", "no"},
                                            Setting{"prio", "alua"},
                                            Setting{"detect_checker", "no"},
                                            Setting{"path_checker", "tur"},
                                            Setting{"failback", "immediate"},
                                            Setting{"no_path_retry", "queue"},
                                            Setting{"fast_io_fail_tmo", path_retry_delay}};

/// Added to that section on VM hosts. The udev rules recognize a map by its name.
inline constexpr std::array vm_host_settings{Setting{"skip_kpartx", "yes"},
                                             Setting{"user_friendly_names", "yes"},
                                             Setting{"alias_prefix", "twinsite_mpath"}};

/// For open-iscsi's node records. A silent path fails after 1 + 2 s plus path_retry_delay.
inline constexpr std::array session_settings{
    Setting{"node.conn[0].timeo.noop_out_interval", "1"},
    Setting{"node.conn[0].timeo.noop_out_timeout", "2"},
    Setting{"node.conn[0].timeo.login_timeout", "3"},
    Setting{"node.session.timeo.replacement_timeout", path_retry_delay},
    Setting{"node.session.reopen_max", "0"}};

inline constexpr const char* daemon_file = "/etc/multipath/conf.d/twinsite.conf";

/// The content of daemon_file.
[[nodiscard]] inline std::string daemon_configuration(bool vm_host = true) {
    const auto section = [](const auto& settings, std::string_view indent) {
        std::string text;
        for (const Setting& each : settings) {
            text.append(indent).append(each.name).append(" \"").append(each.value).append("\"\n");
        }
        return text;
    };
    return "defaults {\n" + section(daemon_settings, "    ") + "}\ndevices {\n    device {\n" +
           section(device_settings, "        ") +
           (vm_host ? section(vm_host_settings, "        ") : "") + "    }\n}\n";
}

/// Has a link to every path, partition and map, so that one LVM filter can reject them all.
inline constexpr std::string_view link_directory = "/dev/disk/twinsite";

/// After the rules of device-mapper (55, 56), and before those that read a device (60).
inline constexpr const char* udev_file = "/etc/udev/rules.d/59-twinsite-multipath.rules";
inline constexpr std::string_view udev_rules =
    R"(# The host must not read or activate what is on a guest's volume.
SUBSYSTEM!="block", GOTO="twinsite_end"
ACTION=="remove", GOTO="twinsite_end"
KERNEL=="sd*", ATTRS{vendor}=="TWINSITE", GOTO="twinsite_volume"
ENV{DM_UUID}=="mpath-*", ENV{DM_NAME}=="twinsite_mpath*", GOTO="twinsite_volume"
GOTO="twinsite_end"

LABEL="twinsite_volume"
SYMLINK+="disk/twinsite/%k", OPTIONS:="nowatch"
ENV{UDEV_DISABLE_PERSISTENT_STORAGE_BLKID_FLAG}="1"
ENV{DEVTYPE}=="partition", ENV{UDEV_DISABLE_PERSISTENT_STORAGE_RULES_FLAG}="1"
KERNEL=="dm-*", ENV{DM_NOSCAN}="1", ENV{.DM_NOSCAN}="1", ENV{DM_UDEV_DISABLE_OTHER_RULES_FLAG}="1"
LABEL="twinsite_end"
)";

/// To be loaded before the first login. scsi_dh_alua is optional.
inline constexpr std::array kernel_modules{"scsi_dh_alua", "dm-multipath", "iscsi_tcp"};

} // namespace twinsite::multipath
