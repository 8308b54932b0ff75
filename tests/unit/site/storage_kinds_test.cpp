// The capabilities of the kinds of storage, and what a disk keeps when it is copied between them.
#include "tests/support/topologies.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/site/storage.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace twinsite::site {
namespace {

TEST(StorageKinds, the_manual_states_their_capabilities) {
    const std::vector<std::pair<std::string, bool Capabilities::*>> rows{
        {"Serves hosts without a replica", &Capabilities::fails_over},
        {"iSCSI: grants and external servers", &Capabilities::iscsi},
        {"Hosts have several paths", &Capabilities::several_paths},
        {"Disks are image files", &Capabilities::image_files},
        {"Guests open a block device of the host", &Capabilities::block_device},
        {"VMs can share a disk", &Capabilities::shared_disks},
        {"Requires `cache='none'`", &Capabilities::needs_direct_io}};
    std::string table = "| Capability |";
    for (const Capabilities& each : all_capabilities()) {
        table.append(" ").append(each.kind).append(" |");
    }
    table += "\n|---|---|---|---|---|\n";
    for (const auto& [title, capability] : rows) {
        table += "| " + title + " |";
        for (const Capabilities& each : all_capabilities()) {
            table += each.*capability ? " yes |" : " no |";
        }
        table += "\n";
    }
    EXPECT_THAT(read_file(TWINSITE_SOURCE_DIR "/docs/admin/storage-kinds.md").value(),
                ::testing::HasSubstr(table + "\n"));
}

TEST(StorageKinds, a_copy_keeps_format_and_encryption_or_is_refused) {
    const Lun volumes = testing::example_topology().luns.front();
    Lun files = volumes;
    files.datastore = true;
    const auto copy = [&](const char* format, bool encrypted, const Lun& to) {
        Xml source{
            "source", {{"protocol", "iscsi"}, {"name", "iqn.2026-11.com.example:old/0"}}, {}};
        if (encrypted) {
            source.add({"encryption", {{"format", "luks"}}, {}});
        }
        const Xml disk{
            "disk",
            {{"type", "network"}, {"device", "disk"}},
            {{"driver", {{"type", format}}, {}}, source, {"target", {{"dev", "vda"}}, {}}}};
        return copied_disk(disk, volumes, to, to.volumes.front(), to.datastore ? "a.qcow2" : "");
    };
    EXPECT_EQ(copy("qcow2", false, volumes).value().child("driver")->get("type"), "qcow2");
    EXPECT_NE(copy("raw", true, volumes).value().child("source")->child("encryption"), nullptr);
    EXPECT_EQ(copy("raw", false, files).value().child("driver")->get("type"), "qcow2");
    EXPECT_FALSE(copy("qcow2", false, files));
    EXPECT_FALSE(copy("raw", true, files));
}

} // namespace
} // namespace twinsite::site
