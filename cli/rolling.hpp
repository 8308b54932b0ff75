// Work on one node after the other, while its VMs and LUNs are elsewhere.
#pragma once

#include "cli/command.hpp"
#include "cli/machines.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>

#include <functional>
#include <string>

namespace twinsite::cli {

class Rolling {
public:
    /// All outlive it. WAIT: for a reboot, and for copies to be up to date again.
    Rolling(const Options& options, const site::Topology& topology, Machines& machines,
            Milliseconds wait)
        : options_(options)
        , topology_(topology)
        , machines_(machines)
        , wait_(wait) {}

    /// Waits until nothing is missing, drains NODE, does WORK, waits until the node is a member,
    /// and takes it back. After an error it stays drained, and the sentence says what to do.
    Status visit(const std::string& node, const std::function<Status()>& work);
    /// Until all nodes, all copies and all VMs are there.
    Status await_whole();
    /// START makes NODE boot anew, also when it cannot say so any more; then waits for it.
    Status reboot(const std::string& node, const deploy::Step& start);

private:
    /// What a node still runs.
    enum class Service { all, mirrors, none };
    Status drain(const std::string& node, Service service);

    const Options& options_;
    const site::Topology& topology_;
    Machines& machines_;
    Milliseconds wait_;
};

} // namespace twinsite::cli
