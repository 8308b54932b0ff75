#include "cli/commands/setup.hpp"

#include "cli/frontend/output.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/migration.hpp>
#include <twinsite/operations/certificates.hpp>
#include <twinsite/operations/provision.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

enum class Reply { required, optional };

Result<std::string> prompt_line(const std::string& question, Reply reply = Reply::required) {
    std::string line;
    do {
        fmt::print(stderr, "{}: ", question);
        if (!std::getline(std::cin, line)) {
            fmt::print(stderr, "\n");
            return fail(ErrorKind::invalid_config, "the input ended; nothing was written");
        }
    } while (reply == Reply::required && trim(line).empty());
    return std::string(trim(line));
}

bool has_assignment(const std::vector<std::string>& given, const std::string& key) {
    return std::ranges::any_of(
        given, [&](const std::string& each) { return each.starts_with(key + "="); });
}

Status prompt_assignment(std::vector<std::string>& given, const std::string& key,
                         const std::string& question, Reply reply = Reply::required) {
    if (!has_assignment(given, key)) {
        if (const std::string value = TRY(prompt_line(question, reply)); !value.empty()) {
            given.push_back(key + "=" + value);
        }
    }
    return {};
}

Status prompt_fence_devices(operations::InitRequest& request, const site::Topology& hosts) {
    std::set<std::string> asked;
    for (const site::Node& node : hosts.nodes) {
        if (has_assignment(request.bmcs, node.name)) {
            continue;
        }
        if (asked.insert(node.site).second) {
            TRY(prompt_assignment(request.pdus, node.site,
                                  fmt::format("Address of the PDU in {} (empty to use BMCs{})",
                                              node.site,
                                              request.witness.empty() ? "" : " or watchdogs"),
                                  Reply::optional));
        }
        if (has_assignment(request.pdus, node.site)) {
            TRY(prompt_assignment(
                request.outlets, node.name,
                fmt::format("All outlets that feed {}, separated by commas", node.name)));
        } else if (request.bmc.user.empty() && !request.witness.empty()) {
            TRY(prompt_assignment(
                request.bmcs, node.name,
                fmt::format("Address of the BMC of {} (empty to use only its watchdog)", node.name),
                Reply::optional));
        } else {
            TRY(prompt_assignment(request.bmcs, node.name, "Address of the BMC of " + node.name,
                                  request.bmc.user.empty() ? Reply::required : Reply::optional));
        }
    }
    return {};
}

Status prompt_credentials(deploy::InitRequest& request) {
    const bool pdus = !request.pdus.empty();
    const bool bmcs = !request.bmcs.empty();
    if (request.snmp.user.empty() &&
        ((pdus && request.snmp.version == "3") || (bmcs && request.bmc.user.empty()))) {
        request.snmp.user = TRY(prompt_line("User name on the fence devices"));
    }
    if (request.snmp.secret_file.empty() && (pdus || (bmcs && request.bmc.secret_file.empty()))) {
        request.snmp.secret_file =
            TRY(prompt_line("Path of the file that contains their password"));
    }
    return {};
}

Status prompt_for_missing(operations::InitRequest& request) {
    while (request.sites.size() < 2) {
        const std::string site = TRY(prompt_line(
            fmt::format("Name of the {} site", request.sites.empty() ? "first" : "second")));
        TRY(prompt_assignment(request.sites, site,
                              fmt::format("Hosts in {}, separated by commas", site)));
    }
    const site::Topology hosts = TRY(deploy::requested_hosts(request));
    TRY(prompt_fence_devices(request, hosts));
    TRY(prompt_credentials(request));
    if (!request.portal_networks.empty()) {
        return {};
    }
    for (const std::string& site : hosts.sites) {
        TRY(prompt_assignment(request.lun_ips, site,
                              "Unused IP address in the storage network for the LUN of " + site));
    }
    return {};
}

Result<Exit> list_certificates(Context& context) {
    const site::Topology topology = TRY(operations::load_topology(context.env));
    operations::Machines machines(context.env, topology);
    const Status probed = operations::probe_certificates(machines);
    Json list = Json::array();
    std::vector<Row> rows{{{"NODE"}, {"EXPIRES"}, {"MANAGED BY"}, {"FILE"}}};
    for (const auto& each : deploy::list_certificates(topology, machines.reports())) {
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
        deploy::check_certificates(topology, machines.reports(), context.env.unix_time_ms() / 1000);
    const Json document{{"certificates", list}, {"findings", to_json(findings)}};
    if (!context.json) {
        fmt::print("{}\n", join(table_lines(rows, context.colour), "\n"));
        print_findings(context, findings);
    }
    if (!probed) {
        return report(context, probed.error(), Exit::findings, document);
    }
    if (context.json) {
        print_json(document);
    }
    return exit_for(findings);
}

} // namespace

