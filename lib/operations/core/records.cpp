#include "lib/operations/core/records.hpp"

#include "lib/operations/core/takeover.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/format_version.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/operations/absence.hpp>
#include <twinsite/operations/locks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

std::filesystem::path operation_record_file(const Environment& env, const std::string& request) {
    return env.path(operation_records_directory) / (stable_file_name(request) + ".json");
}

Json unfinished_to_json(const UnfinishedOperation& operation) {
    return {{"request", operation.request}, {"node", operation.node}, {"user", operation.user},
            {"started", operation.started}, {"step", operation.step}, {"error", operation.error},
            {"running", operation.running}};
}

UnfinishedOperation unfinished_from_json(const Json& json) {
    return {json.at("request"), json.at("node"),  json.at("user"),   json.at("started"),
            json.at("step"),    json.at("error"), json.at("running")};
}

Result<OperationRecord> read_record_file(const std::filesystem::path& file) {
    const std::string text = TRY(read_file(file, 16 * default_file_limit));
    try {
        const Json json = parse_json<Json>(text);
        TRY(check_json_version(json, file.string()));
        return record_from_json(json);
    } catch (const Json::exception&) {
        return fail(ErrorKind::protocol, file.string() + " is damaged; remove it");
    }
}

Result<Json> parse_node_answer(const Result<deploy::Answer>& answer) {
    if (!answer) {
        return fail(answer.error());
    }
    Json json = try_parse_json<Json>(answer->output.out);
    if (answer->output.exit_code == 2 && !json.contains("version")) {
        return fail(ErrorKind::not_installed,
                    "its release of twinsite does not support this request");
    }
    if (!json.contains("version")) {
        return fail(ErrorKind::protocol,
                    "unexpected response: " + printable(answer->output.error_text(), 200));
    }
    TRY(check_json_version(json, "the response"));
    return json;
}

} // namespace

std::string stable_file_name(const std::string& text) {
    std::uint64_t hash = 0xcbf29ce484222325; // FNV-1a
    for (const char byte : text) {
        hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
    }
    return fmt::format("{:016x}", hash);
}

Result<std::optional<OperationRecord>> read_operation_record(const Environment& env,
                                                             const std::string& request) {
    auto record = read_record_file(operation_record_file(env, request));
    if (record) {
        return *std::move(record);
    }
    if (is_newer_format(record.error())) {
        return fail(record.error());
    }
    if (record.error().kind == ErrorKind::protocol) {
        env.reporter.warning("The record of an unfinished run is damaged, so no step is skipped.");
    }
    return std::nullopt;
}

Json record_to_json(const OperationRecord& record) {
    Json json{{"version", 1}, {"updated", record.updated}, {"values", record.values}};
    json.update(unfinished_to_json(record.operation));
    return json;
}

OperationRecord record_from_json(const Json& json) {
    return {unfinished_from_json(json), json.at("updated"), json.at("values")};
}

Status write_operation_record(const Environment& env, const OperationRecord& record) {
    const Json json = record_to_json(record);
    TRY(make_state_folder(env.path(operation_records_directory)));
    return replace_file(operation_record_file(env, record.operation.request),
                        json.dump(2, ' ', false, Json::error_handler_t::replace), 0600);
}

void remove_operation_record(const Environment& env, const std::string& request) {
    remove_file(operation_record_file(env, request));
}

std::map<std::string, Result<Json>> query_nodes(Environment& env,
                                                const std::vector<std::string>& nodes,
                                                std::vector<std::string> words,
                                                Milliseconds timeout) {
    words.insert(words.begin(), "twinsite");
    std::map<std::string, deploy::Errand> requests;
    for (const std::string& node : nodes) {
        requests[node].run = {.argv = words, .input = {}, .timeout = timeout};
    }
    std::map<std::string, Result<Json>> documents;
    for (const auto& [node, answer] : ask_each_briefly(env, requests, timeout)) {
        documents.emplace(node, parse_node_answer(answer));
    }
    return documents;
}

std::vector<std::string> other_node_names(const Environment& env, const site::Topology& topology) {
    std::vector<std::string> names;
    for (const site::Node& node : topology.nodes) {
        if (node.name != env.node) {
            names.push_back(node.name);
        }
    }
    return names;
}

Result<std::vector<UnfinishedOperation>> unfinished_operations(const Environment& env) {
    std::vector<UnfinishedOperation> all;
    std::string command = TRY(unfinished_topology_command(env));
    std::error_code error;
    for (const auto& entry :
         std::filesystem::directory_iterator(env.path(operation_records_directory), error)) {
        if (entry.path().extension() != ".json") {
            continue;
        }
        auto record = read_record_file(entry.path());
        if (!record && record.error().kind != ErrorKind::not_found) {
            return fail(record.error());
        }
        if (record) {
            record->operation.running =
                is_object_locked(env, request_object(record->operation.request));
            all.push_back(record->operation);
            if (record->values["command"] == command) {
                command.clear();
            }
        }
    }
    if (error && error != std::errc::no_such_file_or_directory) {
        return fail(error_from_errno(error.value(), operation_records_directory));
    }
    if (!command.empty()) { // left by a release without records
        auto words = split(command);
        std::erase(words, "--yes");
        all.push_back({.request = join(words, " "),
                       .node = env.node,
                       .running = !conflicting_lock(env, {Locks::Mode::shared}, "").empty()});
    }
    std::ranges::sort(all, {}, &UnfinishedOperation::started);
    return all;
}

Result<Json> describe_unfinished(const Environment& env) {
    Json json{{"version", 1}, {"operations", Json::array()}};
    const auto all = TRY(unfinished_operations(env));
    for (const UnfinishedOperation& operation : all) {
        json["operations"].push_back(unfinished_to_json(operation));
    }
    return json;
}

Result<std::vector<UnfinishedOperation>> unfinished_operations(Environment& env,
                                                               const site::Topology& topology) {
    auto all = TRY(unfinished_operations(env));
    if (topology.node(env.node) == nullptr) {
        return all;
    }
    for (const auto& [node, json] :
         query_nodes(env, other_node_names(env, topology), {"unfinished"}, Milliseconds(30'000))) {
        if (!json) {
            env.reporter.warning(
                fmt::format("operations on {} not checked: {}", node, json.error().message));
            continue;
        }
        try {
            for (const Json& each : json->at("operations")) {
                all.push_back(unfinished_from_json(each));
            }
        } catch (const Json::exception&) {
            return fail(ErrorKind::protocol, node + " sent an invalid list of operations");
        }
    }
    return all;
}

Result<Locks> locks(Environment& env, const DismissRequest& /*request*/) {
    return Locks{Locks::Mode::shared, {"topology"}, orphaned_operations(env).empty()};
}

Result<Plan> plan(Environment& env, const DismissRequest& /*request*/) {
    Plan result;
    const auto all = TRY(unfinished_operations(env));
    for (const UnfinishedOperation& operation : all) {
        if (!operation.running) {
            result.add({.node = env.node,
                        .name = "dismiss " + request_object(operation.request),
                        .run = [&env, request = operation.request] {
                            remove_unfinished_topology_command(env);
                            remove_operation_record(env, request);
                            return Status();
                        }});
        }
    }
    for (const UnfinishedOperation& operation : orphaned_operations(env)) {
        result.add(
            {.node = env.node,
             .name =
                 fmt::format("dismiss {} of {}", request_object(operation.request), operation.node),
             .run = [&env, operation] { return dismiss_orphaned_operation(env, operation); }});
    }
    result.summary = fmt::format("No interrupted operation is recorded on {}.", env.node);
    return result;
}

} // namespace twinsite::operations
