// What deploy requires of each host, and the certificates and secrets that it installs.
#include "lib/deploy/host_probe.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/deploy/reports.hpp"
#include "tests/unit/deploy/scripted_runner.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/migration.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/deploy/requirements.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::deploy {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

class HostSetup : public ::testing::Test {
protected:
    static constexpr std::int64_t day = 86400;

    [[nodiscard]] std::filesystem::path on(const std::string& node, const std::string& path) const {
        return scratch.path() / (node + path);
    }
    void put(const std::string& node, const std::string& path, const std::string& content) const {
        std::filesystem::create_directories(on(node, path).parent_path());
        ASSERT_TRUE(replace_file(on(node, path), content));
    }
    void probe() {
        for (auto& [node, report] : reports) {
            report.libvirt = probe_libvirt(runner, clock, on(node, "/"));
        }
    }
    /// Writes the planned files. Returns "NODE PATH" of each, and "NODE COMMAND" of each command.
    std::vector<std::string> install() {
        probe();
        Authorities used;
        for (const std::string& service : managed_services(topology, reports)) {
            used[service] = authorities[service] =
                choose_authority(topology, reports, service, {authorities[service]}, now).value();
        }
        std::vector<std::string> done;
        const auto steps = migration_steps(topology, reports, used, Renewal::when_due, now).value();
        for (const Step& step : steps) {
            for (const NodeFile& file : step.files) {
                put(step.node, file.path, file.content);
                done.push_back(step.node + " " + file.path);
            }
            if (!step.program.argv.empty()) {
                done.push_back(step.node + " " + join(step.program.argv, " "));
            }
        }
        probe();
        return done;
    }

    site::Topology topology = testing::example_topology();
    Reports reports = new_machines(topology);
    std::int64_t now = now_ms / 1000;
    Authorities authorities;
    testing::ScratchDirectory scratch;
    ScriptedRunner runner;
    SystemClock clock;
};

TEST_F(HostSetup, certificates_are_issued_once_and_again_only_where_needed) {
    topology.migration = {};
    topology.migration.encrypt = true;
    EXPECT_EQ(install().size(), 40U);
    EXPECT_NE(authorities.at("libvirt"), authorities.at("qemu"));
    EXPECT_THAT(install(), IsEmpty());
    EXPECT_THAT(reports.at("rz1-a").libvirt.credentials[0].server.key.pem,
                StartsWith("-----BEGIN PUBLIC KEY"));

    std::filesystem::remove_all(on("rz2-b", "/etc"));
    EXPECT_THAT(install(), AllOf(::testing::SizeIs(10), Each(StartsWith("rz2-b"))));
    put("rz1-b", "/etc/pki/qemu/server-key.pem", "");
    EXPECT_THAT(install(), ElementsAre("rz1-b /etc/pki/qemu/server-key.pem",
                                       "rz1-b /etc/pki/qemu/server-cert.pem"));
    topology.migration.network_suffix = "-mig";
    EXPECT_EQ(install().size(), 16U);
}

TEST_F(HostSetup, modular_daemons_get_the_socket_and_the_uuid_without_libvirtd) {
    topology.migration = {};
    runner.answers["systemctl"] = {0, "ActiveState=inactive\nUnitFileState=disabled\n", ""};
    for (const auto& [node, report] : reports) {
        put(node, "/run/libvirt/virtqemud-sock", "");
        put(node, "/sys/class/dmi/id/product_uuid", "same");
    }
    const auto done = install();
    EXPECT_THAT(done,
                ::testing::IsSupersetOf({"rz2-a systemctl enable --no-reload virtproxyd-tls.socket",
                                         "rz2-a tee --append /etc/libvirt/virtqemud.conf",
                                         "rz2-a systemctl restart virtqemud.service",
                                         "rz2-a systemctl restart virtproxyd.service"}));
    EXPECT_THAT(done, Each(Not(HasSubstr("libvirtd"))));
}

