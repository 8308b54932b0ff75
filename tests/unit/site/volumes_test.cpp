// A LUN with several disks: what the file says of them, and what becomes of it.
#include "tests/support/topologies.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/import.hpp>
#include <twinsite/site/render.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const std::string only_disk =
    R"("nodes": { "rz1-a": "/dev/ubda", "rz2-a": "/dev/ubda" }, "device": "/dev/drbd0", )";
const std::string system_disk =
    R"("rot": { "number": 1, "size_mib": 32, "nodes": { "rz1-a": "/dev/vg0/rot", "rz2-a": "/dev/vg0/rot" }, "device": "/dev/drbd10" })";
const std::string data_disk =
    R"("data": { "number": 3, "nodes": { "rz1-a": "/dev/vg0/data", "rz2-a": "/dev/vg1/data" }, "device": "/dev/drbd11" })";

std::string replaced(std::string text, std::string_view what, std::string_view with) {
    const auto at = text.find(what);
    EXPECT_NE(at, std::string::npos) << what;
    return at == std::string::npos ? text : text.replace(at, what.size(), with);
}

/// The example, where the LUN red has the VOLUMES, and the VM rot uses DISK.
std::string with_volumes(const std::string& volumes, const std::string& disk = "red/rot") {
    std::string text = twinsite::testing::example_with(only_disk, "");
    text = replaced(text, R"("size_mib": 64)", R"("volumes": { )" + volumes + " }");
    text = replaced(text, R"("lun": 0, )", "");
    return replaced(text, R"(["red"])", "[\"" + disk + "\"]");
}

Topology two_volumes() {
    return twinsite::testing::topology_from(with_volumes(system_disk + ", " + data_disk));
}

TEST(Volumes, are_read_and_written_and_chosen_by_vms) {
    const Topology topology = two_volumes();
    const Lun& red = topology.luns.at(0);
    ASSERT_EQ(red.volumes.size(), 2U);
    EXPECT_EQ(red.volumes[1].name, "data");
    EXPECT_EQ(red.volumes[1].number, 3);
    EXPECT_EQ(red.volumes[1].replicas[1].disk, "/dev/vg1/data");
    const Vm& rot = topology.vms.at(0);
    EXPECT_THAT(rot.luns, ElementsAre("red"));
    EXPECT_THAT(rot.disks(), ElementsAre("red/rot"));
    EXPECT_TRUE(rot.uses(red, red.volumes[0]));
    EXPECT_FALSE(rot.uses(red, red.volumes[1]));
    const Vm& rosa = topology.vms.at(1); // names the LUN, and may use all of it
    EXPECT_TRUE(rosa.uses(red, red.volumes[1]));
    EXPECT_EQ(twinsite::testing::topology_from(config::to_text(topology)), topology);
}

TEST(Volumes, that_cannot_be_are_refused_where_they_stand) {
    struct Case {
        std::string text;
        std::string where;
        std::string problem;
    };
    const std::string both = system_disk + ", " + data_disk;
    const std::vector<Case> cases{
        {with_volumes(""), "/luns/red/volumes", "at least one volume"},
        {with_volumes(replaced(both, R"("number": 3)", R"("number": 1)")),
         "/luns/red/volumes/data/number", "another volume of red has the number 1"},
        {with_volumes(replaced(both, R"("number": 3, )", "")), "/luns/red/volumes/data",
         "\"number\" is missing"},
        {with_volumes(replaced(both, R"("rz1-a": "/dev/vg0/data")", R"("rz1-b": "/dev/vg0/data")")),
         "/luns/red/volumes/data/nodes", "data and rot are on different nodes"},
        {replaced(with_volumes(both), R"("port": 7789)", R"("port": 7789, "device": "/dev/drbd0")"),
         "/luns/red/mirror/device", "\" applies only to a single-disk LUN, but"},
        {replaced(with_volumes(both), R"("iqn": "iqn.2026-11.example:red")",
                  R"("iqn": "iqn.2026-11.example:red", "lun": 1)"),
         "/luns/red/target/lun", "\" applies only to a single-disk LUN, but"},
        {with_volumes(both, "red/dta"), "/vms/rot/luns/0", "did you mean \"red/data\"?"},
        {with_volumes(both, "red/"), "/vms/rot/luns/0", "red/"},
        {with_volumes(both, "blue/rot"), "/vms/rot/luns/0", "blue/rot"},
        {twinsite::testing::example_with(only_disk, ""), "/luns/red/mirror",
         "\"nodes\" is missing"},
    };
    for (const Case& each : cases) {
        const auto loaded = config::parse_topology(each.text);
        ASSERT_TRUE(loaded) << loaded.error().message;
        const auto is_it = [&](const Finding& finding) {
            return finding.where == each.where &&
                   finding.problem.find(each.problem) != std::string::npos;
        };
        EXPECT_TRUE(std::any_of(loaded->findings.begin(), loaded->findings.end(), is_it))
            << each.where << ": " << each.problem;
    }
}

