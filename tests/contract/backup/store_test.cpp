// Through the built program, with files for disks.
#include "tests/support/scratch_directory.hpp"
#include "tests/support/twinsite_run.hpp"

#include <twinsite/backup/mirror_writer.hpp>
#include <twinsite/backup/store.hpp>
#include <twinsite/backup/transfer.hpp>
#include <twinsite/base/file.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

namespace twinsite::backup {
namespace {

namespace fs = std::filesystem;

class BackupStore : public ::testing::Test {
protected:
    void SetUp() override { ASSERT_TRUE(store.open_for("metro")); }

    Contents contents() {
        return {"metro",
                5,
                {image_of({&session, scratch.write("disk", disk)}, "vda", std::ssize(disk))}};
    }
    /// Into the middle of a file, whose ends have to stay. The digest of it, or the error.
    std::string restored(std::int64_t number) {
        const auto file = scratch.write("new", std::string(disk.size() + 2, '#'));
        const auto done =
            write_image(store.images(store.manifest(number).value()).at(0), {&session, file, 1});
        const std::string all = read_file(file, 2 * disk.size()).value();
        EXPECT_TRUE(all.starts_with('#') && all.ends_with('#'));
        return done ? digest_of(all.substr(1, disk.size())) : done.error().message;
    }
    [[nodiscard]] std::vector<fs::path> blocks() const {
        std::vector<fs::path> all;
        for (const auto& entry : fs::recursive_directory_iterator(folder / "blocks")) {
            if (entry.is_regular_file()) {
                all.push_back(entry);
            }
        }
        return all;
    }

