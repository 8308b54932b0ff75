#include <twinsite/target/aptpl.hpp>

#include <gmock/gmock.h>

namespace twinsite::target {
namespace {

using ::testing::HasSubstr;

std::string two_registrations() {
    const std::string common = "res_all_tg_pt=0\nmapped_lun=2\ntarget_fabric=iSCSI\n"
                               "target_node=iqn.x:red\ntpgt=1\nport_rtpi=1\ntarget_lun=2\n";
    return "PR_REG_START: 0\ninitiator_fabric=iSCSI\ninitiator_node=iqn.x:a\n"
           "initiator_sid=00023d000001\nsa_res_key=18446744073709551615\n"
           "res_holder=1\nres_type=08\nres_scope=00\n" +
           common +
           "PR_REG_END: 0\nPR_REG_START: 1\ninitiator_fabric=iSCSI\ninitiator_node=iqn.x:b\n"
           "sa_res_key=2\nres_holder=0\n" +
           common + "PR_REG_END: 1\n" + '\0';
}

TEST(Aptpl, yields_records_that_lio_can_load) {
    const auto all = parse_aptpl(two_registrations(), "iqn.x:red", 2).value();
    ASSERT_EQ(all.size(), 2U);
    EXPECT_THAT(all[0].record, HasSubstr(",res_type=8,sa_res_key=18446744073709551615,"));
    EXPECT_THAT(all[0].record, HasSubstr(",initiator_sid=00023d000001,"));
    EXPECT_EQ(all[1].initiator, "iqn.x:b");
    for (const std::string& none :
         {empty_aptpl_file(), std::string("No Registrations or Reservations\n") + '\0'}) {
        EXPECT_TRUE(parse_aptpl(none, "iqn.x:red", 2).value().empty());
    }
}

TEST(Aptpl, rejects_a_file_that_is_truncated_anywhere) {
    const std::string text = two_registrations();
    for (std::size_t size = 0; size < text.size(); ++size) {
        EXPECT_FALSE(parse_aptpl(text.substr(0, size), "iqn.x:red", 2)) << size;
        EXPECT_FALSE(parse_aptpl(std::string(size, '\0'), "iqn.x:red", 2)) << size;
    }
}

TEST(Aptpl, rejects_records_that_lio_would_ignore_or_misread) {
    EXPECT_FALSE(parse_aptpl(two_registrations(), "iqn.x:blue", 2));
    EXPECT_FALSE(parse_aptpl(two_registrations(), "iqn.x:red", 3));
    const std::vector<std::pair<std::string, std::string>> edits{
        {"res_holder=1", "res_holder=0"},
        {"res_holder=0", "res_holder=1\nres_type=05"},
        {"res_type=08", "res_type=02"},
        {"key=2", "key=0"},
        {"key=1", "key=11"},
        {"tpgt=1", "tpgt=2"},
        {"mapped_lun=2\n", ""},
        {"x:a", "x:a,tpgt=3"},
        {"PR_REG_END: 0\n", ""},
        {"PR_REG_END: 1\n", ""},
        {"sid=0002", "sid=00\r2"}};
    for (const auto& [from, to] : edits) {
        std::string text = two_registrations();
        EXPECT_FALSE(parse_aptpl(text.replace(text.find(from), from.size(), to), "iqn.x:red", 2))
            << from;
    }
}

} // namespace
} // namespace twinsite::target
