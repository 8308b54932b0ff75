// Printing for commands that change nothing.
#pragma once

#include "cli/frontend/command.hpp"

#include <twinsite/operations/json.hpp>

namespace twinsite::cli {

using operations::Json;
using operations::local_time;
using operations::to_json;

/// On standard output. Invalid UTF-8 is replaced.
void print_json(const Json& json, bool one_line = false);

/// As a table, or as one JSON document.
void print_findings(const Context& context, const std::vector<site::Finding>& findings);

/// Whether a finding is worse than a notice.
Exit exit_for(const std::vector<site::Finding>& findings);
/// By the error's source.
Exit exit_for(const Error& error);

/// Prints ERROR on standard error and, with --output json, as a member of DOCUMENT. Returns EXIT.
Exit report(const Context& context, const Error& error, Exit exit, Json document);
Exit report(const Context& context, const Error& error, Exit exit);

} // namespace twinsite::cli
