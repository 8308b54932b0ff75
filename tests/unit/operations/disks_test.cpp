#include "lib/operations/disks/zeroed_extents.hpp"
#include "tests/unit/operations/fake_storage.hpp"

#include <twinsite/backup/store.hpp>
#include <twinsite/operations/backups.hpp>
#include <twinsite/operations/locks.hpp>
#include <twinsite/site/backup_schedule.hpp>
#include <twinsite/site/marks.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;
using twinsite::testing::FakeStorage;

class DiskOperations : public ::testing::Test {
protected:
    using Setup = std::function<Operation(FakeStorage&)>;

    template <typename Request>
    static std::string error_of(FakeStorage& fake, const Request& request) {
        return fake.execute(make_operation("other", request)).error.value_or(Error()).message;
    }

    static bool is_marked(const FakeStorage& fake) {
        return !site::mark_of(fake.cluster.cib, "web").empty();
    }

    static std::string state_of(const FakeStorage& fake) {
        return fmt::format("{}, {} snapshots{}{}", fake.contents(), fake.snapshots.size(),
                           fake.paused ? ", paused" : "", is_marked(fake) ? ", marked" : "");
    }

    static void expect_contract(const Setup& setup, const std::string& end_state) {
        std::shared_ptr<FakeStorage> last;
        twinsite::testing::expect_operation_contract([&] {
            const auto fake = last = std::make_shared<FakeStorage>();
            return twinsite::testing::OperationCase{fake, setup(*fake),
                                                    [fake] { return state_of(*fake); }};
        });
        EXPECT_EQ(state_of(*last), end_state);
    }

    /// The steps are coarse, so also fail each request within them.
    static void expect_recovery(const Setup& setup, const std::string& end_state) {
        for (int request = 0; !HasFailure(); ++request) {
            SCOPED_TRACE(request);
            FakeStorage fake;
            const Operation operation = setup(fake);
            fake.requests_until_failure = request;
            const Outcome first = fake.execute(operation);
            if (fake.requests_until_failure >= 0) {
                EXPECT_GT(request, 10);
                return;
            }
            EXPECT_FALSE(fake.paused);
            EXPECT_EQ(
                (first.error ? fake.execute(operation) : first).error.value_or(Error()).message,
                "");
            EXPECT_EQ(state_of(fake), end_state);
        }
    }

    static RestoreRequest backed_up(FakeStorage& fake) {
        EXPECT_EQ(error_of(fake, BackupRequest{"web", fake.env.path("/backups")}), "");
        fake.fill(0, 'c');
        return {"web", fake.env.path("/backups")};
    }

    static SnapshotRequest snapshotted(FakeStorage& fake) {
        EXPECT_EQ(error_of(fake, CreateSnapshotRequest{{"web", "monday"}}), "");
        fake.fill(0, 'c');
        return {"web", "monday"};
    }
};

TEST_F(DiskOperations, snapshots) {
    expect_contract(
        [](FakeStorage&) {
            return make_operation("create", CreateSnapshotRequest{{"web", ""}});
        },
        "ab, 1 snapshots");
    expect_contract(
        [](FakeStorage& fake) {
            return make_operation("remove", RemoveSnapshotRequest{snapshotted(fake)});
        },
        "cb, 0 snapshots");
    expect_contract(
        [](FakeStorage& fake) {
            return make_operation("rollback", RollbackRequest{snapshotted(fake)});
        },
        "ab, 1 snapshots");
}

TEST_F(DiskOperations, backup) {
    const Setup setup = [](FakeStorage& fake) {
        fake.start_guest();
        return make_operation("backup", BackupRequest{"web", fake.env.path("/backups")});
    };
    expect_contract(setup, "ab, 0 snapshots");
    expect_recovery(setup, "ab, 0 snapshots");
}

TEST_F(DiskOperations, restore) {
    const Setup in_place = [](FakeStorage& fake) {
        return make_operation("restore", backed_up(fake));
    };
    expect_contract(in_place, "ab, 0 snapshots");
    expect_recovery(in_place, "ab, 0 snapshots");
    expect_contract(
        [](FakeStorage& fake) {
            return make_operation("restore",
                                  RestoreRequest{"web", backed_up(fake).from, 1, {"red/v1"}});
        },
        "ca, 0 snapshots");
}

TEST_F(DiskOperations, clone) {
    expect_contract(
        [](FakeStorage&) {
            return make_operation("clone", CloneRequest{"web", "twin", "red/v1"});
        },
        "aa, 0 snapshots");
}

TEST_F(DiskOperations, move) {
    const Setup setup = [](FakeStorage& fake) {
        fake.start_guest();
        return make_operation("move", MoveDiskRequest{"web", "red/v1"});
    };
    expect_contract(setup, "aa, 0 snapshots");
    expect_recovery(setup, "aa, 0 snapshots");
}

TEST_F(DiskOperations, a_restore_locks_only_what_it_overwrites) {
    FakeStorage fake;
    RestoreRequest request = backed_up(fake);
    const auto held = acquire_locks(fake.env, locks(fake.env, request).value(), {});
    EXPECT_THAT(error_of(fake, RollbackRequest{{"red", "monday"}}), HasSubstr("working on vm:web"));
    request.to = {"red/v1"};
    request.bandwidth_mib = 2;
    const TimePoint began = fake.clock.now();
    EXPECT_EQ(error_of(fake, request), "");
    EXPECT_THAT(fake.reporter.text, HasSubstr("vda 8192/8192"));
    EXPECT_GE(fake.clock.now() - began, std::chrono::seconds(2));
}

