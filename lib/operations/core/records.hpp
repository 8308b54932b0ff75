// What the runner stores: the journal, and a record of each unfinished operation.
#pragma once

#include <twinsite/operations/history.hpp>
#include <twinsite/operations/runner.hpp>

namespace twinsite::operations {

/// Checkpoint keys with this prefix cause work to be skipped. They expire after a day, so that next
/// month's maintenance does not skip the nodes that a forgotten run has completed.
inline constexpr const char* completed_prefix = "done:";

inline constexpr const char* unfinished_topology_file = "/etc/twinsite/topology.json.unfinished";
inline constexpr const char* operation_records_directory = "/var/lib/twinsite/operations";

struct OperationRecord {
    UnfinishedOperation operation;
    std::int64_t updated = 0;
    std::map<std::string, std::string> values{};
};

/// A file name for any TEXT, the same in every release.
std::string stable_file_name(const std::string& text);

/// The object that is locked while REQUEST runs.
inline std::string request_object(const std::string& request) {
    return "\"twinsite " + request + "\"";
}

Result<std::optional<OperationRecord>> read_operation_record(const Environment& env,
                                                             const std::string& request);
Json record_to_json(const OperationRecord& record);
/// Throws Json::exception.
OperationRecord record_from_json(const Json& json);
Status write_operation_record(const Environment& env, const OperationRecord& record);
void remove_operation_record(const Environment& env, const std::string& request);

/// The arguments of the unfinished command that wrote the topology file's current content, or "".
/// Error protocol: a newer release has recorded one.
Result<std::string> unfinished_topology_command(const Environment& env);
void remove_unfinished_topology_command(const Environment& env);

/// A later entry with the same ID supersedes this one. The object ID is locked while it runs.
Status append_to_journal(const Environment& env, const std::string& id, const HistoryEvent& event);
History read_journal(const Environment& env, std::int64_t since_ms);

Json event_to_json(const HistoryEvent& event);
/// Throws Json::exception.
HistoryEvent event_from_json(const Json& json);

/// Runs "twinsite WORDS" on NODES in parallel, and parses the versioned document that each prints.
std::map<std::string, Result<Json>> query_nodes(Environment& env,
                                                const std::vector<std::string>& nodes,
                                                std::vector<std::string> words,
                                                Milliseconds timeout);
std::vector<std::string> other_node_names(const Environment& env, const site::Topology& topology);

} // namespace twinsite::operations
