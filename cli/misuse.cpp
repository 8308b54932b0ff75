#include "cli/help.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace twinsite::cli {

namespace {

/// Hidden commands are in no group, and in no advice.
std::vector<std::string> names_of_commands(const CLI::App& app) {
    std::vector<std::string> names;
    for (const CLI::App* command : app.get_subcommands({})) {
        if (!command->get_group().empty()) {
            names.push_back(command->get_name());
        }
    }
    return names;
}

const CLI::App* command_named(const CLI::App& app, const std::string& name) {
    const auto all = app.get_subcommands({});
    const auto found = std::find_if(
        all.begin(), all.end(), [&](const CLI::App* command) { return command->check_name(name); });
    return found == all.end() ? nullptr : *found;
}

void add_options(const CLI::App& app, std::vector<std::string>& names) {
    for (const CLI::Option* option : app.get_options()) {
        for (const std::string& name : option->get_lnames()) {
            if (std::find(names.begin(), names.end(), "--" + name) == names.end()) {
                names.push_back("--" + name); // each command has a --help of its own
            }
        }
    }
}

/// Walks along a command line as the parser does.
class Walk {
public:
    explicit Walk(const CLI::App& app)
        : app_(app) {}

    /// "" when WORD is expected here.
    std::string step(const std::string& word) {
        if (only_arguments_) {
            return argument(word);
        }
        if (word == "--") {
            only_arguments_ = true;
            return {};
        }
        if (std::exchange(value_required_, false)) { // even one that looks like an option
            --values_due_;
            return {};
        }
        if (word.starts_with("-") && word.size() > 1) {
            return option(word);
        }
        if (values_due_ > 0) {
            --values_due_;
            return {};
        }
        return argument(word);
    }
    /// The program, or the innermost command so far.
    [[nodiscard]] const CLI::App& current() const { return command_ == nullptr ? app_ : *command_; }
    [[nodiscard]] bool has_command() const { return current().get_require_subcommand_min() == 0; }

private:
    [[nodiscard]] const CLI::Option* find(const std::string& name) const {
        const CLI::Option* own =
            command_ == nullptr ? nullptr : command_->get_option_no_throw(name);
        return own != nullptr ? own : app_.get_option_no_throw(name);
    }
    std::string option(const std::string& word) {
        const auto equals = word.find('=');
        const std::string name = word.substr(0, equals);
        const CLI::Option* found = find(name);
        if (found == nullptr) {
            std::vector<std::string> known;
            add_options(app_, known);
            if (command_ != nullptr) {
                add_options(*command_, known);
            }
            const std::string of = command_ == nullptr ? std::string("option")
                                                       : "option of " + command_path(*command_);
            return no_such(of, name, known);
        }
        values_due_ = equals == std::string::npos ? found->get_items_expected_max() : 0;
        value_required_ = values_due_ > 0;
        return {};
    }
    std::string command(const std::string& word) {
        const CLI::App& parent = current();
        command_ = command_named(parent, word);
        if (command_ == nullptr) {
            for (const CLI::App* noun : listed_commands(parent)) {
                if (noun->get_name() == "vm" && command_named(*noun, word) != nullptr) {
                    return fmt::format(R"(there is no command "{0}"; did you mean "vm {0}"?)",
                                       word);
                }
            }
            return no_such(&parent == &app_ ? "command" : "command of " + command_path(parent),
                           word, names_of_commands(parent));
        }
        for (const CLI::Option* option : command_->get_options()) {
            if (option->get_positional()) {
                // Beyond any command line is as good as without a limit.
                arguments_due_ += std::min(option->get_items_expected_max(), 1 << 16);
            }
        }
        return {};
    }
    std::string argument(const std::string& word) {
        if (!has_command()) {
            return command(word);
        }
        return arguments_due_-- > 0 ? std::string{}
                                    : fmt::format("{} does not take \"{}\"",
                                                  command_path(current()), printable(word));
    }

    const CLI::App& app_;
    const CLI::App* command_ = nullptr;
    int values_due_ = 0;    ///< of the option before
    int arguments_due_ = 0; ///< that the command still takes
    bool value_required_ = false;
    bool only_arguments_ = false;
};

} // namespace

std::string explain_misuse(const CLI::App& app, std::span<const std::string> words) {
    Walk walk(app);
    for (const std::string& word : words) {
        if (std::string wrong = walk.step(word); !wrong.empty()) {
            return wrong;
        }
    }
    if (walk.has_command()) {
        return {};
    }
    const std::string path = command_path(walk.current());
    const std::string known = join(names_of_commands(walk.current()), ", ");
    return path.empty() ? "a command is missing; there are: " + known
                        : fmt::format("{} needs a command: {}", path, known);
}

std::string plain_parser_message(const std::string& message) {
    const auto has = [&](std::string_view text) { return message.find(text) != std::string::npos; };
    const auto before = [](const std::string& text, std::string_view mark) {
        return text.substr(0, text.find(mark));
    };
    const auto after = [&](std::string_view mark) {
        return message.substr(message.find(mark) + mark.size());
    };
    const std::string option = before(message, ": ");
    if (has(": Value ") && has(" not in range ")) {
        return fmt::format("{}: \"{}\" is not a number from {}", option,
                           printable(before(after(": Value "), " not in range ")),
                           join(split(after(" not in range "), "[]- to"), " to "));
    }
    if (has(": ") && has(" not in {")) {
        return fmt::format("{}: \"{}\" is not one of: {}", option,
                           printable(before(after(": "), " not in {")),
                           join(split(after(" not in {"), ",}"), ", "));
    }
    if (message.starts_with("Could not convert: ") && has(" = ")) {
        return fmt::format("{}: \"{}\" is not a valid value", before(after(": "), " = "),
                           printable(after(" = ")));
    }
    if (has(" required ") && message.ends_with(" missing")) {
        return option + " needs a value";
    }
    if (has(": At Most ") || has(": At most ")) {
        return option + " is given too often";
    }
    if (has(" excludes --")) {
        return fmt::format("{} cannot be combined with {}", before(message, " excludes "),
                           after(" excludes "));
    }
    return message;
}

} // namespace twinsite::cli
