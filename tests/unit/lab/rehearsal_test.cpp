#include "lab/rehearsal/incident.hpp"
#include "lab/rehearsal/miniature.hpp"
#include "lab/rehearsal/report.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/support/topologies.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

using site::Isolation;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using Match = Comparison::Match;

class Rehearsal : public ::testing::Test {
protected:
    /// As when nothing has failed.
    Observation at_home() const {
        Observation seen;
        for (const site::VmOutcome& vm : site::what_if(topology, {}).vms) {
            seen.guests[vm.vm].writes = true;
            seen.guests[vm.vm].report.node = vm.from;
        }
        seen.mirrors["rz1-a"][0] = {"Connected", "Primary/Secondary", "UpToDate/UpToDate"};
        seen.mirrors["rz2-a"][1] = seen.mirrors["rz1-a"][0];
        return seen;
    }
    std::vector<std::string> surprises(const Observation& seen) const {
        std::vector<std::string> all;
        for (const Comparison& row : compare(topology, site::what_if(topology, {}), seen)) {
            if (row.match != Match::same) {
                all.push_back(row.subject + " " + row.happened);
            }
        }
        return all;
    }

    site::Topology topology = testing::topology_from(testing::example_text());
};

TEST_F(Rehearsal, the_small_copy_is_a_valid_topology_under_every_policy) {
    topology.nodes[1].power.clear();
    topology.nodes[1].bmc.emplace();
    topology.nodes[2].power[0].outlet = "AA3";
    topology.pdus[0].address = "pdu.example.com";
    topology.luns[0].mirror.drbd = "9";
    for (const auto policy : {Isolation::keep_home, Isolation::majority, Isolation::arbitrated}) {
        const Miniature small = scale_down(topology, policy).value();
        for (const auto& finding :
             site::check(testing::topology_from(config::to_text(small.topology)))) {
            EXPECT_NE(finding.severity, site::Severity::error) << finding.problem;
        }
        for (const char* changed : {"BMC", "DRBD 9", "pdu-rz2"}) {
            EXPECT_THAT(small.stand_ins, Contains(HasSubstr(changed)));
        }
        EXPECT_EQ(small.topology.vms[0].memory_mib, topology.vms[0].memory_mib);
    }
}

TEST_F(Rehearsal, what_the_lab_cannot_stand_in_for_is_refused) {
    const auto why = [&] {
        const auto small = scale_down(topology, Isolation::keep_home);
        return small ? "" : small.error().message;
    };
    topology.luns[0].volumes.resize(16, topology.luns[0].volumes[0]);
    EXPECT_THAT(why(), HasSubstr("15 disks"));
    topology.luns[0].mirror.tiebreaker = "rz2-b";
    EXPECT_THAT(why(), HasSubstr("three nodes"));
    topology.luns[0].datastore = true;
    EXPECT_THAT(why(), HasSubstr("is a datastore"));
    topology.luns[0].target.portals = {{{"rz1-a", "10.1.0.1"}, {"rz2-a", "10.3.0.1"}}};
    EXPECT_THAT(why(), HasSubstr("is a multipath LUN"));
    topology.luns[0].address.ip = "2001:db8::1";
    EXPECT_THAT(why(), HasSubstr("IPv4"));
    topology.vms.clear();
    EXPECT_THAT(why(), HasSubstr("needs VMs"));
}

TEST_F(Rehearsal, qemu_replaces_xen) {
    topology.hypervisor = "xen";
    const Miniature small = scale_down(topology, Isolation::keep_home).value();
    EXPECT_FALSE(small.topology.xen());
    EXPECT_THAT(small.stand_ins, Contains(HasSubstr("Xen")));
}

TEST_F(Rehearsal, the_token_is_the_admins_unless_the_nodes_crowd_the_machine) {
    Miniature small = scale_down(topology, Isolation::keep_home).value();
    allow_for_cpus(small, 2);
    EXPECT_EQ(small.topology.wire.token_ms, topology.wire.token_ms);
    allow_for_cpus(small, 1);
    EXPECT_EQ(small.topology.wire.token_ms, 5000);
    EXPECT_THAT(small.stand_ins, Contains(HasSubstr("token is 5000 ms")));
}

TEST_F(Rehearsal, a_guest_image_is_refused_unless_a_bios_boots_it) {
    const testing::ScratchDirectory scratch;
    cli::RehearseOptions options;
    const auto why = [&](const std::string& bytes) {
        options.guest_image = scratch.write("guest.img", bytes).string();
        const auto image = guest_image(options, topology);
        return image ? "" : image.error().message;
    };
    EXPECT_THAT(why("QFI\xfb" + std::string(600, 'x')), HasSubstr("qemu-img convert"));
    EXPECT_THAT(why(""), HasSubstr("not a BIOS-bootable raw disk image"));
    EXPECT_THAT(why(std::string(510, '\0') + "\x55\xaa"), HasSubstr("BIOS"));
    EXPECT_EQ(why(std::string(510, 'x') + "\x55\xaa"), "");
    EXPECT_EQ(guest_image(options, topology).value().value().vms.size(), topology.vms.size());
    options.guest_image += ".gone";
    EXPECT_FALSE(guest_image(options, topology));
}

