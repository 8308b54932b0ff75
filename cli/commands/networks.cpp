// `network add` and `network remove`, and the hidden commands that set up and probe networks.
#include "cli/frontend/output.hpp"

#include <twinsite/operations/networks.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

void declare_network_add(Command& add) {
    site::Network& network = add.runs<operations::AddNetworkRequest>().network;
    add.object = {"network", &network.name};
    add.options = {
        {"NAME", &network.name, "Name of the network", true},
        {"--bridge", &network.bridge, "Linux or Open vSwitch bridge of the hosts", false, "BRIDGE"},
        {.names = "--uplink",
         .target = &network.uplink,
         .help = "Interface or bond of the hosts",
         .type = "INTERFACE",
         .excludes = {"--bridge"}},
        {.names = "--vlan",
         .target = &network.vlan,
         .help = "VLAN ID (default: untagged)",
         .range = {{1, 4094}}}};
    add.validate = [&network](Context&) {
        return network.bridge.empty() && network.uplink.empty() ? "--bridge or --uplink is required"
                                                                : "";
    };
}

void declare_network_probe(Command& command) {
    auto& probe = command.values<deploy::FrameProbe>();
    command.options = {{"TOKEN", &probe.token, "Identifies this probe", true},
                       {"NUMBER", &probe.own, "Of this host", true},
                       {"HOSTS", &probe.hosts, "How many take part", true},
                       {"BRIDGE", &probe.bridges, "The bridges to probe", true}};
    command.action = [&probe](Context& context) {
        print_json(operations::answer_network_probe(context.env, probe));
        return Exit::fine;
    };
}

} // namespace

void add_network_commands(Command& root) {
    Command& network = root.command("network", "List, add or remove the guests' networks");
    declare_network_add(network.command("add", "Add a network, and create it on all hosts"));
    Command& remove = network.command("remove", "Remove a network that no VM uses");
    std::string& name = remove.runs<operations::RemoveNetworkRequest>().name;
    remove.object = {"network", &name};
    remove.options = {{"NAME", &name, "Name of the network", true}};

    declare_network_probe(root.command("probe-networks", ""));
    root.command("set-up-networks", "").action = [](Context& context) {
        return operations::set_up_local_networks(context.env).map([] { return Exit::fine; });
    };
}

} // namespace twinsite::cli
