#include "tests/support/topologies.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/domain.hpp>
#include <twinsite/site/render.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;

class Addition : public ::testing::Test {
protected:
    Topology topology = testing::example_topology();
    LunWish wish{.name = "green", .home = "rz2", .size_mib = 100, .ip = "10.77.2.103", .disks = {}};

    Addition() {
        for (Node& node : topology.nodes) {
            node.pool = node.storage ? "vg0/thin" : "";
        }
    }
};

TEST_F(Addition, a_node_has_its_own_addresses_outlets_and_id) {
    Node& model = topology.nodes.at(1);
    model.cluster_addresses = {"a", "b"};
    model.storage_address = "b";
    model.migration_address = "c";
    const auto nodes = new_nodes(
        topology, split("x like=rz1-b addr=b addr=c addr=a outlet=p:4 outlet=q:4 cpus=7"));
    ASSERT_TRUE(nodes) << nodes.error().message;
    Node expected = model;
    expected.name = "x";
    expected.cluster_addresses = {"b", "c"};
    expected.storage_address = "c";
    expected.migration_address = "a";
    expected.power = {{"p", "4"}, {"q", "4"}};
    expected.cpus = 7;
    expected.id = 5;
    EXPECT_EQ(*nodes, std::vector{expected});
}

TEST_F(Addition, a_node_never_inherits_what_switches_another_one_off) {
    topology.nodes.at(0).bmc.emplace().address = "192.0.2.1";
    for (Node& node : topology.nodes) {
        node.cluster_addresses = {"a"};
        node.storage_address = node.migration_address = "";
        node.power = {{"p", "1"}};
    }
    const std::vector<std::pair<std::string, std::string>> cases{
        {"x like=rz1-b addr=b", "outlet=PDU:OUTLET for each power supply"},
        {"x like=rz1-a addr=b outlet=p:2", "specify bmc=ADDRESS"},
        {"x like=rz1-b addr=b outlet=p:2 bmc=c", "has no BMC"},
        {"x like=rz1-b addr=b outlet=2", "not of the form PDU:OUTLET"},
        {"x like=rz1-b outlet=p:2", "one addr=ADDRESS for each of a"},
        {"x like=rz9", "x: like=NODE"},
        {"x like=rz1-a like=rz1-b", "like= twice"},
        {"x adr=b", "addr"},
        {"like=rz1-b x", "name must precede "},
        {"rz1-a like=rz1-b", "the node rz1-a already"},
        {"x like=rz1-b addr=b outlet=p:2 x", "the node x already"}};
    for (const auto& [arguments, reason] : cases) {
        const auto nodes = new_nodes(topology, split(arguments));
        ASSERT_FALSE(nodes) << arguments;
        EXPECT_THAT(nodes.error().message, HasSubstr(reason));
    }
}

TEST_F(Addition, a_lun_takes_after_those_that_are_there) {
    const auto lun = new_lun(topology, wish);
    ASSERT_TRUE(lun) << lun.error().message;
    EXPECT_EQ(lun->volumes.front().device, "/dev/drbd2");
    EXPECT_EQ(lun->volumes.front().replicas,
              (std::vector<Replica>{{"rz1-a", "/dev/vg0/green"}, {"rz2-a", "/dev/vg0/green"}}));
    EXPECT_EQ(lun->mirror.port, 7791);
    EXPECT_EQ(lun->target.iqn, "iqn.2026-11.example:green");
    EXPECT_EQ(lun->address, (Address{"10.77.2.103", 24, "storage0"}));
    topology.luns.push_back(*lun);
    const auto findings = check(topology);
    EXPECT_TRUE(std::ranges::none_of(
        findings, [](const Finding& finding) { return finding.severity == Severity::error; }));
}

TEST_F(Addition, a_lun_is_reached_as_the_others_are) {
    for (Lun& lun : topology.luns) {
        lun.second_address = {"10.77.4.101", 24, "storage1"};
        lun.target.implementation = "tgt";
    }
    EXPECT_THAT(new_lun(topology, wish).error().message, HasSubstr("--second-ip is missing"));
    wish.second_ip = "10.77.4.103";
    const Lun lun = new_lun(topology, wish).value();
    EXPECT_EQ(lun.second_address, (Address{"10.77.4.103", 24, "storage1"}));
    EXPECT_EQ(lun.volumes.front().number, 1) << "tgt keeps 0 for itself";
}

