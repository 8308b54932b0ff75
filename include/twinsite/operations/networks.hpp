// The guests' networks: adding, listing, removing and testing them.
#pragma once

#include <twinsite/deploy/frame_probe.hpp>
#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

/// If the network exists with that definition, plans whatever a host lacks.
struct AddNetworkRequest {
    site::Network network;
};
Result<Plan> plan(Environment& env, const AddNetworkRequest& request);

struct RemoveNetworkRequest {
    std::string name;
};
Result<Plan> plan(Environment& env, const RemoveNetworkRequest& request);

/// {"networks": [...]}, from the files on this node.
Result<Json> list_networks(Environment& env);

/// Creates the interfaces on this host, as it boots. A network that fails does not stop the others.
Status set_up_local_networks(Environment& env);

/// network-disconnected. Adds a sentence to LEFT_OUT for each host that cannot take part.
std::vector<site::Finding> probe_networks(Environment& env, const site::Topology& topology,
                                          std::vector<std::string>& left_out);
/// One host's part of that.
Json answer_network_probe(Environment& env, const deploy::FrameProbe& probe);

} // namespace twinsite::operations
