#include "tests/unit/operations/provisioning.hpp"

#include <twinsite/operations/edited_topology.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/provision.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using twinsite::testing::FakeHosts;

TEST_F(Provisioning, init) {
    const Hosts other = undeployed();
    InitRequest request;
    request.sites = {"east=h1", "west=h2"};
    request.lun_ips = {"east=192.0.2.101", "west=192.0.2.102"};
    request.bmcs = {"h1=192.0.2.51", "h2=192.0.2.52"};
    request.cluster_networks = {"192.0.2.0/24"};
    request.bmc.user = "u";
    request.bmc.secret_file = other->on("h1", "/etc/bmc");
    const Hosts hosts = expect_contract([] { return std::make_shared<FakeHosts>(); }, request);
    EXPECT_TRUE(load_topology(hosts->env).value().luns.at(1).has_grants());
}

TEST_F(Provisioning, deploy) {
    const Hosts hosts = expect_contract(undeployed, DeployRequest());
    EXPECT_TRUE(hosts->hosts["h4"].member);
    EXPECT_TRUE(hosts->preview(make_operation("again", DeployRequest())).steps.empty());
    const auto test = hosts->preview(make_operation("test", DeployRequest{{}, true}));
    EXPECT_EQ(std::ranges::count_if(
                  test.steps,
                  [](const StepOutcome& each) { return each.step.effect == Effect::destructive; }),
              3);
}

TEST_F(Provisioning, sync) {
    const auto edited = [] {
        Hosts hosts = running();
        edit(hosts, setting({"vms", "web", "priority"}, "7"));
        return hosts;
    };
    EXPECT_THAT(topology_on(expect_contract(edited, SyncRequest()), "h4"), HasSubstr("priority"));
}

TEST_F(Provisioning, certificate_renew) {
    const auto with_tls = [] {
        Hosts hosts = running();
        edit(hosts, removing({"migration"}));
        return hosts;
    };
    const Hosts hosts = expect_contract(with_tls, RenewCertificatesRequest());
    EXPECT_TRUE(exists(hosts->on("h4", "/etc/pki/libvirt/servercert.pem")));
}

TEST_F(Provisioning, node_add_replace_and_remove) {
    const AddNodesRequest add{
        split("h5 like=h3 addr=192.0.2.5 bmc=192.0.2.55 h6 like=h4 addr=192.0.2.6 bmc=192.0.2.56")};
    EXPECT_EQ(expect_contract(running, add)->cluster.state.nodes.size(), 6U);
    const auto reinstalled = [] {
        Hosts hosts = running();
        hosts->hosts["h2"] = {};
        remove_all(hosts->on("h2", "/etc"));
        return hosts;
    };
    EXPECT_EQ(expect_contract(reinstalled, ReplaceNodeRequest{"h2"})->hosts["h2"].disks.size(), 1U);
    const RemoveNodesRequest remove{{"h3", "h4"}, {"h4", "h3"}};
    EXPECT_EQ(expect_contract(running, remove)->cluster.state.nodes.size(), 2U);
}

TEST_F(Provisioning, lun_add_and_remove) {
    EXPECT_EQ(expect_contract(running, green)->hosts["h2"].devices.size(), 2U);
    const RemoveLunRequest remove{{"green", "green", true}};
    EXPECT_EQ(expect_contract(after(green), remove)->hosts["h2"].disks.size(), 1U);
}

TEST_F(Provisioning, volume_add_grow_and_remove) {
    EXPECT_EQ(expect_contract(running, data)->hosts["h2"].devices["red"].size(), 2U);
    EXPECT_THAT(expect_contract(running, GrowRequest{"red/web", 128})->nodes.log,
                Contains(HasSubstr("virsh blockresize")));
    const RemoveVolumeRequest remove{{"red/data", "red/data", true}};
    const Hosts hosts = expect_contract(after(data), remove);
    EXPECT_EQ(hosts->hosts["h2"].disks.size(), 1U);
    EXPECT_EQ(hosts->hosts["h2"].devices["red"].size(), 1U);
    EXPECT_THAT(execute(hosts, remove), HasSubstr("there is no volume \"red/data\""));
}

TEST_F(Provisioning, vm_add_fix_and_remove) {
    const AddVmRequest add{.vm = {"db", {}, {}}, .like = "web", .site = "east", .disk_mib = 32};
    EXPECT_THAT(site::to_text(expect_contract(running, add)->cluster.cib), HasSubstr("vm_db"));
    const Hosts fixed = expect_contract(running, FixVmRequest{{"web"}});
    EXPECT_THAT(read_file(fixed->on("h4", "/etc/web.xml")).value(), HasSubstr("error_policy"));
    EXPECT_THAT(topology_on(expect_contract(running, remove_web), "h4"),
                ::testing::Not(HasSubstr("web.xml")));
}

