#include "lib/operations/vms/lease.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/operations/disks/guests.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

namespace twinsite::operations {

namespace {

/// A rule's ID continues with "TOKEN.EXPIRY.SUFFIX".
constexpr std::string_view lease_rule_prefix = "twinsite.lease.";
/// For slow nodes, and for the difference between this node's clock and the DC's.
constexpr std::chrono::minutes lease_margin{3};

site::Xml lease_rule(const Lease& lease, std::string_view suffix) {
    const std::string id =
        fmt::format("{}{}.{}.{}", lease_rule_prefix, lease.token, lease.expiry, suffix);
    const std::string end =
        fmt::format("{:%Y-%m-%d %H:%M:%S}Z", fmt::gmtime(static_cast<std::time_t>(lease.expiry)));
    return {"rule",
            {{"id", id}, {"score", "INFINITY"}},
            {{"date_expression", {{"id", id + ".end"}, {"operation", "lt"}, {"end", end}}, {}}}};
}

} // namespace

void Lease::set_meta(site::Xml& parent, const std::string& name, const std::string& value) const {
    const site::Xml rule = lease_rule(*this, fmt::format("{}.{}", parent.get("id"), name));
    const std::string id(rule.get("id"));
    if (parent.child_with_id(id + ".set") == nullptr) {
        parent.add(
            {"meta_attributes",
             {{"id", id + ".set"}, {"score", "INFINITY"}},
             {rule, {"nvpair", {{"id", id + ".pair"}, {"name", name}, {"value", value}}, {}}}});
    }
}

void Lease::move(site::Xml& cib, const std::string& resource, const std::string& node) const {
    site::Xml rule = lease_rule(*this, "move");
    rule.add({"expression",
              {{"id", fmt::format("{}.node", rule.get("id"))},
               {"attribute", "#uname"},
               {"operation", "eq"},
               {"value", node}},
              {}});
    cib.ensure("configuration")
        .ensure("constraints")
        .add({"rsc_location", {{"id", move_constraint_id(resource)}, {"rsc", resource}}, {rule}});
}

Result<GuardedLease> begin_lease(Environment& env, Milliseconds duration) {
    const Milliseconds lifetime = duration + lease_margin;
    Lease lease{deploy::random_hex(12), (env.unix_time_ms() + lifetime.count()) / 1000};
    auto guard = TRY(env.remote.open_session(env.node));
    TRY(guard.defer({own_program(), "end-lease", lease.token}, lifetime));
    return GuardedLease{std::move(lease), std::move(guard)};
}

std::optional<Lease> lease_of(const site::Xml& entry) {
    const site::Xml* rule = entry.child("rule");
    if (rule == nullptr || !rule->get("id").starts_with(lease_rule_prefix)) {
        return {};
    }
    auto fields = split(rule->get("id").substr(lease_rule_prefix.size()), ".");
    fields.resize(2);
    const auto expiry = parse_integer(fields[1], 0, INT64_MAX);
    return expiry ? std::optional(Lease{fields[0], *expiry}) : std::nullopt;
}

void remove_leased(site::Xml& parent, const std::function<bool(const Lease&)>& ends) {
    std::erase_if(parent.children, [&](const site::Xml& entry) {
        const auto lease = lease_of(entry);
        return lease && ends(*lease);
    });
    for (site::Xml& child : parent.children) {
        remove_leased(child, ends);
    }
}

void remove_leased(site::Xml& parent, const std::string& token) {
    remove_leased(parent, [&](const Lease& lease) { return lease.token == token; });
}

std::string move_constraint_id(const std::string& resource) {
    return "cli-prefer-" + resource;
}

} // namespace twinsite::operations
