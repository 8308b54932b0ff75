// From the CIB to the published state. tests/host/daemon covers the real host and Pacemaker.
#include "tests/support/fake_host.hpp"
#include "twinsited/readiness_watch.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::daemon {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Key;

HostNeeds needs_of_node_a(const std::string& constraint, const std::string& meta = {}) {
    const std::string cib = R"(<configuration><nodes><node uname='a'><instance_attributes>
        <nvpair name='site' value='east'/></instance_attributes></node></nodes><resources>
        <primitive id='vm_x' provider='twinsite' type='vm'><instance_attributes>
          <nvpair name='config' value='x.xml'/><nvpair name='migration_tls' value='true'/>
          </instance_attributes><meta_attributes><nvpair name='allow-migrate' value='true'/>)" +
                            meta + R"(</meta_attributes></primitive>
        <clone><primitive id='initiator_red' provider='twinsite'><instance_attributes>
          <nvpair name='alua_portals' value='a=192.0.2.1:3260,[2001:db8::1]:3260 b=192.0.2.2:3260'/>
        </instance_attributes></primitive></clone></resources><constraints>)" +
                            constraint + "</constraints></configuration>";
    return parse_host_needs(
               cib, "a",
               [](const std::string& /*file*/) {
                   hypervisor::Definition definition;
                   definition.interfaces = {{"bridge", "br0"}, {"bridge", "ovs", true}};
                   return Result<hypervisor::Definition>(definition);
               })
        .value();
}

TEST(HostNeeds, follow_from_the_vms_and_luns) {
    const HostNeeds needs = needs_of_node_a("");
    EXPECT_THAT(needs.libvirt_uris, ElementsAre("qemu:///system"));
    EXPECT_THAT(needs.transports, ElementsAre("tls"));
    EXPECT_THAT(needs.tls_services, ElementsAre("libvirt", "qemu"));
    EXPECT_THAT(needs.bridges, ElementsAre(Key("br0")));
    EXPECT_THAT(needs.multipath_luns, ElementsAre("red"));
    EXPECT_EQ(needs.storage_addresses.at("red").size(), 3U);
}

TEST(HostNeeds, omit_a_vm_only_if_it_is_disabled_or_permanently_kept_off_the_host) {
    const auto unless = [](const std::string& test) {
        return "<rsc_location rsc='vm_x'><rule score='-INFINITY'><expression operation='ne' " +
               test + "/></rule></rsc_location>";
    };
    const std::string at_home = unless("attribute='site' value='site' value-source='meta'");
    const struct {
        std::string constraint;
        std::string meta;
        bool needed;
    } cases[] = {{"", "<nvpair name='target-role' value='Stopped'/>", false},
                 {"<rsc_location node='a' score='-INFINITY'><resource_set><resource_ref id='vm_x'/>"
                  "</resource_set></rsc_location>",
                  "", false},
                 {"<rsc_location rsc='vm_x' node='b' score='-INFINITY'/>", "", true},
                 {"<rsc_location id='cli-ban' rsc='vm_x' node='a' score='-INFINITY'/>", "", true},
                 {"<rsc_location rsc-pattern='^(vm_.*)$' node='a' score='-INFINITY'/>", "", true},
                 {unless("attribute='#uname' value='a'"), "", true},
                 {unless("attribute='#uname' value='b'"), "", false},
                 {at_home, "<nvpair name='site' value='east'/>", true},
                 {at_home, "<nvpair name='site' value='west'/>", false}};
    for (const auto& each : cases) {
        EXPECT_EQ(!needs_of_node_a(each.constraint, each.meta).libvirt_uris.empty(), each.needed)
            << each.constraint << each.meta;
    }
}

class HostFaults : public ::testing::Test {
protected:
    [[nodiscard]] std::vector<std::string> faults() const {
        std::vector<std::string> texts;
        for (const HostFault& fault : host_faults(needs, facts)) {
            texts.push_back(fault.text);
        }
        return texts;
    }
    static network::IpAddress ip(const char* text) {
        return network::parse_ip_address(text).value();
    }

    HostNeeds needs = needs_of_node_a("");
    HostFacts facts{.unix_time = 1000};
};

TEST_F(HostFaults, name_the_cause_and_the_remedy) {
    EXPECT_THAT(faults(), IsEmpty());
    facts.certificates = {{"server.pem", true, 999}, {"ca.pem", false, 1001}};
    facts.silent_libvirts = {"qemu:///system"};
    facts.listening_ports = std::set<unsigned>{22, 16509};
    facts.missing_bridges = {"br0"};
    EXPECT_THAT(
        faults(),
        ElementsAre("server.pem expired on 1970-01-01; run twinsite certificate renew --yes",
                    HasSubstr("does not respond"), HasSubstr("port 16514 is closed"),
                    "the bridge br0, which vm_x needs, is missing; create it"));
}

