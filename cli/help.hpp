// What --help prints, and the wording of usage errors.
#pragma once

#include <CLI/CLI.hpp>
#include <span>
#include <string>
#include <vector>

namespace twinsite::cli {

/// "lun add"; "" for the program itself.
std::string command_path(const CLI::App& command);

std::string help_text(const CLI::App& command);

/// The subcommands of APP that are not hidden, in the order of its help.
std::vector<const CLI::App*> listed_commands(const CLI::App& app);
/// What stands for the value of OPTION, instead of the parser's type and validators.
std::string value_placeholder(const CLI::Option& option);
std::vector<std::string> choices_of(const CLI::Option& option);

/// What the shell may offer for the last of WORDS: words, and ":KIND" for names that it looks up.
std::vector<std::string> completions(const CLI::App& app, std::span<const std::string> words);

/// The first word that is no command, option or expected argument of APP, as a sentence. "" when
/// there is none: then the parser's own message is the best.
std::string explain_misuse(const CLI::App& app, std::span<const std::string> words);

/// A MESSAGE of the parser without its notation for sets, ranges and conversions.
std::string plain_parser_message(const std::string& message);

} // namespace twinsite::cli
