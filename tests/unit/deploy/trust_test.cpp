#include "tests/support/topologies.hpp"

#include <twinsite/deploy/trust.hpp>

#include <gmock/gmock.h>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class Trust : public ::testing::Test {
protected:
    Trust() {
        topology.policy.ssh_trust = true;
        for (const site::Node& node : topology.nodes) {
            nodes[node.name] = {
                {{node_public_key_file, "ssh-ed25519 user" + node.name + " x\n"},
                 {"/etc/ssh/ssh_host_ed25519_key.pub", "ssh-ed25519 host" + node.name},
                 {authorized_keys_file, admins}},
                {"198.51.100.7/24", topology.luns.front().address.ip + "/24"}};
        }
        update();
    }

    /// Returns the number of nodes that change.
    std::size_t update() {
        const auto changed = trust_files(topology, nodes, "rz1-a");
        for (const auto& [node, files] : changed) {
            for (const NodeFile& file : files) {
                nodes[node].files[file.path] = file.content;
            }
        }
        return changed.size();
    }

    std::string authorized() { return nodes["rz2-a"].files[authorized_keys_file]; }

    const std::string admins = "# staff\n\nssh-rsa AAAA admin@example.org";
    site::Topology topology = testing::topology_from(testing::example_text());
    std::map<std::string, SshSetup> nodes;
};

TEST_F(Trust, adds_restricted_keys_once_and_keeps_other_lines) {
    EXPECT_THAT(authorized(), ::testing::StartsWith(admins + "\nfrom=\""));
    EXPECT_THAT(authorized(), HasSubstr("198.51.100.7\",restrict,pty ssh-ed25519 userrz1-b "));
    EXPECT_THAT(authorized(), Not(HasSubstr(topology.luns.front().address.ip)));
    EXPECT_THAT(nodes["rz1-b"].files[known_hosts_file], HasSubstr("rz2-b ssh-ed25519 hostrz2-b"));
    EXPECT_EQ(update(), 0U);
}

TEST_F(Trust, keeps_a_node_that_is_down_and_revokes_a_removed_or_replaced_one) {
    nodes.erase("rz2-b");
    EXPECT_EQ(update(), 0U);
    topology.nodes.pop_back();
    nodes["rz1-b"].files[node_public_key_file] = "ssh-ed25519 other";
    update();
    EXPECT_THAT(authorized(), Not(HasSubstr("userrz2-b")));
    EXPECT_THAT(authorized(), Not(HasSubstr("userrz1-b")));
    EXPECT_THAT(authorized(), HasSubstr("other twinsite-node:rz1-b"));
}

TEST_F(Trust, is_withdrawn_completely) {
    topology.policy.ssh_trust = false;
    update();
    EXPECT_EQ(authorized(), admins + "\n");
}

TEST_F(Trust, takes_no_options_from_a_key_or_an_address) {
    nodes["rz1-b"].files[node_public_key_file] = "command=\"x\" ssh-ed25519 AAAA";
    nodes["rz2-b"].addresses = {"*/0", "1.2.3.4\",pty/8"};
    update();
    EXPECT_THAT(authorized(), Not(::testing::ContainsRegex("command|\\*|1\\.2\\.3\\.4")));
}

} // namespace
} // namespace twinsite::deploy
