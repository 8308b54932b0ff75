// The command lines of the commands that set up and maintain nodes.
#pragma once

#include "cli/common_arguments.hpp"
#include "cli/fleet.hpp"
#include "cli/setup/certificates.hpp"
#include "cli/setup/init.hpp"

#include <memory>

namespace twinsite::cli {

inline void describe_init(CLI::App& app, Arguments& all) {
    auto* init = app.add_subcommand("init", "Probe the hosts over ssh and write a first topology");
    const auto how = std::make_shared<InitOptions>();
    deploy::InitRequest& request = how->request;
    const auto option = [init](const char* name, const char* type, auto& value, const char* help) {
        return init->add_option(name, value, help)->type_name(type)->allow_extra_args(false);
    };
    option("--site", "SITE=HOST,...", request.sites, "A site and its hosts; once for each site");
    option("--lun-ip", "SITE=IP", request.lun_ips,
           "An unused address in the storage network for the site's LUN");
    option("--pdu", "SITE=ADDRESS,...", request.pdus, "The PDUs of a site");
    option("--outlet", "HOST=OUTLET,...", request.outlets,
           "All outlets that feed a host; ADDRESS:OUTLET if its site has several PDUs");
    option("--fence-user", "USER", request.snmp.user, "User name on the fence devices");
    option("--fence-secret-file", "FILE", request.snmp.secret_file,
           "File with mode 0600 that contains the password or SNMP community");
    option("--snmp-version", "VERSION", request.snmp.version, "SNMP version of the PDUs")
        ->check(CLI::IsMember({"1", "2c", "3"}))
        ->capture_default_str();
    option("--snmp-auth", "PROTOCOL", request.snmp.auth, "SNMPv3 authentication protocol")
        ->capture_default_str();
    option("--snmp-priv", "PROTOCOL", request.snmp.priv, "SNMPv3 privacy protocol")
        ->capture_default_str();
    option("--bmc", "HOST=ADDRESS", request.bmcs, "The BMC of a host");
    option("--bmc-type", "TYPE", request.bmc.type, "Protocol of the BMCs")
        ->check(CLI::IsMember({"ipmi", "redfish"}))
        ->capture_default_str();
    option("--bmc-user", "USER", request.bmc.user, "User name on the BMCs; default: --fence-user");
    option("--bmc-secret-file", "FILE", request.bmc.secret_file,
           "Password file for the BMCs; default: --fence-secret-file");
    init->add_flag("--bmc-self-signed", request.bmc.self_signed,
                   "Do not verify the certificates of Redfish BMCs");
    option("--cluster", "NAME", request.cluster, "Name of the cluster")->capture_default_str();
    option("--cluster-network", "CIDR", request.cluster_networks,
           "A network for Corosync; default: that of the host names, then the storage network");
    option("--pool", "HOST=VG[/THIN]", request.pools,
           "Volume group or thin pool for the disks; default: the one with the most free space");
    init->add_flag("--dry-run", how->dry_run, "Print the topology instead of writing it");
    init->callback(
        [&all, how] { all.action = [&all, how] { return run_init(all.options, *how); }; });
}

inline void describe_certificates(CLI::App& app, Arguments& all) {
    auto* certificate =
        app.add_subcommand("certificate", "List or renew the TLS certificates for live migration");
    certificate->require_subcommand(1);
    certificate->add_subcommand("list", "Show each node's certificates and when they expire")
        ->callback([&all] { all.action = [&all] { return run_certificate_list(all.options); }; });
    auto* renew =
        certificate->add_subcommand("renew", "Reissue the certificates that twinsite manages");
    const auto yes = std::make_shared<bool>(false);
    renew->add_flag("--yes", *yes, only_shown);
    renew->callback([&all, yes] {
        all.action = [&all, yes] { return run_certificate_renew(all.options, *yes); };
    });
}

inline void describe_deploy(CLI::App& app, Arguments& all) {
    describe_init(app, all);
    auto* deploy =
        app.add_subcommand("deploy", "Set up and start the cluster on all nodes over ssh");
    deploy->add_flag("--yes", all.deploy.yes, only_shown);
    deploy->add_flag("--dry-run", all.deploy.dry_run, "Show the commands only")->excludes("--yes");
    add_use_disk(deploy, all.deploy.use_disks);
    deploy->add_flag("--test-fencing", all.deploy.test_fencing,
                     "Afterwards, drain and power-cycle each node except this one");
    deploy->callback(
        [&all] { all.action = [&all] { return run_deploy(all.options, all.deploy); }; });

    auto* sync =
        app.add_subcommand("sync", "Copy this node's configuration to all others and reload it");
    sync->add_flag("--yes", all.sync_yes, only_shown);
    sync->callback([&all] { all.action = [&all] { return run_sync(all.options, all.sync_yes); }; });

    describe_certificates(app, all);

    app.add_subcommand("on-node", "Execute a request of deploy or sync from standard input")
        ->group("")
        ->callback([&all] { all.action = [] { return static_cast<Exit>(run_on_node()); }; });
    app.add_subcommand("busy", "Report whether a command on this node is changing the cluster")
        ->group("")
        ->callback([&all] { all.action = run_busy; });
}

inline void describe_maintain(CLI::App& app, Arguments& all) {
    auto* maintain = app.add_subcommand(
        "maintain", "Upgrade or reboot one node at a time while the VMs keep running");
    MaintainOptions& how = all.maintain;
    maintain->add_option("--each", how.command,
                         "Program and arguments to run on each drained node, without a shell");
    maintain->add_flag("--reboot", how.reboot, "Reboot each node");
    maintain->add_option("--nodes", how.nodes, "Maintain only these nodes")
        ->delimiter(',')
        ->allow_extra_args(false);
    maintain
        ->add_option("--wait", how.wait_s,
                     "Seconds to wait for a reboot and for replicas to resync")
        ->capture_default_str()
        ->check(CLI::Range(1U, 1U << 20));
    maintain->add_flag("--yes", how.yes, only_shown);
    maintain->add_flag("--dry-run")
        ->description("Only show the steps, and how long they take")
        ->excludes("--yes");
    maintain->callback([&all] {
        if (all.maintain.command.empty() && !all.maintain.reboot) {
            throw CLI::ValidationError("maintain", "specify --each COMMAND, --reboot or both");
        }
        all.action = [&all] { return run_maintain(all.options, all.maintain); };
    });
}

inline void describe_nodes(CLI::App& app, Arguments& all) {
    auto* node = app.add_subcommand("node", "Add, replace or remove nodes");
    node->require_subcommand(1);
    auto* add = node->add_subcommand("add", "Add hosts to the cluster");
    add->add_option("NODE", all.add_nodes.nodes,
                    "NAME like=NODE addr=ADDRESS... outlet=PDU:OUTLET... [bmc=ADDRESS] "
                    "[memory_mib=N] [cpus=N] [remote=true], for each")
        ->required();
    add->add_flag("--yes", all.add_nodes.yes, only_shown);
    add->callback(
        [&all] { all.action = [&all] { return run_node_add(all.options, all.add_nodes); }; });

    auto* replace = node->add_subcommand("replace", "Replace a node with a newly installed host");
    replace->add_option("NAME", all.replaced_node, "The node's name")->required();
    add_use_disk(replace, all.deploy.use_disks);
    replace->add_flag("--yes", all.deploy.yes, only_shown);
    replace->callback([&all] {
        all.action = [&all] {
            return run_node_replace(all.options, all.replaced_node, all.deploy);
        };
    });

    auto* remove =
        node->add_subcommand("remove", "Drain nodes and remove them from the cluster permanently");
    remove->add_option("NAME", all.remove_nodes.names, "Names of the nodes")->required();
    remove->add_option("--confirm", all.remove_nodes.again, "Repeat the names to confirm")
        ->required()
        ->delimiter(',')
        ->allow_extra_args(false);
    remove->add_flag("--yes", all.remove_nodes.yes, only_planned);
    remove->callback(
        [&all] { all.action = [&all] { return run_node_remove(all.options, all.remove_nodes); }; });
}

} // namespace twinsite::cli
