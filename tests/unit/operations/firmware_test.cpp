#include "lib/operations/provision/vm_design.hpp"
#include "tests/unit/operations/fake_storage.hpp"

#include <twinsite/firmware/record.hpp>
#include <twinsite/operations/backups.hpp>
#include <twinsite/site/firmware_state.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

/// Adds the programs that a firmware volume needs. A new one is /dev/drbdMINOR.
class FirmwareHosts : public twinsite::testing::FakeStorage {
public:
    std::string written_to = "red/v1"; ///< by the running guest's twinsite-firmware-state
    std::string swtpm_version = "0.7.1";

    explicit FirmwareHosts(const std::string& minor = "2") {
        for (const char* host : {"h1", "h2"}) {
            put(host, "/etc/libvirt/hooks/qemu.d/twinsite-firmware", "");
            put(host, "/usr/bin/swtpm_setup", "");
        }
        fill(2, 'c');
        std::ofstream(env.root / minor) << firmware::MemoryVolume().image;
        create_symlink(env.root / minor, env.root / "e"); // its replicas, whose names end in "e"
        nodes.on_request = [this, plain = nodes.on_request](const auto& node, const auto& request) {
            auto answer = plain(node, request);
            if (answer && request.run &&
                std::ranges::count(request.run->argv, "domcapabilities") > 0) {
                answer->output.out = "<domainCapabilities><os><enum><value>efi</value></enum></os>"
                                     "</domainCapabilities>";
            }
            if (answer && request.run && request.run->argv.front() == "swtpm") {
                answer->output.out = "TPM emulator version " + swtpm_version + ", Copyright\n";
            }
            return answer;
        };
        nodes.on_session = [this, open = nodes.on_session](const std::string& node) {
            const auto plain = std::make_shared<Session>(open(node).value());
            return Session::over(node, [this, plain](Words request) -> Result<Words> {
                if (std::ranges::count(request, "test") > 0) {
                    return fail(ErrorKind::not_found, "no disk is left over");
                }
                if (request.size() > 1 && request[1].starts_with("/dev/vg0/v1+")) {
                    request[1] = "/dev/s"; // a snapshot of red/v1 is the file "s"
                }
                return plain->ask(request).map(
                    [&](const Words& reply) { return adapt(request, reply); });
            });
        };
    }

    site::Xml domain_of(const std::string& vm) {
        return read_domain(*find_vm(load_topology(env).value(), vm).value()).value();
    }
    std::string volume_of(const site::Xml& domain) {
        return site::choose_disk(load_topology(env).value(), domain, "firmware").value().place;
    }
    [[nodiscard]] std::string stored(firmware::Part part) const {
        firmware::MemoryVolume volume;
        volume.image = read_file(env.root / "e", 2 * volume.image.size()).value();
        return firmware::load(volume, part).value_or("not initialized");
    }
    Result<VmDesign> design(const AddVmRequest& add) {
        return design_vm(env, load_topology(env).value(), add);
    }

    /// Makes red/v1 the firmware volume of web, and starts it.
    void start_uefi_guest() {
        const site::Lun red = load_topology(env).value().luns.front();
        site::Xml domain = domain_of("web");
        domain.ensure("os").set("firmware", "efi");
        site::set_firmware_volume(domain, red, red.volumes.at(1));
        put("h1", "/etc/web.xml", to_text(domain));
        const Edit edit = setting({"vms", "web", "luns"}, R"(["red/v0", "red/v1"])");
        put("h1", env.topology_file, edit(read_topology_text(env).value()).value());
        EXPECT_FALSE(execute(make_operation("sync", SyncRequest())).error);
        start_guest();
    }

private:
    Words adapt(const Words& request, const Words& reply) {
        if (request.back() == "switch") {
            written_to = volume_of(cluster::parse_xml(request.at(2)).value());
        } else if (guest && std::ranges::count(request, "metadata") > 0) {
            EXPECT_TRUE(paused);
            *site::firmware_disk(*guest) =
                cluster::parse_xml(request.back()).value().ensure("disk");
        }
        return request.back().starts_with("/sys/block/") &&
                       request.back() != "/sys/block/drbd0/size"
                   ? Words{"8192"}
                   : reply;
    }
};

AddVmRequest uefi_vm() {
    return {.vm = {"db", {"red/v1"}, {}}, .like = "web", .firmware = "uefi", .tpm = true};
}

TEST(FirmwareVolumes, vm_add_initializes_one) {
    std::shared_ptr<FirmwareHosts> last;
    AddVmRequest add = uefi_vm();
    add.uefi_variables = [] { return "boot entries"; };
    twinsite::testing::expect_operation_contract([&] {
        const auto hosts = last = std::make_shared<FirmwareHosts>();
        return twinsite::testing::OperationCase{hosts, make_operation("add", add), [hosts] {
                                                    return hosts->stored(firmware::Part::variables);
                                                }};
    });
    EXPECT_EQ(last->stored(firmware::Part::variables), "boot entries");
    EXPECT_EQ(last->stored(firmware::Part::tpm), "");
    EXPECT_EQ(last->volume_of(last->domain_of("db")), "red/db-firmware");
    EXPECT_TRUE(site::has_emulated_tpm(last->domain_of("db")));
}

