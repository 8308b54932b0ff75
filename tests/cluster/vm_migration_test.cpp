// A live migration that breaks in the middle, on real nodes under Pacemaker: whatever breaks, one
// guest runs in the end, and nothing that was acknowledged is lost.
#include "lab/scenario/sites.hpp"
#include "tests/cluster/lab_session.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

/// A guest of the first site, on its way from one of the site's hosts to the other.
struct Journey {
    std::string guest;
    std::string source;
    std::string target;
    /// Before it began: after a refresh Pacemaker restarts a guest whose parameters change, for
    /// lack of a start that it could compare them with (docs/agents/vm.md).
    unsigned restarts = 0;
};

/// On TARGET: stop the emulator that receives GUEST as soon as the guest's memory arrives, so that
/// whatever happens next happens in the middle of the migration, on a machine of any speed.
void stop_on_arrival(Script& script, const Journey& journey) {
    script.run(journey.target,
               fmt::format("cat >/tmp/stop-on-arrival <<'TEXT'\n"
                           "until ss -tnH state established '( sport >= :49152 and sport <= :49215 "
                           ")' | grep -q .; do sleep 0.02; done\n"
                           "kill -STOP $(pgrep -f '[g]uest={}' | tail -n 1)\nTEXT\n"
                           "setsid sh /tmp/stop-on-arrival </dev/null >/dev/null 2>&1 &",
                           journey.guest));
}

/// A guest's migration from SOURCE to TARGET has begun, and its memory is on its way.
Journey depart(Script& script, const std::string& source, const std::string& target) {
    Journey journey{.guest = {}, .source = source, .target = target};
    const auto guests = guests_on(script, source);
    if (guests.empty()) {
        return journey;
    }
    journey.guest = guests.front();
    script.run(target, fmt::format("crm_resource --resource vm_{} --set-parameter migration_speed "
                                   "--parameter-value 1",
                                   journey.guest));
    await_settled(script, target);
    script.await(seconds(60), fmt::format("{} counts", journey.guest),
                 [&] { return script.stage().missing_counts({journey.guest}); });
    journey.restarts = script.so_far(journey.guest).restarts;
    stop_on_arrival(script, journey);
    script.run(target, fmt::format("crm_resource --move --resource vm_{} --node {}", journey.guest,
                                   target));
    script.await(seconds(90), "its memory is on its way", [&]() -> std::string {
        const auto state = script.lab().on(
            target,
            fmt::format("ps -o state= -p $(pgrep -f '[g]uest={}' | tail -n 1)", journey.guest));
        return state && trim(*state) == "T" ? "" : "no emulator on the target has begun to take it";
    });
    return journey;
}

/// What every node with power says: one has the guest, and nobody else a half of it.
std::string missing_oneness(Stage& stage, const std::string& guest) {
    std::vector<std::string> holders;
    for (const std::string& node : stage.plan().node_names) {
        if (stage.lab().power_state(node).value_or("") != "on") {
            continue;
        }
        const auto domains = stage.lab().on(node, "virsh -q list --name", seconds(20));
        if (!domains) {
            return node + " does not say what it runs: " + domains.error().message;
        }
        for (const std::string_view line : lines(*domains)) {
            if (trim(line) == guest) {
                holders.push_back(node);
            }
        }
    }
    return holders.size() == 1 ? ""
                               : fmt::format("{} is on {} nodes: {}", guest, holders.size(),
                                             fmt::join(holders, ", "));
}

void await_one_that_counts(Script& script, const Journey& journey, std::string_view what) {
    script.await(seconds(180), what, [&] {
        const auto missing = script.stage().missing_counts({journey.guest});
        return missing.empty() ? missing_oneness(script.stage(), journey.guest) : missing;
    });
}

/// What the agent said of the last failed migration in the source's log; "" if there is none.
std::string failed_migration(Script& script, const Journey& journey) {
    const auto said = script.lab().on(
        journey.source, fmt::format("grep 'vm_{} migrate_to.*exited with status [1-9]' "
                                    "/var/log/pacemaker/pacemaker.log | tail -n 1",
                                    journey.guest));
    return said ? std::string(trim(*said)) : std::string();
}

