#include "lib/site/model/placement.hpp"
#include "tests/support/topologies.hpp"

#include <twinsite/site/render.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Not;
using twinsite::testing::example_topology;

const Xml& section(const Xml& cib, std::string_view name) {
    return *cib.child("configuration")->child(name);
}

std::string value(const Xml& resource, std::string_view set, std::string_view name) {
    for (const Xml& pair : resource.child(set)->children) {
        if (pair.get("name") == name) {
            return std::string(pair.get("value"));
        }
    }
    return {};
}

TEST(RenderCib, is_the_same_text_in_pieces) {
    Topology topology = example_topology();
    Topology empty = topology;
    empty.luns.clear();
    empty.vms.clear();
    Topology nothing = empty;
    nothing.nodes.clear();
    for (const Topology& each : {topology, empty, nothing}) {
        std::string text;
        write_cib(each, [&text](std::string_view piece) { text += piece; });
        EXPECT_EQ(text, to_text(render_cib(each)));
    }
}

TEST(RenderCib, speaks_the_words_of_a_newer_pacemaker_when_asked) {
    Topology topology = example_topology();
    topology.policy.isolation = Isolation::majority;
    const auto words = [&](const PacemakerVersion& version) {
        return to_text(section(render_cib(topology, version), "crm_config"));
    };
    EXPECT_EQ(words({}), to_text(section(render_cib(topology), "crm_config")));
    EXPECT_THAT(words({3, 0, 0}), HasSubstr(R"(name="no-quorum-policy" value="fence")"));
    EXPECT_THAT(words({3, 0, 0}), HasSubstr("stonith-watchdog-timeout"));
    EXPECT_THAT(words({3, 0, 2}), HasSubstr("fencing-watchdog-timeout"));
    EXPECT_THAT(words({3, 0, 2}), Not(HasSubstr("name=\"stonith")));
}

TEST(RenderSbd, has_the_timeout_that_check_wants) {
    Topology topology = example_topology();
    topology.nodes[0].watchdog = "/dev/watchdog1";
    EXPECT_EQ(render_sbd(topology.nodes[0]), "SBD_PACEMAKER=yes\nSBD_STARTMODE=always\n"
                                             "SBD_DELAY_START=no\nSBD_SYNC_RESOURCE_STARTUP=yes\n"
                                             "SBD_WATCHDOG_DEV=/dev/watchdog1\n"
                                             "SBD_WATCHDOG_TIMEOUT=10\n");
}

TEST(RenderCib, gives_the_resources_their_fixed_ids) {
    const Xml cib = render_cib(example_topology());
    const Xml& resources = section(cib, "resources");
    for (const char* id : {"mirror_red-clone", "lun_red", "vm_rot", "fence_rz1-a"}) {
        EXPECT_NE(resources.child_with_id(id), nullptr) << id;
    }
    EXPECT_NE(resources.child_with_id("mirror_red-clone")->child_with_id("mirror_red"), nullptr);
    const Xml* group = resources.child_with_id("lun_red");
    ASSERT_EQ(group->children.size(), 2U);
    EXPECT_EQ(group->children[0].get("id"), "address_red");
    EXPECT_EQ(group->children[1].get("id"), "target_red");
}

TEST(RenderCib, hands_a_guests_shutdown_timeout_to_its_agent_only_where_it_is_stated) {
    Topology topology = example_topology();
    topology.vms[0].shutdown_timeout = 3;
    const Xml cib = render_cib(topology);
    const Xml& resources = section(cib, "resources");
    EXPECT_EQ(value(*resources.child_with_id("vm_" + topology.vms[0].name), "instance_attributes",
                    "shutdown_timeout"),
              "3");
    EXPECT_EQ(value(*resources.child_with_id("vm_" + topology.vms[1].name), "instance_attributes",
                    "shutdown_timeout"),
              "");
}

TEST(RenderCib, keeps_vms_on_a_host_without_storage_only_when_that_is_stated) {
    Topology topology = example_topology();
    const auto timeout = [&] {
        const Xml cib = render_cib(topology);
        return std::string(value(*section(cib, "resources").child_with_id("vm_rot"),
                                 "instance_attributes", "storage_loss_timeout"));
    };
    EXPECT_EQ(timeout(), "");
    topology.policy.leave_without_storage = false;
    EXPECT_EQ(timeout(), "0");
}

TEST(RenderCib, puts_the_address_last_where_the_target_listens_everywhere) {
    Topology topology = example_topology();
    topology.luns[0].target.implementation = "tgt";
    topology.luns[0].volumes[0].number = 1;
    const Xml cib = render_cib(topology);
    EXPECT_EQ(section(cib, "resources").child_with_id("lun_red")->children[0].get("id"),
              "target_red");
}

