#include "lib/site/model/inventory.hpp"
#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/site/cib_values.hpp>

namespace twinsite::site {

namespace {

const Xml& part_of(const Xml& element, std::string_view name) {
    static const Xml none;
    const Xml* found = element.child(name);
    return found == nullptr ? none : *found;
}

} // namespace

Values cluster_options(const Xml& cib) {
    const Xml& configuration = part_of(cib, "configuration");
    const References references(configuration);
    return by_older_names(
        references.values(part_of(configuration, "crm_config"), "cluster_property_set"));
}

std::map<std::string, Values, std::less<>> node_attributes(const Xml& cib) {
    const Xml& configuration = part_of(cib, "configuration");
    const References references(configuration);
    const Xml& nodes = part_of(configuration, "nodes");
    std::map<std::string, Values, std::less<>> all;
    for (const Xml& state : part_of(cib, "status").children) {
        // Some versions leave out the name of a node that they have never seen.
        const Xml* node = nodes.child_with_id(state.get("id"));
        const std::string_view name = node == nullptr ? state.get("uname") : node->get("uname");
        all[std::string(name)] =
            references.values(part_of(state, "transient_attributes"), "instance_attributes");
    }
    for (const Xml& node : nodes.children) {
        all[std::string(node.get("uname"))].merge(references.values(node, "instance_attributes"));
    }
    return all;
}

} // namespace twinsite::site