/// As if nobody had wished for anything; everything goes home, and is whole.
void forget_and_go_home(Script& script, const Journey& journey, const std::string& node) {
    script.run(node, fmt::format("crm_resource --clear --resource vm_{}", journey.guest));
    script.run(node, fmt::format("crm_resource --resource vm_{} --delete-parameter "
                                 "migration_speed",
                                 journey.guest));
    // A cleanup would forget this failure alone, and Pacemaker then takes what is left of an
    // earlier migration for one that is half done, and restarts the guest (docs/agents/vm.md).
    script.run(node, fmt::format("crm_resource --refresh --resource vm_{}", journey.guest));
    await_home(script, seconds(240));
    // A manually moved VM stays, but the next event needs it on the source again.
    if (script.stage().heard_on(journey.guest) != journey.source) {
        script.run(
            node, fmt::format("crm_resource --move -r vm_{} -N {}", journey.guest, journey.source));
        script.await(seconds(90), "it returns to " + journey.source, [&] {
            return script.stage().heard_on(journey.guest) == journey.source ? "" : "not yet";
        });
        await_settled(script, node);
        script.run(node, fmt::format("crm_resource --clear -r vm_{}", journey.guest));
    }
    await_settled(script, node);
    await_one_that_counts(script, journey, "one guest, at home");
}

/// The source loses the migration's network, until the agent has said where the guest is.
Journey break_network(Script& script) {
    Journey journey = depart(script, node_of_first_site(script.stage().plan(), false),
                             node_of_first_site(script.stage().plan(), true));
    const std::string of_before = failed_migration(script, journey);
    script.must(script.lab().cut({journey.source, "cluster"}), "cut");
    script.await(seconds(240), "the agent said where the guest is", [&]() -> std::string {
        const std::string line = failed_migration(script, journey);
        return line != of_before &&
                       line.find("the guest is still running here") != std::string::npos
                   ? ""
                   : "its log shows \"" + line + "\"";
    });
    script.tell(failed_migration(script, journey));
    return journey;
}

/// The guest runs on where it was, and nobody has to clear a failure.
void must_stay(Script& script, const Journey& journey) {
    Stage& stage = script.stage();
    await_one_that_counts(script, journey, "one guest, and it counts");
    await_settled(script, journey.source);
    await_one_that_counts(script, journey, "one guest, when the cluster rests");
    script.must(stage.hold(seconds(15), [&] { return stage.missing_counts({journey.guest}); }),
                "it counts on");
    script.must(script.so_far(journey.guest).restarts == journey.restarts, "it was restarted");
}

void break_network_and_retry(Script& script) {
    Stage& stage = script.stage();
    const Journey journey = break_network(script);
    must_stay(script, journey);
    script.must(stage.heard_on(journey.guest) == journey.source, "it did not stay at its source");
    // It does not during an attempt, and the second one begins after 30 s.
    script.await(seconds(40), "status shows that the migration waits", [&] {
        return script.lab().on(journey.target,
                               "twinsite --output json status | grep vm-migration-waiting")
                   ? ""
                   : "it does not";
    });
    script.must(script.lab().join({journey.source, "cluster"}), "join");
    script.await(seconds(300), "the migration is retried",
                 [&] { return stage.heard_on(journey.guest) == journey.target ? "" : "not yet"; });
    await_settled(script, journey.target);
    forget_and_go_home(script, journey, journey.target);
    script.must(script.so_far(journey.guest).restarts == journey.restarts,
                journey.guest + " was restarted");
    script.must_not_restart({journey.guest});
}

EventResult network_breaks(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    break_network_and_retry(script);
    return script.done();
}

/// Earlier releases kept the guest only with this setting, so clusters may still have it.
EventResult network_breaks_with_on_fail_block(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const auto edit_operations = [&](const char* substitution) {
        for (const std::string& guest : stage.plan().guest_names()) {
            script.run(
                node_of_first_site(stage.plan(), true),
                fmt::format(R"(cibadmin -Q --xpath "//*[@id='vm_{}']//op[@name='migrate_to']" |
                                      sed '1{}' | cibadmin --replace --scope resources --xml-pipe)",
                            guest, substitution));
        }
    };
    edit_operations(R"(s/<op /&on-fail="block" /)");
    break_network_and_retry(script);
    edit_operations(R"(s/ on-fail="block"//)");
    return script.done();
}

