#include <twinsite/site/probe_history.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

namespace {

bool serves_a_lun(const Xml& history) {
    return history.get("provider") == "twinsite" &&
           (history.get("type") == "vip" || history.get("type") == "iscsi-target");
}

bool is_duplicate_probe(const Xml& entry, const Xml& history) {
    return entry.get("operation") == "monitor" && entry.get("interval") == "0" &&
           entry.get("rc-code") == "0" && !entry.has("op-restart-digest") &&
           std::ranges::any_of(history.children, [&](const Xml& other) {
               return other.has("op-restart-digest") &&
                      other.get("call-id") == entry.get("call-id");
           });
}

void erase_probes_below(Xml& element, std::string_view node, std::vector<std::string>& paths) {
    if (element.name != "lrm_resource") {
        for (Xml& child : element.children) {
            erase_probes_below(child, child.name == "node_state" ? child.get("id") : node, paths);
        }
    } else if (serves_a_lun(element)) {
        const auto found = std::ranges::find_if(
            element.children, [&](const Xml& entry) { return is_duplicate_probe(entry, element); });
        if (found != element.children.end()) {
            // A real failure may replace the entry at any time, hence the call ID.
            paths.push_back(fmt::format(
                "/cib/status/node_state[@id='{}']//lrm_rsc_op[@id='{}' and @call-id='{}']", node,
                found->get("id"), found->get("call-id")));
            element.children.erase(found);
        }
    }
}

} // namespace

std::vector<std::string> erase_duplicate_probes(Xml& cib) {
    std::vector<std::string> paths;
    if (Xml* status = cib.child("status")) {
        erase_probes_below(*status, {}, paths);
    }
    return paths;
}

} // namespace twinsite::site
