#include <twinsite/base/text.hpp>
#include <twinsite/site/lease.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

namespace twinsite::site {

namespace {

/// A rule's ID continues with "TOKEN.EXPIRY.SUFFIX".
constexpr std::string_view lease_rule_prefix = "twinsite.lease.";

} // namespace

Xml Lease::rule(std::string_view suffix) const {
    const std::string id = fmt::format("{}{}.{}.{}", lease_rule_prefix, token, expiry, suffix);
    const std::string end =
        fmt::format("{:%Y-%m-%d %H:%M:%S}Z", fmt::gmtime(static_cast<std::time_t>(expiry)));
    return {"rule",
            {{"id", id}, {"score", "INFINITY"}},
            {{"date_expression", {{"id", id + ".end"}, {"operation", "lt"}, {"end", end}}, {}}}};
}

void Lease::set_meta(Xml& parent, const std::string& name, const std::string& value) const {
    const Xml dated = rule(fmt::format("{}.{}", parent.get("id"), name));
    const std::string id(dated.get("id"));
    if (parent.child_with_id(id + ".set") == nullptr) {
        parent.add(
            {"meta_attributes",
             {{"id", id + ".set"}, {"score", "INFINITY"}},
             {dated, {"nvpair", {{"id", id + ".pair"}, {"name", name}, {"value", value}}, {}}}});
    }
}

void Lease::move(Xml& cib, const std::string& resource, const std::string& node) const {
    Xml dated = rule("move");
    dated.add({"expression",
               {{"id", fmt::format("{}.node", dated.get("id"))},
                {"attribute", "#uname"},
                {"operation", "eq"},
                {"value", node}},
               {}});
    cib.ensure("configuration")
        .ensure("constraints")
        .add({"rsc_location", {{"id", move_constraint_id(resource)}, {"rsc", resource}}, {dated}});
}

std::string Lease::xpath() const {
    return fmt::format("/cib/configuration//*[rule[starts-with(@id,'{}{}.{}.')]]",
                       lease_rule_prefix, token, expiry);
}

std::optional<Lease> lease_of(const Xml& entry) {
    const Xml* rule = entry.child("rule");
    if (rule == nullptr || !rule->get("id").starts_with(lease_rule_prefix)) {
        return {};
    }
    auto fields = split(rule->get("id").substr(lease_rule_prefix.size()), ".");
    fields.resize(2);
    const auto expiry = parse_integer(fields[1], 0, INT64_MAX);
    return expiry ? std::optional(Lease{fields[0], *expiry}) : std::nullopt;
}

void remove_leased(Xml& parent, const std::function<bool(const Lease&)>& ends) {
    std::erase_if(parent.children, [&](const Xml& entry) {
        const auto lease = lease_of(entry);
        return lease && ends(*lease);
    });
    for (Xml& child : parent.children) {
        remove_leased(child, ends);
    }
}

void remove_leased(Xml& parent, const std::string& token) {
    remove_leased(parent, [&](const Lease& lease) { return lease.token == token; });
}

std::string move_constraint_id(const std::string& resource) {
    return "cli-prefer-" + resource;
}

} // namespace twinsite::site
