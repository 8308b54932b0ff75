// What datastores need of the hosts, and the file system of a new one.
#include "lib/operations/storage/host_setup.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// The package of each file that NODE needs.
std::map<std::string, std::string> datastore_programs(const site::Topology& topology,
                                                      const site::Node& node) {
    std::map<std::string, std::string> programs;
    for (const site::Lun& lun : topology.luns) {
        if (lun.is_datastore()) { // Pacemaker probes every node
            programs["/usr/lib/ocf/resource.d/twinsite/nfs-mount"] = "resource-agents-twinsite";
        }
        if (lun.is_datastore() && node.compute) {
            programs["/sbin/mount.nfs4"] = "nfs-common";
        }
        if (lun.is_datastore() && lun.has_replica_on(node.name)) {
            programs.insert({{"/sbin/mkfs.ext4", "e2fsprogs"},
                             {"/usr/bin/sqlite3", "sqlite3"},
                             {"/usr/sbin/nfsdcld", "nfs-kernel-server"}});
        }
    }
    return programs;
}

Status check_datastore_packages(Machines& machines, const site::Node& node, HostSetup& setup) {
    const auto programs = datastore_programs(machines.topology(), node);
    std::vector<std::string> argv{"ls", "-d"};
    for (const auto& program : programs) {
        argv.push_back(program.first);
    }
    const auto present = split(TRY(machines.env().remote.run(node.name, {argv, {}})).out);
    std::vector<std::string> missing;
    for (const auto& [path, package] : programs) {
        if (std::ranges::count(present, path) == 0) {
            missing.push_back(package);
        }
    }
    if (!missing.empty()) {
        setup.checks.push_back({node.name, "datastores", deploy::Verdict::error,
                                "install or upgrade " + join(missing, ", ")});
    }
    return {};
}

enum class DatastoreContents { unused, file_system, other };

Result<DatastoreContents> examine_datastore(Machines& machines, const site::Lun& lun) {
    Environment& env = machines.env();
    DatastoreContents contents = DatastoreContents::unused;
    for (const site::Replica& replica : lun.replicas()) {
        const deploy::Copy copy = deploy::copy_on(machines.reports(), lun, replica.node);
        if (copy == deploy::Copy::none) {
            continue; // the deployment proves such a disk empty, or was told to erase it
        }
        const auto succeeds = [&](std::vector<std::string> argv) {
            argv.push_back(replica.disk);
            return env.remote.run(replica.node, {argv, {}}).map(&process::Output::ok);
        };
        if (TRY(succeeds({"blkid", "--probe", "--match-types", "ext4"}))) {
            return DatastoreContents::file_system;
        }
        // mkfs writes the superblock last.
        if (!(copy == deploy::Copy::fresh || env.checkpoint.resumed || topology_committed(env)) ||
            !TRY(succeeds({"cmp", "--quiet", "--bytes=2048", "/dev/zero"}))) {
            contents = DatastoreContents::other;
        }
    }
    return contents;
}

void plan_file_system(const site::Topology& topology, const site::Lun& lun, HostSetup& setup) {
    const auto at_home = std::ranges::find_if(lun.replicas(), [&](const site::Replica& replica) {
        return topology.node(replica.node)->site == lun.home;
    });
    const std::string& home =
        (at_home == lun.replicas().end() ? lun.replicas().front() : *at_home).node;
    const auto drbd = [&](const std::string& node, const char* what, const char* verb) {
        setup.steps.push_back({node,
                               fmt::format("{} the mirror of datastore {}", what, lun.name),
                               {drbdadm::command({verb, lun.name}), {}, std::chrono::minutes(1)}});
    };
    auto members = lun.members();
    std::ranges::stable_sort(members, {}, [&](const std::string& node) { return node == home; });
    for (const std::string& node : members) {
        drbd(node, "connect", "adjust");
    }
    drbd(home, "wait for", "wait-connect");
    drbd(home, "promote", "primary");
    setup.steps.push_back({home,
                           "create the file system of datastore " + lun.name,
                           {{"mkfs.ext4", "-q", "-b", "4096", "-T", "largefile", "-m", "1", "-e",
                             "remount-ro", "-E", "nodiscard", lun.volumes.front().device},
                            {},
                            std::chrono::minutes(30)}});
    drbd(home, "demote", "secondary");
    for (const std::string& node : members) {
        drbd(node, "stop", "down");
    }
}

} // namespace

Result<HostSetup> plan_datastore_hosts(Machines& machines) {
    const site::Topology& topology = machines.topology();
    HostSetup setup;
    if (std::ranges::none_of(topology.luns, &site::Lun::is_datastore)) {
        return setup;
    }
    for (const auto& report : machines.reports()) {
        TRY(check_datastore_packages(machines, *topology.node(report.first), setup));
    }
    site::ClusterState state;
    if (machines.cluster_runs()) {
        state = TRY(read_cluster(machines.env())).state;
    }
    for (const site::Lun& lun : topology.luns) {
        // "twinsite apply" can add the resources before the mirror exists.
        const bool has_mirror = std::ranges::any_of(lun.replicas(), [&](const auto& replica) {
            return deploy::copy_on(machines.reports(), lun, replica.node) != deploy::Copy::none;
        });
        if (!lun.is_datastore() || !machines.left_out(lun).empty() ||
            (has_mirror && state.resource(site::mount_id(lun.name)) != nullptr)) {
            continue;
        }
        const auto contents = has_mirror && state.resource(site::mirror_id(lun.name)) != nullptr
                                  ? DatastoreContents::other
                                  : TRY(examine_datastore(machines, lun));
        if (contents == DatastoreContents::unused) {
            plan_file_system(topology, lun, setup);
        } else if (contents == DatastoreContents::other) {
            setup.checks.push_back(
                {lun.replicas().front().node, "datastore " + lun.name, deploy::Verdict::error,
                 "its mirror has been used as another kind of LUN, or its file system is damaged; "
                 "twinsite formats only new mirrors"});
        }
    }
    return setup;
}

} // namespace twinsite::operations
