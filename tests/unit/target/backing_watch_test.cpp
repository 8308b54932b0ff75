// What a monitor says of the files behind the LUNs, on real file systems.
#include "agents/iscsi-target/health.hpp"
#include "tests/support/dead_file_system.hpp"
#include "tests/support/scratch_directory.hpp"

#include <gtest/gtest.h>

namespace twinsite::iscsi_target {
namespace {

using target::Specification;

Specification with_lun(const std::string& path) {
    Specification wanted;
    wanted.iqn = "iqn.x:red";
    wanted.luns = target::parse_luns("1=" + path).value();
    return wanted;
}

/// As after "mv restored.img lun.img": the target still writes to what it opened.
TEST(LocalBackings, another_file_under_the_path_of_a_lun_is_told) {
    const testing::ScratchDirectory scratch;
    const std::string path = scratch.write("lun", "old").string();
    const Specification wanted = with_lun(path);
    target::SystemBackingInspector inspector;
    LocalBackingWatch watch(scratch.path() / "run", inspector);
    watch.remember(wanted);
    std::filesystem::rename(scratch.write("restored", "new"), path);
    EXPECT_EQ(
        watch.warning(wanted, 80),
        "LUN 1: " + path +
            " was replaced after the target started; new writes will be lost at the next start");
}

TEST(LocalBackings, a_file_server_that_is_dead_holds_no_monitor) {
    const testing::ScratchDirectory scratch;
    const testing::DeadFileSystem dead(scratch.path() / "dead");
    if (!dead.mounted()) {
        GTEST_SKIP() << "needs root and FUSE";
    }
    const std::string path = (dead.path() / "lun").string();
    target::SystemBackingInspector inspector;
    EXPECT_EQ(LocalBackingWatch(scratch.path() / "run", inspector).warning(with_lun(path), 80),
              "LUN 1: " + path + " did not respond in time");
}

TEST(LocalBackings, of_paths_that_are_looked_at_together_only_the_dead_one_is_blamed) {
    const testing::ScratchDirectory scratch;
    const testing::DeadFileSystem dead(scratch.path() / "dead");
    if (!dead.mounted()) {
        GTEST_SKIP() << "needs root and FUSE";
    }
    const std::string before = scratch.write("a", "data").string();
    const std::string hanging = (dead.path() / "lun").string();
    const std::string after = scratch.write("z", "more data").string();
    target::SystemBackingInspector inspector;
    inspector.look_once_at({before, hanging, after});
    EXPECT_EQ(inspector.inspect(before).value().bytes, 4U);
    EXPECT_EQ(inspector.inspect(hanging).error().message, hanging + " did not respond in time");
    EXPECT_EQ(inspector.inspect(after).value().bytes, 9U);
}

TEST(LocalBackings, only_the_paths_that_were_named_are_looked_at_once) {
    const testing::ScratchDirectory scratch;
    const std::string named = scratch.write("named", "data").string();
    const std::string other = scratch.write("other", "data").string();
    const std::string missing = (scratch.path() / "missing").string();
    target::SystemBackingInspector inspector;
    inspector.look_once_at({named, missing});
    EXPECT_EQ(inspector.inspect(missing).error().kind, ErrorKind::not_found);
    EXPECT_TRUE(inspector.inspect(other));
    std::filesystem::remove(named);
    std::filesystem::remove(other);
    EXPECT_TRUE(inspector.inspect(named));
    EXPECT_FALSE(inspector.inspect(other));
}

} // namespace
} // namespace twinsite::iscsi_target