EventResult target_loses_power(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const Journey journey = depart(script, node_of_first_site(stage.plan(), true),
                                   node_of_first_site(stage.plan(), false));
    script.must(script.lab().power(journey.target, "off"), "pull the plug");
    await_fenced(script, journey.target, journey.source);
    must_stay(script, journey);
    script.tell(failed_migration(script, journey));
    script.must(script.lab().power(journey.target, "on"), "put the plug back");
    forget_and_go_home(script, journey, journey.source);
    return script.done();
}

EventResult source_loses_power(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const Journey journey = depart(script, node_of_first_site(stage.plan(), false),
                                   node_of_first_site(stage.plan(), true));
    script.must(script.lab().power(journey.source, "off"), "pull the plug");
    await_fenced(script, journey.source, journey.target);
    await_one_that_counts(script, journey, "one guest, and it counts");
    await_settled(script, journey.target);
    await_one_that_counts(script, journey, "one guest, when the cluster rests");
    script.must(script.so_far(journey.guest).restarts == 1, "it was not restarted exactly once");
    script.must(script.lab().power(journey.source, "on"), "put the plug back");
    forget_and_go_home(script, journey, journey.target);
    return script.done();
}

/// Pacemaker fails the LUN over only when migrate_to has ended, which needs the LUN or
/// must yield.
EventResult storage_host_loses_power(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    // Not the DC: a new one would not wait for the migration.
    const SitePlan& plan = stage.plan();
    const std::string dc = script.run(stage.observer({}), "crmadmin --dc_lookup --quiet");
    const std::string near = plan.site_of(std::string(trim(dc)));
    const auto nodes = nodes_of(plan, other_site(plan, near));
    const std::string& storage = nodes.front();
    if (guests_on(script, nodes.back()).empty()) {
        return script.done();
    }
    // So small a guest would otherwise fit in the socket buffers, and leave before the failure.
    script.must(script.lab().order({"slow-migrations", nodes.back(), "100"}), "slow the link");
    // First, because a suspended mirror refuses the login of the target's emulator.
    const Journey journey = depart(script, nodes.back(), nodes_of(plan, near).back());
    const std::string of_before = failed_migration(script, journey);
    // With a write under way.
    script.run(storage, "drbdadm suspend-io all");
    script.run(journey.target, fmt::format("pkill -CONT -f '[g]uest={}'", journey.guest));
    script.must(script.lab().power(storage, "off"), "pull the plug");
    script.await(seconds(30), "the LUN is away",
                 [&] { return still_heard(stage, {journey.guest}); });
    script.await(seconds(120), "all guests count",
                 [&] { return stage.missing_counts(stage.plan().guest_names()); });
    const std::string said = failed_migration(script, journey);
    script.must(said != of_before, "the migration was not given up");
    script.tell(said);
    const GuestReport report = script.so_far(journey.guest);
    script.must(report.longest_pause < 30, "the failover waited for the agent's storage timeout");
    script.must(report.restarts == journey.restarts, "it was restarted");
    script.must(script.lab().order({"slow-migrations", journey.source, "0"}), "restore the link");
    script.must(script.lab().power(storage, "on"), "put the plug back");
    forget_and_go_home(script, journey, journey.target);
    return script.done();
}

