// `vm import`: convert into local files, which changes nothing in the cluster, and then run the
// steps of `vm add` with those files as images.
#include "lib/operations/core/records.hpp"
#include "lib/operations/networks/network_hosts.hpp"
#include "lib/operations/provision/stages.hpp"
#include "lib/operations/storage/driver.hpp"
#include "lib/operations/vmware/source.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/operations/vm_import.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

// Keys of the checkpoint.
constexpr const char* converted_source_key = "converted-source"; // conversion_stamp()
constexpr const char* converted_into_key = "converted-into";     // the workspace
constexpr const char* import_began_key = "adding";

struct ImportJob {
    ImportVmRequest request;
    VmwareSource source; ///< its machine includes the changes that REQUEST asks for
    std::vector<std::string> bridges;
    ImportWorkspace workspace;
    std::string first_disk; ///< "" without --lun
};

std::int64_t capacity_mib(const vmware::Disk& disk) {
    return ((disk.bytes - 1) >> 20) + 1;
}

Status override_hardware(vmware::Machine& machine, const ImportVmRequest& request) {
    if (request.macs.size() > machine.nics.size()) {
        return bad_request(
            fmt::format("--mac: the VM has no network card {}", request.macs.size()));
    }
    if (request.boot_disk > std::ssize(machine.disks)) {
        return bad_request(fmt::format("--boot-disk: the VM has no disk {}", request.boot_disk));
    }
    for (std::size_t i = 0; i < request.macs.size(); ++i) {
        machine.nics[i].mac = TRY(vmware::canonical_mac(request.macs[i]));
    }
    if (request.boot_disk > 0) {
        machine.boot_disk = static_cast<std::size_t>(request.boot_disk - 1);
    }
    if (!request.firmware.empty()) {
        machine.uefi = request.firmware != "bios";
        machine.secure_boot = request.firmware == "uefi-secure";
    }
    machine.memory_mib = request.memory_mib > 0 ? request.memory_mib : machine.memory_mib;
    machine.cpus = request.cpus > 0 ? request.cpus : machine.cpus;
    return {};
}

/// A port group that is named like a network needs no option.
Result<std::vector<std::string>> bridges_for(const site::Topology& topology,
                                             const std::vector<vmware::Nic>& nics,
                                             const ImportVmRequest& request) {
    std::vector<std::string> mappings = request.networks;
    for (const vmware::Nic& nic : nics) {
        const auto maps_it = [&](const std::string& mapping) {
            return mapping.substr(0, mapping.rfind('=')) == nic.network;
        };
        for (const site::Network& network : topology.networks) {
            if (to_lower(network.name) == to_lower(nic.network) &&
                std::ranges::none_of(mappings, maps_it)) {
                mappings.push_back(nic.network + "=" + network.name);
            }
        }
    }
    auto bridges = TRY(vmware::map_networks(nics, mappings, request.bridge));
    for (std::string& name : bridges) {
        name = bridge_called(topology, name);
    }
    return bridges;
}

Result<ImportJob> prepare_import(Environment& env, const ImportVmRequest& request) {
    VmwareSource source = TRY(open_vmware_source(env, request.source));
    TRY(override_hardware(source.machine, request));
    const site::Topology topology = TRY(load_topology(env));
    auto bridges = TRY(bridges_for(topology, source.machine.nics, request));
    std::int64_t bytes = 0;
    for (const vmware::Disk& disk : source.machine.disks) {
        bytes += disk.bytes;
    }
    std::error_code error;
    const auto parent = std::filesystem::canonical(request.work_dir, error);
    if (error) {
        return fail(error_from_errno(error.value(), "--work-dir " + one_line(request.work_dir)));
    }
    std::string first_disk =
        request.lun.empty() ? "" : default_disk_name(topology, request.lun, request.name);
    return ImportJob{request, std::move(source), std::move(bridges),
                     ImportWorkspace(env, parent / ("twinsite-import-" + request.name), bytes),
                     std::move(first_disk)};
}

