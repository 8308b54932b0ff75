#include "lib/site/check/assessment_parts.hpp"
#include "lib/site/model/ours.hpp"
#include "lib/site/survey/parts.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/storage_references.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace surveying {

std::string agent_name(const Item& item) {
    return item.kind.starts_with(agent_prefix) ? item.kind.substr(agent_prefix.size()) : "";
}

const std::string& outermost_id(const Item& item) {
    return !item.clone.empty() ? item.clone : !item.group.empty() ? item.group : item.id;
}

std::string with_pcs_or_crm(std::string_view pcs, std::string_view crm) {
    return fmt::format("Run \"pcs {}\" or \"crm {}\".", pcs, crm);
}

Finding not_understood(Severity severity, std::string where, std::string_view reason) {
    return {"cib-not-understood", severity, std::move(where),
            fmt::format("it was not checked completely: {}", reason),
            "Compare it with by-hand.md, and check it with \"crm_mon -1\" and \"crm_verify -LV\"."};
}

std::vector<std::size_t> luns_used_by(const Subject& subject, const Item& vm) {
    const Topology& topology = subject.work.topology;
    const auto domain = subject.sources.domains.find(vm.parameter("config"));
    std::set<std::string> names;
    std::vector<StorageReference> references;
    if (domain == subject.sources.domains.end()) {
        const auto& bound = topology.vms[subject.work.vm_of.at(vm.id)].luns;
        names.insert(bound.begin(), bound.end());
    } else {
        references = storage_references(domain->second);
        for (const DomainDisk& disk : referenced_disks(topology, domain->second)) {
            names.insert(disk.lun->name);
        }
    }
    std::vector<std::size_t> used;
    for (std::size_t i = 0; i < topology.luns.size(); ++i) {
        const Lun& lun = topology.luns[i];
        // A node without the DRBD configuration does not know all volumes of a target.
        const auto names_target = [&](const StorageReference& each) {
            return to_lower(each.name).starts_with(to_lower(lun.target.iqn) + "/");
        };
        if (names.contains(lun.name) ||
            (capabilities_of(lun).iscsi && std::ranges::any_of(references, names_target))) {
            used.push_back(i);
        }
    }
    return used;
}

} // namespace surveying