/// qemu takes no abort while it waits for a write before the last pages. The source loses its way
/// to the LUN first, so that it gets that far.
EventResult storage_host_loses_power_at_the_end(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const SitePlan& plan = stage.plan();
    const std::string dc = script.run(stage.observer({}), "crmadmin --dc_lookup --quiet");
    const std::string near = plan.site_of(std::string(trim(dc)));
    const auto nodes = nodes_of(plan, other_site(plan, near));
    const auto guests = guests_on(script, nodes.back());
    if (guests.empty()) {
        return script.done();
    }
    const Journey journey{guests.front(), nodes.back(), nodes_of(plan, near).back()};
    // Not a rule on the source: libiscsi never retries after connect() itself has failed.
    script.run(nodes.front(),
               fmt::format("for each in {}; do ip rule add to $each sport 3260 blackhole; done && "
                           "crm_resource --move -r vm_{} -N {}",
                           trim(script.run(journey.source, "hostname --all-ip-addresses")),
                           journey.guest, journey.target));
    const std::string is_paused =
        fmt::format("virsh domstate --reason {} | grep 'paused (migrating)'", journey.guest);
    script.await(seconds(30), "it is paused for the last pages",
                 [&] { return script.lab().on(journey.source, is_paused) ? "" : "not yet"; });
    script.must(script.lab().power(nodes.front(), "off"), "pull the plug");
    const TimePoint pulled = stage.now();
    script.await(seconds(120), "all guests count",
                 [&] { return stage.missing_counts(plan.guest_names()); });
    script.must(stage.now() - pulled < seconds(30), "the failover waited for the migration");
    script.run(journey.source, "grep 'migration may end later' /var/log/pacemaker/pacemaker.log");
    script.must(script.lab().power(nodes.front(), "on"), "put the plug back");
    forget_and_go_home(script, journey, journey.target);
    script.must(script.so_far(journey.guest).restarts == 0, "it was restarted");
    return script.done();
}

/// The guest has gone this way before, and is on it again. Pacemaker takes the migrate_from of then
/// for the one of now (decision 0089).
Journey depart_again(Script& script) {
    await_home(script, seconds(120));
    const std::string source = node_of_first_site(script.stage().plan(), false);
    const std::string target = node_of_first_site(script.stage().plan(), true);
    for (const std::string& guest : guests_on(script, source)) {
        for (const std::string& node : {target, source}) {
            script.run(target, fmt::format("crm_resource --move -r vm_{} -N {}", guest, node));
            script.await(seconds(90), "it went to " + node,
                         [&] { return script.stage().heard_on(guest) == node ? "" : "not yet"; });
            await_settled(script, target);
        }
    }
    return depart(script, source, target);
}

/// CHANGE aborts the transition too late for the migration to yield: the agent is stopped until
/// libvirt has completed it.
void abandon(Script& script, const Journey& journey, const std::string& change,
             const std::function<void()>& after_switchover = {}) {
    const char* agent = "-f '[o]cf/resource.d/twinsite/vm migrate_to'";
    script.run(journey.source, fmt::format("pkill -STOP {}", agent));
    script.run(journey.target, change);
    script.run(journey.target, fmt::format("pkill -CONT -f '[g]uest={}'", journey.guest));
    script.await(seconds(60), "it has left the source", [&] {
        return script.lab().on(journey.source,
                               fmt::format("! pgrep -f '[g]uest={}'", journey.guest))
                   ? ""
                   : "not yet";
    });
    if (after_switchover) {
        after_switchover();
    }
    script.run(journey.source, fmt::format("pkill -CONT {}", agent));
    script.await(seconds(90), "it runs on the target", [&] {
        return script.stage().heard_on(journey.guest) == journey.target ? "" : "not yet";
    });
}

std::string ban_target(const Journey& journey) {
    return fmt::format("crm_resource --clear -r vm_{0} && crm_resource --ban -r vm_{0} -N {1}",
                       journey.guest, journey.target);
}

std::string set_meta(const Journey& journey, std::string_view name, std::string_view value) {
    return fmt::format("crm_resource -r vm_{} --meta -p {} -v {}", journey.guest, name, value);
}

EventResult abandoned_for_the_source(Stage& stage) {
    Script script(stage);
    const Journey journey = depart_again(script);
    abandon(script, journey, ban_target(journey));
    script.await(seconds(120), "it is back",
                 [&] { return stage.heard_on(journey.guest) == journey.source ? "" : "not yet"; });
    await_settled(script, journey.target);
    await_one_that_counts(script, journey, "one guest, and it counts");
    script.must(script.so_far(journey.guest).restarts == journey.restarts, "it was restarted");
    forget_and_go_home(script, journey, journey.target);
    return script.done();
}

/// The agent has ended, but the controller on the target is stopped and has not reported that. The
/// delay stands in for other actions that the next transition has to wait for.
void ban_target_before_the_result(Script& script, const Journey& journey) {
    const char* has_ended = "test -e /tmp/once && ! pgrep -f '[v]m migrate_from'";
    script.await(seconds(90), "migrate_from has ended",
                 [&] { return script.lab().on(journey.target, has_ended) ? "" : "not yet"; });
    script.run(journey.target, "crm_attribute -n transition-delay -v 10s && " +
                                   ban_target(journey) + "; pkill -CONT -x pacemaker-contr");
}

