// A LUN that becomes larger while its VMs run: both disks, the mirror, then the guests.
#include "cli/commands.hpp"
#include "cli/disks/guests.hpp"
#include "cli/disks/mirror_growth.hpp"
#include "cli/edited_topology.hpp"
#include "cli/live.hpp"
#include "cli/machines.hpp"
#include "cli/names.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cli {

namespace {

using deploy::Step;

Result<std::string> with_size(const std::string& text, const NamedDisk& disk,
                              std::int64_t size_mib) {
    std::vector<std::string_view> path{"luns", disk.lun->name};
    if (!disk.volume->name.empty()) {
        path.insert(path.end(), {"volumes", disk.volume->name});
    }
    path.emplace_back("size_mib");
    return config::set_member(text, path, std::to_string(size_mib));
}

/// For the guests that run and have the whole disk.
std::vector<Step> tell_guests(const site::Topology& topology, const NamedDisk& disk,
                              const site::ClusterState& state, const std::string& bytes) {
    std::vector<Step> steps;
    for (const site::Vm& vm : topology.vms) {
        const auto text = read_file(vm.config);
        const auto domain = text ? cluster::parse_xml(*text) : fail(text.error());
        const site::ResourceState* resource = state.resource(site::vm_id(vm.name));
        if (!vm.uses(*disk.lun, *disk.volume) || !domain || resource == nullptr ||
            resource->running.empty() || domain->child("name") == nullptr) {
            continue;
        }
        for (const std::string& device : site::whole_disks_on(*disk.lun, *disk.volume, *domain)) {
            steps.push_back({.node = resource->running.front().node,
                             .what = fmt::format("tell {} that {} is larger", vm.name, device),
                             .program = {.argv = {"virsh", "blockresize",
                                                  domain->child("name")->text, device, bytes + "B"},
                                         .input = {}}});
        }
    }
    return steps;
}

Status grow(Machines& machines, const site::Topology& topology, const NamedDisk& disk) {
    machines.look(Machines::Scope::storage);
    if (!machines.silent().empty()) {
        return fail(ErrorKind::unreachable, fmt::format("{}: {}", machines.silent().begin()->first,
                                                        machines.silent().begin()->second));
    }
    const std::int64_t bytes = TRY(grow_mirror(machines, topology, disk));
    const auto live = TRY(look_at_cluster());
    return machines.take(tell_guests(topology, disk, live.state, std::to_string(bytes)));
}

} // namespace

Exit run_lun_grow(const Options& options, const GrowOptions& how) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const auto old = find_disk(*loaded.topology, how.name);
    if (!old) {
        return report(options, old.error(), Exit::usage);
    }
    if (how.size_mib < old->volume->size_mib) {
        return report(options,
                      {ErrorKind::conflict, fmt::format("{} has {} MiB, and cannot be shrunk",
                                                        how.name, old->volume->size_mib)},
                      Exit::findings);
    }
    const auto edited = edit_topology(options.topology, [&](const std::string& text) {
        return with_size(text, *old, how.size_mib);
    });
    if (!edited) {
        return report(options, edited.error(), Exit::findings);
    }
    if (!how.yes) {
        fmt::print("{} would grow from {} to {} MiB, while its VMs run. Add --yes to do it.\n",
                   how.name, old->volume->size_mib, how.size_mib);
        return Exit::fine;
    }
    const auto next = put_topology(options, edited->text, false);
    if (!next) {
        return report(options, next.error(), Exit::findings);
    }
    Machines machines(*next, edited->topology);
    const auto disk = find_disk(edited->topology, how.name);
    const auto done = machines.collect_files()
                          .and_then([&] { return grow(machines, edited->topology, *disk); })
                          .and_then([&] { return put_topology(options, edited->text, true); });
    return done ? run_sync(options, true) : report(options, done.error(), Exit::findings);
}

} // namespace twinsite::cli
