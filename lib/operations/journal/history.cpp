#include "lib/operations/core/records.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds log_search_timeout{120'000};
constexpr std::int64_t seconds_per_day = 86'400;
constexpr std::int64_t latest_unix_time = 253'402'214'400; // in the year 9999

/// Nothing for a date that does not exist.
std::optional<std::int64_t> local_to_unix_time(std::tm time) {
    const int day = time.tm_mday;
    time.tm_isdst = -1;
    const std::int64_t seconds = std::mktime(&time);
    return time.tm_mday == day ? std::optional(seconds) : std::nullopt;
}

/// "Nov 03 03:12:05.123"; the fraction is optional.
std::optional<std::int64_t> log_line_time_ms(const std::string& line, std::time_t modified) {
    std::tm time{};
    ::localtime_r(&modified, &time);
    const char* rest = ::strptime(line.c_str(), "%b %d %H:%M:%S", &time);
    for (int years = 0; rest != nullptr && years < 2; ++years, --time.tm_year) {
        if (const auto at = local_to_unix_time(time); at && *at <= modified + seconds_per_day) {
            return *at * 1000 +
                   (*rest == '.'
                        ? parse_integer(std::string_view(rest).substr(1, 3), 0, 999).value_or(0)
                        : 0);
        }
    }
    return std::nullopt;
}

/// "Result of ACTION operation for RESOURCE on NODE: RESULT"
std::optional<HistoryEvent> resource_log_event(const std::vector<std::string>& words) {
    static const std::map<std::string, std::string> successes{{"start", "started on"},
                                                              {"stop", "stopped on"},
                                                              {"promote", "promoted on"},
                                                              {"demote", "demoted on"},
                                                              {"migrate_from", "migrated to"}};
    const std::string& action = words[2];
    const std::string node = words[7].substr(0, words[7].size() - 1);
    const std::string status = to_lower(words[8]);
    if (status == "ok" || status == "promoted" || status == "master" || status == "cancelled" ||
        action == "probe") {
        if (status != "ok" || !successes.contains(action)) {
            return std::nullopt;
        }
        return HistoryEvent{.kind = "resource",
                            .text = fmt::format("{} {} {}", words[5], successes.at(action), node),
                            .result = "ok"};
    }
    return HistoryEvent{.kind = "resource",
                        .text = fmt::format("{} of {} on {}", action, words[5], node),
                        .result = "failed",
                        .error = join(std::span(words).subspan(8), " ")};
}

std::optional<HistoryEvent> controller_log_event(std::string_view message) {
    message = trim(message.substr(0, message.find(" | ")));
    const auto words = split(message);
    if (message.starts_with("Result of ") && words.size() > 8 && words[3] == "operation") {
        return resource_log_event(words);
    }
    if (message.starts_with("Peer ") && words.size() > 7 && words[2] == "was") {
        const bool failed = words[3] == "not";
        const std::size_t action = failed ? 5 : 4;
        const auto reason = message.find(": ");
        return HistoryEvent{.kind = "fencing",
                            .text = fmt::format("fencing of {} {}", words[1], words[action]),
                            .result = failed ? "failed" : "ok",
                            .error = failed && reason != std::string_view::npos
                                         ? std::string(message.substr(reason + 2))
                                         : ""};
    }
    if (words.size() == 6 && words[0] == "Node" && words[2] == "state") {
        return HistoryEvent{.kind = "membership",
                            .text = words[1] + (words[5] == "member" ? " joined the cluster"
                                                                     : " left the cluster")};
    }
    return std::nullopt;
}

void add_pacemaker_logs(Environment& env, std::int64_t since_ms, History& history) {
    const auto directory = env.path("/var/log/pacemaker");
    bool found = false;
    std::error_code unreadable;
    for (const auto& entry : std::filesystem::directory_iterator(directory, unreadable)) {
        struct stat info {};
        if (!entry.path().filename().string().starts_with("pacemaker.log") ||
            ::stat(entry.path().c_str(), &info) != 0) {
            continue;
        }
        found = true;
        if (info.st_mtime < since_ms / 1000) {
            continue;
        }
        const auto output = env.commands.run(
            {{"zgrep", "-aE",
              "pacemaker-controld.*: (Result of |Peer .* terminated|Node .* state is now)",
              entry.path()},
             {},
             {{"LC_ALL", "C"}}},
            env.deadline(log_search_timeout));
        if (!output || output->exit_code > 1) {
            history.gaps.push_back(
                fmt::format("{}: {}", entry.path().string(),
                            output ? output->error_text() : output.error().message));
            continue;
        }
        for (HistoryEvent& event : parse_pacemaker_log(output->out, info.st_mtime)) {
            if (event.time_ms >= since_ms) {
                event.node = env.node;
                history.events.push_back(std::move(event));
            }
        }
    }
    if (!found) {
        history.gaps.push_back("there is no readable pacemaker.log in " + directory.string());
    }
}

