#include "tests/support/scratch_directory.hpp"
#include "tests/support/twinsite_run.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/deploy/session.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;

class Sessions : public ::testing::Test {
protected:
    static Result<Session> open(const char* version = TWINSITE_VERSION) {
        return Session::open("here", {testing::twinsite_program(), "session"}, version);
    }
    [[nodiscard]] Session::Words note(const std::string& word) const {
        return {"sh", "-c", "printf " + word + " >>" + file};
    }

    testing::ScratchDirectory scratch;
    std::string file = scratch.write("notes", "", 0600);
    Milliseconds minute{60000};
};

TEST_F(Sessions, undo_everything_that_was_not_committed_last_first) {
    Session session = open().value();
    ASSERT_TRUE(session.defer(note("x"), minute) && session.commit());
    ASSERT_TRUE(session.defer(note("a"), minute) && session.defer({"false"}, minute) &&
                session.defer(note("b"), minute));
    EXPECT_FALSE(session.undo());
    EXPECT_TRUE(session.undo());
    EXPECT_EQ(read_file(file), "ba");
}

TEST_F(Sessions, clean_up_after_a_silent_command_before_they_release_its_lock) {
    Session silent = open().value();
    Session next = open().value();
    ASSERT_TRUE(silent.lock(file, {}));
    EXPECT_FALSE(next.lock(file, {}));
    ASSERT_TRUE(silent.defer(note("undone"), Milliseconds(200)));
    ASSERT_TRUE(next.lock(file, minute));
    EXPECT_EQ(read_file(file), "undone");
    EXPECT_FALSE(silent.undo()) << "it has to learn that it came too late";
}

TEST_F(Sessions, negotiate_a_protocol_with_other_releases) {
    auto session = open("99");
    ASSERT_TRUE(session) << session.error().message;
    EXPECT_EQ(session->protocol(), 2);
    EXPECT_EQ(session->ask({"version"}).value(), Message{"0.1.0"}) << "as release 0.1.0 demands";
    EXPECT_EQ(session->ask({"version", "1", "99", "9.0"}).value().at(1), "2");
    EXPECT_THAT(session->ask({"version", "98", "99", "9.0"}).error().message,
                HasSubstr("upgrade the older one"));
    const auto old = Session::open(
        "far", {"sh", "-c", "printf 00000000020000000002ok00000000050.1.0; exec cat"}, "0.2.0");
    ASSERT_TRUE(old) << old.error().message;
    EXPECT_EQ(old->protocol(), 1);
}

TEST_F(Sessions, report_why_a_directory_cannot_be_synchronized) {
    Session session = open().value();
    EXPECT_TRUE(session.ask({"sync", scratch.path().string()}));
    const auto missing = session.ask({"sync", (scratch.path() / "unmounted").string()});
    ASSERT_FALSE(missing);
    EXPECT_THAT(missing.error().message, HasSubstr("No such file or directory"));
}

TEST_F(Sessions, say_what_is_wrong_with_the_far_end) {
    for (const auto& [program, words] :
         {std::pair("echo Permission denied >&2", "Permission denied"),
          std::pair("echo Welcome to our server; exec cat", "login script"),
          std::pair("printf 00000000019999999999; exec cat", "unexpected reply"),
          std::pair("printf 00000000010000000009ok", "was closed")}) {
        EXPECT_THAT(Session::open("far", {"sh", "-c", program}, "1").error().message,
                    HasSubstr(words));
    }
}

} // namespace
} // namespace twinsite::deploy
