#include "lib/site/importing/working.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <unordered_set>

namespace twinsite::site {

namespace importing {

bool same_host(std::string_view one, std::string_view other) {
    const auto dot = one.find('.');
    const auto other_dot = other.find('.');
    if ((dot == std::string_view::npos) != (other_dot == std::string_view::npos)) {
        one = one.substr(0, dot);
        other = other.substr(0, other_dot);
    }
    return !one.empty() && to_lower(one) == to_lower(other);
}

const Node* node_called(const Topology& topology, std::string_view host) {
    const Node* found = topology.node(host);
    for (const Node& node : topology.nodes) {
        found = found == nullptr && same_host(node.name, host) ? &node : found;
    }
    return found;
}

const Xml& Working::section(std::string_view name) const {
    static const Xml none;
    const Xml* found = configuration.child(name);
    return found == nullptr ? none : *found;
}

Values Working::properties(bool* under_a_rule) const {
    Values all =
        inventory.references().values(section("crm_config"), "cluster_property_set", under_a_rule);
    // Old clusters have some under names like no_quorum_policy, which Pacemaker takes, too.
    for (const auto& [name, value] : Values(all)) {
        std::string newer = name;
        std::replace(newer.begin(), newer.end(), '_', '-');
        all.emplace(std::move(newer), value);
    }
    return by_older_names(all);
}

std::string Working::site_of(std::string_view node) const {
    const Node* found = topology.node(node);
    return found == nullptr ? std::string{} : found->site;
}

namespace {

/// The distinct owners of the primitives behind ID.
std::vector<std::size_t> owners(const Inventory& inventory, std::string_view id,
                                const std::unordered_map<std::string, std::size_t>& owner) {
    std::vector<std::size_t> found;
    for (const std::size_t index : inventory.members(id)) {
        const auto mine = owner.find(inventory.items()[index].id);
        if (mine != owner.end() &&
            std::find(found.begin(), found.end(), mine->second) == found.end()) {
            found.push_back(mine->second);
        }
    }
    return found;
}

} // namespace

std::vector<std::size_t> Working::luns_behind(std::string_view id) const {
    return owners(inventory, id, lun_of);
}

std::vector<std::size_t> Working::vms_behind(std::string_view id) const {
    return owners(inventory, id, vm_of);
}

void Working::say(Finding finding) {
    if (said.insert(finding.where + '\n' + finding.problem).second) {
        findings.push_back(std::move(finding));
    }
}

void Working::not_placed(std::string where, std::string problem, std::string remedy) {
    say({"import-not-placed", Severity::warning, std::move(where), std::move(problem),
         std::move(remedy)});
}

void Working::not_known(std::string path, std::string problem, std::string remedy) {
    say({"import-not-known", Severity::warning, std::move(path), std::move(problem),
         std::move(remedy)});
}

void Working::means_less(std::string where, std::string problem, std::string remedy) {
    say({"import-means-less", Severity::notice, std::move(where), std::move(problem),
         std::move(remedy)});
}

void Working::in_the_way(std::string where, std::string problem, std::string remedy) {
    findings.push_back({"import-not-placed", Severity::error, std::move(where), std::move(problem),
                        std::move(remedy)});
}

} // namespace importing

namespace {

/// What constraints refer to. Ids of nodes are free text, and all others name nothing that an
/// import looks for.
bool can_be_referred_to(const Xml& element) {
    return element.name == "primitive" || element.name == "group" || element.name == "clone" ||
           element.name == "master" || element.name == "bundle" || element.name == "template" ||
           (element.name.starts_with("rsc_") && element.name != "rsc_expression");
}

Status check_ids(const Xml& element, std::unordered_set<std::string_view>& seen) {
    if (can_be_referred_to(element)) {
        if (element.get("id").empty()) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format("the CIB has a <{}> without an id, which Pacemaker does not accept",
                            element.name));
        }
        if (!seen.insert(element.get("id")).second) {
            return fail(
                ErrorKind::invalid_config,
                fmt::format("the CIB has the id \"{}\" twice, which Pacemaker does not accept",
                            printable(element.get("id"))));
        }
    }
    for (const Xml& child : element.children) {
        TRY(check_ids(child, seen));
    }
    return {};
}

Status check_form(const Xml& cib, const Xml* configuration) {
    if (configuration == nullptr || configuration->child("resources") == nullptr ||
        configuration->child("nodes") == nullptr) {
        return fail(ErrorKind::invalid_config,
                    "this CIB has no configuration with nodes and resources; export it with "
                    "\"cibadmin --query\" or \"pcs cluster cib FILE\"");
    }
    constexpr std::size_t most_nodes = 1024; // far more than corosync can carry
    if (configuration->child("nodes")->children.size() > most_nodes) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("the CIB has more than {} nodes, which is not supported", most_nodes));
    }
    // crmsh saves a CIB without its schema.
    if (cib.has("validate-with")) {
        TRY(check_readable(cib.get("validate-with")));
    }
    std::unordered_set<std::string_view> seen;
    for (const char* section : {"resources", "constraints"}) {
        if (const Xml* part = configuration->child(section)) {
            TRY(check_ids(*part, seen));
        }
    }
    return {};
}

} // namespace

Result<const Xml*> importing::configuration_of(const Xml& cib) {
    const Xml* configuration = cib.child("configuration");
    TRY(check_form(cib, configuration));
    return configuration;
}

Status importing::read_sources(Working& work) {
    import_nodes(work);
    for (const auto read : {read_corosync_file, read_drbd_files}) {
        TRY(read(work));
    }
    read_constraints(work);
    return {};
}

void importing::derive_topology(Working& work) {
    import_luns(work);
    import_vms(work);
    import_placement_rules(work);
    sort_preferences(work);
    import_homes(work);
    import_power(work);
    import_fencing_levels(work);
    import_policy(work);
    compare_properties(work);
    report_leftovers(work);
}

Result<Imported> import_cib(const Xml& cib, const ImportSources& given) {
    const Xml* configuration = TRY(importing::configuration_of(cib));
    ImportSources sources = given;
    if (sources.running_on.empty()) {
        sources.running_on = importing::last_places(cib);
    }
    importing::Working work{*configuration, sources, Inventory(*configuration)};
    TRY(importing::read_sources(work));
    importing::derive_topology(work);
    sort_findings(work.findings);
    return Imported{std::move(work.topology), std::move(work.findings)};
}

} // namespace twinsite::site
