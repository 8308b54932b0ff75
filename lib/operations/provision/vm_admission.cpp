// Whether a changed VM could start on every host, and leaves room for a failover.
#include "lib/operations/provision/vm_change.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/hardware_edit.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

Status check_bridge_everywhere(Environment& env, const std::vector<site::Node>& hosts,
                               const std::string& bridge) {
    if (bridge.empty() || bridge.find('/') != std::string::npos) {
        return bad_request(fmt::format("\"{}\" is not a bridge name", printable(bridge)));
    }
    deploy::Errand request;
    request.run = {{"test", "-d", fmt::format("/sys/class/net/{}/bridge", bridge)}, {}};
    const auto answers = TRY(ask_all(env, hosts, request));
    for (const auto& [host, answer] : answers) {
        if (!answer.output.ok()) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} has no bridge {}; create it on every compute host", host,
                                    printable(bridge)));
        }
    }
    return {};
}

/// Errors that the VM has already must not prevent the change that corrects them.
Status check_no_new_domain_error(const site::Topology& after, const VmChange& change) {
    VmDomains domains = read_vm_domains(after);
    if (!domains.unreadable.empty()) {
        return fail(refusal_for(domains.unreadable.front()));
    }
    const auto known = site::check_domains(after, domains.readable);
    for (site::VmDomain& each : domains.readable) {
        if (each.vm.name == change.vm.name) {
            each.domain = change.goal.domain;
        }
    }
    for (const site::Finding& finding : site::check_domains(after, domains.readable)) {
        if (finding.severity == site::Severity::error &&
            std::ranges::count(known, finding.problem, &site::Finding::problem) == 0) {
            return fail(refusal_for(finding));
        }
    }
    return {};
}

Status check_with_libvirt(Environment& env, Session& host, VmChange& change) {
    site::Xml& domain = change.goal.domain;
    const auto changes = site::hardware_changes(change.storage, change.file.domain, domain);
    if (!change.host.empty() && std::ranges::any_of(changes, [](const auto& each) {
            return each.from.empty() || each.to.empty();
        })) {
        site::Xml pinned = domain;
        site::pin_pci_addresses(pinned, change.live);
        if (validate_domain(host, pinned)) { // not if the machine type was edited since the start
            domain = std::move(pinned);
            return {};
        }
    }
    const Status valid = validate_domain(host, domain);
    if (valid) {
        return {};
    }
    if (valid.error().kind != ErrorKind::internal || validate_domain(host, change.file.domain)) {
        return fail(ErrorKind::conflict,
                    valid.error().in("libvirt does not accept the changed VM").message);
    }
    env.reporter.warning("warning: libvirt cannot verify the VM, with or without the change: " +
                         valid.error().message);
    return {};
}

} // namespace

Status admit_domain(Environment& env, const site::Topology& after, VmChange& change) {
    // A node that is not known to be down could start the old VM at any time.
    if (const auto answers = ask_all(env, after.nodes, {}); !answers) {
        return fail(
            answers.error().in("all nodes must be reachable, or known to be down, to change a VM"));
    }
    std::vector<site::Node> hosts;
    std::ranges::copy_if(present_nodes(env, after.nodes), std::back_inserter(hosts),
                         &site::Node::compute);
    for (const std::string& bridge : change.bridges) {
        TRY(check_bridge_everywhere(env, hosts, bridge));
    }
    if (change.goal.domain == change.file.domain || hosts.empty()) {
        return {};
    }
    const std::int64_t cpus = site::domain_size(change.goal.domain).cpus;
    for (const site::Node& host : hosts) {
        if (host.cpus > 0 && cpus > host.cpus && change.goal.requested.contains({"cpus", ""})) {
            env.reporter.warning(fmt::format("warning: {} has more CPUs than its possible host {}",
                                             change.vm.name, host.name));
            break;
        }
    }
    TRY(check_no_new_domain_error(after, change));
    Session host =
        TRY(env.remote.open_session(change.host.empty() ? hosts.front().name : change.host));
    return check_with_libvirt(env, host, change);
}

Result<EditedTopology> admit_capacity(Environment& env, const site::Topology& before,
                                      const Edit& edit, bool overcommit) {
    const std::string text = TRY(read_topology_text(env).and_then(edit));
    const auto after = TRY(config::parse_topology(text)).topology;
    if (!after || *after == before) {
        return or_bad_request(edit_topology(env, edit));
    }
    const auto known = site::check(before);
    for (site::Finding& finding : site::check(*after)) {
        const bool is_new = std::ranges::none_of(known, [&](const site::Finding& each) {
            return each.code == finding.code && each.where == finding.where;
        });
        if (finding.severity == site::Severity::error) {
            return fail(refusal_for(finding));
        }
        const bool no_reserve = finding.code.ends_with("-loss-does-not-fit");
        if (no_reserve && is_new && !overcommit) {
            finding.remedy += " To accept this, add --overcommit.";
            return fail(refusal_for(finding));
        }
        if (is_new || no_reserve) {
            report_advice(env, {finding});
        }
    }
    return EditedTopology{text, *after};
}

} // namespace twinsite::operations
