#include "tests/unit/operations/fake_hosts.hpp"

#include <twinsite/operations/provision.hpp>
#include <twinsite/operations/vm_set.hpp>
#include <twinsite/site/hardware_edit.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

/// Two deployed hosts. The VM web runs on h1, and db is stopped.
class HostsWithGuest : public twinsite::testing::FakeHosts {
public:
    site::Xml guest;
    bool guest_releases = true;
    std::function<Status(const std::string& verb)> before_virsh = [](const auto&) {
        return Status();
    };

    HostsWithGuest() {
        write_files();
        EXPECT_FALSE(execute(make_operation("deploy", DeployRequest())).error) << reporter.text;
        cluster.state.resources["mirror_red"].running = {{"h1", true}, {"h2", false}};
        cluster.state.resources["vm_web"].running = {{"h1"}};
        cluster.state.resources["vm_db"] = {};
        guest = stored();
        nodes.on_program = [](const auto&, const auto&) { // qemu-img info
            return process::Output{0, "{}", ""};
        };
        nodes.on_session = [this, open = nodes.on_session](const std::string& node) {
            return deploy::Session::over(node, [this, open, node](const process::Message& request) {
                return request.size() > 6 && request[3] == "virsh" ? virsh(request)
                                                                   : open(node)->ask(request);
            });
        };
    }

    /// What a failover would start.
    [[nodiscard]] site::Xml stored() const {
        return cluster::parse_xml(read_file(on("h2", "/etc/web.xml")).value()).value();
    }
    site::Vm entry() {
        const auto vms = load_topology(env).value().vms;
        return *std::ranges::find(vms, "web", &site::Vm::name);
    }
    std::string hardware(const site::Xml& domain) {
        std::string text;
        for (const auto& item : site::hardware_of(load_topology(env).value(), domain)) {
            text += item.kind.starts_with("max-") ? "" : item.value + ";";
        }
        return text;
    }
    /// The error message, or "".
    std::string set(const SetVmRequest& request) {
        return execute(make_operation("set", request)).error.value_or(Error()).message;
    }

private:
    void write_files() {
        std::vector<std::string> members;
        std::vector<std::string> volumes;
        std::vector<std::string> vms;
        for (const auto& [n, home, vm] : {std::tuple{1, "east", "web"}, {2, "west", "db"}}) {
            members.push_back(fmt::format(R"("h{0}": {{"site": "{1}", "pool": "vg0", "cpus": 4,
                "roles": ["storage", "compute"], "memory_mib": {2}, "reserve_mib": 0,
                "addresses": {{"cluster": ["192.0.2.{0}"], "storage": "192.0.2.{0}"}},
                "power": [{{"bmc": "192.0.2.5{0}", "user": "u", "secret_file": "@/etc/bmc"}}]}})",
                                          n, home, 8192 / n));
            volumes.push_back(fmt::format(R"("{1}": {{"number": {0}, "device": "/dev/drbd{0}",
                "size_mib": 64, "nodes": {{"h1": "/dev/vg0/{1}", "h2": "/dev/vg0/{1}"}}}})",
                                          n, vm));
            vms.push_back(fmt::format(R"("{0}": {{"home": "east", "luns": ["red/{0}"],
                "config": "@/etc/{0}.xml", "memory_mib": 512}})",
                                      vm));
            put("h1", fmt::format("/etc/{}.xml", vm),
                fmt::format(R"(<domain type='kvm'><name>{1}</name><!-- mine -->
                <memory unit='MiB'>512</memory><vcpu current='1'>4</vcpu><devices>
                <disk type='network'><source protocol='iscsi' name='iqn.2026-11.com.example:red/{0}'>
                <host name='192.0.2.101'/></source><target dev='vda'/></disk>
                <interface type='network'><mac address='52:54:00:00:00:0{0}'/>
                <source network='lan'/></interface></devices></domain>)",
                            n, vm));
            put(fmt::format("h{}", n), "/sys/class/net/br0/bridge", "");
        }
        const std::string text =
            fmt::format(R"({{"cluster": "twinsite", "nodes": {{{}}},
            "sites": {{"east": {{}}, "west": {{}}}}, "corosync": {{"key_file": "@/etc/authkey"}},
            "migration": {{"transport": "tcp"}}, "vms": {{{}}},
            "luns": {{"red": {{"home": "east", "mirror": {{"port": 7789}}, "volumes": {{{}}},
                "target": {{"iqn": "iqn.2026-11.com.example:red"}},
                "address": {{"ip": "192.0.2.101", "prefix": 24}}}}}}}})",
                        join(members, ","), join(vms, ","), join(volumes, ","));
        put("h1", default_topology_file, join(split(text, "@"), env.root.string()));
        put("h1", "/etc/bmc", "example\n");
        put("h1", "/sys/class/net/br1/bridge", "");
    }

    Result<process::Message> virsh(const process::Message& request) {
        const std::string& verb = request[4];
        TRY(before_virsh(verb));
        const site::Xml device = cluster::parse_xml(request[2]).value_or(site::Xml());
        const std::string name = site::hardware_name(device);
        if (verb == "attach-device") {
            const site::Xml elsewhere = stored();
            EXPECT_NE(site::find_hardware(elsewhere, site::hardware_kind(device), name), nullptr);
            guest.ensure("devices").add(device);
        } else if (verb == "detach-device" && guest_releases) {
            site::remove_hardware(guest, site::hardware_kind(device), name);
        } else if (verb == "setvcpus") {
            guest.ensure("vcpu").set("current", request.at(8));
        }
        return process::Message{site::to_text(guest)};
    }
};

