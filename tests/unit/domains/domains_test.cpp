// Checks of and changes to domain XML.
#include "tests/support/topologies.hpp"

#include <twinsite/base/scsi_identity.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/domain_check.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/host_capabilities.hpp>
#include <twinsite/site/xml_patch.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Xml parsed(const std::string& text) {
    return cluster::parse_xml(text).value();
}

Xml domain_with(const std::string& devices, const std::string& top = "") {
    return parsed(fmt::format("<domain>{}<devices>{}</devices></domain>", top, devices));
}

std::string red_disk(const std::string& in_disk = "", const std::string& in_source = "") {
    return fmt::format("<disk><source protocol='iscsi' name='iqn.2026-11.example:red/0'>"
                       "<host name='10.77.2.101'/>{}</source>{}</disk>",
                       in_source, in_disk);
}

std::string red_slice(int offset, int size) {
    return red_disk("",
                    fmt::format("<slices><slice offset='{}' size='{}'/></slices>", offset, size));
}

std::string block_disk(const std::string& device) {
    return fmt::format("<disk><source dev='{}'/></disk>", device);
}

std::string codes(const std::vector<Finding>& findings) {
    std::string all;
    for (const Finding& finding : findings) {
        all += finding.code + " ";
    }
    return std::string(trim(all));
}

class Domains : public ::testing::Test {
protected:
    [[nodiscard]] std::string together(const Xml& one, const Xml& other) const {
        return codes(
            check_domain_conflicts(topology, {{topology.vms[0], one}, {topology.vms[1], other}}));
    }
    [[nodiscard]] std::string alone(const Xml& domain) const {
        return codes(check_domains(topology, {{topology.vms[0], domain}}));
    }
    [[nodiscard]] std::string once_fixed(Xml domain) const {
        apply_failover_settings(domain);
        return alone(domain);
    }
    [[nodiscard]] std::string like(const Xml& model, std::int64_t cpus = 0) const {
        const Lun& lun = topology.luns.back();
        return to_text(
            domain_like(model, {"copy", lun, lun.volumes.front(), 0, cpus}, [] { return 7U; }));
    }

    Topology topology = twinsite::testing::example_topology();
    std::string naa = scsi::naa_of_serial(scsi::derived_serial("iqn.2026-11.example:red", 0));
    std::string wwn = "/dev/disk/by-id/wwn-0x" + naa;
};

TEST_F(Domains, a_disk_overlaps_under_each_of_its_names) {
    const std::string without_number =
        "<disk device='lun'><source protocol='iscsi' name='iqn.2026-11.example:red'/></disk>";
    for (const std::string& other : std::vector<std::string>{
             red_disk(), red_disk("<shareable/>"), red_slice(512, 512), block_disk(wwn),
             block_disk(wwn + "-part1"), block_disk("/dev/drbd0"), block_disk("/dev/mapper/mpatha"),
             without_number}) {
        EXPECT_EQ(together(domain_with(red_disk()), domain_with(other)), "vm-disks-overlap")
            << other;
    }
    EXPECT_EQ(together(domain_with(red_slice(0, 513)), domain_with(red_slice(512, 512))),
              "vm-disks-overlap");
    EXPECT_EQ(together(domain_with(red_disk() + red_disk()), domain_with("")), "vm-disks-overlap");
}

TEST_F(Domains, disjoint_shareable_and_read_only_disks_do_not_overlap) {
    for (const auto& [one, other] :
         {std::pair(red_slice(0, 512), red_slice(512, 512)),
          std::pair(red_disk("<shareable/>"), red_disk("<shareable/>")),
          std::pair(red_disk(), red_disk("<readonly/>")),
          std::pair(block_disk(wwn + "-part1"), block_disk(wwn + "-part2"))}) {
        EXPECT_EQ(together(domain_with(one), domain_with(other)), "") << other;
    }
}

TEST_F(Domains, identities_are_compared_as_libvirt_reads_them) {
    const Xml first =
        domain_with("<interface><mac address='52:54:00:0a:0b:0c'/></interface>",
                    "<name>a</name><uuid>aaaaaaaa-0000-4000-8000-000000000001</uuid>");
    for (const Xml& other :
         {domain_with("", "<name>a</name>"),
          domain_with("", "<uuid>AAAAAAAA000040008000000000000001</uuid>"),
          domain_with("<interface><mac address='52:54:0:A:B:C'/></interface>")}) {
        EXPECT_EQ(together(first, other), "duplicate-identity") << to_text(other);
    }
    EXPECT_EQ(together(first, domain_with("", "<name>b</name>")), "");
}

