// apply, drain, move, maintain, balance, go-live and resolve on a model of a four-node cluster.
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/cluster_requests.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/site_map.hpp>

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

struct ClusterModel : testing::FakeEnvironment {
    struct Copy {
        bool standalone = true;
        bool discards = false;
        bool promoted = false;
        bool up_to_date = true;
    };
    std::map<std::string, Copy> copies{{"rz1-a", {}}, {"rz2-a", {}}}; ///< of red
    std::map<std::string, int> boots;
    std::set<std::string> facts;
    std::string upgrade_fails_on;

    ClusterModel()
        : FakeEnvironment(testing::example_text()) {
        nodes.local = env.node = "rz1-b";
        auto& resources = cluster.state.resources;
        const site::Topology topology = testing::example_topology();
        for (const site::Lun& lun : topology.luns) {
            resources[site::mirror_id(lun.name)].running = {{"rz1-a", lun.home == "rz1"},
                                                            {"rz2-a", lun.home == "rz2"}};
            resources["address_" + lun.name].running =
                resources["target_" + lun.name].running = {{lun.home + "-a"}};
            score("rz1-a", lun.name) = score("rz2-a", lun.name) = "10000";
        }
        for (const site::Vm& vm : topology.vms) {
            resources[site::vm_id(vm.name)].running = {{vm.home + "-b"}};
        }
        cluster.interpret = [this](const site::Xml& cib) {
            site::ClusterState state = cluster.state;
            for (site::NodeState& each : state.nodes) {
                each.standby = site::nodes_in_standby(cib).contains(each.name);
            }
            return state;
        };
        nodes.on_program = [this](const std::string& name, const deploy::Program& program) {
            return answer(name, program.argv);
        };
    }

    site::NodeState& node(const std::string& name) {
        return *std::ranges::find(cluster.state.nodes, name, &site::NodeState::name);
    }
    std::string& score(const std::string& name, const std::string& lun) {
        return node(name).attributes["master-mirror_" + lun];
    }
    bool connected() {
        return !copies["rz1-a"].standalone && !copies["rz2-a"].standalone &&
               copies["rz1-a"].discards != copies["rz2-a"].discards;
    }

    void lose_rz2() {
        nodes.unreachable = {"rz2-a", "rz2-b"};
        for (const std::string& name : nodes.unreachable) {
            node(name).online = false;
            node(name).unclean = true;
        }
        cluster.state.quorate = false;
        cluster.votes = site::Quorum{.expected_votes = 4, .total_votes = 2};
    }

    process::Output answer(const std::string& name, const std::vector<std::string>& argv) {
        const std::string& program = argv.front();
        if (program == "upgrade" || program == "systemctl") {
            EXPECT_EQ(site::nodes_in_standby(cluster.cib), std::set{name});
            facts.insert(program + " " + name);
            boots[name] += program == "systemctl" ? 1 : 0;
            return {name == upgrade_fails_on ? 100 : 0, "", ""};
        }
        if (program == "stonith_admin") {
            node(argv.back()).unclean = false;
        } else if (program == "attrd_updater" &&
                   join(argv, " ").find("--delete") != std::string::npos) {
            facts.erase("loss accepted");
        } else if (program == "attrd_updater") {
            facts.insert("loss accepted");
        } else if (program == "drbdadm") {
            EXPECT_EQ(std::exchange(copies[name].standalone, argv[1] != "connect"),
                      argv[1] == "connect");
            copies[name].discards = argv[2] == "--discard-my-data";
        } else if (argv[1] == "load-history") {
            return {0, "3600\t60\t1\tcpu\trot\t\n", ""};
        } else if (argv[1] == "copies") {
            Json json{{"version", 1}};
            json["luns"]["red"] = {{"configured", true},
                                   {"connected", connected()},
                                   {"standalone", copies[name].standalone},
                                   {"split_brain", false},
                                   {"up_to_date", copies[name].up_to_date},
                                   {"detected", 0},
                                   {"written_kib", 8},
                                   {"promoted", copies[name].promoted}};
            return {0, json.dump(), ""};
        }
        return {0, program == "cat" ? std::to_string(boots[name]) : "", ""};
    }

    std::string error_of(const auto& request) {
        return execute(make_operation("request", request)).error.value_or(Error()).message;
    }
};

