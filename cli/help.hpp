// What --help prints, and the wording of usage errors.
#pragma once

#include <CLI/CLI.hpp>
#include <span>
#include <string>

namespace twinsite::cli {

/// "lun add"; "" for the program itself.
std::string command_path(const CLI::App& command);

std::string help_text(const CLI::App& command);

/// The first word that is no command, option or expected argument of APP, as a sentence. "" when
/// there is none: then the parser's own message is the best.
std::string explain_misuse(const CLI::App& app, std::span<const std::string> words);

/// A MESSAGE of the parser without its notation for sets, ranges and conversions.
std::string plain_parser_message(const std::string& message);

} // namespace twinsite::cli
