// The built agent, handler and link watcher against a replay of DRBD 9.3.3. Each file in stories/
// is one test; stage.sh has the words they are written in.
#include "tests/support/rooted_test.hpp"
#include "tests/support/topologies.hpp"
#include "tests/support/twinsite_run.hpp"

#include <algorithm>

namespace twinsite::testing {
namespace {

const std::filesystem::path tests = std::filesystem::path(TWINSITE_SOURCE_DIR) / "tests";

std::vector<std::string> stories() {
    std::vector<std::string> names;
    for (const auto& file :
         std::filesystem::directory_iterator(tests / "contract/drbd_replay/stories")) {
        names.push_back(file.path().stem());
    }
    std::sort(names.begin(), names.end());
    return names;
}

class Drbd9Replay : public RootedTest, public ::testing::WithParamInterface<std::string> {};

TEST_P(Drbd9Replay, story) {
    static_cast<void>(scratch.write("two-copies.json", on_drbd_9(example_text())));
    static_cast<void>(scratch.write("three-copies.json", with_third_copy(example_text())));
    static_cast<void>(scratch.write("tiebreaker.json", with_tiebreaker(example_text())));
    const auto run =
        run_in_root({"bash", "/replay/stage.sh", "/replay/stories/" + GetParam() + ".sh"},
                    {{twinsite_program().parent_path(), "/twinsite-bin"},
                     {TWINSITE_DRBD_REPLAY, "/usr/bin/drbd-replay"},
                     {tests / "contract/drbd_replay", "/replay"},
                     {tests / "recorded/mirror/data/9.3.3", "/recorded"},
                     {scratch.path(), "/files"}},
                    Milliseconds(170'000));
    ASSERT_TRUE(run) << run.error().message;
    EXPECT_EQ(run->exit_code, 0) << run->out << run->err;
}

INSTANTIATE_TEST_SUITE_P(Each, Drbd9Replay, ::testing::ValuesIn(stories()),
                         [](const auto& each) { return each.param; });

} // namespace
} // namespace twinsite::testing
