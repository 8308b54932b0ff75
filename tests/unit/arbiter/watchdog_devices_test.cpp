#include "tests/support/scratch_directory.hpp"

#include <twinsite/arbiter/watchdog_devices.hpp>
#include <twinsite/base/format_version.hpp>

#include <gmock/gmock.h>

#include <fstream>

namespace twinsite::arbiter {
namespace {

using ::testing::ElementsAre;

class WatchdogDevices : public ::testing::Test {
protected:
    void put(const std::string& path, const std::string& text = "") const {
        std::filesystem::create_directories((root / path).parent_path());
        std::ofstream(root / path) << text;
    }

    void link(const std::string& path, const std::string& target) const {
        std::filesystem::create_directories((root / path).parent_path());
        std::filesystem::create_symlink(target, root / path);
    }

    void add(const std::string& name, const std::string& driver) const {
        put("dev/watchdog");
        put("dev/" + name);
        put("sys/class/watchdog/" + name + (driver.empty() ? "/dev" : "/identity"), driver + "\n");
    }

    [[nodiscard]] std::vector<WatchdogInfo> found(const std::string& device = "") const {
        return parse_watchdogs(text_of(find_watchdogs(device, root).value())).value();
    }

    twinsite::testing::ScratchDirectory directory;
    std::filesystem::path root = directory.path();
};

TEST_F(WatchdogDevices, several_are_named_by_their_driver) {
    EXPECT_THAT(found(), ElementsAre());
    add("watchdog0", "iTCO_wdt");
    link("dev/twinsite-watchdog/iTCO_wdt", "../watchdog0");
    EXPECT_THAT(found(), ElementsAre(WatchdogInfo{"/dev/watchdog", "iTCO_wdt"}));
    add("watchdog1", "i6300ESB timer");
    const WatchdogInfo first{"/dev/twinsite-watchdog/iTCO_wdt", "iTCO_wdt"};
    EXPECT_THAT(found(), ElementsAre(first, WatchdogInfo{"/dev/watchdog1", "i6300ESB timer"}));
    for (const char* name : {"/dev/watchdog", "/dev/watchdog0", first.path.c_str()}) {
        EXPECT_THAT(found(name), ElementsAre(first));
    }
    EXPECT_THAT(found("/dev/watchdog7"), ElementsAre());
}

TEST_F(WatchdogDevices, an_unidentified_one_counts_as_software) {
    add("watchdog1", "");
    add("watchdog2", "Software Watchdog");
    ASSERT_EQ(found().size(), 3U);
    EXPECT_EQ(found().back().path, "/dev/watchdog");
    for (const WatchdogInfo& each : found()) {
        EXPECT_TRUE(each.is_software()) << each.path;
    }
}

TEST_F(WatchdogDevices, the_holder_is_found_under_either_name) {
    add("watchdog0", "wdat_wdt");
    put("proc/1/comm", "systemd\n");
    link("proc/1/fd/9", "/dev/watchdog0");
    EXPECT_EQ(found("/dev/watchdog").at(0).holder, "systemd");
}

TEST_F(WatchdogDevices, a_result_applies_only_to_the_tested_driver) {
    const std::string file = fencing_tests_file + 1;
    add("watchdog0", "iTCO_wdt");
    put(file, text_of(FencingTests{{"watchdog iTCO_wdt", Milliseconds(19'300)}}));
    EXPECT_TRUE(found().at(0).is_too_slow());
    add("watchdog0", "wdat_wdt");
    EXPECT_FALSE(found().at(0).reset_time);
    put(file, "watchdog wdat_wdt\n");
    EXPECT_THAT(find_watchdogs("", root).error().message, ::testing::HasSubstr("damaged"));
    put(file, "version 2\n");
    EXPECT_TRUE(is_newer_format(find_watchdogs("", root).error()));
}

} // namespace
} // namespace twinsite::arbiter