void expect_cluster_contract(const auto& request,
                             const std::function<void(ClusterModel&)>& prepare = nullptr) {
    testing::expect_operation_contract([&] {
        const auto model = std::make_shared<ClusterModel>();
        if (prepare) {
            prepare(*model);
        }
        model->env.options.wait = Milliseconds(5000);
        return testing::OperationCase{model, make_operation("request", request), [model] {
                                          return Json{model->facts, model->boots,
                                                      model->connected(),
                                                      model->cluster.state.quorate}
                                              .dump();
                                      }};
    });
}

TEST(ClusterContract, apply) {
    expect_cluster_contract(ApplyRequest{}, [](ClusterModel& model) {
        EXPECT_TRUE(write_note(model.env.topology_file,
                               testing::example_with("\"priority\": 5", "\"priority\": 6")));
    });
}

TEST(ClusterContract, drain_and_undrain) {
    expect_cluster_contract(DrainRequest{"site", "rz2"});
    expect_cluster_contract(DrainRequest{"site", "rz2", true}, [](ClusterModel& model) {
        EXPECT_EQ(model.error_of(DrainRequest{"site", "rz2"}), "");
    });
}

TEST(ClusterContract, move) {
    expect_cluster_contract(MoveRequest{"lun", "red", "rz2"});
}

TEST(Apply, tolerates_only_changes_to_the_resource_that_it_is_removing) {
    for (const std::string changed : {"vm_cyan", "vm_blau"}) {
        ClusterModel model;
        Json topology = Json::parse(testing::example_text(), nullptr, true, true);
        topology["vms"].erase("cyan");
        ASSERT_TRUE(write_note(model.env.topology_file, topology.dump(2)));
        model.cluster.running = true;
        model.clock.on_pause = [&] {
            model.cluster.state.resources["vm_cyan"].running.clear();
            model.cluster.cib.ensure("configuration")
                .ensure("resources")
                .child_with_id(changed)
                ->set("description", "new");
        };
        const std::string error = model.error_of(ApplyRequest{});
        EXPECT_EQ(error.substr(0, 14), changed == "vm_cyan" ? "" : "another client") << error;
    }
}

TEST(Move, leaves_other_vms_on_their_hosts) {
    ClusterModel model;
    Json topology = Json::parse(testing::example_text(), nullptr, true, true);
    topology["vms"].erase("rosa");
    ASSERT_TRUE(write_note(model.env.topology_file, topology.dump(2)));
    ASSERT_EQ(model.error_of(ApplyRequest{}), "");
    const auto host_of = [&](const std::string& vm) {
        const site::Xml* constraint = model.cluster.cib.ensure("configuration")
                                          .ensure("constraints")
                                          .child_with_id("twinsite-host-vm_" + vm);
        return std::string(constraint == nullptr ? "" : constraint->get("node"));
    };
    ASSERT_EQ(host_of("blau") + " " + host_of("cyan"), "rz2-a rz2-b");
    EXPECT_EQ(model.error_of(MoveRequest{"lun", "red", "rz2"}), "");
    EXPECT_EQ(host_of("blau") + " " + host_of("cyan"), "rz2-a rz2-b");
    EXPECT_THAT(host_of("rot"), HasSubstr("rz2"));
    EXPECT_EQ(model.execute(make_operation("apply", ApplyRequest{})).applied, false);
}

TEST(ClusterContract, balance) {
    expect_cluster_contract(BalanceRequest{0}, [](ClusterModel& model) {
        Json topology = Json::parse(testing::example_text(), nullptr, true, true);
        const std::string file = model.directory.write("file", "<domain/>", 0600);
        const Json values = topology.flatten();
        for (const auto& each : values.items()) {
            if (each.value().dump().starts_with("\"/etc/")) {
                const std::filesystem::path path = each.value().get<std::string>();
                topology[Json::json_pointer(each.key())] =
                    model.directory.write(path.filename().string(), "<domain/>", 0600).string();
            }
        }
        topology["corosync"]["key_file"] = file;
        for (const char* vm : {"rot", "rosa"}) {
            topology["vms"][vm]["host"] = "rz1-a";
            topology["vms"][vm]["memory_mib"] = 100;
        }
        EXPECT_TRUE(write_note(model.env.topology_file, topology.dump(2)));
        EXPECT_EQ(model.error_of(ApplyRequest{}), "");
    });
}

