#include <twinsite/base/text.hpp>
#include <twinsite/site/backup_schedule.hpp>

#include <algorithm>

namespace twinsite::site {

namespace {

constexpr const char* backup_set_id = "twinsite-backups";
constexpr std::string_view backup_key_prefix = "last-backup-";
constexpr std::int64_t backup_hour_s = 3600;

} // namespace

std::map<std::string, std::int64_t> last_backups(const Xml& cib) {
    const Xml* configuration = cib.child("configuration");
    const Xml* options = configuration == nullptr ? nullptr : configuration->child("crm_config");
    const Xml* set = options == nullptr ? nullptr : options->child_with_id(backup_set_id);
    if (set == nullptr) {
        return {};
    }
    std::map<std::string, std::int64_t> times;
    for (const Xml& pair : set->children) {
        const auto time = parse_integer(pair.get("value"), 1, std::int64_t{1} << 37);
        if (time && pair.get("name").starts_with(backup_key_prefix)) {
            times.emplace(pair.get("name").substr(backup_key_prefix.size()), *time);
        }
    }
    return times;
}

Xml backup_record(const std::string& vm, std::int64_t time) {
    const std::string name = std::string(backup_key_prefix) + vm;
    Xml options{"crm_config", {}, {}};
    options.add({"cluster_property_set", {{"id", backup_set_id}}, {}})
        .add({"nvpair", {{"id", name}, {"name", name}, {"value", std::to_string(time)}}, {}});
    return options;
}

bool may_record_backup(const Topology& topology, const ClusterState& state) {
    const auto is_present = [&](const std::string& site) {
        return std::ranges::any_of(topology.nodes, [&](const Node& node) {
            const NodeState* seen = state.node(node.name);
            return node.site == site && seen != nullptr && seen->online && !seen->pending &&
                   !seen->unclean;
        });
    };
    const bool rest_is_down =
        state.quorate && std::ranges::none_of(state.nodes, &NodeState::unclean);
    return topology.policy.isolation == Isolation::keep_home
               ? rest_is_down || std::ranges::all_of(topology.sites, is_present)
               : state.quorate;
}

bool is_scheduled(const Topology& topology, const Vm& vm) {
    return !topology.backup.to.empty() && vm.backup;
}

std::int64_t backup_age_limit(const Topology& topology) {
    return topology.backup.every_hours * backup_hour_s * 3 / 2;
}

std::int64_t last_due_time(const BackupSchedule& schedule, std::int64_t now,
                           std::int64_t utc_offset) {
    constexpr std::int64_t first_sunday = backup_hour_s * 24 * 3;
    std::int64_t minutes = 0;
    for (const std::string& part : split(schedule.at, ":")) {
        minutes = minutes * 60 + parse_integer(part, 0, 59).value_or(0);
    }
    const std::int64_t period = schedule.every_hours * backup_hour_s;
    return now - ((now + utc_offset - first_sunday - minutes * 60) % period + period) % period;
}

std::string backup_node(const Topology& topology, const ClusterState& state) {
    std::vector<std::string> candidates = topology.backup.nodes;
    for (const Node& node : topology.nodes) {
        if (topology.backup.nodes.empty() && node.compute) {
            candidates.push_back(node.name);
        }
    }
    const auto first = std::ranges::find_if(candidates, [&](const std::string& name) {
        const NodeState* node = state.node(name);
        return node != nullptr && node->online && !node->pending && !node->unclean;
    });
    return first == candidates.end() || !state.quorate ? "" : *first;
}

} // namespace twinsite::site
