#include "lib/deploy/disks.hpp"
#include "lib/deploy/xen_host.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/deploy/preflight.hpp>
#include <twinsite/deploy/requirements.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace twinsite::deploy {

namespace {

using site::Lun;
using site::Node;
using site::Topology;
using site::Volume;

/// More than this, and logs of several nodes cannot be read side by side.
constexpr std::int64_t clock_tolerance_ms = 2000;
/// More than this between the nodes of a running cluster is a finding; their answers come at
/// slightly different times.
constexpr std::int64_t clock_difference_ms = 10'000;
/// The kernel keeps some for itself.
constexpr std::int64_t kernel_share = 16;

std::vector<std::string> programs_for(const Topology& topology, const Node& node) {
    std::vector<std::string> names{"Pacemaker", "Corosync"};
    if (node.remote) {
        names = {"Pacemaker Remote"};
    }
    if (needs_drbd(topology, node)) {
        names.emplace_back("DRBD");
    }
    if (node.compute) {
        names.insert(names.end(), {"libvirt", topology.xen() ? "Xen" : "QEMU"});
    }
    return names;
}

Check check_system(const Topology& topology, const Node& node, const NodeReport& report) {
    std::string text = report.system;
    std::vector<std::string> missing;
    for (const std::string& program : programs_for(topology, node)) {
        const auto version = report.versions.find(program);
        if (version == report.versions.end()) {
            missing.push_back(program);
        } else {
            text += fmt::format(", {} {}", program, version->second);
        }
    }
    if (!missing.empty()) {
        return {node.name, "system", Verdict::error,
                fmt::format("{}; install {}", text, join(missing, ", "))};
    }
    return {node.name, "system", Verdict::fine, text};
}

Check check_name(const Node& node, const NodeReport& report) {
    if (report.name == node.name) {
        return {node.name, "name", Verdict::fine, report.name};
    }
    return {node.name, "name", Verdict::error,
            fmt::format("its host name is \"{}\": run \"hostnamectl hostname {}\" there, or "
                        "correct the topology",
                        printable(report.name), node.name)};
}

Check check_clock(const Node& node, const NodeReport& report, std::int64_t now_ms) {
    const std::int64_t ahead = report.time_ms - now_ms;
    if (std::abs(ahead) <= clock_tolerance_ms) {
        return {node.name, "clock", Verdict::fine, "synchronized, " + report.zone};
    }
    return {node.name, "clock", Verdict::warning,
            fmt::format("{} s {} this host, {}: enable chrony or systemd-timesyncd",
                        std::abs(ahead) / 1000, ahead > 0 ? "ahead of" : "behind", report.zone)};
}

Check check_memory(const Node& node, const NodeReport& report) {
    const bool enough = report.memory_mib + report.memory_mib / kernel_share >= node.memory_mib;
    return {node.name, "memory", enough ? Verdict::fine : Verdict::error,
            enough ? fmt::format("{} MiB", report.memory_mib)
                   : fmt::format("{} MiB, but the topology says {}", report.memory_mib,
                                 node.memory_mib)};
}

void check_cluster(const Topology& topology, const Node& node, const NodeReport& report,
                   std::vector<Check>& checks) {
    if (report.sample_cluster) {
        checks.push_back(
            {node.name, "cluster", Verdict::fine, "Debian's sample, unused: it will be replaced"});
    } else if (const auto ours = check_membership(topology, report); !ours) {
        checks.push_back({node.name, "cluster", Verdict::error, ours.error().message});
    }
    if (node.remote ? report.cluster_runs : report.connected) {
        checks.push_back({node.name, "cluster", Verdict::error,
                          fmt::format("it is currently a {1}: restore that in the topology, run "
                                      "\"twinsite node remove {0}\", and add it again",
                                      node.name, node.remote ? "member" : "remote node")});
    }
    if (!topology.witness.empty() && !node.remote && !report.cluster_runs &&
        !report.qdevice_certificates) {
        checks.push_back(
            {node.name, "witness", Verdict::error,
             fmt::format(
                 "corosync-qdevice has no certificate: copy {} from a node that has it, or create "
                 "certificates with \"corosync-qdevice-net-certutil -Q -n {} {} NODE...\"",
                 qdevice_folder, topology.cluster, topology.witness)});
    }
}

void check_disk(const std::string& subject, const Node& node, const Volume& volume,
                const DiskReport& disk, bool named, bool can_be_made, std::vector<Check>& checks) {
    const auto say = [&](Verdict verdict, std::string text) {
        checks.push_back({node.name, subject, verdict, std::move(text)});
    };
    if (disk.missing && can_be_made) {
        say(volume.size_mib > 0 ? Verdict::fine : Verdict::error,
            volume.size_mib > 0
                ? fmt::format("{}, {} MiB, will be created in {}", disk.device, volume.size_mib,
                              node.pool)
                : disk.device + " does not exist and cannot be created without \"size_mib\"");
        return;
    }
    if (!disk.error.empty()) {
        say(Verdict::error, disk.error);
        return;
    }
    const std::string what = fmt::format("{}, {} MiB", disk.device, disk.size_mib);
    std::vector<std::string> others = disk.holds;
    std::erase(others, "drbd");
    if (disk.size_mib < volume.size_mib) {
        say(Verdict::error, fmt::format("{}, but the topology says {}", what, volume.size_mib));
    } else if (others.size() < disk.holds.size()) {
        say(Verdict::fine, what + ", already belongs to a mirror");
    } else if (!others.empty() && !named) {
        say(Verdict::error,
            fmt::format("{}, contains data ({}): to overwrite it, add --use-disk {}:{}", what,
                        join(others, ", "), node.name, disk.device));
    } else if (!disk.blank) {
        say(Verdict::fine, what + ", was used before");
    } else {
        say(Verdict::fine, what + ", no signatures found");
    }
}

void check_disks(const Topology& topology, const Node& node, const NodeReport& report,
                 const std::set<std::string>& named, std::vector<Check>& checks) {
    for (const Lun& lun : topology.luns) {
        const auto devices = disks_on(lun, node.name);
        for (std::size_t i = 0; i < devices.size(); ++i) {
            const auto disk =
                std::find_if(report.disks.begin(), report.disks.end(),
                             [&](const DiskReport& each) { return each.device == devices[i]; });
            if (disk == report.disks.end()) {
                continue;
            }
            const Volume& volume = lun.volumes[i];
            const std::string subject = volume.name.empty()
                                            ? "disk " + lun.name
                                            : fmt::format("disk {}/{}", lun.name, volume.name);
            DiskReport found = *disk;
            // After lvextend, libblkid no longer finds the metadata of a running mirror.
            if (std::ranges::any_of(report.mirrors, [&](const MirrorReport& mirror) {
                    return mirror.name == lun.name && mirror.copy == Copy::data;
                })) {
                found.holds.emplace_back("drbd");
            }
            check_disk(subject, node, volume, found,
                       named.contains(name_of_disk(node.name, devices[i])),
                       !volume_in_pool(topology, node.name, devices[i]).empty(), checks);
        }
    }
}

/// One line, unless something is wrong.
void check_network(const Node& node, const NodeReport& report, std::vector<Check>& checks) {
    std::size_t reached = 0;
    for (const ReachReport& each : report.reach) {
        if (each.error.empty()) {
            ++reached;
        } else {
            checks.push_back({node.name, "network", Verdict::error,
                              fmt::format("{}: {}", each.address, each.error)});
        }
    }
    if (reached == report.reach.size()) {
        checks.push_back({node.name, "network", Verdict::fine,
                          fmt::format("{} addresses of other nodes are reachable", reached)});
    }
    if (!report.migration_error.empty()) {
        checks.push_back(migration_warning(node.name, report.migration_error));
    }
}

} // namespace

