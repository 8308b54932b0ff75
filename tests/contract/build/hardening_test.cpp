// What the compiler and the linker were asked for has arrived in every program that is installed.
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/process/command.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <vector>

namespace twinsite {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;

std::vector<std::string> installed_programs() {
    std::vector<std::string> programs;
    std::istringstream list(TWINSITE_TEST_INSTALLED);
    for (std::string program; std::getline(list, program, ':');) {
        programs.push_back(program);
    }
    return programs;
}

std::string readelf(const std::vector<std::string>& options, const std::string& program) {
    process::Command command{{"readelf", "--wide"}, "", {{"LC_ALL", "C"}}};
    command.argv.insert(command.argv.end(), options.begin(), options.end());
    command.argv.push_back(program);
    SystemClock clock;
    process::SystemCommandRunner runner;
    const auto output = runner.run_ok(command, Deadline::after(clock, Milliseconds(30'000)));
    EXPECT_TRUE(output) << output.error().message;
    return output.value_or("");
}

class Hardening : public ::testing::Test {
protected:
    void SetUp() override {
#ifdef TWINSITE_TEST_SANITIZED
        GTEST_SKIP() << "a build with sanitizers is not installed";
#endif
        ASSERT_GE(installed_programs().size(), 8U) << TWINSITE_TEST_INSTALLED;
    }
};

TEST_F(Hardening, every_installed_program_is_loaded_anywhere_and_its_tables_are_read_only) {
    for (const std::string& program : installed_programs()) {
        SCOPED_TRACE(program);
        const std::string parts =
            readelf({"--file-header", "--program-headers", "--dynamic"}, program);
        EXPECT_THAT(parts, ContainsRegex("Type: +DYN")) << "not position-independent";
        EXPECT_THAT(parts, HasSubstr("GNU_RELRO"));
        EXPECT_THAT(parts, ContainsRegex("Flags: [^\n]*NOW")) << "symbols are bound late";
        EXPECT_THAT(parts, ContainsRegex("GNU_STACK [^\n]* RW ")) << "the stack can be executed";
    }
}

TEST_F(Hardening, every_installed_program_checks_its_buffers) {
    for (const std::string& program : installed_programs()) {
        SCOPED_TRACE(program);
        const std::string symbols = readelf({"--dyn-syms"}, program);
        EXPECT_THAT(symbols, HasSubstr("__stack_chk_fail"));
        EXPECT_THAT(
            symbols,
            ContainsRegex("__(read|memcpy|snprintf|pread|recv|realpath|fdelt|poll)[a-z0-9_]*_chk"))
            << "built without _FORTIFY_SOURCE";
    }
}

} // namespace
} // namespace twinsite