/// The VM's monitor script runs during migrate_from. It makes the change, unless that comes LATE.
EventResult abandoned_before_the_stop(Stage& stage, bool late) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string source = node_of_first_site(stage.plan(), false);
    const auto guests = guests_on(script, source);
    if (guests.empty()) {
        return script.done();
    }
    Journey journey{guests.front(), source, node_of_first_site(stage.plan(), true)};
    const std::string once = fmt::format(
        "! mkdir /tmp/once || ({})", late ? "pkill -STOP -x pacemaker-contr" : ban_target(journey));
    for (const std::string& node : stage.plan().node_names) {
        script.run(node, fmt::format("rm -rf /tmp/once && printf '#!/bin/sh\\n{}\\n' >/tmp/arrived "
                                     "&& chmod +x /tmp/arrived",
                                     node == journey.target ? once : "true"));
    }
    const std::string resource = "crm_resource -r vm_" + journey.guest;
    script.run(source, resource + " -p monitor_scripts -v /tmp/arrived");
    await_settled(script, source);
    await_one_that_counts(script, journey, "one guest, and it counts");
    journey.restarts = script.so_far(journey.guest).restarts;
    script.run(source, resource + " --move -N " + journey.target);
    if (late) {
        ban_target_before_the_result(script, journey);
    }
    for (const std::string& node : {journey.target, source}) {
        script.await(seconds(120), "it runs on " + node,
                     [&] { return stage.heard_on(journey.guest) == node ? "" : "not yet"; });
    }
    script.run(source, "crm_attribute -n transition-delay -v 300ms");
    must_stay(script, journey);
    script.run(source, resource + " -d monitor_scripts");
    await_settled(script, source);
    forget_and_go_home(script, journey, source);
    return script.done();
}

EventResult abandoned_for_a_stop(Stage& stage) {
    Script script(stage);
    const Journey journey = depart_again(script);
    abandon(script, journey, set_meta(journey, "target-role", "Stopped"));
    script.await(seconds(90), "it is stopped", [&] { return still_heard(stage, {journey.guest}); });
    script.run(journey.target, set_meta(journey, "target-role", "Started"));
    forget_and_go_home(script, journey, journey.target);
    return script.done();
}

/// No stop runs on the source, and its history ends with it.
EventResult abandoned_and_the_source_dies(Stage& stage) {
    Script script(stage);
    const Journey journey = depart_again(script);
    abandon(script, journey, set_meta(journey, "is-managed", "false"));
    await_settled(script, journey.target);
    script.must(script.lab().power(journey.source, "off"), "pull the plug");
    await_fenced(script, journey.source, journey.target);
    script.run(journey.target, ban_target(journey));
    script.run(journey.target, set_meta(journey, "is-managed", "true"));
    script.await(seconds(120), "it runs elsewhere",
                 [&] { return stage.heard_on(journey.guest) != journey.target ? "" : "not yet"; });
    await_one_that_counts(script, journey, "one guest, and it counts");
    script.must(script.lab().power(journey.source, "on"), "put the plug back");
    forget_and_go_home(script, journey, journey.target);
    return script.done();
}

EventResult abandoned_and_the_target_dies(Stage& stage) {
    Script script(stage);
    const Journey journey = depart_again(script);
    abandon(script, journey, ban_target(journey));
    script.must(script.lab().power(journey.target, "off"), "pull the plug");
    await_fenced(script, journey.target, journey.source);
    await_one_that_counts(script, journey, "one guest, and it counts");
    await_settled(script, journey.source);
    await_one_that_counts(script, journey, "one guest, when the cluster rests");
    script.must(script.lab().power(journey.target, "on"), "put the plug back");
    forget_and_go_home(script, journey, journey.source);
    return script.done();
}

