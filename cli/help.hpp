// What --help prints, and the wording of usage errors.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace twinsite::cli {

/// "lun add"; "" for the program itself.
std::string command_path(const CLI::App& command);

std::string help_text(const CLI::App& command);

/// A MESSAGE of the parser without its notation for sets, ranges and conversions.
std::string plain_parser_message(const std::string& message);

} // namespace twinsite::cli
