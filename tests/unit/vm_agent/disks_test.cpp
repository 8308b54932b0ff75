// A guest that does not run on the disks that its file names.
#include "agents/vm/own_attributes.hpp"
#include "tests/unit/vm_agent/agent_fixture.hpp"

#include <algorithm>

namespace twinsite::vm {
namespace {

using ocf::ExitCode;

class VmDisks : public AgentFixture {
protected:
    static std::string domain(const std::string& disk) {
        return "<domain type='qemu'><name>rot</name><uuid>11111111-2222-3333-4444-555555555555"
               "</uuid><devices>" +
               disk + "</devices></domain>";
    }
    static std::string on(const std::string& path, const std::string& below = {}) {
        return domain("<disk type='file' device='disk'><source file='" + path + "'/>" + below +
                      "<target dev='vda'/></disk>");
    }

    VmDisks() {
        set("config", scratch.write("rot.xml", on(base)).string());
        set("CRM_meta_on_node", "rz1-a");
        host.run_guest(rot);
        host.live_xml = on(base);
    }
    void take_snapshot() {
        static_cast<void>(scratch.write("overlay", "newer"));
        host.live_xml =
            on(overlay, "<backingStore type='file'><source file='" + base + "'/></backingStore>");
    }
    [[nodiscard]] bool told(const std::string& what) const {
        return std::any_of(host.done.begin(), host.done.end(), [&](const std::string& done) {
            return done.find("crm_resource") != std::string::npos &&
                   done.find(what) != std::string::npos;
        });
    }

