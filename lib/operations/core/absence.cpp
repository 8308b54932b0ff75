#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <future>

namespace twinsite::operations {

namespace {

constexpr Milliseconds flag_write_timeout{30'000};

/// Saves a run of the scheduler on a healthy cluster.
bool has_only_members(const site::Xml& cib) {
    const site::Xml* status = cib.child("status");
    return status != nullptr && !status->children.empty() &&
           std::ranges::none_of(status->children, [](const site::Xml& node) {
               return node.get("in_ccm") == "false" || node.get("in_ccm") == "0" ||
                      node.get("crmd") == "offline" || node.get("crmd") == "0";
           });
}

/// A ban would take the resource away from a node that has returned and uses it.
Status check_nothing_runs(const site::ClusterState& state, const std::string& node,
                          const site::Backlog& missed) {
    std::vector<std::string> ids;
    std::ranges::transform(missed.vms, std::back_inserter(ids), site::vm_id);
    std::ranges::transform(missed.luns, std::back_inserter(ids), site::mirror_id);
    for (const std::string& id : ids) {
        const site::ResourceState* resource = state.resource(id);
        if (resource != nullptr && site::is_member(state, node) &&
            std::ranges::count(resource->running, node, &site::Instance::node) > 0) {
            return fail(
                ErrorKind::conflict,
                fmt::format("{} has just returned and runs {}; run the command again", node, id));
        }
    }
    return {};
}

/// When nodes rejoin, Pacemaker keeps the CIB with the highest admin_epoch, and otherwise the one
/// with more changes, which could be that of nodes that have been running on their own.
Status make_cib_prevail(Environment& env) {
    const site::Xml cib = TRY(env.cluster.read());
    const std::int64_t epoch = parse_integer(cib.get("admin_epoch"), 0, INT32_MAX - 1).value_or(0);
    return run_cluster_tool(env, cibadmin::set_admin_epoch(epoch + 1));
}

void raise_catch_up_flags(Environment& env, const site::Topology& topology,
                          const site::Backlogs& backlogs) {
    std::map<std::string, deploy::Errand> requests;
    for (const site::Node& node : topology.members()) {
        if (!backlogs.contains(node.name) && !env.absent.contains(node.name)) {
            requests[node.name].write = {{catch_up_flag, ""}};
        }
    }
    // Without a flag, the bans stay until "twinsite sync", and "twinsite status" says so.
    static_cast<void>(env.remote.ask_each(requests, flag_write_timeout));
}

} // namespace

site::NodeNames down_nodes(Environment& env) {
    const auto cib = env.cluster.read();
    if (!cib || has_only_members(*cib)) {
        return {};
    }
    const auto state = env.cluster.state_in(*cib);
    if (!state) {
        return {};
    }
    site::NodeNames down = site::down_nodes(
        *state, site::is_arbitrated(*cib) ? std::optional(env.cluster.arbiter()) : std::nullopt);
    down.erase(env.node);
    return down;
}

const site::NodeNames& absent_nodes(Environment& env) {
    env.absent.merge(down_nodes(env));
    std::erase_if(env.absent, [&](const std::string& node) { return env.awaited.contains(node); });
    return env.absent;
}

std::vector<site::Node> present_nodes(Environment& env, std::vector<site::Node> nodes) {
    const site::NodeNames& absent = absent_nodes(env);
    std::erase_if(nodes, [&](const site::Node& node) { return absent.contains(node.name); });
    return nodes;
}

std::vector<std::string> present_nodes(Environment& env, std::vector<std::string> names) {
    const site::NodeNames& absent = absent_nodes(env);
    std::erase_if(names, [&](const std::string& name) { return absent.contains(name); });
    return names;
}

Answers ask_each_briefly(Environment& env, std::map<std::string, deploy::Errand> requests,
                         Milliseconds timeout) {
    std::map<std::string, std::future<Result<deploy::Answer>>> doubtful;
    for (const std::string& node : down_nodes(env)) {
        if (auto request = requests.extract(node)) {
            const auto ask = [&env, node, errand = std::move(request.mapped()), timeout] {
                return env.remote.may_answer(node)
                           ? env.remote.ask_one(node, errand, timeout)
                           : Result<deploy::Answer>(fail(ErrorKind::unreachable, "it is down"));
            };
            doubtful.emplace(node, std::async(std::launch::async, ask));
        }
    }
    Answers answers = env.remote.ask_each(requests, timeout);
    for (auto& [node, answer] : doubtful) {
        answers.emplace(node, answer.get());
    }
    return answers;
}

Status check_not_partitioned(Environment& env) {
    const auto cib = env.cluster.read();
    if (!cib || !site::is_arbitrated(*cib)) {
        return {};
    }
    const auto why = site::change_may_be_lost(env.cluster.arbiter(), {});
    return why ? fail(ErrorKind::conflict, *why) : Status();
}

site::Backlogs read_backlogs(Environment& env) {
    return env.cluster.read().map(site::backlogs_in).value_or(site::Backlogs());
}

Status check_not_outdated(Environment& env) {
    return read_backlogs(env).contains(env.node)
               ? fail(ErrorKind::conflict,
                      fmt::format("{} has missed changes: wait until it has caught up, or run the "
                                  "command on a node that stayed online. If none is left, run "
                                  "\"twinsite sync --force --yes\" here to discard those changes",
                                  env.node))
               : Status();
}

Status record_backlogs(Environment& env, const site::Topology& topology,
                       const site::Backlogs& missed) {
    const site::Backlogs known = missed.empty() ? missed : read_backlogs(env);
    if (env.cluster.acts() && std::ranges::any_of(missed, [&](const auto& each) {
            return !known.contains(each.first);
        })) {
        TRY(make_cib_prevail(env));
    }
    site::Backlogs all;
    const auto add = [&](site::Xml& cib) -> Status {
        const site::Backlogs before = all = site::backlogs_in(cib);
        for (const auto& [node, more] : missed) {
            all[node].add(more);
            site::set_backlog(cib, node, all[node]);
        }
        if (all == before) {
            return {};
        }
        const site::ClusterState state = TRY(env.cluster.state_in(cib));
        for (const auto& [node, more] : missed) {
            TRY(check_nothing_runs(state, node, more));
        }
        return {};
    };
    if (!missed.empty()) {
        TRY(edit_cib(env, add));
        raise_catch_up_flags(env, topology, all);
    }
    return {};
}

Status record_missed(Environment& env, const site::Topology& topology,
                     const site::Backlog& missed) {
    site::Backlogs all;
    for (const std::string& name : absent_nodes(env)) {
        if (const site::Node* node = topology.node(name)) {
            site::Backlog& own = all[name] = missed;
            if (!node->compute) {
                own.vms.clear();
            }
            std::erase_if(own.luns, [&](const std::string& lun) {
                return topology.lun(lun) == nullptr || !topology.lun(lun)->has_member(name);
            });
        }
    }
    return record_backlogs(env, topology, all);
}

} // namespace twinsite::operations
