#include "cli/frontend/command.hpp"

#include <twinsite/operations/test_alert.hpp>

namespace twinsite::cli {

void add_alert_commands(Command& root) {
    Command& test = root.command("alert", "Test the delivery of alerts")
                        .command("test", "Send a test alert to every recipient");
    auto& request = test.runs<operations::TestAlertRequest>({.immediate = true});
    test.options = {{.names = "--all-nodes",
                     .target = &request.all_nodes,
                     .help = "Send one from every cluster node, over ssh"}};
}

} // namespace twinsite::cli
