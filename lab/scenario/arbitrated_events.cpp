#include "lab/scenario/arbitrated_events.hpp"

#include "lab/scenario/sites.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::lab {

using std::chrono::seconds;

namespace {

EventResult cut(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const auto before = boots(stage);
    script.must(script.lab().cut(), "cut");
    await_writes_in_cut(script);
    script.must(
        stage.hold(seconds(90),
                   [&] { return stage.missing_counts(stage.plan().guest_names(), seconds(5)); }),
        "all guests write during the partition");
    script.must(script.lab().join(), "join");
    await_home(script, seconds(180));
    must_not_be_fenced(script, before);
    script.must_not_restart();
    return script.done();
}

EventResult host_dies_in_a_cut(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const auto before = boots(stage);
    const std::string victim = node_of_first_site(stage.plan(), false);
    const std::string site = stage.plan().site_of(victim);
    const auto lost = guests_on(script, victim);
    script.must(script.lab().cut(), "cut");
    await_writes_in_cut(script);
    script.must(
        stage.hold(seconds(20),
                   [&] { return stage.missing_counts(stage.plan().guest_names(), seconds(5)); }),
        "all guests write before the host fails");
    script.must(script.lab().power(victim, "off"), "power off");
    script.await(seconds(120), "its guests run on the other host of the site",
                 [&]() -> std::string {
                     for (const std::string& guest : lost) {
                         if (stage.heard_on(guest) == victim) {
                             return fmt::format("{} last wrote on {}", guest, victim);
                         }
                     }
                     return missing_in(stage, site, guests_of(stage.plan(), site));
                 });
    script.must(script.lab().power(victim, "on"), "power on");
    script.must(script.lab().join(), "join");
    await_home(script, seconds(300));
    must_not_be_fenced(script, before, {victim});
    script.must_not_restart(lost);
    return script.done();
}

/// With PDUS_TOO nobody can switch anything off there: only the witness and time prove the deaths.
EventResult lose_a_site(Stage& stage, bool pdus_too) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string site = winning_site(stage.plan());
    const auto victims = nodes_of(stage.plan(), site);
    const auto lost = guests_of(stage.plan(), site);
    std::vector<std::string> pdus;
    if (pdus_too) {
        std::copy_if(stage.plan().pdus.begin(), stage.plan().pdus.end(), std::back_inserter(pdus),
                     [&](const std::string& pdu) { return pdu.find(site) != std::string::npos; });
        script.must(!pdus.empty(), "no PDU is named after " + site);
    }
    const auto before = boots(stage);
    for (const std::string& pdu : pdus) {
        script.must(script.lab().power(pdu, "hang"), pdu + " does not answer");
    }
    power_all(script, victims, "off");
    script.await(seconds(240), "all guests run in the other site",
                 [&] { return missing_in(stage, other_site(stage.plan(), site)); });
    for (const std::string& pdu : pdus) {
        script.must(script.lab().power(pdu, "resume"), pdu + " answers again");
    }
    power_all(script, victims, "on");
    await_home(script, seconds(360));
    must_not_be_fenced(script, before, victims);
    script.must_not_restart(lost);
    return script.done();
}

/// Its last writes exist nowhere else: nobody takes it over but by an operator's word.
EventResult site_dies_in_a_cut(Stage& stage) {
    Script script(stage);
    await_home(script, seconds(120));
    const std::string site = winning_site(stage.plan());
    const auto victims = nodes_of(stage.plan(), site);
    const auto lost = guests_of(stage.plan(), site);
    const auto before = boots(stage);
    script.must(script.lab().cut(), "cut");
    await_writes_in_cut(script);
    script.must(
        stage.hold(seconds(20),
                   [&] { return stage.missing_counts(stage.plan().guest_names(), seconds(5)); }),
        "all guests write before the site fails");
    power_all(script, victims, "off");
    const std::string observer = stage.observer(victims.front());
    const std::string living = stage.plan().site_of(observer);
    script.must(stage.hold(seconds(45),
                           [&]() -> std::string {
                               for (const std::string& guest : lost) {
                                   if (stage.plan().site_of(stage.heard_on(guest)) != site) {
                                       return guest + " runs without its last writes";
                                   }
                               }
                               return "";
                           }),
                "no copy that lacks acknowledged writes is promoted");
    script.accept_loss_of(lost);
    script.tell(
        script.run(observer, fmt::format("twinsite go-live {} --yes 2>&1", living), seconds(180)));
    script.await(seconds(180), "all guests run in the other site",
                 [&] { return missing_in(stage, other_site(stage.plan(), site)); });
    script.must(script.lab().join(), "join");
    power_all(script, victims, "on");
    const std::string lun = stage.plan().guests.at(lost.front()).lun;
    resolve_for(script, lun, living);
    await_home(script, seconds(360));
    must_not_be_fenced(script, before, victims);
    return script.done();
}

EventResult site_dies(Stage& stage) {
    return lose_a_site(stage, false);
}
EventResult site_dies_with_its_pdus(Stage& stage) {
    return lose_a_site(stage, true);
}

} // namespace

const std::vector<Event>& arbitrated_events() {
    static const std::vector<Event> all{
        {"a", "the inter-site link fails: each site continues with its own LUNs and VMs", cut},
        {"b", "a host fails during a network partition: its VM restarts in its own site",
         host_dies_in_a_cut},
        {"c", "a site fails: the other site takes over automatically", site_dies},
        {"d", "a site and its PDUs fail: the other site takes over after the self-fencing timeout",
         site_dies_with_its_pdus},
        {"e",
         "a site fails during a network partition: only it has the latest writes, so an operator "
         "decides",
         site_dies_in_a_cut},
    };
    return all;
}

} // namespace twinsite::lab
