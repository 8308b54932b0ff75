#include "tests/support/scratch_directory.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/hypervisor/disk_drift.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <linux/capability.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <thread>

namespace twinsite::hypervisor {
namespace {

Definition with(const std::string& disks, const std::string& metadata = {}) {
    auto read = parse_definition("<domain type='kvm'><name>rot</name>" + metadata + "<devices>" +
                                 disks + "</devices></domain>");
    EXPECT_TRUE(read) << (read ? "" : read.error().message);
    return read.value_or(Definition{});
}

std::string file_disk(const std::string& path, const std::string& more = {}) {
    return fmt::format("<disk type='file' device='disk'><source file='{}'/>{}<target dev='vda'/>"
                       "</disk>",
                       path, more);
}

std::string renamed(const std::string& path) {
    return fmt::format("<disk type='file' device='disk'><source file='{}'/><target dev='sda'/>"
                       "</disk>",
                       path);
}

/// As a start of ours leaves it in the running domain.
std::string started_with(const std::string& path) {
    return fmt::format("<metadata><t:started xmlns:t='urn:twinsite:vm:started:1'><disk "
                       "target='vda' source='{}'/></t:started></metadata>",
                       path);
}

constexpr const char* lun =
    "<disk type='network' device='disk'><source protocol='iscsi' name='iqn.2026-11.example:red/1'>"
    "<host name='{}'/></source><target dev='vda'/></disk>";

constexpr const char* nvme =
    "<disk type='nvme' device='disk'><source type='pci' managed='yes' namespace='1'><address "
    "domain='0x0000' bus='0x01' slot='0x00' function='0x0'/></source><target dev='vda'/></disk>";

struct Case {
    const char* what;
    Definition file;
    Definition live;
    std::vector<DriftKind> drift;
};

TEST(DiskDrift, tells_what_a_start_from_the_file_would_get_wrong) {
    const std::string backing =
        "<backingStore type='file'><format type='qcow2'/><source file='{}'/>{}</backingStore>";
    const std::string cdrom = "<disk type='file' device='cdrom'><source file='{}'/><target "
                              "dev='sda'/><readonly/></disk>";
    const std::vector<Case> cases{
        {"the same", with(file_disk("/a")), with(file_disk("/a")), {}},
        {"written otherwise", with(file_disk("/x//a")), with(file_disk("/x/./a")), {}},
        {"a snapshot",
         with(file_disk("/a")),
         with(file_disk("/a.b", fmt::format(fmt::runtime(backing), "/a", ""))),
         {DriftKind::overlay}},
        {"a snapshot of a snapshot",
         with(file_disk("/a")),
         with(file_disk("/c", fmt::format(fmt::runtime(backing), "/b",
                                          fmt::format(fmt::runtime(backing), "/a", "")))),
         {DriftKind::overlay}},
        {"a template below it",
         with(file_disk("/a")),
         with(file_disk("/a", fmt::format(fmt::runtime(backing), "/template", ""))),
         {}},
        {"a snapshot of a LUN",
         with(fmt::format(fmt::runtime(lun), "198.51.100.1")),
         with(file_disk("/b", "<backingStore type='network'><source protocol='iscsi' "
                              "name='iqn.2026-11.example:red/1'><host name='x'/></source>"
                              "</backingStore>")),
         {DriftKind::overlay}},
        {"a LUN by another address",
         with(fmt::format(fmt::runtime(lun), "198.51.100.1")),
         with(fmt::format(fmt::runtime(lun), "198.51.100.2")),
         {}},
        {"copied elsewhere",
         with(file_disk("/a")),
         with(file_disk("/b"), started_with("/a")),
         {DriftKind::moved}},
        {"the file was changed since",
         with(file_disk("/b")),
         with(file_disk("/a"), started_with("/a")),
         {}},
        {"another medium",
         with(fmt::format(fmt::runtime(cdrom), "/iso1")),
         with(fmt::format(fmt::runtime(cdrom), "/iso2")),
         {}},
        {"no medium",
         with(fmt::format(fmt::runtime(cdrom), "/iso1")),
         with("<disk type='file' device='cdrom'><target dev='sda'/></disk>"),
         {}},
        {"writes that are thrown away",
         with(file_disk("/a", "<transient/>")),
         with(file_disk("/a.TRANSIENT")),
         {}},
        {"a snapshot of a disk behind a socket",
         with("<disk type='network' device='disk'><source protocol='nbd'><host transport='unix' "
              "socket='/nbd'/></source><target dev='vda'/></disk>"),
         with(file_disk("/b", "<backingStore type='network'><source protocol='nbd'><host "
                              "transport='unix' socket='/nbd'/></source></backingStore>")),
         {DriftKind::overlay}},
        {"a snapshot of an NVMe disk", with(nvme), with(file_disk("/b")), {DriftKind::moved}},
        {"an NVMe disk", with(nvme), with(nvme), {}},
        {"a snapshot, and another target in the file since",
         with(renamed("/a")),
         with(file_disk("/b", fmt::format(fmt::runtime(backing), "/a", "")), started_with("/a")),
         {DriftKind::overlay}},
        {"copied elsewhere, and another target in the file since",
         with(renamed("/a")),
         with(file_disk("/b"), started_with("/a")),
         {DriftKind::moved}},
        {"only another target in the file since",
         with(renamed("/a")),
         with(file_disk("/a"), started_with("/a")),
         {}},
        {"attached", with(""), with(file_disk("/a")), {DriftKind::attached}},
        {"detached", with(file_disk("/a")), with("", started_with("/a")), {DriftKind::detached}},
    };
    for (const Case& one : cases) {
        const auto drift = disk_drift(one.file, one.live);
        std::vector<DriftKind> kinds;
        kinds.reserve(drift.size());
        for (const DiskDrift& disk : drift) {
            kinds.push_back(disk.kind);
        }
        EXPECT_EQ(kinds, one.drift) << one.what;
    }
}

class Overlay : public ::testing::Test {
protected:
    using Time = std::filesystem::file_time_type;