void describe_import(Environment& env, const ImportJob& job) {
    const vmware::Machine& machine = job.source.machine;
    const char* firmware = machine.firmware();
    Json json{{"firmware", firmware},
              {"memory_mib", machine.memory_mib},
              {"cpus", machine.cpus},
              {"disks", Json::array()},
              {"nics", Json::array()}};
    env.reporter.note(fmt::format("Firmware: {}", firmware));
    for (std::size_t i = 0; i < machine.disks.size(); ++i) {
        const std::string file = one_line(machine.disks[i].file);
        const std::int64_t mib = capacity_mib(machine.disks[i]);
        env.reporter.note(fmt::format("Disk {}: {}, {} MiB{}", i + 1, file.empty() ? "blank" : file,
                                      mib, i == machine.boot_disk ? ", boot disk" : ""));
        json["disks"].push_back(
            {{"file", file}, {"size_mib", mib}, {"boot", i == machine.boot_disk}});
    }
    for (std::size_t i = 0; i < machine.nics.size(); ++i) {
        const auto& [network, mac, connected] = machine.nics[i];
        env.reporter.note(fmt::format("Network card {}: {}, \"{}\" -> {}{}", i + 1,
                                      mac.empty() ? "new MAC address" : mac, one_line(network),
                                      one_line(job.bridges[i]), connected ? "" : ", disconnected"));
        json["nics"].push_back({{"mac", mac},
                                {"network", one_line(network)},
                                {"bridge", one_line(job.bridges[i])},
                                {"connected", connected}});
        if (mac.empty()) {
            env.reporter.warning(fmt::format("warning: the source has no MAC address for network "
                                             "card {}; specify the old one with --mac",
                                             i + 1));
        }
    }
    for (const std::string& what : machine.omitted) {
        env.reporter.warning("warning: not imported: " + what);
    }
    if (!machine.ignored_settings.empty()) {
        env.reporter.warning(one_line(fmt::format("warning: not imported: the settings {}",
                                                  fmt::join(machine.ignored_settings, ", ")),
                                      16384));
    }
    env.reporter.result("source", json);
}

/// Before the conversion, the request has empty disks of the same sizes.
Result<AddVmRequest> addition_for(const ImportJob& job, bool converted) {
    const ImportVmRequest& request = job.request;
    const vmware::Machine& machine = job.source.machine;
    vmware::GuestDrivers drivers{.windows = machine.windows};
    if (converted && !request.no_convert) {
        const DomainFile result = TRY(DomainFile::read(job.workspace.domain()));
        drivers = TRY(vmware::drivers_of(machine, result.domain));
    }
    AddVmRequest add{.vm = {request.name, {}, {}}, .site = request.site};
    if (!job.first_disk.empty()) {
        add.vm.luns = {job.first_disk};
    }
    add.memory_mib = machine.memory_mib;
    add.cpus = machine.cpus;
    add.cpu_model = request.cpu_model;
    add.bridges = job.bridges.empty() ? std::vector<std::string>{"none"} : job.bridges;
    for (const vmware::Nic& nic : machine.nics) {
        add.macs.push_back(nic.mac);
    }
    add.firmware = machine.firmware();
    add.firmware_volume = request.firmware_volume;
    add.osinfo = drivers.windows ? "win2k19" : add.osinfo; // local time and Hyper-V features
    for (std::size_t i = 0; i < machine.disks.size(); ++i) {
        add.more_disks.push_back(
            {converted ? job.workspace.image(i).string() : "", capacity_mib(machine.disks[i])});
    }
    add.image = add.more_disks.front().image;
    add.disk_mib = add.more_disks.front().size_mib;
    add.more_disks.erase(add.more_disks.begin());
    add.adjust_domain = [machine, drivers](site::Xml& domain) {
        return vmware::adapt_domain(domain, machine, drivers);
    };
    return add;
}

/// Debian's virt-v2v depends on neither of the others, and needs nbdcopy only at the end.
Status check_converter(Environment& env) {
    for (const char* program : {"virt-v2v", "nbdkit", "nbdcopy"}) {
        const auto version = env.commands.run_ok({{program, "--version"}, {}, {}},
                                                 env.deadline(std::chrono::minutes(1)));
        if (!version) {
            return fail(ErrorKind::not_installed,
                        version.error().message +
                            "; install the packages virt-v2v, nbdkit and libnbd-bin on this host");
        }
    }
    return {};
}

