// After a black-out not everything comes back. Nobody may wait for what a majority can do without.
#include "lab/scenario/sites.hpp"
#include "tests/cluster/policies.hpp"

#include <gtest/gtest.h>

#include <string>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

/// All nodes lose power, and all but DEAD get it back.
void start_without(Script& script, const std::string& dead) {
    Stage& stage = script.stage();
    script.must(script.lab().power("all", "off"), "the power fails");
    script.await(seconds(30), "all guests are silent",
                 [&] { return still_heard(stage, stage.plan().guest_names()); });
    auto others = stage.plan().node_names;
    std::erase(others, dead);
    power_all(script, others, "on");
}

void await_service(Script& script) {
    Stage& stage = script.stage();
    script.await(seconds(300), "all guests count",
                 [&] { return stage.missing_counts(stage.plan().guest_names()); });
}

EventResult without_a_host(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string dead = node_of_first_site(stage.plan(), false);
    start_without(script, dead);
    await_service(script);
    script.must(script.lab().power(dead, "on"), "it is repaired");
    await_home(script, seconds(300));
    return script.done();
}

/// The copies that are left cannot know that they are the newest: that takes an operator's word.
EventResult without_a_storage_host(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string dead = node_of_first_site(stage.plan(), true);
    start_without(script, dead);
    const std::string observer = stage.observer(dead);
    const std::string command = "twinsite go-live --without " + dead;
    script.await(seconds(240), "status says what it waits for", [&]() -> std::string {
        const std::string said = script.lab().on(observer, "twinsite status || true").value_or("");
        const bool told = said.find("waits for " + dead) != std::string::npos &&
                          said.find(command) != std::string::npos;
        return told ? "" : "it says: " + said;
    });
    script.tell(script.run(observer, command + " --yes 2>&1", seconds(150)));
    await_service(script);
    return script.done();
}

EventResult without_the_witness_and(Stage& stage, const std::string& dead) {
    Script script(stage);
    await_home(script, seconds(120));
    script.must(script.lab().cut({"witness"}), "the witness is lost");
    start_without(script, dead);
    await_service(script);
    script.must(script.lab().join({"witness"}), "the witness is back");
    script.must(script.lab().power("all", "on"), "all are repaired");
    await_home(script, seconds(300));
    return script.done();
}

EventResult without_the_witness(Stage& stage) {
    return without_the_witness_and(stage, "");
}

EventResult without_both(Stage& stage) {
    return without_the_witness_and(stage, node_of_first_site(stage.plan(), false));
}

TEST_F(KeepHome, starts_without_a_host) {
    play({"keep-home-cold-host", "after a black-out a host stays dead", without_a_host});
}
TEST_F(KeepHome, starts_without_a_storage_host_by_one_command) {
    play({"keep-home-cold-storage", "after a black-out a storage host stays dead",
          without_a_storage_host});
    LabSession::end(); // the host is gone for good
}
TEST_F(Majority, starts_without_the_witness) {
    play(
        {"majority-cold-witness", "after a black-out the witness stays dead", without_the_witness});
}
TEST_F(Majority, starts_without_the_witness_and_a_host) {
    play(
        {"majority-cold-both", "after a black-out the witness and a host stay dead", without_both});
}

} // namespace
} // namespace twinsite::lab
