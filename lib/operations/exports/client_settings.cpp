#include "lib/operations/exports/client_settings.hpp"

#include "lib/operations/storage/driver.hpp"

#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/multipath/configuration.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

/// How long a client waits for a LUN failover, where it cannot wait indefinitely.
constexpr int client_patience_s = 600;

struct ClientAccess {
    const site::Lun& lun;
    const site::Client& client;
    std::vector<std::string> addresses;
    std::vector<std::string> portals;
    std::string wwid;
    std::string device;
};

/// Without a portal group tag, which the login corrects, all initiators would share one record.
/// The password is appended to the node records, because iscsiadm takes it only as an argument.
constexpr std::string_view linux_login_script =
    R"(node() {{ iscsiadm -m node -T "$target" -I "$iface" "$@"; }}
iscsiadm -m iface -I "$iface" >/dev/null 2>&1 ||
    iscsiadm -m iface -I "$iface" -o new -n iface.initiatorname -v "$initiator"
for portal in '{portals}'; do
    node -p "$portal" >/dev/null 2>&1 || node -p "$portal,1" -o new
done
{settings}grep -rlsxF "iface.iscsi_ifacename = $iface" "/etc/iscsi/nodes/$target" "/var/lib/iscsi/nodes/$target" |
while read -r record; do
    printf 'node.session.auth.password = %s\n' "$CHAP_PASSWORD" >>"$record"
done
node -o update -n node.startup -v automatic
node --login || true # a portal may be down, or already in use
node --rescan        # fails without any session
)";

constexpr std::string_view linux_retry_script =
    R"(# open-iscsi does not retry a portal that was down at boot.
unit=twinsite-login-{}-$iface
cat >"/etc/systemd/system/$unit.service" <<END
[Unit]
After=open-iscsi.service
[Service]
Type=oneshot
ExecStart=-iscsiadm -m node -T $target -I $iface --login
LogLevelMax=notice
END
cat >"/etc/systemd/system/$unit.timer" <<END
[Timer]
OnActiveSec=20
OnUnitInactiveSec=20
AccuracySec=1
[Install]
WantedBy=timers.target
END
systemctl enable --now "$unit.timer"
)";

std::string linux_client_script(const ClientAccess& access) {
    const bool several_paths = site::capabilities_of(access.lun).several_paths;
    std::string script = fmt::format(
        "# Run as root, with the password in CHAP_PASSWORD. Requires open-iscsi{}.\n"
        "# The volume appears as {}.\n"
        "set -e\n: \"${{CHAP_PASSWORD:?}}\"\ntarget='{}'\ninitiator='{}'\niface=client-{:.8}\n",
        several_paths ? " and multipath-tools" : "", access.device, access.lun.target.iqn,
        access.client.initiator, scsi::derived_serial(access.client.initiator, 0));
    std::string settings;
    const auto set = [&](std::string_view name, std::string_view value) {
        settings += fmt::format("node -o update -n '{}' -v '{}'\n", name, value);
    };
    set("node.session.auth.authmethod", "CHAP");
    set("node.session.auth.username", access.client.chap_user);
    const std::string configure =
        fmt::format("mkdir -p /etc/multipath/conf.d\n"
                    "cat >/etc/multipath/conf.d/twinsite-client.conf <<'END'\n{}END\n",
                    multipath::daemon_configuration(false));
    if (several_paths) {
        script += fmt::format("{}modprobe -q scsi_dh_alua || true\n"
                              "multipath -a {}\n"
                              "systemctl enable --now multipathd\nmultipathd reconfigure\n",
                              configure, access.wwid);
        for (const auto& [name, value] : multipath::session_settings) {
            set(name, value);
        }
    } else {
        script +=
            fmt::format("# By default, multipathd would fail I/O after 5 s of a failover.\n"
                        "if pidof multipathd >/dev/null; then\n{}multipathd reconfigure\nfi\n",
                        configure);
        set("node.session.timeo.replacement_timeout", std::to_string(client_patience_s));
    }
    script += fmt::format(linux_login_script, fmt::arg("portals", join(access.portals, "' '")),
                          fmt::arg("settings", settings));
    return several_paths ? script + fmt::format(linux_retry_script, access.lun.name) : script;
}

