// The files that twinsite writes for DRBD, read by the tools of both generations.
#include "tests/support/rooted_test.hpp"
#include "tests/support/topologies.hpp"

#include <twinsite/site/render.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// The handlers are called with what "dump" prints.
constexpr const char* dump_and_read = "dump red >/tmp/own && drbdadm -c /tmp/own sh-dev red";

class DrbdFile : public RootedTest {
protected:
    /// What TOOL would do with the resources of TOPOLOGY on NODE.
    std::string adjusted(const std::string& tool, const site::Topology& topology,
                         const std::string& node = "rz1-a",
                         const std::string& what = "--dry-run adjust all") {
        std::string text;
        for (const site::Lun& lun : topology.luns) {
            text += site::render_drbd_resource(topology, lun, "/usr/libexec/twinsite/drbd-handler");
        }
        static_cast<void>(scratch.write("drbd.conf", text));
        const auto output =
            run_in_root({"unshare", "--uts", "sh", "-c",
                         fmt::format("hostname {}; {} -c /mnt/drbd.conf {}", node, tool, what)},
                        {{scratch.path(), "/mnt"}}, Milliseconds(60'000));
        return output ? output->out + output->err : output.error().message;
    }
};

TEST_F(DrbdFile, of_8_4_is_read_by_its_tools_with_one_volume_and_with_two) {
    const std::string tool = "/lib/drbd/drbdadm-84";
    const std::string plain = adjusted(tool, lab_topology("topology.json"));
    EXPECT_THAT(plain, HasSubstr("--fencing=resource-and-stonith"));
    EXPECT_THAT(plain, HasSubstr("new-minor blue 1 0"));
    const std::string volumes = adjusted(tool, lab_topology("volumes.json"));
    EXPECT_THAT(volumes, HasSubstr("new-minor red 1 1"));
    EXPECT_THAT(volumes, HasSubstr("attach 1 /dev/ubdb /dev/ubdb internal"));
    EXPECT_THAT(volumes, HasSubstr("--resync-after=0"));
}

TEST_F(DrbdFile, of_9_is_read_by_its_tools) {
    site::Topology topology = lab_topology("volumes.json");
    for (site::Lun& lun : topology.luns) {
        lun.mirror.drbd = "9";
    }
    const std::string nine = adjusted("drbdadm", topology);
    EXPECT_THAT(nine, Not(HasSubstr("Parse error")));
    EXPECT_THAT(nine, HasSubstr("new-resource red 0 --auto-promote=no"));
    EXPECT_THAT(nine, HasSubstr("new-peer red 1 --_name=rz2-a --fencing=resource-and-stonith"));
}

TEST_F(DrbdFile, of_three_copies_fences_each_peer) {
    const auto topology = topology_from(with_third_copy(example_text()));
    const std::string third = adjusted("drbdadm", topology, "rz2-b");
    EXPECT_THAT(third, HasSubstr("new-resource red 2 --auto-promote=no --quorum=off"));
    EXPECT_THAT(third, HasSubstr("new-peer red 0 --_name=rz1-a --fencing=resource-and-stonith"));
    EXPECT_THAT(third, HasSubstr("new-peer red 1 --_name=rz2-a --fencing=resource-and-stonith"));
    EXPECT_THAT(adjusted("drbdadm", topology, "rz1-a", "dump red"), HasSubstr("on rz2-b {"));
}

TEST_F(DrbdFile, with_a_tiebreaker_has_a_quorum_and_does_not_fence_it) {
    for (const char* file : {"topology.json", "volumes.json"}) {
        site::Topology topology = lab_topology(file);
        for (site::Lun& lun : topology.luns) {
            lun.mirror.drbd = "9";
            lun.mirror.tiebreaker = "rz2-b";
        }
        const std::string copy = adjusted("drbdadm", topology);
        EXPECT_THAT(copy, HasSubstr("--quorum=majority --on-no-quorum=suspend-io"));
        EXPECT_THAT(copy, ::testing::ContainsRegex("new-peer red 2 [^\n]*--fencing=dont-care"));
        EXPECT_THAT(
            copy, ::testing::ContainsRegex("new-peer red 1 [^\n]*--fencing=resource-and-stonith"));
        EXPECT_THAT(copy, HasSubstr("--bitmap=no"));
        const std::string diskless = adjusted("drbdadm", topology, "rz2-b");
        EXPECT_THAT(diskless, HasSubstr("new-minor red 0 0 --diskless"));
        EXPECT_THAT(diskless, Not(HasSubstr(" attach ")));
        const std::string verify =
            adjusted("drbdadm", topology, "rz1-a", "--dry-run verify red:rz2-a");
        EXPECT_THAT(verify, HasSubstr("verify red 1 0"));
        EXPECT_THAT(verify, Not(HasSubstr("verify red 2")));
        EXPECT_THAT(adjusted("drbdadm", topology, "rz1-a", dump_and_read), HasSubstr("/dev/drbd0"));
        EXPECT_THAT(adjusted("drbdadm", topology, "rz2-b", "dump red"), HasSubstr("on rz2-b {"));
    }
}

TEST_F(DrbdFile, has_each_path_in_each_connection) {
    auto topology = topology_from(with_third_copy(example_text()));
    for (site::Lun& lun : topology.luns) {
        lun.mirror.paths = {{{"rz1-a", "10.1.0.1"}, {"rz2-a", "10.1.0.2"}, {"rz2-b", "10.1.0.3"}},
                            {{"rz1-a", "fd00::1"}, {"rz2-a", "fd00::2"}, {"rz2-b", "fd00::3"}}};
    }
    std::string said = adjusted("drbdadm", topology);
    std::erase(said, '\\'); // brackets are escaped for a shell
    for (const char* path : {"red 1 ipv4:10.1.0.1:7789 ipv4:10.1.0.2:7789",
                             "red 2 ipv6:[fd00::1]:7789 ipv6:[fd00::3]:7789",
                             "blue 1 ipv6:[fd00::1]:7790 ipv6:[fd00::2]:7790"}) {
        EXPECT_THAT(said, HasSubstr(path));
    }
    EXPECT_THAT(adjusted("drbdadm", topology, "rz1-a", dump_and_read), HasSubstr("/dev/drbd0"));
}

} // namespace
} // namespace twinsite::testing
