// `vm fix`: adds the failover settings and the logins to existing domain XML files.
#include "lib/operations/provision/stages.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

Result<std::string> diff_against_file(Environment& env, const std::string& path,
                                      const std::string& text) {
    const auto output = TRY(
        env.commands.run({.argv = {"diff", "-u", "--label", path, "--label", path, "--", path, "-"},
                          .input = text,
                          .environment = {}},
                         env.deadline(std::chrono::minutes(1))));
    if (output.exit_code > 1) {
        return fail(ErrorKind::internal, output.error_text());
    }
    return output.out;
}

} // namespace

Result<Locks> locks(Environment& /*env*/, const FixVmRequest& request) {
    return Locks{request.vm_config_dir.empty() ? Locks::Mode::exclusive : Locks::Mode::none};
}

Result<Plan> plan(Environment& env, const FixVmRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    if (!request.all && request.names.empty()) {
        return bad_request("specify the VMs to correct, or --all");
    }
    for (const std::string& name : request.names) {
        TRY(or_bad_request(find_vm(topology, name)).map([](const site::Vm*) {}));
    }
    Plan result;
    PendingFiles corrected;
    Json changes = Json::array();
    for (const site::Vm& vm : topology.vms) {
        if (!request.all && std::ranges::count(request.names, vm.name) == 0) {
            continue;
        }
        const std::string path = domain_path(vm, request.vm_config_dir);
        const DomainFile file = TRY(DomainFile::read(path));
        site::Xml domain = file.domain;
        site::apply_failover_settings(domain);
        if (domain.child("devices") != nullptr) {
            site::add_target_logins(domain, topology);
        }
        if (domain != file.domain) {
            const std::string& text = corrected[path] = file.text_of(domain);
            const std::string diff = TRY(diff_against_file(env, path, text));
            env.reporter.note(diff.substr(0, diff.rfind('\n')));
            changes.push_back({{"vm", vm.name}, {"file", path}, {"diff", diff}});
            result.add({.node = env.node,
                        .name = "correct the domain XML of " + vm.name,
                        .run = [path, text] { return rewrite_file(path, text); }});
            result.summary = "The settings take effect when a VM is next stopped and started.";
        }
    }
    env.reporter.result("changes", changes);
    if (corrected.empty()) {
        env.reporter.note("The failover settings are already correct.");
    }
    if (request.vm_config_dir.empty()) {
        Plan distribution = plan_distribution(env, TRY(edit_topology(env, unchanged)), corrected);
        // An interrupted run may not have reached every node.
        if (!corrected.empty() || env.checkpoint.resumed ||
            !distribution.steps.front().details.empty()) {
            result.append(std::move(distribution));
        }
    }
    return result;
}

} // namespace twinsite::operations
