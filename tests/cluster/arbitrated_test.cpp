// The isolation policy "arbitrated" on real nodes, with a real etcd at the third place.
#include "lab/scenario/arbitrated_events.hpp"
#include "tests/cluster/arbitrated_lab.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::lab {
namespace {

using std::chrono::seconds;

class Arbitrated : public ArbitratedLab {};

TEST_P(Arbitrated, event) {
    play(GetParam());
}

INSTANTIATE_TEST_SUITE_P(Events, Arbitrated, ::testing::ValuesIn(arbitrated_events()), id_of);

/// The LUN is in the other site, and a VM with much memory is still on its way there. Its old host
/// goes on in the cut, and has the VM until it has stopped it.
EventResult cut_in_the_middle_of_a_move(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const SitePlan& plan = stage.plan();
    const std::string from = plan.site_of(plan.node_names.front());
    const std::string to = other_site(plan, from);
    const std::string observer = nodes_of(plan, to).front();
    const std::string guest = guests_of(plan, from).front();
    const std::string mirror = "mirror_" + plan.guests.at(guest).lun;
    script.run(observer, fmt::format("crm_resource --resource vm_{} --set-parameter "
                                     "migration_speed --parameter-value 1",
                                     guest));
    await_settled(script, observer);
    script.run(observer, fmt::format("twinsite drain site {} --yes", from));
    script.await(seconds(120), "its LUN is in the other site", [&]() -> std::string {
        const auto view = script.lab().cluster(observer);
        const auto promoted = view ? view->promoted.find(mirror) : view->promoted.end();
        return view && promoted != view->promoted.end() && plan.site_of(promoted->second) == to
                   ? ""
                   : mirror + " is not promoted there";
    });
    script.must(plan.site_of(stage.heard_on(guest)) == from, guest + " was quicker than the LUN");
    script.must(script.lab().cut(), "cut");
    script.must(stage.hold(seconds(40), [] { return std::string(); }), "40 seconds pass");
    script.tell("in the cut: " + script.run(observer, "cibadmin --query --scope=constraints | "
                                                      "grep 'id=.apart-' || echo nobody waits"));
    script.must(script.lab().join(), "join");
    script.await(seconds(120), "the sites have rejoined", [&]() -> std::string {
        const auto said =
            script.lab().on(observer, "twinsite --output json status | "
                                      "jq -en 'input.arbiter | .answers and .beyond_cut == []'");
        return said ? "" : said.error().message;
    });
    // The keepers of the interrupted migrations are changing the CIB meanwhile.
    script.run(observer, fmt::format("twinsite undrain site {} --yes --wait 300", from),
               seconds(420));
    script.run(observer, fmt::format("crm_resource --resource vm_{} --delete-parameter "
                                     "migration_speed",
                                     guest));
    await_home(script, seconds(420));
    script.await(seconds(120), "no VM is held back any more", [&]() -> std::string {
        const auto said = script.lab().on(observer, "cibadmin --query --scope=constraints");
        return said && said->find("apart-vm_") == std::string::npos ? "" : "one still is";
    });
    return script.done();
}

class ArbitratedMove : public ::testing::Test {
protected:
    static void SetUpTestSuite() { LabSession::choose("topology.json", {"--arbitrated"}); }
    static void TearDownTestSuite() { LabSession::end(); }
};

TEST_F(ArbitratedMove, a_vm_on_its_way_in_a_cut_never_runs_twice) {
    play({"move", "the sites lose each other while a VM follows its LUN",
          cut_in_the_middle_of_a_move});
}

} // namespace
} // namespace twinsite::lab
