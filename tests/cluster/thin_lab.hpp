// A cluster that an admin deployed on thin pools, with two volumes that no VM uses. Its guests keep
// a journal (lab/node/journal), and every node reaches the others by ssh.
#pragma once

#include "tests/cluster/empty_lab.hpp"
#include "tests/cluster/lab_session.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace twinsite::lab {

inline const std::string admin = "rz1-a";

class OnThinPools : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose("volumes.json", {"--empty"}); }
    void SetUp() override;
};

/// The target of red also enforces grants.
class OnThinPoolsWithGrants : public OnThinPools {
protected:
    void SetUp() override;
};

/// `twinsite ARGUMENTS` stands at STEP during the shell line MEANWHILE, and then says WORDS.
/// Returns all that it said.
std::string interrupt(Script& script, const std::string& arguments, const std::string& step,
                      const std::string& meanwhile, const std::string& words);

/// Until the shell line LINE succeeds on the admin's node.
void await_true(Script& script, const std::string& what, const std::string& line);

/// Every block of a guest's disk is as its counter, which is returned, says. WHAT: arguments of
/// lab/node/journal.
std::uint64_t compare_blocks(Script& script, const std::string& what,
                             const std::string& node = admin);

} // namespace twinsite::lab
