// `twinsite go-live rz1` with a CIB in a file in which rz2 is lost, and a fencer and an
// attribute daemon that are the test's.
#include "tests/support/rooted_test.hpp"
#include "tests/support/topologies.hpp"
#include "tests/support/twinsite_run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

class GoLive : public RootedTest {
protected:
    void SetUp() override {
        RootedTest::SetUp();
        static_cast<void>(scratch.write("topology.json", example_text()));
    }
    static process::Output go_live(const ScratchDirectory& scratch, const std::string& quorate,
                                   const std::string& preparation, const std::string& words) {
        return play(scratch, quorate, preparation + "\ntwinsite go-live rz1 " + words);
    }
    static process::Output play(const ScratchDirectory& scratch, const std::string& quorate,
                                const std::string& script) {
        return script_in_root(
            "cd /files; hostname rz1-a; tell() { printf '#!/bin/bash\\n%s\\n' \"$2\" > tool; "
            "install -m 755 tool "
            "/usr/sbin/$1; }\n"
            "twinsite --topology topology.json render --format cib > c.xml\n"
            "crm_simulate -x c.xml -S -q true -u rz1-a -u rz1-b -u rz2-a -u rz2-b -O u.xml "
            "> /dev/null || exit 9\n"
            "crm_simulate -x u.xml -f rz2-a -f rz2-b -O up.xml > /dev/null || exit 9\n"
            "sed -i 's/have-quorum=\"[a-z01]*\"/have-quorum=\"" +
                quorate +
                "\"/' up.xml\n"
                "export CIB_file=/files/up.xml; mkdir -p /run/twinsite/mirror\n"
                "twinsite() { command twinsite --topology topology.json \"$@\"; }\n" +
                script,
            scratch.path());
    }
};

TEST_F(GoLive, shows_since_when_writes_may_be_missing) {
    const auto shown =
        go_live(scratch, "0",
                "printf 'contact 5 1793671925 Primary UpToDate\\nmemberships 1 5\\nend\\n' "
                "> /run/twinsite/mirror/blue.peer",
                "");
    EXPECT_EQ(shown.exit_code, 1);
    EXPECT_THAT(shown.out, HasSubstr("DEAD (no power): rz2-a, rz2-b")) << shown.err;
    EXPECT_THAT(
        shown.out,
        ::testing::ContainsRegex(
            "blue on rz1-a .*last contact with the other copy, then Primary, was at 2026-11-"));
    EXPECT_THAT(shown.err, HasSubstr("nothing was done"));
}

TEST_F(GoLive, an_error_half_way_says_what_was_done_and_that_it_may_be_repeated) {
    const auto stopped = go_live(scratch, "0",
                                 "tell stonith_admin 'exit 0'\n"
                                 "tell attrd_updater 'echo no daemon >&2; exit 102'",
                                 "--yes");
    EXPECT_EQ(stopped.exit_code, 3);
    EXPECT_THAT(stopped.out, HasSubstr("done: rz2-b is confirmed as dead\n"));
    EXPECT_THAT(stopped.err, HasSubstr("no daemon"));
    EXPECT_THAT(
        stopped.err,
        HasSubstr(". Completed steps: rz2-a is confirmed as dead; rz2-b is confirmed as dead."));
    EXPECT_THAT(stopped.err, HasSubstr(". Fix the cause and run the same command again"));
    const auto refused = go_live(scratch, "0", "tell stonith_admin 'exit 1'", "--yes");
    EXPECT_THAT(refused.err, HasSubstr("could not confirm the fencing of rz2-a"));
    EXPECT_THAT(refused.err, HasSubstr(". Completed steps: nothing."));
}

TEST_F(GoLive, is_refused_where_the_site_has_quorum_and_fences_by_itself) {
    const auto refused = go_live(scratch, "1", "tell stonith_admin 'exit 0'", "--yes");
    EXPECT_EQ(refused.exit_code, 1);
    EXPECT_THAT(refused.err, HasSubstr("fences rz2-a, rz2-b automatically: wait"));
    EXPECT_THAT(refused.out, ::testing::Not(HasSubstr("done:")));
}

TEST_F(GoLive, lifts_our_own_ban_on_the_copy_that_is_left) {
    const std::string place =
        "ban() { cibadmin --create --scope=constraints --xml-text \"<rsc_location id='$1' "
        "rsc='mirror_blue-clone' node='$2' role='Promoted' score='-INFINITY'/>\"; }\n"
        "ban twinsite-mirror-fence-blue rz1-a; ban drbd-fence-by-handler-blue rz1-a\n"
        "tell stonith_admin 'exit 0'; tell attrd_updater 'exit 0'";
    const auto run = go_live(scratch, "1", place,
                             "--force --yes\necho; cibadmin --query --scope=constraints | grep "
                             "-o 'twinsite-mirror-fence-blue\\|drbd-fence-by-handler-blue'");
    EXPECT_THAT(run.out, HasSubstr("done: blue may be promoted on rz1-a again\n")) << run.err;
    EXPECT_THAT(run.out, ::testing::EndsWith("\ndrbd-fence-by-handler-blue\n"))
        << "what is not ours stays";
}

TEST_F(GoLive, status_names_who_is_missing_and_the_command_that_goes_on_without) {
    const auto status = play(scratch, "0", "twinsite status");
    EXPECT_THAT(status.out, HasSubstr("site rz2 is unreachable")) << status.err;
    const auto json = play(scratch, "0", "twinsite --json status");
    EXPECT_THAT(json.out, HasSubstr("Missing: rz2-a, rz2-b"));
    EXPECT_THAT(json.out, HasSubstr("\"cluster-waits\""));
    EXPECT_THAT(status.out, HasSubstr("rz2-b (outlet 3 of pdu-rz2)"));
    const std::string command = "twinsite go-live --without rz2-a,rz2-b";
    EXPECT_THAT(status.out, HasSubstr("\"" + command + "\""));
    const auto shown = play(scratch, "0", command);
    EXPECT_EQ(shown.exit_code, 1);
    EXPECT_THAT(shown.out, HasSubstr("DEAD (no power): rz2-a, rz2-b")) << shown.err;
    EXPECT_THAT(shown.out, HasSubstr("rz2-a: off at outlets 1 and 2 of pdu-rz2?"));
    const auto neither = play(scratch, "0", "twinsite go-live");
    EXPECT_EQ(neither.exit_code, 2);
    EXPECT_THAT(neither.err, HasSubstr("the failed nodes with --without"));
}

} // namespace
} // namespace twinsite::testing
