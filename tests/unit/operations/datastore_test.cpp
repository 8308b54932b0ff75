#include "lib/operations/disks/image_exports.hpp"
#include "tests/unit/operations/fake_storage.hpp"

#include <twinsite/operations/backups.hpp>
#include <twinsite/operations/vm_set.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/domain_edit.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// Adds the file system of a datastore "store" to the fake hosts.
class FakeDatastore : public twinsite::testing::FakeStorage {
public:
    std::map<std::string, std::string> images; ///< the capacity of each file
    int formats = 0;
    bool installed = true;
    std::string usage = "nfs 1048576 100 100";

    FakeDatastore() {
        nodes.on_request = [this, plain = nodes.on_request](
                               const std::string& node,
                               const deploy::Errand& request) -> Result<deploy::Answer> {
            const auto output = request.run ? handle(request.run->argv) : std::nullopt;
            return output ? deploy::Answer{*output, {}} : plain(node, request);
        };
        site::Xml domain = read_file(env.path("/etc/web.xml")).and_then(cluster::parse_xml).value();
        site::apply_failover_settings(domain);
        put("h1", "/etc/web.xml", to_text(domain));
    }

    static AddLunRequest addition() {
        AddLunRequest request{{"store", "s1", 100, "192.0.2.111", {}}};
        request.lun.datastore = true;
        return request;
    }

    static std::shared_ptr<FakeDatastore> created() {
        auto fake = std::make_shared<FakeDatastore>();
        EXPECT_EQ(fake->error_of(addition()), "") << fake->reporter.text;
        fake->cluster.state.resources["mirror_store"].running = {{"h1", true}, {"h2", false}};
        fake->cluster.state.resources["mount_store"].running = {{"h1"}};
        return fake;
    }

    template <typename Request>
    std::string error_of(const Request& request) {
        return execute(make_operation("other", request)).error.value_or(Error()).message;
    }

    [[nodiscard]] std::string listing() const {
        std::string text = fmt::format("formats={}", formats);
        for (const auto& [path, bytes] : images) {
            text += fmt::format(" {}={}", path.substr(path.rfind('/') + 1), bytes);
        }
        return text;
    }

    /// Its entry in the topology, and the disks of its domain XML.
    std::string storage_of(const std::string& name) {
        const site::Topology topology = load_topology(env).value();
        const site::Vm& vm = *find_vm(topology, name).value();
        std::string text = join(vm.disks(), ",") + ":";
        for (const auto& disk : site::domain_disks(topology, read_domain(vm).value())) {
            text += " " + disk.place;
        }
        return text;
    }

private:
    std::optional<process::Output> handle(const Words& argv) {
        const std::string& name = argv[0];
        process::Output output;
        if (name == "ls") {
            output.out = installed ? join(argv, "\n") : "";
        } else if (name == "mkfs.ext4") {
            ++formats;
        } else if (name == "blkid") {
            output.exit_code = formats > 0 ? 0 : 2;
        } else if (join(argv, " ").find("/srv/twinsite/store") == std::string::npos) {
            return std::nullopt;
        } else if (name == "stat") {
            output.out = usage;
        } else if (name == "env") {
            output = {images.contains(argv.back()) ? 0 : 1, "8", "No such file or directory"};
        } else if (name == "qemu-img" && argv[1] == "info") {
            output.out = R"({"virtual-size": )" + images.at(argv.back()) + "}";
        } else if (name == "qemu-img") {
            images[argv[argv.size() - 2]] = argv.back();
        } else if (name == "ln") {
            output.exit_code = images.emplace(argv.back(), images.at(argv[2])).second ? 0 : 1;
        } else if (name == "rm") {
            images.erase(argv.back());
        }
        return output;
    }
};

class DatastoreOperations : public ::testing::Test {
protected:
    using Fake = std::shared_ptr<FakeDatastore>;

    template <typename Request>
    static Fake expect_contract(const std::function<Fake()>& make, const Request& request) {
        Fake first;
        twinsite::testing::expect_operation_contract([&] {
            const Fake fake = make();
            first = first ? first : fake;
            return twinsite::testing::OperationCase{fake, make_operation("tested", request),
                                                    [fake] { return fake->listing(); }};
        });
        return first;
    }

    static AddVmRequest vm_on(const std::string& name, const std::string& disk, std::int64_t mib) {
        return {.vm = {name, {disk}, {}}, .like = "web", .disk_mib = mib};
    }

    static Fake with_guest() {
        Fake fake = FakeDatastore::created();
        fake->start_guest();
        return fake;
    }

    static Fake with_db() {
        Fake fake = FakeDatastore::created();
        EXPECT_EQ(fake->error_of(vm_on("db", "store", 2)), "");
        fake->cluster.state.resources["vm_db"].running = {};
        return fake;
    }
};

TEST_F(DatastoreOperations, a_new_datastore_is_formatted_exactly_once) {
    const Fake fake = expect_contract([] { return std::make_shared<FakeDatastore>(); },
                                      FakeDatastore::addition());
    EXPECT_EQ(fake->error_of(DeployRequest()), "");
    EXPECT_EQ(fake->formats, 1);
}

TEST_F(DatastoreOperations, a_used_mirror_without_a_file_system_is_not_formatted) {
    FakeDatastore fake;
    ASSERT_EQ(fake.error_of(FakeDatastore::addition()), "");
    fake.formats = 0;
    EXPECT_THAT(fake.error_of(DeployRequest()), HasSubstr("nothing was changed"));
    EXPECT_EQ(fake.formats, 0);
}

