#include "lib/operations/disks/host_aliases.hpp"
#include "lib/operations/guest/commands.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/backup/snapshot.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// Guests outlive libvirtd, and so do their status files.
Result<std::vector<std::string>> active_domain_names(Session& host, bool xen) {
    const auto names = host.run(DomainCommands::list());
    if (names) {
        return split(*names, "\n");
    }
    const auto files = host.ask({"list", xen ? "/run/libvirt/libxl" : "/run/libvirt/qemu"});
    const auto is_status = [](const std::string& file) {
        return file.ends_with(".xml") && !file.ends_with("Domain-0.xml");
    };
    if (files ? std::ranges::none_of(*files, is_status)
              : files.error().kind == ErrorKind::not_found) {
        return std::vector<std::string>();
    }
    return fail(names.error().in("cannot determine which guests are running"));
}

/// The name of the first of DISKS that is part of SUBJECT, or "".
std::string place_within(const Subject& subject, const std::vector<site::DomainDisk>& disks) {
    const auto found =
        std::ranges::find_first_of(disks, subject.disks, &site::DomainDisk::overlaps);
    return found == disks.end() ? "" : found->place;
}

Status check_no_domain_uses(Session& host, const site::Topology& topology, const Subject& subject,
                            bool users_may_run = false) {
    const auto names = TRY(active_domain_names(host, topology.xen()));
    const bool has_datastore = std::ranges::any_of(
        subject.disks, [](const auto& disk) { return holds_image_files(disk.lun); });
    for (const std::string& name : names) {
        const auto domain = host.run(DomainCommands(name).dump_xml()).and_then(cluster::parse_xml);
        if (!domain) {
            if (std::ranges::count(TRY(active_domain_names(host, topology.xen())), name) == 0) {
                continue;
            }
            return fail(domain.error());
        }
        // The cluster reports the subject's VMs as stopped; only a domain ID contradicts that.
        if ((users_may_run || !domain->has("id")) &&
            std::ranges::any_of(subject.users, [&](const auto& user) {
                return user.domain.child("name")->text == name;
            })) {
            continue;
        }
        for (const site::StorageReference& reference : site::storage_references(*domain)) {
            // An unrelated file may be on a mount that hangs.
            const auto disks = reference.is_in_file_system() && !has_datastore
                                   ? site::disks_named_by(topology, reference, host.name())
                                   : resolve_reference(host, topology, reference);
            if (!disks) {
                return fail(disks.error().in(
                    fmt::format("cannot determine whether {} of domain {} is the same storage",
                                printable(reference.name, 200), printable(name))));
            }
            if (const std::string place = place_within(subject, *disks); !place.empty()) {
                return fail(ErrorKind::conflict,
                            fmt::format("{} is in use by domain {}, which is running on {}", place,
                                        printable(name), host.name()));
            }
        }
    }
    return {};
}

/// The local topology may be the outdated one, and a stopped VM is invisible to libvirt.
Status check_unassigned_on(Session& node, const Subject& subject) {
    const auto text = node.ask({"get", deploy::topology_file});
    if (!text) {
        return text.error().kind == ErrorKind::not_found ? Status() : fail(text.error());
    }
    const auto loaded = config::parse_topology(join(*text, ""));
    if (!loaded || !loaded->topology) {
        return fail(
            ErrorKind::conflict,
            fmt::format("the topology on {} is invalid; run \"twinsite sync\" first", node.name()));
    }
    const site::Topology& theirs = *loaded->topology;
    for (const site::DomainDisk& disk : subject.disks) {
        const auto same = find_disk(theirs, disk.place);
        for (const site::Vm& vm : theirs.vms) {
            if (same && driver_of(same->lun).is_listed(*same) &&
                vm.uses(*same->lun, *same->volume)) {
                return fail(ErrorKind::conflict,
                            fmt::format("{} belongs to {} according to the topology on {}; run "
                                        "\"twinsite sync\" on the node with the current topology",
                                        disk.place, vm.name, node.name()));
            }
        }
    }
    return {};
}

/// From a compute host if this node has none. Empty if no host has one, so that it cannot start.
Result<site::Xml> stored_domain(NodeSessions& nodes, const site::Topology& topology,
                                const site::Vm& vm) {
    auto text = read_file(vm.config);
    const auto is_missing = [&] { return !text && text.error().kind == ErrorKind::not_found; };
    for (const site::Node& node : topology.nodes) {
        if (!is_missing() || !node.compute) {
            continue;
        }
        if (Session* host = TRY(nodes.unless_down(node.name))) {
            text = host->ask({"get", vm.config}).map([](const auto& all) { return join(all, ""); });
        }
    }
    return is_missing() ? site::Xml() : text.and_then(cluster::parse_xml);
}

