// The topology file, and FILE.unfinished: the command that changed it, followed by the new content.
#include "lib/operations/core/records.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/generations.hpp>
#include <twinsite/operations/json.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::size_t stored_topology_limit = 64 * default_file_limit;
constexpr std::string_view unfinished_prefix = "twinsite ";

std::string unfinished_file(const Environment& env) {
    return env.topology_file + ".unfinished";
}

} // namespace

Result<site::Topology> load_topology(Environment& env) {
    auto loaded = TRY(or_bad_request(config::load_topology(env.topology_file)));
    if (loaded.topology) {
        return *std::move(loaded.topology);
    }
    for (const site::Finding& finding : loaded.findings) {
        env.reporter.warning(fmt::format("{}: {}: {}. {}", env.topology_file, finding.where,
                                         finding.problem, finding.remedy));
    }
    env.reporter.result("findings", to_json(loaded.findings));
    return fail(ErrorKind::invalid_config, env.topology_file + " is not a valid topology");
}

Result<std::string> read_topology_text(const Environment& env) {
    return read_file(env.topology_file, stored_topology_limit);
}

Result<std::string> unfinished_topology_command(const Environment& env) {
    const auto stored = read_file(unfinished_file(env), 2 * stored_topology_limit);
    if (!stored) {
        return std::string();
    }
    auto entry = skip_version_line(*stored, unfinished_file(env));
    if (!entry && is_newer_format(entry.error())) {
        return fail(entry.error());
    }
    // It is written before the topology, so it counts only once that has the same content.
    const auto text = read_topology_text(env);
    if (!entry || !text || !entry->starts_with(unfinished_prefix) ||
        !entry->ends_with("\n" + *text)) {
        return std::string();
    }
    entry->remove_suffix(text->size() + 1);
    return std::string(entry->substr(unfinished_prefix.size()));
}

void remove_unfinished_topology_command(const Environment& env) {
    remove_file(unfinished_file(env));
}

Status commit_topology(Environment& env, const std::string& text) {
    if (const auto previous = unfinished_topology_command(env); !previous) {
        return fail(previous.error());
    }
    TRY(replace_file(unfinished_file(env),
                     fmt::format("{}{}\n{}", unfinished_prefix, env.checkpoint.command, text),
                     0600));
    return write_topology(env, text);
}

Status write_topology(const Environment& env, const std::string& text) {
    return env.topology_file == env.path(default_topology_file)
               ? deploy::rewrite_with_generation(default_topology_file, text, env.root)
               : rewrite_file(env.topology_file, text);
}

bool topology_committed(const Environment& env) {
    return !env.checkpoint.command.empty() &&
           unfinished_topology_command(env) == env.checkpoint.command;
}

} // namespace twinsite::operations
