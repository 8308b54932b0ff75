#include "lib/site/model/ours.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"
#include "lib/site/render/cib_parts.hpp"
#include "lib/site/render/cib_rank.hpp"
#include "lib/site/render/cib_spread.hpp"

#include <twinsite/site/ids.hpp>
#include <twinsite/site/migration_timeout.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/times.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <bit>

namespace twinsite::site {

namespace cib {

namespace {

/// Pacemaker probes every resource on every node at once, and writes each action's beginning and
/// its end to the CIB, which tells its daemons of each.
std::size_t messages_of_probing(const Topology& topology) {
    constexpr std::size_t resources_of_a_lun = 3;
    std::size_t resources =
        topology.vms.size() + resources_of_a_lun * topology.luns.size() + topology.nodes.size();
    for (const Lun& lun : topology.luns) {
        resources += cloned_resources(lun).size();
    }
    return 2 * resources * topology.nodes.size();
}

/// A daemon that is so many messages behind is evicted, which ends it (docs/admin/speed.md).
constexpr std::size_t default_ipc_limit = 500;

} // namespace

void add_cluster_properties(const Topology& topology, Xml& crm_config) {
    const bool keep_home = topology.policy.isolation == Isolation::keep_home;
    const bool majority = topology.policy.isolation == Isolation::majority;
    const bool utilization = std::any_of(topology.vms.begin(), topology.vms.end(),
                                         [](const Vm& vm) { return vm.memory_mib > 0; });
    const std::size_t messages = messages_of_probing(topology);
    const bool large = messages > default_ipc_limit;
    add_pairs(
        crm_config, "cluster_property_set", "cib-bootstrap-options",
        {{"stonith-enabled", "true"},
         // A site that is lost has several nodes: one after the other their times would add up
         // (Pacemaker 2 does so unless told; 3 has no such choice).
         {"concurrent-fencing", "true"},
         // Under arbitrated, twinsite-watchdog resets a node without quorum. Pacemaker would do so
         // even for the moment that a membership takes to form.
         {"no-quorum-policy", majority ? "suicide" : "freeze"},
         // Each flap of the inter-site link ends with a fencing request that is refused.
         {"stonith-max-attempts", keep_home || majority ? "" : "1000"},
         // A node that is told that it was fenced, and lives, may run what others have taken over.
         // Pacemaker's own answer is to end itself and leave all that running, until a hand comes.
         {"fence-reaction", "panic"},
         {"stonith-watchdog-timeout",
          majority ? fmt::format("{}s", times(topology).watchdog_timeout_seconds()) : ""},
         // What the PDUs may take, and then the wait for the watchdog, is one fencing.
         {"stonith-timeout", keep_home ? "" : fmt::format("{}s", fencing_timeout_s(topology))},
         {"placement-strategy", utilization ? "balanced" : ""},
         // Pacemaker's own red bans all resources, also those that have nowhere else to go. Rules
         // prefer the other hosts instead (cib_nodes.cpp).
         {"node-health-strategy", topology.policy.drain_unhealthy ? "custom" : ""},
         {"node-health-red", topology.policy.drain_unhealthy ? "0" : ""},
         // How late a failback window may be noticed.
         {"cluster-recheck-interval", topology.policy.failback == Failback::window ? "5min" : ""},
         // Guests make the load of their hosts: throttled by it, a cluster that has just lost a
         // host fences and recovers one action after the other (decision 0075).
         {"load-threshold", "1000%"},
         // After a node failure, CIB updates take 250 ms. A controller that schedules before they
         // are complete sleeps for a second, often twice (decision 0117).
         {"transition-delay", "300ms"},
         // The first holds the controller back; the fencer only listens, and needs the second.
         {"batch-limit", large ? "64" : ""},
         {"cluster-ipc-limit", large ? std::to_string(std::bit_ceil(messages)) : ""},
         // More migrations at once share one wire and finish no earlier.
         {"migration-limit", std::to_string(concurrent_migrations)}});
}

void add_nodes(const Topology& topology, Xml& nodes) {
    for (const Node& node : topology.nodes) {
        const std::string id = node.remote ? node.name : std::to_string(node.id);
        Xml& entry = nodes.add({"node", {{"id", id}, {"uname", node.name}}, {}});
        if (node.remote) {
            entry.set("type", "remote");
        }
        add_pairs(entry, "instance_attributes", fmt::format("nodes-{}", id),
                  {{std::string(site_attribute), node.site}});
        if (node.compute && node.memory_mib > 0) {
            add_pairs(entry, "utilization", fmt::format("nodes-{}-utilization", id),
                      {{"hv_memory", std::to_string(node.usable_mib())}});
        }
    }
}

} // namespace cib

namespace {

using cib::Section;

class Tree : public Section {
public:
    explicit Tree(Xml& section)
        : section_(section) {}
    void add(Xml element) override { section_.add(std::move(element)); }

private:
    Xml& section_;
};

/// Keeps text only, and the ids.
class Text : public Section {
public:
    void add(Xml element) override {
        constexpr std::size_t depth = 3; // below cib, configuration and the section
        append_text(text_, element, depth);
        ids_.emplace_back(element.get("id"));
    }
    [[nodiscard]] const std::vector<std::string>& ids() const { return ids_; }
    [[nodiscard]] const std::string& text() const { return text_; }

private:
    std::string text_;
    std::vector<std::string> ids_;
};

/// Fills RESOURCES and CONSTRAINTS; the fencing levels are the answer.
Xml add_all(const Topology& topology, Section& resources, Section& constraints) {
    Xml levels{"fencing-topology", {}, {}};
    const Scores scores = scores_for(topology.policy);
    cib::add_fencing(topology, resources, constraints, levels);
    cib::add_remote_nodes(topology, scores, resources, constraints);
    for (const Lun& lun : topology.luns) {
        cib::add_lun(topology, lun, scores, resources, constraints);
    }
    cib::add_spread_clones(topology, scores, resources, constraints);
    cib::add_vms(topology, scores, resources, constraints);
    cib::add_rank_clones(topology, scores, resources, constraints);
    cib::add_health_rules(topology, scores, constraints);
    return levels;
}

/// What twinsite made and may change or remove again, visible with `pcs tag`.
Xml tag_of(const std::vector<std::string>& ids) {
    Xml tag{"tag", {{"id", std::string(ownership_tag)}}, {}};
    tag.children.reserve(ids.size());
    for (const std::string& id : ids) {
        tag.add({"obj_ref", {{"id", id}}, {}});
    }
    return tag;
}

Xml whole(const Topology& topology, Xml resources, Xml constraints, Xml levels, Xml tag) {
    Xml configuration{"configuration", {}, {}};
    cib::add_cluster_properties(topology, configuration.add({"crm_config", {}, {}}));
    cib::add_nodes(topology, configuration.add({"nodes", {}, {}}));
    configuration.add(std::move(resources));
    configuration.add(std::move(constraints));
    if (!levels.children.empty()) {
        configuration.add(std::move(levels));
    }
    if (!tag.children.empty()) {
        configuration.ensure("tags").add(std::move(tag));
    }
    Xml cib{"cib",
            {{"crm_feature_set", "3.16.1"},
             {"validate-with", "pacemaker-3.9"},
             {"epoch", "1"},
             {"num_updates", "0"},
             {"admin_epoch", "0"}},
            {}};
    cib.add(std::move(configuration));
    cib.add({"status", {}, {}});
    return cib;
}

} // namespace

Xml render_cib(const Topology& topology) {
    Xml resources{"resources", {}, {}};
    Xml constraints{"constraints", {}, {}};
    // About five for each VM; growing by doubling would hold 10,000 VMs twice.
    constraints.children.reserve(5 * topology.vms.size() + 4 * topology.luns.size());
    Tree resource_tree(resources);
    Tree constraint_tree(constraints);
    Xml levels = add_all(topology, resource_tree, constraint_tree);
    std::vector<std::string> ids;
    for (const Xml& resource : resources.children) {
        ids.emplace_back(resource.get("id"));
    }
    return whole(topology, std::move(resources), std::move(constraints), std::move(levels),
                 tag_of(ids));
}

Xml render_cib(const Topology& topology, const PacemakerVersion& version) {
    Xml cib = render_cib(topology);
    use_words_of(version, cib.ensure("configuration").ensure("crm_config"));
    return cib;
}

void write_cib(const Topology& topology, const std::function<void(std::string_view)>& write) {
    Text resources;
    Text constraints;
    Xml levels = add_all(topology, resources, constraints);
    const std::string frame =
        to_text(whole(topology, {"resources", {}, {}}, {"constraints", {}, {}}, std::move(levels),
                      tag_of(resources.ids())));
    std::string_view rest = frame;
    const auto fill = [&](const std::string& name, const std::string& text) {
        const std::string empty = "<" + name + "/>\n";
        const auto at = rest.find(empty);
        if (text.empty() || at == std::string_view::npos) {
            return;
        }
        write(rest.substr(0, at));
        write("<" + name + ">\n");
        write(text);
        write("    </" + name + ">\n");
        rest.remove_prefix(at + empty.size());
    };
    fill("resources", resources.text());
    fill("constraints", constraints.text());
    write(rest);
}

} // namespace twinsite::site
