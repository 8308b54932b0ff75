#include "cli/frontend/aliases.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::cli {

namespace {

using Words = std::vector<std::string>;

struct Alias {
    std::string_view noun;
    std::string_view verb;
    std::string_view command{}; ///< "": the verb
};

constexpr auto aliases = std::to_array<Alias>({
    {"vm", "clone"},
    {"vm", "move", "move vm"},
    {"vm", "move-disk", "move disk"},
    {"vm", "backup"},
    {"vm", "restore"},
    {"lun", "move", "move lun"},
    {"lun", "backup"},
    {"lun", "restore"},
    {"lun", "resolve"},
    {"node", "drain", "drain node"},
    {"node", "undrain", "undrain node"},
    {"node", "maintain"},
    {"site", "drain", "drain site"},
    {"site", "undrain", "undrain site"},
    {"site", "shutdown", "shutdown site"},
    {"site", "startup", "startup site"},
    {"site", "go-live"},
    {"site", "ups"},
    {"cluster", "init"},
    {"cluster", "import"},
    {"cluster", "deploy"},
    {"cluster", "status"},
    {"cluster", "history"},
    {"cluster", "inventory"},
    {"cluster", "check"},
    {"cluster", "explain"},
    {"cluster", "whatif"},
    {"cluster", "rehearse"},
    {"cluster", "balance"},
    {"cluster", "plan"},
    {"cluster", "apply"},
    {"cluster", "sync"},
    {"cluster", "render"},
    {"cluster", "shutdown", "shutdown all"},
    {"cluster", "startup", "startup all"},
    {"cluster", "report"},
});

std::string_view command_of(const Alias& alias) {
    return alias.command.empty() ? alias.verb : alias.command;
}

/// The first word from FROM on that is neither one of the program's own options nor its value.
std::size_t next_argument(const Words& words, std::size_t from) {
    while (from < words.size() && words[from].starts_with('-')) {
        const std::string& option = words[from];
        from += option == "--topology" || option == "--output" || option == "--progress" ? 2U : 1U;
    }
    return std::min(from, words.size());
}

std::string bare_noun(const Words& words) {
    const std::size_t at = next_argument(words, 0);
    return at < words.size() && std::ranges::count(alias_words(""), words[at]) > 0 ? words[at] : "";
}

} // namespace

Words without_aliases(Words words, bool unfinished) {
    const std::size_t noun = next_argument(words, 0);
    const std::size_t verb = next_argument(words, noun + 1);
    if (verb + (unfinished ? 1 : 0) >= words.size()) {
        return words;
    }
    for (const Alias& alias : aliases) {
        if (alias.noun == words[noun] && alias.verb == words[verb]) {
            const Words command = split(command_of(alias));
            words.erase(words.begin() + static_cast<std::ptrdiff_t>(verb));
            words.insert(words.erase(words.begin() + static_cast<std::ptrdiff_t>(noun)),
                         command.begin(), command.end());
            break;
        }
    }
    return words;
}

Words alias_words(const std::string& noun) {
    if (noun.empty()) {
        return {"cluster", "site"};
    }
    Words verbs;
    for (const Alias& alias : aliases) {
        if (alias.noun == noun) {
            verbs.emplace_back(alias.verb);
        }
    }
    return verbs;
}

std::string aliases_help(const std::string& noun) {
    std::string text;
    for (const Alias& alias : aliases) {
        if (alias.noun == noun) {
            text += fmt::format("    {:<22}Same as \"{}\"\n",
                                fmt::format("{} {}", noun, alias.verb), command_of(alias));
        }
    }
    return text;
}

std::string noun_help(const Words& words) {
    const std::string noun = bare_noun(words);
    return noun.empty() ||
                   std::ranges::count(words, "--help") + std::ranges::count(words, "-h") == 0
               ? ""
               : fmt::format("Usage: twinsite {} COMMAND [OPTIONS]\n\nCommands:\n{}", noun,
                             aliases_help(noun));
}

std::string noun_misuse(const Words& words) {
    const std::string noun = bare_noun(words);
    if (noun.empty()) {
        return {};
    }
    const std::size_t verb = next_argument(words, next_argument(words, 0) + 1);
    return verb < words.size()
               ? no_such("command of " + noun, words[verb], alias_words(noun))
               : fmt::format("{} needs a command: {}", noun, join(alias_words(noun), ", "));
}

} // namespace twinsite::cli
