// Windows settings, rate limits, and the domain of a test restore.
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/rate_limits.hpp>
#include <twinsite/site/trial_domain.hpp>
#include <twinsite/site/windows.hpp>

#include <gmock/gmock.h>

namespace twinsite::site {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

Xml kvm_domain(const std::string& content) {
    return cluster::parse_xml("<domain type='kvm'>" + content + "</domain>").value();
}

std::string with_windows_settings(const std::string& os, const std::string& content) {
    Xml domain = kvm_domain("<metadata xmlns:l='urn:x'><l:libosinfo><l:os id='" + os +
                            "'/></l:libosinfo></metadata><vcpu current='2'>8</vcpu>" + content);
    apply_windows_settings(domain, [] { return 0xabU; });
    return to_text(domain);
}

TEST(WindowsSettings, a_windows_guest_gets_what_it_does_not_set_itself) {
    const std::string windows = "http://microsoft.com/win/10";
    EXPECT_THAT(with_windows_settings(windows, "<genid/>"),
                AllOf(HasSubstr("<genid>000000ab-"), HasSubstr(R"(sockets="1" cores="8")"),
                      HasSubstr("<stimer"), HasSubstr("hypervclock"), HasSubstr("localtime")));
    EXPECT_THAT(with_windows_settings(
                    windows, "<genid>old</genid><cpu><topology sockets='8'/></cpu><clock "
                             "offset='utc'><timer name='hypervclock' present='no'/></clock>"),
                AllOf(HasSubstr("<genid>old<"), Not(HasSubstr("cores")), Not(HasSubstr("<stimer")),
                      Not(HasSubstr("localtime"))));
    EXPECT_THAT(with_windows_settings(
                    windows, "<features><hyperv><vpindex state='off'/></hyperv></features>"),
                AllOf(HasSubstr("<relaxed"), Not(HasSubstr("<synic"))));
    EXPECT_THAT(with_windows_settings("http://debian.org/debian/12", ""), Not(HasSubstr("genid")));
}

TEST(RateLimits, a_limit_replaces_those_of_its_kind_and_is_a_change_of_its_own) {
    const Xml before = kvm_domain(R"(<devices><disk><target dev='vda'/><iotune><read_bytes_sec>9
        </read_bytes_sec><total_iops_sec>5</total_iops_sec></iotune></disk>
        <interface><mac address='02:00:00:00:00:01'/></interface></devices>)");
    Xml after = before;
    set_limit(after, disk_rate, "vda", parse_limit(disk_rate, "100M").value());
    set_limit(after, nic_rate, "02:00:00:00:00:01", parse_limit(nic_rate, "512K").value());
    std::string changes;
    for (const HardwareChange& change : hardware_changes({}, before, after)) {
        changes += to_text(change) + ";";
    }
    EXPECT_EQ(changes, "disk-rate vda: add 100 MiB/s;nic-rate 02:00:00:00:00:01: add 512 KiB/s;");
    EXPECT_THAT(to_text(after), AllOf(Not(HasSubstr("read_bytes")), HasSubstr(R"(average="512")")));
    set_limit(after, disk_rate, "vda", 0);
    set_limit(after, disk_iops, "vda", 0);
    EXPECT_THAT(to_text(after), Not(HasSubstr("iotune")));
    for (const char* bad : {"", "100", "1K", "-1M", "100Mb", "1.5G", "9T"}) {
        EXPECT_FALSE(parse_limit(disk_rate, bad)) << bad;
    }
}

TEST(TrialDomain, nothing_leads_to_production) {
    const Xml saved = kvm_domain(R"(<name>production</name><uuid>production</uuid>
        <metadata><a>production</a></metadata><genid>production</genid><future>production</future>
        <os firmware='efi'><nvram>/production</nvram></os><devices>
        <disk type='network' device='lun'><driver type='qcow2'/><auth username='production'/>
          <source protocol='iscsi' name='production'/><target dev='sda'/><serial>kept</serial></disk>
        <disk type='block'><source dev='/production'/><target dev='sdb'/></disk>
        <disk type='file' device='cdrom'><source file='/production'/><target dev='sdc'/></disk>
        <interface type='bridge'><source bridge='production'/></interface>
        <serial type='tcp'><source host='production'/></serial>
        <channel type='unix'><source path='/production'/><target name='org.qemu.guest_agent.0'/></channel>
        <rng><backend model='egd'><source host='production'/></backend></rng>
        <tpm><backend type='emulator'><source path='/production'/></backend></tpm>
        <filesystem><source dir='/production'/></filesystem><hostdev>production</hostdev></devices>)");
    const TrialDomain trial = trial_domain(saved, {"test", "web", "/t", {"sda"}, 64});
    EXPECT_THAT(to_text(trial.domain),
                AllOf(Not(HasSubstr("production")), Not(HasSubstr("interface")), HasSubstr("kept"),
                      HasSubstr("/t/backup/sda.img"), HasSubstr("/t/VARS.fd"), HasSubstr("<tpm")));
    EXPECT_THAT(trial.overlays, ::testing::ElementsAre(::testing::Pair("sda", "qcow2")));
    EXPECT_TRUE(trial.has_guest_agent);
    EXPECT_TRUE(cluster::parse_xml(to_text(trial_domain(kvm_domain(""), {}).domain)));
}

} // namespace
} // namespace twinsite::site
