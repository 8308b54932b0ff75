// tgt's protocol and listings, as recorded from 1.0.85.
#include "lib/target/tgt/listing.hpp"
#include "lib/target/tgt/wire.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::target {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(TgtWire, a_request_has_the_daemons_layout) {
    const std::string bytes = tgt::encode({.mode = TgtRequest::Mode::device,
                                           .operation = TgtRequest::Operation::create,
                                           .target = 7,
                                           .lun = 3,
                                           .parameters = "path=/x"});
    ASSERT_EQ(bytes.size(), 120U + 8U); // the daemon needs the zero byte
    EXPECT_EQ(bytes[0], 2);
    EXPECT_EQ(bytes.substr(8, 5), "iscsi");
    EXPECT_EQ(bytes[72], static_cast<char>(128));
    EXPECT_EQ(bytes[76], 7);
    EXPECT_EQ(bytes[88], 3);
    EXPECT_EQ(bytes.substr(120), std::string("path=/x") + '\0');
}

TEST(TgtWire, broken_answers_are_errors) {
    EXPECT_EQ(tgt::decode("abc").error().kind, ErrorKind::protocol);
    EXPECT_EQ(tgt::decode(std::string(8, '\0')).error().kind, ErrorKind::protocol);
    EXPECT_EQ(tgt::decode(std::string(8, '\xff')).error().kind, ErrorKind::protocol);
    EXPECT_EQ(tgt::error_of(4).kind, ErrorKind::not_found);
    EXPECT_EQ(tgt::error_of(999).kind, ErrorKind::internal);
}

constexpr std::string_view recorded = R"(Target 7: iqn.2026-11.example:red
    System information:
        Driver: iscsi
        State: ready
    I_T nexus information:
        I_T nexus: 5
            Initiator: iqn.2010-11.libiscsi:iscsi-perf alias: none
            Connection: 0
                IP Address: 127.0.0.1
    LUN information:
        LUN: 0
            Type: controller
            SCSI ID: IET     00070000
            SCSI SN: beaf70
            Size: 0 MB, Block size: 1
            Online: Yes
            Backing store path: None
        LUN: 3
            Type: disk
            SCSI ID: 60014059985640918b85443831ce617b
            SCSI SN: 99856409-18b8-5443-831c-e617b72efff2
            Size: 17 MB, Block size: 512
            Online: Yes
            Removable media: No
            Prevent removal: No
            Readonly: Yes
            SWP: No
            Thin-provisioning: No
            Backing store type: rdwr
            Backing store path: /tmp/b.img
            Backing store flags: sync
    Account information:
        u
        tt (outgoing)
    ACL information:
        ALL
        iqn.x:a
)";

bool all_exist(std::int64_t) {
    return true;
}

TEST(TgtListing, is_taken_apart) {
    const auto targets = tgt::parse_targets(recorded, all_exist);
    ASSERT_EQ(targets.size(), 1U);
    EXPECT_EQ(targets[0].id, 7);
    EXPECT_EQ(targets[0].name, "iqn.2026-11.example:red");
    ASSERT_EQ(targets[0].luns.size(), 1U);
    EXPECT_EQ(targets[0].luns[0].number, 3U);
    EXPECT_EQ(targets[0].luns[0].path, "/tmp/b.img");
    EXPECT_TRUE(targets[0].luns[0].read_only);
    EXPECT_EQ(targets[0].luns[0].block_size, "512");
    EXPECT_THAT(targets[0].connections, ElementsAre(std::pair<std::uint64_t, std::uint32_t>(5, 0)));
    EXPECT_THAT(targets[0].incoming_users, ElementsAre("u"));
    EXPECT_THAT(targets[0].outgoing_users, ElementsAre("tt"));
    EXPECT_THAT(targets[0].access, ElementsAre("ALL", "iqn.x:a"));
}

TEST(TgtListing, survives_anything) {
    EXPECT_THAT(tgt::parse_targets("", all_exist), IsEmpty());
    EXPECT_THAT(tgt::parse_targets("    LUN: 4\n", all_exist), IsEmpty());
    for (std::size_t cut = 0; cut < recorded.size(); ++cut) {
        EXPECT_LE(tgt::parse_targets(recorded.substr(0, cut), all_exist).size(), 1U);
    }
    EXPECT_THAT(tgt::parse_portals_listing("Portal: 0.0.0.0:3260,1\nPortal: [::]:3260,1\nx\n"),
                ElementsAre("0.0.0.0:3260", "[::]:3260"));
}

} // namespace
} // namespace twinsite::target
