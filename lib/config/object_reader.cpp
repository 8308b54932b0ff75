#include "lib/config/object_reader.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace twinsite::config {

void Findings::add(std::string_view code, std::string_view path, std::string problem,
                   std::string remedy) {
    if (all.size() == most) {
        all.push_back({"schema-invalid", site::Severity::error, "/",
                       fmt::format("only the first {} errors are reported", most),
                       "Correct them, and check the file again."});
    }
    if (full()) {
        return;
    }
    all.push_back({std::string(code), site::Severity::error,
                   path.empty() ? std::string("/") : std::string(path), std::move(problem),
                   std::move(remedy)});
}

void Findings::add_missing(std::string_view path, std::string_view key, std::string remedy) {
    if (all.size() < most) {
        missing_keys.emplace(all.size(), below(path, key));
    }
    add("schema-invalid", path, fmt::format("\"{}\" is missing", key),
        remedy.empty() ? fmt::format("Add \"{}\".", key) : std::move(remedy));
}

std::string below(std::string_view path, std::string_view key) {
    std::string whole; // made for every value of the file, so in one piece
    whole.reserve(path.size() + 1 + key.size());
    whole.append(path).push_back('/');
    for (const char c : key) {
        if (c == '~') {
            whole += "~0";
        } else if (c == '/') {
            whole += "~1";
        } else {
            whole += c;
        }
    }
    return whole;
}

std::string below(std::string_view path, std::size_t index) {
    return fmt::format("{}/{}", path, index);
}

