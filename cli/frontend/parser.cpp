#include "cli/frontend/parser.hpp"

#include "cli/frontend/aliases.hpp"
#include "cli/frontend/sizes.hpp"
#include "cli/help.hpp"
#include "cli/rehearse.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::cli {

namespace {

using Words = std::vector<std::string>;

std::string first_name(const Option& option) {
    return option.names.substr(0, option.names.find(','));
}

/// The name of OPTION that WORDS use.
std::string typed_name(const Option& option, const Words& words) {
    for (const std::string& name : split(option.names, ",")) {
        if (std::ranges::count(words, name, [](const std::string& word) {
                return word.substr(0, word.find('='));
            }) > 0) {
            return name;
        }
    }
    return first_name(option);
}

/// Always decimal: CLI11 reads 0100 as octal. Sizes are rounded up to whole MiB.
std::int64_t option_number(const Option& option, const std::string& name, const std::string& typed,
                           std::int64_t largest) {
    const std::string text = option.size ? whole_size(typed) : typed;
    const auto [low, high] =
        option.range.value_or(option.size ? std::pair<std::int64_t, std::int64_t>(1, 1LL << 40)
                                          : std::pair<std::int64_t, std::int64_t>(0, largest));
    const std::size_t unit = text.find_first_not_of("0123456789");
    const bool has_unit = unit != 0 && unit != std::string::npos;
    std::string digits = text;
    if (option.size && (has_unit || !name.ends_with("-mib"))) {
        const std::uint64_t bytes =
            has_unit ? parse_data_size(text.substr(0, unit), text.substr(unit)).value_or(0) : 0;
        if (bytes == 0) {
            throw CLI::ValidationError(
                name, "expected a positive number with a unit, such as 512M or 1.5 GiB");
        }
        digits = std::to_string(((bytes - 1) >> 20) + 1);
    }
    const auto number = parse_integer(digits, low, std::min(high, largest));
    if (!number) {
        throw CLI::ValidationError(name, fmt::format("\"{}\" is not a number from {} to {}{}",
                                                     printable(text), low, high,
                                                     option.size ? " MiB" : ""));
    }
    return *number;
}

Words option_values(const Option& option) {
    return std::visit(
        [&]<typename Value>(Value* value) -> Words {
            if constexpr (std::is_same_v<Value, Words>) {
                return *value;
            } else {
                return {fmt::format("{}{}", *value, option.size ? "M" : "")};
            }
        },
        option.target);
}

CLI::Option* bind_option(CLI::App& app, const Option& option, const Words& words) {
    return std::visit(
        [&]<typename Value>(Value* value) {
            if constexpr (std::is_same_v<Value, bool>) {
                return app.add_flag(option.names, *value, option.help);
            } else if constexpr (std::is_integral_v<Value>) {
                const auto store = [&option, &words, value](const std::string& text) {
                    *value =
                        static_cast<Value>(option_number(option, typed_name(option, words), text,
                                                         std::numeric_limits<Value>::max()));
                };
                return app.add_option_function<std::string>(option.names, store, option.help)
                    ->type_name(option.size ? "SIZE" : "INT");
            } else {
                const bool greedy = option.greedy || !option.names.starts_with('-');
                CLI::Option* bound = app.add_option(option.names, *value, option.help)
                                         ->allow_extra_args(greedy && std::is_same_v<Value, Words>);
                return option.type == "SIZE" || option.type == "DISK" ? bound->transform(whole_size)
                                                                      : bound;
            }
        },
        option.target);
}

void add_operation_options(Command& command, Invocation& all) {
    const OperationStyle& style = command.style;
    const char* yes_help = style.immediate ? "Not needed: this command acts immediately"
                                           : "Make the changes (default: only show the plan)";
    command.options.insert(
        command.options.end(),
        {{.names = style.yes_alias.empty() ? "--yes,-y" : "--yes,-y," + style.yes_alias,
          .target = &all.options.yes,
          .help = style.yes_help.empty() ? yes_help : style.yes_help,
          .incidental = true},
         {.names = "--dry-run",
          .target = &all.options.dry_run,
          .help = "Only show the plan, and exit with 0 if it can run",
          .excludes = {"--yes"},
          .incidental = true},
         {.names = "--ask",
          .target = &all.ask,
          .help = "Show the plan, and ask whether to run it",
          .excludes = {"--dry-run"},
          .incidental = true},
         {.names = "--expect-plan",
          .target = &all.expected_plan,
          .help = "Refuse any plan but the one that had this \"plan\" in JSON",
          .type = "DIGEST",
          .incidental = true},
         {.names = "--wait",
          .target = &all.wait_s,
          .help = "Wait up to this many seconds for the result to take effect",
          .range = {{1, 1 << 20}},
          .incidental = true},
         {.names = "--lock-timeout",
          .target = &all.lock_timeout_s,
          .help = "Wait up to this many seconds for other twinsite commands (default: 600)",
          .range = {{0, 1 << 20}},
          .incidental = true}});
    if (command.object.name != nullptr) {
        const bool adds = command.name == "add";
        command.options.push_back(
            {.names = adds ? "--if-missing" : "--if-exists",
             .target = &all.repeatable,
             .help = adds ? "Succeed without a change if the name exists, whatever its settings"
                          : "Succeed without a change if the name does not exist",
             .incidental = true});
    }
    if (style.restarts) {
        command.options.push_back(
            {.names = "--allow-restarts",
             .target = &all.options.allow_restarts,
             .help = "Proceed even if running VMs would be stopped or restarted",
             .incidental = true});
    }
}

/// The command and the values that differ from DEFAULTS, in the order of their declaration.
std::string canonical_request(const std::string& path, const Command& command,
                              const std::vector<Words>& defaults) {
    Words arguments = split(path);
    Words options;
    std::set<Option::Target> seen;
    for (std::size_t i = 0; i < defaults.size(); ++i) {
        const Option& option = command.options[i];
        const Words values = option_values(option);
        if ((!option.required && (option.incidental || values == defaults[i])) ||
            !seen.insert(option.target).second) {
            continue;
        }
        for (const std::string& value : values) {
            if (!option.names.starts_with('-')) {
                arguments.push_back(value);
            } else if (std::holds_alternative<bool*>(option.target)) {
                options.push_back(first_name(option));
            } else {
                options.insert(options.end(), {first_name(option), value});
            }
        }
    }
    arguments.insert(arguments.end(), options.begin(), options.end());
    return quoted_words(arguments);
}

void describe_command(CLI::App& app, Command& command, Invocation& all, const Words& words) {
    if (command.operation) {
        add_operation_options(command, all);
    }
    std::vector<Words> defaults;
    for (const Option& option : command.options) {
        defaults.push_back(option_values(option));
        CLI::Option* bound = bind_option(app, option, words)
                                 ->required(option.required)
                                 ->delimiter(option.commas ? ',' : '\0');
        bound->default_str(option.show_default ? join(defaults.back(), ",") : "");
        bound->option_text(option.completes);
        if (!option.type.empty()) {
            bound->type_name(option.type);
        }
        if (!option.choices.empty()) {
            bound->check(CLI::IsMember(option.choices));
        }
    }
    for (const Option& option : command.options) {
        for (const std::string& other : option.excludes) {
            app.get_option(first_name(option))->excludes(app.get_option(other));
        }
        for (const std::string& other : option.needs) {
            app.get_option(first_name(option))->needs(app.get_option(other));
        }
    }
    for (Command& child : command.commands) {
        CLI::App* below = app.require_subcommand(1)->add_subcommand(child.name, child.help);
        describe_command(*below->group(child.help.empty() ? "" : "Commands"), child, all, words);
    }
    if (command.commands.empty()) {
        app.callback([&app, &command, &all, defaults] {
            all.command = &command;
            all.request = canonical_request(command_path(app), command, defaults);
        });
    }
}

void declare_commands(Invocation& all) {
    all.root.options = {
        {.names = "--topology",
         .target = &all.topology,
         .help = "The topology file",
         .show_default = true},
        {.names = "--output",
         .target = &all.output,
         .help = "text or json; for status also html or prometheus",
         .choices = {"text", "json", "html", "prometheus"},
         .show_default = true},
        {.names = "--json", .target = &all.json, .help = "Same as --output json"},
        {.names = "--verbose",
         .target = &all.verbose,
         .help = "At a terminal, also show passed checks, each action and the changes to the CIB"},
        {.names = "--progress",
         .target = &all.progress,
         .help = "Progress on standard error: auto, none, or json for one object per line",
         .type = "FORMAT",
         .choices = {"auto", "json", "none"},
         .show_default = true}};
    for (const auto add :
         {add_status_commands, add_topology_commands, add_provision_commands, add_listing_commands,
          add_vm_control_commands, add_cluster_commands, add_network_commands, add_power_commands,
          add_disk_commands, add_grant_commands, add_alert_commands, add_journal_commands,
          add_internal_commands}) {
        add(all.root);
    }
}

void parse_words(CLI::App& app, Invocation& all) {
    const Words& words = all.words;
    const auto innermost = [&app]() -> const CLI::App& {
        const CLI::App* command = &app;
        while (!command->get_subcommands().empty()) {
            command = command->get_subcommands().front();
        }
        return *command;
    };
    try {
        app.parse(Words(words.rbegin(), words.rend()));
    } catch (const CLI::CallForHelp&) {
        all.help = help_text(innermost());
    } catch (const CLI::CallForVersion&) {
        all.help = TWINSITE_VERSION "\n";
    } catch (const CLI::ParseError& problem) {
        const std::string noun = noun_misuse(words);
        const std::string wrong = noun.empty() ? explain_misuse(app, words) : noun;
        all.error = wrong.empty() ? plain_parser_message(problem.what()) : wrong;
        // The parser may have stopped before these.
        all.json =
            std::ranges::count(words, "--json") + std::ranges::count(words, "--output=json") > 0 ||
            (join(words, "\n") + "\n").find("--output\njson\n") != std::string::npos;
    }
    all.path = command_path(innermost());
    all.output = all.json ? "json" : all.output;
    if (all.topology != operations::default_topology_file) {
        std::error_code ignored;
        all.request +=
            " --topology " +
            quoted_words({std::filesystem::absolute(all.topology, ignored).lexically_normal()});
    }
}

} // namespace

