// `init`: a first topology from a few options and what the hosts report.
#include "lib/operations/fencing/discovery.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/deploy/thin_pool.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/operations/witness_setup.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds name_lookup_timeout{30000};

Error topology_exists(const std::string& path) {
    return {
        ErrorKind::conflict,
        fmt::format("{} already exists: remove it, or choose another file with --topology", path)};
}

InitRequest with_absolute_paths(InitRequest request) {
    for (std::string* file : {&request.snmp.secret_file, &request.bmc.secret_file}) {
        if (!file->empty()) {
            *file = std::filesystem::absolute(*file).lexically_normal().string();
        }
    }
    return request;
}

Status check_fencing_secrets(const site::Topology& topology) {
    for (const std::string& file : deploy::fencing_secrets(topology)) {
        if (const auto secret = read_secret_file(file); !secret) {
            return fail(secret.error().in("the fence password must be in a file with mode 0600"));
        }
    }
    return {};
}

Result<site::Topology> topology_from_options(InitRequest request) {
    request.fencing_optional =
        !request.witness.empty() || (!request.bmc.user.empty() && !request.bmc.secret_file.empty());
    site::Topology topology = TRY(deploy::requested_topology(request));
    TRY(check_fencing_secrets(topology));
    return topology;
}

Result<deploy::Reports> probe_new_hosts(Environment& env, const site::Topology& topology) {
    deploy::Errand request;
    deploy::Questions& questions = request.look.emplace();
    questions.inventory = questions.pools = true;
    auto answers = ask_all(env, topology.nodes, request);
    if (!answers) {
        return fail(answers.error().in("every host must be reachable as root over ssh"));
    }
    deploy::Reports reports;
    for (auto& [node, answer] : *answers) {
        reports[node] = std::move(answer.report);
    }
    return reports;
}

/// Through getent(1), because getaddrinfo(3) has no deadline. IPv4 addresses come first, so that
/// dual-stack hosts agree on a family.
deploy::ResolvedNames resolve_host_names(Environment& env, const site::Topology& topology) {
    deploy::ResolvedNames resolved;
    for (const site::Node& node : topology.nodes) {
        const std::string output = env.commands
                                       .run_ok({{"getent", "ahosts", node.name}, {}, {}},
                                               env.deadline(name_lookup_timeout))
                                       .value_or("");
        auto& ips = resolved[node.name];
        for (const std::string_view line : lines(output)) {
            ips.emplace_back(line.substr(0, line.find(' ')));
        }
        std::stable_partition(ips.begin(), ips.end(), [](const std::string& ip) {
            return ip.find(':') == std::string::npos;
        });
    }
    return resolved;
}

/// JSON with as many members on a line as fit.
std::string compact_json(const Json& value, std::size_t indent = 0) {
    constexpr std::size_t width = 100;
    constexpr std::size_t for_key = 16;
    if (!value.is_structured() || value.empty()) {
        return value.dump();
    }
    std::vector<std::string> members;
    std::vector<std::string> rows;
    bool row_is_open = false;
    for (const auto& item : value.items()) {
        const std::string& member =
            members.emplace_back((value.is_object() ? Json(item.key()).dump() + ": " : "") +
                                 compact_json(item.value(), indent + 2));
        const bool simple = indent > 0 && member.find('{') == std::string::npos;
        if (row_is_open && simple && indent + rows.back().size() + member.size() + 5 <= width) {
            rows.back() += ", " + member;
        } else {
            rows.push_back(member);
        }
        row_is_open = simple;
    }
    std::string inside = " " + join(members, ", ") + " ";
    if (indent + for_key + inside.size() > width) {
        const std::string margin = "\n" + std::string(indent, ' ');
        inside = margin + "  " + join(rows, "," + margin + "  ") + margin;
    }
    return value.is_object() ? "{" + inside + "}" : "[" + inside + "]";
}

/// What `check` says about TEXT. An error among its findings is returned as the error.
Result<std::vector<site::Finding>> validate_new_topology(const std::string& text) {
    const auto loaded = TRY(config::parse_topology(text));
    auto findings = loaded.topology ? site::check(*loaded.topology) : loaded.findings;
    for (const site::Finding& finding : findings) {
        if (finding.severity == site::Severity::error) {
            return fail(ErrorKind::invalid_config,
                        fmt::format("the topology would be invalid: {}: {}. {}", finding.where,
                                    finding.problem, finding.remedy));
        }
    }
    return findings;
}

/// link(2) never replaces a file, and publishes this one only when it is complete.
Status create_topology_file(const std::string& path, const std::string& text) {
    const auto directory = std::filesystem::absolute(path).parent_path();
    if (std::error_code ignored; !std::filesystem::exists(directory, ignored)) {
        TRY(make_state_folder(directory));
    }
    const std::string draft = fmt::format("{}.{}", path, deploy::random_hex(8));
    TRY(replace_file(draft, text));
    const int error = ::link(draft.c_str(), path.c_str()) == 0 ? 0 : errno;
    remove_file(draft);
    return error == 0
               ? Status()
               : fail(error == EEXIST ? topology_exists(path) : error_from_errno(error, path));
}

