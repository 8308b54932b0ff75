// A datastore in the topology, the checks and the CIB.
#include "tests/support/topologies.hpp"

#include <twinsite/site/assessment.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/datastore.hpp>
#include <twinsite/site/domain_check.hpp>
#include <twinsite/site/domain_edit.hpp>
#include <twinsite/site/import.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/what_if.hpp>

#include <gmock/gmock.h>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class Datastore : public ::testing::Test {
protected:
    Datastore() {
        red.datastore = true;
        red.target = {};
    }

    static std::string codes(const std::vector<Finding>& findings, const char* prefix = "") {
        std::string text;
        for (const Finding& each : findings) {
            if (each.severity != Severity::notice && each.code.starts_with(prefix)) {
                text += std::string(to_string(each.severity)) + " " + each.code + ";";
            }
        }
        return text;
    }

    [[nodiscard]] VmDomain guest(std::size_t vm, const char* file) const {
        Xml domain{"domain", {}, {}};
        attach_image(domain, red, file);
        apply_failover_settings(domain);
        return {topology.vms.at(vm), domain};
    }

    /// With this USAGE on the serving node, and this state of the MOUNT on rz1-b.
    [[nodiscard]] std::string live_codes(const char* usage, const char* mount) const {
        ClusterSnapshot now{render_cib(topology)};
        for (const Node& node : topology.nodes) {
            now.state.nodes.push_back({.name = node.name,
                                       .online = true,
                                       .attributes = {{"twinsite-datastore-red", "100"}}});
            now.state.resources["mount_red"].running.push_back({node.name});
        }
        now.state.resources["target_red"].running = {{"rz1-a"}};
        now.state.nodes[0].attributes["twinsite-datastore-red"] = usage;
        now.state.nodes[1].attributes["twinsite-mount-red"] = mount;
        return codes(assess(topology, now).findings, "datastore-");
    }

    Topology topology = testing::example_topology();
    Lun& red = topology.luns.front();
};

TEST_F(Datastore, must_be_in_the_subnet_of_its_hosts) {
    EXPECT_EQ(codes(check(topology)), codes(check(testing::example_topology())));
    EXPECT_THAT(to_text(render_cib(topology)),
                HasSubstr(R"("10.77.2.11 10.77.2.12 10.77.2.21 10.77.2.22")"));
    red.address.ip = "10.77.9.1";
    EXPECT_THAT(codes(check(topology)), HasSubstr("error datastore-unreachable"));
}

TEST_F(Datastore, is_shared_but_its_images_are_not) {
    EXPECT_EQ(codes(check_domains(topology, {guest(0, "a.qcow2"), guest(1, "b.qcow2")})), "");
    EXPECT_EQ(codes(check_domains(topology, {guest(0, "a.qcow2"), guest(1, "./a.qcow2")})),
              "error vm-disks-overlap;");
    EXPECT_EQ(codes(check_domains(topology, {guest(2, "a.qcow2")})), "error vm-disk-not-on-lun;");
    EXPECT_EQ(codes(check_domains(topology, {guest(0, "../red2/a.qcow2")})),
              "error vm-disk-not-on-lun;");
}

TEST_F(Datastore, images_must_keep_their_owner_and_bypass_the_page_cache) {
    VmDomain vm = guest(0, "a.qcow2");
    Xml& disk = vm.domain.ensure("devices").ensure("disk");
    disk.ensure("source").children.clear();
    EXPECT_EQ(codes(check_domains(topology, {vm})), "warning vm-disk-unsafe;");
    disk.ensure("driver").set("cache", "writeback");
    EXPECT_THAT(codes(check_domains(topology, {vm})), HasSubstr("error vm-disk-unsafe;"));
}

TEST_F(Datastore, reports_its_usage_and_hung_mounts) {
    EXPECT_EQ(live_codes("84", ""), "");
    EXPECT_EQ(live_codes("85", ""), "warning datastore-full;");
    EXPECT_EQ(live_codes("99", ""), "error datastore-full;");
    EXPECT_EQ(live_codes("1", "unresponsive"), "warning datastore-unavailable;");
}

TEST_F(Datastore, fails_over_like_any_lun) {
    EXPECT_THAT(what_if(topology, {.nodes = {"rz1-a"}}).luns.front().promoted_on,
                ElementsAre("rz2-a"));
}

TEST_F(Datastore, is_imported_from_its_resources) {
    const Imported imported = import_cib(render_cib(topology), {}).value();
    EXPECT_TRUE(imported.topology.luns.at(0).datastore);
    EXPECT_EQ(imported.topology.luns.at(0).address, red.address);
    EXPECT_THAT(imported.topology.vms.at(0).luns, ElementsAre("red"));
    for (const Finding& finding : imported.findings) {
        EXPECT_THAT(finding.where, Not(HasSubstr("_red"))) << finding.problem;
    }
}

} // namespace
} // namespace twinsite::site
