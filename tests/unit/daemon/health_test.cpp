// From the files of sensors to a host's colour.
#include "tests/support/fake_host.hpp"
#include "tests/support/scratch_directory.hpp"
#include "twinsited/health.hpp"
#include "twinsited/sensors.hpp"

#include <twinsite/base/file.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

namespace twinsite::daemon {
namespace {

using namespace std::chrono_literals;
using enum Level;

constexpr const char* supply = "sys/class/hwmon/hwmon3/in1_lcrit_alarm";

class HostHealth : public ::testing::Test {
protected:
    void set(const std::string& file, std::string_view text) const {
        std::filesystem::create_directories((root.path() / file).parent_path());
        ASSERT_TRUE(write_note(root.path() / file, text));
    }
    /// Readings ten seconds apart.
    Level after(int readings) {
        const Reading reading = read_sensors(root.path());
        for (int i = 0; i < readings; ++i) {
            health.take(reading, now += 10s);
        }
        return worst_of(health.shown()).level;
    }

    testing::ScratchDirectory root;
    Health health{1h};
    TimePoint now = TimePoint(1h);
};

std::string smart(std::string_view rest) {
    return R"({"device":{"info_name":"/dev/sda"},)" + std::string(rest) + "}\n";
}

TEST_F(HostHealth, each_sensor_is_heard) {
    const std::string passed = R"("smart_status":{"passed":true})";
    const std::string edac = "sys/devices/system/edac/mc/mc0/";
    const std::string chip = "sys/class/hwmon/hwmon0/";
    const std::vector<std::tuple<std::string, std::string, std::string, Level>> table{
        {smart_file, smart(R"("smart_status":{"passed":false})"), "disks", red},
        {smart_file,
         smart(passed + R"(,"ata_smart_attributes":{"table":[{"id":197,"raw":{"value":8}}]})"),
         "disks", yellow},
        {smart_file,
         smart(passed + R"(,"ata_smart_attributes":{"table":[{"id":9,"raw":{"value":8}},3]})"),
         "disks", green},
        {smart_file,
         smart(passed + R"(,"nvme_smart_health_information_log":{"percentage_used":100})"), "disks",
         yellow},
        {edac + "ue_count", "1", "memory", red},
        {edac + "ce_count", "9", "memory", green},
        {edac + "ce_count", "10", "memory", yellow},
        {edac + "ce_count", "500", "memory", red},
        {supply, "1", "power", red},
        {chip + "fan1_alarm", "1", "cooling", yellow},
        {chip + "temp1_alarm", "1", "cooling", green},
        {chip + "temp1_crit_alarm", "1", "cooling", red},
        {"sys/class/net/eth0/statistics/rx_crc_errors", "100", "network", yellow},
        {"sys/class/net/eth0/statistics/rx_crc_errors", "10000", "network", red},
        {"sys/class/net/vnet0/statistics/rx_crc_errors", "10000", "network", green},
        {"proc/pressure/memory",
         "some avg10=99.00 avg60=99.00\nfull avg10=0.00 avg60=5.50 total=1\n", "pressure", yellow},
        {"proc/pressure/memory", "full avg10=0.00 avg60=20.00 total=1\n", "pressure", red}};
    set("sys/class/net/eth0/device", "");
    for (const std::string& file : {edac + "ce_count", edac + "ue_count"}) {
        set(file, "0");
    }
    for (const auto& [file, text, part, level] : table) {
        health = Health(1h);
        set(file, "0");
        EXPECT_EQ(after(1), green) << file;
        set(file, text);
        EXPECT_EQ(after(2), green) << file << ": two readings are not enough";
        after(1);
        EXPECT_EQ(health.shown().at(part).level, level) << file << " " << text;
        set(file, "0");
    }
}

TEST_F(HostHealth, an_alarm_that_was_never_clear_is_of_an_empty_socket) {
    set(supply, "1");
    EXPECT_EQ(after(100), green);
}

TEST_F(HostHealth, two_fans_are_red_and_one_with_two_alarms_is_not) {
    const std::string chip = "sys/class/hwmon/hwmon0/";
    for (const char* file : {"fan1_alarm", "fan1_fault", "fan2_fault"}) {
        set(chip + file, "0");
    }
    after(1);
    set(chip + "fan1_alarm", "1");
    set(chip + "fan1_fault", "1");
    EXPECT_EQ(after(6), yellow);
    set(chip + "fan2_fault", "1");
    EXPECT_EQ(after(3), red);
}

TEST_F(HostHealth, it_gets_better_after_a_calm_hour_and_not_by_silence) {
    set(smart_file, smart(R"("smart_status":{"passed":false})"));
    EXPECT_EQ(after(3), red);
    set(smart_file, "no verdict");
    EXPECT_EQ(after(1000), red);
    set(smart_file, smart(R"("smart_status":{"passed":true})"));
    EXPECT_EQ(after(359), red);
    EXPECT_EQ(after(1), green);
}

TEST_F(HostHealth, a_part_without_a_sensor_is_not_called_well) {
    set(supply, "1"); // an empty socket
    after(10);
    EXPECT_THAT(health.shown(), ::testing::IsEmpty());
    set(supply, "0");
    after(1);
    EXPECT_TRUE(health.shown().contains("power"));
    set(supply, "");
    after(1);
    EXPECT_THAT(health.shown(), ::testing::IsEmpty());
}

TEST_F(HostHealth, a_sensor_that_falls_silent_does_not_heal_its_part) {
    set("sys/class/hwmon/hwmon3/in2_lcrit_alarm", "0");
    set("sys/devices/system/edac/mc/mc0/ce_count", "0");
    for (const char* file : {supply, "sys/devices/system/edac/mc/mc0/ue_count"}) {
        health = Health(1h);
        set(file, "0");
        after(1);
        set(file, "1");
        EXPECT_EQ(after(3), red) << file;
        set(file, "");
        EXPECT_EQ(after(1000), red) << file;
        set(file, "0");
        EXPECT_EQ(after(360), green) << file;
    }
}

TEST_F(HostHealth, a_restart_forgets_nothing) {
    set(supply, "0");
    after(1);
    set(supply, "1");
    EXPECT_EQ(after(3), red);
    Health next(1h);
    next.restore("nonsense\npart\tpower\tblue\t1\n" + health.to_text(), now);
    EXPECT_EQ(worst_of(next.shown()), worst_of(health.shown()));
    health = next;
    EXPECT_EQ(after(1000), red) << "the alarm still counts";
}

/// A host is emptied when it turns red, and filled when it ceases to be.
TEST_F(HostHealth, however_a_sensor_flaps_the_host_is_emptied_twice_at_most_and_never_in_one_hour) {
    for (unsigned seed = 0; seed < 40; ++seed) {
        std::mt19937 dice(seed);
        Health flapping(1h);
        std::vector<TimePoint> changes;
        bool raised = false;
        for (int i = 0; i < 2000; ++i) {
            raised ^= dice() % (1U << seed % 10) == 0;
            flapping.take({.alarms = {{Alarm::Kind::supply, "a/in1_fault", raised}}}, now += 10s);
            if ((flapping.shown()["power"].level == red) == (changes.size() % 2 == 0)) {
                changes.push_back(now);
            }
        }
        ASSERT_LE(changes.size(), 3U) << "seed " << seed;
        EXPECT_TRUE(changes.size() < 2 || changes[1] - changes[0] >= 1h) << "seed " << seed;
    }
}

TEST(RedSites, are_never_two) {
    EXPECT_TRUE(may_be_red("rz2", {}));
    EXPECT_TRUE(may_be_red("rz2", {"rz2"}));
    EXPECT_FALSE(may_be_red("rz1", {"rz2"}));
    EXPECT_NE(may_be_red("rz1", {"rz1", "rz2"}), may_be_red("rz2", {"rz1", "rz2"}));
}

std::string disk(const std::string& name, const std::string& serial, bool passed) {
    return R"({"device":{"info_name":")" + name + R"("},"serial_number":")" + serial +
           R"(","smart_status":{"passed":)" + (passed ? "true" : "false") + "}}\n";
}

