#include "agents/mirror/handler/handler.hpp"
#include "agents/mirror/promotion_ban.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

namespace twinsite::mirror {

namespace {

using xml::Element;

/// <node_attributes><node name="n1"><attribute name="..." value="..."/>
void take_attributes(PeerInCluster& seen, const Element& attributes, const ClusterNames& names) {
    for (const Element& node : attributes.children("node")) {
        if (node.attribute("name") != names.own_node) {
            continue;
        }
        for (const Element& each : node.children("attribute")) {
            if (each.attribute("name") == accept_loss_attribute(names.resource)) {
                seen.accepted_loss = each.attribute("value");
            }
        }
    }
}

/// Every element below ELEMENT, parents first, with the id of the clone it is in.
template <typename Visit>
void walk(const Element& element, const std::string& clone, Visit visit) {
    for (const Element& child : element.children()) {
        visit(child, clone);
        walk(child, child.is("clone") ? child.attribute("id") : clone, visit);
    }
}

void take_node(PeerInCluster& seen, const Element& node, const ClusterNames& names) {
    if (node.attribute("name") != names.peer || node.attribute("online").empty()) {
        return;
    }
    seen.peer_id =
        static_cast<std::uint32_t>(parse_integer(node.attribute("id"), 1, UINT32_MAX).value_or(0));
    if (node.attribute("unclean") == "true") {
        seen.node = PeerNode::unclean;
    } else if (node.attribute("online") == "true") {
        seen.node = PeerNode::online;
    } else if (node.attribute("online") == "false" && node.attribute("unclean") == "false") {
        seen.node = PeerNode::down;
    }
}

bool is_our_ban(const Element& ban, const ClusterNames& names) {
    const std::string id = ban.attribute("id");
    return id == ban_id(names.resource) ||
           id == ban_id(ban_key(names.resource, ban.attribute("node")));
}

void take_replica(PeerInCluster& seen, const Element& resource, const std::string& clone,
                  const ClusterNames& names) {
    const std::string id = resource.attribute("id");
    if (id.substr(0, id.find(':')) != names.mirror) {
        return;
    }
    seen.clone = clone;
    for (const Element& node : resource.children("node")) {
        if (node.attribute("name") == names.peer) {
            const std::string role = resource.attribute("role");
            seen.replica = role == "Promoted" || role == "Master"    ? PeerReplica::promoted
                           : role == "Unpromoted" || role == "Slave" ? PeerReplica::unpromoted
                                                                     : PeerReplica::stopped;
        }
    }
}

} // namespace

Result<PeerInCluster> parse_cluster_status(const std::string& text, const ClusterNames& names) {
    const auto document = xml::parse(text);
    const Element root = document ? xml::root_of(*document) : Element();
    if (!root.is("pacemaker-result") && !root.is("crm_mon")) {
        return fail(ErrorKind::protocol, "the output of crm_mon is not a cluster status");
    }
    PeerInCluster seen;
    bool fenced = true;
    walk(root, "", [&](const Element& element, const std::string& clone) {
        if (element.is("current_dc")) {
            seen.quorum = element.attribute("with_quorum") == "true";
        } else if (element.is("cluster_options")) {
            fenced = element.attribute("stonith-enabled") == "true" ||
                     element.attribute("fencing-enabled") == "true"; // since Pacemaker 3.0.2
        } else if (element.is("node")) {
            take_node(seen, element, names);
        } else if (element.is("resource")) {
            take_replica(seen, element, clone, names);
        } else if (element.is("node_attributes")) {
            take_attributes(seen, element, names);
        } else if (element.is("ban") && is_our_ban(element, names) &&
                   (seen.banned_node.empty() || seen.banned_node != names.own_node)) {
            seen.banned_node = element.attribute("node"); // of several, the one on this node counts
        }
    });
    if (!fenced && seen.node == PeerNode::down) {
        seen.node = PeerNode::unclean; // nobody looked whether it is dead
    }
    return seen;
}

} // namespace twinsite::mirror
