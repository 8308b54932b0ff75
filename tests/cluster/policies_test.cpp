// One site failover under each policy that has a witness. These run in CI; the longer suites
// (isolation, arbitrated) also cover the failback.
#include "tests/cluster/arbitrated_lab.hpp"
#include "tests/cluster/policies.hpp"

#include <fmt/format.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;
using BootIds = std::map<std::string, std::string>;

/// All guests keep writing, and only those of the failed site were restarted, once.
EventResult verify_takeover(Script& script, const std::string& survivor, const BootIds& before) {
    Stage& stage = script.stage();
    const Names all = stage.plan().guest_names();
    script.must(stage.hold(seconds(15), [&] { return stage.missing_counts(all, seconds(12)); }),
                "all guests keep writing");
    for (const std::string& node : nodes_of(stage.plan(), survivor)) {
        script.must(stage.boot_id(node).value_or("") == before.at(node), node + " was fenced");
    }
    for (const auto& [name, guest] : stage.plan().guests) {
        const unsigned restarts = script.so_far(name).restarts;
        script.must(restarts == (guest.home == survivor ? 0U : 1U),
                    fmt::format("{} was restarted {} times", name, restarts));
    }
    return script.done();
}

EventResult partition_under_majority(Stage& stage) {
    Script script(stage);
    const std::string survivor = winning_site(stage.plan());
    const BootIds before = boots(stage);
    script.must(script.lab().cut(), "partition the network");
    await_takeover(script, survivor);
    for (const std::string& node : nodes_of(stage.plan(), other_site(stage.plan(), survivor))) {
        script.await(seconds(120), node + " has self-fenced and rebooted", [&]() -> std::string {
            const auto now = stage.boot_id(node);
            return now && *now != before.at(node) ? "" : "it has no new boot ID";
        });
    }
    return verify_takeover(script, survivor, before);
}

EventResult site_failure_under_arbitrated(Stage& stage) {
    Story story(stage);
    const std::string failed = winning_site(stage.plan());
    const std::string survivor = other_site(stage.plan(), failed);
    const BootIds before = boots(stage);
    story.must(story.lab().power(failed, "off"), "power off " + failed);
    story.await_in(survivor, stage.plan().guest_names());
    return verify_takeover(story, survivor, before);
}

/// The wait is an event of its own, so that a guest's first boot does not count as a restart.
void play_when_healthy(const Event& event) {
    LabSession::choose("grants.json", {"--" + event.id});
    play({event.id + "-start", "the cluster is healthy", [](Stage& stage) {
              Script script(stage);
              await_home(script, seconds(180));
              return script.done();
          }});
    if (!::testing::Test::HasFailure()) {
        play(event);
    }
}

TEST_F(Majority, the_site_without_quorum_self_fences_and_fails_over) {
    play_when_healthy({"majority", "the inter-site link fails", partition_under_majority});
}

TEST_F(ArbitratedLab, a_site_that_loses_power_fails_over) {
    play_when_healthy({"arbitrated", "a site loses power", site_failure_under_arbitrated});
}

} // namespace
} // namespace twinsite::lab
