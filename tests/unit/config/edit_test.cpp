#include "tests/support/topologies.hpp"

#include <twinsite/config/topology_file.hpp>

#include <gtest/gtest.h>

#include <array>
#include <vector>

namespace twinsite::config {
namespace {

Result<std::string> set(std::string_view text, std::array<std::string_view, 3> path,
                        std::string_view value) {
    return set_string(text, path, value);
}

TEST(Edit, changes_one_value_and_nothing_else) {
    const std::string before = R"({ // "home": "no"
  "vms": { "a": { "x": ["home", {"home": "no"}], /* "home": "no" */ "home": "rz1" } },
  "luns": { "a": { "home": "rz1" } } })";
    const auto after = set(before, {"vms", "a", "home"}, "rz2");
    ASSERT_TRUE(after);
    std::string expected = before;
    const std::string_view old = "\"home\": \"rz1\" } },";
    expected.replace(expected.find(old), old.size(), "\"home\": \"rz2\" } },");
    EXPECT_EQ(*after, expected);
}

TEST(Edit, works_on_the_example) {
    const auto after = set(twinsite::testing::example_text(), {"luns", "red", "home"}, "rz2");
    ASSERT_TRUE(after);
    const auto topology = twinsite::testing::topology_from(*after);
    EXPECT_EQ(topology.luns[0].home, "rz2");
    EXPECT_EQ(topology.luns[1].home, "rz2");
    EXPECT_EQ(topology.vms[0].home, "rz1");
}

TEST(Edit, says_when_there_is_no_such_value) {
    EXPECT_FALSE(set(R"({"vms": {"a": {"home": 5}}})", {"vms", "a", "home"}, "rz2"));
    EXPECT_FALSE(set("{\"vms\": \"unfinished", {"vms", "a", "home"}, "rz2"));
}

std::string add(std::string_view text, std::vector<std::string_view> path) {
    return set_member(text, path, "5").value_or("none");
}
std::string without(std::string_view text, std::vector<std::string_view> path) {
    return remove_member(text, path).value_or("none");
}

TEST(Edit, adds_a_member_behind_its_siblings) {
    EXPECT_EQ(add(R"({"a": {}})", {"a", "b"}), R"({"a": { "b": 5 }})");
    EXPECT_EQ(add(R"({"a": {"x": [1, {"b": 2}]}})", {"a", "b"}),
              R"({"a": {"x": [1, {"b": 2}], "b": 5}})");
    EXPECT_EQ(add(R"({"a": {"b": {"c": 1}}})", {"a", "b"}), R"({"a": {"b": 5}})");
    EXPECT_EQ(add(R"({"x": 1})", {"a", "b"}), R"({"x": 1, "a": { "b": 5 }})");
    EXPECT_EQ(add("// {\n{\n  \"x\": 1 // one, }\n}\n", {"a"}),
              "// {\n{\n  \"x\": 1, // one, }\n  \"a\": 5\n}\n");
}

TEST(Edit, takes_a_member_out_with_its_comma) {
    EXPECT_EQ(without(R"({"a": {"b": 1}})", {"a", "b"}), R"({"a": {}})");
    EXPECT_EQ(without(R"({"a": "x,}", "b": 2, "c": 3})", {"a"}), R"({"b": 2, "c": 3})");
    EXPECT_EQ(without(R"({"a": 1, "b": {"c": []}, "d": 3})", {"b"}), R"({"a": 1, "d": 3})");
    EXPECT_EQ(without("{\n  \"a\": 1,\n  \"b\": 2\n}", {"b"}), "{\n  \"a\": 1\n}");
    EXPECT_EQ(without(R"({"a": 1})", {"b"}), "none");
}

TEST(Edit, a_removal_takes_only_its_own_comments) {
    const std::string head = "{ // all\n  // heading\n\n";
    const std::string a = "  // above a\n  \"a\": 1, // beside a\n";
    const std::string b = "  /* above,\n\n  b */\r\n  \"b\": 2, /* beside b */\r\n";
    const std::string c = "  // above c\n  \"c\": 3 // beside c\n";
    const std::string tail = "  // end\n}";
    EXPECT_EQ(without(head + a + b + c + tail, {"a"}), head + b + c + tail);
    EXPECT_EQ(without(head + a + b + c + tail, {"b"}), head + a + c + tail);
    EXPECT_EQ(without(head + a + c + tail, {"c"}),
              head + "  // above a\n  \"a\": 1 // beside a\n" + tail);
    EXPECT_EQ(without(head + c + tail, {"c"}), head + tail);
    EXPECT_EQ(without("{\"a\": 1, /* b */ \"b\": 2}", {"a"}), "{/* b */ \"b\": 2}");
    EXPECT_EQ(without("{\"a\": 1, // a\n \"b\": 2}", {"b"}), "{\"a\": 1 // a\n}");
}

TEST(Edit, changes_several_members_at_once) {
    const std::string text = R"({"v": {"a": {"x": 1, "y": 2}, /* b */ "b": {"x": 1}}})";
    EXPECT_EQ(edit_members(text, {{{"v", "b", "y"}, "3"},
                                  {{"v", "a", "y"}, ""},
                                  {{"v", "a", "x"}, "4"},
                                  {{"v", "a", "z"}, ""}}),
              R"({"v": {"a": {"x": 4}, /* b */ "b": {"x": 1, "y": 3}}})");
    EXPECT_FALSE(edit_members(text, {{{"v", "c", "x"}, "1"}}));
}

/// Whatever is added and taken out again, the rest of the file says what it said.
TEST(Edit, keeps_the_example_a_topology) {
    const std::string text = twinsite::testing::example_text();
    const auto before = twinsite::testing::topology_from(text);
    for (const site::Lun& lun : before.luns) {
        const std::vector<std::string_view> path{"luns", lun.name};
        const std::vector<std::string_view> copy{"luns", "copy"};
        const auto added = set_member(text, copy, to_text(lun));
        ASSERT_TRUE(added);
        const auto more = parse_topology(*added);
        ASSERT_TRUE(more) << *added;
        const auto back = remove_member(*added, copy);
        ASSERT_TRUE(back);
        EXPECT_EQ(twinsite::testing::topology_from(*back), before) << *back;
        const auto less = remove_member(text, path);
        ASSERT_TRUE(less);
        EXPECT_TRUE(parse_topology(*less)) << *less;
    }
}

TEST(Edit, survives_text_that_is_cut_off) {
    const std::string text = twinsite::testing::example_text();
    const std::vector<std::string_view> path{"luns", "red"};
    for (std::size_t length = 0; length < text.size(); length += 7) {
        static_cast<void>(set_member(text.substr(0, length), path, "5"));
        static_cast<void>(remove_member(text.substr(0, length), path));
    }
}

} // namespace
} // namespace twinsite::config
