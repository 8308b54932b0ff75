#include "lib/operations/guest/commands.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/disks/unused.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace twinsite::operations {

std::string own_program() {
    static const std::string path = std::filesystem::read_symlink("/proc/self/exe");
    return path;
}

Result<const site::Vm*> find_vm(const site::Topology& topology, const std::string& name) {
    std::vector<std::string> known;
    for (const site::Vm& vm : topology.vms) {
        if (vm.name == name) {
            return &vm;
        }
        known.push_back(vm.name);
    }
    return bad_request(unknown_object("VM", name, known));
}

Result<site::Xml> read_domain(const site::Vm& vm) {
    auto domain = read_file(vm.config).and_then(cluster::parse_xml);
    if (!domain) {
        return fail(domain.error().in("this node needs the domain XML of " + vm.name));
    }
    if (domain->name != "domain" || domain->child("name") == nullptr) {
        return bad_request(vm.config + " is not a libvirt domain XML file");
    }
    return domain;
}

Result<site::Xml> live_domain(Session& host, const site::Xml& domain) {
    return host.run(DomainCommands(domain).dump_xml()).and_then(cluster::parse_xml);
}

Result<bool> guest_is(Session& host, const site::Xml& domain, const std::string& state) {
    const std::string names = TRY(host.run(DomainCommands::list(state)));
    return std::ranges::count(lines(names), domain.child("name")->text, trim) > 0;
}

Status check_runs_as_configured(Session& host, const site::Topology& topology,
                                const site::Xml& domain) {
    const site::Xml live = TRY(live_domain(host, domain));
    if (std::ranges::is_permutation(site::domain_disks(topology, live),
                                    site::domain_disks(topology, domain))) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("{0} is running with disks that differ from its domain XML: compare it "
                            "with \"virsh domblklist {0}\" on {1}",
                            domain.child("name")->text, host.name()));
}

Result<std::string> host_of(const site::ClusterState& state, const std::string& vm) {
    const site::ResourceState* resource = state.resource(site::vm_id(vm));
    if (resource == nullptr || !resource->managed) {
        return fail(
            ErrorKind::conflict,
            fmt::format("the cluster does not manage {}, so it is unknown where it runs", vm));
    }
    const bool lost = !state.quorate || std::ranges::any_of(state.nodes, &site::NodeState::unclean);
    if (resource->running.size() > 1 || (resource->running.empty() ? lost : resource->failed) ||
        (!resource->pending.empty() && resource->pending != "Monitoring")) {
        return fail(ErrorKind::conflict, fmt::format("{} is in transition or in an unknown state: "
                                                     "try again when the cluster has settled",
                                                     vm));
    }
    return resource->running.empty() ? "" : resource->running.front().node;
}

Status set_mark(Session& through, const std::string& vm, const site::Values& values) {
    const site::Xml set = site::mark_xml(vm, values);
    const auto edit = [&](const char* verb, const site::Xml& xml) {
        return through.execute(cibadmin::edit(verb, "resources"), site::to_text(xml));
    };
    if (values.empty()) {
        return edit("--delete", set);
    }
    if (const Status replaced = edit("--replace", set); replaced) {
        return {};
    }
    // There is none yet. Should there be one after all, this only adds to it, and the second
    // replacement takes away what is too much.
    TRY(edit("--modify", {"primitive", {{"id", site::vm_id(vm)}}, {set}}));
    return edit("--replace", set);
}

Status check_unmarked(const site::Xml& cib, const std::string& vm) {
    auto mark = site::mark_of(cib, vm);
    if (mark.empty()) {
        return {};
    }
    return fail(ErrorKind::conflict, fmt::format("\"{}\" has not finished with the disks of {}",
                                                 printable(mark[site::finish_with], 400), vm));
}

Result<NamedDisk> find_unused(Environment& env, const site::Topology& topology,
                              const std::string& name) {
    NamedDisk disk = TRY(find_disk(topology, name));
    TRY(prove_unused(env, topology, {disk}));
    return disk;
}

Result<std::string> promoted_on(const site::ClusterState& state, const site::Lun& lun) {
    const site::ResourceState* mirror = state.resource(site::mirror_id(lun.name));
    if (mirror == nullptr || mirror->promoted_on().empty()) {
        return fail(ErrorKind::conflict, lun.name + " is not promoted on any node");
    }
    return std::string(mirror->promoted_on());
}

Result<std::int64_t> size_of(Session& node, const site::Volume& volume) {
    const std::string sectors =
        TRY(node.run({"cat", fmt::format("/sys/block/drbd{}/size", volume.drbd_minor())}));
    return parse_integer(trim(sectors), 1, std::int64_t{1} << 50).map([](auto count) {
        return count * 512;
    });
}

Status check_fits(const NamedDisk& disk, std::int64_t room, std::int64_t needed) {
    if (needed <= room) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("{} is too small: it has room for {} MiB, and {} are needed",
                            site::volume_name(*disk.lun, *disk.volume), room >> 20,
                            in_mib(needed)));
}

void report_bytes(Environment& env, const std::string& node, const std::string& what,
                  std::int64_t done, std::int64_t total) {
    env.reporter.progress(
        {node, what, static_cast<std::uint64_t>(done), static_cast<std::uint64_t>(total)});
}

void limit_rate(Clock& clock, TimePoint began, std::int64_t bytes, std::int64_t mib) {
    if (mib > 0) {
        clock.pause(Deadline(began + Milliseconds((bytes >> 20) * 1000 / mib)).left(clock));
    }
}

std::string in_mib(std::int64_t bytes) {
    return fmt::format("{} MiB", (bytes + (1 << 20) - 1) >> 20);
}

} // namespace twinsite::operations
