#include "lib/multipath/sessions.hpp"

#include "lib/multipath/files.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/base/canonical.hpp>
#include <twinsite/multipath/configuration.hpp>

#include <fmt/format.h>

#include <map>

namespace twinsite::multipath {

namespace {

constexpr std::string_view iface_prefix = "twinsite-";
constexpr std::string_view session_prefix = "session";
/// Of open-iscsi's database, on Debian 13 and 12.
constexpr std::array database_locations{"var/lib/iscsi", "etc/iscsi"};
constexpr int session_exists = 15; // iscsiadm(8), EXIT STATUS
constexpr int nothing_found = 21;

std::string iface_of(const Volume& volume) {
    return std::string(iface_prefix) + volume.wwid();
}

std::filesystem::path session_directory(const Host& host, const Session& session) {
    return host.root / "sys/class/iscsi_session" / (std::string(session_prefix) + session.id);
}

Status iscsiadm(const Host& host, std::vector<std::string> arguments, int harmless,
                const Deadline& deadline) {
    arguments.insert(arguments.begin(), "iscsiadm");
    const auto output = TRY(host.runner.run({std::move(arguments), {}, {}}, deadline));
    if (!output.ok() && output.exit_code != harmless) {
        return fail(ErrorKind::unreachable, output.error_text());
    }
    return {};
}

/// A rescan by the administrator may have added the target's other LUNs.
std::string disk_with_wwid(const std::filesystem::path& session, const std::string& wwid) {
    for (const auto& target : entries_in(session / "device", "target").value_or(Paths())) {
        for (const auto& unit : entries_in(target).value_or(Paths())) {
            const Paths disks = entries_in(unit / "block").value_or(Paths());
            if (!disks.empty() && attribute_text(unit / "wwid") == "naa." + wwid.substr(1)) {
                return disks.front().filename();
            }
        }
    }
    return {};
}

Session read_session(const Host& host, const std::filesystem::path& directory,
                     const std::string& wwid) {
    const std::string id = directory.filename().string().substr(session_prefix.size());
    const auto connection =
        host.root / fmt::format("sys/class/iscsi_connection/connection{}:0", id);
    Session session{.id = id,
                    .wwid = wwid,
                    .address = canonical_address(attribute_text(connection / "persistent_address")),
                    .port = attribute_number(connection / "persistent_port"),
                    .up = attribute_text(directory / "state") == "LOGGED_IN",
                    .disk = disk_with_wwid(directory, wwid)};
    if (!session.disk.empty()) {
        const auto disk = host.root / "sys/block" / session.disk;
        session.sectors = attribute_number(disk / "size");
        session.drops_flushes = drops_flushes(disk);
        session.mapped = !entries_in(disk / "holders").value_or(Paths()).empty();
    }
    return session;
}

/// By their names in sysfs and in node records.
Result<std::map<std::string, std::string>> credentials_of(const Target& target) {
    std::map<std::string, std::string> values;
    for (const Chap* chap : {&target.incoming, &target.outgoing}) {
        const std::string suffix = chap == &target.outgoing ? "_in" : "";
        if (!chap->user.empty()) {
            values["username" + suffix] = chap->user;
            values["password" + suffix] = TRY(read_secret_file(chap->password_file));
        }
    }
    return values;
}

/// Creates the iface if necessary, which reveals the location that iscsiadm was built with.
Result<std::filesystem::path> database_with(const Host& host, const std::string& iface,
                                            const Deadline& deadline) {
    for (const bool create : {false, true}) {
        if (create) {
            TRY(iscsiadm(host, {"--mode=iface", "--interface=" + iface, "--op=new"}, 0, deadline));
        }
        for (const char* location : database_locations) {
            if (std::error_code error; exists(host.root / location / "ifaces" / iface, error)) {
                return host.root / location;
            }
        }
    }
    return fail(ErrorKind::not_installed,
                "open-iscsi's database is neither in /var/lib/iscsi nor in /etc/iscsi");
}

/// What the node records of all portals have in common.
Result<std::string> common_record(const Target& target, const Attachment& attachment) {
    std::string text = fmt::format("node.name = {}\n"
                                   "node.startup = manual\n"
                                   "iface.iscsi_ifacename = {}\n"
                                   "iface.transport_name = tcp\n"
                                   "node.session.scan = manual\n"
                                   "node.session.initial_login_retry_max = 0\n"
                                   "node.conn[0].timeo.logout_timeout = 3\n",
                                   target.iqn, iface_of(attachment.volume));
    if (!attachment.initiator.empty()) {
        text += fmt::format("iface.initiatorname = {}\n", attachment.initiator);
    }
    for (const Setting& setting : session_settings) {
        text += fmt::format("{} = {}\n", setting.name, setting.value);
    }
    const auto credentials = TRY(credentials_of(target));
    for (const auto& [name, value] : credentials) {
        text += fmt::format("node.session.auth.{} = {}\n", name, value);
    }
    return text + fmt::format("node.session.auth.authmethod = {}\n",
                              credentials.empty() ? "None" : "CHAP");
}

/// The portals' directories stay, because another volume may be about to use them.
void remove_records_except(const std::filesystem::path& database, const Volume& volume,
                           const Paths& kept) {
    for (const auto& portal : entries_in(database / "nodes" / volume.iqn).value_or(Paths())) {
        if (std::ranges::count(kept, portal) == 0) {
            remove_file(portal / iface_of(volume));
        }
    }
}

/// The kernel sends SCSI commands before the write returns.
Status write_scsi_attribute(const std::filesystem::path& file, const std::string& value) {
    return bounded_by_files<void>(file, [file, value] { return write_attribute(file, value); });
}

} // namespace

Result<std::vector<Session>> sessions_of(const Host& host, const std::string& wwid) {
    const Paths directories =
        TRY(entries_in(host.root / "sys/class/iscsi_session", session_prefix));
    const std::string wanted = std::string(iface_prefix).append(wwid.empty() ? wwid_prefix : wwid);
    std::vector<Session> found;
    for (const auto& directory : directories) {
        if (const std::string iface = attribute_text(directory / "ifacename");
            iface.starts_with(wanted)) {
            found.push_back(read_session(host, directory, iface.substr(iface_prefix.size())));
        }
    }
    return found;
}

// The records are written directly, because iscsiadm takes a password only as an argument.
Status request_logins(const Host& host, const Target& target, const Attachment& attachment,
                      const Deadline& deadline) {
    const std::string iface = iface_of(attachment.volume);
    const std::string common = TRY(common_record(target, attachment));
    const auto database = TRY(database_with(host, iface, deadline));
    Paths written;
    for (const Portal& portal : target.portals) {
        written.push_back(database / "nodes" / target.iqn /
                          fmt::format("{},{},{}", portal.address, portal.port, portal.group));
        TRY(write_if_changed(
            written.back() / iface,
            fmt::format("{}node.tpgt = {}\nnode.conn[0].address = {}\nnode.conn[0].port = {}\n",
                        common, portal.group, portal.address, portal.port)));
    }
    remove_records_except(database, attachment.volume, written);
    return iscsiadm(host,
                    {"--mode=node", "--targetname=" + target.iqn, "--interface=" + iface, "--login",
                     "--no_wait"},
                    session_exists, deadline);
}

bool is_outdated(const Host& host, const Target& target, const Attachment& attachment,
                 const Session& session) {
    const auto directory = session_directory(host, session);
    const std::string name = attribute_text(directory / "initiatorname");
    if (!name.empty() && !attachment.initiator.empty() && name != attachment.initiator) {
        return true;
    }
    if (session.up) {
        return false;
    }
    const auto credentials = credentials_of(target);
    const auto differs = [&](const auto& each) {
        return attribute_text(directory / each.first) != trim(each.second);
    };
    return (credentials && std::ranges::any_of(*credentials, differs)) ||
           std::ranges::none_of(target.portals,
                                [&](const Portal& each) { return session.leads_to(each); });
}

Status log_out(const Host& host, const Session& session, const Deadline& deadline) {
    // A logout would cut path_retry_delay short. After that delay, the state is FREE.
    if (session.mapped && attribute_text(session_directory(host, session) / "state") == "FAILED") {
        return fail(ErrorKind::conflict, "the session to " + session.address + " is in recovery");
    }
    return iscsiadm(host, {"--mode=session", "--sid=" + session.id, "--logout"}, nothing_found,
                    deadline);
}

Status log_out(const Host& host, const Volume& volume, const Deadline& deadline) {
    return iscsiadm(host,
                    {"--mode=node", "--targetname=" + volume.iqn, "--interface=" + iface_of(volume),
                     "--logout"},
                    nothing_found, deadline);
}

void remove_node_records(const Host& host, const Volume& volume) {
    for (const char* location : database_locations) {
        remove_records_except(host.root / location, volume, {});
        remove_file(host.root / location / "ifaces" / iface_of(volume));
    }
}

Status scan(const Host& host, const Session& session, std::uint64_t lun) {
    std::error_code error;
    const auto device =
        std::filesystem::canonical(session_directory(host, session) / "device", error);
    if (error) {
        return fail(error_from_errno(error.value(), "iSCSI session " + session.id));
    }
    return write_scsi_attribute(host.root / "sys/class/scsi_host" /
                                    device.parent_path().filename() / "scan",
                                fmt::format("- - {}", lun));
}

Status rescan(const Host& host, const Session& session) {
    return write_scsi_attribute(host.root / "sys/block" / session.disk / "device/rescan", "1");
}

} // namespace twinsite::multipath