void add_init_command(Command& root) {
    Command& init = root.command("init", "Probe the hosts over ssh and write a first topology");
    auto& request = init.runs<operations::InitRequest>({.immediate = true});
    const auto option = [&init](const char* name, const char* type, auto& value, const char* help,
                                std::vector<std::string> choices = {}) {
        init.options.push_back({name, &value, help, false, type, std::move(choices)});
        init.options.back().show_default = !value.empty();
    };
    option("--site", "SITE=HOST,...", request.sites, "A site and its hosts; once for each site");
    option("--lun-ip", "SITE=IP,...", request.lun_ips,
           "An unused address in the storage network for each storage node of the site");
    option("--portal-network", "CIDR,...", request.portal_networks,
           "Instead of --lun-ip: the networks of one fabric for multipath LUNs; once or twice");
    option("--pdu", "SITE=ADDRESS,...", request.pdus, "The PDUs of a site");
    option("--outlet", "HOST=OUTLET,...", request.outlets,
           "All outlets that feed a host; ADDRESS:OUTLET if its site has several PDUs");
    option("--fence-user", "USER", request.snmp.user, "User name on the fence devices");
    option("--fence-secret-file", "FILE", request.snmp.secret_file,
           "File with mode 0600 that contains the password or SNMP community");
    option("--snmp-version", "VERSION", request.snmp.version, "SNMP version of the PDUs",
           {"1", "2c", "3"});
    option("--snmp-auth", "PROTOCOL", request.snmp.auth, "SNMPv3 authentication protocol");
    option("--snmp-priv", "PROTOCOL", request.snmp.priv, "SNMPv3 privacy protocol");
    option("--bmc", "HOST=ADDRESS", request.bmcs,
           "The BMC of a host; with --bmc-user and --bmc-secret-file, init asks the hosts");
    option("--bmc-type", "TYPE", request.bmc.type, "Protocol of the BMCs", {"ipmi", "redfish"});
    option("--bmc-user", "USER", request.bmc.user, "User name on the BMCs; default: --fence-user");
    option("--bmc-secret-file", "FILE", request.bmc.secret_file,
           "Password file for the BMCs; default: --fence-secret-file");
    init.options.push_back({"--bmc-self-signed", &request.bmc.self_signed,
                            "Do not verify the certificates of Redfish BMCs"});
    option("--witness", "HOST", request.witness,
           "Debian host at a third site for etcd; selects the policy arbitrated");
    init.options.push_back({"--software-watchdog", &request.software_watchdog,
                            "Accept a software watchdog as a host's only fencing"});
    init.options.push_back({"--single-link", &request.single_link,
                            "Accept one Corosync link for hosts that rely on their watchdog"});
    option("--cluster", "NAME", request.cluster, "Name of the cluster");
    option("--cluster-network", "CIDR", request.cluster_networks,
           "A network for Corosync; default: that of the host names, then the storage network");
    init.options.push_back(
        {"--link-mbit", &request.link_mbit,
         "Speed of the link between the sites in Mbit/s, for resyncs and timeouts"});
    init.options.back().range = {1, 10'000'000};
    option("--pool", "HOST=VG[/THIN]", request.pools,
           "Volume group or thin pool for the disks; default: the one with the most free space");
    init.options.push_back({"--thick", &request.thick,
                            "Create thick volumes instead of a thin pool in the volume group"});
    init.options.push_back(
        {"--no-ssh-trust", &request.no_ssh_trust, "Do not let the nodes log in to each other"});
    init.validate = [&request](const Context& context) {
        std::error_code ignored; // the operation refuses an existing file
        const bool prompts = ::isatty(STDIN_FILENO) == 1 &&
                             (context.env.options.dry_run ||
                              !std::filesystem::exists(context.env.topology_file, ignored));
        const Status complete = prompts ? prompt_for_missing(request) : Status();
        return complete ? "" : complete.error().message;
    };
}

void add_certificate_commands(Command& root) {
    Command& parent =
        root.command("certificate", "List or renew the TLS certificates for live migration");
    parent.command("list", "Show each node's certificates and when they expire").action =
        list_certificates;
    Command& renew = parent.command("renew", "Reissue the certificates that twinsite manages");
    auto& request = renew.runs<operations::RenewCertificatesRequest>();
    renew.options.push_back({"--scheduled", &request.scheduled,
                             "Only those that are due, on this node and on the remote nodes"});
}

} // namespace twinsite::cli