TEST_F(Addition, disks_that_are_named_are_taken) {
    wish.disks = {"rz1-a:/dev/sdx", "rz2-a:/dev/sdy"};
    const auto lun = new_lun(topology, wish);
    ASSERT_TRUE(lun);
    EXPECT_EQ(lun->volumes.front().replicas,
              (std::vector<Replica>{{"rz1-a", "/dev/sdx"}, {"rz2-a", "/dev/sdy"}}));
}

TEST_F(Addition, says_what_is_missing) {
    const auto refused = [&](const char* why) {
        const auto lun = new_lun(topology, wish);
        ASSERT_FALSE(lun);
        EXPECT_THAT(lun.error().message, HasSubstr(why));
    };
    wish.ip = "";
    refused("--ip is missing");
    wish = {.name = "red", .home = "rz2", .ip = {}, .disks = {}};
    refused("LUN red already exists");
    wish = {.name = "green", .home = "rz3", .ip = {}, .disks = {}};
    refused("there is no site \"rz3\"");
    wish = {.name = "green", .home = "rz2", .ip = "10.77.2.103", .disks = {"sdx"}};
    refused("NODE:DEVICE");
    wish.disks.clear();
    topology.nodes.front().pool = "";
    refused("no storage node of rz1 has a \"pool\"");
}

class VolumeAddition : public Addition {
protected:
    VolumeWish volume{
        .lun = "red", .name = "data", .size_mib = 100, .disks = {}, .name_first = "system"};

    /// As the topology file would have it.
    void add() {
        const auto lun = with_volume(topology, volume);
        ASSERT_TRUE(lun) << lun.error().message;
        topology.luns.front() = *lun;
    }
};

TEST_F(VolumeAddition, a_volume_lies_beside_the_others_of_its_lun) {
    add();
    volume.name = "log";
    add();
    const Volume& log = topology.luns.front().volumes.back();
    EXPECT_EQ(log.device, "/dev/drbd3");
    EXPECT_EQ(log.number, 2);
    EXPECT_EQ(log.replicas,
              (std::vector<Replica>{{"rz1-a", "/dev/vg0/red_log"}, {"rz2-a", "/dev/vg0/red_log"}}));
    EXPECT_TRUE(std::ranges::none_of(check(topology), [](const Finding& finding) {
        return finding.severity == Severity::error;
    }));
    const Topology before = topology;
    add();
    EXPECT_EQ(topology, before) << "the same command again";
}

/// Otherwise DRBD would take the disk out, or guests would find another one.
TEST_F(VolumeAddition, neither_drbd_nor_guests_notice_that_the_first_disk_got_a_name) {
    const std::string cib = to_text(render_cib(topology));
    add();
    Lun& red = topology.luns.front();
    EXPECT_EQ(red.volumes.front().name, "system");
    EXPECT_EQ(red.drbd_volume(red.volumes.front()), 0);
    red.volumes.pop_back();
    EXPECT_EQ(to_text(render_cib(topology)), cib);
}

TEST_F(VolumeAddition, gives_a_volume_a_disk_on_each_of_three_replicas) {
    topology.luns.front().mirror.drbd = "9";
    topology.luns.front().volumes.front().replicas.push_back({"rz2-b", "/dev/vg1/red"});
    std::ranges::find(topology.nodes, "rz2-b", &Node::name)->pool = "vg1";
    add();
    EXPECT_EQ(topology.luns.front().volumes.back().replicas,
              (std::vector<Replica>{{"rz1-a", "/dev/vg0/red_data"},
                                    {"rz2-a", "/dev/vg0/red_data"},
                                    {"rz2-b", "/dev/vg1/red_data"}}));
}

TEST_F(VolumeAddition, says_what_is_missing) {
    const auto refused = [&](const char* why) {
        const auto lun = with_volume(topology, volume);
        ASSERT_FALSE(lun) << why;
        EXPECT_THAT(lun.error().message, HasSubstr(why));
    };
    volume.name_first = "";
    refused("with --name-first NAME");
    volume.lun = "rde";
    refused("there is no LUN \"rde\"");
    volume.lun = "red";
    volume.name_first = "system";
    topology.nodes.front().pool = "";
    refused("rz1-a has no \"pool\"");
    topology.luns.front().volumes.front().number = 1;
    refused("make another LUN");
    topology.luns.front().volumes.front().name = "data";
    refused("already has a volume data of 64 MiB");
}