namespace {

using surveying::agent_name;
using surveying::not_understood;
using surveying::Subject;

/// Without a topology, all VMs, storage and fence devices; otherwise what was added to it.
std::vector<std::size_t> items_to_survey(const Inventory& inventory, const Topology* known) {
    const std::vector<Item>& items = inventory.items();
    std::set<std::size_t> tagged;
    for (const std::string& id : inventory.meant_by(ownership_tag)) {
        tagged.insert(inventory.members(id).begin(), inventory.members(id).end());
    }
    const Topology none;
    const OurResources rendered(known == nullptr ? none : *known);
    const auto is_rendered_device = [&](const Item& item) {
        return std::ranges::any_of(known->nodes, [&](const Node& node) {
            return item.id.starts_with(fence_id(node.name, 0));
        });
    };
    std::vector<std::size_t> chosen;
    for (std::size_t i = 0; i < items.size(); ++i) {
        const Item& item = items[i];
        const bool ours = !agent_name(item).empty() || item.kind == "stonith:fence_netpdu";
        if (known == nullptr ? ours || item.is_vm() || item.is_mirror() || item.is_target() ||
                                   item.is_logical_unit() || item.is_fence_device()
                             : ours && !tagged.contains(i) && rendered.find(item.id) == nullptr &&
                                   !is_rendered_device(item)) {
            chosen.push_back(i);
        }
    }
    return chosen;
}

void alias_lun_part(const Item& item, const Lun& lun, ResourceAliases& aliases) {
    if (item.is_mirror()) {
        aliases.add(item.id, mirror_id(lun.name));
        aliases.add(item.clone, mirror_clone_id(lun.name));
        if (!capabilities_of(lun).fails_over) {
            aliases.add_substitute(surveying::outermost_id(item), lun_group_id(lun.name));
        }
    } else if (item.is_address()) {
        aliases.add(item.id, address_id(lun.name));
        aliases.add(item.id, second_address_id(lun.name));
    } else if (!item.is_logical_unit()) {
        aliases.add(item.id, target_id(lun.name));
        aliases.add(item.group, lun_group_id(lun.name));
        aliases.add_substitute(item.id, lun_group_id(lun.name));
        if (lun.address.ip.empty() && !capabilities_of(lun).several_paths) {
            aliases.add_substitute(item.id, address_id(lun.name));
        }
    }
}

void alias_host_clone(const Item& item, const Lun& lun, ResourceAliases& aliases) {
    const bool of_target =
        capabilities_of(lun).several_paths && item.parameter("iqn") == lun.target.iqn;
    const std::string usual =
        of_target && item.is_standby_target() ? portals_id(lun.name)
        : of_target && item.is_initiator()    ? initiator_id(lun.name)
        : agent_name(item) == "nfs-mount" && item.parameter("datastore") == lun.name
            ? mount_id(lun.name)
            : "";
    if (!usual.empty()) {
        aliases.add(item.id, usual);
        aliases.add(item.clone, usual + "-clone");
    }
}

ResourceAliases aliases_of(const importing::Working& work) {
    ResourceAliases aliases;
    for (const Item& item : work.inventory.items()) {
        if (const auto vm = work.vm_of.find(item.id); vm != work.vm_of.end()) {
            aliases.add(item.id, vm_id(work.topology.vms[vm->second].name));
        } else if (const auto lun = work.lun_of.find(item.id); lun != work.lun_of.end()) {
            alias_lun_part(item, work.topology.luns[lun->second], aliases);
        } else {
            for (const Lun& each : work.topology.luns) {
                alias_host_clone(item, each, aliases);
            }
        }
    }
    return aliases;
}

/// Fills the gaps that an import leaves to the administrator.
Topology displayable_topology(const Subject& subject, const ClusterState& state) {
    const std::string no_site = "(no site)";
    Topology topology = subject.work.topology;
    if (topology.sites.empty() || std::ranges::count(topology.nodes, "", &Node::site) > 0) {
        topology.sites.push_back(no_site);
    }
    const auto complete = [](std::string& site, const std::string& otherwise) {
        site = site.empty() ? otherwise : site;
    };
    for (Node& node : topology.nodes) {
        complete(node.site, no_site);
    }
    for (const Item& item : subject.work.inventory.items()) {
        const ResourceState* resource = state.resource(item.id);
        const auto running = resource == nullptr ? std::vector<Instance>{} : resource->running;
        const auto leader = std::ranges::max_element(running, {}, &Instance::promoted);
        const Node* host = leader == running.end() ? nullptr : topology.node(leader->node);
        const std::string site = host == nullptr ? topology.sites.front() : host->site;
        if (const auto found = subject.work.vm_of.find(item.id);
            found != subject.work.vm_of.end()) {
            Vm& vm = topology.vms[found->second];
            complete(vm.home, site);
            vm.luns.clear();
            for (const std::size_t lun : surveying::luns_used_by(subject, item)) {
                vm.luns.push_back(topology.luns[lun].name);
            }
        } else if (item.is_mirror() && subject.work.lun_of.contains(item.id)) {
            Lun& lun = topology.luns[subject.work.lun_of.at(item.id)];
            complete(lun.home, site);
            for (const Instance& each : lun.replicas().size() < 2 ? running : decltype(running){}) {
                if (!lun.has_replica_on(each.node) && topology.node(each.node) != nullptr) {
                    lun.volumes.front().replicas.push_back({each.node, ""});
                }
            }
        }
    }
    return topology;
}

void check_fence_handler(const Subject& subject, const Item& mirror, Survey& survey) {
    const std::string name = mirror.parameter("drbd_resource");
    const auto drbd = std::ranges::find(subject.work.drbd, name, &importing::DrbdResource::name);
    if (drbd == subject.work.drbd.end()) {
        return survey.not_compared.push_back(
            fmt::format("DRBD's fence handler not checked: this node has no configuration for {}",
                        printable(name)));
    }
    const std::string policy = drbd->option("disk fencing") + drbd->option("net fencing");
    const std::string needed =
        drbd->option("net protocol") == "A" ? "resource-only" : "resource-and-stonith";
    const bool has_handler = !drbd->option("handlers fence-peer").empty();
    if (!has_handler || (policy != needed && policy != "resource-and-stonith")) {
        survey.findings.push_back(
            {"fence-handler-missing", Severity::error, mirror.id,
             fmt::format("the DRBD resource {} lacks {}: a stale replica could be promoted",
                         printable(name),
                         has_handler ? "\"fencing " + needed + "\"" : "a fence-peer handler"),
             fmt::format("On both nodes, set \"fencing {}\" and the handlers of drbd-handler(8), "
                         "then run \"drbdadm adjust {}\".",
                         needed, printable(name))});
    }
}

/// SEVERITY is that of a resource which is missing from the overview.
void check_item(const Subject& subject, const Item& item, Severity severity, Survey& survey) {
    if (item.under_a_rule) {
        survey.findings.push_back(
            not_understood(severity, item.id, "its parameters or options depend on a rule"));
    }
    if (const auto refused = subject.work.refused.find(item.id);
        refused != subject.work.refused.end()) {
        survey.findings.push_back(not_understood(severity, item.id, refused->second));
    }
    if (item.is_mirror()) {
        check_fence_handler(subject, item, survey);
    } else if (item.is_vm() && !subject.sources.domains.contains(item.parameter("config"))) {
        survey.not_compared.push_back(fmt::format(
            "disks of {} not checked: its domain XML cannot be read on this node", item.id));
    }
}

void collect_references(const Xml& element, std::set<std::string_view>& ids) {
    for (const char* attribute : {"rsc", "with-rsc", "first", "then", "id", "attribute"}) {
        ids.insert(element.get(attribute));
    }
    for (const Xml& child : element.children) {
        collect_references(child, ids);
    }
}

/// An unread location only obscures a resource's home.
void report_unread_constraints(const Subject& subject, const std::vector<Finding>& notes,
                               Survey& survey) {
    const Inventory& inventory = subject.work.inventory;
    const auto is_surveyed = [&](std::string_view id) {
        return std::ranges::any_of(inventory.meant_by(id), [&](const std::string& resource) {
            return std::ranges::any_of(inventory.members(resource), [&](std::size_t index) {
                return std::ranges::binary_search(subject.items, index);
            });
        });
    };
    for (const Finding& note : notes) {
        const Xml* constraint = subject.work.section("constraints").child_with_id(note.where);
        if (note.code != "import-not-placed" || constraint == nullptr ||
            is_mirror_ban(note.where) || is_leftover_move(note.where)) {
            continue;
        }
        std::set<std::string_view> ids;
        collect_references(*constraint, ids);
        // Its ID, or a node attribute that it tests.
        const auto is_twinsites = [](std::string_view id) {
            return id.starts_with(constraint_prefix);
        };
        if (std::ranges::any_of(ids, is_surveyed) && std::ranges::none_of(ids, is_twinsites)) {
            survey.findings.push_back(not_understood(
                constraint->name == "rsc_location" ? Severity::notice : Severity::warning,
                note.where, note.problem));
        }
    }
}

} // namespace

