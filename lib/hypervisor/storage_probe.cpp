#include "lib/hypervisor/outgoing_connections.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/firmware_state.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/hypervisor/storage_probe.hpp>
#include <twinsite/initiator/connection.hpp>
#include <twinsite/initiator/session.hpp>
#include <twinsite/probe/path.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

namespace twinsite::hypervisor {

namespace {

constexpr std::uint16_t iscsi_port = 3260;
/// A wrong CHAP password is refused in the third response.
constexpr unsigned longest_refused_login = 3;

using Ports = std::vector<std::uint16_t>;

/// One of them is enough: Ceph's monitors may speak the newer protocol alone.
Ports usual_ports(const std::string& protocol) {
    static const std::map<std::string, Ports, std::less<>> ports{
        {"iscsi", {iscsi_port}}, {"nbd", {10809}}, {"rbd", {3300, 6789}}, {"gluster", {24007}},
        {"sheepdog", {7000}},    {"http", {80}},   {"https", {443}},      {"ssh", {22}}};
    const auto found = ports.find(protocol);
    return found == ports.end() ? Ports{} : found->second;
}

/// On HOST's own port, or one of PORTS; which it was is noted there.
Status connect_to_any(Host& host, const Ports& ports, Clock& clock, const Deadline& deadline) {
    Status last;
    auto left = static_cast<int>(ports.size());
    for (const std::uint16_t port : ports) {
        host.port = port;
        last = initiator::connect_to(host.name, host.port, clock,
                                     deadline.within(clock, deadline.left(clock) / left--))
                   .map([](const FileDescriptor&) {});
        if (last) {
            break;
        }
    }
    return last;
}

/// As the guest will. Success without looking when libiscsi is not installed.
Status log_in(const Definition& definition, const Disk& disk, const Host& host, Clock& clock,
              const Deadline& deadline) {
    const auto slash = disk.source.rfind('/');
    const std::string number = slash == std::string::npos ? "0" : disk.source.substr(slash + 1);
    const auto lun = parse_integer(number, 0, UINT16_MAX);
    if (!lun) {
        return fail(lun.error().in("LUN of " + disk.target));
    }
    const bool v6 = host.name.find(':') != std::string::npos;
    const initiator::Login login{
        .portal = fmt::format("{}{}{}:{}", v6 ? "[" : "", host.name, v6 ? "]" : "", host.port),
        .target = disk.source.substr(0, slash),
        .lun = static_cast<int>(*lun),
        .initiator =
            disk.initiator.empty() ? usual_initiator(definition.identity) : disk.initiator};
    const auto session = initiator::Session::open(login, clock, deadline);
    if (session || session.error().kind == ErrorKind::not_installed) {
        return {};
    }
    return fail(session.error().in(fmt::format("{}/{}", login.target, login.lun)));
}

} // namespace

Status SystemStorageProbe::probe(const Definition& definition, const Disk& disk,
                                 const Deadline& deadline) {
    if (disk.kind == DiskKind::file || disk.kind == DiskKind::block) {
        return probe::check_usable(disk.source, !disk.read_only, deadline.left(clock_));
    }
    Status last;
    auto hosts_left = static_cast<int>(disk.hosts.size());
    for (Host host : disk.hosts) {
        // One that is dead does not use up the time of the others.
        const Deadline share = deadline.within(clock_, deadline.left(clock_) / hosts_left--);
        const Ports ports = host.port == 0 ? usual_ports(disk.protocol) : Ports{host.port};
        if (ports.empty()) {
            return {};
        }
        last = connect_to_any(host, ports, clock_, share);
        if (last && disk.kind == DiskKind::iscsi && !disk.authenticated) {
            last = log_in(definition, disk, host, clock_, share);
        }
        if (last) {
            return {};
        }
    }
    return last ? last : Status(fail(last.error().in(fmt::format("disk {}", disk.target))));
}

Result<std::optional<Milliseconds>> SystemStorageProbe::silence(const Definition& definition,
                                                                pid_t guest) {
    return iscsi_silence(iscsi_ports(definition), guest);
}

Status SystemStorageProbe::read_path(const std::string& path, const Deadline& deadline) {
    return probe::check_responsive(path, deadline.left(clock_));
}

std::vector<std::uint16_t> iscsi_ports(const Definition& definition) {
    std::vector<std::uint16_t> ports;
    for (const Disk& disk : definition.disks) {
        if (disk.kind == DiskKind::iscsi && !disk.optional && !disk.hosts.empty() &&
            disk.target != firmware_state::device) {
            ports.push_back(disk.hosts.front().port == 0 ? iscsi_port : disk.hosts.front().port);
        }
    }
    return ports;
}

Result<std::optional<Milliseconds>> iscsi_silence(const std::vector<std::uint16_t>& ports,
                                                  pid_t guest) {
    if (ports.empty()) {
        return Milliseconds(0);
    }
    return OutgoingConnections::watch_servers(guest, {ports.begin(), ports.end()})
        .map([disks = ports.size()](const ServerSilence& heard) {
            const Milliseconds silence = heard.fewest_segments > longest_refused_login
                                             ? heard.longest
                                             : std::max(heard.longest, suspicious_silence);
            return heard.connections < disks ? std::nullopt : std::optional(silence);
        });
}

} // namespace twinsite::hypervisor
