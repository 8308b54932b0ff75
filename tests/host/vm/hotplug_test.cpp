// The libvirt calls of `twinsite vm set`, with a Linux guest that responds to ACPI events.
#include "lib/operations/provision/vm_hotplug.hpp"
#include "tests/host/vm/migration_fixture.hpp"
#include "tests/unit/grant/fake_service.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/site/hardware_edit.hpp>

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

constexpr const char* hotplug_domain = R"(<domain type='qemu'>
<name>rot</name><uuid>11111111-2222-3333-4444-555555555555</uuid><memory unit='MiB'>256</memory>
<os><type arch='x86_64' machine='q35'>hvm</type>
<kernel>/usr/share/twinsite-guest/vmlinuz</kernel><initrd>/tmp/initramfs</initrd>
<cmdline>console=ttyS0 quiet mitigations=off nokaslr random.trust_cpu=on</cmdline></os>
<features><acpi/></features>
<devices><controller type='pci' model='pcie-root'/><controller type='scsi' model='virtio-scsi'/>
<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
<serial type='file'><source path='/run/rot.log' append='on'/></serial></devices></domain>)";

class VmHotplug : public MigrationHosts {
protected:
    void SetUp() override {
        MigrationHosts::SetUp();
        if (IsSkipped() || HasFatalFailure()) {
            return;
        }
        ASSERT_TRUE(
            run({TWINSITE_SOURCE_DIR "/tests/host/vm/linux-guest/make-initramfs", "/tmp/initramfs"})
                .ok());
        ASSERT_TRUE(run({"truncate", "--size=1M", "/tmp/one.iso", "/tmp/two.iso"}).ok());
        for (const char* host : {"a", "b"}) {
            for (const char* bridge : {"br1", "br2"}) {
                ASSERT_TRUE(on(host, {"ip", "link", "add", bridge, "up", "type", "bridge"}).ok());
            }
        }
        lun.name = "red";
        lun.target.iqn = "iqn.2026-11.example:red";
        lun.target.grant_volume = "reserved";
        lun.address.ip = "10.99.0.1";
        lun.volumes.front().number = 1;
        for (int port = 0; port < 9; ++port) {
            domain.ensure("devices").add(
                {"controller", {{"type", "pci"}, {"model", "pcie-root-port"}}, {}});
        }
        ASSERT_TRUE(site::resize(domain, {0, 1024, 1, 2}));
        site::add_cd_drive(domain, {});
        site::add_nic(domain, "br1", "52:54:00:00:00:01", "");
        use_domain(site::to_text(domain));
        parameters["force_stop"] = "true";
        timeout = Milliseconds(90000);
        expect("a", "start", 0);
        ASSERT_TRUE(eventually(
            [&] {
                return on("a", {"grep", "ready", "/run/rot.log"}).ok();
            },
            Milliseconds(150000)));
    }

    deploy::Session session(const std::string& host) {
        return deploy::Session::over(
            host, [this, host](const process::Message& request) -> Result<process::Message> {
                if (request.front() != "run") {
                    return process::Message();
                }
                std::vector<std::string> argv{TWINSITE_SOURCE_DIR "/tests/host/vm/on", host};
                argv.insert(argv.end(), request.begin() + 3, request.end());
                const auto output = TRY(process::SystemCommandRunner().run(
                    {argv, request[2], {}}, Deadline::after(clock, timeout)));
                return output.ok() ? Result<process::Message>(process::Message{output.out})
                                   : fail(ErrorKind::internal, output.err);
            });
    }

    site::Xml live(const std::string& host) {
        return cluster::parse_xml(virsh(host, {"dumpxml", "rot"})).value();
    }

