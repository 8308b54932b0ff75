// Checks the nodes for multipath LUNs, and sets up open-iscsi and multipathd on the VM hosts.
#include "lib/operations/storage/host_setup.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/multipath_files.hpp>
#include <twinsite/multipath/configuration.hpp>
#include <twinsite/operations/names.hpp>
#include <twinsite/site/domain.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <future>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes initiator_service_timeout{2};

Result<std::map<std::string, std::string>> read_multipath_files(Environment& env,
                                                                const std::string& node) {
    const auto output =
        TRY(env.remote.run(node, {{"env", "LC_ALL=C", "grep", "--dereference-recursive", "--text",
                                   "--with-filename", "--null", "^", deploy::multipath_main_file,
                                   deploy::multipath_directory, multipath::udev_file},
                                  {}}));
    for (const std::string_view line : lines(output.err)) {
        if (!line.ends_with("No such file or directory")) {
            return fail(ErrorKind::internal, fmt::format("{}: {}", node, one_line(line)));
        }
    }
    std::map<std::string, std::string> files;
    for (const std::string_view line : lines(output.out)) {
        const std::size_t end = line.find('\0');
        files[std::string(line.substr(0, end))].append(line.substr(end + 1)).push_back('\n');
    }
    return files;
}

/// Returns whether it is running.
Result<bool> plan_initiator_service(HostSetup& setup, Environment& env, const std::string& node,
                                    const std::string& daemon, const char* package) {
    const std::string unit = daemon + ".service";
    const auto state = split(TRY(env.remote.run_ok(
        node,
        {{"systemctl", "show", "--property=LoadState,ActiveState,UnitFileState", unit}, {}})));
    const auto is = [&](const char* property) { return std::ranges::count(state, property) > 0; };
    const bool exists = TRY(env.remote.run(node, {{"test", "-x", "/sbin/" + daemon}, {}})).ok();
    if (!exists || !is("LoadState=loaded")) {
        setup.checks.push_back(
            {node, "multipath", deploy::Verdict::error,
             exists && is("LoadState=masked")
                 ? fmt::format("{0} is masked: run \"systemctl unmask {0}\"", unit)
                 : fmt::format("{} is not installed: install the package {}", daemon, package)});
        return false;
    }
    if (!is("ActiveState=active") || !is("UnitFileState=enabled")) {
        setup.steps.push_back(
            {node,
             "enable " + daemon,
             {{"systemctl", "enable", "--now", unit}, {}, initiator_service_timeout}});
    }
    return is("ActiveState=active");
}

/// An interrupted run may have written the file without reloading it.
Result<bool> multipathd_is_configured(Environment& env, const deploy::MultipathHost& host) {
    if (!host.daemon_runs || !host.has(deploy::multipath_daemon_file())) {
        return false;
    }
    const auto loaded = TRY(env.remote.run(host.node, {{"multipathd", "show", "config"}, {}}));
    return loaded.out.find(multipath::vm_host_settings.back().value) != std::string::npos;
}

Result<HostSetup> plan_multipath_host(Environment& env, const std::string& node,
                                      const std::set<std::string>& wwids) {
    HostSetup setup;
    deploy::MultipathHost host{node};
    host.files = TRY(read_multipath_files(env, node));
    if (const deploy::NodeFile rules = deploy::multipath_udev_file(); !host.has(rules)) {
        setup.steps.push_back({node,
                               "hide the guests' volumes from udev",
                               {{"udevadm", "control", "--reload"}, {}},
                               {rules}});
    }
    TRY(plan_initiator_service(setup, env, node, "iscsid", "open-iscsi").map([](bool) {}));
    host.daemon_runs =
        TRY(plan_initiator_service(setup, env, node, "multipathd", "multipath-tools"));
    if (!TRY(multipathd_is_configured(env, host))) {
        setup.steps.push_back({node,
                               "configure multipathd",
                               {{"multipathd", "reconfigure"}, {}},
                               {deploy::multipath_daemon_file()}});
    }
    std::ranges::move(deploy::check_multipath_files(host, wwids), std::back_inserter(setup.checks));
    return setup;
}

