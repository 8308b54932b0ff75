// shutdown, startup and ups on a model that fails a test whenever a real cluster would fence.
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/plan.hpp>
#include <twinsite/operations/power.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/cib_values.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/migration_hold.hpp>
#include <twinsite/site/power.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct PowerModel : testing::FakeEnvironment {
    struct Host {
        std::set<std::string> enabled;
        bool corosync = true;
        bool pacemaker = true;
        bool powers_off = false;
    };
    site::Topology topology;
    std::map<std::string, Host> hosts;
    unsigned expected_votes = 4;
    bool witness_votes = false;
    bool link_works = true;
    std::string score_in_rz2 = "10000";
    std::map<std::string, std::string> ups_status;
    std::vector<std::string> stop_order;
    std::string stubborn; ///< a guest that ignores the request to shut down

    explicit PowerModel(const std::string& text = testing::example_text())
        : FakeEnvironment(text)
        , topology(testing::topology_from(text))
        , witness_votes(!site::lowers_expected_votes(topology)) {
        expected_votes += witness_votes ? 1 : 0;
        for (const site::Node& node : topology.nodes) {
            const auto units = deploy::cluster_units(topology, node.name);
            hosts[node.name].enabled = {units.begin(), units.end()};
        }
        cluster.running = true;
        cluster.interpret = [this](const site::Xml& /*cib*/) { return state_of(cluster.cib); };
        nodes.on_session = [](const std::string& node) {
            return deploy::Session::over(
                node, [](const deploy::Message& /*request*/) { return deploy::Message(); });
        };
        nodes.on_program = [this](const std::string& node, const deploy::Program& program) {
            process::Output output = answer(node, program.argv);
            update();
            return output;
        };
        update();
    }

    [[nodiscard]] site::Quorum quorum() const {
        site::Quorum now{.expected_votes = expected_votes, .needed_votes = expected_votes / 2 + 1};
        for (const site::Node& node : topology.nodes) {
            if (hosts.at(node.name).corosync && (link_works || node.site == "rz1")) {
                now.voters.push_back({node.id, witness_votes, witness_votes});
            }
        }
        now.total_votes = static_cast<unsigned>(now.voters.size()) + (witness_votes ? 1 : 0);
        now.quorate = now.total_votes >= now.needed_votes;
        return now;
    }

    void update() {
        const Error stopped{ErrorKind::unreachable, "the cluster is not running"};
        expected_votes = std::max(expected_votes, quorum().total_votes);
        cluster.votes = hosts[env.node].corosync ? Result<site::Quorum>(quorum()) : fail(stopped);
        cluster.error = hosts[env.node].pacemaker ? std::nullopt : std::optional(stopped);
        for (const auto& [name, host] : hosts) {
            EXPECT_TRUE(!host.pacemaker || (host.corosync && quorum().quorate))
                << name << " runs Pacemaker without quorum";
        }
    }

    bool is_held(const site::Xml& cib, const std::string& resource) {
        const bool held = std::ranges::any_of(
            cib.child("configuration")->child("constraints")->children, [&](const site::Xml& each) {
                return each.get("rsc") == resource &&
                       each.get("id").starts_with(site::drain_prefix);
            });
        if (held && std::ranges::count(stop_order, resource) == 0) {
            stop_order.push_back(resource);
        }
        return held;
    }

    site::ClusterState state_of(const site::Xml& cib) {
        site::ClusterState state = cluster.state;
        state.quorate = quorum().quorate;
        auto attributes = site::node_attributes(cib);
        for (site::NodeState& node : state.nodes) {
            node.online = hosts[node.name].pacemaker;
            node.standby = attributes[node.name].contains("standby");
            node.attributes["master-mirror_red"] = node.attributes["master-mirror_blue"] =
                node.name == "rz2-a" ? score_in_rz2 : "10000";
        }
        const auto place = [&](const std::string& home) {
            return site::nodes_in_standby(cib).contains(home + "-a") == (home == "rz1") ? "rz2-a"
                                                                                        : "rz1-a";
        };
        for (const site::Lun& lun : topology.luns) {
            auto& mirror = state.resources[site::mirror_id(lun.name)].running;
            if (is_held(cib, site::mirror_clone_id(lun.name))) {
                continue;
            }
            for (const std::string& node : lun.members()) {
                if (!state.node(node)->standby) {
                    mirror.push_back({node, node == place(lun.home)});
                }
            }
            state.resources[site::address_id(lun.name)].running =
                state.resources[site::target_id(lun.name)].running = {{place(lun.home)}};
        }
        for (const site::Vm& vm : topology.vms) {
            site::ResourceState& resource = state.resources[site::vm_id(vm.name)];
            resource.id = site::vm_id(vm.name);
            if (!is_held(cib, resource.id)) {
                const std::string host = std::string(place(vm.home), 3) + "-b";
                resource.running = {{hosts[host].enabled.empty() ? place(vm.home) : host}};
            }
        }
        return state;
    }

    std::string control(const std::string& node, const std::string& verb, const std::string& unit) {
        Host& host = hosts[node];
        bool& runs = unit == "pacemaker" ? host.pacemaker : host.corosync;
        if (verb == "show") {
            return fmt::format("ActiveState={}\nUnitFileState={}\n\n", runs ? "active" : "inactive",
                               host.enabled.contains(unit) ? "enabled" : "disabled");
        }
        if (verb == "enable") {
            host.enabled.insert(unit);
        } else if (verb == "disable") {
            host.enabled.erase(unit);
        } else if (std::exchange(runs, verb == "start") != (verb == "start") &&
                   unit == "pacemaker") {
            for (const auto& [id, resource] : state_of(cluster.cib).resources) {
                EXPECT_EQ(std::ranges::count(resource.running, node, &site::Instance::node), 0)
                    << id;
            }
            EXPECT_TRUE(!runs || quorum().voters.size() + nodes.unreachable.size() == hosts.size());
        }
        return {};
    }

    process::Output answer(const std::string& node, const std::vector<std::string>& argv) {
        process::Output output;
        if (argv[0] == "systemctl") {
            for (std::size_t i = 2; i < argv.size() && !argv[i].starts_with("--"); ++i) {
                output.out += control(node, argv[1], argv[i]);
            }
        } else if (argv[0] == "systemd-run") {
            EXPECT_TRUE(!hosts[node].corosync && hosts[node].enabled.empty());
            hosts[node].powers_off = true;
        } else if (argv[0] == "corosync-quorumtool" && argv[1] == "-e") {
            EXPECT_TRUE(hosts[node].pacemaker);
            expected_votes = static_cast<unsigned>(std::stoul(argv[2]));
            EXPECT_GE(expected_votes, quorum().total_votes);
        } else if (argv[0] == "upsc") {
            output = {ups_status.contains(argv[1]) ? 0 : 1, "", "Error: Data stale"};
            output.out = output.ok() ? ups_status[argv[1]] + "\n" : "";
        } else if (argv[0] == "crmadmin") {
            output.out = "Controller on rz1-a in state S_IDLE: ok\n";
        } else if (argv[0] == "cat") {
            output.out = fmt::format("<domain><name>{}</name></domain>",
                                     std::filesystem::path(argv.back()).stem().string());
        } else if (argv[0] == "virsh" && argv[1] == "list") {
            output.out = stubborn + "\n";
        } else if (argv[0] == "fence_ipmilan") {
            nodes.unreachable.clear();
        }
        return output;
    }

    [[nodiscard]] std::string describe() const {
        std::string text = fmt::format("{} votes\n", expected_votes);
        for (const auto& [name, host] : hosts) {
            text += fmt::format("{} {} {} {}\n", name, host.enabled.size(), host.corosync,
                                host.pacemaker);
        }
        return text;
    }

    [[nodiscard]] std::string powered_off() const {
        std::vector<std::string> names;
        for (const auto& [name, host] : hosts) {
            names.insert(names.end(), host.powers_off ? 1 : 0, name);
        }
        return join(names, " ");
    }

    /// The error message, or "".
    template <typename Request>
    std::string run(const Request& request, const std::string& node = "rz1-a") {
        nodes.local = env.node = node;
        update();
        const char* name = std::is_same_v<Request, ShutdownRequest> ? "shutdown all" : "other";
        return execute(make_operation(name, request)).error.value_or(Error()).message;
    }

    std::string supply(const std::string& name, const std::string& status, bool record = false) {
        ups_status[name] = status;
        return run(UpsRequest{{name}, record}, name + "-a");
    }
    [[nodiscard]] std::set<std::string> drained() const {
        return site::nodes_in_standby(cluster.cib);
    }
};

