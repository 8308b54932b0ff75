// corosync.conf beside a CIB.
#include "tests/unit/import/cib_pieces.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

std::string member(const std::string& more, const std::string& last) {
    return "  node {\n" + more + "    ring1_addr: 10.2.0." + last + "\n    ring0_addr: 10.0.0." +
           last + "\n  }\n";
}

Cluster with_corosync(const std::string& nodes, const std::string& totem = "") {
    Cluster cluster;
    cluster.sources.corosync = {"corosync.conf", "totem {\n  version: 2\n  cluster_name: c\n" +
                                                     totem + "}\nnodelist {\n" + nodes + "}\n"};
    return cluster;
}

TEST(CorosyncFile, finds_its_nodes_by_name_by_id_and_by_address) {
    for (const bool named : {true, false}) {
        const Imported imported =
            with_corosync(member(named ? "    name: a\n" : "    nodeid: 1\n", "1") +
                          member(named ? "    name: b\n" : "    nodeid: 2\n", "2"))
                .import();
        EXPECT_THAT(imported.topology.nodes[0].cluster_addresses,
                    ElementsAre("10.0.0.1", "10.2.0.1"));
        EXPECT_THAT(imported.topology.nodes[1].cluster_addresses,
                    ElementsAre("10.0.0.2", "10.2.0.2"));
    }
    const Imported imported =
        with_corosync(
            "node {\n ring0_addr: a\n nodeid: 7\n}\nnode {\n ring0_addr: b\n nodeid: 8\n}\n")
            .import();
    EXPECT_THAT(imported.topology.nodes[0].cluster_addresses, ElementsAre("a"));
    EXPECT_EQ(imported.topology.nodes[0].id, 7U);
}

TEST(CorosyncFile, says_where_the_key_is) {
    const auto key = [](const std::string& totem) {
        const Wire wire = with_corosync("", totem).import().topology.wire;
        return wire.encryption ? wire.key_file : std::string{};
    };
    EXPECT_EQ(key("  secauth: on\n"), "/etc/corosync/authkey");
    EXPECT_EQ(key("  secauth: on\n  keyfile: /etc/k\n"), "/etc/k");
    EXPECT_EQ(key("  crypto_cipher: aes256\n  crypto_hash: sha256\n"), "/etc/corosync/authkey");
    EXPECT_EQ(key("  crypto_cipher: none\n  crypto_hash: none\n"), "");
}

TEST(CorosyncFile, without_a_node_is_not_asked_for_again) {
    const std::string said = findings_about(with_corosync(member("    name: a\n", "1")).import(),
                                            "/nodes/b/addresses/cluster");
    EXPECT_THAT(said, HasSubstr("corosync.conf has no addresses for it"));
}

TEST(CorosyncFile, options_that_twinsite_writes_otherwise_are_named) {
    Cluster cluster = with_corosync("", "  transport: udpu\n  token: 10000\n");
    cluster.sources.corosync.text +=
        "quorum {\n  provider: corosync_votequorum\n  two_node: 1\n}\n";
    const Imported imported = cluster.import();
    EXPECT_EQ(imported.topology.wire.token_ms, 10000);
    EXPECT_THAT(findings_about(imported, "corosync.conf"),
                AllOf(HasSubstr("quorum.two_node"), HasSubstr("totem.transport"),
                      Not(HasSubstr("totem.token"))));
}

TEST(CorosyncFile, with_a_brace_too_many_or_too_few_is_named_with_its_line) {
    for (const auto& [text, sentence] : std::vector<std::pair<std::string, std::string>>{
             {"totem {\n version: 2\n", "corosync.conf:2: the section \"totem\" is never closed"},
             {"totem {\n}\n}\n", "corosync.conf:3: this \"}\" closes nothing"}}) {
        Cluster cluster;
        cluster.sources.corosync = {"corosync.conf", text};
        const auto imported = import_cib(cluster.cib(), cluster.sources);
        ASSERT_FALSE(imported);
        EXPECT_THAT(imported.error().message, HasSubstr(sentence));
    }
}

TEST(CorosyncFile, is_as_open_as_its_cipher_and_hash) {
    const auto encrypted = [](const std::string& totem) {
        return with_corosync("", totem).import().topology.wire.encryption;
    };
    EXPECT_FALSE(encrypted("  secauth: on\n  crypto_cipher: none\n  crypto_hash: none\n"));
    EXPECT_TRUE(encrypted("  secauth: on\n  crypto_cipher: none\n"));
    EXPECT_TRUE(encrypted("  secauth: off\n  crypto_cipher: aes256\n  crypto_hash: sha1\n"));
}