TEST(Volumes, are_one_resource_that_is_resynced_one_disk_after_the_other) {
    const Topology topology = two_volumes();
    const std::string red = render_drbd_resource(topology, topology.luns[0], "/h");
    EXPECT_THAT(red, HasSubstr("    volume 1 { # rot\n"
                               "        device /dev/drbd10;\n"
                               "        meta-disk internal;\n"
                               "        disk {\n"
                               "            resync-after blue/0;\n"
                               "        }\n"
                               "    }\n"));
    EXPECT_THAT(red, HasSubstr("            resync-after red/1;\n"));
    EXPECT_THAT(red, HasSubstr("    on rz2-a {\n"
                               "        volume 1 {\n"
                               "            disk /dev/vg0/rot;\n"
                               "        }\n"
                               "        volume 3 {\n"
                               "            disk /dev/vg1/data;\n"
                               "        }\n"
                               "        address 10.77.2.21:7789;\n"
                               "    }\n"));
    EXPECT_THAT(to_text(render_cib(topology)), HasSubstr("1=/dev/drbd10 3=/dev/drbd11"));
}

TEST(Volumes, share_no_device_and_no_disk) {
    Topology topology = two_volumes();
    topology.luns[0].volumes[1].device = "/dev/drbd1"; // blue's
    topology.luns[0].volumes[1].replicas[0].disk = "/dev/vg0/rot";
    std::map<std::string, std::string> found;
    for (const Finding& finding : check_identities(topology)) {
        found.emplace(finding.where, finding.problem);
    }
    EXPECT_THAT(found["/luns/blue/mirror/nodes/rz1-a"], HasSubstr("/dev/drbd1 on rz1-a"));
    EXPECT_THAT(found["/luns/red/volumes/data/nodes/rz1-a"], HasSubstr("/dev/vg0/rot on rz1-a"));
}

TEST(Volumes, of_others_are_no_disks_of_a_vm) {
    const Topology topology = two_volumes();
    const auto findings = [&](const std::string& number) {
        Xml domain{"domain", {}, {}};
        Xml& disk = domain.add({"devices", {}, {}}).add({"disk", {{"device", "disk"}}, {}});
        disk.add({"source",
                  {{"protocol", "iscsi"}, {"name", "iqn.2026-11.example:red/" + number}},
                  {{"host", {{"name", "10.77.2.101"}}, {}}}});
        return check_domain(topology, topology.vms[0], domain);
    };
    EXPECT_THAT(findings("1"), IsEmpty());
    ASSERT_EQ(findings("3").size(), 1U);
    EXPECT_THAT(findings("3")[0].problem,
                HasSubstr("rot opens red/data, but the topology gives it red/rot: two guests"));
    ASSERT_EQ(findings("0").size(), 1U);
    EXPECT_THAT(findings("0")[0].problem, HasSubstr("not one of its LUNs (red/rot)"));
}

TEST(Volumes, are_found_in_a_cluster_that_has_them) {
    const Topology topology = two_volumes();
    ImportSources sources;
    sources.corosync = {"corosync.conf", render_corosync(topology)};
    for (const Lun& lun : topology.luns) {
        sources.drbd.push_back({lun.name, render_drbd_resource(topology, lun, "/drbd-handler")});
    }
    const auto imported = import_cib(render_cib(topology), sources);
    ASSERT_TRUE(imported) << imported.error().message;
    const auto& again = imported->topology.luns;
    const auto red =
        std::find_if(again.begin(), again.end(), [](const Lun& lun) { return lun.name == "red"; });
    ASSERT_NE(red, again.end());
    ASSERT_EQ(red->volumes.size(), 2U);
    for (std::size_t i = 0; i < 2; ++i) {
        Volume expected = topology.luns[0].volumes[i];
        expected.size_mib = 0; // nobody says it
        EXPECT_EQ(red->volumes[i], expected);
    }
    EXPECT_EQ(to_text(render_cib(imported->topology)), to_text(render_cib(topology)));
    EXPECT_EQ(render_drbd_resource(imported->topology, *red, "/drbd-handler"),
              sources.drbd[0].text);
}

} // namespace
} // namespace twinsite::site