TEST_F(HostSetup, unattended_renewal_replaces_only_its_own_certificates_that_are_due) {
    topology.migration = {};
    install();
    const auto renewed = [&](std::int64_t days_left) {
        probe();
        std::vector<std::string> paths;
        const std::int64_t then = now + (std::int64_t{5} * 365 - days_left) * day;
        const auto steps = renewal_steps(topology, reports, authorities, false, then).value();
        for (const Step& step : steps) {
            for (const NodeFile& file : step.files) {
                paths.push_back(step.node + " " + file.path);
            }
        }
        return paths;
    };
    EXPECT_THAT(renewed(91), IsEmpty());
    const std::string server = "/etc/pki/libvirt/servercert.pem";
    put("rz1-b", server, read_file(on("rz1-b", server)).value().substr(managed_marker.size()));
    std::filesystem::remove(on("rz2-a", "/etc/pki/libvirt/private/serverkey.pem"));
    reports.erase("rz2-b");
    EXPECT_THAT(renewed(89),
                ElementsAre("rz1-a " + server, "rz1-a /etc/pki/libvirt/clientcert.pem"));
    authorities["libvirt"] = choose_authority(topology, {}, "libvirt", {}, now).value();
    EXPECT_THAT(renewed(89), IsEmpty());
}

TEST_F(HostSetup, expiry_is_a_warning_then_an_error_until_the_renewal) {
    topology.migration = {};
    install();
    now += day * 365 * 5;
    EXPECT_THAT(check_certificates(topology, reports, now - 91 * day), IsEmpty());
    const auto findings = check_certificates(topology, reports, now - 89 * day);
    ASSERT_EQ(findings.size(), 4U);
    EXPECT_EQ(findings[0].code, "certificate-expiring");
    EXPECT_EQ(findings[0].severity, site::Severity::warning);
    EXPECT_EQ(check_certificates(topology, reports, now).at(0).severity, site::Severity::error);
    EXPECT_EQ(install().size(), 8U);
    EXPECT_THAT(check_certificates(topology, reports, now), IsEmpty());
}

TEST_F(HostSetup, the_authority_of_a_running_cluster_is_never_replaced) {
    topology.migration = {};
    const std::string other = choose_authority(topology, reports, "libvirt", {}, now).value();
    install();
    reports.at("rz2-a").cluster_runs = true;
    const std::string& ours = authorities.at("libvirt");
    EXPECT_FALSE(choose_authority(topology, reports, "libvirt",
                                  {other, ours.substr(0, ours.size() - 100)}, now));
    EXPECT_EQ(choose_authority(topology, reports, "libvirt", {"", other, ours}, now).value(), ours);
}

TEST_F(HostSetup, the_socket_is_opened_only_with_tls_and_valid_certificates) {
    runner.answers["systemctl"].out = "ActiveState=inactive\nUnitFileState=disabled\n";
    topology.migration.transport = "ssh";
    EXPECT_THAT(install(), IsEmpty());
    topology.migration.transport = "tls";
    put("rz2-b", "/etc/libvirt/libvirtd.conf",
        "#cert_file = \"/no\"\r\n cert_file='/own.pem' # ours\r\n");
    EXPECT_THAT(install(), IsEmpty());
    EXPECT_EQ(reports.at("rz2-b").libvirt.credentials[0].server.certificate.path, "/own.pem");
    EXPECT_EQ(migration_checks(topology, reports, now).size(), 4U);
    put("rz2-b", "/etc/libvirt/libvirtd.conf", "");
    EXPECT_THAT(install(), Contains("rz2-b systemctl restart libvirtd.service"));

    const std::string file = "/etc/pki/libvirt/servercert.pem";
    put("rz2-b", file, read_file(on("rz2-b", file)).value().substr(managed_marker.size()));
    EXPECT_THAT(install(), AllOf(::testing::SizeIs(12), Each(HasSubstr("systemctl"))));
}

TEST_F(HostSetup, each_host_is_checked_for_its_own_roles) {
    for (auto& [node, report] : reports) {
        report.inventory = {.cpus = 1, .interfaces = {{"br0", true}}};
    }
    topology.luns.resize(1);
    topology.luns[0].address.nic = "storage0";
    reports.at("rz1-a").inventory.interfaces.push_back({"storage0"});
    reports.at("rz1-a").versions["DRBD"] = "9.2.1";
    reports.at("rz1-b").inventory.interfaces[0].bridge = false;
    reports.at("rz2-b").inventory.lacks_qemu_iscsi = true;
    reports.at("rz2-a").inventory.lacks_qemu_iscsi = true;
    std::ranges::find(topology.nodes, "rz2-a", &site::Node::name)->compute = false;
    site::Xml domain{"domain", {}, {}};
    site::Xml& devices = domain.ensure("devices");
    devices.ensure("interface").set("type", "bridge");
    devices.ensure("interface").ensure("source").set("bridge", "br0");
    devices.ensure("disk").ensure("source").set("protocol", "iscsi");
    std::vector<std::string> errors;
    for (const Check& check :
         check_requirements(topology, reports, {{"rot", domain}, {"rosa", domain}})) {
        EXPECT_EQ(check.verdict, Verdict::error);
        errors.push_back(check.node + " " + check.text);
    }
    EXPECT_THAT(errors, ElementsAre(StartsWith("rz1-a the topology specifies DRBD 8.4"),
                                    StartsWith("rz1-b there is no bridge br0"),
                                    StartsWith("rz2-a there is no interface storage0"),
                                    StartsWith("rz2-b QEMU has no iSCSI driver")));
}

