// The choice among a host's addresses, and input that cloud-init would ignore.
#include "lib/deploy/subnet.hpp"

#include <twinsite/deploy/cloud_init.hpp>

#include <gmock/gmock.h>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;

TEST(HostAddresses, the_longest_prefix_wins_and_then_a_static_address) {
    Inventory host;
    host.interfaces = {{"office", false, {"10.0.0.1/8", "fd00::9/64"}, {}, {"fd00::9/64"}},
                       {"san", false, {"10.20.0.1/24", "fd00::1/64"}}};
    EXPECT_EQ(address_next_to(host, "10.20.0.101").value_or(HostAddress()).interface, "san");
    EXPECT_EQ(address_next_to(host, "10.21.0.101").value_or(HostAddress()).interface, "office");
    EXPECT_EQ(address_next_to(host, "fd00::101").value_or(HostAddress()).ip, "fd00::1");
    EXPECT_EQ(address_within(host, "fd00::/64").value_or(HostAddress()).ip, "fd00::1");
}

TEST(CloudInit, user_data_needs_a_header) {
    for (const char* good : {"\n#Cloud-Config\n", "#!/bin/sh", "## template: jinja\n#cloud-config",
                             "From: a\nMIME-Version: 1.0", "\x1f\x8b", "#ps1_sysnative"}) {
        EXPECT_EQ(user_data_problem(good), "") << good;
    }
    for (const char* bad : {"", "packages: [a]", "# cloud-config", "# note\n#cloud-config"}) {
        EXPECT_THAT(user_data_problem(bad), HasSubstr("ignores")) << bad;
    }
    EXPECT_EQ(network_config_problem("network:\n  version: 2"), "");
    EXPECT_THAT(network_config_problem("ethernets: {}"), HasSubstr("version"));
}

TEST(CloudInit, a_key_is_decoded) {
    const std::string key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + std::string(43, 'A');
    EXPECT_EQ(public_key_problem("restrict,from=\"a b\" " + key + " me"), "");
    for (std::size_t size = 13; size < key.size(); ++size) {
        EXPECT_THAT(public_key_problem(key.substr(0, size)), HasSubstr("truncated")) << size;
    }
    EXPECT_THAT(public_key_problem("ssh-rsa" + key.substr(11)), HasSubstr("damaged"));
    EXPECT_THAT(public_key_problem(key.substr(1)), HasSubstr("unknown"));
}

} // namespace
} // namespace twinsite::deploy
