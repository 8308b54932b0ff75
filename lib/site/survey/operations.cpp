// The monitors and timeouts of a resource, against its agent's metadata.
#include "lib/site/survey/parts.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site::surveying {

namespace {

constexpr std::int64_t pacemakers_timeout_s = 20;
/// The metadata suggest what a large guest needs.
constexpr std::int64_t shortest_migration_s = 120;

struct ConfiguredAction {
    std::string name;
    std::string role;
    std::string interval;
    std::string timeout; ///< "" for the default

    [[nodiscard]] bool is_recurring() const { return milliseconds_in(interval).value_or(0) > 0; }
};

std::vector<ConfiguredAction> enabled_actions(const References& references, const Item& item) {
    std::vector<ConfiguredAction> actions;
    for (const Xml* section : item.operations) {
        for (const Xml& child : section->children) {
            const Xml& op = references.of(child);
            const auto value = [&](std::string_view name) {
                std::string text(op.get(name));
                for (const char* set : {"meta_attributes", "instance_attributes"}) {
                    text = text.empty() ? references.values(op, set)[std::string(name)] : text;
                }
                return text;
            };
            if (parse_boolean(value("enabled")).value_or(true) && op.get("role") != "Stopped") {
                actions.push_back(
                    {value("name"), value("role"), value("interval"), value("timeout")});
            }
        }
    }
    return actions;
}

bool has_meta_flag(const Item& item, std::string_view name) {
    const auto found = item.meta.find(name);
    return found != item.meta.end() && parse_boolean(found->second).value_or(false);
}

/// Whether Pacemaker runs ACTION for ITEM although it is not listed.
bool runs_unlisted(const Item& item, std::string_view action) {
    return action == "start" || action == "stop" || action == "promote" || action == "demote" ||
           (action == "notify" && has_meta_flag(item, "notify")) ||
           (action.starts_with("migrate_") && has_meta_flag(item, "allow-migrate"));
}

class OperationCheck {
public:
    OperationCheck(const Subject& subject, Survey& survey)
        : subject_(subject)
        , survey_(survey)
        , default_timeout_(subject.work.inventory.references().values(
              subject.work.section("op_defaults"), "meta_attributes",
              &defaults_have_rules_)["timeout"]) {}

    void run() {
        std::set<std::string> without_metadata;
        for (const std::size_t index : subject_.items) {
            const Item& item = subject_.item(index);
            const std::string agent = agent_name(item);
            if (agent.empty() && item.kind != "stonith:fence_netpdu") {
                continue;
            }
            const auto configured = enabled_actions(subject_.work.inventory.references(), item);
            const auto metadata = subject_.sources.metadata.find(agent);
            const Xml* advertised = metadata == subject_.sources.metadata.end()
                                        ? nullptr
                                        : metadata->second.child("actions");
            check_monitors(item, configured);
            if (advertised != nullptr) {
                check_timeouts(item, configured, *advertised);
            } else if (!agent.empty()) {
                without_metadata.insert(item.kind);
            }
        }
        for (const std::string& kind : without_metadata) {
            survey_.not_compared.push_back(
                fmt::format("timeouts not checked: {} does not run on this node", printable(kind)));
        }
    }

private:
    void check_monitors(const Item& item, const std::vector<ConfiguredAction>& configured) {
        const bool fences = item.is_fence_device();
        const auto require = [&](std::string_view role, std::string_view interval) {
            if (std::ranges::any_of(configured, [&](const ConfiguredAction& each) {
                    return each.name == "monitor" && each.is_recurring() &&
                           is_promoted_role(each.role) == is_promoted_role(role);
                })) {
                return;
            }
            const auto if_role = [&](std::string_view before) {
                return role.empty() ? std::string() : fmt::format("{}{}", before, role);
            };
            survey_.findings.push_back(
                {"monitor-missing", fences ? Severity::warning : Severity::error, item.id,
                 fmt::format(
                     "it has no recurring monitor{}: Pacemaker would not notice its failure",
                     if_role(" for the role ")),
                 with_pcs_or_crm(fmt::format("{} monitor interval={} timeout=30s{}",
                                             fences ? "stonith update " + item.id + " op"
                                                    : "resource op add " + item.id,
                                             interval, if_role(" role=")),
                                 fmt::format("configure monitor {}{} {}:30s", item.id, if_role(":"),
                                             interval))});
        };
        if (item.is_mirror()) {
            require("Promoted", "9s");
            require("Unpromoted", "11s");
        } else {
            require("", fences ? "60s" : "10s");
        }
    }

    void check_timeouts(const Item& item, const std::vector<ConfiguredAction>& configured,
                        const Xml& advertised) {
        std::set<std::string_view> seen; // the first monitor is the basic one
        for (const Xml& action : advertised.children) {
            const std::string name(action.get("name"));
            if (!seen.insert(action.get("name")).second ||
                (name != "monitor" && !runs_unlisted(item, name))) {
                continue;
            }
            const std::int64_t suggested =
                milliseconds_in(action.get("timeout")).value_or(0) / 1000;
            bool listed = name == "monitor";
            for (const ConfiguredAction& each : configured) {
                if (each.name == name && (name != "monitor" || each.is_recurring())) {
                    listed = true;
                    check_timeout(item, each, suggested);
                }
            }
            if (!listed) {
                check_timeout(item, {name, "", "", ""}, suggested);
            }
        }
    }

    void check_timeout(const Item& item, const ConfiguredAction& action, std::int64_t suggested_s) {
        if (action.timeout.empty() && defaults_have_rules_) {
            return survey_.findings.push_back(
                not_understood(Severity::notice, item.id,
                               fmt::format("the timeout of its {} depends on a rule in op_defaults",
                                           action.name)));
        }
        const std::string& text = action.timeout.empty() ? default_timeout_ : action.timeout;
        const auto timeout = text.empty() ? pacemakers_timeout_s * 1000 : milliseconds_in(text);
        if (!timeout) {
            return survey_.findings.push_back(not_understood(
                Severity::warning, item.id,
                fmt::format("its {} has the timeout \"{}\"", action.name, printable(text))));
        }
        const std::int64_t needed_s =
            action.name == "migrate_to" ? std::min(suggested_s, shortest_migration_s) : suggested_s;
        if (*timeout >= needed_s * 1000) {
            return;
        }
        const std::string op =
            fmt::format("op {}{}{} timeout={}s", action.name,
                        action.is_recurring() ? " interval=" + printable(action.interval) : "",
                        action.role.empty() ? "" : " role=" + printable(action.role), suggested_s);
        survey_.findings.push_back(
            {"timeout-too-short", Severity::warning, item.id,
             fmt::format("its {} times out after {} s, but can need {} s{}", action.name,
                         *timeout / 1000, needed_s,
                         action.name == "stop" ? "; the node would then be fenced" : ""),
             fmt::format("Run \"pcs resource update {0} {1}\", or set \"{1}\" with \"crm configure "
                         "edit {0}\".",
                         item.id, op)});
    }

    const Subject& subject_;
    Survey& survey_;
    bool defaults_have_rules_ = false;
    std::string default_timeout_;
};

} // namespace

void check_operations(const Subject& subject, Survey& survey) {
    OperationCheck(subject, survey).run();
}

} // namespace twinsite::site::surveying
