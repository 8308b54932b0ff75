// Acts on the current state of the UPS, so NUT's notifications may be repeated or arrive late.
#include "lib/operations/power/evacuation.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/operations/power.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/power.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace powering {
namespace {

/// A calibration run discharges the battery although line power is available.
Result<bool> has_line_power(Environment& env, const std::string& ups) {
    const auto output = env.commands.run({{"upsc", ups, "ups.status"}, {}, {}},
                                         env.deadline(std::chrono::seconds(15)));
    if (!output) {
        return fail(output.error());
    }
    if (!output->ok()) { // the cause follows a notice about TLS
        return fail(ErrorKind::unreachable, one_line(trim(output->err), 200));
    }
    const Names flags = split(output->out);
    if (!is_among(flags, "OB") && !is_among(flags, "OL") && !is_among(flags, "OFF")) {
        return fail(ErrorKind::protocol,
                    fmt::format("ups.status is \"{}\"", printable(trim(output->out))));
    }
    return is_among(flags, "CAL") || (!is_among(flags, "OB") && !is_among(flags, "OFF"));
}

Result<bool> is_on_battery(Environment& env, const Names& supplies) {
    Result<bool> on_battery = true;
    for (const std::string& ups : supplies) {
        const auto line_power = has_line_power(env, ups);
        if (!line_power) {
            on_battery = fail(line_power.error().in("the state of the UPS " + ups + " is unknown"));
        } else if (*line_power) {
            return false;
        }
    }
    return on_battery;
}

struct SitePower {
    std::string name{};
    Names nodes{};
    bool on_battery = false; ///< as recorded in the CIB
    bool in_service = false; ///< a node is online and not drained
    bool evacuated = false;  ///< because of its UPS
};

/// The local site, and the other one.
std::pair<SitePower, SitePower> power_of_sites(const site::Topology& topology, const Live& live,
                                               const std::string& local) {
    std::pair<SitePower, SitePower> sites;
    const auto drained = site::nodes_in_standby(live.cib);
    for (const site::Node& node : topology.nodes) {
        SitePower& its = node.site == local ? sites.first : sites.second;
        const site::NodeState* state = live.state.node(node.name);
        its.name = node.site;
        its.nodes.push_back(node.name);
        its.on_battery |=
            !site::power_attribute(live.cib, node.name, site::battery_attribute).empty();
        its.in_service |= state != nullptr && state->online && !drained.contains(node.name);
        its.evacuated |=
            site::power_attribute(live.cib, node.name, site::drained_by_attribute) == "ups";
    }
    return sites;
}

Step battery_record_step(Environment& env, const SitePower& local, bool on_battery) {
    return {.name = fmt::format("record that {} is on {}", local.name,
                                on_battery ? "battery" : "line power"),
            .run = [&env, nodes = local.nodes, on_battery] {
                return edit_between_migrations(env, [&](site::Xml& cib) {
                    for (const std::string& node : nodes) {
                        site::set_power_attribute(cib, node, site::battery_attribute,
                                                  on_battery ? "true" : "");
                    }
                    return Status();
                });
            }};
}

Plan steps_for_supply(Environment& env, const site::Topology& topology, const SitePower& local,
                      const SitePower& other) {
    Plan result;
    const auto leave = [&](const SitePower& source) {
        result.add({.name = "evacuate " + source.name,
                    .effect = env.options.allow_restarts ? Effect::destructive : Effect::change,
                    .run = [&env, topology, nodes = source.nodes] {
                        return evacuate(env, topology, nodes, "ups", env.options.allow_restarts);
                    }});
    };
    if (local.on_battery) {
        if (local.in_service && other.in_service && !other.on_battery) {
            leave(local);
        } else if (local.in_service) {
            env.reporter.note(fmt::format("It is not evacuated, because the other site is {}.",
                                          other.on_battery ? "also on battery" : "out of service"));
        }
        return result;
    }
    if (local.evacuated) {
        result.add(
            {.name = fmt::format("return {} to service", local.name),
             .run = [&env, nodes = local.nodes] { return end_evacuation(env, nodes, {"ups"}); }});
    }
    // The other site gets no notification when this one's power returns.
    if (other.on_battery && other.in_service && (local.in_service || local.evacuated)) {
        leave(other);
    }
    return result;
}

Result<Plan> steps_for_low_battery(Environment& env, const site::Topology& topology,
                                   const std::string& name) {
    const Live live = TRY(read_cluster(env));
    const auto [local, other] = power_of_sites(topology, live, name);
    const bool self_fences = env.cluster.acts() &&
                             topology.policy.isolation != site::Isolation::keep_home &&
                             env.cluster.quorum()
                                 .map([&](const site::Quorum& quorum) {
                                     return !site::check_quorum_without(topology, quorum, name);
                                 })
                                 .value_or(false);
    const bool everything =
        self_fences || !other.in_service || (other.on_battery && local.in_service);
    env.reporter.note(fmt::format("The battery of {} is low: shutting down {}.", name,
                                  everything ? "the whole cluster" : "the site"));
    return plan(env, ShutdownRequest{.site = everything ? "" : name, .force = true});
}

} // namespace
} // namespace powering

Result<Plan> plan(Environment& env, const UpsRequest& request) {
    if (request.names.empty() && !request.critical) {
        return bad_request("specify the site's UPS, such as ups@192.0.2.5");
    }
    for (const std::string& name : request.names) {
        if (name.empty() || name.front() == '-' || split(name) != std::vector{name}) {
            return bad_request(
                fmt::format("\"{}\" is not of the form UPS[@HOST[:PORT]]", printable(name)));
        }
    }
    const auto topology = TRY(load_topology(env));
    const site::Node* here = topology.node(env.node);
    if (here == nullptr) {
        return fail(ErrorKind::conflict,
                    env.node + " is not in the topology: run the command on a node that the UPS "
                               "supplies");
    }
    if (request.critical) {
        return powering::steps_for_low_battery(env, topology, here->site);
    }
    const bool on_battery = TRY(powering::is_on_battery(env, request.names));
    env.reporter.note(
        fmt::format("{} is on {}.", here->site, on_battery ? "battery" : "line power"));
    const Live live = TRY(read_cluster(env));
    auto [local, other] = powering::power_of_sites(topology, live, here->site);
    Plan result;
    if (std::exchange(local.on_battery, on_battery) != on_battery) {
        result.add(powering::battery_record_step(env, local, on_battery));
    }
    if (!request.record) {
        result.append(powering::steps_for_supply(env, topology, local, other));
    }
    TRY(result.steps.empty() ? Status() : powering::check_writable(env, topology, live));
    if (const auto timeout = env.options.wait) {
        result.add({.name = "wait for Pacemaker", .effect = Effect::none, .run = [&env, timeout] {
                        return wait_until_settled(env, *timeout);
                    }});
    }
    return result;
}

/// A low battery cannot wait for a backup or an upgrade.
Result<Locks> locks(Environment& /*env*/, const UpsRequest& request) {
    if (request.record) {
        return Locks{Locks::Mode::none};
    }
    return Locks{request.critical ? Locks::Mode::none : Locks::Mode::shared,
                 {powering::lock_object}};
}

} // namespace twinsite::operations
