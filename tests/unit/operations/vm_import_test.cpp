#include "tests/unit/operations/fake_hosts.hpp"

#include <twinsite/operations/locks.hpp>
#include <twinsite/operations/provision.hpp>
#include <twinsite/operations/vm_import.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

/// Two deployed hosts, a VMX file and a simulated virt-v2v.
class ImportingHosts : public twinsite::testing::FakeHosts {
public:
    ImportVmRequest request{.name = "db",
                            .source = env.path("/vm/db.vmx"),
                            .site = "s1",
                            .bridge = "br0",
                            .work_dir = env.root};
    std::filesystem::path workspace = env.path("/twinsite-import-db");
    int conversions = 0;
    std::function<process::Output()> on_conversion = [] { return process::Output(); };

    ImportingHosts() {
        write_topology_file();
        put("h1", "/etc/bmc", "example\n");
        put("h1", "/vm/db.vmdk", "");
        put("h1", request.source,
            "memSize=64\nscsi0:0.present=true\nscsi0:0.fileName=db.vmdk\n"
            "ethernet0.present=true\nethernet0.address=00:50:56:00:00:01");
        EXPECT_FALSE(execute(make_operation("deploy", DeployRequest())).error) << reporter.text;
        cluster.state.resources["mirror_red"].running = {{"h1", true}, {"h2", false}};
        nodes.on_program = [this](const auto&, const auto& each) { return run_locally(each.argv); };
        nodes.on_request = [host = nodes.on_request](const auto& node, const auto& asked) {
            return with_libvirt(host(node, asked).value(),
                                asked.run ? join(asked.run->argv, " ") : "");
        };
    }

    /// The error message, or "".
    std::string run_import() {
        return execute(make_operation("import", request)).error.value_or(Error()).message;
    }

private:
    void write_topology_file() {
        const auto node = [](int n) {
            return fmt::format(R"("h{0}": {{"site": "s{0}", "memory_mib": 8192, "pool": "vg0",
                "roles": ["storage", "compute"], "addresses": {{"cluster": ["192.0.2.{0}"]}},
                "power": [{{"bmc": "192.0.2.5{0}", "user": "u", "secret_file": "@/etc/bmc"}}]}})",
                               n);
        };
        const std::string text = R"({"cluster": "twinsite", "sites": {"s1": {}, "s2": {}},
            "corosync": {"key_file": "@/etc/authkey"}, "migration": {"transport": "tcp"},
            "luns": {"red": {"home": "s1", "address": {"ip": "192.0.2.101", "prefix": 24},
                "mirror": {"port": 7789}, "target": {"iqn": "iqn.2026-11.com.example:red"},
                "volumes": {"a": {"number": 0, "size_mib": 64, "device": "/dev/drbd0",
                    "nodes": {"h1": "/dev/vg0/red_a", "h2": "/dev/vg0/red_a"}}}}},
            "vms": {}, "nodes": {)" +
                                 node(1) + "," + node(2) + "}}";
        put("h1", default_topology_file, join(split(text, "@"), env.root.string()));
    }

    static deploy::Answer with_libvirt(deploy::Answer answer, const std::string& command) {
        answer.report.inventory.interfaces.push_back({"br0", true, {}});
        if (command.ends_with(" capabilities")) {
            answer.output.out = "<capabilities><host><cpu><arch>x86_64</arch></cpu></host><guest>"
                                "<arch name='x86_64'><machine "
                                "canonical='q35'>q35</machine></arch></guest></capabilities>";
        } else if (command.find("virt-install") != std::string::npos) {
            const std::string mib = split(command.substr(command.find("--memory=")), "= ").at(1);
            answer.output.out =
                "<domain type='qemu'><memory unit='MiB'>" + mib +
                "</memory><vcpu>1</vcpu><devices>"
                "<interface type='bridge'><source bridge='br0'/></interface></devices></domain>";
        }
        return answer;
    }

    process::Output run_locally(const std::vector<std::string>& argv) {
        if (std::ranges::count(argv, "libvirtxml") > 0) {
            ++conversions;
            std::ofstream(argv.back() + "/guest-sda") << "disk";
            std::ofstream(argv.back() + "/guest.xml")
                << "<domain><devices><disk><target bus='virtio'/></disk>"
                   "<interface><model type='virtio'/></interface></devices></domain>";
            std::ofstream(argv.back() + "/staging/messages")
                << R"({"type": "warning", "message": "no display driver"})" << '\n';
            return on_conversion();
        }
        if (std::ranges::count(argv, "map") > 0) {
            return {0, "[]", ""};
        }
        const std::string info =
            fmt::format(R"({{"virtual-size": 33554432, "filename": {:?}}})", argv.back());
        return {0, std::ranges::count(argv, "--backing-chain") > 0 ? "[" + info + "]" : info, ""};
    }
};

