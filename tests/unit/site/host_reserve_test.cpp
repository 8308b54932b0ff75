#include "tests/support/topologies.hpp"

#include <twinsite/site/check.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;

class HostReserve : public ::testing::Test {
protected:
    void SetUp() override {
        topology.vms.clear();
        topology.luns.resize(1);
        node.memory_mib = 32768;
        node.reserve_mib = 2048;
    }

    /// All on the nodes of the first.
    void set_luns(std::size_t count, const char* drbd, std::int64_t resync_mib = 100) {
        topology.luns.resize(count, Lun(topology.luns.front()));
        for (int number = 0; Lun & lun : topology.luns) {
            lun.name = fmt::format("lun{}", ++number);
            lun.mirror.drbd = drbd;
            lun.mirror.resync_mib = resync_mib;
        }
    }

    [[nodiscard]] std::string report() const {
        for (const Finding& each : check(topology)) {
            if (each.code == "host-reserve-small" && each.where == "/nodes/" + node.name) {
                return each.problem + " " + each.remedy;
            }
        }
        return "";
    }

    Topology topology = testing::example_topology();
    Node& node = topology.nodes.front();
};

TEST_F(HostReserve, many_luns_outgrow_the_default) {
    set_luns(62, "8.4");
    EXPECT_EQ(report(), "");
    set_luns(63, "8.4");
    EXPECT_THAT(report(), HasSubstr("can need 1040 MiB"));
    EXPECT_THAT(report(), HasSubstr(R"(Raise "reserve_mib" to at least 2080 MiB)"));
    node.reserve_mib = 2080;
    EXPECT_EQ(report(), "");
}

TEST_F(HostReserve, only_drbd_9_resynchronizes_all_luns_at_once) {
    set_luns(4, "8.4", 1024);
    EXPECT_EQ(report(), "");
    set_luns(4, "9", 1024);
    EXPECT_THAT(report(), HasSubstr("can need 1088 MiB"));
}

TEST_F(HostReserve, a_node_without_vms_has_all_of_its_memory) {
    set_luns(63, "8.4");
    node.compute = false;
    EXPECT_EQ(report(), "");
    node.memory_mib = 2000;
    EXPECT_THAT(report(), HasSubstr("Increase its memory to at least 2080 MiB"));
}

TEST_F(HostReserve, an_unknown_reserve_is_not_reported) {
    set_luns(63, "8.4");
    node.reserve_mib = 0;
    EXPECT_EQ(report(), "");
}

} // namespace
} // namespace twinsite::site
