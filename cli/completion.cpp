// What the shell offers, according to the declarations of the commands and their options.
#include "cli/frontend/aliases.hpp"
#include "cli/help.hpp"

#include <twinsite/base/text.hpp>

#include <algorithm>
#include <map>

namespace twinsite::cli {

namespace {

using Words = std::vector<std::string>;

/// Where the word that is being typed stands.
struct Position {
    const CLI::App* command;
    Words arguments{};
    const CLI::Option* awaiting_value = nullptr;
};

Position position_after(const CLI::App& app, std::span<const std::string> words) {
    Position at{&app};
    for (const std::string& word : words) {
        if (std::exchange(at.awaiting_value, nullptr) != nullptr) {
            continue;
        }
        const auto commands = listed_commands(*at.command);
        if (word.starts_with('-')) {
            const CLI::Option* own = at.command->get_option_no_throw(word);
            const CLI::Option* option = own != nullptr ? own : app.get_option_no_throw(word);
            const bool takes_value = option != nullptr && option->get_items_expected_max() > 0;
            at.awaiting_value = takes_value ? option : nullptr;
        } else if (const auto below = std::ranges::find_if(
                       commands, [&](const CLI::App* each) { return each->get_name() == word; });
                   below != commands.end()) {
            at.command = *below;
        } else {
            at.arguments.push_back(word);
        }
    }
    return at;
}

/// The kinds of names that OPTION takes, such as "lun volume".
std::string kinds_of(const CLI::Option& option, const Position& at) {
    static const std::map<std::string_view, std::string> meanings{
        {"FILE", "file"},     {"PATH", "file"},       {"PROGRAM", "file"},
        {"TOPOLOGY", "file"}, {"DIR", "directory"},   {"DIRECTORY", "directory"},
        {"SITE", "site"},     {"HOST", "node"},       {"LUN", "lun"},
        {"VM", "vm"},         {"NETWORK", "network"}, {"SUBJECT", "vm lun"},
        {"CODE", "finding"},  {"FAILURE", "failure"}, {"--from", "directory"},
        {"--like", "vm"},     {"--lun", "lun"},       {"--node", "node"},
        {"--nodes", "node"},  {"--without", "node"},  {"SOURCE", "file"}};
    if (!option.get_option_text().empty()) {
        return option.get_option_text();
    }
    for (const std::string& key :
         {option.get_name(), option.nonpositional() ? value_placeholder(option) : ""}) {
        if (const auto found = meanings.find(key); found != meanings.end()) {
            return found->second;
        }
    }
    const std::string& verb = at.command->get_name();
    const Words path = split(command_path(*at.command));
    if (option.get_name() != "NAME" || verb == "add" || verb == "import") {
        return {};
    }
    if (path.size() > 1) {
        return path.front();
    }
    if (at.arguments.empty()) {
        return {};
    }
    return at.arguments.front() == "disk" ? "vm" : at.arguments.front(); // "drain node NAME"
}

Words values_of(const CLI::Option& option, const Position& at) {
    Words values = choices_of(option);
    if (option.get_name() == "--output" && at.command->get_name() != "status") {
        values.resize(2);
    }
    if (values.empty()) {
        for (const std::string& kind : split(kinds_of(option, at))) {
            values.push_back(":" + kind);
        }
    }
    return values;
}

const CLI::Option* argument_due(const Position& at) {
    std::size_t before = at.arguments.size();
    for (const CLI::Option* option : at.command->get_options()) {
        if (option->get_positional() && (before-- == 0 || option->get_items_expected_max() > 1)) {
            return option;
        }
    }
    return nullptr;
}

Words options_of(const CLI::App& app, const CLI::App& command) {
    Words names;
    for (const CLI::App* each : {&command, &app}) {
        for (const CLI::Option* option : each->get_options()) {
            const std::string name = option->get_name();
            if (option->nonpositional() && !option->get_group().empty() &&
                std::ranges::count(names, name) == 0 && (name != "--version" || &command == &app)) {
                names.push_back(name);
            }
        }
    }
    return names;
}

} // namespace

Words completions(const CLI::App& app, std::span<const std::string> words) {
    if (words.empty()) {
        return {};
    }
    const Position at = position_after(app, words.first(words.size() - 1));
    if (at.awaiting_value != nullptr) {
        return values_of(*at.awaiting_value, at);
    }
    if (words.back().starts_with('-')) {
        return options_of(app, *at.command);
    }
    if (const auto commands = listed_commands(*at.command); !commands.empty()) {
        if (!at.arguments.empty()) {
            return alias_words(at.arguments.front());
        }
        Words names(commands.size());
        std::ranges::transform(commands, names.begin(),
                               [](const CLI::App* each) { return each->get_name(); });
        std::ranges::copy(alias_words(command_path(*at.command)), std::back_inserter(names));
        return names;
    }
    const CLI::Option* argument = argument_due(at);
    return argument == nullptr ? options_of(app, *at.command) : values_of(*argument, at);
}

} // namespace twinsite::cli