TEST_F(Domains, defaults_are_judged_and_corrected) {
    EXPECT_EQ(alone(domain_with(red_disk())), "vm-disk-unsafe vm-slow-failover");
    EXPECT_EQ(alone(domain_with(red_disk("<driver error_policy='stop'/>"))), "vm-slow-failover");
    EXPECT_EQ(alone(domain_with(block_disk(wwn))), "vm-disk-unsafe vm-disk-unsafe");
    EXPECT_EQ(once_fixed(domain_with(red_disk())), "");
    EXPECT_EQ(once_fixed(domain_with(red_disk("<driver cache='unsafe' rerror_policy='ignore'/>"))),
              "");
}

TEST_F(Domains, multipath_names_are_resolved_where_possible) {
    EXPECT_EQ(once_fixed(domain_with(block_disk("/dev/mapper/3" + naa))), "");
    EXPECT_EQ(once_fixed(domain_with(block_disk("/dev/mapper/mpatha"))), "vm-disk-unverified");
    EXPECT_EQ(once_fixed(domain_with(block_disk("/dev/mapper/vg0-local"))), "vm-disk-not-on-lun");
}

TEST_F(Domains, host_resources_and_open_consoles_are_reported) {
    for (const char* device :
         {"<hostdev type='usb'/>", "<interface type='hostdev'/>", "<filesystem/>",
          "<disk device='cdrom'><source file='/a.iso'/></disk>",
          "<tpm><backend type='emulator'/></tpm>"}) {
        EXPECT_EQ(alone(domain_with(device)), "vm-tied-to-host") << device;
    }
    EXPECT_EQ(alone(domain_with("<graphics type='spice'><listen address='::'/></graphics>")),
              "vm-console-open");
    Xml harmless = domain_with("<disk device='cdrom'/><graphics type='vnc' listen='127.0.0.1'/>");
    attach_seed_image(harmless, "rot", "");
    EXPECT_EQ(alone(harmless), "");
}

TEST_F(Domains, a_lun_address_must_be_usable_in_both_sites) {
    EXPECT_EQ(codes(check_lun_subnets(topology)), "");
    topology.nodes.front().cluster_addresses = {"10.88.1.11"};
    topology.nodes.front().storage_address = "10.88.2.11";
    topology.nodes.front().migration_address = "";
    EXPECT_EQ(codes(check_lun_subnets(topology)), "sites-routed sites-routed");
}

TEST_F(Domains, a_correction_keeps_comments_layout_and_suitable_values) {
    const std::string head = "<?xml version='1.0'?>\n<!-- <disk> isn't here -->\n"
                             "<domain xmlns:q='http://libvirt.org/schemas/domain/qemu/1.0'>\n"
                             "\t<description><![CDATA[a <b>]]></description>\n"
                             "\t<metadata><x xmlns='urn:x' y='>'/></metadata>\n<devices>";
    const std::string text =
        head + red_disk("<!-- fast --><driver cache = 'unsafe' discard='ignore'/>") +
        "</devices><q:commandline><q:arg value='-x'/><q:env name='LIBISCSI_TCP_KEEPCNT' value='5'/>"
        "<q:env name='LIBISCSI_TCP_KEEPIDLE' value='600'/></q:commandline></domain>\n";
    Xml domain = parsed(text);
    apply_failover_settings(domain);
    const std::string patched = patch_xml(text, parsed(text), domain);
    EXPECT_TRUE(parsed(patched) == domain) << patched;
    EXPECT_THAT(patched, ::testing::StartsWith(head));
    for (const char* part :
         {"<!-- fast --><driver cache = 'none' discard='ignore' error_policy='stop'",
          "<q:arg value='-x'/>", "KEEPCNT' value='5'", "KEEPIDLE' value='2'"}) {
        EXPECT_THAT(patched, HasSubstr(part));
    }
    apply_failover_settings(domain);
    EXPECT_TRUE(parsed(patched) == domain) << "a second correction changes nothing";
}

TEST_F(Domains, any_tree_can_be_patched_into_any_other) {
    const std::vector<std::string> texts{"<d/>", "<d a='1'>text</d>", "<d><a/><b/><a x='1'/></d>",
                                         "<d a=\"'\"><b><c/></b><!-- c --><a/></d>",
                                         "<d ><c>&lt;</c></d >"};
    for (const std::string& from : texts) {
        for (const std::string& to : texts) {
            EXPECT_EQ(to_text(parsed(patch_xml(from, parsed(from), parsed(to)))),
                      to_text(parsed(to)))
                << from;
        }
    }
}