TEST(FirmwareVolumes, vm_add_refuses_what_would_lose_the_state) {
    FirmwareHosts hosts;
    const auto refusal = [&](const AddVmRequest& add) {
        return hosts.execute(make_operation("add", add)).error.value_or(Error()).message;
    };
    AddVmRequest add = uefi_vm();
    add.firmware = "bios";
    EXPECT_THAT(refusal(add), HasSubstr("add --firmware uefi"));
    add = uefi_vm();
    for (const char* used : {"red/v0", "red/v1"}) {
        add.firmware_volume = used;
        EXPECT_THAT(refusal(add), HasSubstr(used));
    }
    for (const char* version : {"0.6.2", "0.11.0", "0.70.0", ""}) {
        hosts.swtpm_version = version;
        EXPECT_THAT(refusal(uefi_vm()), HasSubstr("h1: the TPM requires swtpm 0.7"));
    }
    remove(hosts.on("h2", "/usr/bin/swtpm_setup"));
    EXPECT_THAT(refusal(uefi_vm()), HasSubstr("swtpm-tools"));
    ASSERT_FALSE(
        hosts.execute(make_operation("volume", AddVolumeRequest{"red/db-firmware", 8})).error);
    EXPECT_THAT(refusal(uefi_vm()), HasSubstr("may hold a TPM"));
    EXPECT_EQ(hosts.contents(), "ab");
}

TEST(FirmwareVolumes, a_given_domain_keeps_its_state) {
    FirmwareHosts hosts;
    const std::string tpm =
        "/var/lib/libvirt/swtpm/7d0f8a52-51f3-4a52-9d0e-0c2b7a000002/tpm2/tpm2-00.permall";
    hosts.put("h1", "/db.xml", R"(<domain type='kvm'><name>db</name><memory>16384</memory>
        <uuid>7D0F8A5251F34A529D0E0C2B7A000002</uuid><os firmware='efi'/>
        <devices><tpm><backend type='emulator'/></tpm></devices></domain>)");
    hosts.put("h1", "/var/lib/libvirt/qemu/nvram/db_VARS.fd", "variables");
    hosts.put("h1", tpm, "");
    AddVmRequest add{.vm = {"db", {"red/v1"}, hosts.env.path("/db.xml")}};
    EXPECT_FALSE(site::has_firmware_volume(hosts.design(add).value().guest.domain));
    add.firmware_volume = "red/state";
    EXPECT_FALSE(hosts.design(add));
    hosts.put("h1", tpm, "keys");
    const VmDesign converted = hosts.design(add).value();
    EXPECT_EQ(converted.firmware.variables, "variables");
    EXPECT_EQ(converted.firmware.tpm, "keys");

    hosts.put("h1", "/db.xml", to_text(converted.guest.domain));
    EXPECT_FALSE(hosts.design(add));
    add.firmware_volume = "";
    EXPECT_EQ(hosts.design(add).value().firmware.volume, "");
}

TEST(FirmwareVolumes, a_copy_of_a_uefi_vm_without_one_gets_none) {
    FirmwareHosts hosts;
    site::Xml domain = hosts.domain_of("web");
    domain.ensure("os").set("firmware", "efi");
    site::add_tpm(domain);
    hosts.put("h1", "/etc/web.xml", to_text(domain));
    const VmDesign copy = hosts.design({.vm = {"db", {"red/v1"}, {}}, .like = "web"}).value();
    EXPECT_TRUE(site::has_emulated_tpm(copy.guest.domain));
    EXPECT_FALSE(site::has_firmware_volume(copy.guest.domain));
    EXPECT_EQ(copy.disks.size(), 1U);
}

TEST(FirmwareVolumes, a_copy_of_a_vm_gets_its_own) {
    FirmwareHosts hosts;
    hosts.start_uefi_guest();
    const VmDesign copy =
        hosts.design({.vm = {"db", {}, {}}, .like = "web", .site = "s1", .disk_mib = 8}).value();
    EXPECT_EQ(site::domain_disks(copy.storage.topology, copy.guest.domain).back().place,
              "red/db-firmware");
}

