// Long writes to a mirror whose other replica fails or returns meanwhile.
#include "lib/operations/storage/driver.hpp"
#include "tests/unit/operations/fake_storage.hpp"

#include <twinsite/operations/backups.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::Not;
using twinsite::testing::FakeStorage;
using Words = FakeStorage::Words;

/// h1 is promoted. The fault of h2 begins with the first write.
class ReplicaFaults : public ::testing::Test {
protected:
    enum class Fault { none, link, power, divergence };

    void SetUp() override {
        ASSERT_EQ(error_of(BackupRequest{"web", fake.env.path("/backups")}), "");
        fake.fill(0, 'c');
        std::ofstream(stale_file) << std::string(FakeStorage::volume_bytes, 'c');
        fake.nodes.on_session = [this, plain = fake.nodes.on_session](
                                    const std::string& node) -> Result<deploy::Session> {
            if (node == "h2" && is_active(Fault::power)) {
                return fail(ErrorKind::unreachable, "h2: no route to host");
            }
            const auto inner = std::make_shared<deploy::Session>(plain(node).value());
            return deploy::Session::over(node, [=, this, early = !began](const Words& request) {
                return node == "h2" && early && began && fault == Fault::power
                           ? Result<Words>(fail(ErrorKind::unreachable, "connection lost"))
                           : answer(*inner, request);
            });
        };
        fake.cluster.interpret = [this](const site::Xml&) {
            site::ClusterState state = fake.cluster.state;
            for (site::NodeState& node : state.nodes) {
                if (node.name == "h2" && is_active(Fault::power)) {
                    node.online = false;
                    node.unclean = elapsed() < fenced_after;
                }
            }
            return state;
        };
    }

    [[nodiscard]] Milliseconds elapsed() const {
        return std::chrono::duration_cast<Milliseconds>(fake.clock.now() -
                                                        began.value_or(TimePoint()));
    }
    [[nodiscard]] bool is_active(Fault kind) const {
        return fault == kind && began && elapsed() < duration;
    }

    Result<Words> answer(deploy::Session& node, Words request) {
        const bool is_peer = node.name() == "h2";
        const bool disconnected = is_active(Fault::link) || is_active(Fault::power);
        if (request[0] == "write") {
            began = began.value_or(fake.clock.now());
        }
        // The peer notices the loss only after a timeout of its own.
        if (std::ranges::count(request, "dstate") > 0 && disconnected &&
            (!is_peer || elapsed() > 4s)) {
            return Words{"UpToDate/DUnknown\n"};
        }
        if (request[0] == "run" && request[3] == "lvs" && listings.contains(node.name())) {
            return Words{listings.at(node.name())};
        }
        if (is_peer && (request[0] == "digest" || request[0] == "read")) {
            if (disconnected || is_active(Fault::divergence)) {
                request[1] = stale_file;
                return backup::answer(request);
            }
            peer_verified = began.has_value();
        }
        return node.ask(request);
    }

    template <typename Request>
    std::string error_of(const Request& request) {
        return fake.execute(make_operation("test", request)).error.value_or(Error()).message;
    }

    std::string restore(Fault kind, Milliseconds how_long) {
        fault = kind;
        duration = how_long;
        return error_of(RestoreRequest{"web", fake.env.path("/backups")});
    }

    /// Volume v0 in a pool of 1 GiB with chunks of 256 KiB.
    static std::string thin_pool(int percent, char zeroing) {
        return fmt::format(
            "LVM2_LV_PATH=|LVM2_LV_FULL_NAME=vg0/thin|LVM2_LV_NAME=thin|LVM2_VG_NAME=vg0|"
            "LVM2_LV_ATTR=twi-aot{1}--|LVM2_LV_SIZE=1073741824|LVM2_CHUNK_SIZE=262144|"
            "LVM2_DATA_PERCENT={0}|LVM2_METADATA_PERCENT=1\n"
            "LVM2_LV_PATH=/dev/vg0/v0|LVM2_LV_FULL_NAME=vg0/v0|LVM2_LV_NAME=v0|LVM2_VG_NAME=vg0|"
            "LVM2_LV_ATTR=Vwi-aot{1}--|LVM2_LV_SIZE=67108864|LVM2_SEGTYPE=thin|"
            "LVM2_POOL_LV=thin|"
            "LVM2_DATA_PERCENT=0\n",
            percent, zeroing);
    }

