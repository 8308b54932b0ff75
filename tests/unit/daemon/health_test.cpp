// From the files of sensors to a host's colour.
#include "tests/support/fake_host.hpp"
#include "tests/support/scratch_directory.hpp"
#include "twinsited/health.hpp"
#include "twinsited/sensors.hpp"

#include <twinsite/base/file.hpp>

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
