// Xen hosts and guests in `deploy`, `vm add` and `check`.
#include "lib/deploy/xen_host.hpp"
#include "lib/operations/provision/vm_design.hpp"
#include "lib/operations/provision/xen_device_model.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/deploy/scripted_runner.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/cluster/configuration.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/hardware_edit.hpp>
#include <twinsite/site/xen.hpp>
#include <twinsite/site/xen_load.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

site::Topology xen_example() {
    site::Topology topology = testing::example_topology();
    topology.hypervisor = "xen";
    topology.migration = {};
    topology.vms.clear();
    topology.luns[0].address = {};
    topology.luns[0].target.portals = {{{"rz1-a", topology.node("rz1-a")->storage_address},
                                        {"rz2-a", topology.node("rz2-a")->storage_address}}};
    return topology;
}

class XenSetup : public ::testing::Test {
protected:
    XenSetup() {
        add.vm.name = "pv";
        add.vm.luns = {"red"};
        add.memory_mib = 256;
        add.bridges = {"br0"};
        fake.nodes.on_program = [this](const std::string& node, const deploy::Program& program) {
            if (program.argv.front() == "test") {
                return process::Output{node == without_loader ? 1 : 0, "", ""};
            }
            if (program.argv.front() == "ip") {
                return process::Output{0, "[]", ""};
            }
            EXPECT_THAT(program.argv, ::testing::Contains("xen:///system"));
            const auto offer = [](const std::string& type) {
                return "<guest><os_type>" + type + "</os_type><arch name='x86_64'/></guest>";
            };
            return process::Output{0,
                                   "<capabilities>" + offer("xen") +
                                       (node == without_hvm ? "" : offer("hvm") + offer("xenpvh")) +
                                       "</capabilities>",
                                   ""};
        };
    }

    /// The error of `vm add`, or "".
    std::string design() {
        const auto designed = design_vm(fake.env, topology, add);
        if (!designed) {
            return designed.error().message;
        }
        guest = designed->guest;
        const Status checked = check_designed_vm(fake.env, *designed);
        return checked ? "" : checked.error().message;
    }

    [[nodiscard]] std::string problems(const site::Xml& domain) const {
        std::string text;
        for (const site::Finding& finding : site::check_domains(topology, {{guest.vm, domain}})) {
            text += finding.problem + "\n";
        }
        return text;
    }

    site::Topology topology = xen_example();
    testing::FakeEnvironment fake{config::to_text(topology)};
    AddVmRequest add;
    site::VmDomain guest;
    std::string without_hvm = "rz2-b";
    std::string without_loader;
};

TEST_F(XenSetup, vm_add_generates_the_guest_that_the_scenario_boots) {
    add.macs = {"52:54:00:00:00:09"};
    ASSERT_EQ(design(), "");
    EXPECT_THAT(fake.reporter.text, HasSubstr("will be a PV guest"));
    EXPECT_EQ(problems(guest.domain), "");
    site::Xml booted = DomainFile::read(TWINSITE_SOURCE_DIR "/lab/xen/guest.xml").value().domain;
    guest.domain.ensure("uuid") = booted.ensure("uuid");
    EXPECT_EQ(site::to_text(guest.domain), site::to_text(booted));
}

TEST_F(XenSetup, an_hvm_guest_has_a_cd_drive_that_it_can_boot_from) {
    without_hvm.clear();
    ASSERT_EQ(design(), "");
    ASSERT_THAT(site::cd_drives(guest.domain, "pv"), ::testing::ElementsAre("xvdb"));
    site::boot_installer_from(guest.domain, "xvdb");
    site::attach_seed_image(guest.domain, "pv", "");
    site::add_nic(guest.domain, "br1", "52:54:00:00:00:08", "");
    EXPECT_EQ(problems(guest.domain), "");
    EXPECT_EQ(guest.domain.ensure("os").children.back().get("dev"), "cdrom");
    EXPECT_EQ(site::unused_xen_target(guest.domain, {"hdd", "xvde1"}).get("dev"), "xvdf");
}

