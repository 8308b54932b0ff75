#include <twinsite/base/text.hpp>
#include <twinsite/deploy/backing_disk_rules.hpp>
#include <twinsite/deploy/lvm_filter.hpp>
#include <twinsite/deploy/thin_pool.hpp>
#include <twinsite/operations/disks/new_disks.hpp>
#include <twinsite/operations/disks/running_copies.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <list>

namespace twinsite::operations {

namespace {

using deploy::DiskPreparation;
using deploy::Preparation;

/// drbdmeta asks for confirmation unless this much of a disk is zero.
constexpr std::int64_t inspected_by_drbdmeta = std::int64_t{68} << 10;

deploy::Step disk_step(const site::Replica& at, std::string what, std::vector<std::string> argv,
                       Milliseconds timeout = std::chrono::minutes(5)) {
    argv.push_back(at.disk);
    return {at.node, std::move(what), {.argv = std::move(argv), .input = {}, .timeout = timeout}};
}

constexpr Milliseconds whole_disk_timeout = std::chrono::hours(72);

Result<deploy::Lvm> survey_lvm(Machines& machines, const std::string& node) {
    const auto output = machines.run(
        {node, "list the logical volumes", {.argv = deploy::Lvm::list_command(), .input = {}}});
    if (!output) {
        return output.error().kind == ErrorKind::not_installed ? Result<deploy::Lvm>(deploy::Lvm())
                                                               : fail(output.error());
    }
    if (!output->ok()) {
        return fail(ErrorKind::internal,
                    fmt::format("{}: lvs failed: {}", node, printable(output->error_text(), 200)));
    }
    // lvs omits empty volume groups.
    auto argv = deploy::Lvm::list_command();
    argv.front() = "vgs";
    argv.back() = "--options=vg_name,vg_free,vg_extent_size";
    const auto groups = machines.run({node, "list the volume groups", {.argv = argv, .input = {}}});
    return deploy::Lvm(output->out + (groups && groups->ok() ? groups->out : ""));
}

/// LVM creates a thin pool without them, but does not activate it after a reboot.
Status check_thin_tools(Machines& machines, const std::string& node) {
    const auto output = TRY(machines.run(
        disk_step({node, "/usr/sbin/thin_check"}, "look for thin_check", {"test", "-x"})));
    return output.ok() ? Status()
                       : fail(ErrorKind::not_installed,
                              node + ": install the package thin-provisioning-tools");
}

Result<bool> begins_with_zeros(Machines& machines, const site::Replica& at, std::int64_t bytes) {
    const auto output = TRY(machines.run(
        disk_step(at, "read " + at.disk, {"cmp", "--bytes", std::to_string(bytes), "/dev/zero"},
                  whole_disk_timeout)));
    if (!output.ok() && output.exit_code != 1) {
        return fail(ErrorKind::internal, fmt::format("{}: cannot read {}: {}", at.node, at.disk,
                                                     printable(output.error_text(), 200)));
    }
    return output.ok();
}

/// Whether DISK is all zeros once it is prepared. Error conflict: it holds somebody's data.
Result<bool> inspect_new_disk(Machines& machines, const DiskPreparation& disk, std::int64_t peers) {
    const Preparation action = disk.action;
    if (action == Preparation::prefer_zeros || action == Preparation::demand_zeros) {
        const std::int64_t bytes = TRY(disk_bytes(machines, disk.at));
        if (TRY(begins_with_zeros(machines, disk.at, deploy::drbd_data_bytes(bytes, peers)))) {
            return true;
        }
    } else if (action != Preparation::check_start) {
        return action != Preparation::none && action != Preparation::clear_start;
    }
    if (disk.has_metadata || (action == Preparation::check_start &&
                              TRY(begins_with_zeros(machines, disk.at, inspected_by_drbdmeta)))) {
        return false;
    }
    return fail(deploy::disk_holds_data(disk.at));
}

std::int64_t peers_of_disk(const site::Topology& topology, const site::Replica& at) {
    for (const site::Lun& lun : topology.luns) {
        for (const site::Volume& volume : lun.volumes) {
            if (std::ranges::count(volume.replicas, at) > 0) {
                return std::ssize(volume.replicas) - 1;
            }
        }
    }
    return 1;
}

/// The first step opens the disk exclusively, so it fails if it is mounted or held.
std::vector<deploy::Step> erasing_steps(const DiskPreparation& disk) {
    const site::Replica& at = disk.at;
    const auto start = disk_step(at, "erase the start of " + at.disk,
                                 {"blkdiscard", "--zeroout", "--length", "1MiB"});
    switch (disk.action) {
    case Preparation::clear_start:
        return {start, disk_step(at, "erase the signatures on " + at.disk,
                                 {"wipefs", "--all", "--force"})};
    case Preparation::zero:
        return {disk_step(at, "erase the signatures on " + at.disk, {"wipefs", "--all"}),
                disk_step(at, "fill " + at.disk + " with zeros", {"blkdiscard", "--zeroout"},
                          whole_disk_timeout)};
    case Preparation::discard:
        return {disk_step(at, "discard " + at.disk, {"blkdiscard"}, whole_disk_timeout)};
    default:
        return {};
    }
}

/// On a block device this either guarantees zeros without transferring them, or fails.
Result<bool> offload_zeroing(Machines& machines, const site::Replica& at) {
    const std::int64_t bytes = TRY(disk_bytes(machines, at));
    machines.env().reporter.activity(at.node, "zero all of " + at.disk);
    return machines
        .run(disk_step(at, "zero " + at.disk,
                       {"fallocate", "--punch-hole", "--length", std::to_string(bytes)},
                       whole_disk_timeout))
        .map(&process::Output::ok);
}

void add_untagging(std::vector<deploy::Step>& steps, const DiskPreparation& disk) {
    if (disk.ours && disk.action != Preparation::none) {
        steps.push_back(disk_step(disk.at, "mark " + disk.at.disk + " as initialized",
                                  {"lvchange", "--deltag", deploy::new_volume_tag}));
    }
}

Status erase_new_disk(Machines& machines, const DiskPreparation& disk) {
    auto steps = erasing_steps(disk);
    if (disk.action == Preparation::zero) {
        TRY(machines.take({steps.front()}));
        steps.erase(steps.begin(),
                    TRY(offload_zeroing(machines, disk.at)) ? steps.end() : steps.begin() + 1);
    }
    add_untagging(steps, disk);
    TRY(machines.take(steps));
    if (disk.action != Preparation::discard) {
        return {};
    }
    // A chunk that extends beyond the end of the volume survives a discard.
    const deploy::Lvm lvm = TRY(survey_lvm(machines, disk.at.node));
    const deploy::LogicalVolume* volume = lvm.find(disk.at.disk);
    if (volume != nullptr &&
        (volume->data_percent == 0 || TRY(begins_with_zeros(machines, disk.at, volume->bytes)))) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("{} on {} still holds data after a discard; remove it with lvremove",
                            disk.at.disk, disk.at.node));
}

/// The nodes work in parallel, each on one disk at a time.
Status erase_new_disks(Machines& machines, const std::vector<DiskPreparation>& disks) {
    const auto erase_on = [&](const std::string& node) -> Status {
        for (const DiskPreparation& disk : disks) {
            TRY(disk.at.node == node ? erase_new_disk(machines, disk) : Status());
        }
        return {};
    };
    std::list<std::future<Status>> running;
    for (const auto& report : machines.reports()) {
        running.push_back(std::async(std::launch::async, erase_on, report.first));
    }
    for (auto& each : running) {
        TRY(each.get());
    }
    return {};
}

/// Where no filter can be set, "twinsite check" reports that.
Status add_lvm_filter_step(std::vector<deploy::Step>& steps, Machines& machines,
                           const site::Topology& topology, const std::string& node) {
    const deploy::Program query{.argv = deploy::lvm_settings_command(), .input = {}};
    const auto settings = machines.run({node, "read the LVM settings", query});
    if (!settings && settings.error().kind != ErrorKind::not_installed) {
        return fail(settings.error());
    }
    if (!settings || deploy::check_lvm_filter(topology, node, settings->out).empty()) {
        return {};
    }
    const auto file = TRY(
        machines.run(disk_step({node, deploy::lvm_local_file}, "read the LVM filter", {"cat"})));
    const auto text = deploy::with_lvm_filter(topology, node, settings->out, file.out);
    if (file.ok() && text) {
        steps.push_back({node, "hide the guests' volume groups from LVM", query});
        steps.back().files = {{.path = deploy::lvm_local_file, .content = *text, .mode = 0644}};
    } else if (site::any_lun_has(topology, &site::Capabilities::several_paths)) {
        // LVM commands would also hang whenever a multipath device queues.
        machines.env().reporter.findings(deploy::check_lvm_filter(topology, node, settings->out));
    }
    return {};
}

Status add_udev_step(std::vector<deploy::Step>& steps, Machines& machines,
                     const site::Topology& topology, const std::string& node) {
    const std::string rules = deploy::backing_disk_rules(topology, node);
    if (rules.empty()) {
        return {};
    }
    const auto installed = TRY(machines.run(
        disk_step({node, deploy::backing_disk_rules_file}, "read the udev rules", {"cat"})));
    if (installed.out == rules) {
        return {};
    }
    const std::string tool = "/usr/sbin/update-initramfs";
    const bool has_tool =
        TRY(machines.run(disk_step({node, tool}, "find update-initramfs", {"test", "-x"}))).ok();
    deploy::Step step{node, "hide the backing disks from udev", {{tool, "-u"}, {}}};
    step.program.timeout = std::chrono::minutes(10);
    if (!has_tool) {
        step.program.argv = {"sync", deploy::backing_disk_rules_file};
    }
    step.files = {{.path = deploy::backing_disk_rules_file, .content = rules, .mode = 0644}};
    steps.push_back(std::move(step));
    return {};
}

} // namespace