TEST_F(Domains, a_copy_shares_only_read_only_media) {
    const std::string text = like(domain_with(
        "<disk device='lun'><source dev='/dev/OLD'/><serial>OLD</serial></disk>"
        "<disk device='cdrom'><source file='/iso/virtio-win.iso'/></disk>"
        "<interface><mac address='OLD'/><target dev='OLD'/></interface><graphics port='OLD'/>"
        "<vsock><cid address='OLD'/></vsock><hostdev type='OLD'/>"
        "<channel type='unix'><source path='/run/libvirt/qemu/channel/1-OLD/agent'/></channel>"
        "<serial type='file'><source path='/log/win/console'/></serial>",
        "<name>win</name><uuid>OLD</uuid><genid>OLD</genid><os><nvram>/nv/win11.fd</nvram></os>"
        "<sysinfo><system><entry name='uuid'>OLD</entry></system></sysinfo>"));
    EXPECT_THAT(text, Not(HasSubstr("OLD")));
    for (const char* part :
         {"/iso/virtio-win.iso", "/nv/copy-win11.fd", "/log/win/copy-console", "blue/0"}) {
        EXPECT_THAT(text, HasSubstr(part));
    }
}

TEST_F(Domains, a_copy_takes_no_port_file_or_host_device_of_its_model) {
    for (const char* device :
         {"<interface type='server'><source address='10.0.0.1' port='OLD'/></interface>",
          "<interface type='udp'><source port='1'><local port='OLD'/></source></interface>",
          "<interface type='vdpa'><source dev='OLD'/></interface>",
          "<interface type='direct'><source dev='OLD' mode='passthrough'/></interface>",
          "<redirdev type='tcp'><source mode='bind' service='OLD'/></redirdev>",
          "<smartcard type='tcp'><source mode='bind' service='OLD'/></smartcard>",
          "<rng><backend type='tcp'><source mode='bind' service='OLD'/></backend></rng>",
          "<input type='evdev'><source dev='OLD'/></input>",
          "<input type='passthrough'><source evdev='OLD'/></input>",
          "<lease><key>OLD</key></lease>", "<audio type='file' path='/sound/OLD.wav'/>",
          "<redirdev type='unix'><source mode='bind' path='/run/OLD.usb'/></redirdev>",
          "<pstore><path>/var/OLD.erst</path></pstore>"}) {
        EXPECT_THAT(like(domain_with(device, "<name>OLD</name>")), Not(HasSubstr("OLD"))) << device;
    }
    for (const char* device :
         {"<interface type='client'><source port='KEPT'/></interface>",
          "<interface type='mcast'><source port='KEPT'/></interface>",
          "<interface type='direct'><source dev='KEPT' mode='bridge'/></interface>",
          "<redirdev type='tcp'><source mode='connect' service='KEPT'/></redirdev>",
          "<redirdev type='spicevmc' bus='KEPT'/>", "<input type='tablet' bus='KEPT'/>",
          "<rng><backend model='random'>KEPT</backend></rng>"}) {
        EXPECT_THAT(like(domain_with(device)), HasSubstr("KEPT")) << device;
    }
}

TEST_F(Domains, a_resized_copy_does_not_contradict_itself) {
    const Xml model = domain_with("", "<vcpu>4</vcpu><cputune><vcpupin vcpu='3'/></cputune><cpu>"
                                      "<topology sockets='2' cores='2' threads='1'/><numa/></cpu>");
    EXPECT_THAT(like(model, 3), HasSubstr(R"(sockets="1" cores="3" threads="1")"));
    EXPECT_THAT(like(model, 3), Not(::testing::ContainsRegex("numa|vcpupin")));
    EXPECT_THAT(like(model, 4), HasSubstr("numa"));
}

TEST_F(Domains, the_platform_is_what_every_host_can_run) {
    const auto host = [](const char* arch) {
        return parsed(fmt::format("<capabilities><host><cpu><arch>x86_64</arch></cpu></host><guest>"
                                  "<arch name='x86_64'>{}</arch></guest></capabilities>",
                                  arch));
    };
    const Xml newer = host("<machine canonical='q-9'>q35</machine><machine>q-9</machine>"
                           "<machine>q-7</machine><domain type='kvm'/>");
    const Xml older = host("<machine canonical='q-7'>q35</machine><machine>q-7</machine>");
    const Platform mixed = common_platform({{"a", newer}, {"b", older}}).value();
    EXPECT_EQ(mixed.machine, "q-7");
    EXPECT_EQ(mixed.domain_type(), "qemu");
    EXPECT_EQ(common_platform({{"a", newer}}).value().domain_type(), "kvm");
    EXPECT_FALSE(common_platform({{"a", newer}, {"b", host("")}}));
}

TEST(CpuBaseline, has_the_features_of_nested_virtualization_only_with_svm) {
    const auto feature = [](const char* policy, const char* name) {
        return Xml{"feature", {{"policy", policy}, {"name", name}}, {}};
    };
    const Xml plain{"cpu", {}, {feature("require", "avx2"), feature("disable", "nrip-save")}};
    Xml baseline = plain;
    baseline.add(feature("require", "npt"));
    EXPECT_EQ(without_orphaned_features(baseline), plain);
    baseline.add(feature("require", "svm"));
    EXPECT_EQ(without_orphaned_features(baseline), baseline);
}

} // namespace
} // namespace twinsite::site
