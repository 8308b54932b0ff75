#include <twinsite/base/text.hpp>

#include <gtest/gtest.h>

namespace twinsite {
namespace {

TEST(Text, splits_at_runs_of_separators) {
    EXPECT_EQ(split("  a b\t c "), (std::vector<std::string>{"a", "b", "c"}));
    EXPECT_TRUE(split(" \n").empty());
}

TEST(Text, a_quoted_value_is_that_of_the_whole_name) {
    const std::string line = R"(admin_epoch="1" epoch="12" empty="" cut="of)";
    EXPECT_EQ(quoted_value(line, "admin_epoch"), "1");
    EXPECT_EQ(quoted_value(line, "epoch"), "12");
    EXPECT_EQ(quoted_value(line, "empty"), "");
    EXPECT_EQ(quoted_value(line, "poch"), "");
    EXPECT_EQ(quoted_value(line, "cut"), "");
}

TEST(Text, takes_only_whole_numbers_in_range) {
    EXPECT_EQ(parse_integer("42", 0, 100).value(), 42);
    EXPECT_EQ(parse_integer("-1", -5, 0).value(), -1);
    for (const char* bad : {"", " 1", "1 ", "+1", "0x1", "1e3", "99999999999999999999", "101"}) {
        EXPECT_FALSE(parse_integer(bad, 0, 100)) << bad;
    }
}

TEST(Text, booleans_as_pacemaker_takes_them) {
    for (const char* yes : {"1", "Yes", "on", "TRUE", "y"}) {
        EXPECT_TRUE(parse_boolean(yes).value()) << yes;
    }
    for (const char* no : {"0", "no", "OFF", "false", "N"}) {
        EXPECT_FALSE(parse_boolean(no).value()) << no;
    }
    EXPECT_FALSE(parse_boolean("maybe"));
}

TEST(Text, hostile_text_becomes_printable_and_short) {
    EXPECT_EQ(printable("a\nb\x1b[31m"), "a?b?[31m");
    EXPECT_EQ(printable(std::string(100, 'x'), 4), "xxxx...");
}

TEST(Text, what_steers_a_terminal_or_is_no_character_becomes_a_question_mark) {
    EXPECT_EQ(printable("grün ✓ 文 𐍈"), "grün ✓ 文 𐍈");
    for (const char* evil : {"\x1b", "\x7f", "\xc2\x9b", "\xe2\x80\xae", "\xe2\x81\xa6",
                             "\xe2\x80\xa8", "\xef\xbb\xbf", "\xef\xbf\xbf", "\xf3\xa0\x81\x81"}) {
        EXPECT_EQ(printable(std::string("a") + evil + "b"), "a?b")
            << ::testing::PrintToString(evil);
    }
    for (const char* broken : {"\xc3", "\xe2\x82", "\xff", "\x80"}) {
        const std::string shown = printable(std::string("a") + broken);
        EXPECT_EQ(shown.substr(0, 2), "a?") << ::testing::PrintToString(broken);
        EXPECT_EQ(shown.find_first_not_of("a?"), std::string::npos);
    }
    // Longer than needed, a surrogate, beyond Unicode.
    for (const char* wrong : {"\xc0\xaf", "\xe0\x80\xaf", "\xed\xa0\x80", "\xf4\x90\x80\x80"}) {
        EXPECT_EQ(printable(wrong).find_first_not_of('?'), std::string::npos);
    }
}

TEST(Text, no_character_is_cut_in_two) {
    const std::string umlauts = "aäöüß€𐍈aäöüß€𐍈";
    for (std::size_t limit = 0; limit < umlauts.size(); ++limit) {
        const std::string shown = printable(umlauts, limit);
        EXPECT_EQ(shown.find('?'), std::string::npos) << shown;
        EXPECT_EQ(printable(shown), shown);
        EXPECT_LE(shown.size(), limit + 3);
        const std::string line = one_line(umlauts, limit + 3);
        EXPECT_LE(line.size(), limit + 3);
        EXPECT_EQ(one_line(line), line);
    }
    EXPECT_EQ(one_line("two\nlines\tand\x1b[2J"), "two lines and?[2J");
}

TEST(Text, names_the_nearest_known_word) {
    const std::vector<std::string> known{"address", "nodes", "sites"};
    EXPECT_EQ(nearest("adress", known), "address");
    EXPECT_EQ(nearest("completely-else", known), "");
}

} // namespace
} // namespace twinsite