Check migration_warning(const std::string& node, const std::string& error) {
    return {node, "migration", Verdict::warning,
            fmt::format("its VMs would be restarted instead of migrated (\"Live migration\" in "
                        "deployment.md): {}",
                        error)};
}

Status check_membership(const Topology& topology, const NodeReport& report) {
    if (!report.cluster_error.empty()) {
        return fail(ErrorKind::unreachable,
                    fmt::format("its cluster membership is unknown ({}): fix that, or stop "
                                "Corosync there and remove its configuration",
                                report.cluster_error));
    }
    if (!report.cluster.empty() && report.cluster != topology.cluster) {
        return fail(
            ErrorKind::conflict,
            fmt::format("it belongs to the cluster \"{}\", not to \"{}\": correct the topology, or "
                        "remove it from that cluster (run \"pcs cluster destroy\" there)",
                        report.cluster, topology.cluster));
    }
    const auto has_secret = [](const Lun& lun) { return !lun.mirror.secret_file.empty(); };
    if (report.protocol == 1 &&
        (topology.migration.encrypt || std::ranges::any_of(topology.luns, has_secret))) {
        return fail(ErrorKind::conflict,
                    "twinsite 0.1.0 cannot read a topology with mirror.secret_file or "
                    "migration.encrypt: upgrade the node first");
    }
    return {};
}

