// Every scenario, played by Pacemaker's own scheduler: it must do what the scenario expects.
#include "lib/site/model/placement.hpp"
#include "tests/support/scenarios.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/support/topologies.hpp"
#include "tests/support/twinsite_run.hpp"

#include <twinsite/cluster/simulation.hpp>
#include <twinsite/config/topology_file.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>

namespace twinsite::testing {
namespace {

class PacemakerScenario : public ::testing::TestWithParam<Scenario> {};

/// A guest whose I/O stands still is a running VM to Pacemaker.
std::string expected(const std::string& line) {
    return line.starts_with("waits") ? "stays" + line.substr(line.find(' ')) : line;
}

/// What one part of the cluster sees: who failed or is out of sight, and whether it has quorum.
struct View {
    std::string site; ///< "" for the whole cluster
    std::vector<std::string> gone;
    bool quorate = true;
    std::vector<std::string> bad_copies = {}; ///< nodes whose mirrors must not be promoted
    std::vector<site::Movement> movements = {};

    [[nodiscard]] bool has(std::string_view node) const {
        return std::find(gone.begin(), gone.end(), node) == gone.end();
    }
};

std::string fate_in(const View& view, const std::string& vm, const std::string& home_node) {
    for (const site::Movement& movement : view.movements) {
        if (movement.resource != "vm_" + vm) {
            continue;
        }
        if (movement.kind == site::MovementKind::migrate) {
            return "migrates " + movement.to;
        }
        if (movement.kind == site::MovementKind::restart ||
            movement.kind == site::MovementKind::start) {
            return "restarts " + movement.to;
        }
        return "stops";
    }
    return view.has(home_node) ? "stays " + home_node : "stops";
}

bool has(const std::vector<std::string>& list, const std::string& word) {
    return std::find(list.begin(), list.end(), word) != list.end();
}

/// The site that has the witness's vote: more living nodes, else the lowest node id (ffsplit).
std::string winner_of(const site::Topology& topology, const std::vector<View>& views) {
    const View* best = nullptr;
    for (const View& view : views) {
        if (best == nullptr || view.gone.size() < best->gone.size()) {
            best = &view;
        }
    }
    return best == nullptr ? topology.sites.front() : best->site;
}

/// Without a cut there is one view. With one, each site has its own: neither has quorum with
/// keep-home; with majority one has it, and the other is dead in no time.
std::vector<View> views_of(const site::Topology& topology, const Scenario& scenario) {
    const bool cut = has(scenario.fail, "link");
    const bool majority = topology.policy.isolation == site::Isolation::majority;
    std::vector<View> views;
    for (const std::string& site : cut ? topology.sites : std::vector<std::string>{""}) {
        View view{site, {}, cut ? majority : !scenario.needs_go_live};
        for (const site::Node& node : topology.nodes) {
            if (has(scenario.fail, "node:" + node.name) ||
                has(scenario.fail, "site:" + node.site) || (cut && node.site != site)) {
                view.gone.push_back(node.name);
            }
            if (has(scenario.fail, "storage:" + node.name)) {
                view.bad_copies.push_back(node.name);
            }
        }
        views.push_back(std::move(view));
    }
    if (cut) {
        const std::string winner = winner_of(topology, views);
        std::erase_if(views, [&](const View& view) {
            return view.gone.size() == topology.nodes.size() || // nobody is left to see anything
                   (majority && view.site != winner);
        });
    }
    return views;
}

class Pacemaker {
public:
    explicit Pacemaker(const std::string& topology) {
        static_cast<void>(scratch_.write("topology.json", topology));
        for (const site::Node& node : topology_from(topology).nodes) {
            all_up_ += " -u " + node.name;
        }
    }
    /// Everything at home, then what the view sees; the scheduler's answer.
    void play(View& view) {
        std::string script =
            "cd /files; twinsite --topology topology.json render --format cib > c.xml\n"
            "crm_simulate -x c.xml -S -q true" +
            all_up_ +
            " -O up.xml > /dev/null || exit 1\n"
            "for n in rz1-a rz2-a; do for l in red blue; do CIB_file=up.xml "
            "crm_attribute -N $n -n master-mirror_$l -l reboot -v 10000 || exit 1; "
            "done; done\n"
            "crm_simulate -x up.xml -S -O home.xml > /dev/null || exit 1\n";
        for (const std::string& node : view.bad_copies) { // what the agent publishes then
            script += "for l in red blue; do CIB_file=home.xml crm_attribute -N " + node +
                      " -n master-mirror_$l -l reboot -v -INFINITY || exit 1; done\n";
        }
        // In two steps: the XML of Pacemaker 3.0.0 ends after the first event that it is given.
        script += "crm_simulate -x home.xml -O then.xml -q ";
        script += view.quorate ? "true" : "false";
        for (const std::string& node : view.gone) {
            script += " -f " + node;
        }
        script += " >/dev/null && crm_simulate -x then.xml -R --output-as=xml";
        const auto run = script_in_root(script, scratch_.path());
        ASSERT_EQ(run.exit_code, 0) << run.out << run.err;
        auto movements = cluster::parse_simulation(run.out);
        ASSERT_TRUE(movements) << movements.error().message;
        view.movements = *std::move(movements);
    }

private:
    ScratchDirectory scratch_;
    std::string all_up_;
};

bool promotes(const View& view, const std::string& lun) {
    return std::any_of(view.movements.begin(), view.movements.end(), [&](const auto& movement) {
        return movement.resource == "mirror_" + lun && movement.kind == site::MovementKind::promote;
    });
}

TEST_P(PacemakerScenario, pacemaker_agrees) {
    const Scenario& scenario = GetParam();
    if (const auto why = root_is_missing()) {
        GTEST_SKIP() << *why;
    }
    const site::Topology topology = topology_from(scenario.topology_text);
    Pacemaker pacemaker(scenario.topology_text);
    std::map<std::string, std::string> home;
    const auto hosts = site::normal_hosts(topology);
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        home[topology.vms[i].name] = hosts[i];
    }
    auto views = views_of(topology, scenario);
    for (View& view : views) {
        pacemaker.play(view);
    }
    if (!scenario.conflict.empty()) {
        // Two truths at once: the confirming side promotes what the other still writes.
        View fooled = views.back();
        fooled.quorate = true;
        pacemaker.play(fooled);
        for (const std::string& lun : scenario.conflict) {
            EXPECT_TRUE(promotes(fooled, lun)) << lun;
        }
    }
    for (const auto& [vm, line] : scenario.vms) {
        const View* view = &views.front();
        for (const View& each : views) {
            view = topology.node(home.at(vm))->site == each.site ? &each : view;
        }
        EXPECT_EQ(fate_in(*view, vm, home.at(vm)), expected(line)) << vm;
    }
    for (const auto& [lun, line] : scenario.luns) {
        const bool moves = std::any_of(views.begin(), views.end(), [name = lun](const View& view) {
            return promotes(view, name);
        });
        EXPECT_EQ(moves, line.starts_with("moves")) << lun;
    }
}

/// Five hosts in each site, so that there is a choice.
site::Topology wide_topology() {
    site::Topology topology = example_topology();
    for (const std::size_t plain : {1U, 3U}) {
        for (int number = 1; number <= 3; ++number) {
            site::Node node = topology.nodes[plain];
            node.name += std::to_string(number);
            node.id = static_cast<std::uint32_t>(topology.nodes.size()) + 1;
            node.cluster_addresses = {fmt::format("10.77.1.1{}{}", plain, number),
                                      fmt::format("10.77.2.2{}{}", plain, number)};
            node.storage_address = node.cluster_addresses.back();
            node.migration_address.clear();
            node.power = {{node.power.front().pdu, std::to_string(10 + number)}};
            topology.nodes.push_back(node);
        }
    }
    return topology;
}

TEST(WhatIf, names_the_very_host_that_pacemaker_takes) {
    if (const auto why = root_is_missing()) {
        GTEST_SKIP() << *why;
    }
    const site::Topology topology = wide_topology();
    Pacemaker pacemaker(config::to_text(topology));
    for (const char* lost : {"rz1-a", "rz1-b", "rz2-a", "rz2-b"}) {
        View view{"", {lost}};
        pacemaker.play(view);
        for (const site::VmOutcome& vm : site::what_if(topology, {.nodes = {lost}}).vms) {
            const auto moved =
                std::ranges::find(view.movements, "vm_" + vm.vm, &site::Movement::resource);
            EXPECT_EQ(vm.to, moved == view.movements.end() ? vm.from : moved->to)
                << vm.vm << " without " << lost;
        }
    }
}

TEST(PlacementRules, and_manual_moves_work_in_pacemaker) {
    if (const auto why = root_is_missing()) {
        GTEST_SKIP() << *why;
    }
    ScratchDirectory scratch;
    static_cast<void>(scratch.write("example.json", config::to_text(example_topology())));
    std::filesystem::copy(TWINSITE_SOURCE_DIR "/tests/contract/cli/placement_rules.py",
                          scratch.path());
    const auto run = script_in_root("python3 /files/placement_rules.py", scratch.path(),
                                    std::chrono::minutes(9));
    EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
}

INSTANTIATE_TEST_SUITE_P(Scenarios, PacemakerScenario, ::testing::ValuesIn(all_scenarios()),
                         [](const auto& each) { return test_name(each.param); });

} // namespace
} // namespace twinsite::testing
