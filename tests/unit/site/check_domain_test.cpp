// Findings about a domain XML.
#include "tests/support/topologies.hpp"

#include <twinsite/site/check.hpp>
#include <twinsite/site/times.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;
using twinsite::testing::example_topology;

bool has(const std::vector<Finding>& findings, std::string_view code) {
    return std::ranges::count(findings, code, &Finding::code) > 0;
}

class Domain : public ::testing::Test {
protected:
    Topology topology = example_topology();
    Xml domain{"domain", {}, {}};
    void SetUp() override {
        domain.add({"memory", {{"unit", "MiB"}}, {}, "16"});
        disk({"source",
              {{"protocol", "iscsi"}, {"name", "iqn.2026-11.example:red/0"}},
              {{"host", {{"name", "10.77.2.101"}, {"port", "3260"}}, {}}}});
    }
    void disk(Xml source, const std::string& device = "disk") {
        Xml& xml = domain.ensure("devices").add({"disk", {{"device", device}}, {}});
        xml.add(std::move(source));
    }
    [[nodiscard]] std::vector<Finding> findings() const {
        return check_domain(topology, topology.vms[0], domain);
    }
};

TEST_F(Domain, on_its_lun_is_fine) {
    EXPECT_TRUE(findings().empty());
}

TEST_F(Domain, vm_disk_not_on_lun) {
    disk({"source", {{"file", "/var/lib/libvirt/images/x.img"}}, {}});
    EXPECT_TRUE(has(findings(), "vm-disk-not-on-lun"));
}

TEST_F(Domain, a_disk_on_another_vms_lun_is_not_on_its_lun) {
    disk({"source",
          {{"protocol", "iscsi"}, {"name", "iqn.2026-11.example:blue/0"}},
          {{"host", {{"name", "10.77.2.102"}}, {}}}});
    EXPECT_TRUE(has(findings(), "vm-disk-not-on-lun"));
}

TEST_F(Domain, a_cd_drive_is_no_disk) {
    disk({"source", {{"file", "/x.iso"}}, {}}, "cdrom");
    EXPECT_TRUE(findings().empty());
}

TEST_F(Domain, its_lun_is_told_from_everything_that_looks_like_it) {
    const std::string session = "/dev/disk/by-path/ip-10.77.2.101:3260-iscsi-";
    const struct {
        std::string device;
        bool with_target;
        bool converged;
    } cases[]{
        {session + "iqn.2026-11.example:red-lun-0", true, false},
        {session + "iqn.2026-11.example:red-lun-0-part2", true, false},
        {"/dev/disk/by-path/pci-0000:05:00.0-" + session.substr(18) +
             "iqn.2026-11.example:red-lun-0",
         true, false},
        {session + "iqn.2026-11.example:red-lun-05", false, false},
        {session + "iqn.2026-11.example:red-lun-1", false, false},
        {session + "iqn.2026-11.example:red-lun-0-partial", false, false},
        {session + "iqn.2026-11.example:redder-lun-0", false, false},
        {"/dev/disk/by-path/ip-192.0.2.7:3260-iscsi-iqn.2026-11.example:red-lun-0", false, false},
        {"/dev/disk/by-path/ip-110.77.2.101:3260-iscsi-iqn.2026-11.example:red-lun-0", false,
         false},
        {"/dev/drbd0", false, true},
        {"/dev/drbd/by-res/red/0", false, true},
        {"/dev/drbd/by-res/red", false, true},
        {"/dev/drbd/by-res/red/1", false, false},
        {"/dev/drbd/by-res/blue/0", false, false},
        {"/dev/drbd1", false, false},
        {"/dev/drbd00", false, false},
        {"", false, false}};
    const Topology converged = testing::converged_topology();
    for (const auto& each : cases) {
        Xml with_one_disk{"domain", {}, {}};
        with_one_disk.ensure("devices")
            .add({"disk", {{"device", "disk"}}, {}})
            .add({"source", {{"dev", each.device}}, {}});
        EXPECT_EQ(check_domain(topology, topology.vms[0], with_one_disk).empty(), each.with_target)
            << each.device;
        EXPECT_EQ(check_domain(converged, converged.vms[0], with_one_disk).empty(), each.converged)
            << each.device << " (converged)";
    }
}

