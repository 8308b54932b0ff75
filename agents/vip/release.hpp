// What stop changes: everything start added, and nothing else.
#pragma once

#include "agents/vip/takeover.hpp"
#include "ocf/request.hpp"

namespace twinsite::vip {

/// The addresses of RECORD that are here now. Some may be here twice, with another prefix length or
/// as the end of a link of two, since somebody else added them too.
Result<std::vector<network::AssignedAddress>> present(network::Network& network,
                                                      const Record& record);

/// Remove all that RECORD lists, rules and routes first, and put back what it took away. One status
/// for each; what was gone already, or is back already, is well.
std::vector<Status> undone(network::Network& network, const Record& record);

class Release {
public:
    Release(const Adapters& adapters, const ocf::Request& request)
        : adapters_(adapters)
        , request_(request) {}

    /// Success means: none of it is left on this node, or was never ours.
    Status run();

private:
    /// What is here now and was put here by this resource.
    Result<Record> ours();
    Status add_by_parameters(Record& found, const std::optional<Record>& record);
    void hand_over(const Record& record);
    void reset_connections(const Record& record);

    const Adapters& adapters_;
    const ocf::Request& request_;
};

} // namespace twinsite::vip
