// Refusals and the operation contract. tests/host/vm_control has the runs with a real Pacemaker.
#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/operations/listings.hpp>
#include <twinsite/operations/vm_console.hpp>
#include <twinsite/operations/vm_control.hpp>
#include <twinsite/site/load.hpp>

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

namespace twinsite::testing {
namespace {

using operations::Json;
using operations::MigrateVmRequest;
using operations::StartVmRequest;
using operations::StopVmRequest;
using ::testing::HasSubstr;
using ::testing::Not;

bool cib_mentions(const site::Xml& cib, const char* text) {
    return site::to_text(cib).find(text) != std::string::npos;
}

/// A cluster that acts on the VM "rot" at once.
class OneVmCluster : public FakeEnvironment {
public:
    explicit OneVmCluster(std::string first_host = "rz1-b",
                          const std::string& text = example_text())
        : FakeEnvironment(text)
        , host(std::move(first_host)) {
        cluster.running = true;
        cluster.cib.ensure("status").children = {
            {"lrm_rsc_op", {{"call-id", "7"}, {"operation", "migrate_from"}}, {}}};
        for (const char* id : {"mirror_red", "address_red", "target_red"}) {
            cluster.state.resources[id].running = {{"rz1-a", true}};
        }
        cluster.interpret = [this](const site::Xml& /*cib*/) { return act(); };
        cluster.schedule = [this](const site::Xml& cib) {
            return cib == cluster.cib ? std::vector<site::Movement>() : reaction;
        };
        nodes.on_session = [](const std::string& node) {
            return deploy::Session::over(node,
                                         [](const auto& /*request*/) { return deploy::Message(); });
        };
        nodes.on_program = [this](const std::string& /*node*/, const deploy::Program& program) {
            return answer(program.argv);
        };
        if (host.empty()) {
            reaction.front().kind = site::MovementKind::start;
        }
    }

    template <typename Request>
    std::string error_of(const Request& request) {
        return execute(operations::make_operation("vm", request)).error.value_or(Error()).message;
    }

    std::string host;
    bool obeys = true;
    bool powered = true;
    bool libvirt_answers = true;
    std::vector<site::Movement> reaction{{"vm_rot", site::MovementKind::migrate, "", "rz1-a", ""}};

private:
    site::ClusterState act() {
        site::ClusterState state = cluster.state;
        site::ResourceState& vm = state.resources["vm_rot"];
        vm.id = "vm_rot";
        vm.disabled = cib_mentions(cluster.cib, R"(name="target-role" value="Stopped")");
        if (vm.disabled) {
            host.clear();
        } else if (cib_mentions(cluster.cib, "cli-prefer-vm_rot") ||
                   (host.empty() && cib_mentions(cluster.cib, R"(value="Started")"))) {
            host = "rz1-a";
        }
        if (!host.empty()) {
            vm.running = {{host}};
        }
        return state;
    }