TEST_F(Provisioning, chap_is_enabled_as_its_finding_advises) {
    const Hosts hosts = running();
    const auto reported = Contains(::testing::Field(&site::Finding::code, "chap-off"));
    EXPECT_THAT(check_topology(hosts->env, {}).value().findings, reported);
    hosts->put("h1", "/etc/chap", "a-secret-of-16-b\n");
    const std::string file = hosts->on("h1", "/etc/chap");
    edit(hosts, setting({"luns", "red", "target", "chap_user"}, R"("red")"));
    edit(hosts, setting({"luns", "red", "target", "chap_secret_file"}, '"' + file + '"'));
    EXPECT_EQ(execute(hosts, FixVmRequest{{"web"}}), "");
    EXPECT_THAT(read_file(hosts->on("h4", "/etc/web.xml")).value(), HasSubstr("<auth username="));
    EXPECT_THAT(check_topology(hosts->env, {}).value().findings, ::testing::Not(reported));
}

TEST_F(Provisioning, a_host_that_cannot_run_an_existing_vm_blocks_only_new_vms_and_itself) {
    const Hosts hosts = running();
    std::string domain = read_file(hosts->on("h1", "/etc/web.xml")).value();
    domain.insert(domain.find("</devices>"),
                  "<interface type='bridge'><source bridge='br0'/></interface>");
    hosts->put("h1", "/etc/web.xml", domain);
    for (auto& [name, host] : hosts->hosts) {
        host.has_bridge = name != "h3";
    }
    ASSERT_EQ(execute(hosts, SyncRequest()), "");
    EXPECT_EQ(execute(hosts, data), "");
    EXPECT_THAT(hosts->reporter.text, HasSubstr("there is no bridge br0"));

    const auto refused = HasSubstr("the machines are not ready");
    const AddVmRequest add{.vm = {"db", {}, {}}, .like = "web", .site = "east", .disk_mib = 32};
    EXPECT_THAT(execute(hosts, add), refused);
    EXPECT_THAT(execute(hosts, DeployRequest()), refused);

    hosts->hosts["h2"] = {};
    remove_all(hosts->on("h2", "/etc"));
    EXPECT_THAT(execute(hosts, ReplaceNodeRequest{"h2"}), refused);
    hosts->hosts["h2"].has_bridge = true;
    EXPECT_EQ(execute(hosts, ReplaceNodeRequest{"h2"}), "");
}

TEST_F(Provisioning, an_edit_on_another_node_stops_an_operation_before_its_first_step) {
    const Hosts hosts = running();
    hosts->put("h3", default_topology_file, "// mine\n" + topology_on(hosts, "h3"));
    const std::string before = hosts->state() + site::to_text(hosts->cluster.cib);
    for (const std::string& error :
         {execute(hosts, SyncRequest()), execute(hosts, DeployRequest()), execute(hosts, green),
          execute(hosts, remove_web), execute(hosts, GrowRequest{"red/web", 128}),
          execute(hosts, FixVmRequest{{"web"}})}) {
        EXPECT_THAT(error, HasSubstr("topology.json on h3 was edited"));
    }
    EXPECT_FALSE(check_configuration_current(hosts->env, load_topology(hosts->env).value()));
    EXPECT_EQ(hosts->state() + site::to_text(hosts->cluster.cib), before);
    const auto forced = hosts->execute(make_operation("sync", SyncRequest{true}));
    EXPECT_EQ(forced.steps.at(0).step.effect, Effect::destructive);
    EXPECT_EQ(topology_on(hosts, "h3"), topology_on(hosts, "h1"));
}

TEST_F(Provisioning, a_node_that_has_lost_its_record_learns_the_generations_from_the_others) {
    const Hosts hosts = after(data)();
    ASSERT_TRUE(remove(hosts->on("h1", deploy::generations_file)));
    EXPECT_EQ(execute(hosts, remove_web), "");
}

TEST_F(Provisioning, a_running_cluster_keeps_its_key) {
    const Hosts hosts = running();
    hosts->hosts["h1"].member = false;
    hosts->put("h1", "/etc/authkey", "from the package");
    EXPECT_THAT(execute(hosts, SyncRequest{true}), HasSubstr("a key that this host lacks"));
    hosts->hosts["h1"].member = true;
    for (const char* node : {"h1", "h2", "h3", "h4"}) {
        remove(hosts->on(node, "/etc/authkey"));
        EXPECT_THAT(execute(hosts, SyncRequest{true}), HasSubstr("/etc/authkey"));
        EXPECT_FALSE(exists(hosts->on("h1", "/etc/authkey")));
    }
}

TEST_F(Provisioning, a_new_lun_gets_grants_if_another_has_them) {
    const Hosts hosts = after(data)();
    hosts->cluster.state.resources.erase("vm_web");
    edit(hosts, setting({"luns", "red", "target", "grant_volume"}, R"("data")"));
    ASSERT_EQ(execute(hosts, green), "");
    EXPECT_EQ(load_topology(hosts->env).value().luns.at(1).target.grant_volume, "reserved");
    const std::string key = "/etc/twinsite/grant.key";
    EXPECT_EQ(read_file(hosts->on("h4", key)).value(), read_file(hosts->on("h1", key)).value());
    EXPECT_THAT(execute(hosts, GrowRequest{"green/reserved", 64}), HasSubstr("grant record"));
}

} // namespace
} // namespace twinsite::operations