TEST_F(DatastoreOperations, preflight_names_missing_packages) {
    FakeDatastore fake;
    fake.installed = false;
    EXPECT_THAT(fake.error_of(FakeDatastore::addition()), HasSubstr("nothing was changed"));
    EXPECT_THAT(fake.reporter.text, HasSubstr("nfs-kernel-server"));
}

TEST_F(DatastoreOperations, vm_add_creates_an_image_for_each_disk) {
    AddVmRequest request = vm_on("db", "store", 1);
    request.add_disks = {"2M"};
    const Fake fake = expect_contract(FakeDatastore::created, request);
    EXPECT_EQ(fake->listing(), "formats=1 db-2.qcow2=2097152 db.qcow2=1048576");
    EXPECT_EQ(fake->storage_of("db"), "store: store/db.qcow2 store/db-2.qcow2");
}

TEST_F(DatastoreOperations, vm_add_overwrites_nothing_and_shares_no_image) {
    const Fake fake = with_db();
    fake->images["/srv/twinsite/store/old.qcow2"] = "512";
    const std::string before = fake->listing();
    EXPECT_THAT(fake->error_of(vm_on("old", "store", 1)), HasSubstr("already exists"));
    EXPECT_THAT(fake->error_of(vm_on("two", "store/db.qcow2", 0)), HasSubstr("both write"));
    for (const char* name :
         {"store/../a.qcow2", "store//a.qcow2", "store/a", "store/", "store/a b.qcow2"}) {
        EXPECT_THAT(fake->error_of(vm_on("two", name, 1)), HasSubstr("not an image name")) << name;
    }
    EXPECT_EQ(fake->error_of(vm_on("old", "store/old.qcow2", 0)), "");
    fake->usage = "ext2/ext3 4096 100000 100000";
    EXPECT_THAT(fake->error_of(vm_on("two", "store", 1)), HasSubstr("not available on h1"));
    EXPECT_EQ(fake->listing(), before);
}

TEST_F(DatastoreOperations, vm_set_adds_and_removes_images) {
    const Fake fake = with_db();
    SetVmRequest request;
    request.name = "db";
    request.add_disks = {"1M", "1M"};
    ASSERT_EQ(fake->error_of(request), "");
    request.add_disks = {};
    request.remove_disks = {"store/db-2.qcow2"};
    ASSERT_EQ(fake->error_of(request), "");
    EXPECT_EQ(fake->storage_of("db"), "store: store/db.qcow2 store/db-3.qcow2");
    EXPECT_EQ(fake->images.size(), 3U);
}

TEST_F(DatastoreOperations, a_disk_moves_to_an_image_and_back) {
    const Fake fake = expect_contract(with_guest, MoveDiskRequest{"web", "store"});
    EXPECT_EQ(fake->storage_of("web"), "store: store/web.qcow2");
    EXPECT_EQ(fake->error_of(MoveDiskRequest{"web", "store/new.qcow2"}), "");
    EXPECT_EQ(fake->storage_of("web"), "store: store/new.qcow2");
    EXPECT_EQ(fake->error_of(MoveDiskRequest{"web", "red/v1"}), "");
    EXPECT_EQ(fake->storage_of("web"), "red/v1: red/v1");
    EXPECT_THAT(to_text(fake->guest.value_or(site::Xml())), HasSubstr(R"(type="raw")"));
}

TEST_F(DatastoreOperations, a_copy_spares_other_vms_and_the_last_free_space) {
    const Fake fake = with_db();
    fake->start_guest();
    EXPECT_THAT(fake->error_of(MoveDiskRequest{"web", "store/db.qcow2"}), HasSubstr("disk of db"));
    EXPECT_THAT(fake->error_of(CloneRequest{"web", "twin", "store/db.qcow2"}),
                HasSubstr("disk of db"));
    fake->usage = "nfs 1048576 1 100";
    EXPECT_THAT(fake->error_of(MoveDiskRequest{"web", "store"}), HasSubstr("of free space"));
    EXPECT_EQ(fake->listing(), "formats=1 db.qcow2=2097152");
}

TEST_F(DatastoreOperations, an_image_grows_but_never_shrinks) {
    const Fake fake = expect_contract(with_db, GrowRequest{"store/db.qcow2", 4});
    EXPECT_THAT(fake->error_of(GrowRequest{"store/db.qcow2", 3}), HasSubstr("cannot be shrunk"));
    EXPECT_EQ(fake->listing(), "formats=1 db.qcow2=4194304");
}

TEST(ImageMap, only_blocks_that_are_proven_zero_are_skipped) {
    using enum backup::BlockState;
    constexpr std::int64_t bytes = 3 * backup::block_size;
    const std::string first = R"([{"start": 0, "length": 4194305, "zero": false})";
    EXPECT_THAT(allocated_blocks(
                    first + R"(, {"start": 4194305, "length": 8388607, "zero": true}])", bytes),
                ElementsAre(changed, changed, unallocated));
    for (const char* rest : {"", "]", ", 7]", R"(, {"start": 4194306, "length": 8388606}])",
                             R"(, {"start": 4194305, "length": 8388608}])",
                             R"(, {"start": 4194305, "length": "1"}])"}) {
        EXPECT_THAT(allocated_blocks(first + rest, bytes), ElementsAre()) << rest;
    }
}

} // namespace
} // namespace twinsite::operations
