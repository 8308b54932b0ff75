// The upgrade that people fear: node after node gets the next Debian, and the guests count.
#include "tests/cluster/lab_session.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

constexpr const char* before = "bookworm";
constexpr const char* after = "trixie";

/// As `pcs cluster stop` does it: resources first, then the node leaves.
constexpr const char* leave_cluster =
    "kill $(pidof pacemakerd); while pidof pacemakerd >/dev/null; do sleep 0.2; done; "
    "kill $(pidof corosync) && while pidof corosync >/dev/null; do sleep 0.2; done";

void upgrade(Script& script, const std::string& node) {
    Stage& stage = script.stage();
    const std::string other = stage.observer(node);
    script.run(other, fmt::format("twinsite drain node {} --yes --wait 250", node), seconds(300));
    script.run(node, leave_cluster, seconds(60));
    script.must(script.lab().order({"upgrade", node, after}, seconds(200)), "upgrade " + node);
    script.await(seconds(90), node + " is back", [&] {
        const auto view = stage.lab().cluster(other);
        if (!view) {
            return view.error().message;
        }
        const auto found = view->nodes.find(node);
        return found != view->nodes.end() && found->second.online ? std::string()
                                                                  : node + " is not online";
    });
    script.run(other, fmt::format("twinsite undrain node {} --yes --wait 250", node), seconds(300));
    await_home(script, seconds(200));
    script.tell(fmt::format(
        "{}: {}", node,
        script.run(node, "pacemakerd --version | head -n 1; "
                         "qemu-system-x86_64 --version | head -n 1; "
                         "dpkg-query -W -f '${Package} ${db:Status-Status}' twinsite")));
}

EventResult one_after_the_other(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    for (const std::string& node : stage.plan().node_names) {
        if (script.failed()) {
            return script.done(); // draining another node could stop the whole cluster
        }
        upgrade(script, node);
        const bool last = node == stage.plan().node_names.back();
        const std::string said =
            script.run(node, "twinsite check --live 2>&1 | grep mixed-versions; true");
        script.must(said.empty() == last, "check --live tells whether versions are mixed: " + said);
        script.tell(said);
    }
    script.must_not_restart();
    return script.done();
}

TEST(Upgrade, a_cluster_gets_the_next_debian_and_no_guest_notices) {
    LabSession::choose("topology.json", {"--suite", before});
    play({"upgrade", fmt::format("from {} to {}, node by node", before, after),
          one_after_the_other});
}

} // namespace
} // namespace twinsite::lab