TEST(RenderCib, switches_all_outlets_of_a_node_by_one_device_per_pdu) {
    Topology topology = example_topology();
    Xml cib = render_cib(topology);
    EXPECT_EQ(value(*section(cib, "resources").child_with_id("fence_rz1-a"), "instance_attributes",
                    "plug"),
              "1,2");
    EXPECT_EQ(cib.child("configuration")->child("fencing-topology"), nullptr);

    topology.pdus.push_back(topology.pdus[0]);
    topology.pdus.back().name = "pdu-rz1-left";
    topology.nodes[0].power[1].pdu = "pdu-rz1-left";
    cib = render_cib(topology);
    EXPECT_NE(section(cib, "resources").child_with_id("fence_rz1-a_2"), nullptr);
    const Xml& level = section(cib, "fencing-topology").children.at(0);
    EXPECT_EQ(level.get("target"), "rz1-a");
    EXPECT_EQ(level.get("devices"), "fence_rz1-a,fence_rz1-a_2");
}

TEST(RenderCib, ends_fencing_with_the_watchdog_under_majority) {
    Topology topology = example_topology();
    for (Node& node : topology.nodes) {
        node.watchdog = "/dev/watchdog";
    }
    Xml cib = render_cib(topology);
    EXPECT_EQ(section(cib, "resources").child_with_id("watchdog"), nullptr);
    EXPECT_EQ(cib.child("configuration")->child("fencing-topology"), nullptr);
    topology.policy.isolation = Isolation::majority;
    cib = render_cib(topology);
    const Xml* watchdog = section(cib, "resources").child_with_id("watchdog");
    ASSERT_NE(watchdog, nullptr);
    EXPECT_EQ(watchdog->get("type"), "fence_watchdog");
    EXPECT_EQ(value(*watchdog, "instance_attributes", "pcmk_host_list"), "rz1-a,rz1-b,rz2-a,rz2-b");
    std::vector<std::string> levels;
    for (const Xml& level : section(cib, "fencing-topology").children) {
        levels.push_back(
            fmt::format("{} {} {}", level.get("target"), level.get("index"), level.get("devices")));
    }
    EXPECT_THAT(levels, IsSupersetOf({"rz1-a 1 fence_rz1-a", "rz1-a 2 watchdog",
                                      "rz2-b 1 fence_rz2-b", "rz2-b 2 watchdog"}));
    EXPECT_EQ(levels.size(), 8U);
    // Pacemaker ends a fencing after 1.2 times this, the wait for the watchdog included.
    EXPECT_EQ(value(section(cib, "crm_config"), "cluster_property_set", "stonith-timeout"), "87s");
}

TEST(RenderCib, lets_no_fence_device_wander) {
    Topology topology = example_topology();
    topology.nodes[0].bmc.emplace();
    for (Node& node : topology.nodes) {
        node.watchdog = "/dev/watchdog";
    }
    for (const auto policy : {Isolation::keep_home, Isolation::majority, Isolation::arbitrated}) {
        topology.policy.isolation = policy;
        const Xml cib = render_cib(topology);
        for (const Xml& resource : section(cib, "resources").children) {
            if (resource.get("class") == "stonith") {
                ASSERT_NE(resource.child("meta_attributes"), nullptr) << resource.get("id");
                EXPECT_EQ(value(resource, "meta_attributes", "resource-stickiness"), "100");
            }
        }
    }
}

TEST(RenderCib, keeps_every_fence_device_off_the_node_it_kills) {
    const Xml cib = render_cib(example_topology());
    for (const Xml& resource : section(cib, "resources").children) {
        if (resource.get("type") != "fence_netpdu") {
            continue;
        }
        const auto& all = section(cib, "constraints").children;
        EXPECT_TRUE(std::any_of(all.begin(), all.end(), [&](const Xml& constraint) {
            return constraint.get("rsc") == resource.get("id") &&
                   constraint.get("node") ==
                       value(resource, "instance_attributes", "pcmk_host_list") &&
                   constraint.get("score") == "-INFINITY";
        })) << resource.get("id");
    }
}

/// "120s" as 120; 20 (Pacemaker's default) for an operation without a timeout.
long seconds_of(std::string_view time) {
    return time.empty() ? 20 : std::strtol(std::string(time).c_str(), nullptr, 10);
}