TEST_F(XenSetup, vm_add_refuses_with_the_reason) {
    add.vm.luns = {"blue"};
    EXPECT_THAT(design(), HasSubstr("has no iSCSI initiator"));
    add.vm.luns = {"red"};
    add.max_memory_mib = 1024;
    EXPECT_THAT(design(), HasSubstr("cannot hot-plug memory"));
    add.disk_bus = "virtio";
    EXPECT_THAT(design(), HasSubstr("--disk-bus does not apply"));
    without_loader = "rz1-b";
    EXPECT_THAT(design(), HasSubstr("install the package grub-xen-host"));
    add.xen_type = "pvh";
    EXPECT_THAT(design(), HasSubstr("Xen on rz2-b cannot run"));
}

TEST_F(XenSetup, check_names_the_devices_that_libxl_rejects_or_ignores) {
    ASSERT_EQ(design(), "");
    for (const auto& [device, reason] :
         {std::pair{"<tpm/>", "ignores this device"},
          {"<memballoon model='none'/>", "only the model 'xen'"},
          {"<channel><target type='virtio'/></channel>", "only the target type"},
          {"<interface><model type='virtio'/></interface>", "only 'netfront'"},
          {"<disk><source file='/a'/></disk>", "cache for images"},
          {"<disk><source dev='/a'><slices/></source></disk>", "whole device"},
          {"<disk><source dev='/a'/><target dev='vdb'/></disk>", "no virtio disks"}}) {
        site::Xml domain = guest.domain;
        domain.ensure("devices").add(cluster::parse_xml(device).value());
        EXPECT_THAT(problems(domain), HasSubstr(reason));
    }
    guest.domain.ensure("devices").ensure("disk").ensure("driver").set("name", "qemu");
    EXPECT_THAT(problems(guest.domain), HasSubstr("only with 'phy'"));
    site::apply_failover_settings(guest.domain);
    EXPECT_EQ(problems(guest.domain), "");
    guest.domain.set("type", "kvm");
    EXPECT_THAT(problems(guest.domain), HasSubstr("the topology's hypervisor is xen"));
}

TEST(XenTopology, check_refuses_the_keys_that_libxl_does_not_support) {
    site::Topology topology = testing::example_topology();
    topology.migration = {"", "", "", 100, 300, true, true};
    topology.vms[0].guest_check = {"/bin/true"};
    topology.vms[0].restart_on_shutdown = false;
    const auto refused = [&] {
        return std::ranges::count(site::check(topology), "hypervisor-unsupported",
                                  &site::Finding::code);
    };
    EXPECT_EQ(refused(), 0);
    topology.hypervisor = "xen";
    EXPECT_EQ(refused(), 6);
}

TEST_F(XenSetup, preflight_sees_the_whole_machine_and_names_unsafe_settings) {
    deploy::ScriptedRunner runner;
    deploy::NodeReport report;
    const auto checks = [&] {
        report = {};
        report.memory_mib = 1000;
        report.inventory.cpus = 2;
        deploy::probe_xen(report, runner, fake.clock, fake.directory.path());
        std::string text;
        for (const auto& check : deploy::check_xen_host(topology, topology.nodes[0], report)) {
            text += check.text + "\n";
        }
        return text;
    };
    const auto write = [&](const char* path, const char* text) {
        create_directories((fake.directory.path() / path).parent_path());
        static_cast<void>(fake.directory.write(path, text));
    };
    EXPECT_THAT(checks(), HasSubstr("not running as dom0"));
    write("sys/hypervisor/properties/features", "000028f0\n");
    EXPECT_THAT(checks(), HasSubstr("xl is not there"));
    runner.answers["xl"].out = "nr_cpus   : 16\ntotal_memory : 65000\nxen_version  : 4.17.5\n";
    runner.answers["virsh"].out = "qemu:///system\n\n";
    write("etc/default/xendomains", "XENDOMAINS_SAVE=/var/lib/xen/save\n");
    EXPECT_THAT(checks(), ::testing::AllOf(HasSubstr("driver-xen"), HasSubstr("XENDOMAINS_SAVE"),
                                           HasSubstr("dom0_mem")));
    runner.answers["xl"].out += "xen_commandline : dom0_mem=1G,max:1G\n";
    runner.answers["virsh"].out = "xen:///system\n\n";
    write("etc/default/xendomains", "XENDOMAINS_SAVE=/a\nXENDOMAINS_SAVE=\"\" # cluster\n");
    topology.nodes[0].reserve_mib = 1200;
    EXPECT_EQ(checks(), "");
    EXPECT_EQ(report.memory_mib, 65000);
    EXPECT_EQ(report.inventory.cpus, 16);
    EXPECT_EQ(report.versions["Xen"], "4.17.5");
    EXPECT_THAT(deploy::questions_for(topology, topology.nodes[0]).hypervisors,
                ::testing::Contains("xen://rz1-b/system"));
}