TEST_F(HostHealth, a_failing_disk_that_disappears_stays_red_until_it_is_replaced) {
    set(smart_file, disk("/dev/sda", "BAD", false) + disk("/dev/sdb", "GOOD", true));
    EXPECT_EQ(after(3), red);
    set(smart_file, disk("/dev/sdb", "GOOD", true));
    EXPECT_EQ(after(1000), red);
    const std::string saved = health.to_text();
    health = Health(1h);
    health.restore(saved, now);
    set(smart_file, disk("/dev/sda", "GOOD", true));
    EXPECT_EQ(after(1000), red) << "after a reboot, the other disk has its name";
    set(smart_file, disk("/dev/sda", "NEW", true) + disk("/dev/sdb", "GOOD", true));
    EXPECT_EQ(after(360), green);
}

TEST_F(HostHealth, a_good_disk_may_be_in_standby_but_must_not_disappear) {
    set(smart_file, disk("/dev/sda", "A", true));
    after(1);
    set(smart_file,
        smart(R"j("smartctl":{"messages":[{"string":"Device is in STANDBY mode, exit(2)"}]})j"));
    EXPECT_EQ(after(10), green);
    set(smart_file, "");
    EXPECT_EQ(after(3), yellow);
    EXPECT_THAT(health.shown().at("disks").reason,
                ::testing::StartsWith("/dev/sda, serial number A, no longer responds"));
}