    process::Output answer(const std::vector<std::string>& argv) {
        if (argv[0] != "virsh") {
            return {0, argv[0] == "cat" ? "<domain><name>a guest</name></domain>" : "", ""};
        }
        if (argv[1] == "list") {
            return libvirt_answers ? process::Output{0, powered ? "a guest\n" : "\n", ""}
                                   : process::Output{1, "", "failed to connect"};
        }
        EXPECT_TRUE(cib_mentions(cluster.cib, R"(name="maintenance")"));
        powered = powered && !obeys && argv[1] != "destroy";
        return {};
    }
};

template <typename Request>
void expect_vm_contract(const Request& request, const char* host) {
    expect_operation_contract([&] {
        return OperationCase{std::make_shared<OneVmCluster>(host),
                             operations::make_operation("vm", request)};
    });
}

TEST(VmControl, operations_keep_the_contract) {
    expect_vm_contract(StartVmRequest{"rot"}, "");
    expect_vm_contract(StopVmRequest{"rot"}, "rz1-b");
    expect_vm_contract(StopVmRequest{.name = "rot", .restart = true}, "rz1-b");
    expect_vm_contract(MigrateVmRequest{"rot"}, "rz1-b");
}

TEST(VmControl, a_guest_that_ignores_the_shutdown_stays_as_it_was) {
    OneVmCluster fake;
    const site::Xml before = fake.cluster.cib;
    fake.obeys = false;
    EXPECT_THAT(fake.error_of(StopVmRequest{"rot"}), HasSubstr("did not shut down within 180 s"));
    fake.libvirt_answers = false;
    EXPECT_THAT(fake.error_of(StopVmRequest{"rot"}), HasSubstr("rz1-b: failed to connect"));
    fake.nodes.unreachable = {"rz1-b"};
    EXPECT_THAT(fake.error_of(StopVmRequest{"rot"}), HasSubstr("no route to host"));
    EXPECT_TRUE(fake.cluster.cib == before);
    EXPECT_EQ(fake.error_of(StopVmRequest{.name = "rot", .force = true}), "");
    EXPECT_EQ(fake.host, "");
}

TEST(VmControl, a_migrating_guest_is_powered_off_where_it_arrives) {
    OneVmCluster fake;
    std::vector<std::string> destroyed_on;
    fake.cluster.interpret = [&](const site::Xml& /*cib*/) {
        site::ClusterState state = fake.cluster.state;
        site::ResourceState& vm = state.resources["vm_rot"];
        vm.id = "vm_rot";
        vm.disabled = cib_mentions(fake.cluster.cib, R"(name="target-role" value="Stopped")");
        if (destroyed_on.empty()) { // it ignores the request of the agent's stop
            vm.running = {{vm.disabled ? "rz2-b" : "rz1-b"}};
            vm.pending = vm.disabled ? "Stopping" : "Migrating";
        }
        return state;
    };
    fake.nodes.on_program = [&](const std::string& node, const deploy::Program& program) {
        if (std::ranges::count(program.argv, "destroy") > 0) {
            destroyed_on.push_back(node);
            fake.cluster.cib.set("num_updates", "9");
        }
        return process::Output{0, "<domain><name>a guest</name></domain>", ""};
    };
    EXPECT_EQ(fake.error_of(StopVmRequest{.name = "rot", .force = true}), "");
    EXPECT_THAT(destroyed_on, ::testing::ElementsAre("rz2-b"));
}

TEST(VmControl, a_stop_waits_only_for_the_monitor_on_the_current_host) {
    for (const std::string node : {"rz1-a", "rz1-b"}) {
        OneVmCluster fake;
        fake.cluster.cib.ensure("status")
            .add({"node_state", {{"uname", node}}, {}})
            .add({"lrm_resource", {{"id", "vm_rot"}}, {}})
            .add({"lrm_rsc_op", {{"interval", "10000"}}, {}});
        const Deadline soon = fake.env.deadline(std::chrono::seconds(5));
        EXPECT_EQ(fake.error_of(StopVmRequest{"rot"}), "");
        EXPECT_EQ(soon.passed(fake.clock), node == "rz1-b");
    }
}

TEST(VmControl, a_start_needs_capacity_and_displaces_no_other_vm) {
    OneVmCluster fake("", example_with(R"("memory_mib": 16)", R"("memory_mib": 300)"));
    fake.reaction.push_back({"vm_rosa", site::MovementKind::stop, "rz1-a", "", ""});
    EXPECT_THAT(fake.error_of(StartVmRequest{"rot"}), HasSubstr("another resource (vm_rosa"));
    fake.reaction.clear();
    EXPECT_THAT(fake.error_of(StartVmRequest{"rot"}), HasSubstr("no host has 300 MiB free. Bring"));
    EXPECT_EQ(fake.cluster.changes, 0);
}

TEST(VmControl, a_refused_migration_names_its_cause) {
    OneVmCluster fake;
    EXPECT_THAT(fake.error_of(MigrateVmRequest{"rott"}), HasSubstr(R"(did you mean "rot")"));
    EXPECT_THAT(fake.error_of(MigrateVmRequest{"rosa"}), HasSubstr("twinsite apply"));
    EXPECT_THAT(fake.error_of(MigrateVmRequest{"rot", "x"}), HasSubstr("there is no host"));
    EXPECT_THAT(fake.error_of(MigrateVmRequest{"rot", "rz2-a"}), HasSubstr("move vm rot --to rz2"));
    EXPECT_EQ(fake.error_of(MigrateVmRequest{"rot", "rz1-b"}), "");
    const MigrateVmRequest request{"rot"};
    fake.reaction.front().kind = site::MovementKind::restart;
    EXPECT_THAT(fake.error_of(request), HasSubstr("would restart rot"));
    fake.reaction.clear();
    EXPECT_THAT(fake.error_of(request), HasSubstr("would not keep rot on rz1-a"));
    fake.cluster.state.nodes[0].standby = true;
    EXPECT_THAT(fake.error_of(request), HasSubstr("rz1-a is not available (standby)"));
    fake.cluster.state.nodes[1].unclean = true;
    EXPECT_THAT(fake.error_of(request), HasSubstr("unknown until rz1-b has been fenced"));
    fake.cluster.state.quorate = false;
    EXPECT_THAT(fake.error_of(request), HasSubstr("no quorum"));
    EXPECT_EQ(fake.cluster.changes, 0);
    OneVmCluster full("rz1-b", example_with(R"("memory_mib": 640)", R"("memory_mib": 390)"));
    EXPECT_THAT(full.error_of(request), HasSubstr("rz1-a has 6 MiB free, and rot needs 16"));
}

TEST(VmControl, a_migration_updates_the_host_in_the_topology) {
    OneVmCluster fake("rz1-b", example_with(R"("priority": 10)", R"("host": "rz1-b")"));
    fake.cluster.schedule = [&](const site::Xml& cib) {
        return cib_mentions(cib, "twinsite.trial") ? fake.reaction : std::vector<site::Movement>();
    };
    ASSERT_EQ(fake.error_of(MigrateVmRequest{"rot"}), "");
    EXPECT_EQ(load_topology(fake.env).value().vms.front().host, "rz1-a");
    const site::Xml& constraints = fake.cluster.cib.ensure("configuration").ensure("constraints");
    EXPECT_EQ(constraints.child_with_id("twinsite-host-vm_rot")->get("node"), "rz1-a");
    EXPECT_THAT(site::to_text(fake.cluster.cib), Not(HasSubstr("twinsite.lease")));
}

TEST(VmListing, an_unknown_state_is_not_stopped) {
    OneVmCluster fake("");
    const auto state = [&](std::size_t i) {
        return vm_listing(fake.env).value()["vms"][i]["state"].get<std::string>();
    };
    EXPECT_EQ(state(0), "stopped");
    EXPECT_EQ(state(1), "unconfigured");
    fake.cluster.state.quorate = false;
    EXPECT_EQ(state(0), "unknown");
    fake.host = "rz1-b";
    EXPECT_EQ(state(0), "running");
    fake.cluster.state.nodes[1].unclean = true;
    EXPECT_EQ(state(0), "unknown");
}

TEST(VmListing, pools_show_their_free_space) {
    for (const auto& [pool, unused] : {std::pair("vg0", 1024), {"vg0/thin", 1792}}) {
        OneVmCluster fake("", example_with(R"("cpus": 4)", R"("pool": )" + Json(pool).dump()));
        fake.nodes.on_program = [](const auto& /*node*/, const auto& /*program*/) {
            return process::Output{
                0, "  new 4194304 4194304   0\n  vg0 4294967296 1073741824 thin 2147483648 12,50\n",
                ""};
        };
        EXPECT_EQ(node_listing(fake.env, true).value()["nodes"][0]["pool_free_mib"], unused);
        fake.nodes.unreachable = {"rz1-a"};
        EXPECT_EQ(node_listing(fake.env, true).value()["nodes"][0]["pool_error"],
                  "no route to host");
    }
}

TEST(VmListing, the_feed_reports_changes_errors_and_heartbeats) {
    OneVmCluster fake;
    std::vector<std::string> seen;
    follow_status(fake.env, [&](const Json& line) {
        seen.push_back(line.contains("vms") ? line["vms"][0]["node"].get<std::string>()
                                            : line.begin().key());
        if (seen.size() == 2) {
            fake.host = "rz1-a";
            fake.cluster.cib.set("num_updates", "7");
        }
        fake.cluster.error = seen.size() == 3 ? std::optional(Error()) : std::nullopt;
        return seen.size() < 5;
    });
    EXPECT_THAT(seen, ::testing::ElementsAre("rz1-b", "heartbeat", "rz1-a", "error", "rz1-a"));
}

TEST(VmListing, the_feed_reports_the_progress_of_a_resync) {
    OneVmCluster fake;
    fake.cluster.state.resources["mirror_red"].running.push_back({"rz2-a"});
    fake.nodes.on_program = [](const auto& /*node*/, const auto& /*program*/) {
        return process::Output{0,
                               "exists device name:red volume:0 disk:UpToDate size:4000\n"
                               "exists peer-device name:red volume:0 replication:SyncSource "
                               "out-of-sync:1000\nexists -\n",
                               ""};
    };
    const Deadline deadline = Deadline::after(SystemClock(), std::chrono::seconds(20));
    int percent = 0;
    follow_status(fake.env, [&](const Json& line) {
        percent = line.contains("luns") ? line["luns"][0].value("resync_percent", 0) : 0;
        return percent == 0 && !deadline.passed(SystemClock());
    });
    EXPECT_EQ(percent, 75);
}

TEST(VmListing, the_load_of_an_hour_is_the_mean_over_all_hosts) {
    OneVmCluster fake;
    fake.nodes.unreachable = {"rz2-b"};
    fake.nodes.on_program = [](const std::string& node, const auto& /*program*/) {
        const site::History hour{{{"cpu", "rot", "500000"}, {1200, node == "rz1-a" ? 1800.0 : 0}}};
        return process::Output{0, site::to_text(hour), ""};
    };
    Json load = vm_load_history(fake.env, "rot").value();
    EXPECT_EQ(load["hours"].dump(), R"([{"time":1800000000,"cpus":0.5,"memory_mib":null,)"
                                    R"("disk_mib_s":null,"network_mib_s":null}])");
    EXPECT_EQ(load["unreachable"].dump(), R"(["rz2-b"])");
}

TEST(VmConsole, finds_the_vnc_server) {
    const auto endpoint = [](const std::string& rest) {
        const auto found = cluster::parse_xml("<domain><devices><graphics " + rest +
                                              "</graphics></devices></domain>")
                               .and_then(operations::vnc_endpoint);
        return found ? found->address + " " + found->port : "none";
    };
    EXPECT_EQ(endpoint("type='vnc'><listen type='socket' socket='/run/a b'/>"), "/run/a b ");
    EXPECT_EQ(endpoint("type='vnc' port='5901'><listen address='0.0.0.0'/>"), "127.0.0.1 5901");
    EXPECT_EQ(endpoint("type='vnc' port='-1'><listen type='none'/>"), "none");
    EXPECT_EQ(endpoint("type='spice' port='5900'><listen address='::'/>"), "none");
}

} // namespace
} // namespace twinsite::testing