Command& Command::command(const std::string& word, const std::string& summary) {
    const auto found = std::ranges::find(commands, word, &Command::name);
    return found != commands.end() ? *found : commands.emplace_back(Command{word, summary});
}

std::string quoted_words(Words words) {
    for (std::string& word : words) {
        if (word.empty() ||
            word.find_first_of(" \t\r\n|&;<>()$`\\\"'*?[]{}#~!") != std::string::npos) {
            for (auto at = word.find('\''); at != std::string::npos; at = word.find('\'', at + 4)) {
                word.replace(at, 1, "'\\''");
            }
            word = fmt::format("'{}'", word);
        }
    }
    return join(words, " ");
}

std::unique_ptr<Invocation> parse_command_line(Words words) {
    if (!words.empty() && words.front() == "help") {
        words.erase(words.begin());
        words.emplace_back("--help");
    }
    auto all = std::make_unique<Invocation>();
    const bool completes = !words.empty() && words.front() == "complete";
    words.erase(words.begin(), words.begin() + (completes ? 1 : 0));
    all->words = words = without_aliases(std::move(words), completes);
    CLI::App app{"Run VMs on mirrored storage in two sites, with Pacemaker", "twinsite"};
    app.fallthrough()->set_version_flag("--version", TWINSITE_VERSION);
    declare_commands(*all);
    describe_command(app, all->root, *all, words);
    RehearseOptions rehearse; // only validated here
    add_rehearse_options(app.get_subcommand("rehearse"), rehearse);
    app.footer(
        "Run \"twinsite COMMAND --help\" for options and examples. The verbs may also\nfollow a "
        "noun: "
        "cluster, site, node, lun or vm.\nExit status: 0 success, 1 "
        "findings or a refused action, 2 usage error or\nunreadable input, 3 cluster unreachable.");
    all->help = completes ? join(completions(app, words), "\n") + "\n" : noun_help(words);
    if (all->help.empty()) {
        parse_words(app, *all);
    }
    return all;
}

} // namespace twinsite::cli
