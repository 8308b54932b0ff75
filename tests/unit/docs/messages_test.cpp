// The runbook is searched for what stands on a screen: its messages are those of the programs.
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite {
namespace {

const std::filesystem::path root = TWINSITE_SOURCE_DIR;

/// Text literals that go on in the next line in one piece, quotes in them without a backslash.
std::string joined(std::string_view code) {
    std::string out;
    for (std::size_t at = 0; at < code.size(); ++at) {
        if (code.substr(at, 2) == "\\\"") {
            out += code[++at];
            continue;
        }
        const std::size_t next = code.find_first_not_of(" \n", at + 1);
        if (code[at] == '"' && next != std::string_view::npos && code[next] == '"' &&
            code.substr(at, next - at).find('\n') != std::string_view::npos) {
            at = next;
            continue;
        }
        out += code[at];
    }
    return out;
}

std::string all_code() {
    std::string code;
    for (const char* folder : {"agents", "cli", "fencing", "include", "lib", "ocf"}) {
        for (const auto& entry : std::filesystem::recursive_directory_iterator(root / folder)) {
            if (entry.path().extension() == ".cpp" || entry.path().extension() == ".hpp") {
                code += joined(read_file(entry.path()).value_or(""));
            }
        }
    }
    return code;
}

/// The code spans with which items of the runbook begin: "- `MESSAGE`, `MESSAGE`: what to do".
std::vector<std::string> messages(std::string page) {
    for (auto at = page.find("\n  "); at != std::string::npos; at = page.find("\n  ", at)) {
        page.replace(at, 3, " "); // a long item in one line
    }
    std::vector<std::string> all;
    for (const std::string_view line : lines(page)) {
        std::string_view rest = line.starts_with("- `") ? line.substr(2) : std::string_view();
        while (rest.starts_with('`')) {
            const std::size_t end = rest.find('`', 1);
            all.emplace_back(rest.substr(1, end - 1));
            rest = rest.substr(std::min(end, rest.size() - 1) + 1);
            rest = rest.starts_with(", ") ? rest.substr(2) : std::string_view();
        }
    }
    return all;
}

/// MESSAGE without what it fills in: the parts between "…".
std::vector<std::string> fixed_parts(std::string_view message) {
    constexpr std::string_view gap = "…";
    std::vector<std::string> parts;
    while (!message.empty()) {
        const std::size_t end = std::min(message.find(gap), message.size());
        parts.emplace_back(trim(message.substr(0, end)));
        message.remove_prefix(std::min(end + gap.size(), message.size()));
    }
    return parts;
}

TEST(Docs, name_messages_that_the_programs_have) {
    const std::string code = all_code();
    const auto all = messages(read_file(root / "docs" / "admin" / "runbook.md").value_or(""));
    EXPECT_GT(all.size(), 50U);
    for (const std::string& message : all) {
        for (const std::string& part : fixed_parts(message)) {
            EXPECT_NE(code.find(part), std::string::npos) << part << "\nof " << message;
        }
    }
}

} // namespace
} // namespace twinsite