/// Returns the hosts of the run that was not interrupted.
std::shared_ptr<HostsWithGuest> expect_set_contract(const SetVmRequest& request,
                                                    bool second_disk = false) {
    std::shared_ptr<HostsWithGuest> first;
    twinsite::testing::expect_operation_contract([&] {
        const auto hosts = std::make_shared<HostsWithGuest>();
        first = first ? first : hosts;
        EXPECT_EQ(second_disk ? hosts->set({.name = "web", .add_disks = {"8M"}}) : "", "");
        return twinsite::testing::OperationCase{hosts, make_operation("tested", request), [hosts] {
                                                    return hosts->state() +
                                                           hosts->hardware(hosts->guest) +
                                                           hosts->hardware(hosts->stored());
                                                }};
    });
    return first;
}

TEST(VmSet, a_disk_is_added_once_and_memory_waits_for_a_restart) {
    const auto hosts = expect_set_contract({"web", {1024, 0, 2, 0}, {"32M"}});
    EXPECT_EQ(hosts->hardware(hosts->guest), "512 MiB;2;lan;red/web;red/web-2;");
    EXPECT_EQ(hosts->hardware(hosts->stored()), "1024 MiB;2;lan;red/web;red/web-2;");
    EXPECT_EQ(hosts->entry().memory_mib, 1024);
    EXPECT_EQ(hosts->reporter.results["restart_pending"], "true");
    EXPECT_THAT(read_file(hosts->on("h2", "/etc/web.xml")).value(), HasSubstr("<!-- mine -->"));
}

TEST(VmSet, a_nic_is_replaced_and_a_detached_volume_can_go_to_another_vm) {
    const auto hosts = expect_set_contract({.name = "web",
                                            .remove_disks = {"vdb"},
                                            .add_nics = {"br0"},
                                            .remove_nics = {"52:54:00:00:00:01"}},
                                           true);
    EXPECT_EQ(hosts->hardware(hosts->guest), "512 MiB;1;br0;red/web;");
    EXPECT_EQ(hosts->reporter.results["restart_pending"], "false");
    EXPECT_EQ(hosts->set({.name = "db", .add_disks = {"red/web-2"}}), "");
    EXPECT_THAT(hosts->reporter.text, HasSubstr("disk vdb: add red/web-2 (next start)"));
}

TEST(VmSet, what_the_guest_still_uses_stays_reserved) {
    HostsWithGuest hosts;
    ASSERT_EQ(hosts.set({.name = "web", .add_disks = {"8M"}}), "");
    hosts.guest_releases = false;
    ASSERT_EQ(hosts.set({.name = "web", .size = {256}, .remove_disks = {"vdb"}}), "");
    EXPECT_THAT(hosts.reporter.text, HasSubstr("the guest has not responded"));
    EXPECT_THAT(hosts.reporter.text, HasSubstr("vm set web --memory 256M --remove-disk red/web-2"));
    EXPECT_EQ(hosts.entry().memory_mib, 512);
    EXPECT_NE(hosts.set({.name = "db", .add_disks = {"red/web-2"}}), "");
    hosts.guest = hosts.stored();
    ASSERT_EQ(hosts.set({.name = "web", .size = {256}, .remove_disks = {"red/web-2"}}), "");
    EXPECT_EQ(hosts.entry().memory_mib, 256);
    EXPECT_EQ(hosts.entry().disks().size(), 1U);
}

