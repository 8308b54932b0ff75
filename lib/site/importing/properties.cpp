// What an apply will change in the cluster's own options, and what it leaves that counts for
// twinsite's resources too.
#include "lib/site/importing/working.hpp"
#include "lib/site/model/ours.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"
#include "lib/site/render/cib_parts.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <array>

namespace twinsite::site::importing {

namespace {

/// "60s" and "1min", "true" and "yes".
bool same_value(const std::string& one, const std::string& other) {
    const auto boolean = parse_boolean(one);
    const auto time = milliseconds_in(one);
    return one == other ||
           (time ? time == milliseconds_in(other)
                 : boolean && parse_boolean(other) && *boolean == *parse_boolean(other));
}

void report_changes(Working& work, const Values& live) {
    Xml rendered{"crm_config", {}, {}};
    cib::add_cluster_properties(work.topology, rendered);
    const Values wanted = work.inventory.references().values(rendered, "cluster_property_set");
    std::vector<std::string> changes;
    for (const auto& [name, value] : live) {
        const auto mine = wanted.find(name);
        const bool said = name == "no-quorum-policy" || name == "stonith-enabled";
        const bool stays = mine != wanted.end() && (same_value(mine->second, value) ||
                                                    satisfies(name, value, mine->second));
        if (said || stays) {
            continue;
        }
        if (mine != wanted.end()) {
            changes.push_back(
                fmt::format("{} from {} to {}", name, printable(value), mine->second));
        } else if (name == "stonith-watchdog-timeout") {
            changes.push_back(
                fmt::format("{} from {} to Pacemaker's default", name, printable(value)));
        }
    }
    if (!changes.empty()) {
        work.means_less("cluster options", fmt::format("apply changes {}", join(changes, ", ")),
                        "Make sure that nothing else in the cluster needs the old values.");
    }
}

/// An option that apply leaves as it is, and with which twinsite cannot do its work, or less of it.
struct Obstacle {
    std::string_view name;
    std::string_view value;
    Severity severity;
    std::string_view problem;
    std::string_view remedy;
};

constexpr std::array obstacles = std::to_array<Obstacle>({
    {"symmetric-cluster", "false", Severity::error,
     "the cluster is opt-in (symmetric-cluster=false): twinsite's mirrors and fence devices could "
     "not start on any node",
     "Before you apply, ban other resources from the nodes where they must not run, then run \"pcs "
     "property set symmetric-cluster=true\"."},
    {"stop-all-resources", "true", Severity::error, "it stops all resources, including twinsite's",
     "Run \"pcs property set stop-all-resources=false\" before you apply."},
    {"enable-startup-probes", "false", Severity::error,
     "probes are disabled: a guest that is already running would be started a second time",
     "Run \"pcs property set enable-startup-probes=true\" before you apply."},
    {"startup-fencing", "false", Severity::error,
     "nodes not seen since cluster startup are assumed to be off: their resources may run twice",
     "Run \"pcs property set startup-fencing=true\" before you apply."},
    {"is-managed-default", "false", Severity::error,
     "resources are unmanaged by default, including twinsite's",
     "Run \"pcs property unset is-managed-default\" before you apply."},
    {"stonith-action", "off", Severity::notice,
     "a fenced host stays off until it is powered on manually",
     "Run \"pcs property set stonith-action=reboot\", unless this is intended."},
    {"start-failure-is-fatal", "false", Severity::notice,
     "a VM that fails to start is retried on the same host before it moves to another",
     "Run \"pcs property set start-failure-is-fatal=true\", unless this is intended."},
    {"shutdown-lock", "true", Severity::notice,
     "resources wait for a node that was shut down instead of moving to another node",
     "Run \"pcs property set shutdown-lock=false\", unless this is intended."},
});

bool means(const std::string& said, std::string_view value) {
    const auto boolean = parse_boolean(said);
    const auto wanted = parse_boolean(value);
    return to_lower(said) == value || (boolean && wanted && *boolean == *wanted);
}

void report_obstacles(Working& work, const Values& live) {
    for (const Obstacle& obstacle : obstacles) {
        const auto said = live.find(obstacle.name);
        if (said != live.end() && means(said->second, obstacle.value)) {
            const bool error = obstacle.severity == Severity::error;
            work.say({error ? "import-not-placed" : "import-means-less", obstacle.severity,
                      std::string(obstacle.name), std::string(obstacle.problem),
                      std::string(obstacle.remedy)});
        }
    }
}

/// Whether twinsite's resources and operations say NAME themselves, or the value is what they have
/// without it.
bool is_harmless(std::string_view name, std::string_view value) {
    static const std::set<std::string_view> said{"resource-stickiness",
                                                 "migration-threshold",
                                                 "failure-timeout",
                                                 "priority",
                                                 "allow-migrate",
                                                 "timeout",
                                                 "interval",
                                                 "record-pending"};
    const auto boolean = parse_boolean(value);
    const std::string word = to_lower(value);
    return said.contains(name) || (name == "target-role" && word == "started") ||
           ((name == "is-managed" || name == "enabled") && boolean.value_or(false)) ||
           (name == "maintenance" && !boolean.value_or(true)) ||
           (name == "on-fail" && word == "restart") ||
           (name == "multiple-active" && word == "stop_start") ||
           (name == "requires" && word == "fencing");
}

void report_defaults(Working& work) {
    for (const char* section : {"rsc_defaults", "op_defaults"}) {
        std::vector<std::string> shared;
        for (const auto& [name, value] :
             work.inventory.references().values(work.section(section), "meta_attributes")) {
            if (!is_harmless(name, value)) {
                shared.push_back(fmt::format("{}={}", name, value));
            }
        }
        if (!shared.empty()) {
            work.means_less(
                section,
                fmt::format("apply keeps these defaults, so twinsite's resources will inherit {}",
                            printable(join(shared, ", "), 200)),
                "Remove unwanted defaults, or override them on twinsite's resources after apply.");
        }
    }
}

/// What VMs asked of their hosts beside memory, where that counted.
void report_utilization(Working& work, const Values& live) {
    const auto strategy = live.find("placement-strategy");
    if (strategy == live.end() || strategy->second == "default") {
        return;
    }
    std::set<std::string> names;
    for (const Item& item : work.inventory.items()) {
        for (const auto& [name, value] : item.is_vm() ? item.utilization : Values{}) {
            if (name != "hv_memory" && name != "memory" && name != "host_memory") {
                names.insert(name);
            }
        }
    }
    if (!names.empty()) {
        work.means_less(
            "placement-strategy",
            fmt::format("VMs were placed by their {} utilization; a topology uses memory",
                        printable(join(std::vector(names.begin(), names.end()), ", "), 200)),
            "Set that utilization on twinsite's VMs after apply; later runs preserve it.");
    }
}

} // namespace

void compare_properties(Working& work) {
    bool change_by_rule = false;
    const Values live = work.properties(&change_by_rule);
    if (change_by_rule) {
        work.means_less("cluster options",
                        "some are rule-based; they were not imported, and apply keeps them",
                        "Make sure that none of them overrides twinsite's settings.");
    }
    report_changes(work, live);
    report_obstacles(work, live);
    report_defaults(work);
    report_utilization(work, live);
}

} // namespace twinsite::site::importing