TEST(BalanceSchedule, is_due_on_one_node_within_its_window) {
    ClusterModel model;
    const auto reason = [&](const char* node, int hour) {
        std::tm local{};
        local.tm_year = 126;
        local.tm_hour = hour;
        local.tm_isdst = -1;
        model.env.unix_time_ms = [time = std::mktime(&local)] { return time * 1000; };
        model.env.node = node;
        return why_balance_is_not_due(model.env).value();
    };
    EXPECT_EQ(reason("rz1-a", 23), "the topology does not set \"balance.max_moves\"");
    EXPECT_TRUE(write_note(
        model.env.topology_file,
        testing::example_with(
            "\"policy\"", R"("balance": {"max_moves": 1, "window": "22:00-05:00"}, "policy")")));
    EXPECT_EQ(reason("rz1-a", 22), "");
    EXPECT_EQ(reason("rz1-a", 4), "");
    EXPECT_EQ(reason("rz1-a", 5), "the window is 22:00-05:00");
    EXPECT_EQ(reason("rz1-b", 23), "rz1-a runs the schedule");
}

TEST(ClusterContract, maintain_reboots_each_node_once) {
    expect_cluster_contract(MaintainRequest{"upgrade", true, {"rz2-a", "rz2-b"}});
}

TEST(ClusterContract, go_live) {
    expect_cluster_contract(GoLiveRequest{{"rz1", {}, {}}}, &ClusterModel::lose_rz2);
}

TEST(ClusterContract, resolve) {
    expect_cluster_contract(ResolveRequest{{"red"}, "rz2"});
}

TEST(ClusterOperations, maintain_drains_a_node_again_that_was_undrained_after_a_failure) {
    ClusterModel model;
    model.upgrade_fails_on = "rz2-a";
    const MaintainRequest request{"upgrade", true};
    EXPECT_THAT(model.error_of(request), HasSubstr("rz2-a stays drained"));
    model.upgrade_fails_on.clear();
    model.node("rz2-b").online = false;
    EXPECT_THAT(model.error_of(request), HasSubstr("while rz2-b is out of service"));
    model.node("rz2-b").online = true;
    EXPECT_FALSE(
        model.execute(make_operation("undrain", DrainRequest{"node", "rz2-a", true})).error);
    EXPECT_EQ(model.error_of(request), "");
    EXPECT_EQ(Json(model.boots).dump(), R"({"rz1-a":1,"rz2-a":1,"rz2-b":1})");
}

TEST(ClusterOperations, maintain_refuses_only_what_needs_a_shell) {
    const auto error_of = [](const char* command) {
        ClusterModel model;
        return model.preview(make_operation("maintain", MaintainRequest{command}))
            .error.value_or(Error())
            .message;
    };
    for (const char* command : {"sed -i s|bookworm|trixie| FILE", "sed -i s/a$/b&/;s/c/d/ FILE",
                                "find /tmp -name old -exec rm {} ;"}) {
        EXPECT_THAT(error_of(command), HasSubstr("add --yes to proceed")) << command;
    }
    for (const char* command : {"a && b", "a&&b", "a | b", "a; b", "a ; b", "a >log", "a 2>&1",
                                "a $HOME", "a 'b c'", "a --b=\"c d\"", "A=1 b", "a\nb"}) {
        EXPECT_THAT(error_of(command), HasSubstr("without a shell")) << command;
    }
}

/// The LUN red takes ten seconds to leave rz1-a.
struct DrainModel : ClusterModel {
    int seconds = 0;
    int seconds_in_standby = 0;
    bool peer_fails = false;

    DrainModel() {
        cluster.running = true;
        env.options.wait = std::chrono::seconds(60);
        clock.on_pause = [this] {
            ++seconds;
            seconds_in_standby += in_standby() ? 1 : 0;
            score("rz2-a", "red") = peer_fails ? "-INFINITY" : "10000";
        };
        cluster.schedule = [this](const site::Xml& /*cib*/) {
            return std::vector<site::Movement>(cluster.changes > 0 && seconds < 10 ? 1 : 0);
        };
    }