Result<std::vector<deploy::Step>> steps_to_hide_disks(Machines& machines, const std::string& node) {
    const site::Topology& topology = machines.topology();
    std::vector<deploy::Step> steps;
    if (!machines.reports().at(node).disks.empty() ||
        site::any_lun_has(topology, &site::Capabilities::several_paths)) {
        TRY(add_lvm_filter_step(steps, machines, topology, node));
    }
    TRY(add_udev_step(steps, machines, topology, node));
    return steps;
}

NewDisks::NewDisks(Machines& machines, const site::Topology& topology, std::set<std::string> named,
                   std::string new_lun)
    : machines_(machines)
    , topology_(topology)
    , named_(std::move(named))
    , new_lun_(std::move(new_lun)) {}

Result<std::vector<deploy::Step>> NewDisks::joining(const deploy::Reports& proven) const {
    auto steps = TRY(alone_ == nullptr ? std::vector<deploy::Step>()
                                       : steps_to_begin_alone(machines_, *alone_, proven));
    const auto more = TRY(steps_to_join(machines_, topology_, proven));
    steps.insert(steps.end(), more.begin(), more.end());
    return steps;
}

Status NewDisks::check() {
    deploy::DiskSurvey survey{.reports = machines_.reports(), .named = named_};
    survey.joining = TRY(joining_devices(machines_, topology_));
    if (const site::Lun* lun = topology_.lun(new_lun_);
        lun != nullptr && !machines_.left_out(*lun).empty() &&
        TRY(read_cluster(machines_.env())).state.resource(site::mirror_id(new_lun_)) == nullptr) {
        alone_ = lun;
        for (const site::Volume& volume : lun->volumes) {
            survey.joining.insert(volume.device);
        }
    }
    if (!deploy::plan_preparation(topology_, survey).empty()) {
        for (const auto& [node, report] : survey.reports) {
            if (!report.disks.empty()) {
                survey.lvm[node] = TRY(survey_lvm(machines_, node));
            }
        }
    }
    pool_steps_ = TRY(deploy::plan_thin_pools(topology_, survey));
    for (const deploy::Step& step : pool_steps_) {
        TRY(check_thin_tools(machines_, step.node));
    }
    disks_ = deploy::plan_preparation(topology_, survey);
    TRY(deploy::check_preparation_space(disks_, survey));
    TRY(deploy::check_commitment(topology_, disks_, survey));
    zeroed_.clear();
    for (const DiskPreparation& disk : disks_) {
        if (disk.action == Preparation::demand_zeros) {
            machines_.env().reporter.activity(disk.at.node,
                                              "check that " + disk.at.disk + " is empty");
        }
        if (disk.has_metadata && disk.action == Preparation::demand_zeros &&
            named_.contains(disk.at.node + ":" + disk.at.disk)) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} on {} is a replica of a removed volume; name all of its "
                                    "replicas with --use-disk to erase it, or none to reattach it",
                                    disk.at.disk, disk.at.node));
        }
        if (TRY(inspect_new_disk(machines_, disk, peers_of_disk(topology_, disk.at)))) {
            zeroed_.emplace(disk.at.node, disk.at.disk);
        }
    }
    filter_steps_.clear();
    for (const auto& report : survey.reports) {
        const auto steps = TRY(steps_to_hide_disks(machines_, report.first));
        filter_steps_.insert(filter_steps_.end(), steps.begin(), steps.end());
    }
    joins_ = !TRY(joining(proven_reports())).empty();
    return {};
}

