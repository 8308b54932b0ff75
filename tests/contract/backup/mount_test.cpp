// `restore --mount` through the built program and the kernel's FUSE.
#include "tests/support/scratch_directory.hpp"
#include "tests/support/twinsite_run.hpp"

#include <twinsite/backup/store.hpp>
#include <twinsite/base/file.hpp>

#include <gmock/gmock.h>
#include <sys/mount.h>
#include <unistd.h>

#include <fstream>
#include <future>

namespace twinsite::backup {
namespace {

namespace fs = std::filesystem;

/// "" if the read fails.
std::string read_at(const fs::path& file, std::int64_t offset, std::size_t size) {
    std::ifstream stream(file);
    std::string bytes(size, '?');
    stream.seekg(offset).read(bytes.data(), static_cast<std::streamsize>(size));
    return stream ? bytes : "";
}

TEST(BackupMount, reads_and_verifies_only_the_blocks_that_are_needed) {
    if (::geteuid() != 0 || ::access("/dev/fuse", W_OK) != 0) {
        GTEST_SKIP() << "needs root and FUSE";
    }
    const testing::ScratchDirectory scratch;
    const fs::path mount = scratch.path() / "mount";
    const fs::path file = mount / "vda.img";
    fs::create_directory(mount);
    const std::string damaged(block_size, 'd');
    const std::string disk = std::string(block_size, 'a') + std::string(block_size, 'b') + damaged +
                             std::string(block_size, 'e') + "end";
    {
        Session session =
            Session::open("here", {testing::twinsite_program(), "session"}, TWINSITE_VERSION)
                .value();
        Store store(session, scratch.path() / "vm-web");
        ASSERT_TRUE(store.open_for("metro"));
        const Image image =
            image_of({&session, scratch.write("disk", disk)}, "vda", std::ssize(disk));
        ASSERT_TRUE(store.add({"metro", 5, {image}}, false));
        ASSERT_TRUE(store.write_block(digest_of(damaged), std::string(block_size, 'x')));
    }
    auto served = std::async(std::launch::async, [&] {
        return testing::run_twinsite(
            {"restore", "web", "--from", scratch.path(), "--mount", mount});
    });
    SystemClock clock;
    ASSERT_TRUE(poll_until(clock, Deadline::after(clock, Milliseconds(30'000)), Milliseconds(20),
                           [&] { return fs::exists(file); }))
        << served.get().err;
    EXPECT_EQ(fs::file_size(file), disk.size());
    EXPECT_EQ(read_at(file, block_size - 2, 4), "aabb");
    EXPECT_EQ(read_at(file, 4 * block_size - 1, 4), "eend");
    EXPECT_EQ(read_at(file, 2 * block_size + 4096, 4), "");
    EXPECT_FALSE(std::ofstream(file, std::ios::app));
    ASSERT_EQ(::umount2(mount.c_str(), MNT_DETACH), 0);
    const process::Output output = served.get();
    EXPECT_EQ(output.exit_code, 1);
    EXPECT_THAT(output.err, ::testing::HasSubstr("damaged"));
}

} // namespace
} // namespace twinsite::backup