TEST(VmSet, a_device_that_was_attached_with_virsh_is_left_alone) {
    HostsWithGuest hosts;
    site::add_nic(hosts.guest, "br9", "52:54:00:00:00:09", "");
    ASSERT_EQ(hosts.set({"web", {0, 0, 2, 0}}), "");
    EXPECT_EQ(hosts.hardware(hosts.guest), "512 MiB;2;lan;br9;red/web;");
}

TEST(VmSet, it_follows_a_vm_that_moves_and_reports_a_refusal_of_libvirt) {
    HostsWithGuest hosts;
    hosts.before_virsh = [&](const std::string& verb) -> Status {
        std::string& node = hosts.cluster.state.resources["vm_web"].running.front().node;
        if (verb == "setvcpus" && std::exchange(node, "h2") == "h1") {
            return fail(ErrorKind::unreachable, "connection lost");
        }
        return verb == "attach-device" ? fail(ErrorKind::internal, "no PCI slot") : Status();
    };
    ASSERT_EQ(hosts.set({.name = "web", .size = {0, 0, 2, 0}, .add_nics = {"br0"}}), "");
    EXPECT_THAT(hosts.reporter.text, HasSubstr("cpus: 1 -> 2 (live)"));
    EXPECT_THAT(hosts.reporter.text, HasSubstr("add br0 (restart pending: h2: no PCI slot)"));
}

TEST(VmSet, bad_input_changes_nothing) {
    HostsWithGuest hosts;
    const std::string before = hosts.state() + site::to_text(hosts.cluster.cib);
    const std::vector<std::pair<SetVmRequest, const char*>> cases{
        {{"wbe", {1024}}, "no VM"},
        {{"web"}, "specify what to change"},
        {{"web", {9000}}, "[home-does-not-fit]. Add memory"},
        {{"web", {5000}}, "--overcommit"},
        {{.name = "web", .add_disks = {"40"}}, "with a unit"},
        {{.name = "web", .add_disks = {"red/db"}}, "red/db"},
        {{.name = "web", .remove_disks = {"vda"}}, "no disk left"},
        {{.name = "web", .remove_disks = {"vdx"}}, "no disk \"vdx\""},
        {{.name = "web", .add_nics = {"br1"}}, "h2 has no bridge br1"},
        {{.name = "web", .add_nics = {"br0,vlan=3"}}, "not of the form"},
        {{.name = "web", .add_nics = {"br0,mac=52:54:00:00:00:01"}}, "already has"},
        {{.name = "web", .add_nics = {"br0,mac=52:54:00:00:00:02"}}, "same MAC address"},
        {{.name = "web", .set_nics = {"52:54:00:00:00:07=br0"}}, "no NIC"},
        {{.name = "web", .cdroms = {hosts.env.topology_file}}, "not an ISO image"},
        {{.name = "web", .eject = {"vda"}}, "no CD-ROM drive"}};
    for (const auto& [request, message] : cases) {
        EXPECT_THAT(hosts.set(request), HasSubstr(message));
    }
    hosts.nodes.unreachable = {"h2"};
    EXPECT_THAT(hosts.set({"web", {1024}}), HasSubstr("must be reachable"));
    hosts.nodes.unreachable.clear();
    hosts.cluster.schedule = [&](const site::Xml& cib) {
        const site::Movement restart{"vm_web", site::MovementKind::restart, "h1", "h2", ""};
        return std::vector(cib == hosts.cluster.cib ? 0 : 1, restart);
    };
    EXPECT_THAT(hosts.set({"web", {1024}}), HasSubstr("would interrupt"));
    EXPECT_EQ(hosts.state() + site::to_text(hosts.cluster.cib), before);
    hosts.cluster.schedule = {};
    EXPECT_EQ(hosts.set({.name = "web", .size = {5000}, .overcommit = true}), "");
}

} // namespace
} // namespace twinsite::operations
