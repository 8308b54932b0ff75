// What docs/admin/topology.md and twinsite-topology(5) say of the topology's keys is made from
// <twinsite/site/topology_fields.hpp>, by way of the schema. After a change there TWINSITE_UPDATE=1
// in the environment of this test writes both again.
#include <twinsite/base/file.hpp>
#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/config/topology_file.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::config {
namespace {

using Json = nlohmann::ordered_json;

struct Key {
    std::string path; ///< as errors name it, like /luns/LUN/mirror/port
    std::string help;
    std::string notes; ///< "required", "1 to 65535; default: 161"
};

/// "LUN" for the names in "luns".
std::string placeholder(std::string_view list) {
    std::string name(list == "anti_affinity" ? "rule" : list.substr(0, list.size() - 1));
    std::transform(name.begin(), name.end(), name.begin(), ::toupper);
    return name;
}

std::string in_words(const Json& value) {
    return value.is_string() ? value.get<std::string>() : value.dump();
}

std::string type_of(const Json& rule) {
    const Json type = rule.value("type", Json(rule.contains("$ref") ? "string" : ""));
    if (type == "array") {
        return rule["items"].contains("oneOf") || type_of(rule["items"]) == "object"
                   ? "list of objects"
                   : "list of strings";
    }
    if (rule.contains("oneOf") && rule["oneOf"][0].contains("type")) {
        return type_of(rule["oneOf"][0]) + " or " + type_of(rule["oneOf"][1]);
    }
    return in_words(type);
}

std::string notes_of(const Json& rule, bool required) {
    std::vector<std::string> notes;
    if (required) {
        notes.emplace_back("required");
    }
    if (const std::string type = type_of(rule); !type.empty()) {
        notes.push_back(type);
    }
    std::vector<std::string> words;
    for (const Json& word : rule.value("enum", Json::array())) {
        if (word.is_string() && word != Json("")) {
            words.push_back(word.dump());
        }
    }
    if (words.size() > 1) {
        const std::string last = words.back();
        words.pop_back();
        notes.push_back(join(words, ", ") + " or " + last);
    }
    if (rule.contains("maximum") && rule["minimum"] != 0 && rule["minimum"] != rule["maximum"] &&
        rule["maximum"] < 1'000'000) {
        notes.push_back(
            fmt::format("{} to {}", in_words(rule["minimum"]), in_words(rule["maximum"])));
    }
    if (rule.contains("default")) {
        notes.push_back("default: " + rule["default"].dump());
    }
    return join(notes, "; ");
}

/// The keys below PATH, which RULE is for. ALSO are required besides those that RULE names.
void collect(const Json& rule, const std::string& path, const Json& also, std::vector<Key>& keys) {
    Json required = rule.value("required", Json::array());
    for (const Json& name : also) {
        required.push_back(name);
    }
    const Json without_volumes = rule.value("/then/properties"_json_pointer, Json::object());
    const Json properties = rule.value("properties", Json::object());
    for (const auto& [name, inner] : properties.items()) {
        const Json named = inner.value("additionalProperties", Json());
        const std::string place = path + "/" + name;
        const std::string below =
            named.is_object() ? fmt::format("{}/{}", place, placeholder(name)) : place;
        const bool is_plain = !named.is_object() || named.contains("properties");
        const bool needed = std::find(required.begin(), required.end(), name) != required.end();
        keys.push_back(
            {is_plain ? place : below, inner.value("description", ""), notes_of(inner, needed)});
        const Json more =
            without_volumes.value(Json::json_pointer("/" + name + "/required"), Json::array());
        collect(named.is_object() ? named : inner, below, more, keys);
        const Json items = inner.value("items", Json::object());
        collect(items, place + "/N", {}, keys);
        for (const Json& kind : items.value("oneOf", Json::array())) {
            collect(kind, place + "/N", {}, keys);
        }
        for (Json form : inner.value("oneOf", Json::array())) {
            form.erase("required"); // one of several
            collect(form, place, {}, keys);
        }
    }
}

/// Its own section of the pages, or "" where it belongs to the cluster's.
std::string section_of(const Key& key) {
    const std::string first = key.path.substr(1, key.path.find('/', 1) - 1);
    const bool small =
        first == "cluster" || first == "sites" || first == "witness" || first == "hypervisor";
    return small || first == "drbd" || first == "$schema" || first == "version" ? "" : first;
}

const std::vector<Key>& keys() {
    static const std::vector<Key> all = [] {
        std::vector<Key> found;
        collect(Json::parse(topology_schema()), "", {}, found);
        std::stable_partition(found.begin(), found.end(),
                              [](const Key& key) { return section_of(key).empty(); });
        return found;
    }();
    return all;
}

/// FIRST, then each section with what HEAD makes of its name and help, and its keys as ITEM.
std::string page_of(std::string out, const auto& head, const auto& item) {
    for (const Key& key : keys()) {
        const std::string section = section_of(key);
        out += key.path == "/" + section ? head(section, key.help) : item(section, key);
    }
    return out;
}

// ---- Markdown

bool has_names(std::string_view section) {
    return section.ends_with('s') || section == "anti_affinity"; // nodes, luns ...
}

std::string markdown() {
    const auto head = [](const std::string& section, const std::string& help) {
        return fmt::format("\n### `{}{}`\n\n{}.\n\n", section, has_names(section) ? ".NAME" : "",
                           help);
    };
    const auto item = [](const std::string& section, const Key& key) {
        std::string name = key.path.substr(1);
        if (!section.empty()) {
            name = name.substr(section.size() + 1);
            name = name.substr(has_names(section) ? name.find('/') + 1 : 0);
        }
        std::replace(name.begin(), name.end(), '/', '.');
        const bool required = key.notes.starts_with("required");
        const std::string notes =
            required ? key.notes.substr(std::min<std::size_t>(key.notes.size(), 10)) : key.notes;
        return wrapped(fmt::format("- {0}`{1}`{0}{2}: {3}.", required ? "**" : "", name,
                                   notes.empty() ? "" : fmt::format(" ({})", notes), key.help),
                       100, "  ") +
               "\n";
    };
    return page_of("## Keys\n\n**Bold** keys are required.\n\n### The cluster\n\n", head, item);
}

// ---- roff

std::string escaped(std::string_view text) {
    constexpr std::string_view plain = "\\-^~`";
    constexpr std::array<std::string_view, 5> codes{"\\(rs", "\\-", "\\(ha", "\\(ti", "\\(ga"};
    std::string out;
    for (const char c : text) {
        const auto at = plain.find(c);
        out += at == std::string_view::npos ? std::string(1, c) : std::string(codes.at(at));
    }
    return out;
}

/// Each sentence in a line of its own: roff finds their ends there.
std::string sentences(const std::string& text) {
    std::string out = escaped(text) + ".\n";
    for (auto at = out.find(". "); at != std::string::npos; at = out.find(". ", at)) {
        out[at + 1] = '\n';
    }
    std::string all;
    for (const std::string_view line : lines(out)) {
        all += line.empty() ? "" : wrapped(line, 80) + "\n";
    }
    return all;
}

std::string roff() {
    const auto head = [](const std::string& section, const std::string& help) {
        return fmt::format(".SS {}\n{}", section, sentences(help));
    };
    const auto item = [](const std::string& /*section*/, const Key& key) {
        return fmt::format(".TP\n\\fB{}\\fR{}\n{}", escaped(key.path),
                           key.notes.empty() ? "" : escaped(fmt::format(" ({})", key.notes)),
                           sentences(key.help));
    };
    return page_of(".SH KEYS\n.SS cluster\n", head, item);
}

/// PAGE has MADE as its part from the line with which that begins to the one that begins with END.
void expect_part(const std::string& page, const std::string& made, std::string_view end) {
    const std::string file = TWINSITE_SOURCE_DIR "/" + page;
    std::string text = read_file(file).value_or("");
    const auto from = text.find(made.substr(0, made.find('\n') + 1));
    const auto to = text.find(end, from);
    ASSERT_LT(from, to);
    ASSERT_NE(to, std::string::npos);
    if (std::getenv("TWINSITE_UPDATE") != nullptr) { // NOLINT(concurrency-mt-unsafe)
        text.replace(from, to - from, made);
        std::ofstream(file) << text;
        return;
    }
    EXPECT_EQ(text.substr(from, to - from), made)
        << "TWINSITE_UPDATE=1 ctest --preset release -R Topology writes it again";
}

TEST(TopologyKeys, stand_in_the_pages_as_the_table_of_fields_gives_them) {
    expect_part("docs/admin/topology.md", markdown() + "\n", "## A LUN with");
    expect_part("share/man/twinsite-topology.5", roff(), ".SH FILES");
}

} // namespace
} // namespace twinsite::config