TEST(FirmwareVolumes, a_clone_gets_the_variables_but_not_the_tpm) {
    FirmwareHosts hosts("3");
    ASSERT_FALSE(hosts.execute(make_operation("volume", AddVolumeRequest{"red/v2", 8})).error);
    resize_file(hosts.env.root / "2", 4U << 20U); // the size that the hosts report
    hosts.start_uefi_guest();
    firmware::MemoryVolume original;
    ASSERT_TRUE(firmware::store(original, firmware::Part::variables, "boot entries"));
    ASSERT_TRUE(firmware::store(original, firmware::Part::tpm, "keys"));
    std::ofstream(hosts.env.root / "s") << original.image;
    const Outcome cloned =
        hosts.execute(make_operation("clone", CloneRequest{"web", "twin", "red/v2"}));
    ASSERT_EQ(cloned.error.value_or(Error()).message, "");
    EXPECT_EQ(hosts.volume_of(hosts.domain_of("twin")), "red/twin-firmware");
    EXPECT_EQ(hosts.stored(firmware::Part::variables), "boot entries");
    EXPECT_EQ(hosts.stored(firmware::Part::tpm), "");
}

void add_lun_in_other_site(FirmwareHosts& hosts) {
    const Edit blue = setting({"luns", "blue"}, R"({"home": "s2", "mirror": {"port": 7790},
        "target": {"iqn": "iqn.2026-11.com.example:blue"},
        "address": {"ip": "192.0.2.102", "prefix": 24},
        "volumes": {"v2": {"number": 0, "size_mib": 64, "device": "/dev/drbd2",
            "nodes": {"h1": "/dev/vg0/v2", "h2": "/dev/vg0/v2"}}}})");
    hosts.put("h1", hosts.env.topology_file, blue(read_topology_text(hosts.env).value()).value());
    ASSERT_FALSE(hosts.execute(make_operation("deploy", DeployRequest())).error);
    hosts.cluster.state.resources["mirror_blue"].running = {{"h1", true}, {"h2", false}};
    std::ofstream(hosts.env.root / "3") << std::string(4 << 20, '\0'); // blue/web
    create_symlink(hosts.env.root / "3", hosts.env.root / "b");        // its replicas
}

TEST(FirmwareVolumes, it_follows_the_disk_to_the_other_site) {
    FirmwareHosts hosts;
    add_lun_in_other_site(hosts);
    hosts.start_uefi_guest();
    EXPECT_THAT(plan(hosts.env, MoveDiskRequest{"web", "blue"}).value().summary,
                HasSubstr("remains on red/v0 and red/v1"));
    const Outcome moved = hosts.execute(make_operation("move", MoveDiskRequest{"web", "blue"}));
    EXPECT_EQ(moved.error.value_or(Error()).message, "");
    EXPECT_EQ(hosts.written_to, "blue/web-firmware");
    const site::Vm web = load_topology(hosts.env).value().vms.at(0);
    EXPECT_EQ(web.disks(), split("blue/web blue/web-firmware"));
    EXPECT_EQ(web.home, "s2");
}

TEST(FirmwareVolumes, both_moved_volumes_log_in_with_the_password_of_their_new_lun) {
    FirmwareHosts hosts;
    add_lun_in_other_site(hosts);
    hosts.start_uefi_guest();
    hosts.put("h1", "/etc/chap", "a-secret-of-16-b\n");
    const Edit chap = setting({"luns", "blue", "target", "chap_secret_file"},
                              '"' + hosts.on("h1", "/etc/chap").string() + '"');
    hosts.put("h1", hosts.env.topology_file, chap(read_topology_text(hosts.env).value()).value());
    ASSERT_FALSE(hosts.execute(make_operation("deploy", DeployRequest())).error);
    const Outcome moved = hosts.execute(make_operation("move", MoveDiskRequest{"web", "blue"}));
    EXPECT_EQ(moved.error.value_or(Error()).message, "");
    EXPECT_THAT(hosts.reporter.text, HasSubstr("store the CHAP password of blue in libvirt"));
    site::Xml domain = hosts.domain_of("web");
    for (const char* device : {"vda", "firmware"}) {
        EXPECT_EQ(
            site::disk_called(domain, device)->ensure("source").ensure("auth").get("username"),
            "blue");
    }
}

TEST(FirmwareVolumes, a_move_that_fails_anywhere_leaves_the_guest_on_the_recorded_volume) {
    const Operation move = make_operation("move", MoveDiskRequest{"web:firmware", "red"});
    for (int request = 0; !HasFailure(); ++request) {
        SCOPED_TRACE(request);
        FirmwareHosts hosts;
        hosts.start_uefi_guest();
        hosts.requests_until_failure = request;
        const Outcome outcome = hosts.execute(move);
        EXPECT_FALSE(hosts.paused);
        EXPECT_EQ(hosts.written_to, hosts.volume_of(hosts.domain_of("web")));
        if (hosts.requests_until_failure >= 0) {
            EXPECT_EQ(outcome.error.value_or(Error()).message, "");
            EXPECT_EQ(hosts.written_to, "red/web-firmware");
            return;
        }
    }
}

} // namespace
} // namespace twinsite::operations
