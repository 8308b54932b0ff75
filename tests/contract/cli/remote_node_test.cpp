// What the command says of a remote node, as Pacemaker's scheduler shows its connection.
#include "tests/contract/cli/cib_in_file.hpp"

#include <twinsite/config/topology_file.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

/// rz2-c, on which blau runs, is managed by rz2-b.
class RemoteConnection : public CibInFile {
protected:
    process::Output after(const std::string& event) {
        static_cast<void>(
            scratch.write("topology.json", config::to_text(lab_topology("remote.json"))));
        return script("hostname rz1-a\n" + running_cluster() + event +
                      "\ntwinsite status; twinsite go-live --without rz2-c");
    }
};

/// The history of a start that has not ended, as the controller records it.
const std::string is_being_tried = R"(
cibadmin --delete-all --force --xpath "//lrm_resource[@id='rz2-c']/*[@operation='monitor']"
cibadmin --modify -X '<lrm_rsc_op id="rz2-c_last_0" call-id="-1" rc-code="193" op-status="-1"/>'
)";

void expect_unknown(const process::Output& said) {
    EXPECT_THAT(said.out, ContainsRegex("rz2-c +UNCLEAN")) << said.err;
    EXPECT_THAT(said.out, ContainsRegex("blau +on rz2-c +UNKNOWN"));
    EXPECT_THAT(said.out, HasSubstr("the resources of rz2-c cannot be recovered"));
    EXPECT_THAT(said.err, Not(HasSubstr("it is not dead")));
}

TEST_F(RemoteConnection, that_stands_shows_that_the_node_lives) {
    const auto said = after("");
    EXPECT_THAT(said.out, ContainsRegex("rz2-c +online")) << said.err;
    EXPECT_THAT(said.err, HasSubstr("rz2-c is a member of this cluster: it is not dead"));
}

TEST_F(RemoteConnection, that_is_being_tried_says_nothing_of_what_ran_there) {
    expect_unknown(after(is_being_tried));
}

TEST_F(RemoteConnection, of_a_lost_member_says_nothing_of_what_ran_there) {
    expect_unknown(after("crm_simulate -x cib.xml -f rz2-b -O lost.xml > /dev/null\n"
                         "mv lost.xml cib.xml"));
}

TEST_F(RemoteConnection, that_is_being_tried_does_not_bring_an_empty_node_back) {
    const auto said =
        after(is_being_tried + R"(cibadmin --delete --xpath "//node_state[@id='rz2-c']/lrm")");
    EXPECT_THAT(said.out, ContainsRegex("rz2-c +OFFLINE")) << said.err;
    EXPECT_THAT(said.out, Not(HasSubstr("the resources of rz2-c cannot be recovered")));
}

} // namespace
} // namespace twinsite::testing