    /// Makes DOMAIN the VM's file and hot-plugs. Returns what is pending, or the error.
    std::string converge(const std::string& host) {
        site::pin_pci_addresses(domain, live(host));
        deploy::Session there = session(host);
        if (const Status valid = operations::validate_domain(there, domain); !valid) {
            return valid.error().message;
        }
        use_domain(site::to_text(domain));
        operations::HardwareGoal goal{domain};
        for (const auto& change : site::hardware_changes(topology, live(host), domain)) {
            goal.requested.emplace(change.kind, change.device);
        }
        FakeEnvironment fake("");
        operations::Environment env{fake.cluster,  fake.nodes, fake.nodes, clock,
                                    fake.reporter, {},         host};
        const auto pending = operations::hotplug(env, there, grants, topology, goal);
        if (!pending) {
            return pending.error().message;
        }
        std::string text;
        for (const auto& [change, reason] : *pending) {
            text += site::to_text(change) + ": " + reason + "\n";
        }
        return text;
    }

    std::string addresses(const std::string& host) {
        const site::Xml running = live(host);
        std::string text;
        for (const site::HardwareItem& item : site::hardware_of(topology, domain)) {
            if (const site::Xml* device = site::find_hardware(running, item.kind, item.device)) {
                text += item.device + site::to_text(*device->child("address"));
            }
        }
        return text;
    }

    SystemClock clock;
    FakeGrantService grants;
    site::Topology topology;
    site::Lun& lun = topology.luns.emplace_back();
    site::Xml domain = cluster::parse_xml(hotplug_domain).value();
};

TEST_F(VmHotplug, live_changes_survive_a_migration_and_a_restart_on_another_host) {
    site::add_disk(domain, live("a"), topology, lun, lun.volumes.front());
    site::add_nic(domain, "br1", "52:54:00:00:00:02", "");
    site::set_medium(domain, "sda", "/tmp/one.iso");
    site::set_medium(domain, site::add_cd_drive(domain, live("a")), "/tmp/two.iso");
    ASSERT_EQ(converge("a"), "");
    EXPECT_THAT(site::to_text(live("a")), HasSubstr(grants.grants().at(0).initiator));
    expect("a", "monitor", 0);

    site::remove_hardware(domain, "disk", "vda");
    site::remove_hardware(domain, "nic", "52:54:00:00:00:01");
    ASSERT_TRUE(site::connect_nic(domain, "52:54:00:00:00:02", "br2"));
    site::set_medium(domain, "sda", "/tmp/two.iso");
    site::set_medium(domain, "sdb", "");
    ASSERT_EQ(converge("a"), "");

    ASSERT_TRUE(on("a", {"cp", "/tmp/one.iso", "/run/only-here.iso"}).ok());
    site::set_medium(domain, "sdb", "/run/only-here.iso");
    site::add_disk(domain, live("a"), topology, lun, lun.volumes.front());
    site::add_nic(domain, "br1", "52:54:00:00:00:03", "");
    ASSERT_TRUE(site::resize(domain, {384, 0, 2, 0}));
    ASSERT_EQ(converge("a"), "");
    EXPECT_THAT(
        virsh("a", {"qemu-monitor-command", "rot", "--hmp", "info block"}),
        ::testing::AllOf(HasSubstr("only-here.iso"), ::testing::Not(HasSubstr("tray open"))));
    const std::string before = addresses("a");
    expect("a", "migrate_to", 0);
    expect("b", "migrate_from", 0);
    expect("a", "stop", 0);
    expect("b", "monitor", 0);
    const site::HardwareChange missing{"cdrom", "sdb", "empty", "/run/only-here.iso"};
    EXPECT_EQ(site::hardware_changes(topology, live("b"), domain), std::vector{missing});

    expect("b", "stop", 0);
    expect("a", "start", 0);
    EXPECT_TRUE(site::hardware_changes(topology, live("a"), domain).empty());
    EXPECT_EQ(addresses("a"), before);

    ASSERT_TRUE(site::resize(domain, {256, 0, 1, 0}));
    EXPECT_THAT(converge("a"), ::testing::AllOf(HasSubstr("memory: 384 MiB -> 256 MiB"),
                                                HasSubstr("cpus: 2 -> 1")));
    expect("a", "monitor", 0);
}

} // namespace
} // namespace twinsite::testing