TEST(CorosyncFile, loses_no_votes_and_ports_without_a_word) {
    Cluster cluster = with_corosync(
        member("    name: a\n    quorum_votes: 2\n", "1") +
            member("    name: b\n    quorum_votes: 1\n", "2"),
        "  interface {\n    linknumber: 0\n    bindnetaddr: 10.0.0.0\n    mcastport: 5415\n  }\n");
    EXPECT_THAT(findings_about(cluster.import(), "corosync.conf"),
                AllOf(HasSubstr("quorum_votes"), HasSubstr("mcastport"),
                      Not(HasSubstr("bindnetaddr")), Not(HasSubstr("linknumber"))));
}

TEST(CorosyncFile, may_call_its_nodes_by_their_whole_names) {
    const Imported imported = with_corosync(member("    name: a.example.org\n", "1") +
                                            member("    name: b.example.org\n", "2"))
                                  .import();
    EXPECT_THAT(imported.topology.nodes[1].cluster_addresses, ElementsAre("10.0.0.2", "10.2.0.2"));
}

TEST(CorosyncFile, has_a_token_to_which_corosync_adds) {
    const auto token = [](std::size_t nodes, const std::string& totem) {
        std::string members;
        for (std::size_t i = 1; i <= nodes; ++i) {
            members += member(fmt::format("    nodeid: {}\n", i), std::to_string(i));
        }
        return with_corosync(members, totem).import().topology.wire.token_ms;
    };
    EXPECT_EQ(token(2, "  token: 4000\n"), 4000);
    EXPECT_EQ(token(4, "  token: 4000\n"), 5300);
    EXPECT_EQ(token(4, "  token: 4000\n  token_coefficient: 0\n"), 4000);
}

TEST(CorosyncFile, may_lack_the_number_that_a_node_got_from_its_address) {
    Cluster cluster;
    Xml cib = cluster.cib();
    Xml& node = cib.child("configuration")->child("nodes")->children[0];
    node.set("id", "3232235777");
    const auto imported = import_cib(cib, {});
    ASSERT_TRUE(imported);
    EXPECT_THAT(findings_about(*imported, "a"), HasSubstr("it gets a new one"));
    EXPECT_THAT(findings_about(*imported, "b"), IsEmpty());
}

/// The addresses of both nodes, whose numbers are A and B, with INTERFACES in corosync.conf.
std::string addresses(const std::string& interfaces, const char* a, const char* b) {
    const Cluster cluster = with_corosync("", interfaces);
    Xml cib = cluster.cib();
    std::vector<Xml>& nodes = cib.child("configuration")->child("nodes")->children;
    nodes[0].set("id", a);
    nodes[1].set("id", b);
    const auto imported = import_cib(cib, cluster.sources);
    EXPECT_TRUE(imported);
    std::string all;
    for (const Node& node : imported->topology.nodes) {
        all += fmt::format("{}: {}\n", node.name, fmt::join(node.cluster_addresses, " "));
    }
    return all + findings_about(*imported, "/nodes/a/addresses/cluster");
}

TEST(CorosyncFile, of_corosync_1_lists_members_without_names) {
    const std::string one =
        "  interface {\n    member {\n      memberaddr: 192.168.122.102\n    }\n"
        "    member {\n      memberaddr: 192.168.122.101\n    }\n"
        "    ringnumber: 0\n    bindnetaddr: 192.168.122.0\n  }\n";
    const std::string two = "  interface {\n    ringnumber: 1\n    bindnetaddr: 10.0.0.0\n"
                            "    member {\n      memberaddr: 10.0.0.2\n    }\n"
                            "    member {\n      memberaddr: 10.0.0.1\n    }\n  }\n";
    const std::string both = "a: 192.168.122.101 10.0.0.1\nb: 192.168.122.102 10.0.0.2\n";
    EXPECT_EQ(addresses(one + two, "1702537408", "1719314624"), both);
    EXPECT_EQ(addresses(two + one, "1084783205", "1084783206"), both) << "with another byte first";
    EXPECT_THAT(
        addresses(one, "1", "2"),
        HasSubstr(
            "does not specify which of 192.168.122.102, 192.168.122.101 belongs to this node"));
}

TEST(CorosyncFile, may_name_no_members_but_their_network) {
    const std::string network = "  interface {\n    bindnetaddr: 192.168.122.0\n"
                                "    mcastaddr: 239.255.1.1\n  }\n";
    EXPECT_EQ(addresses(network, "3232266853", "3232266854"),
              "a: 192.168.122.101\nb: 192.168.122.102\n");
    EXPECT_THAT(addresses(network, "1", "2"), HasSubstr("has no addresses for it"));
}

} // namespace
} // namespace twinsite::site