    [[nodiscard]] bool in_standby() const {
        return site::to_text(cluster.cib).find("name=\"standby\"") != std::string::npos;
    }
    std::string drain() { return error_of(DrainRequest{"node", "rz1-a"}); }
};

TEST(ClusterOperations, drain_keeps_the_replicas_running_until_the_luns_have_moved) {
    DrainModel model;
    EXPECT_EQ(model.drain(), "");
    EXPECT_EQ(model.seconds, 10);
    EXPECT_EQ(model.seconds_in_standby, 0);
    EXPECT_TRUE(model.in_standby());
}

TEST(ClusterOperations, drain_without_wait_enters_standby_immediately) {
    DrainModel model;
    model.env.options.wait.reset();
    EXPECT_EQ(model.drain(), "");
    EXPECT_EQ(model.seconds, 0);
    EXPECT_TRUE(model.in_standby());
}

TEST(ClusterOperations, drain_recommends_wait_only_where_it_shortens_the_pause) {
    const auto recommends_wait = [](const DrainRequest& request, bool waits) {
        DrainModel model;
        model.env.options.wait = waits ? model.env.options.wait : std::nullopt;
        model.preview(make_operation("drain", request));
        EXPECT_THAT(model.reporter.text, HasSubstr("The configuration would change"));
        return model.reporter.text.find("--wait") != std::string::npos;
    };
    EXPECT_TRUE(recommends_wait({"node", "rz1-a"}, false));
    EXPECT_TRUE(recommends_wait({"site", "rz1"}, false));
    EXPECT_FALSE(recommends_wait({"node", "rz1-a"}, true));
    EXPECT_FALSE(recommends_wait({"node", "rz1-b"}, false));
    EXPECT_FALSE(recommends_wait({.kind = "node", .name = "rz1-a", .keep_mirrors = true}, false));
}

TEST(ClusterOperations, drain_enters_standby_when_its_wait_times_out) {
    DrainModel model;
    model.env.options.wait = std::chrono::seconds(3);
    EXPECT_NE(model.drain(), "");
    EXPECT_TRUE(model.in_standby());
}

TEST(ClusterOperations, drain_does_not_stop_a_replica_that_has_become_the_last_good_one) {
    DrainModel model;
    model.peer_fails = true;
    EXPECT_THAT(model.drain(), HasSubstr("standby was not entered"));
    EXPECT_FALSE(model.in_standby());
    EXPECT_FALSE(
        model.execute(make_operation("undrain", DrainRequest{"node", "rz1-a", true})).error);
}

TEST(ClusterOperations, undrain_waits_for_the_resynchronization_and_the_failback) {
    ClusterModel model;
    ASSERT_EQ(model.error_of(DrainRequest{"site", "rz1"}), "");
    model.cluster.running = true;
    model.score("rz1-a", "red") = "-INFINITY";
    int seconds = 0;
    model.clock.on_pause = [&] {
        model.score("rz1-a", "red") = ++seconds < 15 ? "-INFINITY" : "10000";
    };
    model.cluster.schedule = [&](const site::Xml& /*cib*/) {
        return std::vector<site::Movement>(seconds >= 15 && seconds < 20 ? 1 : 0);
    };
    model.env.options.wait = std::chrono::seconds(5);
    EXPECT_THAT(model.error_of(DrainRequest{"site", "rz1", true}),
                HasSubstr("red: resynchronize on rz1-a"));
    EXPECT_TRUE(unfinished_operations(model.env).value().empty());
    model.env.options.wait = std::chrono::seconds(120);
    EXPECT_EQ(model.error_of(DrainRequest{"site", "rz1", true}), "");
    EXPECT_EQ(seconds, 20);
}

/// red is promoted in rz2, and its failback to rz1-a is waiting.
void delay_failback_of_red(ClusterModel& model) {
    std::string text = testing::example_text();
    text.insert(text.find("\"failback\":"), "\"failback_delay\": 120, ");
    ASSERT_TRUE(replace_file(model.env.topology_file, text));
    ASSERT_EQ(model.error_of(ApplyRequest()), "");
    model.cluster.running = true;
    model.cluster.state.resources["mirror_red"].running = {{"rz1-a", false}, {"rz2-a", true}};
    model.node("rz1-a").attributes["mirror-failback-red"] = "1800000000";
}

