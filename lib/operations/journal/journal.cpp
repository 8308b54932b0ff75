// The journal: one JSON object per line, written when an operation starts and when it ends.
#include "lib/operations/core/records.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/operations/locks.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr const char* current_journal = "/var/lib/twinsite/journal.jsonl";
constexpr const char* previous_journal = "/var/lib/twinsite/journal.jsonl.1";
constexpr std::size_t journal_size_limit = 4 * default_file_limit;

void rotate_journal(const Environment& env) {
    std::error_code error;
    const auto is_full = [&] {
        return std::filesystem::file_size(env.path(current_journal), error) > journal_size_limit &&
               !error;
    };
    if (is_full()) {
        if (const auto lock = try_lock_file(env.path(current_journal)); lock && is_full()) {
            std::filesystem::rename(env.path(current_journal), env.path(previous_journal), error);
        }
    }
}

Result<std::pair<std::string, HistoryEvent>> parse_journal_line(std::string_view line) {
    try {
        const Json json = parse_json<Json>(line);
        TRY(check_json_version(json, "an entry"));
        return std::pair(json.at("id").get<std::string>(), event_from_json(json));
    } catch (const Json::exception&) {
        return fail(ErrorKind::protocol, "an entry is damaged");
    }
}

} // namespace

Json event_to_json(const HistoryEvent& event) {
    return {{"time_ms", event.time_ms}, {"node", event.node},
            {"kind", event.kind},       {"text", event.text},
            {"user", event.user},       {"result", event.result},
            {"error", event.error},     {"duration_ms", event.duration_ms}};
}

HistoryEvent event_from_json(const Json& json) {
    return {json.at("time_ms"), json.at("node"),   json.at("kind"),  json.at("text"),
            json.at("user"),    json.at("result"), json.at("error"), json.at("duration_ms")};
}

Status append_to_journal(const Environment& env, const std::string& id, const HistoryEvent& event) {
    const auto path = env.path(current_journal);
    TRY(make_state_folder(path.parent_path()));
    rotate_journal(env);
    const FileDescriptor file(
        ::open(path.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (!file.valid()) {
        return fail(error_from_errno(errno, path.string()));
    }
    Json json{{"version", 1}, {"id", id}};
    json.update(event_to_json(event));
    std::string line = json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
    char last = '\n';
    if (::pread(file.get(), &last, 1, ::lseek(file.get(), 0, SEEK_END) - 1) == 1 && last != '\n') {
        line.insert(0, "\n"); // a power loss or a full disk has truncated the last entry
    }
    errno = ENOSPC; // the cause of a short write
    if (::write(file.get(), line.data(), line.size()) != std::ssize(line) ||
        ::fdatasync(file.get()) != 0) {
        return fail(error_from_errno(errno, path.string()));
    }
    return {};
}

History read_journal(const Environment& env, std::int64_t since_ms) {
    History history;
    std::map<std::string, std::size_t> places;
    std::set<std::string> damage;
    for (const char* file : {previous_journal, current_journal}) {
        const auto text = read_file(env.path(file), 4 * journal_size_limit);
        if (!text && text.error().kind != ErrorKind::not_found) {
            history.gaps.push_back(text.error().message);
        }
        for (const std::string_view line : lines(text ? *text : std::string_view())) {
            auto entry = parse_journal_line(line);
            if (!entry) {
                damage.insert(entry.error().in(file).message);
                continue;
            }
            auto& [id, event] = *entry;
            if (event.time_ms + event.duration_ms < since_ms) {
                damage.clear(); // it precedes the period
                continue;
            }
            if (event.result == "running" && !is_object_locked(env, id)) {
                event.result = "interrupted";
            }
            const std::size_t place = places.try_emplace(id, places.size()).first->second;
            history.events.resize(places.size());
            history.events[place] = std::move(event);
        }
    }
    history.gaps.insert(history.gaps.end(), damage.begin(), damage.end());
    return history;
}

} // namespace twinsite::operations