TEST_F(HostSetup, drbd_9_needs_its_module_loaded_and_tools_that_know_it) {
    topology.luns.resize(1);
    topology.luns[0].mirror.drbd = "9";
    const auto problems = [&](const char* loaded, const char* tools) {
        reports.at("rz1-a").versions = {
            {"DRBD", "9.3.3"}, {"loaded DRBD", loaded}, {"drbd-utils", tools}};
        reports.at("rz2-a").versions.clear();
        std::vector<std::string> all;
        for (const Check& check : check_requirements(topology, reports, {})) {
            all.push_back(check.verdict == Verdict::error ? check.node + ": " + check.text : "");
        }
        std::erase(all, "");
        return all;
    };
    EXPECT_THAT(problems("9.3.3", "9.22.0"), ::testing::IsEmpty());
    EXPECT_THAT(problems("", "9.100.1"), ::testing::IsEmpty());
    EXPECT_THAT(
        problems("8.4.11", "9.22.0"),
        ElementsAre(AllOf(StartsWith("rz1-a: DRBD 8.4.11 is loaded"), HasSubstr("reboot"))));
    for (const char* tools : {"8.9.10", "9.5.0"}) {
        EXPECT_THAT(problems("9.3.3", tools), ElementsAre(HasSubstr("drbd-utils 9.22 or later")));
    }
    EXPECT_THAT(problems("9.3.3", ""), ElementsAre(HasSubstr("install the package drbd-utils")));
}

TEST_F(HostSetup, release_0_1_0_gets_no_topology_that_it_cannot_read) {
    reports.at("rz2-b").protocol = 1;
    EXPECT_TRUE(check_membership(topology, reports.at("rz2-b")));
    topology.luns[0].mirror.secret_file = mirror_secret_file;
    EXPECT_FALSE(check_membership(topology, reports.at("rz2-b")));
}

TEST_F(HostSetup, a_dedicated_replication_link_is_required_only_of_its_ends) {
    topology.nodes[0].storage_address = "203.0.113.1";
    EXPECT_THAT(required_addresses(topology, *topology.node("rz2-a")), Contains("203.0.113.1"));
    EXPECT_THAT(required_addresses(topology, *topology.node("rz2-b")),
                Not(Contains("203.0.113.1")));
    topology.luns[0].address.ip = "203.0.113.101";
    EXPECT_THAT(required_addresses(topology, *topology.node("rz2-b")), Contains("203.0.113.1"));
}

TEST_F(HostSetup, only_a_mirror_with_a_secret_file_gets_a_secret_and_keeps_it_private) {
    site::Lun& lun = topology.luns[0];
    const auto file = [&] { return drbd_file(topology, lun, "/handler", "generated"); };
    EXPECT_THAT(file().value().content, Not(HasSubstr("secret")));
    lun.mirror.secret_file = scratch.path() / "missing";
    EXPECT_THAT(file().value().content, HasSubstr("shared-secret \"generated\";"));
    EXPECT_EQ(file().value().mode, 0600U);
    lun.mirror.secret_file = scratch.write("own", "existing\n", 0600);
    EXPECT_THAT(file().value().content, HasSubstr("shared-secret \"existing\";"));
    lun.mirror.secret_file = scratch.write("public", "existing\n", 0644);
    EXPECT_FALSE(file());
    lun.mirror.secret_file = scratch.write("quote", "a\"b\n", 0600);
    EXPECT_FALSE(file());

    runner.answers["drbdadm"].err = "Command 'drbdsetup connect --shared-secret=existing' failed";
    const Errand errand{.write = {}, .run = Program{{"drbdadm"}, {}}, .look = {}};
    EXPECT_EQ(carry_out(errand, runner, clock).value().output.err,
              "Command 'drbdsetup connect --shared-secret=***' failed");
}

} // namespace
} // namespace twinsite::deploy