void collect_primitives(const Xml& xml, std::vector<const Xml*>& found) {
    for (const Xml& child : xml.children) {
        if (child.name == "primitive") {
            found.push_back(&child);
        }
        collect_primitives(child, found);
    }
}

TEST(RenderCib, lets_no_failure_expire_before_it_has_happened) {
    const Xml cib = render_cib(example_topology());
    std::vector<const Xml*> primitives;
    collect_primitives(section(cib, "resources"), primitives);
    ASSERT_FALSE(primitives.empty());
    for (const Xml* primitive : primitives) {
        const std::string expires = primitive->child("meta_attributes") == nullptr
                                        ? ""
                                        : value(*primitive, "meta_attributes", "failure-timeout");
        for (const Xml& operation : primitive->child("operations")->children) {
            // PlannedMigrations.a_late_failure_does_not_expire_before_it_has_happened
            EXPECT_TRUE(expires.empty() || operation.get("name") == "migrate_to" ||
                        seconds_of(expires) >= 2 * seconds_of(operation.get("timeout")))
                << primitive->get("id") << " " << operation.get("name");
        }
    }
}

TEST(RenderCib, keeps_its_own_vms_and_no_others_off_nodes_that_run_none) {
    Topology topology = example_topology();
    topology.nodes[2].compute = false; // rz2-a
    const Xml cib = render_cib(topology);
    for (const Xml& each : section(cib, "constraints").children) { // no pattern fits a foreign VM
        EXPECT_THAT(std::string(each.get("rsc-pattern")),
                    ::testing::AnyOf("", "^(vm_rot)$", "^(vm_rosa)$", "^(vm_blau|vm_cyan)$",
                                     "^(vm_blau|vm_cyan|vm_rosa|vm_rot)$"));
    }
    const Xml* ban = section(cib, "constraints").child_with_id("twinsite-no-vms-rz2-a");
    ASSERT_NE(ban, nullptr);
    EXPECT_EQ(ban->get("node"), "rz2-a");
    EXPECT_EQ(ban->get("score"), "-INFINITY");
    std::vector<std::string> vms;
    for (const Xml& reference : ban->children.at(0).children) {
        vms.emplace_back(reference.get("id"));
    }
    EXPECT_THAT(vms, ElementsAre("vm_rot", "vm_rosa", "vm_blau", "vm_cyan"));
    EXPECT_EQ(section(cib, "constraints").child_with_id("twinsite-no-vms-rz1-a"), nullptr);
}

TEST(RenderCib, holds_no_secret) {
    EXPECT_THAT(to_text(render_cib(example_topology())), Not(HasSubstr("\"password\"")));
    EXPECT_THAT(to_text(render_cib(example_topology())), HasSubstr("/etc/twinsite/pdu-rz1.secret"));
}

TEST(RenderCib, is_deterministic) {
    EXPECT_EQ(to_text(render_cib(example_topology())), to_text(render_cib(example_topology())));
}

TEST(Spread, gives_each_host_of_a_site_its_share) {
    EXPECT_THAT(preferred_hosts(example_topology()),
                ElementsAre("rz1-a", "rz1-b", "rz2-a", "rz2-b"));
}

TEST(Spread, respects_a_host_that_was_asked_for) {
    Topology topology = example_topology();
    topology.vms[1].host = "rz1-a";
    EXPECT_THAT(preferred_hosts(topology), ElementsAre("rz1-b", "rz1-a", "rz2-a", "rz2-b"));
}

TEST(Spread, does_not_move_others_when_a_vm_is_added_at_the_end) {
    Topology topology = example_topology();
    const auto before = preferred_hosts(topology);
    topology.vms.push_back(topology.vms[0]);
    topology.vms.back().memory_mib = 200;
    auto after = preferred_hosts(topology);
    after.pop_back();
    EXPECT_EQ(after, before);
}

TEST(Spread, puts_the_largest_first_where_the_order_of_the_file_overfills_a_host) {
    Topology topology = example_topology();
    topology.vms.push_back(topology.vms[1]);
    topology.vms.back().name = "third";
    topology.vms[0].memory_mib = 128;
    topology.vms[1].memory_mib = 128;
    topology.vms.back().memory_mib = 256;
    EXPECT_THAT(preferred_hosts(topology),
                ElementsAre("rz1-b", "rz1-b", "rz2-a", "rz2-b", "rz1-a"));
}

TEST(Refuges, are_shared_out_in_the_other_site) {
    EXPECT_THAT(refuges(example_topology()), ElementsAre(Refuge{"", "rz2-a"}, Refuge{"", "rz2-b"},
                                                         Refuge{"", "rz1-a"}, Refuge{"", "rz1-b"}));
}

