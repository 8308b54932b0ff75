// The adapter on libvirt's own test driver, which lives in this process.
#include "lib/hypervisor/libvirt_implementation.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/base/handle.hpp>
#include <twinsite/hypervisor/libvirt.hpp>

#include <gtest/gtest.h>
#include <libvirt/libvirt.h>

namespace twinsite::hypervisor {
namespace {

constexpr const char* xml =
    "<domain type='test'><name>rot</name><uuid>11111111-2222-3333-4444-555555555555</uuid>"
    "<memory>8192</memory><os><type>hvm</type></os></domain>";
const DomainIdentity rot{"rot", "11111111-2222-3333-4444-555555555555"};

class LibvirtAdapter : public ::testing::Test {
protected:
    Deadline soon() { return Deadline::after(clock, Milliseconds(10000)); }
    DomainView view() {
        const auto found = libvirt.find(rot, soon());
        EXPECT_TRUE(found && *found);
        return found && *found ? **found : DomainView{};
    }
    /// As an administrator does.
    static void suspend() {
        const CHandle<virConnect, virConnectClose> open(virConnectOpen("test:///default"));
        const CHandle<virDomain, virDomainFree> domain(
            virDomainLookupByName(open.get(), rot.name.c_str()));
        ASSERT_EQ(virDomainSuspend(domain.get()), 0);
    }
    SystemClock clock;
    // Connections of one process to this address share one set of domains; each test, which is a
    // process of its own, has its own.
    Libvirt libvirt{"test:///default", clock};
};

TEST_F(LibvirtAdapter, a_domain_lives_and_dies) {
    EXPECT_EQ(libvirt.find(rot, soon()).value(), std::nullopt);
    ASSERT_TRUE(libvirt.create(xml, "vm_rot", soon()));
    EXPECT_EQ(view().state, DomainState::running);
    EXPECT_EQ(view().identity, rot);
    EXPECT_FALSE(libvirt.create(xml, "vm_rot", soon()));
    ASSERT_TRUE(libvirt.destroy(rot, DestroyMode::firmly, soon()));
    EXPECT_EQ(libvirt.find(rot, soon()).value(), std::nullopt);
    EXPECT_TRUE(libvirt.destroy(rot, DestroyMode::firmly, soon()));
}

TEST_F(LibvirtAdapter, is_known_by_its_uuid_or_without_one_by_its_name) {
    ASSERT_TRUE(libvirt.create(xml, "vm_rot", soon()));
    EXPECT_TRUE(libvirt.find({"rot", ""}, soon()).value());
    EXPECT_TRUE(libvirt.find({"renamed", rot.uuid}, soon()).value());
    EXPECT_FALSE(libvirt.find({"rot", "99999999-2222-3333-4444-555555555555"}, soon()).value());
}

TEST_F(LibvirtAdapter, is_found_again_by_its_mark) {
    ASSERT_TRUE(libvirt.create(xml, "vm_rot", soon()));
    const auto created = libvirt.find_marked("vm_rot", soon());
    EXPECT_TRUE(created && *created) << "not marked from its creation on";
    const auto marked = libvirt.mark(rot, "vm_rot", Mark::settled, soon());
    ASSERT_TRUE(marked) << marked.error().message;
    const auto found = libvirt.find_marked("vm_rot", soon());
    ASSERT_TRUE(found && *found);
    EXPECT_EQ((*found)->identity, rot);
    EXPECT_FALSE(libvirt.find_marked("vm_ro", soon()).value());
    EXPECT_FALSE(libvirt.find_marked("vm_rot2", soon()).value());
}

TEST_F(LibvirtAdapter, paused_in_a_migration_is_not_paused_by_an_admin) {
    ASSERT_TRUE(libvirt.create(xml, "vm_rot", soon()));
    suspend();
    EXPECT_FALSE((*libvirt.find(rot, soon()))->unconfirmed);
    ASSERT_TRUE(libvirt.mark(rot, "vm_rot", Mark::in_migration, soon()));
    EXPECT_TRUE((*libvirt.find(rot, soon()))->unconfirmed);
    EXPECT_TRUE(*libvirt.find_marked("vm_rot", soon()));
    ASSERT_TRUE(libvirt.mark(rot, "vm_rot", Mark::settled, soon()));
    EXPECT_FALSE((*libvirt.find(rot, soon()))->unconfirmed);
}

/// The test driver cannot create a domain paused: an administrator's pause stands for it.
TEST_F(LibvirtAdapter, what_a_start_left_paused_is_not_paused_by_an_admin) {
    ASSERT_TRUE(libvirt.create(xml, "vm_rot", soon()));
    EXPECT_FALSE(view().unstarted);
    suspend();
    EXPECT_TRUE(view().unstarted);
    EXPECT_FALSE(view().unconfirmed);
    ASSERT_TRUE(libvirt.resume(rot, soon()));
    ASSERT_TRUE(libvirt.mark(rot, "vm_rot", Mark::settled, soon()));
    suspend();
    EXPECT_FALSE(view().unstarted);
}

TEST_F(LibvirtAdapter, an_admins_definition_outlives_the_guest) {
    // The test driver brings a defined domain along.
    const DomainIdentity defined{"test", ""};
    ASSERT_TRUE(libvirt.destroy(defined, DestroyMode::firmly, soon()));
    const auto off = libvirt.find(defined, soon());
    ASSERT_TRUE(off && *off);
    EXPECT_EQ((*off)->state, DomainState::shut_off);
    EXPECT_EQ((*off)->detail, "it was destroyed");
}

/// libvirt holds a domain to its definition's UUID.
TEST_F(LibvirtAdapter, a_file_without_a_uuid_means_the_definition_of_its_name) {
    // The test driver brings a defined domain along.
    const DomainIdentity defined{"test", ""};
    const std::string uuid = (*libvirt.find(defined, soon()))->identity.uuid;
    ASSERT_TRUE(libvirt.destroy(defined, DestroyMode::firmly, soon()));
    const auto created = libvirt.create("<domain type='test'><name>test</name><memory>8192</memory>"
                                        "<os><type>hvm</type></os></domain>",
                                        "vm_test", soon());
    ASSERT_TRUE(created) << created.error().message;
    EXPECT_EQ((*libvirt.find(defined, soon()))->identity.uuid, uuid);
}

TEST_F(LibvirtAdapter, another_definition_in_the_way_is_named) {
    const DomainIdentity defined{"test", ""};
    const std::string uuid = (*libvirt.find(defined, soon()))->identity.uuid;
    ASSERT_TRUE(libvirt.destroy(defined, DestroyMode::firmly, soon()));
    const auto refused = [&](const std::string& name, const std::string& with) {
        const auto created =
            libvirt.create("<domain type='test'><name>" + name + "</name><uuid>" + with +
                               "</uuid><memory>8192</memory><os><type>hvm"
                               "</type></os></domain>",
                           "vm_test", soon());
        return created ? "" : created.error().message;
    };
    EXPECT_EQ(refused("test", rot.uuid), "libvirt has another definition with the same name: "
                                         "remove it with \"virsh undefine test\"");
    EXPECT_EQ(refused("new", uuid), "libvirt has another definition with the same UUID: remove it "
                                    "with \"virsh undefine test\"");
}

TEST_F(LibvirtAdapter, drops_what_libvirt_saved_of_a_definition) {
    const DomainIdentity defined{"test", ""};
    EXPECT_FALSE(libvirt.drop_managed_save(defined, soon()).value());
    const CHandle<virConnect, virConnectClose> open(virConnectOpen("test:///default"));
    const CHandle<virDomain, virDomainFree> domain(virDomainLookupByName(open.get(), "test"));
    ASSERT_EQ(virDomainManagedSave(domain.get(), 0), 0);
    EXPECT_TRUE(libvirt.drop_managed_save(defined, soon()).value());
    EXPECT_EQ(virDomainHasManagedSaveImage(domain.get(), 0), 0);
}

TEST_F(LibvirtAdapter, saves_and_restores) {
    const testing::ScratchDirectory scratch;
    ASSERT_TRUE(libvirt.create(xml, "vm_rot", soon()));
    const auto saved = libvirt.save(rot, scratch.path() / "state", soon());
    ASSERT_TRUE(saved) << saved.error().message;
    EXPECT_EQ(libvirt.find(rot, soon()).value(), std::nullopt);
    const auto restored = libvirt.restore(scratch.path() / "state", soon());
    ASSERT_TRUE(restored) << restored.error().message;
    EXPECT_EQ(view().state, DomainState::running);
}

TEST_F(LibvirtAdapter, tells_what_a_driver_cannot_do_from_what_failed) {
    EXPECT_EQ(libvirt.ping({"test", ""}, soon()).error().kind, ErrorKind::conflict);
    EXPECT_EQ(libvirt.revert({"test", ""}, "none", soon()).error().kind, ErrorKind::not_found);
    EXPECT_EQ(libvirt.activate_network("none", soon()).error().kind, ErrorKind::not_found);
    EXPECT_TRUE(libvirt.activate_network("default", soon()));
    EXPECT_TRUE(libvirt.activate_pool("default-pool", soon()));
}

TEST_F(LibvirtAdapter, only_what_runs_without_a_definition_tells_how_it_would_start_again) {
    ASSERT_TRUE(libvirt.create(xml, "vm_rot", soon()));
    ASSERT_TRUE(libvirt.mark(rot, "vm_rot", Mark::settled, soon()));
    const auto live = libvirt.live_description(rot, soon());
    ASSERT_TRUE(live);
    EXPECT_NE(live->find("urn:twinsite:vm:1"), std::string::npos);
    const auto text = libvirt.configuration(rot, soon());
    ASSERT_TRUE(text) << text.error().message;
    EXPECT_EQ(parse_definition(*text)->identity, rot);
    EXPECT_EQ(text->find("urn:twinsite:vm:1"), std::string::npos);
    EXPECT_EQ(text->find("metadata"), std::string::npos);
    // The test driver brings a defined domain along.
    EXPECT_EQ(libvirt.configuration({"test", ""}, soon()).error().kind, ErrorKind::conflict);
    EXPECT_FALSE(libvirt.autostarts(rot, soon()).value());
    EXPECT_FALSE(libvirt.autostarts({"test", ""}, soon()).value());
    const CHandle<virConnect, virConnectClose> open(virConnectOpen("test:///default"));
    const CHandle<virDomain, virDomainFree> domain(virDomainLookupByName(open.get(), "test"));
    ASSERT_EQ(virDomainSetAutostart(domain.get(), 1), 0);
    EXPECT_TRUE(libvirt.autostarts({"test", ""}, soon()).value());
}

TEST_F(LibvirtAdapter, a_target_that_cannot_say_whether_it_runs_the_guest_does_not_say_no) {
    const auto ask = [&](const DomainIdentity& identity) {
        return libvirt.inspect_target("test:///default",
                                      Definition{.identity = identity, .type = "test", .xml = xml},
                                      soon());
    };
    const auto absent = ask(rot);
    ASSERT_TRUE(absent);
    EXPECT_FALSE(absent->already_active);
    EXPECT_TRUE(ask({"test", ""})->already_active);
    EXPECT_FALSE(ask({"rot", "a question that is refused"}));
}

TEST_F(LibvirtAdapter, a_guest_on_another_host_is_gone_only_when_its_daemon_says_so) {
    const auto destroy = [&](const DomainIdentity& identity, const char* uri = "test:///default") {
        return libvirt.destroy_on(uri, identity, soon());
    };
    ASSERT_TRUE(libvirt.create(xml, "vm_rot", soon()));
    EXPECT_EQ(destroy({"rot", "99999999-2222-3333-4444-555555555555"}), false) << "a namesake";
    EXPECT_EQ(destroy(rot), true);
    EXPECT_EQ(destroy(rot), false);
    EXPECT_EQ(destroy({"test", ""}), true);
    EXPECT_EQ(destroy({"test", ""}), false) << "defined, and off";
    EXPECT_FALSE(destroy({"rot", "a question that is refused"}));
    EXPECT_FALSE(destroy(rot, "qemu+unix:///system?socket=/nonexistent/socket"));
}

TEST_F(LibvirtAdapter, bad_xml_is_refused_with_libvirts_reason) {
    const auto created = libvirt.create("<domain type='test'/>", "vm_rot", soon());
    ASSERT_FALSE(created);
    EXPECT_EQ(created.error().message.find("libvirt failed to start it: "), 0U);
}

TEST_F(LibvirtAdapter, a_missing_daemon_is_unreachable) {
    Libvirt absent("qemu+unix:///system?socket=/nonexistent/socket", clock);
    EXPECT_EQ(absent.find(rot, soon()).error().kind, ErrorKind::unreachable);
}

TEST(LibvirtMessages, tell_what_may_pass) {
    for (const char* message :
         {"libvirt failed to start it: qemu: Failed to get shared \"write\" lock Is another "
          "process using the image [/d]?",
          "resource busy: Lockspace resource '/srv/leases/rot' is locked",
          "error from service: GDBus.Error:org.freedesktop.machine1.MachineExists: Machine "
          "'qemu-5-rot' already exists",
          "error from service: Unit machine-qemu\\x2d5\\x2drot.scope already exists."}) {
        EXPECT_TRUE(may_pass({ErrorKind::internal, message})) << message;
    }
    for (const char* message : {"operation failed: domain 'rot' already exists with uuid 1",
                                "qemu: Failed to bind socket: Cannot assign requested address"}) {
        EXPECT_FALSE(may_pass({ErrorKind::conflict, message})) << message;
    }
}

/// Recorded with libvirt 9.0 and qemu 7.2.
TEST(LibvirtMessages, say_why_qemu_did_not_come_up) {
    const std::string began = "internal error: process exited while connecting to monitor: "
                              "2026-12-23T05:45:43.391329Z qemu-system-x86_64: ";
    EXPECT_EQ(cause_in(began + "-device {\"driver\":\"virtio-blk-pci\",\"bus\":\"pci.0\"}: Failed "
                               "to get \"write\" lock\nIs another process using the image [/d]?\n"),
              "qemu: Failed to get \"write\" lock Is another process using the image [/d]?");
    EXPECT_EQ(cause_in(began + "-vnc 10.1.2.3:1,audiodev=audio1: Failed to bind socket: Cannot "
                               "assign requested address"),
              "qemu: Failed to bind socket: Cannot assign requested address");
    EXPECT_EQ(cause_in(began + "cannot set up guest memory 'pc.ram': Cannot allocate memory"),
              "qemu: cannot set up guest memory 'pc.ram': Cannot allocate memory");
    EXPECT_EQ(cause_in(began), "qemu: ");
    EXPECT_EQ(cause_in("Network not found: no network with matching name 'x'\n"),
              "Network not found: no network with matching name 'x'");
}

TEST(HostResources, what_the_kernel_can_free_is_free) {
    EXPECT_EQ(available_kib("MemTotal: 65536 kB\nMemFree:  1024 kB\nMemAvailable:   40960 kB\n"),
              40960U);
    EXPECT_EQ(available_kib("MemTotal: 65536 kB\n"), 0U);
    const std::string arc =
        "13 1 0x01 147 39984 5232 8411\nname                            type data\n"
        "hits                            4    1179\n"
        "c_min                           4    2097152\n"
        "size                            4    33554432\n";
    EXPECT_EQ(reclaimable_kib(arc), 30720U);
    EXPECT_EQ(reclaimable_kib(""), 0U);
    EXPECT_EQ(reclaimable_kib("c_min 4 100\nsize 4 50\n"), 0U);
}

/// libxl refuses flags that it does not know (LIBXL_MIGRATION_FLAGS).
TEST(Migration, asks_only_qemu_to_abort_on_an_error) {
    const MigrationRequest request{.daemon_uri = "", .migration_uri = "", .arrive_paused = true};
    EXPECT_NE(migration_flags(request, true) & VIR_MIGRATE_ABORT_ON_ERROR, 0U);
    MigrationRequest encrypted = request;
    encrypted.connections = 1;
    encrypted.separate_stream = true;
    EXPECT_NE(migration_flags(encrypted, true) & VIR_MIGRATE_PARALLEL, 0U);
    EXPECT_EQ(migration_flags(request, false),
              static_cast<unsigned>(VIR_MIGRATE_LIVE | VIR_MIGRATE_PEER2PEER | VIR_MIGRATE_PAUSED));
}

TEST(GuestProcessesFor, every_qemu_of_this_host_has_processes_also_when_mistyped) {
    const auto known = [](std::string_view uri) {
        const auto found = guest_processes_for(uri)->find({"no-such-guest", ""});
        return found || found.error().kind != ErrorKind::not_installed;
    };
    for (const char* uri :
         {"qemu:///system", "qemu:///session", "qemu:///systm", "qemu+unix:///system?socket=/x",
          "qemu+tcp://localhost/system", "qemu+tls://admin@127.0.0.1:16514/system",
          "qemu+ssh://[::1]/system", "qemu:/system"}) {
        EXPECT_TRUE(known(uri)) << uri;
    }
    for (const char* uri :
         {"qemu+ssh://n2/system", "qemuu:///system", "xen:///system", "lxc:///system",
          "test:///default", "qemu+tcp://[2001:db8::1]/system"}) {
        EXPECT_FALSE(known(uri)) << uri;
    }
}

} // namespace
} // namespace twinsite::hypervisor