/// Before the switchover, and between it and the end of migrate_to.
EventResult daemon_is_killed(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const Journey journey = depart(script, node_of_first_site(stage.plan(), false),
                                   node_of_first_site(stage.plan(), true));
    const auto kill_daemons = [&] {
        for (const std::string& node : {journey.source, journey.target}) {
            script.await(seconds(30), "twinsited is killed on " + node, [&] {
                return script.lab().on(node, "pkill -KILL -x twinsited") ? "" : "it is not running";
            });
        }
    };
    kill_daemons();
    abandon(script, journey, "true", kill_daemons);
    must_stay(script, journey);
    forget_and_go_home(script, journey, journey.target);
    script.must_not_restart({journey.guest});
    return script.done();
}

/// Pacemaker leaves the target without a stop, and the machine stays up.
EventResult abandoned_by_the_target(Stage& stage) {
    Script script(stage);
    const Journey journey = depart_again(script);
    abandon(script, journey,
            "pkill -TERM -x pacemakerd; until cibadmin -Q -o status | grep -q "
            "'name=\"shutdown\" value=\"[1-9]'; do sleep 0.2; done");
    script.await(seconds(180), "it runs elsewhere",
                 [&] { return stage.heard_on(journey.guest) != journey.target ? "" : "not yet"; });
    await_one_that_counts(script, journey, "one guest, and it counts");
    script.await(seconds(120), "Pacemaker has left the target", [&] {
        return script.lab().on(journey.target, "! pidof pacemakerd") ? "" : "it is still there";
    });
    script.must(script.lab().power(journey.target, "reset"), "reset the target");
    forget_and_go_home(script, journey, journey.source);
    return script.done();
}

TEST(VmMigrationAbandoned, and_the_guest_is_wanted_back) {
    play({"vm-abandoned", "Pacemaker changes its mind during a migration",
          abandoned_for_the_source});
}

TEST(VmMigrationAbandoned, before_the_stop_on_the_source) {
    play({"vm-dangling", "the destination is banned during migrate_from",
          [](Stage& stage) { return abandoned_before_the_stop(stage, false); }});
}

TEST(VmMigrationAbandoned, between_migrate_from_and_its_result) {
    play({"vm-dangling-late", "the destination is banned just after migrate_from",
          [](Stage& stage) { return abandoned_before_the_stop(stage, true); }});
}

TEST(VmMigrationAbandoned, and_the_guest_is_to_stop) {
    play({"vm-abandoned-stop", "a VM is disabled during its migration", abandoned_for_a_stop});
}

TEST(VmMigrationAbandoned, and_the_source_dies) {
    play({"vm-abandoned-source", "the source dies between migrate_to and migrate_from",
          abandoned_and_the_source_dies});
}

TEST(VmMigrationAbandoned, and_the_target_dies) {
    play({"vm-abandoned-power", "the target dies between migrate_to and migrate_from",
          abandoned_and_the_target_dies});
}

TEST(VmMigrationCut, twinsited_is_killed) {
    play({"vm-daemon", "twinsited is killed before and after a switchover", daemon_is_killed});
}

TEST(VmMigrationAbandoned, and_the_target_leaves_the_cluster) {
    play({"vm-abandoned-target", "Pacemaker is stopped on a migration's target",
          abandoned_by_the_target});
}

TEST(VmMigrationCut, the_migration_network_breaks) {
    play({"vm-network", "the migration network breaks while a guest's memory crosses it",
          network_breaks});
}

TEST(VmMigrationCut, the_migration_network_breaks_with_on_fail_block) {
    play({"vm-network-stay", "the same, with a permanent on-fail=block",
          network_breaks_with_on_fail_block});
}

TEST(VmMigrationCut, the_target_loses_power) {
    play({"vm-target", "the target loses power while a guest migrates to it", target_loses_power});
}

TEST(VmMigrationCut, the_storage_host_loses_power) {
    play({"vm-storage", "its LUN's host loses power while a guest migrates",
          storage_host_loses_power});
}

TEST(VmMigrationCut, the_storage_host_loses_power_before_the_last_pages) {
    play({"vm-storage-late", "its LUN's host loses power while a guest is paused for migration",
          storage_host_loses_power_at_the_end});
}

TEST(VmMigrationCut, the_source_loses_power) {
    play({"vm-source", "the source loses power while a guest migrates away", source_loses_power});
}

} // namespace
} // namespace twinsite::lab