TEST(Refuges, at_home_are_named_where_two_hosts_are_left) {
    Topology topology = example_topology();
    Node third = topology.nodes[0];
    third.name = "rz1-c";
    topology.nodes.push_back(third);
    topology.vms[0].host = "rz1-a";
    topology.vms[1].host = "rz1-a";
    const auto where = refuges(topology);
    EXPECT_EQ(where[0].at_home, "rz1-b");
    EXPECT_EQ(where[1].at_home, "rz1-c");
    EXPECT_EQ(where[2].at_home, "");
}

// Else Pacemaker may choose another host before a live migration has ended, and restarts the guest.
TEST(Refuges, decide_between_hosts_of_equal_score) {
    const Xml cib = render_cib(example_topology());
    const Xml* refuge = section(cib, "constraints").child_with_id("twinsite-refuge-away-vm_rosa");
    ASSERT_NE(refuge, nullptr);
    EXPECT_EQ(refuge->get("node"), "rz2-b");
    EXPECT_EQ(refuge->get("score"), "1");
}

TEST(RenderDrbd, writes_stand_until_the_peers_fate_is_known_whatever_the_policy) {
    Topology topology = example_topology();
    for (const Isolation isolation : {Isolation::keep_home, Isolation::majority}) {
        topology.policy.isolation = isolation;
        const std::string text = render_drbd_resource(topology, topology.luns[0], "/h");
        EXPECT_THAT(text, HasSubstr("fencing resource-and-stonith;"));
        EXPECT_THAT(text, HasSubstr("fence-peer \"/h fence-peer\";"));
        EXPECT_THAT(text, HasSubstr("address 10.77.2.11:7789;"));
    }
}

TEST(RenderDrbd, an_asynchronous_mirror_falls_behind_rather_than_waits) {
    Topology topology = example_topology();
    EXPECT_THAT(render_drbd_resource(topology, topology.luns[0], "/h"),
                Not(HasSubstr("on-congestion")));
    topology.luns[0].mirror.protocol = "A";
    topology.luns[0].mirror.integrity = true;
    topology.luns[0].mirror.resync_mib = 40;
    const std::string text = render_drbd_resource(topology, topology.luns[0], "/h");
    EXPECT_THAT(text, HasSubstr("protocol A;"));
    EXPECT_THAT(text, HasSubstr("on-congestion pull-ahead;"));
    EXPECT_THAT(text, HasSubstr("fencing resource-only;")) << "the kernel refuses more";
    EXPECT_THAT(text, HasSubstr("data-integrity-alg crc32c;"));
    EXPECT_THAT(text, HasSubstr("c-max-rate 40M;"));
    EXPECT_THAT(text, HasSubstr("c-min-rate 10M;"));
}

/// Between the same two nodes one LUN is resynced after the other, and the pairs share the wire.
TEST(RenderDrbd, many_luns_take_one_share_of_the_wire) {
    Topology topology = example_topology();
    const auto text = [&](std::size_t lun) {
        return render_drbd_resource(topology, topology.luns[lun], "/h");
    };
    EXPECT_THAT(text(0), Not(HasSubstr("resync-after")));
    EXPECT_THAT(text(1), HasSubstr("resync-after red/0;"));
    EXPECT_THAT(text(1), HasSubstr("c-max-rate 100M;"));
    std::swap(topology.luns[0], topology.luns[1]); // never a circle, whatever the order
    EXPECT_THAT(text(0), HasSubstr("resync-after red/0;"));
    EXPECT_THAT(text(1), Not(HasSubstr("resync-after")));
    topology.luns[0].volumes[0].replicas[0].node = "rz1-b";
    topology.luns[0].mirror.al_extents = 3389;
    EXPECT_THAT(text(0), Not(HasSubstr("resync-after")));
    EXPECT_THAT(text(0), HasSubstr("c-max-rate 50M;"));
    EXPECT_THAT(text(0), HasSubstr("al-extents 3389;"));
    EXPECT_THAT(text(1), Not(HasSubstr("al-extents")));
    // 32 bits that match by chance would leave a stale block behind as up to date.
    EXPECT_THAT(text(0), HasSubstr("csums-alg sha256;"));
    EXPECT_THAT(text(0), HasSubstr("verify-alg sha256;"));
}

