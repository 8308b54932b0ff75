#include <twinsite/arbiter/witness_state.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <utility>

namespace twinsite::arbiter {

namespace {

using nlohmann::json;

constexpr std::size_t longest_value = 8192;

std::optional<Names> names_in(const json& list) {
    Names names;
    for (const json& name : list) {
        if (!name.is_string()) {
            return {};
        }
        names.insert(name.get<std::string>());
    }
    return list.is_array() ? std::optional(std::move(names)) : std::nullopt;
}

std::string text_in(const json& object, const char* key) {
    const auto found = object.find(key);
    return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::optional<Presence> read_presence(const json& object) {
    if (!object.is_object() || !object.contains("members")) {
        return {};
    }
    auto members = names_in(object["members"]);
    if (!members) {
        return {};
    }
    return Presence{.boot = text_in(object, "boot"),
                    .ring = text_in(object, "ring"),
                    .members = std::move(*members),
                    .quorate = object.value("quorate", json()) == json(true)};
}

/// A separate key, because a presence is limited to longest_value.
void read_activity(Presence& presence, const std::string& text) {
    const json report = try_parse_json<json>(text);
    if (!report.is_object() || text_in(report, "ring") != presence.ring ||
        text_in(report, "boot") != presence.boot) {
        return;
    }
    auto vms = names_in(report.value("vms", json()));
    auto luns = names_in(report.value("luns", json()));
    if (vms && luns) {
        presence.activity = {true, report.value("settled", json()) == json(true), std::move(*vms),
                             std::move(*luns)};
    }
}

void take(WitnessState& state, std::string_view kind, std::string name, const Entry& entry) {
    if (kind == "solo") {
        state.solos[std::move(name)] = {entry.value, entry.revision};
    } else if (kind == "boot") {
        state.boots[std::move(name)] = entry.value;
    } else if (kind == "condemned") {
        state.condemned[std::move(name)] = entry.value;
    } else if (kind == "memory") {
        state.memory = entry.value;
    } else if (kind == "dead") {
        state.dead[std::move(name)] = entry.value;
    } else if (kind == "armed") {
        state.armed[std::move(name)] = entry.value;
    } else if (kind == "counter") {
        state.counters[std::move(name)] = parse_integer(entry.value, 0, INT64_MAX / 2).value_or(0);
    } else if (kind == "present" || kind == "lead") {
        const json value = try_parse_json<json>(entry.value);
        if (value.is_discarded()) {
            return;
        }
        if (kind == "present") {
            if (auto presence = read_presence(value)) {
                state.present[std::move(name)] = std::move(*presence);
            }
        } else if (auto hosts = names_in(value)) {
            state.leads[std::move(name)] = {std::move(*hosts), entry.revision};
        }
    }
}

} // namespace

std::string Hosts::site_of(std::string_view host) const {
    for (const auto& [site, hosts] : by_site) {
        if (hosts.contains(host)) {
            return site;
        }
    }
    return {};
}

Names Hosts::of(std::string_view site) const {
    const auto found = by_site.find(site);
    return found == by_site.end() ? Names{} : found->second;
}

Names Hosts::all() const {
    Names names;
    for (const auto& [site, hosts] : by_site) {
        names.insert(hosts.begin(), hosts.end());
    }
    return names;
}

std::size_t Hosts::device_votes() const {
    return 2 * (quorum() - 1) + 1 - all().size();
}

std::size_t Hosts::quorum() const {
    std::size_t most = 0;
    for (const auto& [site, hosts] : by_site) {
        most = std::max(most, hosts.size());
    }
    return most + 1;
}

Names both(const Names& one, const Names& other) {
    Names names;
    std::set_intersection(one.begin(), one.end(), other.begin(), other.end(),
                          std::inserter(names, names.end()));
    return names;
}

Names without(const Names& all, const Names& taken) {
    Names names;
    std::set_difference(all.begin(), all.end(), taken.begin(), taken.end(),
                        std::inserter(names, names.end()));
    return names;
}

Lead WitnessState::lead(const Hosts& hosts, std::string_view site) const {
    const auto found = leads.find(site);
    return found == leads.end() ? Lead{hosts.of(site), 0} : found->second;
}

bool WitnessState::is_dead(std::string_view host) const {
    const auto proven = dead.find(host);
    const auto last = boots.find(host);
    return proven != dead.end() &&
           (last == boots.end() ? proven->second.empty() : proven->second == last->second);
}

bool WitnessState::is_armed(std::string_view host) const {
    const auto promise = armed.find(host);
    const auto last = boots.find(host);
    return promise != armed.end() && last != boots.end() &&
           (last->second == promise->second ||
            last->second == std::string(absent_prefix) + promise->second);
}

bool WitnessState::shows_life(std::string_view host, const Names& ring) const {
    return present.contains(host) ||
           std::any_of(present.begin(), present.end(), [&](const auto& entry) {
               return !ring.contains(entry.first) && entry.second.members.contains(host);
           });
}

Names WitnessState::unaccounted(const Hosts& hosts, const Names& ring) const {
    Names names = without(hosts.all(), ring);
    std::erase_if(names,
                  [&](const std::string& host) { return is_dead(host) || shows_life(host, ring); });
    return names;
}

WitnessState read_entries(const std::vector<Entry>& entries) {
    WitnessState state;
    for (const Entry& entry : entries) {
        const std::size_t slash = entry.key.find('/');
        if (slash != std::string::npos && slash + 1 < entry.key.size() &&
            entry.value.size() <= longest_value) {
            take(state, std::string_view(entry.key).substr(0, slash), entry.key.substr(slash + 1),
                 entry);
        }
    }
    constexpr std::string_view activity = "active/";
    for (const Entry& entry : entries) {
        if (entry.key.starts_with(activity)) {
            const auto host = state.present.find(entry.key.substr(activity.size()));
            if (host != state.present.end()) {
                read_activity(host->second, entry.value);
            }
        }
    }
    return state;
}

} // namespace twinsite::arbiter
