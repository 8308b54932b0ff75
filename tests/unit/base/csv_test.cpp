#include <twinsite/base/markup.hpp>

#include <gtest/gtest.h>

namespace twinsite {
namespace {

TEST(Csv, says_what_the_cells_say_and_no_formula) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"rot", "rot"},
        {"", ""},
        {"a, b", "\"a, b\""},
        {"a; b", "\"a; b\""},
        {"say \"no\"", "\"say \"\"no\"\"\""},
        {"two\nlines", "\"two\nlines\""},
        {"=1+1", "'=1+1"},
        {"+1", "'+1"},
        {"-1", "'-1"},
        {"@SUM(A1,A2)", "\"'@SUM(A1,A2)\""},
        {"\t=1", "'\t=1"},
        {"a=b", "a=b"}};
    for (const auto& [text, cell] : cases) {
        EXPECT_EQ(csv_line({text}), cell + "\r\n");
    }
    EXPECT_EQ(csv_line({"a", "", "c"}), "a,,c\r\n");
}

} // namespace
} // namespace twinsite