SurveyNeeds survey_needs(const Xml& cib, const Topology* known) {
    SurveyNeeds needs;
    const Xml* configuration = cib.child("configuration");
    const Inventory inventory(configuration == nullptr ? cib : *configuration);
    for (const std::size_t index : items_to_survey(inventory, known)) {
        const Item& item = inventory.items()[index];
        needs.anything = true;
        needs.agents.insert(agent_name(item));
        needs.domain_files.insert(item.is_vm() ? item.parameter("config") : "");
    }
    needs.agents.erase("");
    needs.domain_files.erase("");
    return needs;
}

Result<Survey> survey_cluster(const Xml& cib, const ClusterState& state,
                              const SurveySources& sources, const Topology* known) {
    const Xml* configuration = TRY(importing::configuration_of(cib));
    importing::Working work{*configuration, sources.files, Inventory(*configuration)};
    TRY(importing::read_sources(work));
    const std::vector<importing::Bond> bonds = work.bonds;
    const std::vector<Finding> notes = work.findings;
    importing::derive_topology(work);

    const Subject subject{work, bonds, sources, items_to_survey(work.inventory, known)};
    Survey survey{displayable_topology(subject, state), aliases_of(work)};
    for (const std::size_t index : subject.items) {
        const Item& item = subject.item(index);
        check_item(subject, item, known == nullptr ? Severity::warning : Severity::notice, survey);
        const ResourceState* resource = state.resource(item.id);
        if (resource != nullptr && (known != nullptr || !survey.aliases.has(item.id))) {
            check_other_resource(*resource, item.is_fence_device(), state, survey.findings);
        }
    }
    for (const Item& item : work.inventory.items()) {
        for (const std::string& id : {item.id, item.group, item.clone}) {
            survey.aliases.avoid_collision(id);
        }
    }
    report_unread_constraints(subject, notes, survey);
    surveying::check_operations(subject, survey);
    surveying::check_dependencies(subject, survey);
    if (known == nullptr && std::ranges::none_of(work.inventory.items(), &Item::is_fence_device) &&
        !work.properties().contains("stonith-watchdog-timeout")) {
        survey.findings.push_back(
            {"fencing-disabled", Severity::error, "stonith",
             "there is no fence device: the resources of a failed node cannot be recovered",
             "Create one for each node, as in by-hand.md."});
    }
    return survey;
}

} // namespace twinsite::site
