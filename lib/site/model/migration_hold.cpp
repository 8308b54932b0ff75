#include "lib/site/model/pacemaker_syntax.hpp"
#include "lib/site/model/quoting.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/migration_hold.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// For all hosts but the failed destinations: more than a VM's other preferences together.
constexpr int hold_score = 2000;
constexpr std::string_view hold_prefix = "hold-";
constexpr std::string_view block_prefix = "block-";
constexpr const char* hold_reason = "migration_reason";

std::string token_for(std::string_view prefix, std::string_view resource) {
    std::string token(prefix);
    for (const char letter : resource) {
        token += letter == '.' ? std::string("--") : std::string(1, letter);
    }
    return token;
}

/// From PARENT's child down to the primitive. Empty if there is none.
std::vector<const Xml*> path_to_primitive(const Xml& parent, std::string_view resource) {
    for (const Xml& child : parent.children) {
        if (child.name == "primitive" && child.get("id") == resource) {
            return {&child};
        }
        if (child.name == "configuration" || child.name == "resources" || child.name == "group") {
            if (auto path = path_to_primitive(child, resource); !path.empty()) {
                path.insert(path.begin(), &child);
                return path;
            }
        }
    }
    return {};
}

/// What identifies ELEMENT in a merge.
Xml outline_of(const Xml& element) {
    Xml outline{element.name, {}, {}};
    if (element.has("id")) {
        outline.set("id", element.get("id"));
    }
    return outline;
}

void collect_leases(const Xml& parent, std::string_view token, std::vector<Lease>& found) {
    for (const Xml& child : parent.children) {
        if (const auto lease = lease_of(child); lease && lease->token == token) {
            found.push_back(*lease);
        }
        collect_leases(child, token, found);
    }
}

std::optional<MigrationHold> hold_in(const Xml& primitive, std::int64_t now) {
    const std::string token = hold_token(primitive.get("id"));
    std::map<std::string_view, std::string> values;
    for (const Xml& set : primitive.children) {
        if (const auto lease = lease_of(set);
            lease && lease->token == token && lease->expiry > now) {
            for (const Xml& pair : set.children) {
                values[pair.get("name")] = pair.get("value");
            }
        }
    }
    if (values.empty()) {
        return {};
    }
    return MigrationHold{.host = values["migration_host"],
                         .targets = split(values["migration_failed_on"]),
                         .retry =
                             parse_integer(values["migration_retry"], 0, INT64_MAX).value_or(0),
                         .insisted = values["migration_insisted"] == "true",
                         .reason = printable(values[hold_reason], 600)};
}

void add_hold_record(Xml& primitive, const Lease& lease, const MigrationHold& hold) {
    lease.set_meta(primitive, hold_reason, printable(one_line(hold.reason), 600));
    Xml& set = primitive.children.back();
    const std::string id(set.get("id"));
    const std::map<std::string, std::string> values{
        {"migration_host", hold.host},
        {"migration_failed_on", join(hold.targets, " ")},
        {"migration_retry", std::to_string(hold.retry)},
        {"migration_insisted", hold.insisted ? "true" : "false"}};
    for (const auto& [name, value] : values) {
        set.add({"nvpair",
                 {{"id", fmt::format("{}.{}", id, name)}, {"name", name}, {"value", value}},
                 {}});
    }
}

/// No score is lowered, so that the VM can still restart anywhere. With a pattern, the resource can
/// be deleted meanwhile.
Xml away_from_targets(const std::string& resource, const Lease& lease, const MigrationHold& hold) {
    Xml rule = lease.rule("avoid");
    const std::string id(rule.get("id"));
    rule.set("score", std::to_string(hold_score));
    for (const std::string& target : hold.targets) {
        rule.add({"expression",
                  {{"id", fmt::format("{}.{}", id, rule.children.size())},
                   {"attribute", "#uname"},
                   {"operation", "ne"},
                   {"value", target}},
                  {}});
    }
    return {"rsc_location",
            {{"id", id + ".location"},
             {"rsc-pattern", fmt::format("^{}$", alternatives(std::vector{resource}))}},
            {rule}};
}

const Xml* migrate_to_of(const Xml& primitive) {
    const Xml* operations = primitive.child("operations");
    if (operations == nullptr) {
        return nullptr;
    }
    const auto found = std::ranges::find(operations->children, "migrate_to",
                                         [](const Xml& op) { return op.get("name"); });
    return found == operations->children.end() ? nullptr : &*found;
}