Questions questions_for(const Topology& topology, const Node& node) {
    Questions questions{
        .disks = {}, .mirrors = {}, .addresses = {}, .files = {}, .watchdog = node.watchdog};
    for (const Lun& lun : topology.luns) {
        if (lun.has_member(node.name)) {
            questions.mirrors.push_back(lun.name);
        }
        const auto devices = disks_on(lun, node.name);
        questions.disks.insert(questions.disks.end(), devices.begin(), devices.end());
    }
    const site::Migration& migration = topology.migration;
    const MigrationRoute route{migration.transport, migration.user, migration.network_suffix};
    for (const Node& other : topology.nodes) {
        if (other.name != node.name && node.compute && other.compute) {
            questions.hypervisors.push_back(
                route.uri(topology.xen() ? "xen" : "qemu", other.name, "/system"));
        }
    }
    questions.addresses = required_addresses(topology, node);
    return questions;
}

std::vector<Check> preflight(const Topology& topology, const Reports& reports, std::int64_t now_ms,
                             const std::set<std::string>& named) {
    std::vector<Check> checks;
    for (const Node& node : topology.nodes) {
        const auto found = reports.find(node.name);
        if (found == reports.end()) {
            continue; // the caller has said why
        }
        const NodeReport& report = found->second;
        checks.push_back(check_system(topology, node, report));
        checks.push_back(check_name(node, report));
        checks.push_back(check_clock(node, report, now_ms));
        if (node.memory_mib > 0) {
            checks.push_back(check_memory(node, report));
        }
        if (!node.watchdog.empty()) {
            checks.push_back(
                {node.name, "watchdog", report.watchdog ? Verdict::fine : Verdict::error,
                 report.watchdog
                     ? node.watchdog
                     : node.watchdog +
                           " does not exist: load its module and add it to /etc/modules; use "
                           "softdog if there is no hardware watchdog"});
        }
        std::ranges::move(check_xen_host(topology, node, report), std::back_inserter(checks));
        check_cluster(topology, node, report, checks);
        check_disks(topology, node, report, named, checks);
        check_network(node, report, checks);
    }
    return checks;
}

std::vector<site::Finding> check_files(const Reports& reports) {
    std::vector<site::Finding> findings;
    for (const auto& [node, report] : reports) {
        if (!report.differing.empty()) {
            findings.push_back({"configuration-differs", site::Severity::warning, node,
                                fmt::format("files on {} differ from those on this host: {}", node,
                                            join(report.differing, ", ")),
                                "Run \"twinsite sync\" to preview the changes."});
        }
    }
    return findings;
}

std::vector<site::Finding> check_clocks(const Reports& reports) {
    std::vector<std::int64_t> times;
    for (const auto& [node, report] : reports) {
        times.push_back(report.time_ms);
    }
    std::ranges::sort(times);
    std::vector<site::Finding> findings;
    for (const auto& [node, report] : reports) {
        // The time that most nodes agree on: this host's own may be the wrong one.
        const std::int64_t ahead = report.time_ms - times[times.size() / 2];
        if (std::abs(ahead) > clock_difference_ms) {
            findings.push_back(
                {"clock-differs", site::Severity::warning, node,
                 fmt::format("the clock of {} is {} s {} the other nodes'", node,
                             std::abs(ahead) / 1000, ahead > 0 ? "ahead of" : "behind"),
                 "Start chrony or systemd-timesyncd there, and check its time servers."});
        }
    }
    return findings;
}

} // namespace twinsite::deploy