namespace {

bool has_control_characters(std::string_view text) {
    return std::any_of(text.begin(), text.end(),
                       [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
}

constexpr std::size_t longest_text = 4096;

/// What to write instead of the string TEXT, such as "64" or "32G"; "" if that is unclear.
std::string number_remedy(std::string_view key, std::string_view text) {
    const std::string_view digits = text.substr(0, text.find_first_not_of("-0123456789"));
    const std::string_view unit = trim(text.substr(digits.size()));
    if (const auto number = parse_integer(text, INT64_MIN, INT64_MAX)) {
        return fmt::format("Write {} without quotes.", *number);
    }
    if (key.ends_with("_mib")) {
        const auto bytes = parse_data_size(digits, unit);
        return fmt::format("Specify the number of MiB, without quotes or a unit{}.",
                           bytes ? fmt::format(": {} is {}", printable(text), *bytes >> 20U) : "");
    }
    if (key.ends_with("_ms") || key.ends_with("_timeout")) {
        return fmt::format("Specify the number of {}seconds, without quotes or a unit.",
                           key.ends_with("_ms") ? "milli" : "");
    }
    return {};
}

std::string kind_remedy(std::string_view key, std::string_view wanted, const Json& found) {
    std::string remedy;
    if (found.kind == JsonKind::string && wanted == describe(JsonKind::integer)) {
        remedy = number_remedy(key, trim(found.text));
    } else if (found.kind == JsonKind::string && wanted == describe(JsonKind::array)) {
        remedy = "Write a list in square brackets, even for a single entry.";
    } else if (found.kind == JsonKind::string && wanted == describe(JsonKind::boolean)) {
        remedy = "Write true or false without quotes.";
    } else if (found.kind == JsonKind::integer && wanted == describe(JsonKind::string)) {
        remedy = fmt::format("Write \"{}\" in quotes.", found.integer);
    }
    return remedy.empty() ? fmt::format("Specify {} for \"{}\".", wanted, printable(key)) : remedy;
}

} // namespace

ObjectReader::ObjectReader(const Json& json, std::string path, Findings& findings)
    : json_(json)
    , path_(std::move(path))
    , findings_(findings) {
    if (json.kind != JsonKind::object) {
        findings_.add("schema-invalid", path_,
                      fmt::format("an object is needed here, not {}", describe(json.kind)),
                      "See twinsite-topology(5) for the valid keys.");
    }
}

const Json* ObjectReader::take(std::string_view key) {
    if (std::find(known_.begin(), known_.end(), key) == known_.end()) {
        known_.emplace_back(key);
    }
    const auto found = std::find_if(json_.items.begin(), json_.items.end(),
                                    [key](const Json& member) { return member.name == key; });
    return found == json_.items.end() ? nullptr : &*found;
}

bool ObjectReader::has(std::string_view key) const {
    return std::any_of(json_.items.begin(), json_.items.end(),
                       [key](const Json& member) { return member.name == key; });
}

bool ObjectReader::has(std::string_view key, JsonKind kind) const {
    return std::any_of(json_.items.begin(), json_.items.end(), [&](const Json& member) {
        return member.name == key && member.kind == kind;
    });
}

void ObjectReader::wrong_kind(std::string_view key, std::string_view wanted, const Json& found) {
    findings_.add("schema-invalid", at(key),
                  fmt::format("{} is needed here, not {}", wanted, describe(found.kind)),
                  kind_remedy(key, wanted, found));
}

void ObjectReader::need(std::string_view key, std::string_view text) {
    const Json* found = take(key);
    if (found == nullptr) {
        if (json_.kind == JsonKind::object) {
            findings_.add_missing(path_, key);
        }
    } else if (text.empty() && found->kind == JsonKind::string) {
        findings_.add("schema-invalid", at(key), "it must not be empty",
                      fmt::format("Give \"{}\" a value.", key));
    }
}

std::string ObjectReader::required_string(std::string_view key) {
    std::string text = string(key);
    need(key, text);
    return text;
}

std::string ObjectReader::string(std::string_view key, std::string_view fallback) {
    const Json* found = take(key);
    if (found == nullptr) {
        return std::string(fallback);
    }
    if (found->kind != JsonKind::string) {
        wrong_kind(key, "a string", *found);
        return std::string(fallback);
    }
    const bool control = has_control_characters(found->text);
    if (control || found->text.size() > longest_text) {
        findings_.add("schema-invalid", at(key),
                      control ? "control characters are not allowed" : "the text is too long",
                      fmt::format("Correct \"{}\".", key));
        return std::string(fallback);
    }
    return found->text;
}

std::string ObjectReader::string_or_number(std::string_view key, std::string_view fallback) {
    const Json* found = take(key);
    if (found != nullptr && found->kind == JsonKind::integer) {
        return std::to_string(found->integer);
    }
    return found != nullptr && found->kind == JsonKind::real ? found->text : string(key, fallback);
}

std::string ObjectReader::one_of(std::string_view key, const std::vector<std::string_view>& allowed,
                                 std::string_view fallback) {
    const std::string text = string_or_number(key, fallback);
    for (const std::string_view word : allowed) {
        if (to_lower(word) == to_lower(text)) {
            return std::string(word);
        }
    }
    std::vector<std::string> words(allowed.begin(), allowed.end());
    std::erase(words, "");
    const std::string near = nearest(text, words);
    findings_.add("schema-invalid", at(key),
                  fmt::format("\"{}\" is not one of: {}", printable(text), join(words, ", ")),
                  near.empty() ? fmt::format("Use one of: {}.", join(words, ", "))
                               : fmt::format("Did you mean \"{}\"?", near));
    return std::string(fallback);
}

std::int64_t ObjectReader::integer(std::string_view key, std::int64_t low, std::int64_t high,
                                   std::int64_t fallback) {
    const Json* found = take(key);
    if (found == nullptr) {
        return fallback;
    }
    if (found->kind != JsonKind::integer) {
        wrong_kind(key, "a whole number", *found);
        return fallback;
    }
    if (found->integer < low || found->integer > high) {
        findings_.add("schema-invalid", at(key),
                      fmt::format("{} is not between {} and {}", found->integer, low, high),
                      fmt::format("Specify a number from {} to {}.", low, high));
        return fallback;
    }
    return found->integer;
}

std::int64_t ObjectReader::required_integer(std::string_view key, std::int64_t low,
                                            std::int64_t high) {
    if (take(key) == nullptr && json_.kind == JsonKind::object) {
        findings_.add_missing(path_, key);
    }
    return integer(key, low, high, low);
}

bool ObjectReader::boolean(std::string_view key, bool fallback) {
    const Json* found = take(key);
    if (found == nullptr) {
        return fallback;
    }
    if (found->kind != JsonKind::boolean) {
        wrong_kind(key, "true or false", *found);
        return fallback;
    }
    return found->boolean;
}

std::vector<std::string> ObjectReader::strings(std::string_view key) {
    std::vector<std::string> all;
    const Json* list = value(key, JsonKind::array, false);
    if (list == nullptr) {
        return all;
    }
    for (std::size_t i = 0; i < list->items.size(); ++i) {
        const Json& item = list->items[i];
        if (item.kind != JsonKind::string || item.text.empty()) {
            findings_.add("schema-invalid", below(at(key), i),
                          fmt::format("a string is needed here, not {}",
                                      item.text.empty() && item.kind == JsonKind::string
                                          ? "an empty one"
                                          : describe(item.kind)),
                          "Specify a string.");
            continue;
        }
        if (has_control_characters(item.text) || item.text.size() > longest_text) {
            findings_.add("schema-invalid", below(at(key), i),
                          "control characters and very long strings are not allowed",
                          "Correct the text.");
            continue;
        }
        all.push_back(item.text);
    }
    return all;
}

const Json* ObjectReader::value(std::string_view key, JsonKind kind, bool required) {
    const Json* found = take(key);
    if (found == nullptr) {
        if (required && json_.kind == JsonKind::object) {
            findings_.add_missing(path_, key);
        }
        return nullptr;
    }
    if (found->kind != kind) {
        wrong_kind(key, describe(kind), *found);
        return nullptr;
    }
    return found;
}

const Json* ObjectReader::any(std::string_view key) {
    return take(key);
}

void ObjectReader::finish() {
    for (const Json& member : json_.items) {
        const std::string& key = member.name;
        if (findings_.full() || std::find(known_.begin(), known_.end(), key) != known_.end()) {
            continue;
        }
        const std::string near = nearest(key, known_);
        findings_.add("schema-invalid", at(key),
                      near.empty() ? fmt::format("unknown key \"{}\"", printable(key))
                                   : fmt::format("unknown key \"{}\"; did you mean \"{}\"?",
                                                 printable(key), near),
                      near.empty() ? fmt::format("Remove it. Valid keys: {}.", join(known_, ", "))
                                   : fmt::format("Rename it to \"{}\", or remove it.", near));
    }
}

} // namespace twinsite::config
