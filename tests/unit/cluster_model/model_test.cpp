// TWINSITE_MODEL_DEPTH=3 plays every sequence of three events. TWINSITE_MODEL_RUNS and
// TWINSITE_MODEL_SEED select more and other random ones.
#include "tests/support/topologies.hpp"
#include "tests/unit/cluster_model/search.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <cstdlib>
#include <random>

namespace twinsite::cluster_model {
namespace {

using ::testing::Contains;
using ::testing::Each;
using ::testing::HasSubstr;

unsigned model_setting(const char* name, unsigned otherwise) {
    const char* text = std::getenv(name); // NOLINT(concurrency-mt-unsafe)
    return text == nullptr ? otherwise : static_cast<unsigned>(std::stoul(text));
}

void fail_test(const std::string& events, const State& state) {
    ADD_FAILURE() << events << ": " << state.violation << "\n" << state.history;
}

/// SCRIPT is written as the search reports it.
void play_script(Cluster& cluster, const std::string& script) {
    for (const std::string& part : split(script, ",")) {
        const std::string step(trim(part));
        const auto events = cluster.events(true);
        const auto event = std::ranges::find(
            events, step, [&](const Event& each) { return cluster.describe(each); });
        if (event != events.end()) {
            cluster.apply(*event);
        } else if (step == "settled") {
            cluster.settle();
        } else {
            cluster.run(static_cast<Time>(std::stod(step) * 1'000));
        }
    }
}

/// For each VM, the number of the site in which it writes, or "-".
std::string sites_of_vms(const Cluster& cluster) {
    std::string sites;
    for (Id vm = 0; vm < cluster.state().hosts.size(); ++vm) {
        sites +=
            cluster.writer(vm) == nobody ? '-' : cluster.state().hosts[cluster.writer(vm)].name[2];
    }
    return sites;
}

TEST(ClusterModel, every_sequence_of_faults) {
    Cluster cluster;
    ASSERT_TRUE(cluster.all_write());
    Search search(cluster, cluster.events(), fail_test);
    search.run(static_cast<int>(model_setting("TWINSITE_MODEL_DEPTH", 1)));
    fmt::print("{} sequences, {} states\n", search.sequences(), cluster.states_seen());
}

TEST(ClusterModel, random_faults_and_mistakes) {
    const unsigned first = model_setting("TWINSITE_MODEL_SEED", 1);
    for (unsigned run = 0; run < model_setting("TWINSITE_MODEL_RUNS", 40); ++run) {
        play_random(first + run, (first + run) % 4 == 0, fail_test);
    }
}

TEST(ClusterModel, double_faults_end_as_documented) {
    for (const auto& [script, sites] : std::vector<std::pair<std::string, std::string>>{
             {"partition_corosync, settled, crash rz1-a", "2222"},
             {"partition, 0.5 s, crash rz1-a", "2222"},
             {"partition, 0.5 s, reboot rz1-a", "2222"},
             {"reboot rz1-a, lose_witness rz1-a, isolate_corosync rz1-b", "2222"},
             {"reboot rz1-a, isolate_corosync rz1-b, settled, crash rz2-a", "1111"},
             {"lose_pdus, lose_witness rz1-b, 10 s, isolate_corosync rz1-a", "2222"},
             {"partition, 7 s, lose_site rz1", "--22"},
             {"move_lun rz1, settled, lose_witness rz2-a, 10 s, partition", "----"},
             {"lose_witness rz2-a, reboot rz2-a, settled, partition", "11--"},
             {"lose_pdus, lose_witness rz1-b, isolate_corosync rz1-b, hang_controller rz1-b",
              "1122"},
             {"shutdown rz1-a, settled, shutdown rz1-b, settled, power_on rz1-a, settled, crash "
              "rz2-a",
              "1111"},
             {"shutdown rz1-b, 12 s, lose_site rz2", "1111"},
             {"toggle_witness, 10 s, crash rz2-a", "----"},
             {"toggle_witness, 10 s, crash rz2-a, settled, toggle_witness", "1111"},
             {"partition, settled, isolate_corosync rz2-b, 5 s, heal, isolate_corosync rz2-b",
              "1122"}}) {
        Cluster cluster;
        play_script(cluster, script + ", settled");
        EXPECT_EQ(sites_of_vms(cluster), sites) << cluster.state().history;
        cluster.repair();
        EXPECT_EQ(cluster.state().violation, "") << cluster.state().history;
    }
}

TEST(ClusterModel, guests_write_again_in_time_and_no_host_resets) {
    for (const char* script :
         {"partition, 6 s", "lose_site rz2, 34 s", "shutdown rz1-b, 12 s, lose_site rz2, 34 s",
          "lose_site rz2, settled, toggle_witness, 14 s, toggle_witness, 20 s"}) {
        Cluster cluster;
        play_script(cluster, script);
        EXPECT_TRUE(cluster.all_write()) << cluster.state().history;
        EXPECT_EQ(cluster.state().resets, 0) << cluster.state().history;
    }
}

TEST(ClusterModel, twenty_flaps_restart_nothing) {
    for (unsigned seed = 1; seed <= 5; ++seed) {
        std::mt19937 random(seed);
        Cluster cluster;
        for (int change = 0; change < 40; ++change) {
            cluster.apply({change % 2 == 0 ? Fault::partition : Fault::heal});
            cluster.run(tick * static_cast<Time>(1 + random() % 50));
        }
        cluster.settle();
        EXPECT_EQ(sites_of_vms(cluster) + cluster.state().violation, "1122");
        EXPECT_EQ(cluster.state().resets, 0) << cluster.state().history;
        EXPECT_THAT(cluster.state().starts, Each(::testing::Le(1))) << cluster.state().history;
    }
}

TEST(ClusterModel, only_grants_protect_the_data_from_an_administrator) {
    for (const char* script : {"virsh_create rz1-b", "virsh_migrate rz1-b",
                               "lose_pdus, lose_witness rz1-b, 10 s, isolate_corosync rz1-b, 6 s, "
                               "false_confirm rz1-b"}) {
        for (const bool grants : {false, true}) {
            Cluster cluster({.grants = grants});
            play_script(cluster, std::string(script) + ", 60 s, crash rz1-a, settled");
            EXPECT_EQ(cluster.state().violation, grants ? "" : "two writers: guest-rz1-b")
                << cluster.state().history;
            EXPECT_TRUE(!grants || cluster.all_write()) << cluster.state().history;
        }
    }
}

/// Plays two faults, each given as a model event and in the words of whatif.
using NamedFault = std::pair<std::string, std::string>;
void compare_with_whatif(Cluster& cluster, const NamedFault& first, const NamedFault& second,
                         bool at_once) {
    static const site::Topology topology =
        testing::topology_from(testing::with_arbitration(testing::example_text()));
    const std::string script =
        first.first + (at_once ? "," : ", settled,") + second.first + ", settled";
    SCOPED_TRACE(script);
    play_script(cluster, script);
    const site::Failure failure =
        site::parse_failure(topology, std::vector{first.second, second.second}).value();
    const site::Outcome outcome = site::what_if(topology, failure);
    std::string predicted;
    for (const site::VmOutcome& vm : outcome.vms) {
        predicted += vm.to.empty() || vm.fate == site::VmFate::waits ? '-' : vm.to[2];
    }
    const bool moves =
        std::ranges::count(outcome.luns, site::LunFate::moves, &site::LunOutcome::fate) > 0;
    if (!at_once && first.second == "link" && moves) {
        EXPECT_THAT(outcome.remarks, Contains(HasSubstr("If the link fails first")));
        predicted.replace(predicted[0] == '2' ? 0 : 2, 2, "--");
    } else if (at_once && std::ranges::count(cluster.state().hosts, true, &Host::power) == 1) {
        EXPECT_THAT(outcome.remarks, Contains(HasSubstr("the others self-fence")));
        predicted = "----";
    }
    EXPECT_EQ(sites_of_vms(cluster) + cluster.state().violation, predicted);
}

TEST(ClusterModel, whatif_agrees_for_every_pair_of_faults) {
    Cluster cluster;
    std::vector<NamedFault> faults{
        {"partition", "link"}, {"lose_site rz1", "site:rz1"}, {"lose_site rz2", "site:rz2"}};
    for (const Host& host : cluster.state().hosts) {
        faults.emplace_back("crash " + host.name, "node:" + host.name);
        faults.emplace_back("shutdown " + host.name, "node:" + host.name);
    }
    const Cluster::Snapshot healthy = cluster.snapshot();
    for (const NamedFault& first : faults) {
        for (const NamedFault& second : faults) {
            cluster.restore(healthy);
            compare_with_whatif(cluster, first, second, false);
            // A shutdown takes time, so it coincides with nothing.
            if (first < second && !second.first.starts_with("shutdown")) {
                cluster.restore(healthy);
                compare_with_whatif(cluster, first, second, true);
            }
        }
    }
}

} // namespace
} // namespace twinsite::cluster_model
