#include "steps.hpp"

#include <twinsite/arbiter/client.hpp>

namespace twinsite::fencing {

namespace {

std::vector<Option> options() {
    std::vector<Option> all{
        {.name = "action",
         .letter = 'o',
         .argument = "action",
         .shortdesc = "Fencing action: off, reboot, on, status, monitor, validate-all, metadata, "
                      "manpage",
         .default_value = "reboot"},
        {.name = "plug",
         .letter = 'n',
         .argument = "host",
         .shortdesc = "Cluster node name of the target",
         .old_name = "port"},
        {.name = "step",
         .letter = 's',
         .argument = "step",
         .type = Type::select,
         .shortdesc =
             "Condition to confirm: contained (the node is running in another partition, and none "
             "of its resources will start in this one), allowed (the node may be powered off; "
             "precedes the PDUs in a fencing level), noted (the node has been powered off; follows "
             "the PDUs), dead (the node has been unreachable long enough to have self-fenced)",
         .choices = {"contained", "allowed", "noted", "dead"},
         .required = true},
        {.name = "power_timeout",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Seconds to wait for confirmation (default: 8 for contained and allowed, 5 "
                      "for noted, 45 for dead)"},
        {.name = "socket",
         .argument = "file",
         .shortdesc = "Path of the twinsite-arbiter socket",
         .default_value = arbiter::socket_file},
    };
    all.insert(all.end(), common_options().begin(), common_options().end());
    return all;
}

std::vector<Action> actions() {
    return {
        {"off", "Succeeds when the condition selected by step is confirmed."},
        {"reboot",
         "Same as off; the PDUs in the fencing level restore power. This is the default."},
        {"on", "Has no effect and always succeeds."},
        {"status", "Exits with 2 if the node is confirmed down, 0 if it is a member or is active "
                   "at the witness, and 1 if its state is unknown."},
        {"monitor", "Succeeds if twinsite-arbiter is running and can reach the witness."},
        {"validate-all", "Checks the parameters."},
        {"metadata", "Prints the agent metadata as XML."},
        {"manpage", "Prints this manual page in man(7) format."},
    };
}

} // namespace

const Program& arbiter_program() {
    static const Program it{
        .name = "fence_arbiter",
        .shortdesc = "Fence agent for clusters that keep both sites running in a network partition",
        .longdesc = "fence_arbiter reports the state of a lost node to Pacemaker, as recorded by "
                    "the witness of the \"arbitrated\" isolation policy. It does not control "
                    "power. \"twinsite render\" generates the fencing levels that use it.",
        .options = options(),
        .actions = actions(),
        .exit_status = "0 means success (for status: on). 2 means off (status only). Any other "
                       "value is an error, and the state of the node is unknown."};
    return it;
}

} // namespace twinsite::fencing