std::vector<std::string> topologies_of_all_policies() {
    const std::string text = testing::example_text();
    return {text, testing::with_majority(text), testing::with_arbitration(text)};
}

TEST(PowerOperations, startup_restores_what_shutdown_changed_under_every_policy) {
    const std::map<std::string, std::string> scopes{
        {"", "rz1-a rz1-b rz2-a rz2-b"}, {"rz1", "rz1-a rz1-b"}, {"rz2", "rz2-a rz2-b"}};
    for (const std::string& text : topologies_of_all_policies()) {
        for (const auto& [name, nodes] : scopes) {
            PowerModel model(text);
            model.hosts["rz2-b"].enabled.erase("pacemaker");
            const std::string before = model.describe() + site::to_text(model.cluster.cib);
            ASSERT_EQ(model.run(ShutdownRequest{name}), "");
            EXPECT_EQ(model.powered_off(), nodes);
            EXPECT_EQ(model.expected_votes, model.witness_votes ? 5U : name.empty() ? 4U : 2U);
            EXPECT_EQ(site::merge_cib(model.cluster.cib, site::render_cib(model.topology)).value(),
                      model.cluster.cib);
            ASSERT_EQ(model.run(StartupRequest{name}, "rz2-b"), "");
            EXPECT_FALSE(model.env.findings_remain);
            EXPECT_EQ(model.describe() + site::to_text(model.cluster.cib), before);
        }
    }
}

