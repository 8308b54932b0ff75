// Brings a node that has missed changes up to date, and lifts its bans as far as that succeeds.
#include "lib/operations/core/records.hpp"
#include "lib/operations/disks/storage.hpp"
#include "lib/operations/networks/network_hosts.hpp"
#include "lib/operations/provision/stages.hpp"
#include "lib/operations/provision/vm_media.hpp"
#include "lib/operations/storage/host_setup.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/catch_up.hpp>
#include <twinsite/deploy/volumes.hpp>
#include <twinsite/operations/catch_up.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/disks/new_disks.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// Anybody who can change the CIB can add to a backlog.
bool is_deletable_file(const Environment& env, const std::filesystem::path& file) {
    const auto directories = {"/etc/drbd.d", "/etc/twinsite/vm", "/var/lib/libvirt/images",
                              operation_records_directory};
    return file == unfinished_topology_file ||
           std::ranges::any_of(directories, [&](const char* directory) {
               return file.parent_path() == directory || file.parent_path() == env.path(directory);
           });
}

class CatchUp {
public:
    CatchUp(Environment& env, const site::Topology& topology, std::string node,
            site::Backlog backlog)
        : env_(env)
        , topology_(topology)
        , node_(std::move(node))
        , backlog_(std::move(backlog)) {
        std::erase_if(alone_.nodes, [&](const site::Node& each) { return each.name != node_; });
        std::erase_if(backlog_.luns, [&](const auto& name) { return !topology.lun(name); });
        std::erase_if(backlog_.vms, [&](const auto& name) { return !find_vm(topology, name); });
    }

    Status run() {
        note_failure(update());
        if (failures_.empty()) {
            return store(std::nullopt);
        }
        backlog_.failure = join(failures_, "; ");
        TRY(store(backlog_));
        return fail(ErrorKind::conflict,
                    fmt::format("{} has not caught up: {}", node_, backlog_.failure));
    }

private:
    Status update() {
        TRY(delete_leftovers()); // first, because their names may have been reused
        TRY(copy_files());
        // The mirrors next: redundancy must not wait for an ISO image.
        const std::set<std::string> luns = backlog_.luns;
        for (const std::string& lun : luns) {
            if (note_failure(update_replica(*topology_.lun(lun)))) {
                backlog_.luns.erase(lun);
            }
        }
        TRY(luns == backlog_.luns ? Status() : store(backlog_));
        TRY(set_up_host());
        for (const std::string& vm : std::set(backlog_.vms)) {
            if (note_failure(update_vm(**find_vm(topology_, vm)))) {
                backlog_.vms.erase(vm);
            }
        }
        return {};
    }

    bool note_failure(const Status& done) {
        if (!done && std::ranges::count(failures_, done.error().message) == 0) {
            failures_.push_back(done.error().message);
        }
        return done.has_value();
    }

    Status store(const std::optional<site::Backlog>& backlog) {
        TRY(wait_for_migrations(env_).map([](const auto&) {})); // a lifted ban changes placements
        return edit_cib(env_, [&](site::Xml& cib) {
            site::set_backlog(cib, node_, backlog);
            return Status();
        });
    }

    Status delete_leftover(const std::string& item) {
        if (item.starts_with("vm:")) {
            Storage storage(env_, alone_);
            const Snapshots snapshots = TRY(storage.list(item));
            TRY(storage.remove(snapshots));
            return storage.all_answered();
        }
        if (is_deletable_file(env_, item)) {
            return machines_.take({{node_, "delete " + item, {{"rm", "-f", "--", item}, {}}}});
        }
        const site::Volume volume{.name = {}, .device = {}, .replicas = {{node_, item}}};
        const auto steps = deploy::deletion_steps(topology_, volume);
        TRY(steps.empty() ? Status() : prove_ours(env_, {{nullptr, &volume}}));
        return machines_.take(steps);
    }

    /// They are forgotten before anything is created, so that a retry spares their successors.
    Status delete_leftovers() {
        for (const std::string& item : backlog_.deleted) {
            TRY(delete_leftover(item));
        }
        return std::exchange(backlog_.deleted, {}).empty() ? Status() : store(backlog_);
    }

    Status copy_files() {
        machines_.limit_to({node_});
        TRY(machines_.collect_files());
        machines_.look(Machines::Scope::files);
        TRY(machines_.all_reachable());
        const auto conflicts = TRY(machines_.keep_conflicting_files());
        for (const auto& [place, sentence] : conflicts) {
            conflicts_[place.second] = fmt::format(
                "{}, and both versions are kept: merge them on {}, and run \"twinsite sync --force "
                "--yes\" there",
                sentence, env_.node);
            failures_.push_back(conflicts_[place.second]);
        }
        return machines_.write_files(node_ == env_.node);
    }

    Status update_volume(Machines& machines, const NamedDisk& disk, const deploy::Lvm& lvm) {
        const std::string saved = deploy::saved_metadata_file(*disk.volume);
        const bool has_saved = TRY(env_.remote.run(node_, {{"test", "-s", saved}, {}})).ok();
        auto work = TRY(deploy::plan_replica(topology_, *disk.lun, *disk.volume, node_,
                                             machines.reports(), lvm, has_saved));
        std::string metadata;
        for (const deploy::Step& step : work.save) {
            env_.reporter.activity(node_, step.what);
            metadata = TRY(env_.remote.run_ok(node_, step.program));
        }
        if (!work.save.empty()) {
            work.steps.front().files = {{saved, metadata, 0600}};
        }
        return machines.take(work.steps);
    }

