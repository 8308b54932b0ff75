// `vm fix`: adds the failover settings to existing domain XML files.
#include "cli/disks/guests.hpp"
#include "cli/output.hpp"
#include "cli/vm/commands.hpp"
#include "cli/vm/domains.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

struct DomainCorrection {
    std::string vm;
    std::string path;
    std::string text;
    std::string diff;
};

Result<std::string> diff_against_file(const std::string& path, const std::string& text) {
    process::SystemCommandRunner runner;
    const SystemClock clock;
    const auto output =
        TRY(runner.run({.argv = {"diff", "-u", "--label", path, "--label", path, "--", path, "-"},
                        .input = text,
                        .environment = {}},
                       Deadline::after(clock, std::chrono::minutes(1))));
    if (output.exit_code > 1) {
        return fail(ErrorKind::internal, output.error_text());
    }
    return output.out;
}

Result<std::vector<DomainCorrection>> plan_corrections(const site::Topology& topology,
                                                       const FixVmOptions& fix) {
    if (!fix.all && fix.names.empty()) {
        return fail(ErrorKind::invalid_config, "specify the VMs to correct, or --all");
    }
    for (const std::string& name : fix.names) {
        if (const auto vm = find_vm(topology, name); !vm) {
            return fail(vm.error());
        }
    }
    std::vector<DomainCorrection> corrections;
    for (const site::Vm& vm : topology.vms) {
        if (!fix.all && std::ranges::count(fix.names, vm.name) == 0) {
            continue;
        }
        const std::string path = domain_path(vm, fix.vm_config_dir);
        const DomainFile file = TRY(DomainFile::read(path));
        site::Xml domain = file.domain;
        site::apply_failover_settings(domain);
        if (domain != file.domain) {
            std::string text = file.text_of(domain);
            std::string diff = TRY(diff_against_file(path, text));
            corrections.push_back({vm.name, path, std::move(text), std::move(diff)});
        }
    }
    return corrections;
}

Status correct_domains(const Options& options, const site::Topology& topology,
                       const FixVmOptions& fix) {
    const auto corrections = TRY(plan_corrections(topology, fix));
    Json changes = Json::array();
    for (const DomainCorrection& each : corrections) {
        TRY(fix.yes ? rewrite_file(each.path, each.text) : Status());
        changes.push_back({{"vm", each.vm}, {"file", each.path}, {"diff", each.diff}});
        if (!options.json) {
            fmt::print("{}", each.diff);
        }
    }
    if (options.json) {
        print_json({{"changes", changes}, {"applied", fix.yes}}, true);
    } else if (corrections.empty()) {
        fmt::print("The failover settings are already correct.\n");
    } else {
        fmt::print("{}\n", fix.yes
                               ? "The settings take effect when a VM is next stopped and started."
                               : "Nothing was changed. Add --yes to apply these changes.");
    }
    return {};
}

} // namespace

Exit run_vm_fix(const Options& options, const FixVmOptions& fix) {
    const Exit exit = with_topology(options, [&](const site::Topology& topology) {
        return correct_domains(options, topology, fix);
    });
    // Even without a change: an interrupted run may not have reached every node.
    return exit == Exit::fine && fix.yes && fix.vm_config_dir.empty() ? run_sync(options, true)
                                                                      : exit;
}

} // namespace twinsite::cli
