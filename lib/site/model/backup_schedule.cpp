#include <twinsite/base/text.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::site {

namespace {

constexpr const char* backup_set_id = "twinsite-backups";
constexpr std::string_view backup_key_prefix = "last-backup-";
constexpr std::int64_t backup_hour_s = 3600;

} // namespace

Values backup_facts(const Xml& cib) {
    const Xml* configuration = cib.child("configuration");
    const Xml* options = configuration == nullptr ? nullptr : configuration->child("crm_config");
    const Xml* set = options == nullptr ? nullptr : options->child_with_id(backup_set_id);
    Values facts;
    for (const Xml& pair : set == nullptr ? std::vector<Xml>() : set->children) {
        facts.emplace(pair.get("name"), pair.get("value"));
    }
    return facts;
}

void set_backup_fact(Xml& cib, const std::string& name, const std::string& value) {
    if (backup_facts(cib)[name] == value) {
        return;
    }
    Xml& options = cib.ensure("configuration").ensure("crm_config");
    Xml* set = options.child_with_id(backup_set_id);
    set =
        set != nullptr ? set : &options.add({"cluster_property_set", {{"id", backup_set_id}}, {}});
    std::erase_if(set->children, [&](const Xml& pair) { return pair.get("name") == name; });
    if (!value.empty()) {
        set->add({"nvpair", {{"id", name}, {"name", name}, {"value", value}}, {}});
    }
}

std::string backup_failure_fact(const std::string& vm) {
    return vm.empty() ? "backup-failure" : "backup-failure-" + vm;
}

void forget_backups(Xml& cib, const std::string& vm) {
    set_backup_fact(cib, std::string(backup_key_prefix) + vm, "");
    set_backup_fact(cib, backup_failure_fact(vm), "");
}

std::map<std::string, std::int64_t> last_backups(const Xml& cib) {
    std::map<std::string, std::int64_t> times;
    for (const auto& [name, value] : backup_facts(cib)) {
        const auto time = parse_integer(value, 1, std::int64_t{1} << 37);
        if (time && name.starts_with(backup_key_prefix)) {
            times.emplace(name.substr(backup_key_prefix.size()), *time);
        }
    }
    return times;
}

std::vector<Finding> check_backup_schedule(const Topology& topology, const Xml& cib) {
    std::vector<Finding> findings;
    if (topology.backup.to.empty()) {
        return findings;
    }
    const Values facts = backup_facts(cib);
    const auto add_failure = [&](const std::string& vm, const std::string& where) {
        if (const auto error = facts.find(backup_failure_fact(vm)); error != facts.end()) {
            findings.push_back({"backup-failed", Severity::warning, where,
                                "the scheduled backup has failed: " + printable(error->second, 600),
                                std::string(finding_kind("backup-failed")->remedy)});
        }
    };
    add_failure("", topology.backup.to);
    std::set<const Volume*> covered;
    for (const Vm& vm : topology.vms) {
        if (!vm.backup) {
            continue;
        }
        add_failure(vm.name, vm_id(vm.name));
        for (const std::string& name : vm.luns) {
            const Lun& lun = *topology.lun(name);
            for (const Volume& volume : lun.volumes) {
                covered.insert(vm.uses(lun, volume) ? &volume : nullptr);
            }
        }
    }
    for (const Lun& lun : topology.luns) {
        std::vector<std::string> names;
        for (const Volume& volume : lun.volumes) {
            if (!covered.contains(&volume) && !lun.is_grant_volume(volume)) {
                names.push_back(volume_name(lun, volume));
            }
        }
        if (!names.empty()) {
            findings.push_back({"volume-not-backed-up", Severity::notice, lun_group_id(lun.name),
                                "no scheduled backup covers " + printable(join(names, ", "), 600),
                                fmt::format("If it holds data, run \"twinsite backup {} --to {}\" "
                                            "regularly.",
                                            names.front(), topology.backup.to)});
        }
    }
    return findings;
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
