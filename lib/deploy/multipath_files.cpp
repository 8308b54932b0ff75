#include <twinsite/base/text.hpp>
#include <twinsite/deploy/multipath_files.hpp>
#include <twinsite/multipath/configuration.hpp>

#include <fmt/format.h>
#include <regex.h>

#include <algorithm>
#include <span>

namespace twinsite::deploy {

namespace {

constexpr std::string_view multipath_file_marker = "# Managed by twinsite. Do not edit.\n";

/// A section of multipath.conf(5), without its subsections.
struct MultipathSection {
    std::string file{};
    std::string name{}; ///< "defaults", "devices/device"
    std::multimap<std::string, std::string> values{};

    [[nodiscard]] std::string get(const std::string& key) const {
        return values.contains(key) ? std::prev(values.upper_bound(key))->second : "";
    }
};
using MultipathSections = std::vector<MultipathSection>;

std::vector<std::string> multipath_words(std::string_view line) {
    std::vector<std::string> words;
    for (line = trim(line); !line.empty() && line[0] != '#' && line[0] != '!'; line = trim(line)) {
        const std::size_t quote = line[0] == '"' ? 1 : 0;
        const std::size_t end =
            line[0] == '{' || line[0] == '}'
                ? 1
                : std::min(line.find_first_of(quote > 0 ? "\"" : " \t\"{}#!", 1), line.size());
        words.emplace_back(line.substr(quote, end - quote));
        line.remove_prefix(std::min(end + quote, line.size()));
    }
    return words;
}

/// Like multipathd, it reads one keyword per line and knows sections by their names.
void read_multipath_sections(MultipathSections& sections, const std::string& file,
                             std::string_view text) {
    const std::set<std::string> outer{"defaults", "blacklist",  "blacklist_exceptions",
                                      "devices",  "multipaths", "overrides"};
    std::vector<std::size_t> open;
    for (const std::string_view line : lines(text)) {
        const auto words = multipath_words(line);
        if (words.empty()) {
            continue;
        }
        const std::string& key = words[0];
        if (open.empty()) {
            if (outer.contains(key)) {
                open.push_back(sections.size());
                sections.push_back({file, key});
            }
        } else if (key == "}") {
            open.pop_back();
        } else if (open.size() == 1 &&
                   (key == "device" || key == "multipath" ||
                    (key == "protocol" && sections[open[0]].name == "overrides"))) {
            open.push_back(sections.size());
            sections.push_back({file, sections[open[0]].name + "/" + key});
        } else if (words.size() > 1) {
            sections[open.back()].values.emplace(key, words[1]);
        }
    }
}

/// A leading "!" inverts PATTERN.
bool multipath_pattern_matches(std::string pattern, const std::string& text) {
    const bool inverted = pattern.starts_with('!');
    pattern.erase(0, inverted ? 1 : 0);
    regex_t compiled{};
    if (::regcomp(&compiled, pattern == "*" ? ".*" : pattern.c_str(), REG_EXTENDED | REG_NOSUB) !=
        0) {
        return false;
    }
    const bool matches = ::regexec(&compiled, text.c_str(), 0, nullptr, 0) == 0;
    ::regfree(&compiled);
    return matches != inverted;
}

/// The first two device settings identify the device.
constexpr auto multipath_identity = std::span(multipath::device_settings).first<2>();

bool covers_our_devices(const MultipathSection& section) {
    return std::ranges::all_of(multipath_identity, [&](const multipath::Setting& each) {
        return multipath_pattern_matches(section.get(std::string(each.name)),
                                         std::string(each.value));
    });
}

/// Whether SECTION, as part of LIST, has an entry of that KIND for TEXT.
bool multipath_list_has(const MultipathSection& section, const std::string& list,
                        const std::string& kind, const std::string& text) {
    if (kind == "device") {
        return section.name == list + "/device" && !section.values.empty() &&
               covers_our_devices(section);
    }
    return section.name == list && std::ranges::any_of(section.values, [&](const auto& entry) {
               return entry.first == kind && multipath_pattern_matches(entry.second, text);
           });
}

/// "" if there is none. An exception counts only for entries of its own kind.
std::string blacklist_conflict(const MultipathSection& section, const MultipathSections& all,
                               const std::set<std::string>& wwids) {
    // Paths get any free name. Entries for the host's first disks are usual.
    std::vector<std::pair<std::string, std::string>> traits{
        {"devnode", "sdx"},
        {"protocol", "scsi:iscsi"},
        {"device", std::string(multipath_identity[0].value)}};
    for (const std::string& wwid : wwids) {
        traits.emplace_back("wwid", wwid);
    }
    for (const auto& trait : traits) {
        if (multipath_list_has(section, "blacklist", trait.first, trait.second) &&
            std::ranges::none_of(all, [&](const MultipathSection& other) {
                return multipath_list_has(other, "blacklist_exceptions", trait.first, trait.second);
            })) {
            return fmt::format("blacklists the {} {}: narrow that entry, or add one of the same "
                               "kind to blacklist_exceptions",
                               trait.first, trait.second);
        }
    }
    return {};
}

/// The same for the names from sdaa to sdzz, which a host with many volumes reaches.
std::string hidden_later_path(const MultipathSection& section, const MultipathSections& all) {
    for (int i = 0; section.name == "blacklist" && i < 26 * 26; ++i) {
        const std::string name{'s', 'd', static_cast<char>('a' + i / 26),
                               static_cast<char>('a' + i % 26)};
        if (multipath_list_has(section, "blacklist", "devnode", name) &&
            std::ranges::none_of(all, [&](const MultipathSection& other) {
                return multipath_list_has(other, "blacklist_exceptions", "devnode", name);
            })) {
            return fmt::format("also blacklists {}, so a host with many volumes loses paths: end "
                               "that devnode entry with $, as in \"^sda$\"",
                               name);
        }
    }
    return {};
}

/// Those of our settings that compete with SECTION. An empty value must stay unset.
std::vector<multipath::Setting> competing_settings(const MultipathSection& section,
                                                   const std::set<std::string>& wwids) {
    if (section.name == "defaults") {
        return {multipath::daemon_settings.begin(), multipath::daemon_settings.end()};
    }
    // The last matching device section wins, as its author expects of one for all vendors.
    const bool device = section.name == "devices/device" && covers_our_devices(section) &&
                        (section.file > multipath::daemon_file ||
                         !multipath_pattern_matches(section.get("vendor"), "OTHER"));
    if (!device && section.name != "overrides" &&
        !(section.name == "overrides/protocol" && section.get("type") == "scsi:iscsi") &&
        !(section.name == "multipaths/multipath" && wwids.contains(section.get("wwid")))) {
        return {};
    }
    std::vector<multipath::Setting> settings{{"alias", ""}, {"uid_attribute", "ID_SERIAL"}};
    std::ranges::copy(std::span(multipath::device_settings).subspan(multipath_identity.size()),
                      std::back_inserter(settings));
    std::ranges::copy(multipath::vm_host_settings, std::back_inserter(settings));
    return settings;
}

std::vector<std::string> setting_conflicts(const MultipathSection& section, bool daemon_runs,
                                           const std::set<std::string>& wwids) {
    std::vector<std::string> conflicts;
    for (const auto& [name, wanted] : competing_settings(section, wwids)) {
        const std::string value = section.get(std::string(name));
        if (!value.empty() && value != wanted && !(value == "1" && wanted == "yes") &&
            !(value == "0" && wanted == "no")) {
            conflicts.push_back(fmt::format(
                "sets {} to \"{}\" in {}: remove it{}", name, printable(value), section.name,
                wanted.empty() ? "" : fmt::format(", or set it to \"{}\"", wanted)));
        }
    }
    const std::string mode = section.get("find_multipaths");
    if (!daemon_runs && (mode == "no" || mode == "off" || mode == "0" || mode == "greedy")) {
        conflicts.push_back(fmt::format("sets find_multipaths to \"{}\", so multipathd may claim "
                                        "the host's own disks: remove it, or start multipathd "
                                        "manually",
                                        mode));
    }
    return conflicts;
}

bool is_read_by_multipathd(const std::string& path) {
    return path == multipath_main_file ||
           (path.ends_with(".conf") && path.substr(0, path.rfind('/') + 1) == multipath_directory);
}

} // namespace

NodeFile multipath_daemon_file() {
    return {multipath::daemon_file,
            std::string(multipath_file_marker) + multipath::daemon_configuration(),
            0644,
            {},
            Origin::rendered};
}

NodeFile multipath_udev_file() {
    return {multipath::udev_file,
            std::string(multipath_file_marker).append(multipath::udev_rules),
            0644,
            {},
            Origin::rendered};
}

std::vector<Check> check_multipath_files(const MultipathHost& host,
                                         const std::set<std::string>& wwids) {
    std::vector<Check> checks;
    const auto add = [&](Verdict verdict, const std::string& file, const std::string& text) {
        checks.push_back({host.node, "multipath", verdict, one_line(file) + " " + text});
    };
    MultipathSections sections;
    for (const auto& [path, text] : host.files) {
        if (path == multipath::daemon_file || path == multipath::udev_file) {
            if (!text.starts_with(multipath_file_marker) && text != multipath::udev_rules &&
                text != multipath::daemon_configuration()) {
                add(Verdict::error, path, "was not written by twinsite: rename or remove it");
            }
        } else if (is_read_by_multipathd(path)) {
            read_multipath_sections(sections, path, text);
        }
    }
    std::set<std::string> compatible;
    for (const MultipathSection& section : sections) {
        // A mere blacklist, which drbd-utils installs, is no sign of other multipath devices.
        if (section.name != "blacklist" && section.name != "blacklist/device") {
            compatible.insert(section.file);
        }
    }
    for (const MultipathSection& section : sections) {
        auto conflicts = setting_conflicts(section, host.daemon_runs, wwids);
        conflicts.push_back(blacklist_conflict(section, sections, wwids));
        if (const std::string later =
                conflicts.back().empty() ? hidden_later_path(section, sections) : "";
            !later.empty()) {
            add(Verdict::warning, section.file, later);
        }
        std::erase(conflicts, "");
        for (const std::string& conflict : conflicts) {
            add(Verdict::error, section.file, conflict);
            compatible.erase(section.file);
        }
    }
    for (const std::string& file : compatible) {
        add(host.files.contains(multipath::daemon_file) ? Verdict::fine : Verdict::warning, file,
            fmt::format("is kept; the defaults in {} also apply to its devices",
                        multipath::daemon_file));
    }
    return checks;
}

} // namespace twinsite::deploy