    FakeStorage fake;
    std::string stale_file = fake.env.path("/stale");
    std::map<std::string, std::string> listings; ///< of lvs, by node
    Fault fault = Fault::none;
    Milliseconds duration{};
    Milliseconds fenced_after = 20s;
    std::optional<TimePoint> began;
    bool peer_verified = false;
};

TEST_F(ReplicaFaults, a_restore_waits_for_a_replica_that_is_briefly_disconnected) {
    EXPECT_EQ(restore(Fault::link, 10s), "");
    EXPECT_EQ(fake.contents(), "ab");
    EXPECT_TRUE(peer_verified);
    EXPECT_LT(elapsed(), 15s);
    EXPECT_THAT(fake.reporter.text, Not(HasSubstr("not in sync")));
}

TEST_F(ReplicaFaults, a_restore_continues_without_a_replica_that_stays_disconnected) {
    EXPECT_EQ(restore(Fault::link, 24h), "");
    EXPECT_EQ(fake.contents(), "ab");
    EXPECT_LT(elapsed(), 2min);
    EXPECT_THAT(fake.reporter.text, HasSubstr("warning: the replica of red on h2 is not in sync"));
}

TEST_F(ReplicaFaults, a_restore_continues_once_the_failed_node_is_fenced) {
    EXPECT_EQ(restore(Fault::power, 24h), "");
    EXPECT_EQ(fake.contents(), "ab");
    EXPECT_GE(elapsed(), fenced_after);
    EXPECT_LT(elapsed(), fenced_after + 5s);
    EXPECT_THAT(fake.reporter.text, HasSubstr("warning: the replica of red on h2 is not in sync"));
}

TEST_F(ReplicaFaults, a_restore_connects_again_to_a_node_that_has_restarted) {
    EXPECT_EQ(restore(Fault::power, 10s), "");
    EXPECT_TRUE(peer_verified);
}

TEST_F(ReplicaFaults, a_restore_stops_if_the_state_of_a_node_remains_unknown) {
    fenced_after = 24h;
    EXPECT_THAT(restore(Fault::power, 24h), HasSubstr("run it again: h2: connection lost"));
    EXPECT_LT(elapsed(), 2min);
}

TEST_F(ReplicaFaults, a_replica_that_differs_although_it_is_in_sync_is_an_error) {
    EXPECT_THAT(restore(Fault::divergence, 24h), HasSubstr("reads back differently"));
}

TEST_F(ReplicaFaults, a_pool_without_zeroing_gets_whole_chunks) {
    const site::Topology topology = load_topology(fake.env).value();
    const NamedDisk disk = find_disk(topology, "red/v0").value();
    for (const auto& [zeroing, piece_bytes] : {std::pair('z', 4096), {'-', 262144}}) {
        listings["h2"] = thin_pool(1, zeroing);
        NodeSessions nodes(fake.env);
        DiskWrite write{{"vda", 4096}, {{}, "red/v0", disk.lun, disk.volume}};
        ASSERT_TRUE(driver_of(disk.lun).prepare_write(nodes, write));
        EXPECT_EQ(write.target.piece_bytes, piece_bytes);
    }
}

TEST_F(ReplicaFaults, a_disk_move_watches_every_pool_that_it_can_reach) {
    site::Topology topology = load_topology(fake.env).value();
    std::ranges::reverse(topology.luns.front().volumes.front().replicas); // h2 first
    const NamedDisk disk = find_disk(topology, "red/v0").value();
    NodeSessions nodes(fake.env);
    const auto refusal = [&] {
        const Status status = driver_of(disk.lun).check_copy_can_continue(nodes, disk);
        return status ? "" : status.error().message;
    };
    EXPECT_EQ(refusal(), "");
    fault = Fault::power;
    duration = 10s;
    began = fake.clock.now();
    EXPECT_EQ(refusal(), "");
    listings = {{"h1", thin_pool(99, 'z')}};
    EXPECT_THAT(refusal(), HasSubstr("h1: not enough space")) << "while the other node is off";
    fake.clock.pause(duration);
    listings = {{"h2", thin_pool(99, 'z')}};
    EXPECT_THAT(refusal(), HasSubstr("h2: not enough space")) << "after its restart";
}

} // namespace
} // namespace twinsite::operations