void report_new_hosts(Environment& env, const site::Topology& topology,
                      const deploy::Reports& reports) {
    std::vector<Row> rows{
        {{"HOST"}, {"SITE"}, {"MEMORY"}, {"CPUS"}, {"ADDRESSES"}, {"POOL"}, {"BRIDGES"}}};
    for (const site::Node& node : topology.nodes) {
        const deploy::NodeReport& host = reports.at(node.name);
        std::vector<std::string> bridges;
        for (const deploy::Interface& interface : host.inventory.interfaces) {
            if (interface.bridge) {
                bridges.push_back(interface.name);
            }
        }
        rows.push_back({{node.name},
                        {node.site},
                        {fmt::format("{} MiB", host.memory_mib)},
                        {std::to_string(host.inventory.cpus)},
                        {join(node.addresses(), ",")},
                        {node.storage ? node.pool : "-"},
                        {bridges.empty() ? "-" : join(bridges, ",")}});
    }
    env.reporter.note(join(table_lines(rows, false), "\n"));
    if (topology.xen()) {
        env.reporter.note("The hosts run Xen, which migrates a guest's memory without encryption.");
    }
}

void report_idle_storage(Environment& env, const site::Topology& topology,
                         const deploy::Reports& reports) {
    for (const std::string& site : topology.sites) {
        const auto hosts = std::ssize(deploy::replica_hosts(topology, reports, site));
        if (std::ranges::count(topology.luns, site, &site::Lun::home) < hosts) {
            env.reporter.warning(fmt::format(
                "notice: {0} has {1} storage nodes; to use them all, give {1} addresses "
                "in --lun-ip {0}=IP,...",
                site, hosts));
        }
    }
}

struct Draft {
    site::Topology topology;
    deploy::Reports reports;
};

Result<Draft> draft_topology(Environment& env, const InitRequest& request) {
    const auto hosts = TRY(or_bad_request(topology_from_options(request)));
    const auto requested = TRY(with_witness(env, hosts, request.witness));
    auto reports = TRY(probe_new_hosts(env, requested));
    auto topology =
        deploy::complete_topology(requested, reports, resolve_host_names(env, requested),
                                  request.cluster_networks, request.portal_networks);
    if (!topology) {
        const Error& error = topology.error();
        return error.kind == ErrorKind::invalid_config ? bad_request(error) : fail(error);
    }
    TRY(discover_fence_devices(env, request, *topology));
    TRY(or_bad_request(check_fencing_secrets(*topology)));
    if (request.portal_networks.empty() &&
        site::capabilities_of(topology->luns.front()).several_paths) {
        env.reporter.warning(
            "notice: a host's QEMU has no iSCSI driver, so the LUNs use multipath instead of "
            "--lun-ip; to avoid that, install qemu-block-extra and run init again");
    }
    report_idle_storage(env, *topology, reports);
    if (!request.thick) {
        topology = deploy::with_thin_pools(*std::move(topology), reports);
    }
    topology->policy.ssh_trust = !request.no_ssh_trust;
    return Draft{*std::move(topology), std::move(reports)};
}

} // namespace

Result<Locks> locks(Environment& /*env*/, const InitRequest& /*request*/) {
    return Locks{Locks::Mode::none};
}

Result<Plan> plan(Environment& env, const InitRequest& request) {
    const std::string& path = env.topology_file;
    if (std::error_code ignored; !env.options.dry_run && std::filesystem::exists(path, ignored)) {
        return fail(topology_exists(path));
    }
    const auto [topology, reports] = TRY(draft_topology(env, with_absolute_paths(request)));
    Json document = Json::parse(config::to_text(topology));
    document.erase("corosync"); // only defaults
    const std::string text = compact_json(document);
    const auto findings = TRY(or_bad_request(validate_new_topology(text)));
    env.reporter.result("file", path);
    env.reporter.result("written", false);
    env.reporter.result("topology", document);
    if (env.options.dry_run) { // the output is a valid topology file
        env.reporter.result("findings", to_json(findings));
        env.reporter.note(text);
    } else {
        report_new_hosts(env, topology, reports);
        env.reporter.findings(findings);
    }
    const auto write = [&env, path, text] {
        return create_topology_file(path, text + "\n").map([&] {
            env.reporter.result("written", true);
        });
    };
    return Plan{{{.node = env.node,
                  .name = "write the topology",
                  .run = write,
                  .quiet = env.options.dry_run}},
                fmt::format("{}Wrote {}. Next, run \"twinsite deploy\".",
                            describe_resilience(topology), path)};
}

} // namespace twinsite::operations
