#include "lib/operations/alerts/delivery.hpp"

#include <twinsite/alerts/recipients.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/test_alert.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

struct TestDelivery {
    std::string node;
    alerts::Recipient recipient;
};

/// Without the caller's environment, whose proxy settings Pacemaker does not have.
Status send_test_alert(Environment& env, const TestDelivery& delivery) {
    deploy::Program agent{{"setpriv", "--reuid=hacluster", "--regid=haclient", "--init-groups",
                           "--reset-env", "--", delivery.recipient.agent, alerts::test_argument},
                          {}};
    for (const auto& [name, value] : delivery.recipient.environment) {
        agent.input += name + '=' + value + '\0';
    }
    const process::Output output = TRY(env.remote.run(delivery.node, agent));
    return output.ok() ? Status() : fail(ErrorKind::unreachable, output.error_text());
}

Status send_test_alerts(Environment& env, const std::vector<TestDelivery>& deliveries) {
    std::vector<std::string> failures;
    for (const TestDelivery& each : deliveries) {
        const std::string route =
            fmt::format("from {} to {}", each.node, one_line(each.recipient.value));
        if (const Status sent = send_test_alert(env, each)) {
            env.reporter.note(fmt::format("The alert {} was accepted.", route));
        } else {
            failures.push_back(sent.error().in(route).message);
        }
    }
    return failures.empty() ? Status() : fail(ErrorKind::unreachable, join(failures, "; "));
}

} // namespace

Status send_alert(Environment& env, const std::string& sentence) {
    site::Xml cib = TRY(env.cluster.read());
    std::vector<TestDelivery> deliveries;
    for (alerts::Recipient each : TRY(alerts::parse_recipients(
             site::to_text(cib.ensure("configuration").ensure("alerts"))))) {
        each.environment[alerts::sentence_variable] = one_line(sentence);
        deliveries.push_back({env.node, std::move(each)});
    }
    return send_test_alerts(env, deliveries);
}

Result<Locks> locks(Environment& /*env*/, const TestAlertRequest& /*request*/) {
    return Locks{Locks::Mode::none};
}

Result<Plan> plan(Environment& env, const TestAlertRequest& request) {
    site::Xml cib = TRY(env.cluster.read());
    site::Xml& configuration = cib.ensure("configuration");
    const auto recipients =
        TRY(alerts::parse_recipients(site::to_text(configuration.ensure("alerts"))));
    if (recipients.empty()) {
        return fail(ErrorKind::not_found,
                    "twinsite's alert agent has no recipient: see docs/admin/alerts.md");
    }
    std::vector<std::string> nodes;
    for (const site::Xml& node : configuration.ensure("nodes").children) {
        if (request.all_nodes && node.get("type") != "remote") { // only members run alert agents
            nodes.emplace_back(node.get("uname"));
        }
    }
    if (nodes.empty()) {
        nodes.push_back(env.node);
    }
    std::vector<TestDelivery> deliveries;
    std::vector<std::string> details;
    for (const std::string& node : nodes) {
        for (const alerts::Recipient& recipient : recipients) {
            deliveries.push_back({node, recipient});
            details.push_back(fmt::format("from {} to {}", node, one_line(recipient.value)));
        }
    }
    return Plan{{{.name = "send a test alert",
                  .details = std::move(details),
                  .run = [&env, deliveries] { return send_test_alerts(env, deliveries); }}}};
}

} // namespace twinsite::operations
