// history and report.
#include "cli/frontend/output.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/history.hpp>

#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

struct HistoryOptions {
    std::string since = "7d";
    std::vector<std::string> kinds;
    bool local = false;
    bool dismiss = false;
};

Result<Exit> show_history(Context& context, const HistoryOptions& how) {
    operations::Environment& env = context.env;
    const std::int64_t since = TRY(operations::parse_since(how.since, env.unix_time_ms()));
    auto history = how.local ? local_history(env, since)
                             : cluster_history(env, TRY(load_topology(env)), since);
    std::erase_if(history.events, [&](const auto& event) {
        return !how.kinds.empty() && std::ranges::count(how.kinds, event.kind) == 0;
    });
    if (context.json) {
        print_json(to_json(history));
    } else {
        std::vector<Row> rows{{{"time"}, {"node"}, {"user"}, {"result"}, {"event"}}};
        for (const operations::HistoryEvent& event : history.events) {
            rows.push_back(
                {{local_time(event.time_ms / 1000)},
                 {one_line(event.node)},
                 {one_line(event.user)},
                 {one_line(event.result), event.result == "ok" ? Tone::good : Tone::warning},
                 {one_line(event.error.empty() ? event.text : event.text + ": " + event.error)}});
        }
        env.reporter.note(join(table_lines(rows, context.colour), "\n"));
    }
    for (const std::string& gap : history.gaps) {
        env.reporter.warning("The history is incomplete: " + one_line(gap));
    }
    return history.gaps.empty() ? Exit::fine : Exit::findings;
}

} // namespace

void add_journal_commands(Command& root) {
    const char* since = "An age such as 30m, 12h or 7d, or a date and time";
    Command& history =
        root.command("history", "Show operations, failovers and fencing on all nodes");
    auto& how = history.values<HistoryOptions>();
    history.runs<operations::DismissRequest>({.yes_help = "Confirm --dismiss"});
    history.options = {{.names = "--since",
                        .target = &how.since,
                        .help = since,
                        .type = "TIME",
                        .show_default = true},
                       {.names = "--kind",
                        .target = &how.kinds,
                        .help = "Show only these events",
                        .choices = {"operation", "resource", "fencing", "membership"},
                        .commas = true},
                       {"--local", &how.local, "Read only this node's journal and log"},
                       {.names = "--dismiss",
                        .target = &how.dismiss,
                        .help = "Abandon this node's unfinished operations; nothing is undone",
                        .excludes = {"--since", "--kind"}}};
    history.read_only = [&how] { return !how.dismiss; };
    history.action = [&how](Context& context) { return show_history(context, how); };

    Command& archive = root.command("report", "Write a support archive with secrets masked");
    auto& request = archive.runs<operations::ReportRequest>({.immediate = true});
    archive.options = {
        {"FILE", &request.file, "A new .tar.gz file, or a directory (default: the current one)"},
        {.names = "--since",
         .target = &request.since,
         .help = since,
         .type = "TIME",
         .show_default = true}};
}

} // namespace twinsite::cli