TEST_F(XenSetup, preflight_names_the_hosts_whose_apparmor_forbids_hvm_guests) {
    const std::map<std::string, int> exit_codes{
        {"rz1-a", 0}, {"rz1-b", 126}, {"rz2-a", 1}, {"rz2-b", 127}};
    deploy::Reports reports;
    for (const auto& each : exit_codes) {
        reports[each.first].xen.dom0 = true;
    }
    fake.nodes.on_program = [&](const std::string& node, const deploy::Program& /*program*/) {
        return process::Output{
            exit_codes.at(node), "",
            node == "rz2-a" ? "aa-exec: ERROR: profile 'libvirtd' does not exist\n" : ""};
    };
    topology.vms.emplace_back().name = "web";
    for (const auto& [type, verdict] :
         {std::pair{"hvm", deploy::Verdict::error}, {"pv", deploy::Verdict::warning}}) {
        const auto checks = check_xen_device_model(
            fake.env, topology, reports, {{"web", site::xen_domain({"web", type, 256, 1, {}})}});
        ASSERT_EQ(checks.size(), 1U) << type;
        EXPECT_EQ(checks[0].node, "rz1-b");
        EXPECT_EQ(checks[0].verdict, verdict) << type;
        EXPECT_EQ(checks[0].subject, verdict == deploy::Verdict::error ? "VM web" : "Xen");
        EXPECT_THAT(checks[0].text, HasSubstr("/etc/apparmor.d/local/usr.sbin.libvirtd"));
    }
}

TEST_F(XenSetup, preflight_reports_a_device_model_that_it_cannot_test) {
    deploy::Reports reports;
    reports["rz1-a"].xen.dom0 = true;
    for (const process::Output& output :
         {process::Output{139, "", "Segmentation fault"}, {1, "", "qemu: failed to initialize"}}) {
        fake.nodes.on_program = [&](const std::string& /*node*/,
                                    const deploy::Program& /*program*/) { return output; };
        const auto checks = check_xen_device_model(fake.env, topology, reports, {});
        ASSERT_EQ(checks.size(), 1U) << output.err;
        EXPECT_EQ(checks[0].verdict, deploy::Verdict::warning);
        EXPECT_THAT(checks[0].text, HasSubstr(output.err));
    }
}

TEST(XenLoad, comes_from_xentop) {
    const site::Reading reading = site::read_xentop(
        "    NAME  STATE CPU(sec)  MEM(k) MAXMEM(k) NETTX(k) NETRX(k) VBD_RSECT VBD_WSECT\n"
        "Domain-0 -----r       90 1048576  no limit        0        0         0         0\n"
        "     web --b---       12  262144    263168     1024     2048      4096         -\n");
    EXPECT_EQ(reading.size(), 4U);
    for (const auto& [kind, total] :
         {std::pair{"cpu", 12}, {"memory", 256}, {"network", 3}, {"disk", 2}}) {
        EXPECT_EQ(reading.at({kind, "web"}).total, total) << kind;
    }
}

} // namespace
} // namespace twinsite::operations
