// The help of every command, and usage errors.
#include "tests/support/twinsite_run.hpp"

#include <twinsite/base/text.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <iomanip>
#include <map>
#include <sstream>

namespace twinsite::testing {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

/// The help of COMMAND and of all commands below it.
std::map<std::string, std::string> help_pages(const std::string& command = "") {
    const auto run = run_twinsite(split(command + " --help"));
    EXPECT_EQ(run.exit_code, 0) << command;
    std::map<std::string, std::string> pages{{command, run.out}};
    for (const std::string_view line : lines(run.out)) {
        if (line.size() > 2 && line.starts_with("  ") && line[2] >= 'a' && line[2] <= 'z') {
            pages.merge(help_pages(command + " " + split(line).front()));
        }
    }
    return pages;
}

TEST(Help, groups_every_command_by_task) {
    const std::string help = run_twinsite({"--help"}).out;
    EXPECT_THAT(help, HasSubstr("\nRecover from a failure:\n  go-live "));
    EXPECT_THAT(help, Not(HasSubstr("\nCommands:"))) << "a command has no row in cli/help.cpp";
}

TEST(Help, fits_a_terminal_and_hides_the_parser) {
    const auto pages = help_pages();
    EXPECT_GT(pages.size(), 35U);
    for (const auto& [command, help] : pages) {
        EXPECT_THAT(help, Not(ContainsRegex(" U?INT|TEXT|REQUIRED|Excludes|Needs:| in \\[|:\\{")));
        for (const std::string_view line : lines(help)) {
            EXPECT_LE(line.size(), 80U) << line;
        }
    }
    EXPECT_THAT(pages.at(" apply"), HasSubstr("\n  --wait SECONDS "));
}

/// The format is judged last, so this error means that all else was accepted. Nothing is run.
void expect_parsed(const std::string& example) {
    const bool status = example.starts_with(" status");
    std::istringstream line(status ? example + " --write page" : "--output html" + example);
    std::vector<std::string> words;
    for (std::string word; line >> std::quoted(word);) {
        words.push_back(word);
    }
    std::erase(words, "\\");
    const auto run = run_twinsite(words);
    EXPECT_THAT(run.err, HasSubstr(status ? "--write: needs --output" : "html is for status only"))
        << example;
}

TEST(Help, has_valid_examples_for_every_command) {
    constexpr std::string_view prompt = "\n    twinsite";
    auto pages = help_pages();
    pages.erase("");
    for (const auto& [command, help] : pages) {
        EXPECT_THAT(help, HasSubstr("Examples:\n    twinsite" + command));
        for (auto at = help.find(prompt); at != std::string::npos;) {
            const auto from = at + prompt.size();
            at = help.find(prompt, from);
            expect_parsed(help.substr(from, at - from));
        }
    }
}

TEST(UsageErrors, name_the_option_and_the_whole_command) {
    const std::map<std::string, std::string> errors{
        {"lun add green --size-mib 1024", "--home is required\nRun \"twinsite lun add --help\""},
        {"lun add green --home rz1 --size-mib 32X", "--size-mib: expected a positive number"},
        {"lun add green --home rz1 --size-mib -5", "--size-mib: \"-5\" is not a number"},
        {"lun add green --hom rz1", R"(option of lun add "--hom"; did you mean "--home"?)"},
        {"lun grow red blue --size-mib 1", "lun grow does not take \"blue\""},
        {"lun ad", R"(command of lun "ad"; did you mean "add"?)"},
        {"lun", "lun needs a command: add, grow, remove"},
        {"vm remove web", "--confirm is required"},
        {"snapshot rollback web", "NAME is required"},
        {"apply --wait", "--wait needs a value"},
        {"apply --wait 1 --wait 2", "--wait is given too often"},
        {"status --watch --nodes", "--watch cannot be combined with --nodes"},
        {"drain rz1-a x", "KIND: \"rz1-a\" is not one of: node, site"}};
    for (const auto& [command, message] : errors) {
        const auto run = run_twinsite(split(command));
        EXPECT_EQ(run.exit_code, 2) << command;
        EXPECT_THAT(run.err, HasSubstr(message));
    }
}

} // namespace
} // namespace twinsite::testing