TEST(ClusterOperations, undrain_waits_out_the_failback_delay_and_reports_an_unready_node) {
    ClusterModel model;
    delay_failback_of_red(model);
    auto& attributes = model.node("rz1-a").attributes;
    int seconds = 0;
    model.clock.on_pause = [&] {
        if (++seconds == 120) {
            attributes["twinsite-readiness"] = "unready";
            attributes["twinsite-readiness-reason"] = "no bridge";
        }
    };
    model.env.options.wait = std::chrono::seconds(5);
    EXPECT_EQ(model.error_of(DrainRequest{"node", "rz1-a", true}), "");
    EXPECT_EQ(seconds, 120);
    EXPECT_THAT(model.reporter.text, HasSubstr("rz1-a is not ready: no bridge"));
}

TEST(ClusterOperations, move_ends_the_failback_delay_that_status_shows) {
    ClusterModel model;
    delay_failback_of_red(model);
    const auto topology = load_topology(model.env).value();
    const auto map = site::map_sites(topology, model.cluster.state);
    const auto red = std::ranges::find(map.luns, topology.lun("red"), &site::LunEntry::lun);
    EXPECT_THAT(site::how_it_returns(topology, *red),
                ::testing::ContainsRegex("waits until [0-9:]{8} .* move lun red --to rz1"));
    model.env.node = "laptop";
    EXPECT_EQ(model.error_of(MoveRequest{"lun", "red", "rz1"}), "");
    EXPECT_THAT(model.nodes.log,
                ::testing::Contains(HasSubstr("--node=rz1-a --name=mirror-failback-red --delete")));
}

TEST(ClusterOperations, maintain_ignores_the_failback_delay_but_stops_for_an_unready_node) {
    ClusterModel model;
    delay_failback_of_red(model);
    MaintainRequest request;
    request.command = "upgrade";
    request.nodes = {"rz1-a", "rz2-b"};
    model.node("rz1-a").attributes["twinsite-readiness"] = "unready";
    EXPECT_THAT(model.error_of(request), HasSubstr("rz1-a is not ready"));
    EXPECT_EQ(model.facts, std::set<std::string>{"upgrade rz1-a"});
    model.node("rz1-a").attributes["twinsite-readiness"] = "settling";
    EXPECT_EQ(model.error_of(request), "");
    EXPECT_TRUE(model.facts.contains("upgrade rz2-b"));
}

TEST(ClusterOperations, apply_ignores_the_empty_set_that_a_resource_restart_leaves) {
    ClusterModel model;
    site::Xml& group =
        *model.cluster.cib.ensure("configuration").ensure("resources").child_with_id("lun_red");
    group.children.insert(group.children.begin(), {"utilization", {{"id", "first"}}, {}});
    group.add({"meta_attributes", {{"id", "left-behind"}}, {}});
    EXPECT_FALSE(model.preview(make_operation("apply", ApplyRequest{})).error)
        << model.reporter.text;
    std::ranges::reverse(group.children);
    EXPECT_TRUE(model.preview(make_operation("apply", ApplyRequest{})).error);
    EXPECT_THAT(model.reporter.text, HasSubstr("lun_red  (the order or the IDs of its elements)"));
}

/// No node can leave without the VOTES of the witness.
void arbitrate(ClusterModel& model, bool votes) {
    Json topology = Json::parse(testing::example_text(), nullptr, true, true);
    topology["policy"]["isolation"] = "arbitrated";
    topology["witness"] = {{"host", "third"}, {"etcd", {"https://192.0.2.9:2379"}}};
    ASSERT_TRUE(write_note(model.env.topology_file, topology.dump()));
    model.cluster.votes = site::Quorum{.quorate = true, .needed_votes = 4};
    for (const site::Node& node : testing::example_topology().nodes) {
        model.cluster.votes->voters.push_back({node.id, true, votes});
    }
    model.cluster.arbitration.witness = votes;
}

TEST(ClusterOperations, maintain_reboots_no_node_whose_vote_the_others_need) {
    for (const bool votes : {false, true}) {
        ClusterModel model;
        arbitrate(model, votes);
        const std::string error = model.error_of(MaintainRequest{"", true, {"rz2-b"}});
        EXPECT_EQ(error.find("restore the witness's vote") != std::string::npos, !votes) << error;
        EXPECT_EQ(model.boots["rz2-b"], votes ? 1 : 0);
        EXPECT_TRUE(site::nodes_in_standby(model.cluster.cib).empty());
    }
}