/// As a real 9.3.3 took it (drbd-utils 9.22): fencing stands in net, and each node has a number.
TEST(RenderDrbd, version_9_has_a_file_of_its_own) {
    Topology topology = example_topology();
    const std::string before = render_drbd_resource(topology, topology.luns[0], "/h");
    EXPECT_THAT(before, HasSubstr("    disk {\n        fencing resource-and-stonith;\n"));
    EXPECT_THAT(before, Not(HasSubstr("node-id")));
    topology.luns[0].mirror.drbd = "9";
    const std::string text = render_drbd_resource(topology, topology.luns[0], "/h");
    EXPECT_THAT(text, HasSubstr("    options {\n        auto-promote no;\n"));
    EXPECT_THAT(text, HasSubstr("        fencing resource-and-stonith;\n    }\n    disk {\n"
                                "        on-io-error detach;\n"));
    EXPECT_THAT(text, HasSubstr("unfence-peer \"/h unfence-peer\";"));
    EXPECT_THAT(text, HasSubstr("    on rz1-a {\n        node-id 0;\n"));
    EXPECT_THAT(text, HasSubstr("    on rz2-a {\n        node-id 1;\n"));
    std::swap(topology.luns[0].volumes[0].replicas[0], topology.luns[0].volumes[0].replicas[1]);
    EXPECT_THAT(render_drbd_resource(topology, topology.luns[0], "/h"),
                HasSubstr("    on rz1-a {\n        node-id 0;\n"))
        << "it stands in the metadata";
}

TEST(RenderConverged, promotes_both_copies_and_binds_the_vm_to_its_host) {
    Topology topology = example_topology();
    topology.luns[0].target = {};
    topology.luns[0].address = {};
    const std::string text = render_drbd_resource(topology, topology.luns[0], "/h");
    EXPECT_THAT(text, HasSubstr("allow-two-primaries yes;"));
    EXPECT_THAT(text, HasSubstr("fencing resource-and-stonith;"));
    EXPECT_THAT(text, HasSubstr("/h fence-peer"));
    const Xml cib = render_cib(topology);
    const Xml& resources = section(cib, "resources");
    EXPECT_EQ(resources.child_with_id("lun_red"), nullptr);
    EXPECT_EQ(
        value(*resources.child_with_id("mirror_red-clone"), "meta_attributes", "promoted-max"),
        "2");
    EXPECT_EQ(
        value(*resources.child_with_id("mirror_blue-clone"), "meta_attributes", "promoted-max"),
        "1");
    const Xml* bond =
        section(cib, "constraints").child_with_id("twinsite-colocate-vm_rot-mirror_red-clone");
    ASSERT_NE(bond, nullptr);
    EXPECT_EQ(bond->get("with-rsc-role"), "Promoted");
    EXPECT_EQ(bond->get("node-attribute"), "") << "the same node, not the same site";
}

TEST(RenderDrbd, writes_ipv6_as_drbd_reads_it) {
    Topology topology = example_topology();
    topology.nodes[0].storage_address = "2001:db8::1";
    EXPECT_THAT(render_drbd_resource(topology, topology.luns[0], "/h"),
                HasSubstr("address ipv6 [2001:db8::1]:7789;"));
}

TEST(RenderCorosync, lists_every_link_of_every_node) {
    const std::string text = render_corosync(example_topology());
    EXPECT_THAT(text, HasSubstr("name: rz2-b\n        nodeid: 4\n        ring0_addr: 10.77.1.22\n"
                                "        ring1_addr: 10.77.2.22\n"));
    EXPECT_THAT(text, Not(HasSubstr("two_node")));
    EXPECT_THAT(text, HasSubstr("wait_for_all: 0"))
        << "one dead host would keep all others waiting";
    EXPECT_THAT(text, Not(HasSubstr("device {")));
}

TEST(RenderCorosync, asks_the_witness) {
    Topology topology = example_topology();
    topology.witness = "192.0.2.9";
    EXPECT_THAT(render_corosync(topology), HasSubstr("host: 192.0.2.9"));
}

TEST(RenderedCib, limits_actions_where_they_could_flood_the_controller) {
    Topology topology = testing::example_topology();
    EXPECT_EQ(to_text(render_cib(topology)).find("batch-limit"), std::string::npos);
    while (topology.vms.size() < 60) {
        topology.vms.push_back(topology.vms.front());
        topology.vms.back().name += std::to_string(topology.vms.size());
    }
    EXPECT_NE(to_text(render_cib(topology)).find(R"(name="batch-limit" value="64")"),
              std::string::npos);
    EXPECT_THAT(to_text(render_cib(topology)),
                HasSubstr(R"(name="cluster-ipc-limit" value="1024")"));
}

} // namespace
} // namespace twinsite::site