TEST_F(Addition, a_vm_is_at_home_where_its_lun_is) {
    const Xml domain{"domain", {}, {{"memory", {{"unit", "GiB"}}, {}, "2"}, {"vcpu", {}, {}, "4"}}};
    const auto vm = new_vm(topology, {"new", {"blue"}, "/etc/twinsite/vm/new.xml"}, domain);
    ASSERT_TRUE(vm) << vm.error().message;
    EXPECT_EQ(vm->home, "rz2");
    EXPECT_EQ(vm->memory_mib, 2048);
    EXPECT_EQ(vm->cpus, 4);
    EXPECT_FALSE(new_vm(topology, {"rot", {"blue"}, "/x"}, domain));
    EXPECT_FALSE(new_vm(topology, {"new", {"bleu"}, "/x"}, domain));
}

TEST_F(Addition, a_domain_like_another_shares_nothing_with_it) {
    const Xml model{"domain",
                    {{"xmlns:qemu", "http://libvirt.org/schemas/domain/qemu/1.0"}},
                    {{"name", {}, {}, "rot"},
                     {"uuid", {}, {}, "11111111-2222-3333-4444-555555555555"},
                     {"memory", {{"unit", "KiB"}}, {}, "65536"},
                     {"vcpu", {}, {}, "2"},
                     {"os", {}, {{"nvram", {}, {}, "/var/lib/libvirt/qemu/nvram/rot_VARS.fd"}}},
                     {"devices",
                      {},
                      {{"disk",
                        {{"type", "file"}, {"device", "disk"}},
                        {{"driver", {{"name", "qemu"}, {"type", "raw"}, {"cache", "none"}}, {}},
                         {"source", {{"file", "/var/lib/rot.img"}}, {}},
                         {"target", {{"dev", "vda"}}, {}}}},
                       {"interface", {}, {{"mac", {{"address", "52:54:00:11:11:11"}}, {}}}},
                       {"serial", {}, {{"source", {{"path", "/var/log/rot.log"}}, {}}}}}}}};
    std::uint32_t number = 0;
    const Lun& blue = topology.luns.back();
    const Xml domain = domain_like(
        model, {.name = "neu", .lun = blue, .volume = blue.volumes.front(), .memory_mib = 96},
        [&] { return number += 0x01010101; });
    const std::string text = to_text(domain);
    for (const char* of_the_model : {">rot<", "/rot", "rot_VARS"}) {
        EXPECT_EQ(text.find(of_the_model), std::string::npos) << text;
    }
    EXPECT_EQ(text.find("1111-2222"), std::string::npos) << text;
    EXPECT_EQ(text.find("52:54:00:11:11:11"), std::string::npos) << text;
    EXPECT_THAT(text, HasSubstr("iqn.2026-11.example:blue/0"));
    EXPECT_THAT(text, HasSubstr("/var/log/neu.log"));
    EXPECT_THAT(text, HasSubstr("cache=\"none\""));
    EXPECT_EQ(most_memory_mib(domain), 96);
    const auto vm = new_vm(topology, {"neu", {"blue"}, "/x"}, domain);
    ASSERT_TRUE(vm);
    for (const Finding& finding : check_domain(topology, *vm, domain)) {
        EXPECT_NE(finding.severity, Severity::error) << finding.problem;
    }
}

TEST_F(Addition, a_domain_logs_in_as_its_model_does) {
    Xml model{"domain", {}, {}};
    model.ensure("devices").ensure("disk").ensure("source").ensure("auth").set("username", "guest");
    const Lun& lun = topology.luns.back();
    const Xml domain = domain_like(
        model, {.name = "neu", .lun = lun, .volume = lun.volumes.front()}, [] { return 1U; });
    EXPECT_THAT(to_text(domain), HasSubstr("<auth username=\"guest\""));
}

} // namespace
} // namespace twinsite::site