deploy::Reports NewDisks::proven_reports() const {
    deploy::Reports reports = machines_.reports();
    for (auto& [node, report] : reports) {
        for (deploy::DiskReport& disk : report.disks) {
            disk.blank = zeroed_.contains({node, disk.device});
        }
    }
    return reports;
}

Result<std::vector<deploy::Step>> NewDisks::preview_preparation() const {
    const deploy::Reports reports = proven_reports();
    auto steps = pool_steps_;
    std::ranges::copy(deploy::pool_steps(topology_, reports), std::back_inserter(steps));
    for (const DiskPreparation& disk : disks_) {
        std::ranges::copy(erasing_steps(disk), std::back_inserter(steps));
        add_untagging(steps, disk);
    }
    std::ranges::copy(filter_steps_, std::back_inserter(steps));
    const auto joins = TRY(joining(reports));
    std::ranges::copy(joins, std::back_inserter(steps));
    std::ranges::copy(deploy::promotion_steps(topology_, reports), std::back_inserter(steps));
    return steps;
}

std::vector<deploy::Step> NewDisks::preview_mirrors() const {
    site::Topology others = topology_; // prepare() has made the metadata of that one
    std::erase_if(others.luns,
                  [&](const site::Lun& lun) { return alone_ != nullptr && lun.name == new_lun_; });
    return deploy::mirror_steps(others, proven_reports(), named_);
}

bool NewDisks::erases() const {
    return std::ranges::any_of(disks_, [](const DiskPreparation& disk) {
        return !disk.ours && !erasing_steps(disk).empty();
    });
}

Status NewDisks::prepare() {
    TRY(machines_.record_absence());
    TRY(machines_.take_per_node(pool_steps_));
    TRY(machines_.take_per_node(deploy::pool_steps(topology_, machines_.reports())));
    TRY(erase_new_disks(machines_, disks_));
    // Only now: erasing fails on a disk that the host uses, which must stay visible to its LVM.
    TRY(machines_.take_per_node(filter_steps_));
    if (joins_) {
        machines_.look(Machines::Scope::storage);
        const auto steps = TRY(joining(proven_reports()));
        TRY(machines_.take(steps));
        machines_.look(Machines::Scope::storage);
    }
    return machines_.take(deploy::promotion_steps(topology_, machines_.reports()));
}

Status NewDisks::create_mirrors() {
    return machines_.take(preview_mirrors());
}

} // namespace twinsite::operations
