// The parts of a rendered CIB, each by one function. They add to RESOURCES and CONSTRAINTS.
#pragma once

#include "lib/site/model/scores.hpp"

#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace twinsite::site::cib {

// The pieces a CIB is made of, with the ids that pcs would give them.

using Pairs = std::vector<std::pair<std::string, std::string>>;

/// KIND is instance_attributes, meta_attributes, utilization or cluster_property_set. Values that
/// are "" are left out, and the whole set when nothing is left.
void add_pairs(Xml& parent, std::string_view kind, std::string_view id, const Pairs& pairs);

struct Operation {
    std::string name;
    std::string interval = "0s";
    std::string timeout = {};
    std::string role = {}; ///< "" for none
    /// Of an operation that is there only because the topology asks for it; else one that is made
    /// of the resource's, and that an admin may change.
    std::string id = {};
    std::string check_level = {}; ///< OCF_CHECK_LEVEL
    std::string on_fail = {};     ///< "" for Pacemaker's default
};
void add_operations(Xml& primitive, const std::vector<Operation>& operations);

Xml primitive(std::string_view id, std::string_view klass, std::string_view provider,
              std::string_view type);

/// The clone ID-clone, which has no instances. Its agent is never called, not even for a probe.
Xml empty_clone(const std::string& id, const Pairs& utilization = {},
                const std::string& priority = {});

/// RESOURCE is an id; NODE is kept away, or preferred, by SCORE.
Xml location(std::string_view id, std::string_view resource, std::string_view node,
             std::string_view score);

/// Bans RESOURCE from all other nodes, including those that join later.
Xml only_on(const std::string& id, const std::string& resource,
            const std::vector<std::string>& nodes);

Xml path_order(const std::string& first, const std::string& then, const char* kind);
/// The meta attributes of each resource that serves a LUN.
Pairs member_meta(int stickiness);

/// What draws a resource home.
struct Preference {
    std::string resource;
    std::string role; ///< "" for any
    std::string site;
    int score = 0;
};

/// The constraint ID, whose only child is its rule.
Xml site_preference(const std::string& id, const Preference& home);
Xml at_home(const Preference& home);
/// HOME, but only in the hours of WINDOW ("22:00-05:00").
Xml home_in_window(const Preference& home, std::string_view window);

/// Takes the elements of one section of the CIB, in their order.
class Section {
public:
    Section() = default;
    Section(const Section&) = delete;
    Section& operator=(const Section&) = delete;
    virtual ~Section() = default;
    virtual void add(Xml element) = 0;
};

void add_cluster_properties(const Topology& topology, Xml& crm_config);
void add_nodes(const Topology& topology, Xml& nodes);
/// Devices, their bans from the node they kill, and levels for nodes with several devices.
void add_fencing(const Topology& topology, Section& resources, Section& constraints, Xml& levels);
/// The connection to each, preferably from its own site.
void add_remote_nodes(const Topology& topology, const Scores& scores, Section& resources,
                      Section& constraints);
void add_lun(const Topology& topology, const Lun& lun, const Scores& scores, Section& resources,
             Section& constraints);
/// For two resources that run only on LUN's replicas. With one replica per site, the same site is
/// the same node, and does not rank the VMs on storage hosts above all others (decision 0010).
Xml by_site_if_possible(const Topology& topology, const Lun& lun, Xml colocation);
/// "" without grants, and for the default port.
std::string custom_grant_port(const Lun& lun);
void add_vms(const Topology& topology, const Scores& scores, Section& resources,
             Section& constraints);
/// Those that every VM has.
std::vector<Operation> vm_operations(const Migration& migration, const Vm& vm);

/// Nothing without the policy drain_unhealthy.
void add_health_rules(const Topology& topology, const Scores& scores, Section& constraints);

} // namespace twinsite::site::cib