TEST_F(HostHealth, wear_and_damage_mean_the_same_for_ata_sas_and_nvme) {
    const std::string passed = R"("smart_status":{"passed":true},)";
    const std::string failed = R"("smart_status":{"passed":false},)";
    const auto ata = [](int id, const char* name, int value, int raw, const char* when = "") {
        return fmt::format(R"("ata_smart_attributes":{{"table":[{{"id":{},"name":"{}",)"
                           R"("value":{},"raw":{{"value":{}}},"when_failed":"{}"}}]}})",
                           id, name, value, raw, when);
    };
    const auto nvme = [](int warning, int used, int errors) {
        return fmt::format(R"("nvme_smart_health_information_log":{{"critical_warning":{},)"
                           R"("percentage_used":{},"media_errors":{}}})",
                           warning, used, errors);
    };
    const std::vector<std::pair<std::string, Level>> table{
        {passed + ata(231, "SSD_Life_Left", 0, 0), yellow},
        {passed + ata(231, "SSD_Life_Left", 1, 99), green},
        {passed + ata(231, "Temperature_Celsius", 0, 0), green},
        {passed + ata(202, "Percent_Lifetime_Remain", 0, 100), yellow},
        {passed + ata(177, "Wear_Leveling_Count", 1, 3000), yellow},
        {passed + ata(230, "Media_Wearout_Indicator", 1, 1), green},
        {passed + ata(198, "Host_Reads_GiB", 100, 5000), green},
        {passed + ata(187, "Reported_Uncorrect", 99, 1), yellow},
        {failed + ata(177, "Wear_Leveling_Count", 4, 3000, "now"), yellow},
        {failed + ata(5, "Reallocated_Sector_Ct", 4, 3000, "now"), red},
        {passed + nvme(0, 3, 7), yellow},
        {failed + nvme(4, 101, 0), yellow},
        {failed + nvme(2, 3, 0), yellow},
        {failed + nvme(4, 3, 0), red},
        {failed + nvme(4, 101, 9), red},
        {failed + nvme(5, 101, 0), red},
        {failed + nvme(8, 101, 0), red},
        {passed + R"("scsi_grown_defect_list":2)", green},
        {passed + R"("scsi_grown_defect_list":260)", yellow},
        {passed + R"("scsi_error_counter_log":{"read":{"total_uncorrected_errors":5}})", yellow},
        {passed + R"("scsi_percentage_used_endurance_indicator":100)", yellow},
        {R"("smart_status":{"passed":false,"scsi":{"asc":93,"ascq":115}})", yellow},
        {R"("smart_status":{"passed":false,"scsi":{"asc":93,"ascq":16}})", red}};
    for (const auto& [text, level] : table) {
        health = Health(1h);
        set(smart_file, smart(text));
        after(3);
        EXPECT_EQ(health.shown().at("disks").level, level) << text;
    }
}

TEST_F(HostHealth, smartctl_is_asked_for_each_disk_without_waking_it) {
    testing::FakeClock clock;
    testing::FakeHost host(clock);
    host.programs = [](const std::vector<std::string>& argv) {
        if (argv.back() == "--scan-open") {
            return process::Output{
                0, R"({"devices":[{"name":"/dev/sda","type":"sat"},{"name":"--test=long"}]})", ""};
        }
        EXPECT_THAT(argv,
                    ::testing::IsSupersetOf({"--nocheck=standby", "--device=sat", "/dev/sda"}));
        return process::Output{8, smart(R"("smart_status":{"passed":false})"), ""};
    };
    ASSERT_TRUE(read_disks(root.path(), host, clock));
    EXPECT_EQ(after(3), red);
}

} // namespace
} // namespace twinsite::daemon