    Status update_replica(const site::Lun& lun) {
        const Live live = TRY(read_cluster(env_));
        if (const site::ResourceState* mirror = live.state.resource(site::mirror_id(lun.name));
            mirror != nullptr &&
            std::ranges::count(mirror->running, node_, &site::Instance::node) > 0) {
            return fail(ErrorKind::conflict,
                        fmt::format("the mirror of {} has not stopped there yet", lun.name));
        }
        const auto members = lun.members();
        Machines machines(env_, topology_);
        machines.limit_to({members.begin(), members.end()});
        machines.look(Machines::Scope::storage);
        TRY(machines.all_reachable());
        if (!machines.reports().contains(node_)) {
            return {}; // it is no longer a member of that mirror
        }
        const auto hiding = TRY(steps_to_hide_disks(machines, node_));
        TRY(machines.take(hiding));
        Session session = TRY(env_.remote.open_session(node_));
        const deploy::Lvm lvm = TRY(lvm_on(session));
        for (const site::Volume& volume : lun.volumes) {
            TRY(update_volume(machines, {&lun, &volume}, lvm));
        }
        return {};
    }

    /// twinsited keeps VMs off a host that lacks a bridge.
    Status set_up_networks() {
        return topology_.networks.empty()
                   ? Status()
                   : machines_.take(TRY(plan_network_hosts(env_, topology_, {node_})).steps);
    }

    Status set_up_host() {
        const auto migration = TRY(plan_migration_setup(machines_, deploy::Renewal::when_due));
        TRY(machines_.take(migration));
        note_failure(plan_trust(env_, topology_).and_then([&](const Plan& trust) {
            return run_steps(env_, trust);
        }));
        if (!topology_.node(node_)->compute) {
            return {};
        }
        note_failure(set_up_networks());
        const HostSetup multipath = TRY(plan_multipath_hosts(machines_));
        TRY(machines_.take(multipath.steps));
        auto changed = read_vm_domains(topology_).readable;
        std::erase_if(changed,
                      [&](const auto& each) { return !backlog_.vms.contains(each.vm.name); });

        return run_steps(env_, plan_chap_secrets(env_, alone_, changed));
    }

    Status update_vm(const site::Vm& vm) {
        if (const auto conflict = conflicts_.find(vm.config); conflict != conflicts_.end()) {
            return fail(ErrorKind::conflict, conflict->second);
        }
        const site::Xml domain = TRY(read_domain(vm));
        const Plan copies = TRY(plan_missing_iso_copies(env_, alone_, domain));
        return run_steps(env_, copies);
    }

    Environment& env_;
    const site::Topology& topology_;
    std::string node_;
    site::Backlog backlog_;
    site::Topology alone_ = topology_; ///< without the other nodes
    Machines machines_{env_, topology_};
    std::map<std::string, std::string> conflicts_; ///< by path
    std::vector<std::string> failures_;
};

Status catch_up(Environment& env, const std::string& node) {
    const site::Topology topology = TRY(load_topology(env));
    const site::Backlogs backlogs = TRY(env.cluster.read().map(site::backlogs_in));
    if (!backlogs.contains(node)) {
        return {};
    }
    env.awaited.insert(node);
    TRY(CatchUp(env, topology, node, backlogs.at(node)).run());
    // It can now bring the others up to date as well.
    site::Backlogs others = read_backlogs(env);
    std::ranges::for_each(others, [](auto& each) { each.second = {}; });
    return record_backlogs(env, topology, others);
}

Step catch_up_step(Environment& env, const std::string& node) {
    return {.node = node,
            .name = "catch up with the changes that it has missed",
            .run = [&env, node] { return catch_up(env, node); }};
}

} // namespace

void await_reachable_nodes(Environment& env, const site::Topology& topology) {
    std::map<std::string, deploy::Errand> requests;
    for (const std::string& node : down_nodes(env)) {
        if (topology.node(node) != nullptr) {
            requests[node];
        }
    }
    for (const auto& [node, answer] : ask_each_briefly(env, requests, std::chrono::seconds(30))) {
        if (answer) {
            env.awaited.insert(node);
        }
    }
}

Plan plan_catch_up(Environment& env, const Machines& machines) {
    Plan result;
    for (const auto& backlog : read_backlogs(env)) {
        if (machines.reports().contains(backlog.first)) {
            // This node first: it cannot update the others while it counts as outdated.
            result.steps.insert(backlog.first == env.node ? result.steps.begin()
                                                          : result.steps.end(),
                                catch_up_step(env, backlog.first));
        }
    }
    return result;
}

std::vector<std::string> returned_nodes(Environment& env) {
    const auto cib = env.cluster.read();
    const site::Backlogs backlogs = cib ? site::backlogs_in(*cib) : site::Backlogs();
    std::vector<std::string> nodes;
    if (backlogs.empty() || backlogs.contains(env.node)) {
        return nodes;
    }
    const auto state = env.cluster.state_in(*cib);
    for (const auto& backlog : backlogs) {
        if (state && state->quorate && site::is_member(*state, backlog.first)) {
            nodes.push_back(backlog.first);
        }
    }
    return nodes;
}

Result<Plan> plan(Environment& env, const CatchUpRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    if (std::ranges::count(returned_nodes(env), request.node) == 0 ||
        topology.node(request.node) == nullptr) {
        return Plan();
    }
    TRY(check_not_partitioned(env));
    Machines machines(env, topology);
    machines.limit_to({});
    TRY(machines.collect_files());
    machines.look(Machines::Scope::files);
    if (const auto edited = TRY(machines.check_files()).edited; !edited.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} was edited on {}; run \"twinsite sync --yes\" there",
                                *edited.begin(), env.node));
    }
    if (const std::string command = TRY(unfinished_topology_command(env)); !command.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("\"twinsite {}\" is unfinished on {}", command, env.node));
    }
    return Plan{{catch_up_step(env, request.node)}};
}

} // namespace twinsite::operations
