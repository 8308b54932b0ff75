// Who has a device open, in a /proc of our own making.
#include "tests/support/dead_file_system.hpp"
#include "tests/support/scratch_directory.hpp"

#include <twinsite/block/holders.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <chrono>
#include <map>

namespace twinsite::block {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class Holders : public ::testing::Test {
protected:
    void opens(const std::string& process, const std::filesystem::path& file) {
        static_cast<void>(scratch.write("proc/" + process + "/comm", "qemu\n"));
        const auto folder = scratch.path() / "proc" / process / "fd";
        std::filesystem::create_directories(folder);
        std::filesystem::create_symlink(file, folder / std::to_string(++count));
    }
    /// The node of a block device that no kernel has.
    std::filesystem::path device(const std::string& folder) {
        const auto node = scratch.path() / folder / "lun0";
        std::filesystem::create_directories(node.parent_path());
        return ::mknod(node.c_str(), S_IFBLK | 0600, makedev(240, 9)) == 0
                   ? node
                   : std::filesystem::path();
    }
    std::vector<std::string> all() { return holders(240, 9, scratch.path()); }

    testing::ScratchDirectory scratch;
    int count = 2;
};

TEST_F(Holders, names_the_process_that_has_it_open) {
    const auto node = device("dev");
    if (node.empty()) {
        GTEST_SKIP() << "this user may make no device nodes";
    }
    opens("812", node);
    opens("813", "/dev/null");
    opens("814", "socket:[4711]");
    EXPECT_THAT(all(), ElementsAre("qemu (pid 812)"));
}

/// Any process may have a file open on a server that no longer answers.
TEST_F(Holders, does_not_wait_for_a_dead_file_server) {
    const testing::DeadFileSystem server(scratch.path() / "nfs");
    if (!server.mounted()) {
        GTEST_SKIP() << "needs root and FUSE";
    }
    opens("900", server.path() / "file");
    const auto before = std::chrono::steady_clock::now();
    EXPECT_THAT(all(), IsEmpty());
    EXPECT_LT(std::chrono::steady_clock::now() - before, std::chrono::seconds(20));
}

/// A volume group of the guest's, with a snapshot, which lies on its volume.
TEST_F(Holders, tells_what_is_mapped_on_a_device_from_the_top_down) {
    for (const auto& [device, name] : std::map<std::string, std::string>{
             {"dm-3", "guest-data"}, {"dm-4", "guest-data--snapshot"}, {"dm-5", "guest-swap"}}) {
        static_cast<void>(scratch.write("sys/block/" + device + "/dm/name", name + "\n"));
    }
    for (const char* holder : {"dev/block/147:0/holders/dm-3", "dev/block/147:0/holders/dm-5",
                               "dev/block/147:0/holders/md0", "block/dm-3/holders/dm-4"}) {
        std::filesystem::create_directories(scratch.path() / "sys" / holder);
    }
    const auto names = mappings_above("147:0", scratch.path());
    EXPECT_THAT(
        names, ::testing::UnorderedElementsAre("guest-data--snapshot", "guest-data", "guest-swap"));
    EXPECT_LT(std::find(names.begin(), names.end(), "guest-data--snapshot"),
              std::find(names.begin(), names.end(), "guest-data"));
    EXPECT_THAT(mappings_above("147:1", scratch.path()), IsEmpty());
}

/// As device mapper does.
class Dmsetup final : public process::CommandRunner {
public:
    std::string open{};
    Result<process::Output> run(const process::Command& command, const Deadline&) override {
        process::Output output;
        output.exit_code = command.argv.back() == open ? 1 : 0;
        return output;
    }
};

TEST_F(Holders, takes_away_only_what_nobody_has_open) {
    for (const auto& [device, name] :
         std::map<std::string, std::string>{{"dm-3", "guest-data"}, {"dm-5", "guest-swap"}}) {
        static_cast<void>(scratch.write("sys/block/" + device + "/dm/name", name + "\n"));
        std::filesystem::create_directories(scratch.path() / "sys/dev/block/147:0/holders" /
                                            device);
    }
    Dmsetup dmsetup;
    dmsetup.open = "guest-data";
    SystemClock clock;
    EXPECT_THAT(remove_unused_mappings("147:0", dmsetup, Deadline::after(clock, Milliseconds(1000)),
                                       scratch.path()),
                ::testing::ElementsAre("guest-swap"));
}

TEST_F(Holders, stops_only_arrays_that_the_host_has_never_written) {
    for (const auto& [array, state] :
         std::map<std::string, std::string>{{"md126", "clean"}, {"md127", "inactive"}}) {
        static_cast<void>(scratch.write("sys/block/" + array + "/md/array_state", state + "\n"));
        std::filesystem::create_directories(scratch.path() / "sys/dev/block/8:16/holders" / array);
    }
    EXPECT_THAT(stop_unused_arrays("8:16", scratch.path()), ElementsAre("md127"));
}

} // namespace
} // namespace twinsite::block
