// The commands that stop and start a site or the whole cluster.
#include "cli/frontend/command.hpp"

#include <twinsite/operations/power.hpp>

namespace twinsite::cli {

namespace {

/// "all" must be spelled out, so that an empty shell variable cannot stop the whole cluster.
void declare_power_scope(Command& command, std::string& site) {
    auto& scope = command.values<std::string>();
    command.options = {{.names = "SCOPE",
                        .target = &scope,
                        .help = "all or site",
                        .required = true,
                        .choices = {"all", "site"}},
                       {"NAME", &site, "The site's name in the topology"}};
    command.validate = [&scope, &site, name = command.name](Context& /*context*/) {
        return (scope == "all") == site.empty() ? ""
                                                : name + R"(: specify either "all" or "site NAME")";
    };
}

void declare_cluster_shutdown(Command& command) {
    auto& request = command.runs<operations::ShutdownRequest>({.restarts = true});
    declare_power_scope(command, request.site);
    command.options.push_back(
        {.names = "--force",
         .target = &request.force,
         .help = "Destroy guests that do not shut down in time; implies --allow-restarts",
         .incidental = true});
    command.options.push_back({"--no-poweroff", &request.no_poweroff,
                               "Stop the cluster services, but leave the nodes running"});
}

void declare_cluster_startup(Command& command) {
    auto& request = command.runs<operations::StartupRequest>({.restarts = true});
    declare_power_scope(command, request.site);
    command.options.push_back({.names = "--without",
                               .target = &request.without,
                               .help = "Do not wait for these nodes or this site",
                               .commas = true,
                               .incidental = true});
}

void declare_ups(Command& command) {
    auto& request = command.runs<operations::UpsRequest>({.restarts = true});
    command.options = {
        {"UPS", &request.names, "Each UPS that supplies this site, as NAME@HOST"},
        {"--record", &request.record, "Only record whether this site is on battery"},
        {.names = "--critical",
         .target = &request.critical,
         .help = "The battery is low: shut down this site or, if necessary, the cluster",
         .excludes = {"--record"}}};
}

} // namespace

void add_power_commands(Command& root) {
    declare_cluster_shutdown(root.command("shutdown", "Power off a site or the whole cluster"));
    declare_cluster_startup(
        root.command("startup", "Start a site or the cluster after a shutdown"));
    declare_ups(root.command("ups", "Evacuate this site while its UPS is on battery"));
}

} // namespace twinsite::cli
