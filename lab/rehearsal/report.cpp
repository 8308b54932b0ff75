#include "lab/rehearsal/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

namespace twinsite::lab {

namespace {

using Json = nlohmann::ordered_json;

void extend(std::vector<Span>& spans, Span::Kind kind, double until, const std::string& node) {
    const double from = spans.empty() ? 0 : spans.back().until;
    if (kind == Span::Kind::writing && until - from > noticed_pause) {
        kind = Span::Kind::paused;
    }
    if (kind == Span::Kind::writing && !spans.empty() && spans.back().kind == kind) {
        spans.back().until = until;
    } else {
        spans.push_back({kind, from, until, node});
    }
}

std::string text_of(const Json& json) {
    return json.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

double tenths(double seconds) {
    return std::round(seconds * 10) / 10;
}

Json json_of(const std::vector<Comparison>& rows) {
    Json all = Json::array();
    for (const Comparison& row : rows) {
        all.push_back({{"subject", row.subject},
                       {"predicted", row.predicted},
                       {"happened", row.happened},
                       {"differs", row.match != Comparison::Match::same}});
    }
    return all;
}

Json json_of(const PlayedEvent::Guest& guest) {
    Json spans = Json::array();
    for (const Span& span : guest.timeline) {
        spans.push_back({{"state", name_of(span.kind)},
                         {"from", tenths(span.from)},
                         {"until", tenths(span.until)},
                         {"node", span.node}});
    }
    const GuestReport& report = guest.report;
    return {{"longest_pause", tenths(report.longest_pause)},
            {"without_service", tenths(report.without_service)},
            {"restarts", report.restarts},
            {"migrations", report.migrations},
            {"lost_writes", report.lost_writes},
            {"run_twice", tenths(report.run_twice)},
            {"io_errors", report.io_errors},
            {"timeline", std::move(spans)}};
}

Json json_of(const PlayedEvent& event) {
    Json json{{"event", event.name},
              {"title", event.title},
              {"repaired_at", tenths(event.repaired_at)},
              {"seconds", tenths(event.seconds)},
              {"findings", event.findings},
              {"remarks", event.remarks},
              {"by_itself", json_of(event.by_itself)},
              {"after_go_live", json_of(event.after_go_live)},
              {"operator", Json::array()}};
    for (const auto& [at, command] : event.interventions) {
        json["operator"].push_back({{"at", tenths(at)}, {"command", command}});
    }
    for (const auto& [name, guest] : event.guests) {
        json["vms"][name] = json_of(guest);
    }
    return json;
}

} // namespace

std::string_view name_of(Span::Kind kind) {
    constexpr std::array names{"writing", "paused", "moved", "restarted"};
    return names.at(static_cast<std::size_t>(kind));
}

std::vector<Span> timeline(const GuestHistory& history, TimePoint from, TimePoint until) {
    std::vector<Span> spans;
    std::string node;
    bool booted = false;
    for (const GuestLine& line : history) {
        booted = booted || line.kind == GuestLine::Kind::booted;
        if (line.kind != GuestLine::Kind::acknowledged || line.at > until) {
            continue;
        }
        if (line.at >= from) {
            const auto alive =
                node.empty() || node == line.node ? Span::Kind::writing : Span::Kind::moved;
            extend(spans, booted ? Span::Kind::restarted : alive, seconds_between(from, line.at),
                   line.node);
        }
        node = line.node;
        booted = false;
    }
    extend(spans, Span::Kind::writing, seconds_between(from, until), node);
    return spans;
}

double PlayedEvent::longest_pause() const {
    double longest = 0;
    for (const auto& [vm, guest] : guests) {
        longest = std::max(longest, guest.report.longest_pause);
    }
    return longest;
}

std::string PlayedEvent::summary() const {
    unsigned restarted = 0;
    unsigned migrated = 0;
    bool stayed_down = false;
    for (const auto& [vm, guest] : guests) {
        restarted += guest.report.restarts > 0 ? 1 : 0;
        migrated += guest.report.restarts == 0 && guest.report.migrations > 0 ? 1 : 0;
        stayed_down |= std::ranges::any_of(guest.timeline, [&](const Span& span) {
            return span.kind != Span::Kind::writing && span.from < repaired_at - noticed_pause &&
                   span.until > repaired_at;
        });
    }
    // Then the pause says how soon the lab repaired it, and nothing about the cluster.
    std::string text = stayed_down ? "VMs are down until the repair"
                                   : fmt::format("longest pause {:.1f} s", longest_pause());
    text += restarted == 0 ? "" : fmt::format(", {} restarted", restarted);
    text += migrated == 0 ? "" : fmt::format(", {} migrated", migrated);
    return interventions.empty() ? text : text + ", needs an operator";
}

bool Report::passed() const {
    return unfinished.empty() && std::ranges::all_of(policies, [](const Policy& policy) {
               return std::ranges::all_of(
                   policy.events, [](const PlayedEvent& event) { return event.findings.empty(); });
           });
}

std::string Report::verdict() const {
    std::size_t events = 0;
    std::size_t findings = 0;
    std::size_t by_hand = 0;
    std::uint64_t lost = 0;
    for (const Policy& policy : policies) {
        for (const PlayedEvent& event : policy.events) {
            ++events;
            findings += event.findings.size();
            by_hand += event.interventions.empty() ? 0U : 1U;
            for (const auto& [name, guest] : event.guests) {
                lost += guest.report.lost_writes;
            }
        }
    }
    return fmt::format(
        "{}Events run: {}; needing an operator: {}; acknowledged writes lost: {}; findings: {}.",
        unfinished.empty() ? "" : "Not finished: " + unfinished + ". ", events, by_hand, lost,
        findings);
}

std::string to_json(const Report& report) {
    Json json{{"cluster", report.cluster},         {"date", report.date},
              {"seconds", tenths(report.seconds)}, {"passed", report.passed()},
              {"unfinished", report.unfinished},   {"stand_ins", report.stand_ins},
              {"versions", report.versions},       {"policies", Json::object()}};
    for (const Report::Policy& policy : report.policies) {
        for (const PlayedEvent& event : policy.events) {
            json["policies"][policy.name].push_back(json_of(event));
        }
    }
    return text_of(json);
}

std::string to_json(const Error& error) {
    return text_of({{"error", {{"kind", to_string(error.kind)}, {"message", error.message}}}});
}

} // namespace twinsite::lab
