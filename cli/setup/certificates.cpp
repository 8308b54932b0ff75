#include "cli/setup/certificates.hpp"

#include "cli/fleet.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <ctime>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

constexpr Milliseconds authority_read_timeout{60000};

/// The content of PATH on each cluster member; "" where it cannot be read.
Result<std::map<std::string, std::string>> read_on_members(const site::Topology& topology,
                                                           const std::string& path) {
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : topology.members()) {
        requests[node.name].run = {.argv = {"cat", path}, .input = {}};
    }
    std::map<std::string, std::string> contents;
    for (const auto& [node, answer] : ask_each(requests, authority_read_timeout)) {
        if (!answer) {
            return fail(answer.error().in(node));
        }
        contents[node] = answer->output.ok() ? answer->output.out : "";
    }
    return contents;
}

/// Why each node's certificates are unknown.
std::vector<std::string> unexamined_nodes(const Machines& machines) {
    std::vector<std::string> reasons;
    for (const auto& [node, why] : machines.silent()) {
        reasons.push_back(fmt::format("{}: {}", node, why));
    }
    for (const auto& [node, host] : machines.reports()) {
        if (host.protocol == 1) {
            reasons.push_back(node + ": twinsite 0.1.0 does not report certificates; upgrade it");
        }
    }
    return reasons;
}

Status renew_certificates(const Options& options, const site::Topology& topology, bool yes) {
    Machines machines(options, topology);
    machines.look(Machines::Scope::files);
    if (const auto reasons = unexamined_nodes(machines); !reasons.empty()) {
        return fail(ErrorKind::unreachable, "nothing was renewed: " + join(reasons, "; "));
    }
    for (const auto& [node, host] : machines.reports()) {
        if (const auto ours = deploy::check_membership(topology, host); !ours) {
            return fail(ours.error().in(node));
        }
    }
    if (deploy::managed_services(topology, machines.reports()).empty()) {
        return fail(
            ErrorKind::conflict,
            "twinsite manages no certificates in this cluster: see \"twinsite certificate list\"");
    }
    const auto steps = TRY(plan_migration_setup(machines, topology, deploy::Renewal::all));
    if (yes) {
        TRY(machines.take(steps));
    } else {
        machines.preview(steps);
    }
    machines.progress().end(yes ? "The certificates were renewed."
                                : "This is what would be done. Add --yes to do it.");
    return {};
}

} // namespace

Result<std::vector<deploy::Step>> plan_migration_setup(const Machines& machines,
                                                       const site::Topology& topology,
                                                       deploy::Renewal renewal) {
    const std::int64_t now = std::time(nullptr);
    deploy::Authorities authorities;
    std::map<std::string, std::vector<deploy::NodeFile>> missing;
    for (const std::string& service : deploy::managed_services(topology, machines.reports())) {
        const std::string path = deploy::authority_file(service);
        const auto copies = TRY(read_on_members(topology, path));
        std::vector<std::string> stored;
        stored.reserve(copies.size());
        for (const auto& [node, content] : copies) {
            stored.push_back(content);
        }
        authorities[service] =
            TRY(deploy::choose_authority(topology, machines.reports(), service, stored, now));
        for (const auto& [node, content] : copies) {
            if (content != authorities[service]) {
                missing[node].push_back({path, authorities[service], 0600});
            }
        }
    }
    auto steps =
        TRY(deploy::migration_steps(topology, machines.reports(), authorities, renewal, now));
    // First, so that no node trusts an authority that an interrupted run has lost.
    auto position = steps.begin();
    for (const auto& [node, files] : missing) {
        position = std::next(steps.insert(
            position, deploy::Step{node, "store the certificate authority", {}, files}));
    }
    return steps;
}

Exit run_certificate_list(const Options& options) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    Machines machines(options, *loaded.topology);
    machines.look(Machines::Scope::files);
    Json list = Json::array();
    std::vector<Row> rows{{{"NODE"}, {"EXPIRES"}, {"MANAGED BY"}, {"FILE"}}};
    for (const auto& each : deploy::list_certificates(*loaded.topology, machines.reports())) {
        const bool missing = each.expires == 0;
        list.push_back({{"node", each.node},
                        {"file", each.path},
                        {"managed", each.managed},
                        {"expires", missing ? Json() : Json(each.expires)}});
        rows.push_back(
            {{each.node},
             {missing ? "missing" : fmt::format("{:%Y-%m-%d}", fmt::gmtime(each.expires))},
             {each.managed ? "twinsite" : "administrator"},
             {each.path}});
    }
    const auto findings =
        deploy::check_certificates(*loaded.topology, machines.reports(), std::time(nullptr));
    const Json document{{"certificates", list}, {"findings", to_json(findings)}};
    if (!options.json) {
        fmt::print("{}\n", join(table_lines(rows, options.colour), "\n"));
        print_findings(options, findings);
    }
    if (const auto reasons = unexamined_nodes(machines); !reasons.empty()) {
        return report(options, {ErrorKind::unreachable, join(reasons, "; ")}, Exit::findings,
                      document);
    }
    if (options.json) {
        print_json(document);
    }
    return exit_for(findings);
}

Exit run_certificate_renew(const Options& options, bool yes) {
    const Exit exit = with_topology(options, [&](const site::Topology& topology) {
        return renew_certificates(options, topology, yes);
    });
    return exit == Exit::fine && !yes ? Exit::findings : exit;
}

} // namespace twinsite::cli