TEST(PowerOperations, keep_the_operation_contract) {
    for (const char* name : {"", "rz1", "rz2"}) {
        testing::expect_operation_contract([&]() -> testing::OperationCase {
            const auto model = std::make_shared<PowerModel>();
            return {model, make_operation("shutdown", ShutdownRequest{name}),
                    [model] { return model->describe() + model->powered_off(); }};
        });
        testing::expect_operation_contract([&]() -> testing::OperationCase {
            const auto model = std::make_shared<PowerModel>();
            EXPECT_EQ(model->run(ShutdownRequest{name}), "");
            return {model, make_operation("startup", StartupRequest{name}),
                    [model] { return model->describe(); }};
        });
    }
    testing::expect_operation_contract([]() -> testing::OperationCase {
        const auto model = std::make_shared<PowerModel>();
        model->ups_status["ups"] = "OB";
        return {model, make_operation("ups", UpsRequest{{"ups"}})};
    });
}

TEST(PowerOperations, guests_stop_in_reverse_start_order_and_before_the_luns) {
    PowerModel model(
        testing::example_with(R"("priority": 5)", R"("priority": 5, "after": ["rot"])"));
    ASSERT_EQ(model.run(ShutdownRequest{.no_poweroff = true}), "");
    ASSERT_EQ(model.stop_order.size(), 6U);
    EXPECT_THAT(std::vector(model.stop_order.begin() + 3, model.stop_order.end()),
                ElementsAre("vm_rot", "mirror_red-clone", "mirror_blue-clone"));
    EXPECT_EQ(model.powered_off(), "");
}

TEST(PowerOperations, a_guest_that_ignores_the_request_keeps_running_with_its_lun) {
    for (const bool force : {false, true}) {
        PowerModel model;
        const std::string before = site::to_text(model.cluster.cib);
        model.stubborn = "rosa";
        EXPECT_THAT(model.run(ShutdownRequest{}),
                    AllOf(HasSubstr("rosa"), HasSubstr("--force"), HasSubstr("startup all")));
        EXPECT_THAT(model.stop_order,
                    ::testing::UnorderedElementsAre("vm_rot", "vm_blau", "vm_cyan"));
        EXPECT_EQ(force ? model.run(ShutdownRequest{.force = true}) : "", "");
        EXPECT_EQ(model.powered_off().empty(), !force);
        EXPECT_EQ(std::ranges::count(model.nodes.log, "rz1-b$ virsh destroy --domain rosa"), force);
        EXPECT_EQ(model.run(StartupRequest{}), "");
        EXPECT_EQ(site::to_text(model.cluster.cib), before);
        EXPECT_TRUE(unfinished_operations(model.env).value().empty());
    }
}

