// The certificates for live migration: `certificate renew`, and their part of `deploy`.
#include "lib/operations/provision/stages.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/certificates.hpp>
#include <twinsite/operations/witness_setup.hpp>

#include <algorithm>

namespace twinsite::operations {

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
        const auto copies = TRY(ask_all(machines.env(), topology.members(), request));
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

Result<Plan> plan(Environment& env, const RenewCertificatesRequest& /*request*/) {
    const site::Topology topology = TRY(load_topology(env));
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
    if (result.steps.empty()) {
        return fail(
            ErrorKind::conflict,
            "twinsite manages no certificates in this cluster: see \"twinsite certificate list\"");
    }
    return result;
}

} // namespace twinsite::operations