/// Reports the lines of virt-v2v's log after the first SHOWN, and counts them.
void relay_messages(Environment& env, const std::string& log, std::size_t& shown) {
    const std::string text = read_file(log).value_or("");
    const auto complete = lines(std::string_view(text).substr(0, text.rfind('\n') + 1));
    for (; shown < complete.size(); ++shown) {
        const Json entry = try_parse_json<Json>(complete[shown]);
        if (!entry.is_object() || entry.value("type", "") == "error") { // also on standard error
            continue;
        }
        const std::string message = "virt-v2v: " + one_line(entry.value("message", ""));
        if (entry.value("type", "") == "warning") {
            env.reporter.warning("warning: " + message);
        } else {
            env.reporter.activity(env.node, message);
        }
    }
}

void report_converted_bytes(Environment& env, const ImportJob& job) {
    Progress progress{env.node, "convert"};
    for (std::size_t i = 0; i < job.source.machine.disks.size(); ++i) {
        std::error_code missing;
        const std::uintmax_t bytes = file_size(job.workspace.image(i), missing);
        progress.done_bytes += missing ? 0 : bytes;
    }
    if (progress.done_bytes > 0) {
        env.reporter.progress(progress);
    }
}

Status run_virt_v2v(Environment& env, const ImportJob& job, const std::vector<std::string>& disks) {
    const std::string input = job.workspace.staging() / "source.xml";
    const std::string log = job.workspace.staging() / "messages";
    TRY(write_note(input, site::to_text(vmware::conversion_input(job.source.machine, disks))));
    std::size_t shown = 0;
    const auto done = job.workspace.run(
        {"virt-v2v", "--quiet", "--machine-readable=file:" + log, "--root", job.request.root, "-i",
         "libvirtxml", input, "-o", "local", "-of", "qcow2", "-os", job.workspace.directory()},
        [&] {
            relay_messages(env, log, shown);
            report_converted_bytes(env, job);
        });
    if (!done && done.error().kind == ErrorKind::internal) {
        return fail(ErrorKind::internal,
                    done.error().message + " (if virt-v2v does not support the guest, --no-convert "
                                           "imports its disks unchanged)");
    }
    return done.map([](const std::string&) {});
}

/// A conversion can be reused while neither its source nor its results have changed.
std::string conversion_stamp(const ImportJob& job) {
    std::vector<std::filesystem::path> files = job.source.files;
    files.push_back(job.workspace.domain());
    for (std::size_t i = 0; i < job.source.machine.disks.size(); ++i) {
        files.push_back(job.workspace.image(i));
    }
    return files_fingerprint(files);
}

Status convert_disks(Environment& env, const ImportJob& job) {
    const ImportWorkspace& workspace = job.workspace;
    const std::string fingerprint = files_fingerprint(job.source.files);
    TRY(workspace.create());
    const auto disks = TRY(stage_disks(env, job.source, workspace));
    TRY(job.request.no_convert ? Status() : run_virt_v2v(env, job, disks));
    for (std::size_t i = 0; job.request.no_convert && i < disks.size(); ++i) {
        static_cast<void>(TRY(workspace.run(
            {"qemu-img", "convert", "-f", "vmdk", "-O", "qcow2", disks[i], workspace.image(i)},
            [&] { report_converted_bytes(env, job); })));
    }
    if (files_fingerprint(job.source.files) != fingerprint) {
        return fail(ErrorKind::conflict, "its files changed during the conversion; shut down the "
                                         "VM, or wait until they have been copied");
    }
    std::error_code ignored; // it is deleted with the workspace at the latest
    remove_all(workspace.staging(), ignored);
    static_cast<void>(TRY(workspace.run({"sync", "--file-system", workspace.directory()})));
    env.checkpoint.values[converted_into_key] = workspace.directory();
    return env.checkpoint.save(converted_source_key, conversion_stamp(job));
}