TEST(PowerOperations, a_guest_whose_migration_fails_is_restarted_only_with_permission) {
    PowerModel model;
    const std::int64_t retry = model.env.unix_time_ms() / 1000 + 7200;
    const site::MigrationHold hold{"rz1-b", {"rz2-b"}, retry, true, "rz2-b has no bridge br0"};
    site::Xml entries = *site::hold_entries(model.cluster.cib, "vm_rot", retry, hold);
    model.cluster.cib.ensure("configuration")
        .ensure("resources")
        .child_with_id("vm_rot")
        ->add(entries.ensure("resources").ensure("primitive").ensure("meta_attributes"));
    const auto was_shut_down = [&] {
        return std::ranges::any_of(model.nodes.log, [](const std::string& line) {
            return line.starts_with("rz1-b$ virsh shutdown") && line.ends_with("rot");
        });
    };
    model.cluster.interpret = [&](const site::Xml& /*cib*/) {
        site::ClusterState state = model.state_of(model.cluster.cib);
        if (!was_shut_down()) {
            state.resources["vm_rot"].running = {{"rz1-b"}};
        } else if (site::to_text(*site::find_primitive(model.cluster.cib, "vm_rot"))
                       .find("Stopped") != std::string::npos) {
            state.resources["vm_rot"].running.clear();
        }
        return state;
    };
    model.stubborn = "rot";
    EXPECT_THAT(model.run(ShutdownRequest{"rz1"}),
                AllOf(HasSubstr("no bridge br0"), HasSubstr("--allow-restarts")));
    EXPECT_FALSE(was_shut_down());
    EXPECT_EQ(model.powered_off(), "");
    EXPECT_EQ(model.run(ShutdownRequest{.site = "rz1", .force = true}), "");
    EXPECT_TRUE(was_shut_down());
    EXPECT_EQ(model.powered_off(), "rz1-a rz1-b");
}

TEST(PowerOperations, an_unsafe_shutdown_changes_nothing) {
    const std::map<std::string, void (*)(PowerModel&)> cases{
        {"restore the witness's vote", [](PowerModel& m) { m.witness_votes = false; }},
        {"start rz2-b first",
         [](PowerModel& m) {
             m.hosts["rz2-b"] = {{}, false, false};
         }},
        {"not up to date", [](PowerModel& m) { m.score_in_rz2 = "-INFINITY"; }},
        {"cannot shut down an online node", [](PowerModel& m) { m.nodes.unreachable = {"rz1-b"}; }},
        {"lost and not fenced", [](PowerModel& m) { m.cluster.state.nodes[3].unclean = true; }},
        {"unmanaged", [](PowerModel& m) { m.cluster.state.resources["vm_rot"].managed = false; }},
        {"CIB_file", [](PowerModel& m) { m.cluster.running = false; }},
        {"not running", [](PowerModel& m) { m.hosts["rz1-a"].pacemaker = false; }},
        {"--allow-restarts", [](PowerModel& m) {
             m.cluster.schedule = [](const site::Xml& cib) {
                 return std::vector<site::Movement>(
                     site::nodes_in_standby(cib).size() / 2,
                     {"vm_rot", site::MovementKind::stop, "rz1-a", "", ""});
             };
         }}};
    for (const auto& [message, prepare] : cases) {
        PowerModel model(testing::with_majority(testing::example_text()));
        prepare(model);
        const std::string before = model.describe();
        EXPECT_THAT(model.run(ShutdownRequest{"rz1"}), HasSubstr(message));
        EXPECT_EQ(model.describe() + model.powered_off(), before);
        EXPECT_EQ(model.cluster.changes, 0);
    }
}

TEST(PowerOperations, pacemaker_starts_only_with_all_nodes) {
    PowerModel model;
    ASSERT_EQ(model.run(ShutdownRequest{}), "");
    EXPECT_THAT(model.run(StartupRequest{"rz1"}), HasSubstr("startup all"));
    EXPECT_THAT(model.run(StartupRequest{"", {"rz1"}}), HasSubstr("names this host"));
    model.nodes.unreachable = {"rz2-b"};
    EXPECT_THAT(model.run(StartupRequest{}), HasSubstr("--without rz2-b"));
    EXPECT_FALSE(model.hosts["rz1-a"].corosync);
    model.link_works = false;
    EXPECT_THAT(model.run(StartupRequest{"", {"rz2-b"}}), HasSubstr("membership lacks rz2-a"));
    EXPECT_FALSE(model.hosts["rz1-a"].pacemaker);
    model.link_works = true;
    EXPECT_EQ(model.run(StartupRequest{"", {"rz2-b"}}), "");
    model.nodes.unreachable.clear();
    EXPECT_EQ(model.run(StartupRequest{}), "");
    EXPECT_EQ(model.describe(), PowerModel().describe());
}

TEST(PowerOperations, startup_powers_on_through_the_bmc_but_never_switches_an_outlet) {
    PowerModel model(testing::example_with(
        R"("power": [)",
        R"("power": [{"bmc": "192.0.2.7", "user": "a", "secret_file": "/etc/twinsite/b"},)"));
    EXPECT_THAT(deploy::bmc_power_on(model.topology, "rz1-a").value().input,
                ::testing::StartsWith("action=on\nip=192.0.2.7\n"));
    EXPECT_FALSE(deploy::bmc_power_on(model.topology, "rz1-b"));
    ASSERT_EQ(model.run(ShutdownRequest{"rz1"}), "");
    model.nodes.unreachable = {"rz1-a"};
    EXPECT_EQ(model.run(StartupRequest{"rz1"}, "rz2-a"), "");
}

