#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/mirror/memory.hpp>
#include <twinsite/mirror/observation.hpp>
#include <twinsite/mirror/run_state.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <system_error>

namespace twinsite::mirror {

namespace {

using Json = nlohmann::json;

template <typename T>
T get(const Json& object, const char* key, T otherwise) {
    const auto found = object.find(key);
    if (found == object.end()) {
        return otherwise;
    }
    if constexpr (std::is_same_v<T, std::string>) {
        return found->is_string() ? found->get<std::string>() : otherwise;
    } else if constexpr (std::is_same_v<T, bool>) {
        return found->is_boolean() ? found->get<bool>() : otherwise;
    } else {
        return found->is_number_integer() ? found->get<T>() : otherwise;
    }
}

Memory memory_of(const Json& all) {
    Memory memory{.banned_node = get<std::string>(all, "banned-node", ""),
                  .verified = get<UnixTime>(all, "verified", 0),
                  .verify_begun = get<UnixTime>(all, "verify-begun", 0),
                  .verify_link = get<std::string>(all, "verify-link", ""),
                  .differing_kib = get<std::uint64_t>(all, "differing-kib", 0),
                  .marks_lost = get<bool>(all, "marks-lost", false),
                  .loss_accepted = get<bool>(all, "loss-accepted", false),
                  .incomplete = get<bool>(all, "incomplete", false),
                  .peer_is_ahead = get<bool>(all, "peer-is-ahead", false),
                  .reconnecting = get<bool>(all, "reconnecting", false),
                  .verify_volume = get<int>(all, "verify-volume", 0),
                  .verify_offset_kib = get<std::uint64_t>(all, "verify-offset-kib", 0)};
    if (const auto split = all.find("split-brain"); split != all.end() && split->is_object()) {
        memory.split_brain =
            SplitBrain{.detected = get<UnixTime>(*split, "detected", 0),
                       .generation = get<std::string>(*split, "generation", ""),
                       .role = role_of(get<std::string>(*split, "role", "")),
                       .out_of_sync_kib = get<std::uint64_t>(*split, "out-of-sync-kib", 0),
                       .ancestor = get<std::string>(*split, "common-generation", ""),
                       .reconnected = get<bool>(*split, "reconnected", false)};
    }
    if (const auto roles = all.find("roles"); roles != all.end() && roles->is_array()) {
        for (const Json& each : *roles) {
            if (each.is_object()) {
                memory.roles.push_back({.at = get<UnixTime>(each, "at", 0),
                                        .role = role_of(get<std::string>(each, "role", ""))});
            }
        }
    }
    if (const auto bans = all.find("bans-to-lift"); bans != all.end() && bans->is_array()) {
        for (const Json& node : *bans) {
            if (node.is_string()) {
                memory.bans_to_lift.insert(node.get<std::string>());
            }
        }
    }
    return memory;
}

Json json_of(const Memory& memory) {
    Json all{{"version", 1},
             {"banned-node", memory.banned_node},
             {"verified", memory.verified},
             {"verify-begun", memory.verify_begun},
             {"verify-link", memory.verify_link},
             {"differing-kib", memory.differing_kib},
             {"marks-lost", memory.marks_lost},
             {"loss-accepted", memory.loss_accepted},
             {"incomplete", memory.incomplete},
             {"peer-is-ahead", memory.peer_is_ahead},
             {"reconnecting", memory.reconnecting},
             {"roles", Json::array()}};
    if (!memory.bans_to_lift.empty()) {
        all["bans-to-lift"] = memory.bans_to_lift;
    }
    if (memory.verify_volume != 0 || memory.verify_offset_kib != 0) {
        all["verify-volume"] = memory.verify_volume;
        all["verify-offset-kib"] = memory.verify_offset_kib;
    }
    if (memory.split_brain) {
        all["split-brain"] = {{"detected", memory.split_brain->detected},
                              {"generation", memory.split_brain->generation},
                              {"role", to_string(memory.split_brain->role)},
                              {"out-of-sync-kib", memory.split_brain->out_of_sync_kib},
                              {"common-generation", memory.split_brain->ancestor},
                              {"reconnected", memory.split_brain->reconnected}};
    }
    for (const RoleChange& change : memory.roles) {
        all["roles"].push_back({{"at", change.at}, {"role", to_string(change.role)}});
    }
    return all;
}

Result<Json> read_document(const std::filesystem::path& file) {
    constexpr int deepest = 16; // copying and writing recurse
    const std::string text = TRY(read_file(file));
    Json all = Json::parse(
        text, [](int depth, Json::parse_event_t, Json&) { return depth <= deepest; }, false);
    if (!all.is_object()) {
        return fail(ErrorKind::protocol, fmt::format("{} is damaged", file.string()));
    }
    TRY(check_json_version(all, file.string()));
    return all;
}

/// SPARE takes precedence, but must not hide a FILE that may not be overwritten.
Result<Json> current_document(const std::filesystem::path& file,
                              const std::filesystem::path& spare) {
    auto stored = read_document(file);
    if (!stored && is_newer_format(stored.error())) {
        return stored;
    }
    if (auto later = read_document(spare); later || later.error().kind == ErrorKind::protocol) {
        return later;
    }
    if (!stored && stored.error().kind == ErrorKind::not_found) {
        return Json::object();
    }
    return stored;
}

} // namespace

MemoryFile::MemoryFile(std::filesystem::path folder, const std::filesystem::path& spare,
                       std::string_view resource)
    : folder_(std::move(folder))
    , file_(folder_ / fmt::format("{}.json", resource))
    , spare_(RunState(spare, resource).spare_memory()) {}

Result<Memory> MemoryFile::load() const {
    return current_document(file_, spare_).map(memory_of);
}

Status MemoryFile::store(const Memory& memory) const {
    // A later release may have added keys without changing the version.
    Json all = current_document(file_, spare_).value_or(Json::object());
    for (const char* optional :
         {"bans-to-lift", "split-brain", "verify-volume", "verify-offset-kib"}) {
        all.erase(optional);
    }
    all.update(json_of(memory));
    const std::string text = all.dump(1) + "\n";
    std::error_code ignored;
    if (const auto stored = replace_file(file_, text, 0600); !stored) {
        std::filesystem::create_directories(spare_.parent_path(), ignored);
        return replace_file(spare_, text, 0600) ? Status{} : stored;
    }
    std::filesystem::remove(spare_, ignored);
    return {};
}

Status MemoryFile::update(const std::function<void(Memory&)>& change, Clock& clock,
                          const Deadline& deadline) const {
    std::error_code ignored; // what that leads to is seen below
    std::filesystem::create_directories(folder_, ignored);
    const auto lock_file = folder_ / (file_.filename().string() + ".lock");
    auto lock = try_lock_file(lock_file);
    poll_until(clock, deadline, Milliseconds(20), [&] {
        if (!lock && lock.error().kind == ErrorKind::conflict) {
            lock = try_lock_file(lock_file);
        }
        return lock || lock.error().kind != ErrorKind::conflict;
    });
    if (!lock && lock.error().kind == ErrorKind::conflict) {
        return fail(lock.error());
    }
    const auto loaded = load();
    if (!loaded && is_newer_format(loaded.error())) {
        return fail(loaded.error());
    }
    const Memory before = loaded ? *loaded : Memory{.incomplete = true};
    Memory after = before;
    change(after);
    if (after.roles.size() > remembered_roles) {
        after.roles.erase(after.roles.begin(),
                          after.roles.end() - static_cast<std::ptrdiff_t>(remembered_roles));
    }
    return loaded && after == before ? Status{} : store(after);
}

} // namespace twinsite::mirror
