// The constraints of lib/site/render/cib_rules.cpp, read back.
#include "lib/site/importing/working.hpp"
#include "lib/site/model/empty_clones.hpp"
#include "lib/site/model/placement.hpp"
#include "lib/site/model/readiness_rules.hpp"
#include "lib/site/render/cib_rules.hpp"

#include <twinsite/site/manual_moves.hpp>

#include <algorithm>

namespace twinsite::site::importing {

namespace {

/// Without its VMs.
std::optional<AntiAffinity> anti_affinity_with_id(std::string_view id) {
    for (const bool by_site : {false, true}) {
        for (const bool strict : {false, true}) {
            AntiAffinity rule{.by_site = by_site, .strict = strict};
            if (const std::string prefix = cib::anti_affinity_id(rule); id.starts_with(prefix)) {
                rule.name = id.substr(prefix.size());
                return rule;
            }
        }
    }
    return std::nullopt;
}

/// ATTRIBUTE of each element in the child PART of CONSTRAINT.
std::vector<std::string> listed_in(const Xml& constraint, const char* part, const char* attribute) {
    std::vector<std::string> values;
    if (const Xml* list = constraint.child(part)) {
        for (const Xml& each : list->children) {
            values.emplace_back(each.get(attribute));
        }
    }
    return values;
}

} // namespace

bool is_placement_rule(std::string_view id) {
    return id.starts_with(yield_prefix) || id.starts_with(cib::allowed_hosts_prefix) ||
           id.starts_with(cib::avoid_prefix) || id.starts_with(cib::unscored_prefix) ||
           id.starts_with(readiness_prefix) || is_of_empty_clone(id) ||
           id.starts_with(cib::storage_only_prefix) || anti_affinity_with_id(id);
}

void import_placement_rules(Working& work) {
    auto& vms = work.topology.vms;
    for (const Xml& constraint : work.section("constraints").children) {
        if (constraint.get("id").starts_with(cib::allowed_hosts_prefix)) {
            for (const std::size_t vm : work.vms_behind(constraint.get("rsc"))) {
                vms[vm].allowed_hosts = listed_in(constraint, "rule", "value");
            }
        } else if (auto rule = anti_affinity_with_id(constraint.get("id"))) {
            for (const std::string& resource : listed_in(constraint, "resource_set", "id")) {
                for (const std::size_t vm : work.vms_behind(resource)) {
                    rule->vms.push_back(vms[vm].name);
                }
            }
            work.topology.anti_affinity.push_back(std::move(*rule));
        }
    }
}

void forget_default_hosts(Working& work) {
    std::set<std::size_t> yielding;
    for (const Xml& constraint : work.section("constraints").children) {
        if (constraint.get("id").starts_with(yield_prefix)) {
            for (const std::string& resource : yielded_resources(constraint.get("rsc-pattern"))) {
                const auto vms = work.vms_behind(resource);
                yielding.insert(vms.begin(), vms.end());
            }
        }
    }
    Topology without = work.topology;
    for (std::size_t i = 0; i < without.vms.size(); ++i) {
        Vm& vm = without.vms[i];
        const auto choices = std::ranges::count_if(
            without.nodes, [&](const Node& node) { return node.compute && node.site == vm.home; });
        if (yielding.empty() || yielding.contains(i) || choices < 2) {
            vm.host.clear();
        }
    }
    if (std::ranges::equal(preferred_hosts(without), work.topology.vms, {}, {}, &Vm::host)) {
        work.topology = std::move(without);
    }
}

} // namespace twinsite::site::importing
