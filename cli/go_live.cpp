#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/live.hpp"
#include "cli/output.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/contact.hpp>
#include <twinsite/mirror/fence.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/quorum/votes.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/go_live.hpp>

#include <fmt/format.h>

#include <ctime>
#include <nlohmann/json.hpp>
#include <optional>

namespace twinsite::cli {

namespace {

/// "; last contact with the promoted copy at TIME": known only where the copy is.
std::string since(const site::Takeover& takeover) {
    if (takeover.node != own_name()) {
        return fmt::format("; run this command on {} to see the time of the last contact",
                           takeover.node);
    }
    const auto record = mirror::read_record(mirror::run_folder, takeover.lun);
    if (record && !record->contacts.empty()) {
        std::string all;
        for (const auto& [peer, last] : record->contacts) {
            all += fmt::format("; last contact with {}: {}", printable(peer),
                               last.at == 0 ? "not known" : local_time(last.at));
        }
        return all;
    }
    const auto contact = mirror::read_contact(mirror::run_folder, takeover.lun);
    if (!contact) {
        return "; the time of the last contact is unknown on this node";
    }
    return fmt::format("; its last contact with the other copy, then {}, was at {}",
                       mirror::to_string(contact->peer), local_time(contact->at));
}

std::vector<std::string> sentences(const site::GoLive& plan) {
    std::vector<std::string> all;
    all.reserve(plan.takes_over.size());
    for (const site::Takeover& takeover : plan.takes_over) {
        all.push_back(takeover.text + since(takeover));
    }
    return all;
}

std::vector<std::string> confirmed(const site::GoLive& plan) {
    std::vector<std::string> names = plan.dead;
    if (plan.witness_dead) {
        names.emplace_back(site::witness_word);
    }
    return names;
}

Json plan_json(const site::GoLive& plan, const site::GoLiveWish& wish) {
    return {{"site", wish.site},
            {"confirmed_dead", confirmed(plan)},
            {"expected_votes", plan.expected_votes},
            {"takes_over", sentences(plan)},
            {"left_out", plan.left_out},
            {"stays_down", plan.stays_down},
            {"applied", false}};
}

void print(const site::GoLive& plan, const site::Topology& topology) {
    const std::vector<std::string> takes_over = sentences(plan);
    fmt::print("You confirm that these are DEAD (no power): {}\n", join(confirmed(plan), ", "));
    for (const std::string& name : plan.dead) {
        const site::Node* node = topology.node(name);
        if (node != nullptr && !node->cannot_be_fenced()) {
            fmt::print("  {}: off at {}?\n", name, site::outlets_of(*node));
        }
    }
    fmt::print("If any of them is still running, its LUNs will be written on both sides and data "
               "WILL be lost.\n");
    const std::string votes =
        fmt::format("continue with {} of {} vote(s) and ", plan.votes, plan.expected_votes);
    fmt::print("The surviving nodes then {}take over{}\n", plan.lacks_quorum ? votes : "",
               takes_over.empty() ? " no LUN" : ":");
    for (const std::string& lun : takes_over) {
        fmt::print("  {}\n", lun);
    }
    if (!plan.left_out.empty()) {
        fmt::print("Skipped, because --lun does not name them: {}\n", join(plan.left_out, ", "));
    }
    if (!plan.stays_down.empty()) {
        fmt::print("These stay down, because no surviving node has a copy of them: {}\n",
                   join(plan.stays_down, ", "));
    }
}

/// What was done so far; each step can be repeated without harm.
class Steps {
public:
    explicit Steps(const Options& options)
        : options_(options) {}

