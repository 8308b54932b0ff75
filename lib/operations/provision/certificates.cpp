// The certificates for live migration: `certificate renew`, and their part of `deploy`.
#include "lib/operations/provision/stages.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/certificates.hpp>
#include <twinsite/operations/witness_setup.hpp>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// Every member has the authorities and renews its own certificates, so no member needs another.
/// Remote nodes have none, and depend on a member that can log in to them.
Result<Plan> plan_scheduled_renewal(Environment& env, site::Topology topology) {
    std::erase_if(topology.nodes,
                  [&](const site::Node& node) { return node.name != env.node && !node.remote; });
    deploy::Authorities authorities;
    for (const char* service : {"libvirt", "qemu"}) {
        const auto stored = read_private_file(env.path(deploy::authority_file(service)));
        if (stored) {
            authorities[service] = *stored;
        } else if (stored.error().kind != ErrorKind::not_found) {
            return fail(stored.error());
        }
    }
    Plan result{.summary = "No certificate is due for renewal."};
    if (authorities.empty() || topology.node(env.node) == nullptr) {
        return result;
    }
    Machines machines(env, topology);
    machines.look(Machines::Scope::files);
    for (const auto& [node, why] : machines.silent()) {
        if (node == env.node) {
            return fail(ErrorKind::unreachable, node + ": " + why);
        }
        env.reporter.warning("The certificates of " + node + " were not checked: " + why);
    }
    const auto steps =
        TRY(deploy::renewal_steps(topology, machines.reports(), authorities, env.checkpoint.resumed,
                                  env.unix_time_ms() / 1000));
    add_commands(result, env, steps);
    result.summary = steps.empty() ? result.summary : "The certificates were renewed.";
    return result;
}

} // namespace

Status probe_certificates(Machines& machines) {
    machines.look(Machines::Scope::files);
    std::vector<std::string> reasons;
    for (const auto& [node, why] : machines.silent()) {
        reasons.push_back(node + ": " + why);
    }
    for (const auto& [node, host] : machines.reports()) {
        if (host.protocol == 1) {
            reasons.push_back(node + ": twinsite 0.1.0 does not report certificates; upgrade it");
        }
    }
    return reasons.empty() ? Status() : fail(ErrorKind::unreachable, join(reasons, "; "));
}

Result<std::vector<deploy::Step>> plan_migration_setup(const Machines& machines,
                                                       deploy::Renewal renewal) {
    const site::Topology& topology = machines.topology();
    const std::int64_t now = machines.env().unix_time_ms() / 1000;
    deploy::Authorities authorities;
    std::map<std::string, std::vector<deploy::NodeFile>> missing;
    for (const std::string& service : deploy::managed_services(topology, machines.reports())) {
        const std::string path = deploy::authority_file(service);
        deploy::Errand request;
        request.run = {{"cat", path}, {}};
        auto members = topology.members();
        std::erase_if(members, [&](const auto& m) { return !machines.reports().contains(m.name); });
        const auto copies = TRY(ask_all(machines.env(), members, request));
        std::vector<std::string> stored;
        stored.reserve(copies.size());
        for (const auto& [node, answer] : copies) {
            stored.push_back(answer.output.ok() ? answer.output.out : "");
        }
        authorities[service] =
            TRY(deploy::choose_authority(topology, machines.reports(), service, stored, now));
        for (const auto& [node, answer] : copies) {
            if (answer.output.out != authorities[service]) {
                missing[node].push_back({path, authorities[service], 0600});
            }
        }
    }
    auto steps =
        TRY(deploy::migration_steps(topology, machines.reports(), authorities, renewal, now));
    // First, so that no node trusts an authority that an interrupted run has lost.
    auto position = steps.begin();
    for (const auto& [node, files] : missing) {
        position =
            std::next(steps.insert(position, {node, "store the certificate authority", {}, files}));
    }
    return steps;
}

Result<Plan> plan(Environment& env, const RenewCertificatesRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    if (request.scheduled) {
        return plan_scheduled_renewal(env, topology);
    }
    Machines machines(env, topology);
    if (const auto probed = probe_certificates(machines); !probed) {
        return fail(probed.error().in("nothing was renewed"));
    }
    for (const auto& [node, host] : machines.reports()) {
        if (const auto ours = deploy::check_membership(topology, host); !ours) {
            return fail(ours.error().in(node));
        }
    }
    Plan result{.summary = "The certificates were renewed."};
    if (!deploy::managed_services(topology, machines.reports()).empty()) {
        add_commands(result, env, TRY(plan_migration_setup(machines, deploy::Renewal::all)));
    }
    result.append(TRY(plan_witness(env, topology, deploy::Renewal::all)));
    if (!result.steps.empty() && !machines.absent().empty()) {
        report_absence(machines);
        result.add({.name = "record the renewal for the nodes that are down",
                    .run = [&env, topology] { return record_missed(env, topology); }});
    }
    if (result.steps.empty()) {
        return fail(
            ErrorKind::conflict,
            "twinsite manages no certificates in this cluster: see \"twinsite certificate list\"");
    }
    return result;
}

/// All nodes' timers fire at once. Keys are kept, so any two renewals leave valid files.
Result<Locks> locks(Environment& /*env*/, const RenewCertificatesRequest& request) {
    return request.scheduled ? Locks{Locks::Mode::none, {"certificates"}, true} : Locks{};
}

} // namespace twinsite::operations