TEST(ClusterOperations, go_live_replaces_only_a_lost_witness_that_no_running_node_can_use) {
    ClusterModel model;
    arbitrate(model, true);
    model.lose_rz2();
    const auto refusal = [&](std::vector<std::string> without, std::string witness) {
        return model.error_of(GoLiveRequest{{"", std::move(without), {}}, std::move(witness)});
    };
    EXPECT_THAT(refusal({"rz2", "witness"}, ""), HasSubstr("add --new-witness"));
    EXPECT_THAT(refusal({"rz2"}, "rz1-a"), HasSubstr("is a cluster node"));
    EXPECT_THAT(refusal({"rz2-a"}, "fourth"), HasSubstr("rz2-b is missing too"));
    EXPECT_THAT(refusal({"rz2"}, "fourth"), HasSubstr("it is not dead"));
    EXPECT_THAT(model.nodes.log, ::testing::IsEmpty());
}

TEST(ClusterOperations, go_live_contacts_no_other_node_and_withdraws_a_failed_acceptance) {
    ClusterModel model;
    model.lose_rz2();
    model.cluster.votes->total_votes = 1;
    EXPECT_THAT(model.error_of(GoLiveRequest{{"rz1", {}, {}}}), HasSubstr("still has no quorum"));
    EXPECT_FALSE(model.facts.contains("loss accepted"));
    model.cluster.votes->total_votes = 2;
    EXPECT_EQ(model.error_of(GoLiveRequest{{"rz1", {}, {}}}), "");
    EXPECT_TRUE(model.facts.contains("loss accepted"));
    EXPECT_THAT(model.nodes.log, ::testing::Each(::testing::StartsWith("rz1-b$")));
}

TEST(ClusterOperations, resolve_needs_no_cluster_and_only_one_standalone_side) {
    for (const char* connecting : {"rz1-a", "rz2-a"}) {
        ClusterModel model;
        model.cluster.error = Error{ErrorKind::unreachable, "Pacemaker is not running"};
        model.copies[connecting].standalone = false;
        EXPECT_EQ(model.error_of(ResolveRequest{{"red"}, "rz2"}), "");
        EXPECT_TRUE(model.connected() && model.copies["rz1-a"].discards);
    }
}

TEST(ClusterOperations, resolve_does_not_report_success_with_one_side_unreachable) {
    ClusterModel model;
    model.nodes.unreachable = {"rz1-a"};
    EXPECT_THAT(model.error_of(ResolveRequest{{"red"}, "rz2"}), HasSubstr("not resolved yet"));
    EXPECT_FALSE(model.copies["rz2-a"].standalone);
    EXPECT_THAT(model.reporter.text, HasSubstr("on rz1-a: twinsite resolve red --keep rz2 --yes"));
}

TEST(ClusterOperations, resolve_works_without_ssh_on_one_side_after_the_other) {
    ClusterModel model;
    for (const char* other : {"rz2-a", "rz1-a"}) {
        model.nodes.unreachable = {other};
        EXPECT_EQ(model.error_of(ResolveRequest{{"red"}, "rz2"}), "");
    }
    EXPECT_TRUE(model.connected());
    EXPECT_THAT(model.reporter.text, HasSubstr("remains until the same command has run"));
}

TEST(ClusterOperations, resolve_changes_neither_copy_if_one_side_refuses) {
    for (const std::string reason :
         {"demote it first", "is not up to date", "choose with --keep"}) {
        ClusterModel model;
        model.copies["rz1-a"].promoted = reason.starts_with("demote");
        model.copies["rz2-a"].up_to_date = !reason.starts_with("is not");
        const auto outcome = model.execute(make_operation(
            "resolve", ResolveRequest{{"red"}, reason.starts_with("choose") ? "" : "rz2"}));
        EXPECT_TRUE(outcome.findings_remain && outcome.steps.empty());
        EXPECT_THAT(model.reporter.text, HasSubstr(reason));
    }
}

} // namespace
} // namespace twinsite::operations