/// The copy into a volume is a real process, which is replaced through PATH.
class VmImport : public ::testing::Test {
protected:
    void SetUp() override {
        copying_exits_with(0);
        ::setenv("PATH", (programs_.path().string() + ":" + path_).c_str(), 1);
    }
    void TearDown() override { ::setenv("PATH", path_.c_str(), 1); }
    void copying_exits_with(int status) const {
        static_cast<void>(
            programs_.write("setpriv", fmt::format("#!/bin/sh\nexit {}\n", status), 0755));
    }

    ImportingHosts hosts;

private:
    twinsite::testing::ScratchDirectory programs_;
    std::string path_ = std::getenv("PATH");
};

TEST_F(VmImport, honours_the_operation_contract_and_converts_once) {
    twinsite::testing::expect_operation_contract([] {
        const auto fake = std::make_shared<ImportingHosts>();
        return twinsite::testing::OperationCase{
            fake, make_operation("import", fake->request), [fake] {
                return fmt::format("{} {} {}", fake->state(), fake->conversions,
                                   exists(fake->workspace));
            }};
    });
    ASSERT_EQ(hosts.run_import(), "");
    const std::string domain = read_file(hosts.on("h2", "/etc/twinsite/vm/db.xml")).value();
    EXPECT_THAT(domain, HasSubstr("00:50:56:00:00:01"));
    EXPECT_THAT(domain, ::testing::ContainsRegex("bus=.virtio"));
    EXPECT_THAT(hosts.reporter.text, HasSubstr("warning: virt-v2v: no display driver"));
    EXPECT_FALSE(exists(hosts.workspace));
}

TEST_F(VmImport, what_the_cluster_would_refuse_is_not_converted) {
    hosts.request.memory_mib = 65536;
    EXPECT_THAT(hosts.run_import(), HasSubstr("does-not-fit"));
    hosts.request.memory_mib = 0;
    hosts.request.name = "a b";
    EXPECT_THAT(hosts.run_import(), HasSubstr("name"));
    EXPECT_EQ(hosts.conversions, 0);
}

TEST_F(VmImport, a_failed_conversion_leaves_nothing) {
    const std::string before = hosts.state();
    hosts.on_conversion = [] { return process::Output{1, "", "error: no bootloader\ndetected"}; };
    EXPECT_THAT(hosts.run_import(), HasSubstr("no bootloader detected"));
    hosts.on_conversion = [this] {
        hosts.put("h1", "/vm/db.vmdk", "written by the guest");
        return process::Output();
    };
    EXPECT_THAT(hosts.run_import(), HasSubstr("changed during the conversion"));
    EXPECT_EQ(hosts.state(), before);
    EXPECT_FALSE(exists(hosts.workspace));
    EXPECT_TRUE(unfinished_operations(hosts.env).value().empty());
}

TEST_F(VmImport, a_conversion_is_reused_until_its_source_changes) {
    {
        const auto held = acquire_locks(hosts.env, Locks(), {});
        EXPECT_THAT(hosts.run_import(), HasSubstr("another twinsite command"));
        EXPECT_EQ(hosts.conversions, 1);
    }
    copying_exits_with(1);
    EXPECT_THAT(hosts.run_import(), HasSubstr("qemu-img exited"));
    EXPECT_EQ(hosts.conversions, 1);
    EXPECT_TRUE(load_topology(hosts.env).value().vms.empty());
    copying_exits_with(0);
    hosts.put("h1", "/vm/db.vmdk", "the guest has run again");
    EXPECT_EQ(hosts.run_import(), "");
    EXPECT_EQ(hosts.conversions, 2);
}

} // namespace
} // namespace twinsite::operations
