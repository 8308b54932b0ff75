// What commands print, for programs and for people.
#pragma once

#include "cli/command.hpp"

#include <twinsite/deploy/preflight.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/state.hpp>

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace twinsite::cli {

// Values as JSON: the stable interface for programs.

using Json = nlohmann::ordered_json;

Json to_json(const std::vector<site::Finding>& findings);
Json to_json(const std::vector<site::Movement>& movements);

/// On stdout, indented or in one line; bytes that are no UTF-8 are replaced.
void print_json(const Json& json, bool one_line = false);

/// report(), for a command that has more to say: a program gets one document, DOCUMENT with the
/// error in it.
Exit report(const Options& options, const Error& error, Exit exit, Json document);

// What a long command tells while it works: a line for each step, none for programs.

class Progress {
public:
    explicit Progress(const Options& options)
        : options_(options) {}

    void show(const std::vector<deploy::Check>& checks) const;
    /// A command that would be run on NODE.
    void would(const std::string& node, const std::string& command) const;
    void doing(const std::string& node, const std::string& what) const;
    void end(const std::string& sentence) const;

private:
    const Options& options_;
};

} // namespace twinsite::cli