std::string esxi_client_script(const ClientAccess& access) {
    std::string script =
        fmt::format("# UNTESTED: these settings follow the documentation of ESXi.\n"
                    "# The adapter must have the name {}. The volume appears as naa.{}.\n"
                    "adapter=vmhba64 # see \"esxcli iscsi adapter list\"\n",
                    access.client.initiator, access.wwid.substr(1));
    if (site::capabilities_of(access.lun).several_paths) {
        script += fmt::format("esxcli storage nmp satp rule add --device naa.{} "
                              "--satp VMW_SATP_ALUA --psp VMW_PSP_MRU\n",
                              access.wwid.substr(1));
    }
    for (const std::string& portal : access.portals) {
        script += fmt::format("esxcli iscsi adapter discovery statictarget add {0}\n"
                              "esxcli iscsi adapter target portal auth chap set {0} \\\n"
                              "    --direction uni --level required --authname '{1}' --secret\n",
                              fmt::format("--adapter $adapter --address '{}' --name '{}'", portal,
                                          access.lun.target.iqn),
                              access.client.chap_user);
    }
    return script + "esxcli storage core adapter rescan --adapter $adapter\n";
}

std::string windows_client_script(const ClientAccess& access) {
    return fmt::format(R"(# UNTESTED: these settings follow the documentation of Windows Server.
# The initiator must have the name {0}.
# Run once in PowerShell, and then restart. The MPIO settings apply to all disks of the server.
Install-WindowsFeature Multipath-IO
Enable-MSDSMAutomaticClaim -BusType iSCSI
Set-MSDSMGlobalDefaultLoadBalancePolicy -Policy FOO
Set-MPIOSetting -NewPDORemovePeriod {1}
Set-Service MSiSCSI -StartupType Automatic -Status Running
# After the restart:
$password = Read-Host 'CHAP password'
foreach ($portal in '{2}') {{
    New-IscsiTargetPortal -TargetPortalAddress $portal
    Connect-IscsiTarget -NodeAddress '{3}' -TargetPortalAddress $portal `
        -IsPersistent $true -IsMultipathEnabled $true `
        -AuthenticationType ONEWAYCHAP -ChapUsername '{4}' -ChapSecret $password
}}
)",
                       access.client.initiator, client_patience_s, join(access.addresses, "', '"),
                       access.lun.target.iqn, access.client.chap_user);
}

} // namespace

Result<Json> client_settings(const NamedDisk& disk, const site::Client& client,
                             const std::string& system) {
    // Nothing else is special between single quotes, in sh and in PowerShell.
    if ((client.initiator + client.chap_user).find('\'') != std::string::npos) {
        return fail(ErrorKind::invalid_config,
                    "the initiator name and the CHAP user name must not contain an apostrophe");
    }
    const site::Lun& lun = *disk.lun;
    const std::string wwid = site::wwid_of(lun, *disk.volume);
    ClientAccess access{lun, client, {lun.address.ip}, {}, wwid, "/dev/disk/by-id/scsi-" + wwid};
    if (site::capabilities_of(lun).several_paths) {
        access.addresses = lun.service_ips();
        access.device = site::multipath_device(lun, *disk.volume);
    }
    for (const std::string& address : access.addresses) {
        access.portals.push_back(iscsi_portal(address));
    }
    std::string script = fmt::format("# The CHAP password is in {} on the cluster nodes.\n",
                                     one_line(client.chap_secret_file));
    if (system == "linux") {
        script += linux_client_script(access);
    } else if (system == "esxi") {
        script += esxi_client_script(access);
    } else if (system == "windows") {
        script += windows_client_script(access);
    } else {
        return fail(ErrorKind::invalid_config, "the client must be linux, esxi or windows");
    }
    return Json{{"target", lun.target.iqn},
                {"lun", disk.volume->number},
                {"wwid", wwid},
                {"device", access.device},
                {"portals", access.portals},
                {"initiator", client.initiator},
                {"chap_user", client.chap_user},
                {"chap_secret_file", client.chap_secret_file},
                {"settings", script}};
}

} // namespace twinsite::operations
