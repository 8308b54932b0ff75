#include "agents/iscsi-target/grant_access.hpp"
#include "agents/iscsi-target/settings.hpp"
#include "tests/support/fake_clock.hpp"

#include <gtest/gtest.h>

namespace twinsite::iscsi_target {
namespace {

ocf::Request alua_request(ocf::Environment parameters) {
    parameters.insert({{"iqn", "iqn.2026-11.example:red"},
                       {"implementation", "lio"},
                       {"luns", "0=/dev/drbd0 1=/dev/drbd1 2=/dev/drbd2"},
                       {"grant_lun", "0"},
                       {"alua_role", "active"},
                       {"alua_portals", "b=192.0.2.2,[2001:db8::2]:3270 a=192.0.2.1"},
                       {"clients", "iqn.x:A,1,user,/secret"},
                       {"CRM_meta_on_node", "b"}});
    ocf::Environment environment;
    for (const auto& [name, value] : parameters) {
        environment["OCF_RESKEY_" + name] = value;
    }
    return ocf::parse_request(description(), "start", environment, testing::FakeClock()).value();
}

TEST(AluaSettings, give_each_node_its_portals_and_group) {
    const auto wanted = local_specification(alua_request({})).value();
    const auto alua = wanted.alua.value_or(target::Alua{});
    EXPECT_EQ(alua.local, 2U);
    EXPECT_EQ(alua.peer_portals.at(0).text(), "192.0.2.1:3260");
    EXPECT_EQ(wanted.portals.at(1).text(), "[2001:db8::2]:3270");
    EXPECT_EQ(wanted.lun_attributes.at("emulate_pr"), "0");
    EXPECT_EQ(local_specification(alua_request({{"CRM_meta_on_node", "c"}})).error().kind,
              ErrorKind::not_found);
}

TEST(AluaSettings, admit_only_the_client_to_its_lun) {
    const auto request = alua_request({{"allowed_initiators", "iqn.x:b"}});
    const auto wanted = local_specification(request).value();
    const auto policy = grant_settings_of(request.values, wanted).value().policy;
    const target::AccessList expected{{"iqn.x:a", {{1, target::Permission::write}}}};
    EXPECT_EQ(access_list(wanted, policy, {}, ""), expected);
}

TEST(AluaSettings, reject_what_cannot_work) {
    const std::vector<std::pair<std::string, std::string>> changes{
        {"alua_role", ""},
        {"alua_portals", ""},
        {"alua_portals", "b=192.0.2.1"},
        {"alua_portals", "a=192.0.2.1 b=192.0.2.1"},
        {"alua_portals", "b=192.0.2.1 B=192.0.2.2"},
        {"alua_portals", "a=192.0.2.1 b=0.0.0.0"},
        {"alua_portals", "a=192.0.2.1 b="},
        {"alua_portals", "a=192.0.2.1 b=192.0.2.2 c=192.0.2.3"},
        {"portals", "192.0.2.2"},
        {"implementation", "tgt"},
        {"alua_state", "standby"},
        {"lun_attributes", "emulate_pr=1"},
        {"reservation_luns", "1"},
        {"grant_lun", ""},
        {"grant_enforce", "false"},
        {"allowed_initiators", "iqn.x:a"},
        {"clients", "iqn.x:a,0,user,/secret"},
        {"clients", "iqn.x:a,1+3,user,/secret"},
        {"clients", "iqn.x:a,+,user,/secret"},
        {"clients", "iqn.x:a,1,user,password"},
        {"clients", "iqn.x:a,1,user,/secret iqn.x:A,2,user,/secret"}};
    for (const auto& [name, value] : changes) {
        const auto wanted = local_specification(alua_request({{name, value}}));
        ASSERT_FALSE(wanted) << name << "=" << value;
        EXPECT_EQ(wanted.error().kind, ErrorKind::invalid_config) << wanted.error().message;
    }
}

} // namespace
} // namespace twinsite::iscsi_target