Result<Xml> blocking_operations(const Xml& primitive, const Lease& lease) {
    const std::string_view resource = primitive.get("id");
    const Xml none{"operations", {}, {}};
    const Xml* own = primitive.child("operations");
    const Xml& operations = own == nullptr ? none : *own;
    Xml op{"op",
           {{"id", added_operation_id(resource)}, {"name", "migrate_to"}, {"interval", "0s"}},
           {}};
    if (const Xml* found = migrate_to_of(primitive)) {
        if (found->has("on-fail") && found->get("on-fail") != "block") {
            return fail(ErrorKind::conflict,
                        fmt::format("migrate_to has on-fail={}", found->get("on-fail")));
        }
        op = outline_of(*found);
    } else if (primitive.has("template") || operations.has("id-ref")) {
        return fail(ErrorKind::conflict, "the resource has no migrate_to operation of its own");
    }
    lease.set_meta(op, "on-fail", "block");
    Xml outline = outline_of(operations);
    outline.add(std::move(op));
    return outline;
}

/// Below ELEMENT of the status section; "" if there is none.
std::string source_of_failed_migration(const Xml& element, std::string_view resource) {
    if (element.get("operation") == "migrate_to" && element.get("op-status") != "-1" &&
        element.get("rc-code") != "0") {
        return std::string(element.get("migrate_source"));
    }
    for (const Xml& child : element.children) {
        if (child.name != "lrm_resource" || child.get("id") == resource) {
            if (std::string source = source_of_failed_migration(child, resource); !source.empty()) {
                return source;
            }
        }
    }
    return {};
}

} // namespace

const Xml* find_primitive(const Xml& cib, std::string_view resource) {
    const auto path = path_to_primitive(cib, resource);
    return path.empty() ? nullptr : path.back();
}

std::int64_t migrate_to_timeout_s(const Xml& cib, std::string_view resource) {
    const Xml* primitive = find_primitive(cib, resource);
    const Xml* op = primitive == nullptr ? nullptr : migrate_to_of(*primitive);
    return milliseconds_in(op == nullptr ? "" : op->get("timeout")).value_or(20'000) / 1000;
}

std::string hold_token(std::string_view resource) {
    return token_for(hold_prefix, resource);
}

std::string block_token(std::string_view resource) {
    return token_for(block_prefix, resource);
}

bool is_hold_or_block(const Lease& lease) {
    return lease.token.starts_with(hold_prefix) || lease.token.starts_with(block_prefix);
}

std::vector<Lease> leases_in(const Xml& cib, std::string_view resource, std::string_view token) {
    std::vector<Lease> found;
    if (const Xml* primitive = find_primitive(cib, resource)) {
        collect_leases(*primitive, token, found);
    }
    return found;
}

std::optional<MigrationHold> migration_hold(const Xml& cib, std::string_view resource,
                                            std::int64_t now) {
    const Xml* primitive = find_primitive(cib, resource);
    return primitive == nullptr ? std::nullopt : hold_in(*primitive, now);
}

std::string added_operation_id(std::string_view resource) {
    return fmt::format("twinsite.{}.migrate_to", block_token(resource));
}

Result<Xml> hold_entries(const Xml& cib, const std::string& resource, std::int64_t expiry,
                         const std::optional<MigrationHold>& hold) {
    const auto path = path_to_primitive(cib, resource);
    if (path.empty()) {
        return fail(ErrorKind::conflict, "the CIB has no primitive " + resource);
    }
    Xml root;
    Xml* primitive = &root;
    for (const Xml* element : path) {
        primitive = &primitive->add(outline_of(*element));
    }
    primitive->add(TRY(blocking_operations(*path.back(), {block_token(resource), expiry})));
    if (hold) {
        const Lease lease{hold_token(resource), expiry + migrate_to_timeout_s(cib, resource)};
        add_hold_record(*primitive, lease, *hold);
        if (!hold->targets.empty()) {
            root.ensure("configuration")
                .ensure("constraints")
                .add(away_from_targets(resource, lease, *hold));
        }
    }
    return std::move(root.ensure("configuration"));
}

void see_held_vms(ClusterState& state, const Xml& cib) {
    const Xml* status = cib.child("status");
    for (auto& [id, resource] : state.resources) {
        if (!resource.blocked || status == nullptr || leases_in(cib, id, block_token(id)).empty()) {
            continue;
        }
        const std::string source = source_of_failed_migration(*status, id);
        if (source.empty()) {
            continue;
        }
        const auto hold = migration_hold(cib, id, 0);
        resource.running = {{hold ? hold->host : source}};
        resource.failed = resource.blocked = resource.migrating = false;
        resource.managed = true;
        for (NodeState& node : state.nodes) {
            node.attributes.erase(fmt::format("fail-count-{}#migrate_to_0", id));
        }
    }
}

} // namespace twinsite::site
