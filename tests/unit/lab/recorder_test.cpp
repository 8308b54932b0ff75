#include "lab/scenario/recorder.hpp"
#include "tests/support/scratch_directory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

namespace twinsite::lab {
namespace {

using ::testing::ElementsAre;

class Recording : public ::testing::Test {
protected:
    /// The guest prints TEXT on NODE, of which one line more can be heard.
    void print(const char* node, const char* text) {
        const std::size_t before = heard().size();
        std::filesystem::create_directories(scratch.path() / node);
        std::ofstream(scratch.path() / node / "rot.log", std::ios::app) << text;
        SystemClock clock;
        poll_until(clock, Deadline::after(clock, Milliseconds(5000)), Milliseconds(5),
                   [&] { return heard().size() > before; });
    }

    std::vector<std::string> heard() const {
        std::vector<std::string> words;
        for (const GuestLine& line : recorder.history("rot")) {
            words.push_back(line.kind == GuestLine::Kind::booted ? "boot"
                                                                 : std::to_string(line.number));
        }
        return words;
    }

    testing::ScratchDirectory scratch;
    Recorder recorder{scratch.path(), {"a", "b"}, {"rot"}};
};

TEST_F(Recording, a_line_that_a_migration_splits_is_one_line) {
    print("a", "340.\n3");
    print("b", "41.\n");
    print("a", "751.\n");
    EXPECT_THAT(heard(), ElementsAre("340", "341", "751"));
}

TEST_F(Recording, half_a_line_of_a_guest_that_died_is_no_number) {
    print("a", "340.\n3");
    print("b", "\nboot\n");
    print("a", "342.\n");
    EXPECT_THAT(heard(), ElementsAre("340", "boot", "342"));
}

} // namespace
} // namespace twinsite::lab