Step conversion_step(Environment& env, const ImportJob& job) {
    const std::string source = one_line(job.request.source);
    const auto convert = [&env, job, source]() -> Status {
        ImportWorkspace(env, env.checkpoint.get(converted_into_key)).remove();
        const Status done = convert_disks(env, job);
        if (!done) {
            job.workspace.remove();
            env.step_had_no_effect = true;
            return fail(done.error().in("cannot import " + source));
        }
        return {};
    };
    return {.node = env.node,
            .name = job.request.no_convert ? "copy the disks of " + source
                                           : fmt::format("convert {} with virt-v2v", source),
            .details = {"temporary files: " + one_line(job.workspace.directory().string())},
            .run = convert};
}

/// Whether this request has put the VM into the topology. Error conflict: something else has.
Result<bool> is_imported(Environment& env, const std::string& name) {
    const site::Topology topology = TRY(load_topology(env));
    const bool exists = find_vm(topology, name).has_value();
    if (exists && env.checkpoint.get(import_began_key).empty()) {
        return bad_request(Error{ErrorKind::conflict, fmt::format("VM {} already exists", name)});
    }
    return exists;
}

/// The steps of `vm add`.
Result<Plan> plan_converted_vm(Environment& env, const AddVmRequest& add) {
    Plan steps = TRY(plan(env, add));
    for (Step& step : steps.steps) {
        step.run = [&env, name = add.vm.name, run = step.run]() -> Status {
            if (env.checkpoint.get(import_began_key).empty()) {
                TRY(env.checkpoint.save(import_began_key, "yes"));
            }
            Status done = run();
            if (is_imported(env, name).value_or(false)) { // even if it has not started
                ImportWorkspace(env, env.checkpoint.get(converted_into_key)).remove();
            }
            return done;
        };
    }
    return steps;
}

} // namespace

Result<Plan> plan(Environment& env, const ImportVmRequest& request) {
    if (request.site.empty() == request.lun.empty()) {
        return bad_request("specify where to create the VM's volumes, with either --site or --lun");
    }
    if (TRY(load_topology(env)).xen()) {
        return bad_request("vm import converts guests for KVM only");
    }
    Step addition{.node = env.node,
                  .name =
                      fmt::format("copy the disks to new volumes and start VM {}", request.name),
                  .run = [] { return Status(); },
                  .replans = true};
    const bool imported = TRY(is_imported(env, request.name));
    if (imported) {
        addition.name = "start VM " + request.name;
        return env.checkpoint.replanned ? plan_converted_vm(env, {{request.name, {}, {}}})
                                        : Plan{{addition}};
    }
    const ImportJob job =
        TRY(or_bad_request(prepare_import(env, request).map_error([&](const Error& error) {
            return error.in("cannot import " + one_line(request.source));
        })));
    if (env.checkpoint.replanned) {
        return plan_converted_vm(env, TRY(addition_for(job, true)));
    }
    describe_import(env, job);
    const bool converted = job.workspace.is_ours() &&
                           env.checkpoint.get(converted_source_key) == conversion_stamp(job);
    Plan result;
    if (!converted) {
        TRY(request.no_convert ? Status() : check_converter(env));
        // An archive is unpacked, and its disks are no smaller after the conversion.
        std::error_code error;
        TRY(job.workspace.is_ours()
                ? Status()
                : job.workspace.check_space(2 * file_size(job.source.path, error)));
        result.add(conversion_step(env, job));
    }
    // Whatever `vm add` would refuse, such as an invalid name, is refused before the conversion.
    const AddVmRequest trial = TRY(addition_for(job, converted));
    if (!env.checkpoint.get(import_began_key).empty() && !topology_committed(env)) {
        env.reporter.warning(
            "notice: another command has changed the topology; first delete any volumes of the "
            "unfinished run with \"twinsite volume remove --delete-data\"");
    }
    const Plan later = TRY(plan(env, trial));
    result.refusal = later.refusal;
    for (const Step& step : later.steps) {
        addition.details.push_back(step.node.empty() ? step.name : step.node + ": " + step.name);
    }
    result.add(std::move(addition));
    return result;
}

Result<Locks> locks(Environment& /*env*/, const ImportVmRequest& request) {
    return Locks{Locks::Mode::none, {"vm:" + request.name}};
}

} // namespace twinsite::operations
