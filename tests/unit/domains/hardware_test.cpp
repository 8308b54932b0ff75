#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/hardware_edit.hpp>

#include <gmock/gmock.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;

Xml hardware_domain(const std::string& content) {
    return cluster::parse_xml("<domain><memory unit='GiB'>1</memory>" + content + "</domain>")
        .value();
}

std::string changes_as_text(const Xml& from, const Xml& to) {
    std::string text;
    for (const HardwareChange& change : hardware_changes({}, from, to)) {
        text += to_text(change) + ";";
    }
    return text;
}

std::string resized(const std::string& content, const DomainSize& size) {
    Xml domain = hardware_domain(content);
    const Status done = resize(domain, size);
    return done ? changes_as_text(hardware_domain(content), domain) : done.error().message;
}

TEST(Hardware, maxima_follow_the_size_unless_they_were_set) {
    EXPECT_EQ(resized("<vcpu>4</vcpu>", {512, 0, 2, 0}),
              "memory: 1024 MiB -> 512 MiB;cpus: 4 -> 2;");
    EXPECT_EQ(resized("", {0, 4096, 0, 8}), "max-memory: 1024 MiB -> 4096 MiB;max-cpus: 1 -> 8;");
    const std::string roomy = "<maxMemory unit='G'>2</maxMemory><vcpu current='1'>4</vcpu>";
    EXPECT_EQ(resized(roomy, {2048, 0, 2, 0}), "memory: 1024 MiB -> 2048 MiB;cpus: 1 -> 2;");
    EXPECT_EQ(resized(roomy, {0, 0, 6, 0}), "cpus: 1 -> 6;max-cpus: 4 -> 6;");
}

TEST(Hardware, the_cpu_topology_and_a_single_numa_cell_follow_the_size) {
    Xml domain = hardware_domain(R"(<vcpu>2</vcpu><cpu><topology sockets='2' cores='1' threads='1'/>
        <numa><cell cpus='0-1' memory='1048576'/></numa></cpu>)");
    ASSERT_TRUE(resize(domain, {2048, 0, 3, 0}));
    EXPECT_THAT(to_text(domain), HasSubstr(R"(sockets="1" cores="3")"));
    EXPECT_THAT(to_text(domain), HasSubstr(R"(cpus="0-2" memory="2048" unit="MiB")"));
}

TEST(Hardware, a_size_that_cannot_work_is_refused) {
    EXPECT_THAT(resized("", {0, 512, 0, 0}), HasSubstr("at least 1024M"));
    EXPECT_THAT(resized("", {0, 0, 4, 2}), HasSubstr("at least 4"));
    EXPECT_THAT(resized("<cpu><numa><cell/><cell/></numa></cpu>", {2048}), HasSubstr("NUMA"));
    EXPECT_THAT(resized("<memtune><hard_limit unit='G'>2</hard_limit></memtune>", {4096}),
                HasSubstr("hard_limit"));
}

TEST(Hardware, what_libvirt_adds_at_the_start_is_no_change) {
    const Xml file = hardware_domain(R"(<devices>
        <interface type='network'><source network='lan'/></interface>
        <interface type='bridge'><mac address='52:54:0:A:B:C'/><source bridge='br0'/></interface>
        <disk device='cdrom'><target dev='sda'/></disk></devices>)");
    const Xml live = hardware_domain(R"(<vcpu>1</vcpu><devices>
        <disk device='cdrom'><source index='3'/><target dev='sda' tray='open'/></disk>
        <interface type='bridge'><mac address='52:54:00:00:00:01'/>
          <source network='lan' bridge='br5'/><target dev='vnet0'/></interface>
        <interface type='bridge'><mac address='52:54:00:0a:0b:0c'/><source bridge='br0'/></interface>
        </devices>)");
    EXPECT_EQ(changes_as_text(live, file), "");
}

TEST(Hardware, a_new_disk_avoids_the_names_that_the_running_guest_has_had) {
    Xml domain = hardware_domain("<devices><disk><target dev='vda'/></disk></devices>");
    const Xml live = hardware_domain(R"(<metadata><started><disk target='vdb'/></started></metadata>
        <devices><disk><target dev='vdc'/></disk></devices>)");
    const Lun lun;
    EXPECT_EQ(add_disk(domain, live, {}, lun, lun.volumes.front()), "vdd");
    EXPECT_EQ(find_hardware(domain, "disk", "vda")->child("driver"), nullptr);
    EXPECT_EQ(find_hardware(domain, "disk", "vdd")->child("driver")->get("error_policy"), "stop");
}

TEST(Hardware, the_firmware_replaces_a_fixed_loader) {
    Xml domain = hardware_domain("<os><loader>/elsewhere</loader><nvram>/x</nvram></os>");
    ASSERT_TRUE(set_firmware(domain, "uefi"));
    EXPECT_EQ(domain.ensure("os").get("firmware"), "efi");
    EXPECT_EQ(domain.ensure("os").children.size(), 1U);
    ASSERT_TRUE(set_firmware(domain, "bios"));
    EXPECT_EQ(to_text(domain.ensure("os")), "<os/>\n");
}

TEST(Hardware, mac_addresses) {
    EXPECT_EQ(parse_mac("00-50-56-AB-cd-1"), "00:50:56:ab:cd:01");
    for (const char* bad : {"", "01:00:5e:00:00:01", "52:54:00:00:00", "52:54:00:00:00:0g",
                            "525:4:00:00:00:01", "00:00:00:00:00:00"}) {
        EXPECT_FALSE(parse_mac(bad)) << bad;
    }
}

} // namespace
} // namespace twinsite::site