/// The logical sector sizes that disks have, or may get in their node's pool.
class SectorSizes {
public:
    explicit SectorSizes(const Machines& machines)
        : machines_(machines) {}

    /// None if the preflight rejects the disk anyway.
    Result<std::set<std::string>> of(const site::Replica& at) {
        if (!machines_.reports().contains(at.node)) {
            return std::set<std::string>();
        }
        if (!known_.contains(at.node)) {
            TRY(read_existing(at.node));
        }
        if (known_[at.node].contains(at.disk)) {
            return std::set{known_[at.node][at.disk]};
        }
        const std::string& pool = machines_.topology().node(at.node)->pool;
        const std::string group = pool.substr(0, pool.find('/'));
        if (!at.disk.starts_with("/dev/" + group + "/")) {
            return std::set<std::string>();
        }
        const std::string members = TRY(machines_.env().remote.run_ok(
            at.node, {{"vgs", "--noheadings", "--options", "pv_name", group}, {}}));
        const auto sizes = TRY(read(at.node, split(members)));
        return std::set(sizes.begin(), sizes.end());
    }

private:
    Result<std::vector<std::string>> read(const std::string& node,
                                          std::vector<std::string> devices) {
        const std::size_t count = devices.size();
        if (count == 0) {
            return devices;
        }
        devices.insert(devices.begin(), {"blockdev", "--getss"});
        auto sizes = split(TRY(machines_.env().remote.run_ok(node, {devices, {}})));
        if (sizes.size() != count) {
            return fail(ErrorKind::protocol, node + ": blockdev did not report the sector sizes");
        }
        return sizes;
    }

    Status read_existing(const std::string& node) {
        std::vector<std::string> devices;
        for (const deploy::DiskReport& disk : machines_.reports().at(node).disks) {
            if (!disk.missing && disk.error.empty()) {
                devices.push_back(disk.device);
            }
        }
        const auto sizes = TRY(read(node, devices));
        for (std::size_t i = 0; i < sizes.size(); ++i) {
            known_[node][devices[i]] = sizes[i];
        }
        return {};
    }

    const Machines& machines_;
    std::map<std::string, std::map<std::string, std::string>> known_; ///< by node and device
};

/// A host would address the two replicas in different units.
Status check_sector_sizes(HostSetup& setup, SectorSizes& sizes, const NamedDisk& disk) {
    std::set<std::string> distinct;
    std::vector<std::string> found;
    for (const site::Replica& at : disk.volume->replicas) {
        const auto possible = TRY(sizes.of(at));
        for (const std::string& size : possible) {
            distinct.insert(size);
            found.push_back(fmt::format("{} bytes for {} on {}", size, at.disk, at.node));
        }
    }
    if (distinct.size() > 1) {
        setup.checks.push_back(
            {disk.volume->replicas.back().node,
             "disk " + site::volume_name(*disk.lun, *disk.volume), deploy::Verdict::error,
             fmt::format("the replicas have different sector sizes ({}): use disks with the same "
                         "logical sector size",
                         join(found, ", "))});
    }
    return {};
}

} // namespace

Result<HostSetup> plan_multipath_hosts(Machines& machines) {
    HostSetup all;
    SectorSizes sizes(machines);
    std::set<std::string> wwids;
    for (const site::Lun& lun : machines.topology().luns) {
        for (const site::Volume& volume : lun.volumes) {
            if (lun.multipath()) {
                wwids.insert(site::wwid_of(lun, volume));
                TRY(check_sector_sizes(all, sizes, {&lun, &volume}));
            }
        }
    }
    std::vector<std::future<Result<HostSetup>>> hosts;
    for (const site::Node& node : machines.topology().nodes) {
        if (node.compute && !wwids.empty() && machines.reports().contains(node.name)) {
            hosts.push_back(std::async(std::launch::async, plan_multipath_host,
                                       std::ref(machines.env()), node.name, std::cref(wwids)));
        }
    }
    for (auto& host : hosts) {
        all.append(TRY(host.get()));
    }
    return all;
}

} // namespace twinsite::operations