TEST(PowerOperations, startup_fencing_is_off_only_for_remote_nodes_and_while_nothing_can_start) {
    site::Topology topology = testing::example_topology();
    site::Xml cib = site::render_cib(topology);
    site::set_power_attribute(cib, "rz2-b", site::drained_by_attribute, "shutdown");
    site::protect_disconnected_nodes(cib, topology);
    EXPECT_EQ(site::cluster_options(cib)["startup-fencing"], "");
    topology.nodes.back().remote = true;
    site::protect_disconnected_nodes(cib, topology);
    EXPECT_EQ(site::cluster_options(cib)["startup-fencing"], "false");
    site::release_held(cib, {"vm_rot"});
    EXPECT_EQ(site::cluster_options(cib)["startup-fencing"], "");
}

TEST(PowerOperations, an_administrators_drain_outlasts_a_power_failure) {
    PowerModel model;
    model.cluster.cib = site::with_standby(model.cluster.cib, {"rz1-b"}, true)->cib;
    EXPECT_EQ(model.supply("rz1", "OB"), "");
    EXPECT_EQ(model.supply("rz1", "OL"), "");
    EXPECT_THAT(model.drained(), ElementsAre("rz1-b"));
    EXPECT_EQ(model.supply("rz1", "OB"), "");
    EXPECT_EQ(model.run(UpsRequest{.critical = true}), "");
    EXPECT_EQ(model.powered_off(), "rz1-a rz1-b");
    model.nodes.unreachable = {"rz1-a", "rz1-b"};
    EXPECT_EQ(model.run(UpsRequest{.critical = true}, "rz2-a"), "");
    EXPECT_EQ(model.powered_off(), "rz1-a rz1-b rz2-a rz2-b");
    model.nodes.unreachable.clear();
    EXPECT_EQ(model.run(StartupRequest{}), "");
    EXPECT_THAT(model.drained(), ElementsAre("rz1-b"));
}

TEST(PowerOperations, nothing_moves_to_a_site_that_is_on_battery) {
    for (const bool returns : {true, false}) {
        PowerModel model;
        EXPECT_EQ(model.supply("rz2", "OB", true), "");
        EXPECT_EQ(model.supply("rz1", "OB"), "");
        EXPECT_TRUE(model.drained().empty());
        EXPECT_EQ(returns ? model.supply("rz1", "OL") : model.run(UpsRequest{.critical = true}),
                  "");
        EXPECT_EQ(model.drained().contains("rz2-a"), returns);
        EXPECT_EQ(model.powered_off(), returns ? "" : "rz1-a rz1-b rz2-a rz2-b");
    }
}

TEST(PowerOperations, a_low_battery_also_stops_a_site_that_would_self_fence) {
    PowerModel model(testing::with_majority(testing::example_text()));
    model.witness_votes = false;
    EXPECT_EQ(model.run(UpsRequest{.critical = true}), "");
    EXPECT_EQ(model.powered_off(), "rz1-a rz1-b rz2-a rz2-b");
}

TEST(PowerOperations, a_site_is_on_battery_only_if_no_ups_has_line_power) {
    PowerModel model;
    model.ups_status = {{"a", "OB DISCHRG"}, {"b", "ALARM OL"}, {"c", "OB CAL"}, {"d", "WAIT"}};
    EXPECT_EQ(model.run(UpsRequest{{"a", "stale", "b"}}), "");
    EXPECT_EQ(model.run(UpsRequest{{"c"}}), "");
    EXPECT_THAT(model.run(UpsRequest{{"a", "stale"}}), HasSubstr("is unknown"));
    EXPECT_THAT(model.run(UpsRequest{{"d"}}), HasSubstr("is unknown"));
    EXPECT_THAT(model.run(UpsRequest{{"-l"}}), HasSubstr("not of the form"));
    EXPECT_EQ(model.cluster.changes, 0);
    model.ups_status["b"] = "OFF";
    EXPECT_EQ(model.run(UpsRequest{{"a", "b"}}), "");
    EXPECT_THAT(model.drained(), ElementsAre("rz1-a", "rz1-b"));
}

} // namespace
} // namespace twinsite::operations
