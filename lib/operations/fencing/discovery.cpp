#include "lib/operations/fencing/discovery.hpp"

#include "lib/operations/fencing/watchdogs.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

void discover_bmc(Environment& env, const InitRequest& request, site::Node& node) {
    const auto output = env.remote.run(node.name, {{"ipmitool", "lan", "print"}, {}});
    site::Bmc bmc = request.bmc;
    bmc.address = output ? bmc_address_in(output->out) : ""; // it may fail at a later setting
    if (bmc.address.empty()) {
        return;
    }
    if (bmc.user.empty() || bmc.secret_file.empty()) {
        env.reporter.warning(fmt::format("notice: {} has a BMC at {}; to fence it that way, too, "
                                         "run init with --bmc-user and --bmc-secret-file",
                                         node.name, bmc.address));
        return;
    }
    env.reporter.warning(fmt::format("notice: using the BMC of {} at {}", node.name, bmc.address));
    node.bmc = std::move(bmc);
}

/// For a host with another fence device, it is `deploy` that refuses an unusable watchdog.
Status discover_watchdog(Environment& env, const InitRequest& request, site::Node& node) {
    const std::string usual = std::exchange(node.watchdog, "");
    const auto devices = watchdogs_of(env, node);
    if (!node.cannot_be_fenced()) {
        node.watchdog = devices && !devices->empty() ? best_watchdog(*devices).path : usual;
        return {};
    }
    const auto found = TRY(devices);
    node.watchdog = TRY(choose_watchdog(node.name, found, request.software_watchdog));
    if (node.cluster_addresses.size() < 2 && !request.single_link) {
        return fail(ErrorKind::conflict,
                    node.name + " would have a single Corosync link, whose failure can reset it: "
                                "give --cluster-network for two networks, or add --single-link");
    }
    return {};
}

bool needs_operator(const site::Topology& topology, const site::Failure& failure) {
    const site::Outcome outcome = site::what_if(topology, failure);
    return outcome.needs_go_live ||
           std::ranges::count(outcome.luns, site::LunFate::down, &site::LunOutcome::fate) > 0;
}

std::string bullet_list(const char* title, const std::vector<std::string>& items) {
    return items.empty() ? "" : fmt::format("{}\n  - {}\n", title, join(items, "\n  - "));
}

} // namespace

std::string bmc_address_in(std::string_view settings) {
    for (const std::string_view line : lines(settings)) {
        const std::size_t colon = line.find(':');
        if (colon != std::string_view::npos && trim(line.substr(0, colon)) == "IP Address") {
            const std::string_view address = trim(line.substr(colon + 1));
            const bool numeric = address.find_first_not_of("0123456789.") == std::string_view::npos;
            return numeric && address != "0.0.0.0" ? std::string(address) : "";
        }
    }
    return "";
}

Status discover_fence_devices(Environment& env, const InitRequest& request,
                              site::Topology& topology) {
    for (site::Node& node : topology.nodes) {
        if (node.cannot_be_fenced()) {
            discover_bmc(env, request, node);
        }
        if (!request.witness.empty()) {
            TRY(discover_watchdog(env, request, node));
        } else if (node.cannot_be_fenced()) {
            return bad_request(fmt::format("{0} has no fence device, and \"ipmitool lan print\" "
                                           "shows no BMC there: add --bmc {0}=ADDRESS",
                                           node.name));
        }
    }
    return {};
}

std::string describe_resilience(const site::Topology& topology) {
    std::vector<std::string> automatic;
    std::vector<std::string> manual;
    std::vector<std::string> critical;
    for (const site::Node& node : topology.nodes) {
        if (needs_operator(topology, {.nodes = {node.name}, .unpowered = {node.name}})) {
            critical.push_back(node.name);
        }
    }
    if (critical.size() < topology.nodes.size()) {
        automatic.emplace_back(critical.empty() ? "a host's power failure"
                                                : "the power failure of any other host");
    }
    if (!critical.empty()) {
        manual.push_back("the power failure of " + join(critical, " or "));
    }
    const bool site_needs_operator = std::ranges::any_of(topology.sites, [&](const auto& site) {
        return needs_operator(topology, {.sites = {site}});
    });
    (site_needs_operator ? manual : automatic).emplace_back("a site failure");
    automatic.emplace_back("a network partition between the sites, which both keep running");
    std::vector<std::string> resets{"it cannot stop a VM or LUN"};
    if (topology.policy.isolation == site::Isolation::arbitrated) {
        const char* const lost = topology.nodes.size() == 2 ? "host" : "site";
        automatic.emplace_back("a witness outage");
        manual.push_back(fmt::format("the loss of a {} and the witness together", lost));
        manual.push_back(fmt::format("a {} failure during a network partition", lost));
        resets.push_back(fmt::format("it loses contact with the other {} and the witness", lost));
        resets.emplace_back("it hangs");
    } else if (topology.nodes.size() > 2) {
        resets.emplace_back("it hangs, or loses contact with all others");
    }
    return bullet_list("Without an operator, this cluster survives:", automatic) +
           bullet_list("An operator must run \"twinsite go-live\" after:", manual) +
           bullet_list("A host is reset, and its VMs restart, if:", resets);
}

} // namespace twinsite::operations