TEST_F(HostFaults, are_preceded_by_a_warning_for_a_certificate) {
    constexpr std::int64_t day = 86400;
    EXPECT_EQ(expiry_warning({{"own.pem", false, 100 * day}}, 39 * day), "");
    EXPECT_EQ(expiry_warning({{"own.pem", false, 100 * day}}, 41 * day),
              "own.pem expires on 1970-04-11; install a new one");
}

TEST_F(HostFaults, include_the_storage_network_only_when_no_fabric_is_left) {
    const HostFacts::Address dead{ip("192.0.2.9"), 24, "eth1", "has no carrier"};
    const HostFacts::Address other{ip("198.51.100.9"), 24, "eth0"};
    facts.addresses = std::vector{dead, other, {ip("2001:db8::9"), 64, "eth2"}};
    EXPECT_THAT(faults(), IsEmpty());
    facts.addresses = std::vector{dead, other};
    EXPECT_THAT(faults(), ElementsAre(HasSubstr("eth1 has no carrier")));
    facts.addresses = std::vector{other};
    EXPECT_THAT(faults(), IsEmpty());
    facts.storage_address = dead.address;
    EXPECT_THAT(faults(), ElementsAre(HasSubstr("192.0.2.9 is missing")));
}

TEST_F(HostFaults, do_not_include_a_lun_that_is_down_for_every_host) {
    EXPECT_FALSE(lacks_paths({{"a", "p=down q=down"}, {"b", "p=down q=down"}}, "a"));
    EXPECT_FALSE(lacks_paths({{"a", "p=down q=up"}, {"b", "p=up q=up"}}, "a"));
    EXPECT_FALSE(lacks_paths({{"b", "p=up q=up"}}, "a"));
    EXPECT_TRUE(lacks_paths({{"a", "p=down q=down"}, {"b", "p=down q=up"}}, "a"));
}

class ReadinessStates : public ::testing::Test {
protected:
    std::string at(int seconds, const std::optional<std::vector<HostFault>>& faults) {
        published = history.next(published, faults, std::chrono::seconds(120),
                                 TimePoint() + std::chrono::seconds(seconds));
        return published.state;
    }

    const std::vector<HostFault> fit{};
    const std::vector<HostFault> slow{{"libvirt", Milliseconds(15'000)}};
    ReadinessHistory history;
    Readiness published;
};

TEST_F(ReadinessStates, a_host_settles_after_it_joins_and_after_each_fault) {
    EXPECT_EQ(at(0, std::nullopt), "settling");
    EXPECT_EQ(at(1, slow), "unready");
    EXPECT_EQ(at(10, fit), "settling");
    EXPECT_EQ(at(129, fit), "settling");
    EXPECT_EQ(at(130, slow), "settling");
    EXPECT_EQ(at(132, fit), "ready");
    published = {};
    EXPECT_EQ(at(140, fit), "settling");
    EXPECT_EQ(at(260, fit), "ready");
}

TEST_F(ReadinessStates, a_ready_host_stays_ready_across_a_restart_and_a_slow_answer) {
    published = {"ready"};
    EXPECT_EQ(at(0, std::nullopt), "ready");
    EXPECT_EQ(at(1, slow), "ready");
    EXPECT_EQ(at(14, fit), "ready");
    EXPECT_EQ(at(16, slow), "ready");
    EXPECT_EQ(at(31, slow), "unready");
    EXPECT_EQ(published.reason, "libvirt");
    EXPECT_EQ(at(33, fit), "settling");
}

TEST_F(ReadinessStates, only_changes_are_written_and_settled_is_removed_first) {
    testing::FakeClock clock;
    testing::FakeHost host(clock);
    std::vector<std::string> calls;
    host.programs = [&](const std::vector<std::string>& words) {
        calls.push_back(words[2] + " " + words[3]);
        return process::Output();
    };
    const Deadline deadline = Deadline::after(clock, Milliseconds(1000));
    EXPECT_TRUE(publish_readiness({"ready"}, {"ready"}, host, deadline));
    EXPECT_TRUE(publish_readiness({"ready"}, {"unready", "why"}, host, deadline));
    EXPECT_THAT(calls, ElementsAre("--name=twinsite-readiness-reason --update=why",
                                   "--name=twinsite-settled --delete",
                                   "--name=twinsite-readiness --update=unready"));
}

} // namespace
} // namespace twinsite::daemon
