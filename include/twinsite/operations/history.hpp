// What happened in the cluster: operations from the journal, and events from Pacemaker's log.
#pragma once

#include <twinsite/operations/plan.hpp>

#include <set>

namespace twinsite::operations {

struct HistoryEvent {
    std::int64_t time_ms = 0; ///< Unix time
    std::string node{};       ///< where it was recorded
    std::string kind{};       ///< operation, resource, fencing or membership
    std::string text{};
    std::string user{};
    std::string
        result{}; ///< ok, failed; of an operation also incomplete, refused, running, interrupted
    std::string error{};
    std::int64_t duration_ms = 0;
};

struct History {
    std::vector<HistoryEvent> events{}; ///< oldest first
    std::vector<std::string> gaps{};    ///< what could not be read, and why
};

History local_history(Environment& env, std::int64_t since_ms);
/// Of all nodes. An event that several nodes have logged appears once.
History cluster_history(Environment& env, const site::Topology& topology, std::int64_t since_ms);
Json to_json(const History& history);

/// The log has no years, so each line is dated to the year before MODIFIED (Unix time).
std::vector<HistoryEvent> parse_pacemaker_log(std::string_view text, std::int64_t modified);

/// "30m", "12h", "7d", "2026-11-03", "2026-11-03 14:00[:00]" or "@UNIX-TIME", as Unix time in ms.
Result<std::int64_t> parse_since(const std::string& text, std::int64_t now_ms);

/// This node's unfinished operations, for another node.
Result<Json> describe_unfinished(const Environment& env);

/// Discards the records of this node's unfinished operations. Undoes nothing.
struct DismissRequest {
    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const DismissRequest& request);
Result<Locks> locks(Environment& env, const DismissRequest& request);

/// Writes a support archive.
struct ReportRequest {
    std::string file{}; ///< "": a name with the time, in the current directory
    std::string since = "24h";
    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const ReportRequest& request);
Result<Locks> locks(Environment& env, const ReportRequest& request);

/// Masks secrets in text, one line at a time.
class Redactor {
public:
    /// Masked wherever it appears.
    void add_secret(std::string_view value);
    /// Adds the values that LINE shows to be secrets, because other lines may quote them.
    void learn(const std::string& line);
    [[nodiscard]] std::string redact(const std::string& line) const;

private:
    std::set<std::string> secrets_;
};

} // namespace twinsite::operations
