// `twinsite explain`: what an admin reads who met a code, and the page of the docs made from it.
#include "tests/support/twinsite_run.hpp"

#include <twinsite/base/file.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

TEST(Explain, says_what_a_code_means_and_what_to_do) {
    const auto said = run_twinsite({"explain", "vm-and-lun-apart"});
    EXPECT_EQ(said.exit_code, 0);
    EXPECT_THAT(said.out, HasSubstr("vm-and-lun-apart: A VM and its LUN run in different sites"));
    EXPECT_THAT(said.out, HasSubstr("What to do:\n"));
}

TEST(Explain, lists_all_codes) {
    const auto said = run_twinsite({"explain"});
    EXPECT_EQ(said.exit_code, 0);
    EXPECT_THAT(said.out, HasSubstr("\nmirror-split-brain "));
}

TEST(Explain, names_the_nearest_code) {
    const auto said = run_twinsite({"explain", "vm-and-lun-appart"});
    EXPECT_EQ(said.exit_code, 2);
    EXPECT_THAT(said.err, HasSubstr("did you mean \"vm-and-lun-apart\"?"));
}

TEST(Explain, makes_the_page_of_the_docs) {
    const auto page = read_file(TWINSITE_SOURCE_DIR "/docs/admin/findings.md");
    ASSERT_TRUE(page);
    EXPECT_EQ(run_twinsite({"explain", "--markdown"}).out, *page)
        << "write it anew: build/release/bin/twinsite explain --markdown > docs/admin/findings.md";
}

} // namespace
} // namespace twinsite::testing
