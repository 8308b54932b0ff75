#include "agents/vm/cluster_view.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/tool_commands.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/cib_values.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <set>
#include <span>

namespace twinsite::vm {

namespace {

constexpr Milliseconds pacemaker_tool_timeout{20000};
constexpr Milliseconds cib_patience{120000};

std::span<const site::Xml> below(const site::Xml& parent,
                                 std::initializer_list<std::string_view> path) {
    const site::Xml* element = &parent;
    for (const std::string_view name : path) {
        element = element == nullptr ? nullptr : element->child(name);
    }
    return element == nullptr ? std::span<const site::Xml>() : element->children;
}

/// Pacemaker 2.1 writes a word, 3 the time since when it is one.
bool is_member_state(const site::Xml& state) {
    const std::string_view value = state.get("in_ccm");
    return !value.empty() && value != "false" && value != "0";
}

bool has_expected_result(const site::Xml& call) {
    const std::string_view code = call.get("rc-code");
    return !call.get("id").ends_with("_last_failure_0") &&
           (call.get("op-status") == "-1" || code == "0" || code == "8" ||
            (code == "7" && call.get("interval") == "0" && call.get("operation") == "monitor"));
}

std::string version_of(const site::Xml& cib) {
    return fmt::format("{}.{}.{}", cib.get("admin_epoch"), cib.get("epoch"),
                       cib.get("num_updates"));
}

Deadline tool_deadline(const Context& context) {
    return context.request.deadline.within(context.clock, pacemaker_tool_timeout);
}

Result<site::Xml> query_cib(const Context& context, std::vector<std::string> argv) {
    return context.commands.run_ok({std::move(argv), {}, {}}, tool_deadline(context))
        .and_then(cluster::parse_cib);
}

} // namespace

std::vector<RecordedCall> recorded_calls(const site::Xml& cib) {
    std::vector<RecordedCall> calls;
    for (const site::Xml& state : below(cib, {"status"})) {
        if (!is_member_state(state)) {
            continue;
        }
        for (const site::Xml& resource : below(state, {"lrm", "lrm_resources"})) {
            for (const site::Xml& call : resource.children) {
                const bool pending = call.get("op-status") == "-1";
                calls.push_back({.node = std::string(state.get("uname")),
                                 .resource = std::string(resource.get("id")),
                                 .operation = std::string(call.get("operation")),
                                 .id = parse_integer(call.get("call-id"), 0, INT32_MAX).value_or(0),
                                 .recurring = call.get("interval") != "0",
                                 .pending = pending,
                                 .succeeded = !pending && call.get("rc-code") == "0"});
            }
        }
    }
    return calls;
}

std::string transition_inputs(const site::Xml& cib) {
    std::set<std::string> facts{fmt::format("{} {} {} {}", cib.get("admin_epoch"), cib.get("epoch"),
                                            cib.get("dc-uuid"), cib.get("have-quorum"))};
    for (const site::Xml& state : below(cib, {"status"})) {
        const std::string_view node = state.get("uname");
        facts.insert(fmt::format("{} {} {} {} {}", node, state.get("in_ccm"), state.get("crmd"),
                                 state.get("join"), state.get("expected")));
        for (const site::Xml& pair :
             below(state, {"transient_attributes", "instance_attributes"})) {
            facts.insert(fmt::format("{} {}={}", node, pair.get("name"), pair.get("value")));
        }
        for (const site::Xml& resource : below(state, {"lrm", "lrm_resources"})) {
            // Only that there is a history: a cleanup erases it.
            facts.insert(fmt::format("{} {}", node, resource.get("id")));
            for (const site::Xml& call : resource.children) {
                if (!has_expected_result(call)) {
                    facts.insert(fmt::format("{} {} {}", node, call.get("id"),
                                             call.get("transition-magic")));
                }
            }
        }
    }
    return std::to_string(
        std::hash<std::string>()(join(std::vector<std::string>(facts.begin(), facts.end()), "\n")));
}

std::vector<std::string> member_nodes(const site::Xml& cib) {
    std::vector<std::string> names;
    for (const site::Xml& state : below(cib, {"status"})) {
        if (is_member_state(state)) {
            names.emplace_back(state.get("uname"));
        }
    }
    std::ranges::sort(names);
    return names;
}

std::string attribute_of(const site::Xml& cib, std::string_view node, std::string_view name) {
    return site::node_attributes(cib)[std::string(node)][std::string(name)];
}

std::optional<std::int64_t> shutdown_time(const site::Xml& cib, std::string_view node) {
    const auto since = parse_integer(attribute_of(cib, node, "shutdown"), 1, INT64_MAX);
    return since ? std::optional(*since) : std::nullopt;
}

std::optional<site::Xml> history_of_running(const site::Xml& cib, std::string_view resource,
                                            std::string_view source, const std::string& host) {
    const auto find = [](std::span<const site::Xml> all, const char* key, std::string_view value) {
        const auto found =
            std::ranges::find(all, value, [key](const site::Xml& each) { return each.get(key); });
        return found == all.end() ? site::Xml() : *found;
    };
    const site::Xml state = find(below(cib, {"status"}), "uname", source);
    site::Xml history = find(below(state, {"lrm", "lrm_resources"}), "id", resource);
    site::Xml call = find(history.children, "operation", "migrate_to");
    if (call.name.empty()) {
        return {};
    }
    call.set("id", fmt::format("{}_last_0", resource));
    call.set("operation_key", fmt::format("{}_monitor_0", resource));
    call.set("operation", "monitor");
    call.set("on_node", host);
    call.set("call-id", "1"); // before whatever follows
    call.set("rc-code", "0");
    call.set("op-status", "0");
    call.set("exit-reason", "");
    call.set("transition-magic", fmt::format("0:0;{}", call.get("transition-key")));
    history.children = {std::move(call)};
    return history;
}

Result<bool> CibFollower::refresh() {
    if (!cib_.name.empty()) {
        auto argv = cibadmin::query("/cib");
        argv.emplace_back("--no-children");
        if (version_of(TRY(query_cib(context_, std::move(argv)))) == version_of(cib_)) {
            read_at_ = context_.clock.now();
            return false;
        }
    }
    cib_ = TRY(query_cib(context_, {"cibadmin", "--query"}));
    read_at_ = context_.clock.now();
    return true;
}

bool CibFollower::is_lost() const {
    return context_.clock.now() - read_at_ >= cib_patience;
}

Status run_pacemaker_tool(const Context& context, std::vector<std::string> argv,
                          std::string input) {
    TRY(context.commands.run_ok({std::move(argv), std::move(input), {}}, tool_deadline(context)));
    return {};
}

Status delete_from_cib(const Context& context, const std::string& xpath) {
    const auto said = TRY(
        context.commands.run({{"cibadmin", "--delete-all", "--force", "--xpath", xpath}, {}, {}},
                             tool_deadline(context)));
    return said.ok() || said.exit_code == cibadmin::no_such_object
               ? Status()
               : fail(ErrorKind::unreachable, said.error_text());
}

Status end_leases(const Context& context, const std::vector<site::Lease>& leases) {
    std::vector<std::string> paths;
    std::ranges::transform(leases, std::back_inserter(paths), &site::Lease::xpath);
    return paths.empty() ? Status() : delete_from_cib(context, join(paths, "|"));
}

std::int64_t unix_time() {
    return std::time(nullptr);
}

} // namespace twinsite::vm