/// Every member logs a fencing or a membership change. A node that logs it again saw another one.
void merge_duplicate_events(std::vector<HistoryEvent>& events) {
    constexpr std::int64_t same_event_ms = 10'000;
    std::map<std::string, std::pair<std::int64_t, std::set<std::string>>> latest;
    std::vector<HistoryEvent> kept;
    for (HistoryEvent& event : events) {
        if (event.kind == "fencing" || event.kind == "membership") {
            auto& [time_ms, nodes] = latest[event.text + event.result];
            if (!nodes.empty() && event.time_ms - time_ms <= same_event_ms &&
                nodes.insert(event.node).second) {
                continue;
            }
            time_ms = event.time_ms;
            nodes = {event.node};
        }
        kept.push_back(std::move(event));
    }
    events = std::move(kept);
}

} // namespace

std::vector<HistoryEvent> parse_pacemaker_log(std::string_view text, std::int64_t modified) {
    std::vector<HistoryEvent> events;
    for (std::string_view line : lines(text)) {
        line.remove_prefix(line.rfind('\0') + 1); // a power loss leaves zeros in the file
        const auto colon = line.find(": ");
        if (colon == std::string_view::npos || line.find("pacemaker-controld") > colon) {
            continue;
        }
        auto event = controller_log_event(line.substr(colon + 2));
        const auto time_ms = event ? log_line_time_ms(std::string(line), modified) : std::nullopt;
        if (event && time_ms) {
            event->time_ms = *time_ms;
            events.push_back(*std::move(event));
        }
    }
    return events;
}

History local_history(Environment& env, std::int64_t since_ms) {
    History history = read_journal(env, since_ms);
    add_pacemaker_logs(env, since_ms, history);
    for (std::string& gap : history.gaps) {
        gap.insert(0, env.node + ": ");
    }
    std::erase_if(history.events, [](const HistoryEvent& event) {
        return event.time_ms / 1000 > latest_unix_time;
    });
    std::ranges::stable_sort(history.events, {}, &HistoryEvent::time_ms);
    return history;
}

History cluster_history(Environment& env, const site::Topology& topology, std::int64_t since_ms) {
    History history = local_history(env, since_ms);
    for (const auto& [node, json] : query_nodes(
             env, other_node_names(env, topology),
             {"history", "--local", "--output=json", fmt::format("--since=@{}", since_ms / 1000)},
             log_search_timeout)) {
        if (!json) {
            history.gaps.push_back(json.error().in(node).message);
            continue;
        }
        try {
            for (const Json& event : json->at("events")) {
                history.events.push_back(event_from_json(event));
            }
            for (const Json& gap : json->at("gaps")) {
                history.gaps.push_back(gap);
            }
        } catch (const Json::exception&) {
            history.gaps.push_back(node + ": its response is invalid");
        }
    }
    std::ranges::stable_sort(history.events, {}, &HistoryEvent::time_ms);
    merge_duplicate_events(history.events);
    return history;
}

Json to_json(const History& history) {
    Json json{{"version", 1}, {"events", Json::array()}, {"gaps", history.gaps}};
    for (const HistoryEvent& event : history.events) {
        json["events"].push_back(event_to_json(event));
    }
    return json;
}

Result<std::int64_t> parse_since(const std::string& text, std::int64_t now_ms) {
    const std::map<char, std::int64_t> units{
        {'s', 1}, {'m', 60}, {'h', 3600}, {'d', seconds_per_day}};
    if (text.starts_with('@')) {
        if (const auto at = parse_integer(text.substr(1), 0, latest_unix_time)) {
            return *at * 1000;
        }
    } else if (!text.empty() && units.contains(text.back())) {
        if (const auto count = parse_integer(text.substr(0, text.size() - 1), 0, 1'000'000'000)) {
            return std::max<std::int64_t>(0, now_ms - *count * units.at(text.back()) * 1000);
        }
    }
    for (const char* format : {"%F", "%F %R", "%F %T", "%FT%R", "%FT%T"}) {
        std::tm time{};
        const char* rest = ::strptime(text.c_str(), format, &time);
        if (const auto at = local_to_unix_time(time);
            rest != nullptr && *rest == '\0' && at && *at >= 0) {
            return *at * 1000;
        }
    }
    return bad_request(fmt::format("--since: \"{}\" is not an age such as 30m, 12h or 7d, or a "
                                   "time such as \"2026-11-03 14:00\"",
                                   printable(text)));
}

} // namespace twinsite::operations
