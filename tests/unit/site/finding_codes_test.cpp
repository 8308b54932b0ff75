// The codes are a stable interface: the catalogue and the code that emits them agree, and each has
// a test that provokes it.
#include <twinsite/base/file.hpp>
#include <twinsite/site/finding.hpp>

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <regex>
#include <set>
#include <string>

namespace twinsite::site {
namespace {

using Codes = std::set<std::string>;

const std::filesystem::path root = TWINSITE_SOURCE_DIR;

std::string text_of(const std::filesystem::path& file) {
    const auto text = read_file(file);
    EXPECT_TRUE(text) << file;
    return text.value_or("");
}

/// All C++ and Python below FOLDER but for the files called SPARED.
std::string sources(const std::filesystem::path& folder, const std::string& spared) {
    std::string all;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(root / folder)) {
        if ((entry.path().extension() == ".cpp" || entry.path().extension() == ".py") &&
            entry.path().filename() != spared) {
            all += text_of(entry.path());
        }
    }
    return all;
}

void collect(Codes& codes, const std::string& text, const char* pattern, int group) {
    const std::regex wanted(pattern);
    for (std::sregex_iterator each(text.begin(), text.end(), wanted), end; each != end; ++each) {
        codes.insert((*each)[static_cast<std::size_t>(group)]);
    }
}

/// Whether TEXT has CODE as a word of its own: "balloon-enabled" is no test of "enabled".
bool names(const std::string& text, const std::string& code) {
    constexpr std::string_view in_codes = "abcdefghijklmnopqrstuvwxyz-_";
    const auto part_of_more = [&](std::size_t at) {
        return at < text.size() && in_codes.find(text[at]) != std::string_view::npos;
    };
    for (std::size_t at = text.find(code); at != std::string::npos; at = text.find(code, at + 1)) {
        if ((at == 0 || !part_of_more(at - 1)) && !part_of_more(at + code.size())) {
            return true;
        }
    }
    return false;
}

Codes known_codes() {
    Codes codes;
    for (const FindingKind& kind : finding_kinds()) {
        EXPECT_TRUE(codes.emplace(kind.code).second) << kind.code << " is there twice";
    }
    return codes;
}

TEST(FindingCodes, are_all_that_is_emitted) {
    const std::string code = sources("lib", "finding_kinds.cpp") + sources("cli", "");
    Codes emitted;
    collect(emitted, code, "\"([a-z]+(-[a-z]+)+)\",\\s*(\\w+ \\? )?(site::)?Severity::", 1);
    collect(emitted, code, "add\\(\\s*\"([a-z]+(-[a-z]+)+)\",", 1);
    EXPECT_EQ(emitted, known_codes());
}

TEST(FindingCodes, have_a_test_each) {
    const std::string tests = sources("tests", "finding_codes_test.cpp");
    for (const std::string& code : known_codes()) {
        EXPECT_TRUE(names(tests, code)) << code << " has no test";
    }
}

} // namespace
} // namespace twinsite::site
