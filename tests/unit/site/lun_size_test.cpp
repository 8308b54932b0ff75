#include "tests/support/topologies.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/lun_size.hpp>
#include <twinsite/site/render.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class LunSize : public ::testing::Test {
protected:
    void SetUp() override {
        topology.vms.clear();
        first.volumes.front().name = second.volumes.front().name = "v0";
    }

    void add_volumes(Lun& lun, int count) {
        for (int i = 0; i < count; ++i) {
            Volume volume = lun.volumes.back();
            volume.name = fmt::format("v{}", ++volume.number);
            volume.device = fmt::format("/dev/drbd{}", ++minor);
            volume.size_mib = 1024;
            lun.volumes.push_back(volume);
        }
    }

    [[nodiscard]] std::string file(const Lun& lun) const {
        return render_drbd_resource(topology, lun, "handler");
    }

    [[nodiscard]] std::vector<std::string> waits(const Lun& lun) const {
        std::vector<std::string> all;
        for (const std::string& line : split(file(lun), "\n;")) {
            if (const auto words = split(line); words.size() == 2 && words[0] == "resync-after") {
                all.push_back(words[1]);
            }
        }
        return all;
    }

    Topology topology = testing::example_topology();
    Lun& first = topology.luns.at(0);
    Lun& second = topology.luns.at(1);
    int minor = 1;
};

TEST_F(LunSize, with_a_priority_one_lun_resynchronizes_after_the_other) {
    for (int round = 0; round < 2; ++round) {
        add_volumes(first, 1);
        add_volumes(second, 1);
    }
    const std::string one = first.name;
    const std::string two = second.name;
    EXPECT_THAT(waits(first), ElementsAre(two + "/0", two + "/1"));
    second.mirror.resync_priority = 1;
    EXPECT_THAT(waits(second), ElementsAre(two + "/0", two + "/1"));
    EXPECT_THAT(waits(first), ElementsAre(two + "/2", one + "/0", one + "/1"));
    EXPECT_THAT(resync_order(topology), ElementsAre(&second, &first));
}

TEST_F(LunSize, the_buffers_allow_the_resync_rate) {
    EXPECT_THAT(file(first), HasSubstr("max-buffers 8000;"));
    first.mirror.resync_mib = 1070;
    EXPECT_THAT(file(first), HasSubstr("max-buffers 68480;"));
    EXPECT_THAT(file(first), HasSubstr("c-fill-target 10M;"));
    first.mirror.resync_mib = 100'000;
    EXPECT_THAT(file(first), HasSubstr("max-buffers 131072;"));
}

TEST_F(LunSize, timeouts_grow_and_an_untested_size_is_reported) {
    const auto cib = [this] { return to_text(render_cib(topology)); };
    const auto reports = [this] {
        return std::ranges::count(check(topology), "lun-many-volumes", &Finding::code);
    };
    add_volumes(first, 49);
    EXPECT_THAT(cib(), Not(HasSubstr("timeout=\"200s\"")));
    add_volumes(first, 50);
    EXPECT_THAT(cib(), HasSubstr("timeout=\"200s\""));
    EXPECT_EQ(reports(), 0);
    add_volumes(first, 1);
    EXPECT_EQ(reports(), 1);
}

TEST_F(LunSize, a_resync_discards_whole_chunks_of_a_thin_pool) {
    for (Replica& replica : first.volumes.front().replicas) {
        replica.disk = "/dev/vg/v0";
    }
    for (const auto& [mib, bytes] : {std::pair(1 << 20, 65536), {20 << 20, 262144}}) {
        for (Node& node : topology.nodes) {
            node.pool = "vg/thin";
            node.pool_mib = node.site == first.home ? 1024 : mib;
        }
        EXPECT_THAT(file(first),
                    ::testing::HasSubstr(fmt::format("rs-discard-granularity {};", bytes)));
    }
}

TEST_F(LunSize, new_volumes_go_to_the_node_that_serves_the_least) {
    const auto chosen = [this] { return least_used_lun(topology, {&first, &second}); };
    first.volumes.front().size_mib = second.volumes.front().size_mib = 1024;
    EXPECT_EQ(chosen(), &first);
    add_volumes(first, 1);
    EXPECT_EQ(chosen(), &second);
    for (Node& node : topology.nodes) {
        node.pool_mib = node.site == first.home ? 30'000 : 10'000;
    }
    EXPECT_EQ(chosen(), &first) << "its pool is three times as large";

    second.home = first.home;
    EXPECT_EQ(chosen(), &first) << "both are on one node";
    add_volumes(first, 98);
    EXPECT_EQ(chosen(), &second) << "the first has the tested maximum";
}

} // namespace
} // namespace twinsite::site
