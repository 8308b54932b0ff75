#include "tests/support/scratch_directory.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/deploy/generations.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;

/// One file on the nodes a to d, as an earlier release has left it.
class Generations : public ::testing::Test {
protected:
    Generations() {
        for (const char* node : {"a", "b", "c", "d"}) {
            reports[node].cluster = "metro";
            edit(node, "first");
        }
    }

    void edit(const std::string& node, const std::string& text) {
        contents[node] = text;
        reports[node].files[path] = {content_digest(text), now += tick};
    }

    /// The first conflict, or "" if the file was copied. REACHED has a letter for each node.
    std::string sync(const std::string& from, const std::string& reached = "abcd",
                     bool force = false) {
        FilesByNode files;
        Reports seen;
        for (const char letter : reached) {
            const std::string node(1, letter);
            files[node] = {{path, contents[from], 0644, {}, Origin::copied}};
            seen[node] = reports[node];
        }
        const auto next = plan_succession(from, files, seen);
        if (!next || (!force && !next->conflicts.empty())) {
            return next ? next->conflicts.front() : next.error().message;
        }
        for (const auto& [node, wanted] : files) {
            edit(node, wanted.front().content);
        }
        for (const auto& [node, record] : next->records) {
            reports[node].generations = record.content;
        }
        return "";
    }

    void change(const std::string& node, const std::string& text, const char* reached = "abcd") {
        edit(node, text);
        ASSERT_EQ(sync(node, reached), "");
    }

    const std::string path = "/etc/twinsite/topology.json";
    std::map<std::string, std::string> contents;
    Reports reports;
    std::int64_t now = 0;
    std::int64_t tick = 1;
};

TEST_F(Generations, any_node_may_make_the_next_change_whatever_the_clocks_say) {
    change("a", "second");
    tick = -1;
    change("b", "third");
    change("c", "second");
    change("a", "first");
    EXPECT_EQ(contents["d"], "first");
}

TEST_F(Generations, a_node_that_missed_a_change_cannot_undo_it_but_receives_it) {
    change("a", "second", "abc");
    EXPECT_THAT(sync("d"), HasSubstr("on a has changes that d lacks"));
    change("b", "third", "abc");
    EXPECT_EQ(sync("c"), "");
    EXPECT_EQ(contents["d"], "third");
}

TEST_F(Generations, a_return_to_earlier_content_is_a_change) {
    change("a", "second");
    change("a", "first", "abc");
    EXPECT_THAT(sync("d"), HasSubstr("generation 2 there, 1 here"));
    EXPECT_EQ(sync("a"), "");
    edit("b", "second");
    EXPECT_THAT(sync("a"), HasSubstr("on b was edited"));
}

TEST_F(Generations, of_two_edits_neither_wins_unless_it_is_forced) {
    change("a", "second");
    edit("b", "theirs");
    edit("a", "ours");
    EXPECT_THAT(sync("a"), HasSubstr("on b was edited and has not been synchronized"));
    EXPECT_THAT(sync("b"), HasSubstr("on a was edited"));
    EXPECT_EQ(sync("a", "abcd", true), "");
    change("b", "third");
}

TEST_F(Generations, after_a_partition_the_higher_generation_does_not_win) {
    change("a", "second");
    change("a", "left", "ab");
    change("a", "further left", "ab");
    change("c", "right", "cd");
    EXPECT_THAT(sync("a"), HasSubstr("on c has changes"));
    EXPECT_THAT(sync("c"), HasSubstr("on a has changes"));
}

TEST_F(Generations, a_node_that_got_the_file_but_not_the_record_is_not_in_conflict) {
    change("a", "second");
    change("a", "third", "a");
    edit("b", "third");
    change("a", "fourth");
    EXPECT_EQ(contents["b"], "fourth");
}

TEST_F(Generations, files_that_were_distributed_by_other_means_are_compared_by_time) {
    edit("b", "second");
    EXPECT_THAT(sync("a"), HasSubstr("on b was modified later than on a"));
    EXPECT_EQ(sync("b"), "");
    for (const char* node : {"b", "c", "d"}) {
        edit(node, "copied with scp");
    }
    EXPECT_THAT(sync("a"), HasSubstr("modified later"));
    change("a", "third");
}

TEST_F(Generations, the_files_of_a_new_host_are_replaced) {
    change("a", "second");
    reports["d"] = {};
    edit("d", "from the package");
    EXPECT_EQ(sync("a"), "");
}

TEST_F(Generations, an_unusable_record_is_not_taken_for_an_empty_one) {
    for (const char* text : {"{", "[]", "null", R"({"files": {"x": {"y": "z"}}})",
                             R"({"files": {"x": {"y": 9223372036854775807}}})"}) {
        reports["c"].generations = text;
        EXPECT_THAT(sync("a", "abcd", true),
                    HasSubstr("c: /etc/twinsite/generations.json is damaged"));
    }
    reports["c"].generations = R"({"version": 2})";
    EXPECT_THAT(sync("a"), HasSubstr("format version 2"));
}

TEST_F(Generations, a_local_rewrite_is_a_generation_and_keeps_the_earlier_version) {
    const twinsite::testing::ScratchDirectory scratch;
    const std::string root = scratch.path();
    ASSERT_TRUE(make_state_folder(root + "/etc/twinsite"));
    ASSERT_TRUE(replace_file(root + path, "first"));
    ASSERT_TRUE(rewrite_with_generation(path, "second", root));
    const std::filesystem::directory_iterator kept(root + earlier_versions_directory + path);
    EXPECT_EQ(read_private_file(kept->path()), "first");
    edit("a", read_file(root + path).value());
    reports["a"].generations = read_file(root + generations_file).value();
    edit("b", "first");
    EXPECT_THAT(sync("b"), HasSubstr("on a has changes that b lacks"));
    EXPECT_EQ(sync("a"), "");
}

} // namespace
} // namespace twinsite::deploy
