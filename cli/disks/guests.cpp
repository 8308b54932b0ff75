#include "cli/disks/guests.hpp"

#include "cli/command.hpp"
#include "cli/disks/commands.hpp"
#include "cli/disks/unused.hpp"

#include <twinsite/backup/blocks.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/marks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace twinsite::cli {

std::string own_program() {
    static const std::string path = std::filesystem::read_symlink("/proc/self/exe");
    return path;
}

Result<Session> session_with(const std::string& node) {
    return Session::open(node,
                         node == own_name() ? Session::Words{own_program(), "session"}
                                            : deploy::over_ssh(node, "session"),
                         TWINSITE_VERSION);
}

Exit run_session() {
    deploy::serve(TWINSITE_VERSION, backup::answer);
    return Exit::fine;
}

Result<const site::Vm*> find_vm(const site::Topology& topology, const std::string& name) {
    std::vector<std::string> known;
    for (const site::Vm& vm : topology.vms) {
        if (vm.name == name) {
            return &vm;
        }
        known.push_back(vm.name);
    }
    return fail(ErrorKind::invalid_config, no_such("VM", name, known));
}

Result<site::Xml> read_domain(const site::Vm& vm) {
    auto domain = read_file(vm.config).and_then(cluster::parse_xml);
    if (!domain) {
        return fail(domain.error().in("this node needs the domain XML of " + vm.name));
    }
    if (domain->name != "domain" || domain->child("name") == nullptr) {
        return fail(ErrorKind::invalid_config, vm.config + " is not a libvirt domain XML file");
    }
    return domain;
}

Session::Words virsh(const char* verb, const site::Xml& domain, Session::Words more) {
    more.insert(more.begin(), {"virsh", verb, "--domain", domain.child("name")->text});
    return more;
}

Result<site::Xml> live_domain(Session& host, const site::Xml& domain) {
    return host.run(virsh("dumpxml", domain)).and_then(cluster::parse_xml);
}

Result<bool> guest_is(Session& host, const site::Xml& domain, const std::string& state) {
    Session::Words argv{"virsh", "list", "--name"};
    if (!state.empty()) {
        argv.push_back("--state-" + state);
    }
    const std::string names = TRY(host.run(argv));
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
    const auto cibadmin = [&](const char* verb, const site::Xml& xml) {
        return through.execute({"cibadmin", verb, "--scope", "resources", "--xml-pipe"},
                               site::to_text(xml));
    };
    if (values.empty()) {
        return cibadmin("--delete", set);
    }
    if (const Status replaced = cibadmin("--replace", set); replaced) {
        return {};
    }
    // There is none yet. Should there be one after all, this only adds to it, and the second
    // replacement takes away what is too much.
    TRY(cibadmin("--modify", {"primitive", {{"id", site::vm_id(vm)}}, {set}}));
    return cibadmin("--replace", set);
}

Status check_unmarked(const site::Xml& cib, const std::string& vm) {
    auto mark = site::mark_of(cib, vm);
    if (mark.empty()) {
        return {};
    }
    return fail(ErrorKind::conflict, fmt::format("\"{}\" has not finished with the disks of {}",
                                                 printable(mark[site::finish_with], 400), vm));
}

Result<NamedDisk> find_unused(const site::Topology& topology, const std::string& name) {
    const NamedDisk disk = TRY(find_disk(topology, name));
    TRY(prove_unused(topology, {disk}));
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

std::string in_mib(std::int64_t bytes) {
    return fmt::format("{} MiB", (bytes + (1 << 20) - 1) >> 20);
}

} // namespace twinsite::cli
