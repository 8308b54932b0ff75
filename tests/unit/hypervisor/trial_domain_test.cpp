#include "lib/hypervisor/resource_mark.hpp"

#include <gtest/gtest.h>

namespace twinsite::hypervisor {
namespace {

constexpr const char* guest =
    "<domain type='kvm'><name>rot</name><uuid>11111111-2222-3333-4444-555555555555</uuid>"
    "<memory unit='GiB'>64</memory><os><type arch='x86_64' machine='q35'>hvm</type>"
    "<nvram>/srv/nvram/rot.fd</nvram></os><devices><emulator>/usr/bin/qemu</emulator>"
    "<disk type='file' device='cdrom'><source file='/iso'/><target dev='sda' bus='sata'/></disk>"
    "<disk type='network' device='lun'><driver name='qemu' type='raw' iothread='1'/>"
    "<source protocol='iscsi' name='iqn.x:red/300'><host name='198.51.100.1' port='3260'/>"
    "<initiator><iqn name='iqn.y:host'/></initiator></source><target dev='sdb' bus='scsi'/>"
    "<boot order='1'/></disk><interface type='network'><source network='default'/></interface>"
    "<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm></devices></domain>";

TEST(TrialDomain, has_the_luns_read_only_and_nothing_else_of_the_guest) {
    const auto xml = trial_domain(parse_definition(guest).value());
    ASSERT_TRUE(xml) << xml.error().message;
    const auto trial = parse_definition(*xml);
    ASSERT_TRUE(trial) << *xml;
    EXPECT_NE(trial->identity.name, "rot");
    EXPECT_EQ(trial->identity.uuid, "");
    ASSERT_EQ(trial->disks.size(), 1U);
    EXPECT_EQ(trial->disks[0].source, "iqn.x:red/300");
    EXPECT_EQ(trial->disks[0].initiator, "iqn.y:host");
    EXPECT_TRUE(trial->disks[0].read_only);
    std::string unnamed = guest;
    const std::string initiator = "<initiator><iqn name='iqn.y:host'/></initiator>";
    unnamed.erase(unnamed.find(initiator), initiator.size());
    EXPECT_EQ(parse_definition(trial_domain(parse_definition(unnamed).value()).value())
                  ->disks.at(0)
                  .initiator,
              "iqn.2008-11.org.linux-kvm:11111111-2222-3333-4444-555555555555")
        << "as qemu does for the guest itself";
    EXPECT_TRUE(trial->interfaces.empty());
    EXPECT_LE(trial->memory_kib, 65536U);
    EXPECT_TRUE(trial->state_paths.empty());
    EXPECT_FALSE(
        trial_domain(parse_definition("<domain type='kvm'><name>n</name></domain>").value()));
}

TEST(TrialDomain, keeps_the_overrides_of_capabilities) {
    std::string xml = guest;
    xml.insert(xml.find("</domain>"),
               "<q:capabilities xmlns:q='http://libvirt.org/schemas/domain/qemu/1.0'>"
               "<q:add capability='a'/><q:del capability='b'/></q:capabilities>");
    const std::string trial = trial_domain(parse_definition(xml).value()).value();
    EXPECT_NE(trial.find(R"(<qemu:add capability="a"/><qemu:del capability="b"/>)"),
              std::string::npos)
        << trial;
    EXPECT_TRUE(parse_definition(trial));
}

TEST(LaunchXml, notes_the_disks_and_keeps_the_tpm) {
    const std::string xml = launch_xml(guest, "vm_rot");
    const auto launched = parse_definition(xml);
    ASSERT_TRUE(launched) << xml;
    EXPECT_EQ(launched->started_with.at("sdb"), "iqn.x:red/300");
    EXPECT_NE(xml.find("persistent_state=\"yes\""), std::string::npos) << xml;
    const std::string again = launch_xml(xml, "vm_rot");
    EXPECT_EQ(again.find("<disk target=\"sdb\""), again.rfind("<disk target=\"sdb\""));
    const std::string saved = without_mark(xml);
    EXPECT_EQ(saved.find("twinsite"), std::string::npos) << saved;
    const std::string refused = "<tpm><backend type='emulator' persistent_state='no'/></tpm>";
    EXPECT_EQ(
        launch_xml("<domain type='kvm'><name>n</name><devices>" + refused + "</devices></domain>",
                   "r")
            .find("persistent_state=\"yes\""),
        std::string::npos);
}

TEST(LaunchXml, a_tpm_is_the_same_after_a_restart_of_a_domain_without_a_uuid) {
    const auto uuid_of = [](const std::string& name, const std::string& more) {
        const std::string xml = "<domain type='kvm'><name>" + name + "</name>" + more +
                                "<devices><tpm><backend type='emulator'/></tpm></devices></domain>";
        return parse_definition(launch_xml(xml, "r")).value().identity.uuid;
    };
    const std::string own = "11111111-2222-3333-4444-555555555555";
    EXPECT_EQ(uuid_of("rot", "<uuid>" + own + "</uuid>"), own);
    EXPECT_FALSE(uuid_of("rot", "").empty());
    EXPECT_EQ(uuid_of("rot", ""), uuid_of("rot", "<uuid/>"));
    EXPECT_NE(uuid_of("rot", ""), uuid_of("gelb", ""));
}

} // namespace
} // namespace twinsite::hypervisor
