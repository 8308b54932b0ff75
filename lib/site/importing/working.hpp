// What the steps of an import hand to each other.
#pragma once

#include "lib/site/importing/drbd_resource.hpp"
#include "lib/site/model/inventory.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"
#include "lib/site/model/policy.hpp"

#include <twinsite/site/import.hpp>
#include <twinsite/site/xml.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace twinsite::site::importing {

inline constexpr std::int64_t infinity = infinite_score;

/// One resource drawn to, or kept from, one node or one site; neither when it names whom the rule
/// does not mean, and all nodes are such.
struct Preference {
    std::string constraint;
    std::string resource;
    std::string node; ///< or
    std::string site;
    std::int64_t score = 0;
    bool promoted = false;       ///< only for the role Promoted
    std::string discovery;       ///< resource-discovery: whether Pacemaker looks there at all
    std::vector<DateSpec> times; ///< only then; empty: always
    bool placed = false;

    [[nodiscard]] bool is_about_nobody() const { return node.empty() && site.empty(); }
};

/// Two resources that belong together, or apart, or start one after the other.
struct Bond {
    std::string constraint;
    std::string resource;
    std::string with; ///< an order's "first"
    std::int64_t score = 0;
    bool order = false;
    std::string by;         ///< a colocation's node attribute; "" for the node itself
    bool stops = false;     ///< an order of stops, not of starts
    bool strict = false;    ///< an order that binds where only one of the two is started or stopped
    bool serialize = false; ///< an order of any kind, but never both at once
    bool optional = false;  ///< an order that holds only if both actions are scheduled
    bool symmetrical = true;
    bool with_promoted = false;     ///< it refers to the promotion of WITH
    bool resource_promoted = false; ///< a colocation of the promoted instance of RESOURCE
    bool placed = false;
};

/// Whether both are names of one host, as DRBD compares them: where one has no domain, that of the
/// other does not count.
bool same_host(std::string_view one, std::string_view other);
/// The node that an engine's file calls HOST; null when it is none.
const Node* node_called(const Topology& topology, std::string_view host);

struct Working {
    const Xml& configuration;
    const ImportSources& sources;
    Inventory inventory;
    Topology topology = {};
    std::vector<Finding> findings = {};
    std::unordered_set<std::string> said = {};                ///< where and what, of the findings
    std::vector<Values> node_attributes = {};                 ///< of each of the topology's nodes
    std::set<std::string, std::less<>> known_attributes = {}; ///< that any node has
    std::vector<Preference> preferences = {};
    std::vector<Bond> bonds = {};
    std::vector<DrbdResource> drbd = {};
    std::unordered_map<std::string, std::size_t> lun_of = {}; ///< primitive to LUN
    std::unordered_map<std::string, std::size_t> vm_of = {};  ///< primitive to VM
    std::set<std::string, std::less<>> outlet_devices = {};   ///< fence devices that became "power"
    std::set<std::string, std::less<>> bmc_devices = {};      ///< those that became a BMC
    /// Why a primitive was not placed, for those of whom that was said.
    std::unordered_map<std::string, std::string> refused = {};
    /// Indices into preferences, by resource as written, by LUN, by VM.
    std::unordered_map<std::string, std::vector<std::size_t>> preferences_of = {};
    std::vector<std::vector<std::size_t>> preferences_of_lun = {};
    std::vector<std::vector<std::size_t>> preferences_of_vm = {};

    [[nodiscard]] const Xml& section(std::string_view name) const;
    /// The cluster's options; whether some hold under a rule only.
    [[nodiscard]] Values properties(bool* under_a_rule = nullptr) const;
    [[nodiscard]] std::string site_of(std::string_view node) const;
    [[nodiscard]] bool is_site_attribute(std::string_view attribute) const {
        return attribute == sources.site_attribute;
    }
    /// The LUNs (VMs) that a resource is, or has parts of; members that were not placed do not hide
    /// the others.
    [[nodiscard]] std::vector<std::size_t> luns_behind(std::string_view id) const;
    [[nodiscard]] std::vector<std::size_t> vms_behind(std::string_view id) const;

    /// Once, however many pairs of resources lead to it.
    void say(Finding finding);
    void not_placed(std::string where, std::string problem, std::string remedy);
    void not_known(std::string path, std::string problem, std::string remedy);
    void means_less(std::string where, std::string problem, std::string remedy);
    /// What must be mended before anything is applied.
    void in_the_way(std::string where, std::string problem, std::string remedy);
};

/// The <configuration> of CIB, if that can be imported.
Result<const Xml*> configuration_of(const Xml& cib);
/// The steps up to read_constraints().
Status read_sources(Working& work);
/// The remaining steps.
void derive_topology(Working& work);

// The steps, in this order.
void import_nodes(Working& work);
Status read_corosync_file(Working& work);
Status read_drbd_files(Working& work);
void read_constraints(Working& work); ///< fills preferences and bonds
void import_luns(Working& work);
void import_vms(Working& work);
void import_placement_rules(Working& work);
void sort_preferences(Working& work); ///< by LUN and by VM
void import_homes(Working& work);     ///< of LUNs and VMs, and hosts
void import_power(Working& work);
void import_fencing_levels(Working& work);
void import_policy(Working& work);
void compare_properties(Working& work); ///< what apply will change in the cluster's options
void report_leftovers(Working& work);   ///< whatever nobody placed

/// Whether twinsite rendered the constraint ID for a placement rule.
bool is_placement_rule(std::string_view id);
/// Hosts that twinsite would choose by itself need not be stated.
void forget_default_hosts(Working& work);

/// The constraint that keeps DEVICE from the node that it switches is implied, and so placed.
void ban_from_victim(Working& work, const Item& device, const std::string& victim);

/// How long ITEM may take to start and to stop: as it was for twinsite's own agent, and for others
/// where they had more than twinsite gives.
void import_times(const Working& work, const Item& item, Vm& vm);
/// What the operations of ITEM say that those of twinsite's resource do not.
void report_operations(Working& work, const Item& item);

// Where resources were when a CIB was taken, by its record of operations.

/// Primitive to node, of those that were started, or promoted, on one node only.
std::map<std::string, std::string> last_places(const Xml& cib);

} // namespace twinsite::site::importing