    /// A qcow2 header with a backing file, and one cluster of data or none (qcow2.txt).
    static std::string qcow2(const std::string& backing, bool data) {
        std::string text(1024, '\0');
        const auto put = [&](std::size_t at, std::uint64_t value, std::size_t size) {
            for (std::size_t i = 0; i < size; ++i) {
                text[at + i] = static_cast<char>(value >> (8 * (size - 1 - i)));
            }
        };
        put(0, 0x514649fb, 4);
        put(4, 3, 4);
        put(8, 512, 8);
        put(16, backing.size(), 4);
        put(36, 1, 4);
        put(40, 256, 8);
        put(256, data ? 0x8000000000000400 : 0, 8);
        text.replace(512, backing.size(), backing);
        return text;
    }
    std::filesystem::path add(const char* name, const std::string& text, int age) {
        auto path = scratch.write(name, text);
        std::filesystem::last_write_time(path, now - std::chrono::seconds(age));
        return path;
    }
    [[nodiscard]] Time ago(int seconds) const { return now - std::chrono::seconds(seconds); }

    testing::ScratchDirectory scratch;
    Time now = Time::clock::now();
};

TEST_F(Overlay, that_was_written_later_is_found) {
    const auto image = add("base.qcow2", qcow2("", true), 100);
    add("other.qcow2", qcow2("else.qcow2", true), 1);
    add("raw", std::string(1024, 'x'), 1);
    add("short", "QFI", 1);
    EXPECT_EQ(newer_overlay(image, {}), std::nullopt);
    const auto older = add("one.snap", qcow2(image.string(), true), 50);
    EXPECT_EQ(newer_overlay(image, {}), older);
    const auto newest = add("two.snap", qcow2("base.qcow2", true), 10);
    EXPECT_EQ(newer_overlay(image, {}), newest);
    EXPECT_EQ(newer_overlay(scratch.path() / "missing", {}), std::nullopt);
}

TEST_F(Overlay, that_was_merged_or_holds_nothing_does_not_count) {
    const auto image = add("base", "raw", 100);
    add("empty", qcow2("base", false), 10);
    EXPECT_EQ(newer_overlay(image, {}), std::nullopt);
    EXPECT_EQ(newer_overlay(image, ago(200))->filename(), "empty")
        << "made since the guest was last seen on its own disk";
    add("merged", qcow2("base", true), 20);
    EXPECT_EQ(newer_overlay(image, ago(5)), std::nullopt) << "it ran on its own disk afterwards";
    std::filesystem::last_write_time(image, ago(19));
    EXPECT_EQ(newer_overlay(image, {}), std::nullopt) << "the disk itself was written later";
}

TEST_F(Overlay, on_another_overlay_has_the_newest_data) {
    const auto image = add("base", "raw", 100);
    add("one", qcow2("base", false), 100); // a second backup at once: nothing was written to it
    const auto two = add("two", qcow2("one", true), 10);
    EXPECT_EQ(newer_overlay(image, {}), two);
    const auto three =
        add("three", qcow2(R"(json:{"driver":"qcow2","file":{"filename":"two"}})", true), 5);
    EXPECT_EQ(newer_overlay(image, {}), three);
    add("loop", qcow2("loop", true), 1);
    EXPECT_EQ(newer_overlay(image, {}), three);
}

/// What root has beyond any user, taken from this thread: so it is on NFS with root_squash.
bool give_up_reading_all() {
    __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
    std::array<__user_cap_data_struct, 2> sets{};
    if (::syscall(SYS_capget, &header, sets.data()) != 0) {
        return false;
    }
    const unsigned both = 1U << CAP_DAC_OVERRIDE | 1U << CAP_DAC_READ_SEARCH;
    sets[0].effective &= ~both;
    sets[0].permitted &= ~both;
    return ::syscall(SYS_capset, &header, sets.data()) == 0;
}

TEST_F(Overlay, that_only_its_owner_may_read_counts_too) {
    if (::geteuid() != 0) {
        GTEST_SKIP() << "only root can give a file away";
    }
    const auto image = add("base", "raw", 100);
    const auto newest = add("overlay", qcow2("base", true), 10);
    ASSERT_EQ(::chown(newest.c_str(), 65534, 65534), 0);
    ASSERT_EQ(::chmod(newest.c_str(), 0600), 0);
    std::filesystem::permissions(scratch.path(), std::filesystem::perms(0755));
    std::optional<std::filesystem::path> found;
    std::thread([&] {
        if (give_up_reading_all()) {
            found = newer_overlay(image, {});
        }
    }).join();
    EXPECT_EQ(found, newest);
}

} // namespace
} // namespace twinsite::hypervisor
