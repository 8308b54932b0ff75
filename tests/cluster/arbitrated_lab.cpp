#include "tests/cluster/arbitrated_lab.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace twinsite::lab {

using std::chrono::seconds;

Story::Story(Stage& stage)
    : Script(stage)
    , booted_(boots(stage)) {
    must(stage.wait(seconds(120), [&] { return stage.missing_at_home(stage.observer({})); }),
         "it begins at home");
    for (const auto& [name, node] : stage.plan().nodes) {
        const auto trusted = [this, host = name] {
            const auto said = lab().on(host, "twinsite --output json status | jq -en "
                                             "'input.arbiter | .answers and .unproven == []'");
            return said ? "" : said.error().message;
        };
        if (node.storage) {
            must(stage.wait(seconds(60), trusted), "the witness is trusted");
        }
    }
}

void Story::place(const std::string& guest, const std::string& node) {
    if (stage().heard_on(guest) != node) {
        // After the last event it may be on its way there, and could not be moved then.
        run(node, fmt::format("crm_resource --wait && "
                              "if [ \"$(crm_resource -Q -r vm_{0} --locate)\" != {1} ]; then "
                              "crm_resource -r vm_{0} --move --node {1} && crm_resource --wait && "
                              "crm_resource -r vm_{0} --clear; fi",
                              guest, node));
        await_home(*this, seconds(60));
    }
}

void Story::cut() {
    must(lab().cut(), "cut");
    await_writes_in_cut(*this);
}

void Story::all_count(seconds duration, Names guests) {
    guests = guests.empty() ? stage().plan().guest_names() : guests;
    must(stage().hold(duration, [&] { return stage().missing_counts(guests, seconds(12)); }),
         fmt::format("{} count", fmt::join(guests, ", ")));
}

void Story::await_in(const std::string& site, const Names& guests) {
    const TimePoint since = stage().now() + seconds(1); // what they printed is on its way
    await(seconds(180), fmt::format("{} write in {}", fmt::join(guests, ", "), site), [&] {
        for (const std::string& guest : guests) {
            if (stage().latest(guest).acknowledged <= since) {
                return guest + " has written nothing since";
            }
        }
        return missing_in(stage(), site, guests);
    });
}

void Story::stay_down(const Names& guests, seconds duration) {
    const auto silent = [&] { return still_heard(stage(), guests); };
    await(seconds(60), fmt::format("{} are silent", fmt::join(guests, ", ")), silent);
    must(stage().hold(duration, silent), "nobody starts them");
}

void Story::await_status(const std::string& node, const std::string& words) {
    await(seconds(60), fmt::format("status says \"{}\"", words), [&] {
        const auto said = lab().on(node, "twinsite status 2>&1; true").value_or("no answer");
        return said.find(words) == std::string::npos ? said : "";
    });
}

void Story::deafen(const std::string& node, const Names& others, Traffic traffic) {
    const char* udp_only = traffic == Traffic::corosync ? "match ip protocol 17 0xff" : "";
    run(node,
        fmt::format(R"(modprobe -a sch_ingress cls_u32 act_gact && for wire in cluster0 storage0; do
    tc qdisc add dev $wire ingress || exit
    for from in $(jq -r '.nodes["{}"].addresses.cluster[]' /etc/twinsite/topology.json); do
        tc filter add dev $wire ingress protocol ip u32 match ip src $from {} action drop || exit
    done
done)",
                    fmt::join(others, "\", \""), udp_only));
}

void Story::hear_again(const std::string& node) {
    await(seconds(120), node + " hears all again", [&] {
        const auto done = lab().on(
            node,
            "for wire in cluster0 storage0; do tc qdisc delete dev $wire ingress; done; true");
        return done ? "" : done.error().message;
    });
}

EventResult Story::end(const Names& nodes, const Names& guests) {
    await_home(*this, seconds(300));
    must_not_be_fenced(*this, booted_, nodes);
    must_not_restart(guests);
    return done();
}

} // namespace twinsite::lab