    testing::ScratchDirectory scratch;
    fs::path folder = scratch.path() / "vm-web";
    Session session =
        Session::open("here", {testing::twinsite_program(), "session"}, TWINSITE_VERSION).value();
    Store store{session, folder};
    std::string disk = std::string(2 * block_size + 512, '\0');
};

TEST_F(BackupStore, what_is_kept_restores_after_any_changes_and_with_any_clock) {
    std::mt19937 random(27); // NOLINT(cert-msc32-c,cert-msc51-cpp): the same on every run
    std::map<std::int64_t, std::string> digests;
    for (std::int64_t number = 1; number <= 6; ++number) {
        disk[random() % disk.size()] = 'x';
        digests[number] = digest_of(disk);
        Contents now = contents();
        now.time = 100 - number;
        const auto added = store.add(now, false).value();
        EXPECT_TRUE(number == 1 || added.new_bytes == block_size);
        ASSERT_TRUE(store.prune(2));
        const auto kept = store.numbers().value();
        EXPECT_EQ(kept.back(), number);
        EXPECT_EQ(restored(kept.front()), digests[std::max<std::int64_t>(number - 1, 1)]);
    }
    EXPECT_EQ(blocks().size(), 4U);
    ASSERT_TRUE(store.add(contents(), true));
    EXPECT_EQ(store.manifest(6)->disks, store.manifest(7)->disks) << "incremental equals full";
}

TEST_F(BackupStore, a_damaged_block_is_found_and_a_full_backup_mends_it) {
    ASSERT_TRUE(store.add(contents(), false));
    for (const fs::path& block : blocks()) {
        ASSERT_TRUE(replace_file(block, std::string(fs::file_size(block), 'x')));
        EXPECT_THAT(restored(1), ::testing::HasSubstr("damaged"));
        EXPECT_FALSE(store.verify(*store.manifest(1)));
        ASSERT_TRUE(store.add(contents(), true));
        EXPECT_TRUE(store.verify(*store.manifest(1)));
    }
}

TEST_F(BackupStore, no_changed_or_shortened_manifest_is_believed) {
    ASSERT_TRUE(store.add(contents(), false) && store.add(contents(), false));
    const std::string text = read_file(folder / "000002.manifest").value();
    for (std::size_t at = 0; at < text.size(); ++at) {
        std::string changed = text;
        changed[at] ^= 1;
        EXPECT_FALSE(parse_manifest(changed) || parse_manifest(text.substr(0, at))) << at;
    }
    EXPECT_FALSE(parse_manifest(to_text({"metro", 1, {{"vda", 512, {"../../../etc/shadow"}}}})));
    fs::resize_file(folder / "000002.manifest", 30);
    EXPECT_FALSE(store.prune(1));
    EXPECT_EQ(restored(1), digest_of(disk)) << "the last good one stays";
}

TEST_F(BackupStore, a_disk_that_ends_early_is_no_backup_and_files_of_others_stay) {
    Contents larger = contents();
    fs::resize_file(scratch.path() / "disk", block_size + 1);
    EXPECT_FALSE(store.add(larger, false));
    EXPECT_TRUE(store.numbers()->empty());
    const fs::path theirs = blocks().at(0).string() + ".par2";
    ASSERT_TRUE(replace_file(theirs, "") && store.prune(1));
    EXPECT_THAT(blocks(), ::testing::ElementsAre(theirs));
}

TEST_F(BackupStore, a_block_found_damaged_is_not_reused) {
    disk[block_size] = 'x';
    ASSERT_TRUE(store.add(contents(), false));
    const std::string digest = store.manifest(1)->disks.at(0).digests.at(1);
    fs::resize_file(folder / "blocks" / digest.substr(0, 2) / digest, 0);
    EXPECT_THAT(store.verify(*store.manifest(1)).error().message,
                ::testing::EndsWith("affects vda bytes 4194304-8388607"));
    EXPECT_EQ(store.add(contents(), false)->new_bytes, block_size);
    EXPECT_EQ(restored(1), digest_of(disk));
}

TEST_F(BackupStore, a_newer_manifest_is_refused_by_name_and_never_pruned) {
    ASSERT_TRUE(store.add(contents(), false));
    disk.assign(disk.size(), 'x');
    ASSERT_TRUE(store.add(contents(), false));
    ASSERT_TRUE(replace_file(folder / "000001.manifest", "twinsite-backup 2\nanything"));
    const Status pruned = store.prune(1);
    ASSERT_FALSE(pruned);
    EXPECT_THAT(pruned.error().message,
                ::testing::ContainsRegex("000001.manifest.*format version 2"));
    EXPECT_EQ(store.numbers()->size(), 2U);
    EXPECT_EQ(blocks().size(), 4U);
}

TEST_F(BackupStore, only_differing_pieces_are_written_even_in_an_unaligned_slice) {
    const auto file = scratch.write("target", std::string(512, '#') + disk);
    disk[5000] = disk[20000] = disk[block_size + 70000] = 'x';
    const Image image = contents().images.front();
    const MirrorTarget target{{{{&session, file, 512}, 65536}}};
    EXPECT_EQ(estimate_writes(image, target)->front().written_bytes, 2 * 65536);
    EXPECT_EQ(write_mirror(image, target).value(), 3 * 4096);
    EXPECT_TRUE(read_file(file, 2 * disk.size()).value() == std::string(512, '#') + disk);
}

TEST_F(BackupStore, a_difference_on_the_other_replica_counts) {
    const Image image = contents().images.front();
    const auto promoted = scratch.write("promoted", disk);
    disk[9] = 'x';
    const MirrorTarget target{{{{&session, promoted}}, {{&session, scratch.write("peer", disk)}}}};
    const auto estimates = estimate_writes(image, target).value();
    EXPECT_EQ(estimates[0].written_bytes, 4096);
    EXPECT_EQ(estimates[0].differing_bytes, 0);
    EXPECT_EQ(estimates[1].differing_bytes, 4096);
    EXPECT_FALSE(write_mirror(image, target)) << "nothing replicates between two files";
}

TEST_F(BackupStore, a_parallel_transfer_stores_each_block_once) {
    disk.assign(17 * block_size + 512, 'x');
    disk[3 * block_size] = 'y';
    disk.replace(0, block_size, block_size, '\0');
    Transfer transfer{{&session, scratch.write("disk", disk)}, "vda", std::ssize(disk)};
    transfer.open_source = transfer.open_store = [] { return Session::over("worker", answer); };
    for (const bool same_host : {true, false}) {
        transfer.same_host = same_host;
        std::ranges::for_each(blocks(), remove_file);
        const Transferred copied = transfer_blocks(transfer, store).value();
        EXPECT_EQ(copied.new_bytes, 3 * block_size + 512);
        EXPECT_EQ(blocks().size(), 4U);
        EXPECT_EQ(restored(store.add({"metro", 5, {copied.image}}, false)->number),
                  digest_of(disk));
    }
    fs::resize_file(transfer.source.path, 9 * block_size);
    EXPECT_FALSE(transfer_blocks(transfer, store));
}

TEST_F(BackupStore, readers_share_the_lock_and_exclude_a_writer) {
    const std::string file = scratch.path() / "lock";
    EXPECT_TRUE(session.lock_shared(file, {}) && session.lock_shared(file, {}));
    EXPECT_FALSE(session.lock(file, {}));
    EXPECT_FALSE(session.lock_shared(folder / "lock", {}));
}

TEST_F(BackupStore, restores_to_files_without_a_cluster) {
    disk[1] = disk.back() = 'x';
    Contents saved = contents();
    saved.files["web.xml"] = "<domain/>";
    ASSERT_TRUE(store.add(saved, false));
    const fs::path copy = scratch.path() / "vm-copy"; // the original is locked
    fs::copy(folder, copy, fs::copy_options::recursive);
    const auto restore = [&](Session::Words more) {
        more.insert(more.begin(),
                    {testing::twinsite_program(), "--topology", scratch.path() / "none" / "none",
                     "restore", "vm:copy", "--from", scratch.path()});
        const Status done = session.execute(more);
        return done ? "" : done.error().message;
    };
    const fs::path raw = scratch.path() / "vda.raw";
    EXPECT_EQ(restore({"--config-to", scratch.path()}), "");
    EXPECT_EQ(read_file(scratch.path() / "web.xml").value(), "<domain/>");
    EXPECT_EQ(restore({"--to", raw, "--yes"}), "");
    EXPECT_TRUE(read_file(raw, 2 * disk.size()).value() == disk);
    EXPECT_THAT(restore({"--to", raw, "--yes"}), ::testing::HasSubstr("already exists"));

    const std::string digest = store.manifest(1)->disks.at(0).digests.at(0);
    fs::remove(copy / "blocks" / digest.substr(0, 2) / digest);
    fs::remove(raw);
    EXPECT_THAT(restore({"--to", raw, "--yes"}), ::testing::HasSubstr(digest));
    EXPECT_FALSE(fs::exists(raw));
    EXPECT_THAT(restore({"--to", raw, "--yes", "--skip-damaged"}),
                ::testing::HasSubstr("zeros in place of vda bytes 0-4194303"));
    disk[1] = 0;
    EXPECT_TRUE(read_file(raw, 2 * disk.size()).value() == disk);
}

} // namespace
} // namespace twinsite::backup