    std::string base = scratch.write("base", "old").string();
    std::string overlay = (scratch.path() / "overlay").string();
};

TEST_F(VmDisks, on_a_snapshot_it_is_degraded_and_does_not_start_from_the_old_disk) {
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    take_snapshot();
    const auto seen = perform("monitor");
    EXPECT_EQ(seen.code, ExitCode::degraded);
    EXPECT_NE(seen.reason.find("blockcommit rot vda"), std::string::npos) << seen.reason;
    EXPECT_LE(seen.reason.size(), ocf::reason_limit);
    EXPECT_TRUE(told("--set-parameter newest_data"));
    host.done.clear();
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    EXPECT_FALSE(told("")) << "once is enough";

    host.obeys[hypervisor::ShutdownMode::agent] = Milliseconds(1000);
    const auto stopped = perform("stop");
    EXPECT_EQ(stopped.code, ExitCode::success);
    EXPECT_NE(stopped.reason.find("overlay"), std::string::npos) << stopped.reason;
    const auto refused = perform("start");
    EXPECT_EQ(refused.code, ExitCode::error);
    EXPECT_NE(refused.reason.find("newest data of disk vda"), std::string::npos) << refused.reason;
    EXPECT_FALSE(host.did("create"));
}

TEST_F(VmDisks, it_starts_only_on_the_disk_that_counts) {
    set("force_stop", "true");
    EXPECT_EQ(perform("stop").code, ExitCode::success);
    set("config", scratch.write("rot.xml", xml).string());
    set("CRM_meta_start_refused", "half restored");
    EXPECT_TRUE(perform("start").reason.starts_with("half restored"));
    set("CRM_meta_start_refused", "");
    set("CRM_meta_required_disk", "iqn.2026-11.example:red/1");
    EXPECT_TRUE(perform("start").reason.starts_with("a disk has moved"));
    EXPECT_FALSE(host.did("create"));
    set("CRM_meta_required_disk", "iqn.2026-11.example:red/0");
    EXPECT_EQ(perform("start").code, ExitCode::success);
}

TEST_F(VmDisks, under_pacemaker_it_asks_the_cib_and_does_not_start_without_an_answer) {
    environment["PCMK_service"] = "pacemaker-execd";
    const auto request = [&](const char* action) {
        return with_own_attributes(*ocf::parse_request(description(), action, environment, clock),
                                   host, clock);
    };
    host.command_output =
        process::Output{0,
                        "<primitive><meta_attributes/><meta_attributes><nvpair name='newest_data' "
                        "value='a&amp;b'/></meta_attributes></primitive>",
                        ""};
    EXPECT_EQ(request("start").value().meta("newest_data"), "a&b");
    host.command_output = process::Output{102, "", "not connected"};
    EXPECT_FALSE(request("start"));
    EXPECT_TRUE(request("migrate_from") && request("stop"));
}

TEST_F(VmDisks, a_merged_snapshot_is_forgotten) {
    take_snapshot();
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.live_xml = on(base);
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    EXPECT_TRUE(told("--delete-parameter newest_data"));
    host.end_guest();
    EXPECT_EQ(perform("start").code, ExitCode::success) << "the overlay still lies there";
}

TEST_F(VmDisks, who_names_the_newer_disk_or_removes_it_can_start) {
    take_snapshot();
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.end_guest();
    EXPECT_EQ(perform("start").code, ExitCode::error);
    static_cast<void>(scratch.write("rot.xml", on(overlay)));
    EXPECT_EQ(perform("start").code, ExitCode::success);
    host.end_guest();
    static_cast<void>(scratch.write("rot.xml", on(base)));
    std::filesystem::remove(overlay);
    EXPECT_EQ(perform("start").code, ExitCode::success);
}

TEST_F(VmDisks, another_node_learns_it_from_the_cluster) {
    host.end_guest();
    set("CRM_meta_newest_data", "vda|/srv/local/overlay|" + base + "|rz1-b|");
    const auto refused = perform("start");
    EXPECT_EQ(refused.code, ExitCode::error);
    EXPECT_NE(refused.reason.find("rz1-b"), std::string::npos) << refused.reason;
    EXPECT_FALSE(host.did("create"));
    set("CRM_meta_newest_data", "vda|/srv/local/overlay|/srv/another/disk|rz1-b|");
    EXPECT_EQ(perform("start").code, ExitCode::success) << "its file was changed since";
    EXPECT_TRUE(told("--delete-parameter newest_data"));
}

TEST_F(VmDisks, that_are_not_there_at_the_moment_were_not_merged) {
    host.end_guest();
    const auto empty = scratch.path() / "not-mounted";
    std::filesystem::create_directory(empty);
    for (const std::string& where :
         {std::string("/dev/vg-that-is-inactive/rot"), std::string("/dev/drbd987654"),
          (empty / "overlay").string(), (empty / "below" / "overlay").string()}) {
        set("CRM_meta_newest_data", "vda|" + where + "|" + base + "|rz1-a|");
        EXPECT_EQ(perform("start").code, ExitCode::error) << where;
        EXPECT_FALSE(host.did("create")) << where;
    }
}

TEST_F(VmDisks, whatever_their_names_are_known_again) {
    base = scratch.write("a|b%7c", "old").string();
    overlay = (scratch.path() / "c|d").string();
    static_cast<void>(scratch.write("rot.xml", on(base)));
    static_cast<void>(scratch.write("c|d", "newer"));
    host.live_xml = on(overlay);
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.end_guest();
    EXPECT_EQ(perform("start").code, ExitCode::error);
}

TEST_F(VmDisks, with_another_bus_are_the_same_disks) {
    take_snapshot();
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    static_cast<void>(scratch.write("rot.xml", domain("<disk type='file'><source file='" + base +
                                                      "'/><target dev='sda'/>"
                                                      "</disk>")));
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.end_guest();
    EXPECT_EQ(perform("start").code, ExitCode::error);
}

TEST_F(VmDisks, that_a_stop_writes_into_the_file_are_news_to_the_other_nodes) {
    take_snapshot();
    set("save_config_on_stop", "yes");
    host.obeys[hypervisor::ShutdownMode::agent] = Milliseconds(1000);
    EXPECT_EQ(perform("stop").reason, "");
    const std::string newest = "vda|" + overlay + "|" + base + "|rz1-a|";
    EXPECT_TRUE(told("--set-parameter newest_data --parameter-value " + newest));

    set("CRM_meta_newest_data", newest);
    host.live_xml = on(overlay);
    EXPECT_EQ(perform("start").code, ExitCode::success) << "the file names it here";
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    EXPECT_FALSE(told("--delete-parameter")) << "another node may have the old file";
    host.end_guest();
    set("CRM_meta_on_node", "rz1-b");
    static_cast<void>(scratch.write("rot.xml", on(base)));
    EXPECT_EQ(perform("start").code, ExitCode::error);

    set("CRM_meta_on_node", "rz1-a");
    host.run_guest(rot);
    host.live_xml = on(base);
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    EXPECT_TRUE(told("--delete-parameter newest_data")) << "it was merged";
}

TEST_F(VmDisks, the_cluster_is_told_until_it_knows) {
    take_snapshot();
    host.command_output.exit_code = 1;
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.done.clear();
    host.command_output.exit_code = 0;
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    EXPECT_TRUE(told("--set-parameter newest_data"));
    host.done.clear();
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    EXPECT_FALSE(told(""));
}

TEST_F(VmDisks, of_a_guest_that_is_not_well_are_looked_at_too) {
    take_snapshot();
    host.pause_guest(hypervisor::PauseReason::io_error); // the overlay's file system is full
    host.disks_answer = false;
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    EXPECT_TRUE(told("--set-parameter newest_data"));
}

TEST_F(VmDisks, a_snapshot_that_the_file_names_and_that_is_merged_later_is_the_old_disk) {
    const std::string started = "<metadata><t:started xmlns:t='urn:twinsite:vm:started:1'><disk "
                                "target='vda' source='" +
                                base + "'/></t:started></metadata><devices>";
    const auto live = [&](std::string text) {
        return host.live_xml = text.replace(text.find("<devices>"), 9, started);
    };
    take_snapshot();
    live(host.live_xml);
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    static_cast<void>(scratch.write("rot.xml", on(overlay)));
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    live(on(base));
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.end_guest();
    EXPECT_EQ(perform("start").code, ExitCode::error);
}

TEST_F(VmDisks, merged_before_the_new_host_looked_are_forgotten) {
    set("CRM_meta_newest_data", "vda|" + overlay + "|" + base + "|rz1-b|");
    EXPECT_EQ(perform("migrate_from").code, ExitCode::success);
    host.done.clear();
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    EXPECT_TRUE(told("--delete-parameter newest_data"));
    host.done.clear();
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    EXPECT_FALSE(told("")) << "once is enough";
}

TEST_F(VmDisks, a_daemon_that_does_not_say_changes_nothing) {
    take_snapshot();
    EXPECT_EQ(perform("monitor").code, ExitCode::degraded);
    host.live_xml.clear();
    EXPECT_EQ(perform("monitor").code, ExitCode::success);
    host.end_guest();
    EXPECT_EQ(perform("start").code, ExitCode::error);
}

TEST(NewestDataText, survives_its_way_through_an_attribute) {
    const NewestData newest{
        {.target = "vda", .runs_on = "/a b&c", .file_says = "iqn.x:y/1", .node = ""},
        {.target = "vdb", .runs_on = "/d", .file_says = "/e", .node = "n"}};
    EXPECT_EQ(parse_newest_data(to_text(newest)), newest);
    EXPECT_EQ(parse_newest_data(to_text(newest) + "\n"), newest);
    EXPECT_TRUE(parse_newest_data("").empty());
    EXPECT_TRUE(parse_newest_data("what is this").empty());
    const auto odd = newest_data_of(
        {{.kind = hypervisor::DriftKind::moved, .target = "vda", .runs_on = "/a|b\nc"}}, "n");
    EXPECT_EQ(odd.at(0).runs_on, "/a|b\nc");
    EXPECT_EQ(parse_newest_data(to_text(odd)), odd);
}

} // namespace
} // namespace twinsite::vm