TEST_F(Domain, the_mirror_device_of_a_lun_with_a_target_names_the_target_to_use) {
    disk({"source", {{"dev", "/dev/drbd0"}}, {}});
    ASSERT_EQ(findings().size(), 1U);
    EXPECT_EQ(findings()[0].code, "vm-disk-not-on-lun");
    EXPECT_NE(findings()[0].remedy.find("iqn.2026-11.example:red/0"), std::string::npos);
}

TEST_F(Domain, memory_in_every_unit) {
    const struct {
        const char* unit;
        const char* amount;
        const char* says; ///< "": nothing
    } cases[]{{"GB", "4", "may use 3815 MiB"},
              {"TiB", "1", "may use 1048576 MiB"},
              {"gib", "1", "may use 1024 MiB"},
              {"KiB", "16385", "may use 17 MiB"},
              {"", "16384", ""},
              {"mb", "16", ""},
              {"bytes", "16777216", ""},
              {"stones", "1", "\"stones\" is not a memory unit"},
              {"MiB", "much", "\"much\" is not a whole number"}};
    for (const auto& each : cases) {
        *domain.child("memory") = {"memory", {{"unit", each.unit}}, {}, each.amount};
        const auto found = findings();
        ASSERT_EQ(found.empty(), std::string(each.says).empty()) << each.unit;
        if (!found.empty()) {
            EXPECT_NE(found[0].problem.find(each.says), std::string::npos) << found[0].problem;
        }
    }
}

TEST_F(Domain, vm_disk_unsafe_names_the_guest) {
    const struct {
        const char* attribute;
        const char* value;
        const char* says; ///< "": nothing
    } cases[]{{"cache", "unsafe", "rot has cache='unsafe'"},
              {"cache", "none", ""},
              {"cache", "directsync", ""},
              {"error_policy", "ignore", "rot has error_policy='ignore'"},
              {"rerror_policy", "ignore", "rot has rerror_policy='ignore'"},
              {"error_policy", "report", "reaches it as an I/O error"},
              {"error_policy", "enospace", "reaches it as an I/O error"},
              {"error_policy", "stop", ""}};
    Xml& disk = domain.child("devices")->children.front();
    for (const auto& each : cases) {
        disk.ensure("driver") = {"driver", {{"name", "qemu"}, {each.attribute, each.value}}, {}};
        const auto found = findings();
        ASSERT_EQ(found.empty(), std::string(each.says).empty()) << each.value;
        if (!found.empty()) {
            EXPECT_EQ(found[0].code, "vm-disk-unsafe");
            EXPECT_THAT(found[0].problem, HasSubstr(each.says));
        }
    }
}

TEST_F(Domain, the_kernels_initiator_has_to_wait_as_long_as_a_lun_may_need_to_move) {
    const auto problem = [&](const InitiatorTimeouts& timeout) -> std::string {
        const auto found = check_initiator(topology, topology.vms[0], domain, timeout);
        return found.empty() ? "" : found[0].problem;
    };
    EXPECT_EQ(problem({.configured_s = 5}), "") << "qemu's own initiator";
    disk({"source",
          {{"dev", "/dev/disk/by-path/ip-10.77.2.101:3260-iscsi-iqn.2026-11.example:red-lun-0"}},
          {}});
    EXPECT_THAT(problem({.configured_s = 5}), HasSubstr("rot uses red through the kernel's"));
    EXPECT_EQ(problem({}), "") << "open-iscsi's default";
    EXPECT_EQ(problem({.configured_s = -1}), "");
    EXPECT_NE(problem({.by_target = {{"iqn.2026-11.example:red", 30}}}), "");
    EXPECT_EQ(problem({.configured_s = 5, .by_target = {{"iqn.2026-11.example:red", 300}}}), "");
    topology.policy.isolation = Isolation::majority;
    EXPECT_THAT(problem({}), HasSubstr("after 120 s")) << "a takeover may wait for the watchdogs";
}

TEST_F(Domain, balloon_enabled) {
    domain.add({"currentMemory", {{"unit", "KiB"}}, {}, "8192"});
    EXPECT_TRUE(has(findings(), "balloon-enabled"));
    domain.child("devices")->add({"memballoon", {{"model", "none"}}, {}});
    EXPECT_FALSE(has(findings(), "balloon-enabled"));
}

TEST_F(Domain, more_memory_than_the_topology_counts) {
    domain.child("memory")->text = "32";
    EXPECT_TRUE(has(findings(), "balloon-enabled"));
}

} // namespace
} // namespace twinsite::site
