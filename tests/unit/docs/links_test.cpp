// No link of the pages is dead, no line too long, and what the sources name in docs/ is there.
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite {
namespace {

namespace fs = std::filesystem;

const fs::path root = TWINSITE_SOURCE_DIR;
constexpr auto npos = std::string_view::npos;

std::string text_of(const fs::path& file) {
    const auto text = read_file(file);
    EXPECT_TRUE(text) << text.error().message;
    return text.value_or("");
}

std::vector<fs::path> files_below(const fs::path& folder) {
    std::vector<fs::path> files;
    for (const auto& entry : fs::recursive_directory_iterator(folder)) {
        if (entry.is_regular_file()) {
            files.push_back(entry.path());
        }
    }
    return files;
}

std::vector<fs::path> pages() {
    std::vector<fs::path> all = files_below(root / "docs");
    all.push_back(root / "lab" / "README.md");
    for (const auto& entry : fs::directory_iterator(root)) {
        all.push_back(entry.path());
    }
    std::erase_if(all, [](const fs::path& file) { return file.extension() != ".md"; });
    return all;
}

/// What stands between "](" and ")".
std::vector<std::string> links_of(std::string_view text) {
    std::vector<std::string> links;
    for (auto at = text.find("]("); at != npos; at = text.find("](", at + 1)) {
        const std::string_view rest = text.substr(at + 2);
        links.emplace_back(rest.substr(0, rest.find(')')));
    }
    return links;
}

/// What a heading is called in a link.
std::string anchor_of(std::string_view heading) {
    std::string anchor;
    for (const char c : heading) {
        if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_') {
            anchor += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        } else if (c == ' ') {
            anchor += '-';
        }
    }
    return anchor;
}

bool has_heading(const fs::path& page, std::string_view anchor) {
    const std::string text = text_of(page);
    const auto all = lines(text);
    return std::any_of(all.begin(), all.end(), [&](std::string_view line) {
        const auto title = line.find_first_not_of('#');
        return title != 0 && title != npos && anchor_of(trim(line.substr(title))) == anchor;
    });
}

TEST(Docs, have_no_dead_link) {
    for (const fs::path& page : pages()) {
        for (const std::string& link : links_of(text_of(page))) {
            if (link.find("://") != npos) {
                continue;
            }
            SCOPED_TRACE(page.string() + " links to " + link);
            const auto hash = std::min(link.find('#'), link.size());
            const fs::path target = hash == 0 ? page : page.parent_path() / link.substr(0, hash);
            ASSERT_TRUE(fs::exists(target));
            EXPECT_TRUE(hash == link.size() || has_heading(target, link.substr(hash + 1)));
        }
    }
}

/// Tables, samples and pictures cannot be broken.
TEST(Docs, keep_to_100_columns) {
    for (const fs::path& page : pages()) {
        const std::string text = text_of(page);
        bool in_sample = false;
        for (const std::string_view line : lines(text)) {
            in_sample = in_sample != trim(line).starts_with("```");
            if (in_sample || trim(line).starts_with('|') || line.starts_with("    ") ||
                line.starts_with("![")) {
                continue;
            }
            const auto begins_a_character = [](unsigned char c) { return (c & 0xC0U) != 0x80U; };
            EXPECT_LE(std::ranges::count_if(line, begins_a_character), 100) << page << ": " << line;
        }
    }
}

/// "docs/admin/runbook.md" and the like, wherever TEXT names them.
std::vector<std::string> named_in(std::string_view text) {
    constexpr std::string_view in_paths = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                          "0123456789-_./";
    std::vector<std::string> names;
    for (auto at = text.find("docs/"); at != npos; at = text.find("docs/", at + 1)) {
        fs::path name(text.substr(at, text.find_first_not_of(in_paths, at) - at));
        if (!name.has_extension()) { // the end of a sentence
            name = name.parent_path() / name.stem();
        }
        if (name.extension() == ".md" || name.extension() == ".svg" || name.extension() == ".png") {
            names.push_back(name.string());
        }
    }
    return names;
}

/// The numbers of "decision 0051" and "decisions/0051".
std::vector<std::string> decisions_in(std::string_view text) {
    std::vector<std::string> numbers;
    for (const std::string_view word : {"decision 0", "decisions/0"}) {
        for (auto at = text.find(word); at != npos; at = text.find(word, at + 1)) {
            numbers.emplace_back(text.substr(at + word.size() - 1, 4));
        }
    }
    return numbers;
}

TEST(Docs, are_where_the_sources_say) {
    std::set<std::string> decisions;
    for (const auto& entry : fs::directory_iterator(root / "docs" / "dev" / "decisions")) {
        const std::string text = text_of(entry.path());
        for (const std::string_view line : lines(text)) {
            if (line.starts_with("## ")) {
                EXPECT_TRUE(decisions.emplace(line.substr(3, 4)).second) << "a second " << line;
            }
        }
    }
    for (const char* folder :
         {"agents", "cli", "cmake", "fencing", "include", "lab", "lib", "ocf", "share"}) {
        for (const fs::path& file : files_below(root / folder)) {
            SCOPED_TRACE(file);
            const std::string text = text_of(file);
            for (const std::string& name : named_in(text)) {
                EXPECT_TRUE(fs::exists(root / name)) << name;
            }
            for (const std::string& number : decisions_in(text)) {
                EXPECT_TRUE(decisions.contains(number)) << "decision " << number;
            }
        }
    }
}

} // namespace
} // namespace twinsite
