// The previous release deploys a cluster, which is then upgraded with the commands of
// docs/admin/upgrade.md. TWINSITE_OLD_PACKAGES and TWINSITE_NEW_PACKAGES name the directories
// with the packages; `./run upgrade-release` sets them.
#include "tests/cluster/empty_lab.hpp"
#include "tests/cluster/lab_session.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace twinsite::lab {
namespace {

namespace fs = std::filesystem;
using std::chrono::seconds;

constexpr const char* admin_node = "rz1-a";
constexpr const char* per_node_section = "### Upgrade each node";
constexpr const char* final_section = "### Update the configuration";

fs::path packages_in(const char* variable) {
    const char* directory = std::getenv(variable);
    return directory == nullptr ? "" : directory;
}

/// The lines of the first shell block in a section of the page.
std::vector<std::string> documented_commands(std::string_view heading) {
    const std::string page = read_file(TWINSITE_UPGRADE_PAGE).value_or("");
    const auto all = lines(page);
    const auto opening = std::find(std::find(all.begin(), all.end(), heading), all.end(), "```sh");
    if (opening == all.end()) {
        return {};
    }
    return {opening + 1, std::find(opening, all.end(), "```")};
}

bool is_upgraded(Script& script, const std::string& node) {
    return script.run(node, "twinsite --version").find(TWINSITE_VERSION) != std::string::npos;
}

EventResult deploy_old_release(Stage& stage) {
    Script script(stage);
    const fs::path shared = LabControl::state_folder() / "new-packages";
    fs::create_directory(shared);
    for (const auto& file : fs::directory_iterator(packages_in("TWINSITE_NEW_PACKAGES"))) {
        const std::string name = file.path().filename();
        for (const char* kind :
             {"twinsite_", "resource-agents-twinsite_", "fence-agents-netpdu_"}) {
            if (name.starts_with(kind) && name.ends_with(".deb")) {
                fs::copy_file(file, shared / name);
            }
        }
    }
    for (const std::string& node : stage.plan().node_names) {
        script.must(!is_upgraded(script, node), node + " already runs the new release");
        script.run(node, "cp -r /lab/state/new-packages /var/tmp/twinsite-upgrade && sync");
    }
    type(script, "twinsite deploy --yes");
    install_guests(script);
    await_home(script, seconds(180));
    script.run(admin_node, "crm_resource -r vm_rot --set-parameter migration_speed -v 900");
    await_home(script, seconds(180));
    return script.done();
}

EventResult upgrade_node(Stage& stage, const std::string& node) {
    Script script(stage);
    const auto before = boots(stage);
    for (const std::string& command : documented_commands(per_node_section)) {
        type(script, fmt::format("NODE={}; {}", node, command));
    }
    script.must(is_upgraded(script, node), node + " still runs the old release");
    await_home(script, seconds(240));
    must_not_be_fenced(script, before);
    script.must_not_restart();
    return script.done();
}

EventResult update_configuration(Stage& stage) {
    Script script(stage);
    const auto before = boots(stage);
    for (const std::string& command : documented_commands(final_section)) {
        type(script, command);
    }
    await_home(script, seconds(240));
    type(script, "twinsite sync && twinsite plan");
    for (const char* code : {"fua-kept", "setting-recommended"}) {
        type(script, fmt::format("twinsite check --live | grep -F '[{}]'", code));
    }
    script.run(admin_node, "crm_resource -r vm_rot --get-parameter migration_speed | grep -x 900");
    for (const std::string& node : stage.plan().node_names) {
        script.await(seconds(60), node + " runs no old helper process", [&] {
            const auto found = script.lab().on(
                node, "pidof twinsited >/dev/null && ls -l /proc/[0-9]*/exe 2>/dev/null | "
                      "sed -nE '/(twinsited|mirror) [(]deleted/p'");
            return found ? std::string(trim(*found)) : found.error().message;
        });
    }
    must_not_be_fenced(script, before);
    script.must_not_restart();
    return script.done();
}

void play_unless_failed(const Event& event) {
    if (!::testing::Test::HasFailure()) {
        play(event);
    }
}

/// Events "d" and "e" of the demonstration: the storage node of rz1 loses power and returns.
/// The result is the number of restarts that each guest must have had.
std::map<std::string, unsigned> fail_over_and_back(Stage& stage) {
    std::map<std::string, unsigned> restarts;
    for (const std::string& guest : stage.plan().guest_names()) {
        restarts[guest] = stage.heard_on(guest) == node_of_first_site(stage.plan(), true) ? 1 : 0;
    }
    for (const Event& event : events()) {
        if (event.id == "d" || event.id == "e") {
            play_unless_failed(event);
        }
    }
    return restarts;
}

TEST(ReleaseUpgrade, loses_no_write_and_survives_a_failover_between_versions) {
    ASSERT_FALSE(documented_commands(per_node_section).empty());
    ASSERT_FALSE(documented_commands(final_section).empty());
    ASSERT_TRUE(fs::is_directory(packages_in("TWINSITE_OLD_PACKAGES")));
    ASSERT_TRUE(fs::is_directory(packages_in("TWINSITE_NEW_PACKAGES")));
    LabSession::choose("topology.json", {"--empty", "--blank", "--packages",
                                         packages_in("TWINSITE_OLD_PACKAGES").string()});
    play({"old-release", "the previous release deploys the cluster", deploy_old_release});
    ASSERT_FALSE(HasFailure()); // a failed event destroys the lab
    std::string why;
    Stage& cluster = *LabSession::stage(why);
    const TimePoint began = cluster.now();

    // The lab's guests write with FUA, so they fail if a target stops accepting it.
    play_unless_failed({"upgrade-rz2-b", "the old command upgrades a compute node",
                        [](Stage& stage) { return upgrade_node(stage, "rz2-b"); }});
    play_unless_failed({"upgrade-rz2-a", "the old command upgrades a storage node",
                        [](Stage& stage) { return upgrade_node(stage, "rz2-a"); }});
    ASSERT_FALSE(HasFailure());
    const auto expected_restarts = fail_over_and_back(cluster);
    play_unless_failed({"upgrade-rz1-a", "the old command upgrades its own node",
                        [](Stage& stage) { return upgrade_node(stage, admin_node); }});
    play_unless_failed({"upgrade-rz1-b", "the new command upgrades the last node",
                        [](Stage& stage) { return upgrade_node(stage, "rz1-b"); }});
    play_unless_failed({"configuration", "the configuration is updated", update_configuration});
    ASSERT_FALSE(HasFailure());

    for (const auto& [guest, restarts] : expected_restarts) {
        const GuestReport report = judge(cluster.history(guest), began, cluster.now());
        fmt::print("{}: {} writes, {} lost, {} restarts, {} migrations\n", guest, report.writes,
                   report.lost_writes, report.restarts, report.migrations);
        EXPECT_EQ(harm_done(guest, report), std::vector<std::string>{});
        EXPECT_EQ(report.restarts, restarts) << guest;
    }
}

} // namespace
} // namespace twinsite::lab
