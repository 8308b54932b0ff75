// Planned shutdown and startup under each isolation policy.
#include "lab/scenario/sites.hpp"
#include "tests/cluster/lab_session.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

class PowerCycle : public Script {
public:
    explicit PowerCycle(Stage& stage)
        : Script(stage) {
        await_home(*this, seconds(120));
        for (const std::string& node : stage.plan().node_names) {
            run(node, "cd /root/.ssh && install -m 600 /lab/state/ssh/id id_ed25519 && "
                      "echo \"* $(cat /lab/state/ssh/host.pub)\" >known_hosts && "
                      "echo KexAlgorithms curve25519-sha256 >config && dmesg --clear");
        }
    }

    bool type(const std::string& node, const std::string& words, int status = 0) {
        const TimePoint began = stage().now();
        output = run(node, fmt::format("twinsite {} 2>&1; echo status=$?.", words), seconds(600));
        tell(fmt::format("{}# twinsite {} ({} s)\n{}", node, words,
                         std::chrono::floor<seconds>(stage().now() - began).count(), output));
        const bool expected = output.find(fmt::format("status={}.", status)) != std::string::npos;
        must(expected, fmt::format("twinsite {} did not exit with {}", words, status));
        return expected;
    }

    /// A node that is fenced or self-fences boots again instead.
    void await_off(const std::vector<std::string>& nodes) {
        for (const std::string& node : nodes) {
            await(seconds(60), node + " is off",
                  [&] { return lab().power_state(node).value_or("") == "off" ? "" : "it is on"; });
        }
        power_all(*this, nodes, "off");
    }

    void boot(const std::vector<std::string>& nodes) {
        power_all(*this, nodes, "on");
        for (const std::string& node : nodes) {
            await(seconds(180), node + " has booted", [&] {
                return lab().on(node, "pgrep -fx 'sleep 3600'") ? "" : "it is still booting";
            });
            run(node, "! pidof corosync");
        }
    }

    /// A LUN has 64 MiB.
    void expect_clean_return(const std::map<std::string, std::string>& booted, int resync_kib) {
        await_home(*this, seconds(180));
        must_not_be_fenced(*this, booted);
        const std::string history = run("rz2-a", "stonith_admin --history '*' --output-as=xml");
        must(history.find("<fence_event") == std::string::npos, history);
        tell(run("rz2-a", fmt::format("dmesg | grep -o 'will sync [0-9]* KB' | "
                                      "awk '{{print}} $3 > {} {{exit 1}}'",
                                      resync_kib)));
        run("rz2-a",
            "cibadmin --query >/tmp/cib && ! grep -E 'twinsite-(drain|shutdown)' /tmp/cib");
    }

    std::string output;
};

/// rz1 wins a tie under majority, and the command runs on a node that it powers off.
EventResult cycle_one_site(Stage& stage) {
    PowerCycle script(stage);
    const auto nodes = nodes_of(stage.plan(), "rz1");
    auto booted = boots(stage);
    if (!script.type("rz1-b", "shutdown site rz1 --yes --wait 200")) {
        return script.done();
    }
    script.await_off(nodes);
    script.boot(nodes);
    script.await(seconds(20), "all guests write in rz2", [&] { return missing_in(stage, "rz2"); });
    script.run("rz2-a", "corosync-quorumtool -s");
    for (const std::string& node : nodes) {
        booted[node] = stage.boot_id(node).value_or("");
    }
    if (script.type("rz2-b", "startup site rz1 --yes --wait 200")) {
        script.expect_clean_return(booted, 8192);
        script.run("rz2-a", "corosync-quorumtool -s | grep -E '^Quorum: +3'");
    }
    script.must_not_restart();
    return script.done();
}

/// Boot-sector guests ignore the power button.
EventResult cycle_the_cluster(Stage& stage) {
    PowerCycle script(stage);
    script.type("rz1-b", "shutdown all --yes", 1);
    script.must(script.output.find("--force") != std::string::npos, "no remedy was given");
    script.await(seconds(20), "all guests still write",
                 [&] { return stage.missing_counts(stage.plan().guest_names()); });
    script.must_not_restart();
    if (!script.type("rz1-b", "shutdown all --force --yes --wait 200")) {
        return script.done();
    }
    script.await_off(stage.plan().node_names);
    script.boot({"rz1-a", "rz1-b", "rz2-b"}); // a majority, which would normally fence the rest
    script.boot({"rz2-a"});
    const auto booted = boots(stage);
    if (script.type("rz2-b", "startup all --yes --wait 200")) {
        script.expect_clean_return(booted, 0);
    }
    return script.done();
}

/// Without the arbiters, each node that leaves makes Corosync wait for their votes, and it serves
/// no group member meanwhile. Two such waits overlap, and last longer than the watchdog timeout.
EventResult stop_at_different_speeds(Stage& stage) {
    PowerCycle script(stage);
    const auto booted = boots(stage);
    script.run("rz1-a", "crm_attribute -n stop-all-resources -v true && crm_resource --wait",
               seconds(300));
    for (const std::string& node : stage.plan().node_names) {
        script.run(node, "systemctl stop pacemaker", seconds(120));
    }
    // Scheduled, because Corosync leaves little CPU time for new commands while it waits.
    const std::map<std::string, std::string> steps{
        {"rz1-b", "pkill -x twinsite-watchd; sleep 1; pkill -x corosync"},
        {"rz1-a", "sleep 3; pkill -x twinsite-watchd"},
        {"rz2-a", "pkill -x twinsite-watchd; sleep 7; pkill -x corosync"},
        {"rz2-b", "pkill -x twinsite-watchd"}};
    const auto start = std::stoll(script.run("rz1-a", "date +%s")) + 10;
    for (const auto& [node, its] : steps) {
        script.run(node, fmt::format("touch /run/cluster-stopping; setsid -f sh -c 'until [ $(date "
                                     "+%s) -ge {} ]; do sleep 0.1; done; pkill -x twinsite-arbite; "
                                     "{}' >/dev/null 2>&1 </dev/null",
                                     start, its));
    }
    script.run("rz1-b", "sleep 35");
    script.await(seconds(120), "the watchdog daemon of rz1-a has exited", [&] {
        return script.lab().on("rz1-a", "! pidof twinsite-watchdog") ? "" : "not yet";
    });
    must_not_be_fenced(script, booted);
    return script.done();
}

TEST(CleanStop, resets_no_node_that_is_slower_than_the_others) {
    LabSession::choose("topology.json", {"--arbitrated"});
    play({"power-slow-node", "the cluster services stop at different speeds",
          stop_at_different_speeds});
    LabSession::end();
}

class Power : public ::testing::TestWithParam<std::string> {};

TEST_P(Power, a_site_and_the_cluster_shut_down_and_start) {
    const std::string& policy = GetParam();
    LabSession::choose("topology.json", policy == "keep_home" ? std::vector<std::string>()
                                                              : std::vector{"--" + policy});
    play({"power-site-" + policy, "a site is shut down and started", cycle_one_site});
    if (!HasFailure()) {
        play({"power-all-" + policy, "the cluster is shut down and started", cycle_the_cluster});
    }
    LabSession::end();
}

INSTANTIATE_TEST_SUITE_P(Policies, Power, ::testing::Values("keep_home", "majority", "arbitrated"),
                         [](const auto& policy) { return policy.param; });

} // namespace
} // namespace twinsite::lab