    void add(std::string step) {
        if (!options_.json) {
            fmt::print("done: {}\n", step);
        }
        done_.push_back(std::move(step));
    }
    [[nodiscard]] Exit stop(const Error& why, Json document) const {
        return report(
            options_,
            {why.kind, fmt::format("{}. Completed steps: {}. Fix the cause and run the same "
                                   "command again; the steps are safe to repeat",
                                   why.message, done_.empty() ? "nothing" : join(done_, "; "))},
            Exit::cluster, std::move(document));
    }

private:
    const Options& options_;
    std::vector<std::string> done_;
};

/// Corosync is told, and asked until it has kept the quorum for two seconds.
Status take_quorum(unsigned votes) {
    constexpr int steady = 4;
    TRY(quorum::expect_votes(votes));
    SystemClock clock;
    int quorate = 0;
    const bool kept =
        poll_until(clock, Deadline::after(clock, std::chrono::seconds(20)), Milliseconds(500), [&] {
            const auto quorum = quorum::read_quorum();
            quorate = quorum && quorum->quorate ? quorate + 1 : 0;
            return quorate >= steady;
        });
    if (!kept) {
        return fail(ErrorKind::timeout,
                    fmt::format("{} votes are expected now, and Corosync still has no quorum: see "
                                "corosync-quorumtool -s",
                                votes));
    }
    return {};
}

/// What keeps a copy from promotion though its loss of writes is accepted. Pacemaker takes the
/// change only when it knows of the quorum, a moment after Corosync.
Status lift_bans(const site::Takeover& takeover, process::CommandRunner& runner,
                 const Deadline& deadline) {
    SystemClock clock;
    for (const std::string& ban : takeover.bans) {
        Status done;
        poll_until(clock, deadline.within(clock, std::chrono::seconds(20)), Milliseconds(500), [&] {
            done = runner
                       .run_ok({{"cibadmin", "--delete", "--xpath",
                                 fmt::format("//rsc_location[@id='{}']", ban)},
                                {},
                                {}},
                               deadline)
                       .map([](const std::string&) {});
            return done.has_value();
        });
        if (!done) {
            return fail(done.error().in(fmt::format("the constraint {} was not removed", ban)));
        }
    }
    return {};
}

/// Under "arbitrated" the witness is told as well: a copy is promoted only by its word.
Status tell_witness(const std::string& node, Clock& clock, const Deadline& deadline) {
    const auto reply = TRY(arbiter::ask({std::string(arbiter::question::confirmed), node}, clock,
                                        deadline.within(clock, std::chrono::seconds(10))));
    return reply.proof == arbiter::Proof::given ? Status{}
                                                : fail(ErrorKind::conflict, reply.reason);
}

Status carry_out(const site::Topology& topology, const site::GoLive& plan, Steps& steps) {
    process::SystemCommandRunner runner;
    SystemClock clock;
    const auto deadline = Deadline::after(clock, std::chrono::seconds(120));
    for (const std::string& node : plan.dead) {
        if (topology.policy.isolation == site::Isolation::arbitrated) {
            TRY(tell_witness(node, clock, deadline));
        }
        const auto told = runner.run_ok({{"stonith_admin", "--confirm", node}, {}, {}}, deadline);
        if (!told) {
            return fail(told.error().in("could not confirm the fencing of " + node));
        }
        steps.add(fmt::format("{} is confirmed as dead", node));
    }
    mirror::AcceptedLosses losses(runner);
    for (const site::Takeover& takeover : plan.takes_over) {
        const auto told = losses.accept(takeover.lun, takeover.node, std::time(nullptr), deadline);
        if (!told) {
            return fail(told.error().in(takeover.lun));
        }
    }
    if (plan.lacks_quorum) {
        TRY(take_quorum(plan.expected_votes));
        steps.add(fmt::format("{} of {} vote(s) are enough for the quorum", plan.votes,
                              plan.expected_votes));
    }
    for (const site::Takeover& takeover : plan.takes_over) {
        TRY(lift_bans(takeover, runner, deadline));
        if (!takeover.bans.empty()) {
            steps.add(fmt::format("{} may be promoted on {} again", takeover.lun, takeover.node));
        }
    }
    losses.keep();
    return {};
}

} // namespace

Exit run_go_live(const Options& options, const GoLiveOptions& go_live) {
    const auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    const auto live = look_at_cluster();
    if (!live) {
        return report(options, live.error(), Exit::cluster);
    }
    std::optional<site::Quorum> quorum;
    if (auto asked = quorum::read_quorum()) {
        quorum = *std::move(asked);
    }
    const auto plan =
        site::plan_go_live(*loaded.topology, live->cib, live->state, quorum, go_live.wish);
    if (!plan) {
        return report(options, plan.error(),
                      plan.error().kind == ErrorKind::conflict ? Exit::findings : Exit::usage);
    }
    Json document = plan_json(*plan, go_live.wish);
    if (!options.json) {
        print(*plan, *loaded.topology);
    }
    if (!go_live.yes) {
        return report(options,
                      {ErrorKind::conflict,
                       "nothing was done; verify that they are powered off, then add --yes"},
                      Exit::findings, std::move(document));
    }
    document["applied"] = nullptr; // neither true nor false until its end
    Steps steps(options);
    if (const auto done = carry_out(*loaded.topology, *plan, steps); !done) {
        return steps.stop(done.error(), std::move(document));
    }
    document["applied"] = true;
    if (options.json) {
        print_json(document);
    } else {
        fmt::print("Done. \"twinsite status\" shows what is still pending. When the failed nodes "
                   "are repaired, start them one at a time.\n");
    }
    return Exit::fine;
}

} // namespace twinsite::cli
