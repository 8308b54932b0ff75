#include "tests/contract/cli/cib_in_file.hpp"

#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using Confirmation = CibInFile;

TEST_F(Confirmation, works_for_terminals_and_scripts_whose_documents_match_the_schema) {
    const std::string here = TWINSITE_SOURCE_DIR "/tests/contract/cli";
    std::filesystem::copy(here + "/confirmation.py", scratch.path());
    ASSERT_EQ(script(running_cluster()).exit_code, 0);
    const auto run =
        script_in_root("python3 /files/confirmation.py", scratch.path(), std::chrono::minutes(8));
    EXPECT_EQ(run.exit_code, 0) << run.err;
    const auto valid = process::SystemCommandRunner().run_ok(
        {{"/usr/bin/python3", "-B", here + "/validate_documents.py",
          std::string(TWINSITE_SOURCE_DIR) + "/share/output.schema.json",
          (scratch.path() / "documents").string()},
         {},
         {}},
        Deadline::after(SystemClock(), std::chrono::minutes(1)));
    EXPECT_TRUE(valid) << valid.error().message;
}

} // namespace
} // namespace twinsite::testing
