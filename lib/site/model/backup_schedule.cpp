#include <twinsite/base/text.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

namespace twinsite::site {

namespace {

constexpr const char* backup_set_id = "twinsite-backups";
constexpr std::string_view backup_key_prefix = "last-backup-";
constexpr std::int64_t backup_hour_s = 3600;
constexpr std::int64_t backup_day_s = 24 * backup_hour_s;
constexpr std::int64_t latest_time = std::int64_t{1} << 37;

std::string last_backup_fact(const std::string& vm) {
    return std::string(backup_key_prefix) + vm;
}

Finding backup_finding(const char* code, Severity severity, std::string where,
                       std::string problem) {
    return {code, severity, std::move(where), std::move(problem),
            std::string(finding_kind(code)->remedy)};
}

std::optional<Finding> check_restore_test(const Topology& topology, const Vm& vm,
                                          const Values& facts, std::int64_t now) {
    if (const auto error = facts.find(restore_failure_fact(vm.name)); error != facts.end()) {
        return backup_finding("restore-test-failed", Severity::warning, vm_id(vm.name),
                              fmt::format("the test restore of {} has failed: {}", vm.name,
                                          printable(error->second, 600)));
    }
    const std::int64_t last = time_in(facts, proven_restore_fact(vm.name));
    if (!is_test_scheduled(topology, vm) ||
        now - last <= topology.backup.test.every_days * backup_day_s * 3 / 2) {
        return {};
    }
    const bool never = last == 0;
    return backup_finding("restore-test-overdue", never ? Severity::notice : Severity::warning,
                          vm_id(vm.name),
                          never ? fmt::format("{} has had no test restore yet", vm.name)
                                : fmt::format("the last test restore of {} was {} days ago",
                                              vm.name, (now - last) / backup_day_s));
}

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

std::string offsite_fact(const std::string& vm) {
    return "last-offsite-" + vm;
}

std::string proven_restore_fact(const std::string& vm) {
    return "last-restore-test-" + vm;
}

std::string restore_attempt_fact(const std::string& vm) {
    return "restore-attempt-" + vm;
}

std::string restore_failure_fact(const std::string& vm) {
    return "restore-failure-" + vm;
}

std::int64_t time_in(const Values& facts, const std::string& name) {
    const auto fact = facts.find(name);
    return fact == facts.end() ? 0 : parse_integer(fact->second, 1, latest_time).value_or(0);
}

void forget_backups(Xml& cib, const std::string& vm) {
    for (const std::string& name :
         {last_backup_fact(vm), backup_failure_fact(vm), offsite_fact(vm), proven_restore_fact(vm),
          restore_attempt_fact(vm), restore_failure_fact(vm)}) {
        set_backup_fact(cib, name, "");
    }
}

std::map<std::string, std::int64_t> last_backups(const Xml& cib) {
    std::map<std::string, std::int64_t> times;
    for (const auto& [name, value] : backup_facts(cib)) {
        const auto time = parse_integer(value, 1, latest_time);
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
            findings.push_back(backup_finding("backup-failed", Severity::warning, where,
                                              "the scheduled backup has failed: " +
                                                  printable(error->second, 600)));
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

std::vector<Finding> check_backup_safeguards(const Topology& topology, const Xml& cib,
                                             std::int64_t now) {
    std::vector<Finding> findings;
    const Values facts = backup_facts(cib);
    if (const auto error = facts.find(offsite_failure_fact);
        error != facts.end() && !topology.backup.offsite.repository_file.empty()) {
        findings.push_back(
            backup_finding("offsite-copy-failed", Severity::warning, topology.backup.to,
                           "the off-site copy has failed: " + printable(error->second, 600)));
    }
    // A copy has until the next backup is due.
    const std::int64_t limit =
        backup_age_limit(topology) + topology.backup.every_hours * backup_hour_s;
    for (const Vm& vm : topology.vms) {
        if (auto finding = check_restore_test(topology, vm, facts, now)) {
            findings.push_back(*std::move(finding));
        }
        const std::int64_t copied = time_in(facts, offsite_fact(vm.name));
        if (is_copied_offsite(topology, vm) && now - copied > limit) {
            const bool never = copied == 0;
            findings.push_back(backup_finding(
                "offsite-copy-overdue", never ? Severity::notice : Severity::warning,
                vm_id(vm.name),
                never ? fmt::format("{} has no off-site copy yet", vm.name)
                      : fmt::format("the newest off-site backup of {} is {} hours old", vm.name,
                                    (now - copied) / backup_hour_s)));
        }
    }
    return findings;
}

Xml backup_record(const std::string& vm, std::int64_t time) {
    const std::string name = last_backup_fact(vm);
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

bool is_test_scheduled(const Topology& topology, const Vm& vm) {
    return is_scheduled(topology, vm) && vm.test_restore && topology.backup.test.every_days > 0;
}

bool is_copied_offsite(const Topology& topology, const Vm& vm) {
    return is_scheduled(topology, vm) && !topology.backup.offsite.repository_file.empty();
}

std::string next_restore_test(const Topology& topology, const Values& facts, std::int64_t now) {
    std::map<std::int64_t, std::string> by_attempt;
    for (const Vm& vm : topology.vms) {
        const std::int64_t backup = time_in(facts, last_backup_fact(vm.name));
        const std::int64_t attempt = time_in(facts, restore_attempt_fact(vm.name));
        const bool is_due = facts.contains(restore_failure_fact(vm.name))
                                ? attempt < backup
                                : now - attempt >= topology.backup.test.every_days * backup_day_s;
        if (is_test_scheduled(topology, vm) && backup > 0 && (is_due || attempt > now)) {
            by_attempt.emplace(attempt, vm.name);
        }
    }
    return by_attempt.empty() ? "" : by_attempt.begin()->second;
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