TEST_F(DiskOperations, a_backup_records_its_consistency) {
    FakeStorage fake;
    const RestoreRequest request = backed_up(fake);
    fake.start_guest();
    backed_up(fake);
    EXPECT_EQ(error_of(fake, BackupRequest{.subject = "web", .to = request.from, .freeze = {true}}),
              "");
    std::filesystem::remove(fake.env.topology_file);
    const auto listed = inspect_backups(fake.env, request, {.list = true}).value().backups;
    EXPECT_EQ(listed.at(0).consistency, "stopped");
    EXPECT_EQ(listed.at(1).consistency, "frozen");
    EXPECT_EQ(listed.at(2).consistency, "crash-consistent");
}

TEST_F(DiskOperations, a_damaged_saved_file_does_not_cost_the_others) {
    FakeStorage fake;
    const std::string topology = "// comment\n" + read_topology_text(fake.env).value();
    fake.put("h1", fake.env.topology_file, topology);
    const RestoreRequest request = backed_up(fake);
    const auto extract = [&](const char* to) {
        return inspect_backups(fake.env, request, {.config_to = fake.env.path(to)}).value().status;
    };
    ASSERT_TRUE(extract("/intact"));
    fake.env.topology_file = fake.env.path("/intact/topology-without-vms.json");
    EXPECT_TRUE(load_topology(fake.env).value().vms.empty());
    EXPECT_EQ(load_topology(fake.env).value().luns.size(), 1U);

    std::filesystem::remove(
        backup::block_file(request.from + "/vm-web", backup::digest_of(topology)));
    const Status damaged = extract("/damaged");
    ASSERT_FALSE(damaged);
    EXPECT_THAT(damaged.error().message, HasSubstr("topology.json"));
    EXPECT_TRUE(exists(fake.env.path("/damaged/web.xml")));
}

TEST_F(DiskOperations, growth_zeroes_free_extents_and_never_the_live_disk) {
    FakeStorage fake;
    std::vector<std::string> ran;
    std::string layout = "striped 2 /dev/a:0-7 /dev/b:0-7";
    fake.nodes.on_session = [&](const std::string& node) {
        return Session::over(node, [&](const deploy::Message& request) {
            ran.push_back(join(request, " "));
            if (std::ranges::count(request, "blockdev") > 0) {
                return deploy::Message{"1610612736"};
            }
            return deploy::Message{request.back().ends_with("+zeroing")
                                       ? "striped 2 /dev/a:9-200 /dev/b:8-199"
                                       : layout};
        });
    };
    site::Volume volume = load_topology(fake.env).value().luns.front().volumes.front();
    volume.size_mib = 1596;
    volume.replicas.resize(1);
    const deploy::Lvm lvm("LVM2_LV_PATH=/dev/vg0/v0|LVM2_VG_NAME=vg0|LVM2_LV_SIZE=67108864");
    NodeSessions nodes(fake.env);
    EXPECT_EQ(zero_free_extents(nodes, volume, {{"h1", lvm}}).value().at("h1"),
              split("/dev/a:9-200 /dev/b:8-199"));
    EXPECT_THAT(ran,
                ::testing::Contains(HasSubstr("--stripes=2 --size=1610612736b vg0 /dev/a /dev/b")));
    std::erase_if(ran,
                  [](const auto& line) { return line.find("blkdiscard") == std::string::npos; });
    EXPECT_THAT(ran, ::testing::ElementsAre(
                         HasSubstr(" 0 --length 1073741824 /dev/vg0/v0+zeroing"),
                         HasSubstr(" 1073741824 --length 536870912 /dev/vg0/v0+zeroing")));
    layout = "raid1 2 v0_rimage_0:0-15 v0_rimage_1:0-15";
    EXPECT_TRUE(zero_free_extents(nodes, volume, {{"h1", lvm}}).value().empty());
    EXPECT_THAT(fake.reporter.text, HasSubstr("may contain old data"));
}

TEST_F(DiskOperations, the_schedule_makes_one_backup_a_day_and_prunes) {
    FakeStorage fake;
    const Operation tick = make_operation("tick", BackupRequest{.scheduled = true});
    for (int day = 0; day < 3; ++day) {
        fake.clock.pause(std::chrono::hours(24));
        EXPECT_EQ(fake.execute(tick).steps.size(), 1U);
        EXPECT_EQ(fake.execute(tick).steps.size(), 0U);
    }
    const auto kept = inspect_backups(fake.env, {"web", fake.env.path("/backups")}, {.list = true})
                          .value()
                          .backups;
    ASSERT_EQ(kept.size(), 2U);
    fake.clock.pause(std::chrono::hours(24));
    remove_all(fake.env.path("/backups"));
    EXPECT_TRUE(fake.execute(tick).findings_remain);
    EXPECT_EQ(site::last_backups(fake.cluster.cib)["web"], kept.back().time);
    fake.cluster.state.nodes = {{.name = "h2", .online = true, .attributes = {}}};
    EXPECT_EQ(fake.execute(tick).steps.size(), 0U);
    EXPECT_THAT(fake.reporter.text, HasSubstr("Scheduled backups run on h2"));
    fake.cluster.state.nodes.push_back({.name = "h1", .online = true, .attributes = {}});
    fake.cluster.state.nodes.back().pending = true; // only its Corosync is running
    EXPECT_EQ(site::backup_node(load_topology(fake.env).value(), fake.cluster.state), "h2");
}

} // namespace
} // namespace twinsite::operations