TEST_F(Rehearsal, real_guests_get_room_on_their_own_disk_and_on_every_host) {
    GuestImage image{
        .file = "/srv/web.raw", .size_mib = 2000, .memory_mib = 512, .vms = {"rot", "rosa"}};
    const Miniature tiny = scale_down(topology, Isolation::keep_home).value();
    const Miniature real = scale_down(topology, Isolation::keep_home, image).value();
    EXPECT_GT(real.topology.luns[0].volumes[0].size_mib, 64 + 2 * 2000);
    EXPECT_EQ(real.topology.luns[1].volumes[0].size_mib, 64);
    EXPECT_GT(real.node_mib, tiny.node_mib + 1024);
    EXPECT_EQ(real.images_mib, 8000);
    EXPECT_THAT(real.stand_ins, Contains(HasSubstr("rot, rosa boot web.raw")));
    image.vms = {"nobody"};
    EXPECT_FALSE(scale_down(topology, Isolation::keep_home, image));
}

TEST_F(Rehearsal, events_are_written_as_for_whatif) {
    EXPECT_EQ(parse_incidents(topology, single_failures(topology)).value().size(), 11U);
    EXPECT_EQ(parse_incidents(topology, double_failures(topology)).value().size(), 10U);
    const auto all = parse_incidents(topology, "site:rz1 # fire\n\npdu:pdu-rz1 node:rz1-a").value();
    EXPECT_THAT(all.at(0).nodes, ElementsAre("rz1-a", "rz1-b"));
    EXPECT_THAT(all.at(0).pdus, ElementsAre("pdu-rz1"));
    EXPECT_TRUE(all.at(0).predictable);
    EXPECT_FALSE(all.at(1).predictable);
    EXPECT_EQ(all.at(1).title(), "pdu-rz1 stops answering, and rz1-a loses power");
    for (const std::string wrong : {"witness", "pdu:", "node:x", "storage:rz1-b", "{}"}) {
        const auto refused = parse_incidents(topology, "link\n" + wrong);
        ASSERT_FALSE(refused) << wrong;
        EXPECT_THAT(refused.error().message, HasSubstr("line 2"));
    }
    EXPECT_FALSE(parse_incidents(topology, "# nothing"));
}

TEST_F(Rehearsal, every_difference_from_the_prediction_is_told) {
    Observation seen = at_home();
    EXPECT_THAT(surprises(seen), ElementsAre());
    seen.mirrors["rz1-a"][0].connection = "WFConnection";
    seen.mirrors["rz1-a"][1] = seen.mirrors["rz1-a"][0];
    seen.guests["rot"].report.restarts = 1;
    seen.guests["rosa"].report.migrations = 2;
    seen.guests["blau"].writes = false;
    seen.guests["cyan"].writes = false;
    seen.guests["cyan"].has_process = true;
    EXPECT_THAT(surprises(seen),
                ElementsAre("LUN red on rz1-a, rz1 -> rz2", "LUN blue on rz1-a and rz2-a, conflict",
                            "VM rot restarts on rz1-a", "VM rosa migrates to rz1-b",
                            "VM blau stops", "VM cyan waits on rz2-b"));
}

TEST_F(Rehearsal, what_a_silent_node_has_is_unknown) {
    Observation seen = at_home();
    seen.silent = {"rz2-a"};
    seen.guests["blau"].writes = false;
    EXPECT_THAT(surprises(seen), ElementsAre("LUN red unknown: rz2-a is unreachable",
                                             "LUN blue unknown: rz2-a is unreachable",
                                             "VM blau unknown: rz2-a is unreachable"));
}

TEST_F(Rehearsal, a_timeline_tells_pauses_moves_and_restarts_apart) {
    const auto at = [](int second) { return TimePoint(std::chrono::seconds(100 + second)); };
    const auto boot = GuestLine::Kind::booted;
    const GuestHistory history{{at(-5), "a", boot}, {at(-1), "a"}, {at(1), "a"},
                               {at(2), "a"},        {at(8), "a"},  {at(9), "b"},
                               {at(15), "a", boot}, {at(16), "a"}, {at(99), "b"}};
    using enum Span::Kind;
    EXPECT_THAT(timeline(history, at(0), at(20)),
                ElementsAre(Span{writing, 0, 2, "a"}, Span{paused, 2, 8, "a"},
                            Span{moved, 8, 9, "b"}, Span{restarted, 9, 16, "a"},
                            Span{paused, 16, 20, "a"}));
}

TEST_F(Rehearsal, a_report_hides_neither_findings_nor_an_early_end) {
    Report report;
    PlayedEvent event{"link", "<title>", 10, 20};
    event.guests["<vm>"].timeline = {{Span::Kind::paused, 0, 15, "<node>"}};
    report.policies = {{"keep-home", {event}}, {"majority"}};
    EXPECT_TRUE(report.passed());
    EXPECT_EQ(event.summary(), "VMs are down until the repair");
    report.unfinished = "interrupted";
    EXPECT_FALSE(report.passed());
    report.unfinished.clear();
    report.policies[0].events[0].findings = {"<finding>"};
    EXPECT_THAT(to_json(report), HasSubstr("\"passed\": false"));
    for (const std::string text : {"vm", "node", "finding"}) {
        EXPECT_THAT(to_html(report), HasSubstr("&lt;" + text));
        EXPECT_THAT(to_html(report), Not(HasSubstr("<" + text)));
    }
}

} // namespace
} // namespace twinsite::lab