/// A stopped VM is invisible to libvirt, and the topology need not list all that it refers to.
Status check_no_other_vm_refers(NodeSessions& nodes, const site::Topology& topology,
                                const Subject& subject) {
    for (const site::Vm& vm : topology.vms) {
        const auto is_listed = [&](const auto& disk) { return vm.uses(*disk.lun, *disk.volume); };
        if (std::ranges::count(subject.users, &vm, &Subject::User::vm) > 0 ||
            (subject.key.starts_with("lun:") && std::ranges::any_of(subject.disks, is_listed))) {
            continue;
        }
        const auto domain = stored_domain(nodes, topology, vm);
        if (!domain) {
            return fail(domain.error().in("cannot determine the disks in " + vm.config));
        }
        const std::string place = place_within(subject, site::referenced_disks(topology, *domain));
        if (!place.empty()) {
            return fail(ErrorKind::conflict, fmt::format("{} is a disk of {}", place, vm.name));
        }
    }
    return {};
}

Status check_idle_everywhere(NodeSessions& nodes, const site::Topology& topology,
                             const site::Xml& cib, const Subject& subject) {
    for (const site::Vm& vm : topology.vms) {
        const auto move = site::disk_move_in(vm.name, site::mark_of(cib, vm.name));
        if (move && std::ranges::count(subject.disks, move->to, &site::DomainDisk::place) > 0) {
            TRY(check_unmarked(cib, vm.name));
        }
    }
    for (const site::Node& node : topology.nodes) {
        Session* there = TRY(nodes.unless_down(node.name).map_error(
            [](const Error& error) { return error.in("cannot verify that the disk is unused"); }));
        if (there != nullptr && node.compute) {
            TRY(check_no_domain_uses(*there, topology, subject));
        }
        if (there != nullptr && subject.users.empty() && node.name != nodes.env().node) {
            TRY(check_unassigned_on(*there, subject));
        }
    }
    return check_no_other_vm_refers(nodes, topology, subject);
}

Status check_owned_on(Session& node, const std::string& disk) {
    const deploy::Lvm lvm = TRY(lvm_on(node));
    const deploy::LogicalVolume* volume = lvm.find(disk);
    if (volume == nullptr || volume->tags.contains(deploy::new_volume_tag)) {
        return {};
    }
    for (const deploy::LogicalVolume& snapshot : lvm.thick_snapshots_of(disk)) {
        if (!backup::is_own_snapshot(snapshot)) {
            return fail(ErrorKind::conflict,
                        fmt::format("deleting {} on {} would also delete snapshot {}, which "
                                    "belongs to another tool or a newer release; remove it first",
                                    disk, node.name(), snapshot.path));
        }
    }
    // DRBD bypasses its backing device's page cache, and moves its metadata when a volume grows.
    TRY(node.run({"blockdev", "--flushbufs", disk}));
    const std::string types = TRY(node.run({"wipefs", "--no-act", "--output", "TYPE", disk}));
    if (types.find("drbd") == std::string::npos) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} on {} has no DRBD metadata and may hold other data; omit "
                                "--delete-data and remove it manually",
                                disk, node.name()));
    }
    return {};
}

} // namespace

Status prove_unused(Environment& env, const site::Topology& topology,
                    const std::vector<NamedDisk>& disks) {
    Subject subject;
    for (const NamedDisk& disk : disks) {
        TRY(driver_of(disk.lun).check_unassigned(topology, disk));
        subject.disks.push_back({{}, name_of(disk), disk.lun, disk.volume, 0, 0, disk.file});
    }
    NodeSessions nodes(env);
    return prove_stopped(nodes, topology, subject);
}

Status prove_stopped(NodeSessions& nodes, const site::Topology& topology, const Subject& subject) {
    const auto live = TRY(read_cluster(nodes.env()));
    for (const Subject::User& user : subject.users) {
        const std::string& name = user.vm->name;
        if (subject.is_vm() && subject.key != "vm:" + name) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} uses the same disk and would also lose its data", name));
        }
        if (site::disk_move_in(name, site::mark_of(live.cib, name))) {
            return check_unmarked(live.cib, name);
        }
        if (const std::string host = TRY(host_of(live.state, name)); !host.empty()) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{0} runs on {1}: stop it first (\"twinsite vm stop {0} --yes\")", name,
                            host));
        }
    }
    return check_idle_everywhere(nodes, topology, live.cib, subject);
}

Status prove_only_user(Environment& env, const site::Topology& topology, const Subject& subject) {
    NodeSessions nodes(env);
    for (const site::Node& node : topology.nodes) {
        if (Session* host = TRY(node.compute ? nodes.unless_down(node.name) : nullptr)) {
            TRY(check_no_domain_uses(*host, topology, subject, true));
        }
    }
    return {};
}

Status prove_ours(Environment& env, const std::vector<NamedDisk>& disks) {
    NodeSessions nodes(env);
    const site::NodeNames absent = absent_nodes(env);
    for (const NamedDisk& disk : disks) {
        for (const site::Replica& replica : disk.volume->replicas) {
            if (!absent.contains(replica.node)) { // otherwise when it catches up
                Session* node = TRY(nodes.open(replica.node));
                TRY(check_owned_on(*node, replica.disk));
            }
        }
    }
    return {};
}

} // namespace twinsite::operations
