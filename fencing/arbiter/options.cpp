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
         .shortdesc = "The host, by its name in the cluster",
         .old_name = "port"},
        {.name = "step",
         .letter = 's',
         .argument = "step",
         .type = Type::select,
         .shortdesc =
             "What has to be proven: contained (it goes on beyond a cut, and nothing of it "
             "will be started here), allowed (it may lose its power; stands before the "
             "PDUs of a level), noted (it has lost its power; stands behind them), dead "
             "(it has been silent for so long that it has ended itself)",
         .choices = {"contained", "allowed", "noted", "dead"},
         .required = true},
        {.name = "power_timeout",
         .argument = "seconds",
         .type = Type::second,
         .shortdesc = "Give up when it is not proven after that long (default: 8 for contained and "
                      "allowed, 5 for noted, 45 for dead)"},
        {.name = "socket",
         .argument = "file",
         .shortdesc = "Where twinsite-arbiter answers",
         .default_value = arbiter::socket_file},
    };
    all.insert(all.end(), common_options().begin(), common_options().end());
    return all;
}

std::vector<Action> actions() {
    return {
        {"off", "Succeeds when what step names is proven."},
        {"reboot", "The same: the PDUs of the level switch on again. This is the default."},
        {"on", "Does nothing, successfully."},
        {"status", "Exits with 2 when the host is proven dead, 0 when it is a member or shows a "
                   "sign of life at the witness, 1 when neither is known."},
        {"monitor", "Succeeds when twinsite-arbiter answers, and the witness answers it."},
        {"validate-all", "Checks the parameters."},
        {"metadata", "Prints the XML that clusters read."},
        {"manpage", "Prints this manual in the format of man(7)."},
    };
}

} // namespace

const Program& arbiter_program() {
    static const Program it{
        .name = "fence_arbiter",
        .shortdesc = "Fence agent for clusters whose sites both go on in a cut",
        .longdesc = "fence_arbiter tells Pacemaker what the witness of the isolation policy "
                    "\"arbitrated\" knows of a lost host. It switches nothing itself. \"twinsite "
                    "render\" writes the fencing levels that it belongs into.",
        .options = options(),
        .actions = actions(),
        .exit_status = "0 is success; for status it means on. 2 is off, for status only. "
                       "Everything else is an error, and says nothing about the host."};
    return it;
}

} // namespace twinsite::fencing
