#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/vmware/machine.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::vmware {
namespace {

using ::testing::HasSubstr;

Result<Machine> ovf_with(const std::map<std::string, std::string>& replacements) {
    std::string text = read_file(TWINSITE_SAMPLES "guest.ovf").value();
    for (const auto& [from, to] : replacements) {
        text.replace(text.find(from), from.size(), to);
    }
    return cluster::parse_xml(text).and_then(parse_ovf);
}

Result<Machine> vmx_with(const std::string& more) {
    return parse_vmx(read_file(TWINSITE_SAMPLES "guest.vmx").value() + more);
}

std::string described(const Result<Machine>& machine) {
    if (!machine) {
        return machine.error().message;
    }
    std::string text = fmt::format("{} MiB, {}/{}, {};", machine->memory_mib, machine->cpus,
                                   machine->cores_per_socket, machine->firmware());
    for (const Disk& disk : machine->disks) {
        text += fmt::format(" {}{};", unescaped(disk.file, '%'), disk.ide ? " ide" : "");
    }
    for (const Nic& nic : machine->nics) {
        text += fmt::format(" {} {}{};", nic.network, nic.mac, nic.connected ? "" : " down");
    }
    return text + join(machine->omitted, ";");
}

TEST(VmwareMachine, ovf_and_vmx_describe_the_same_hardware) {
    const std::string expected = "32 MiB, 2/2, bios; system.vmdk; data 1.vmdk ide; "
                                 "VM Network 00:50:56:aa:00:01; Backup 00:50:56:00:00:02 down;";
    EXPECT_EQ(described(ovf_with({})), expected);
    EXPECT_EQ(described(vmx_with("")), expected + "the CD image installer.iso");
    EXPECT_EQ(ovf_with({}).value().disks.at(0).bytes, 16 << 20);
    EXPECT_EQ(ovf_with({}).value().disks.at(1).bytes, 8 << 20);
}

TEST(VmwareMachine, vmx_settings) {
    const std::map<std::string, std::string> cases{
        {"FIRMWARE=efi\r\nuefi.secureBoot.enabled = \"TRUE\" # note", "uefi-secure;"},
        {"scsi0:10.present=true\nscsi0:10.fileName=b\nscsi0:2.present=true\nscsi0:2.fileName=a\n"
         "scsi1:0.present=true\nscsi1:0.fileName=c\nnvme0:0.present=true\nnvme0:0.fileName=d",
         "system.vmdk; a; b; c; d; data"},
        {"scsi0.present=false", "bios; data"},
        {"ethernet0.dvs.portgroupId=dvportgroup-7", "; dvportgroup-7 00:"},
        {".encoding=windows-1251\nethernet0.networkName=\xfc", "; ь 00:"},
        {"vtpm.present=true", "the device vtpm"},
        {"scsi0:0.sharing=multi-writer", "the sharing of system.vmdk"},
        {"checkpoint.vmState=guest.vmss", "suspended"},
        {"memSize=\nencryption.data=x", "encrypted"},
        {"memSize=4G", "memsize: "},
        {"memSize=\"40", "line 29 "},
        {"ethernet1.address=01:50:56:00:00:02", "not a unicast MAC"}};
    for (const auto& [settings, expected] : cases) {
        EXPECT_THAT(described(vmx_with(settings)), HasSubstr(expected));
    }
    EXPECT_EQ(vmx_with("bios.hddOrder=ide0:0").value().boot_disk, 1U);
}

TEST(VmwareMachine, ovf_settings) {
    const std::vector<std::array<std::string, 3>> cases{
        {">byte * 2^20<", ">byte*2^30<", "32768 MiB"},
        {">byte * 2^20<", ">pages<", "unknown unit"},
        {R"("bios")", R"("efi")", "uefi;"},
        {R"("bios")", R"("other")", "expected bios or efi"},
        {R"(ovf:fileRef="file1")", "", "bios; ; data"},
        {R"(ovf:id="file1")", R"(ovf:id="other")", "undefined"},
        {"8388608", "99999999999999999", "disk capacity"},
        {"</Envelope>", "<VirtualSystemCollection/></Envelope>", "vApp"}};
    for (const auto& [from, to, expected] : cases) {
        EXPECT_THAT(described(ovf_with({{from, to}})), HasSubstr(expected));
    }
}

std::string ovf_item(int id, int type, const std::string& more) {
    return fmt::format("<Item><InstanceID>{}</InstanceID><ResourceType>{}</ResourceType>{}</Item>",
                       id, type, more);
}

TEST(VmwareMachine, whatever_is_left_out_is_named) {
    for (const auto& [item, expected] : std::map<std::string, std::string>{
             {ovf_item(90, 1, "<ResourceSubType>vmware.pci.passthrough.x</ResourceSubType>"),
              "pci"},
             {ovf_item(90, 32768, "<ElementName>Future</ElementName>"), "the device Future"},
             {ovf_item(90, 15, "<HostResource>ovf:/file/iso</HostResource>"), "the CD image"},
             {ovf_item(90, 21, ""), "the serial port"}}) {
        EXPECT_THAT(described(ovf_with({{"<vmw:Config", item + "<vmw:Config"}})),
                    HasSubstr(expected));
    }
    EXPECT_THAT(
        described(ovf_with({{"</VirtualSystem>", "<ProductSection/><ProductSection><Property/>"
                                                 "</ProductSection></VirtualSystem>"}})),
        HasSubstr("OVF properties"));
    EXPECT_THAT(described(vmx_with("scsi0:0.mode=independent-nonpersistent")),
                HasSubstr("the mode"));
    EXPECT_THAT(described(vmx_with("future0.present=TRUE")), HasSubstr("the device future0"));
    const auto settings = vmx_with("vhv.enable=TRUE\nsched.cpu.min=0\nsched.mem.min=512\n"
                                   "serial0.present=FALSE\nserial0.fileName=x");
    EXPECT_THAT(settings.value().ignored_settings,
                ::testing::ElementsAre("sched.mem.min", "vhv.enable"));
}

TEST(VmwareMachine, cards_and_boot_devices_keep_their_order) {
    const auto card = [](int id, int slot) {
        return ovf_item(
            id, 10,
            fmt::format("<AddressOnParent>{0}</AddressOnParent><Connection>n{0}</Connection>",
                        slot));
    };
    const Machine machine =
        ovf_with({{"<vmw:Config", card(91, 2) + card(92, 1) + "<vmw:Config"},
                  {"</VirtualSystem>", "<BootOrderSection instanceId='91'/></VirtualSystem>"}})
            .value();
    EXPECT_THAT(described(machine), HasSubstr("n1 ; n2 ; VM Network"));
    EXPECT_EQ(machine.boot_order, (std::vector<BootDevice>{{true, 1}}));
    EXPECT_EQ(
        vmx_with("bios.bootOrder=cdrom,hdd,ethernet1\nbios.hddOrder=sata0:9,ide0:0")->boot_order,
        (std::vector<BootDevice>{{false, 1}, {true, 1}}));
}

TEST(VmwareMachine, the_guest_keeps_its_generation_id) {
    // Its memory holds the bytes 00 to 0f.
    EXPECT_EQ(vmx_with("vm.genid=506097522914230528\nvm.genidX=1084818905618843912")->genid,
              "03020100-0504-0706-0809-0a0b0c0d0e0f");
    EXPECT_EQ(genid_of("-1", "0"), "ffffffff-ffff-ffff-0000-000000000000");
    EXPECT_EQ(vmx_with("")->genid, "");
}

TEST(VmwareMachine, other_valid_forms_of_ovf) {
    const std::string plain = described(ovf_with({}));
    EXPECT_EQ(described(ovf_with({{"<VirtualSystem ", "<VirtualSystemCollection><VirtualSystem "},
                                  {"</Envelope>", "</VirtualSystemCollection></Envelope>"}})),
              plain);
    EXPECT_EQ(ovf_with({{"8388608", "${app.size}"},
                        {"</VirtualSystem>", "<ProductSection class='app'><Property key='size' "
                                             "value='4096'/></ProductSection></VirtualSystem>"}})
                  ->disks.at(1)
                  .bytes,
              4096);
    EXPECT_THAT(described(ovf_with({{"00:50:56:AA:00:01", ""},
                                    {"</VirtualSystem>",
                                     "<Machine><Hardware><Firmware type='EFI64'/><Network><Adapter "
                                     "slot='0' enabled='false'/><Adapter slot='1' enabled='true' "
                                     "MACAddress='080027010203'/></Network></Hardware></Machine>"
                                     "</VirtualSystem>"}})),
                ::testing::AllOf(HasSubstr("uefi;"), HasSubstr("VM Network 08:00:27:01:02:03")));
    EXPECT_THAT(described(parse_ovf({"Envelope", {}, {{"Content", {}, {}}}})),
                HasSubstr("OVF 0.9"));
}

TEST(VmwareMachine, an_appliance_has_its_default_size) {
    std::string items;
    for (const int size : {64, 128, 256}) {
        items +=
            fmt::format("<Item ovf:configuration='c{0}'><InstanceID>2</InstanceID><ResourceType>4"
                        "</ResourceType><VirtualQuantity>{0}</VirtualQuantity></Item>",
                        size);
    }
    const auto machine =
        ovf_with({{"<vmw:Config", items + "<vmw:Config"},
                  {"</Envelope>",
                   "<DeploymentOptionSection><Configuration ovf:id='c64'/><Configuration "
                   "ovf:id='c128' ovf:default='true'/></DeploymentOptionSection></Envelope>"}});
    EXPECT_EQ(machine.value().memory_mib, 128);
}

TEST(VmwareMachine, no_line_of_a_manifest_is_ignored) {
    const auto sums = parse_manifest("SHA512(a (1).vmdk)= AB\r\n\nSHA2-256 (b) = cd").value();
    ASSERT_EQ(sums.size(), 2U);
    EXPECT_EQ(sums[0].file + sums[0].digest + sums[1].algorithm, "a (1).vmdkabsha256");
    for (const char* line : {"MD5(a)= ab", "SHA1(a)=", "SHA1(a", "SHA1"}) {
        EXPECT_FALSE(parse_manifest(line)) << line;
    }
}

TEST(VmwareMachine, every_network_needs_a_bridge) {
    const auto mapped = [](const std::vector<std::string>& mappings, const std::string& fallback) {
        const auto bridges = map_networks(vmx_with("").value().nics, mappings, fallback);
        return bridges ? join(*bridges, " ") : bridges.error().message;
    };
    EXPECT_EQ(mapped({"Backup=b"}, "a"), "a b");
    EXPECT_EQ(mapped({"Backup=b", "VM Network=a", "00-50-56-AA-00-01=c", "Other=d"}, ""), "c b");
    EXPECT_THAT(mapped({"Backup=b"}, ""), HasSubstr(R"(add --network "VM Network=BRIDGE",)"));
    EXPECT_THAT(mapped({"Backop=b"}, "a"), HasSubstr(R"(did you mean "Backup")"));
    EXPECT_THAT(mapped({"Backup=b", "Backup=c"}, "a"), HasSubstr("once for each"));
}

TEST(VmwareMachine, the_domain_gets_the_devices_that_the_conversion_chose) {
    Machine machine = vmx_with("").value();
    const auto converted = cluster::parse_xml(R"(<domain xmlns:libosinfo='urn:x'><metadata>
        <libosinfo:libosinfo><libosinfo:os id='http://microsoft.com/win/2k3'/></libosinfo:libosinfo>
        </metadata><os><type machine='pc'/></os><devices><disk><target bus='ide'/></disk><disk/>
        <interface><model type='rtl8139'/></interface></devices></domain>)")
                               .value();
    const GuestDrivers drivers = drivers_of(machine, converted).value();
    EXPECT_TRUE(drivers.windows);
    auto domain = cluster::parse_xml(R"(<domain><vcpu>2</vcpu><os><type machine='pc-q35-7.2'/>
        <boot dev='hd'/></os><devices><controller type='pci' model='pcie-root'/><disk/><disk/>
        <interface/><interface/></devices></domain>)")
                      .value();
    ASSERT_TRUE(adapt_domain(domain, machine, drivers));
    const auto expected = cluster::parse_xml(R"(<domain><vcpu>2</vcpu>
        <os><type machine='pc-i440fx-7.2'/></os><devices>
        <disk><target dev='hda' bus='ide'/><boot order='1'/></disk>
        <disk><target dev='hdb' bus='ide'/><boot order='2'/></disk>
        <interface><model type='rtl8139'/></interface>
        <interface><model type='rtl8139'/><link state='down'/></interface></devices>
        <cpu><topology sockets='1' cores='2' threads='1'/></cpu></domain>)");
    EXPECT_EQ(site::to_text(domain), site::to_text(expected.value()));
    machine.uefi = machine.secure_boot = true; // requires Q35, which has no IDE
    ASSERT_TRUE(adapt_domain(domain, machine, drivers));
    EXPECT_THAT(site::to_text(domain), HasSubstr("sata"));
    machine.disks.emplace_back();
    EXPECT_FALSE(drivers_of(machine, converted));
    EXPECT_EQ(drive_letters(27), "ab");
}

} // namespace
} // namespace twinsite::vmware
