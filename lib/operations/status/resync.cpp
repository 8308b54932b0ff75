#include "lib/operations/status/resync.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

constexpr Milliseconds resync_query_timeout{5000};
constexpr Milliseconds resync_sample_interval{1000};

/// EVENTS is the output of "drbdsetup events2 --now --statistics".
Resyncs resyncs_in(std::string_view events) {
    std::map<std::string, std::int64_t> size_kib;
    Resyncs resyncs;
    for (const std::string_view line : lines(events)) {
        std::map<std::string, std::string> fields;
        for (const std::string& word : split(line)) {
            fields[word.substr(0, word.find(':'))] = word.substr(word.find(':') + 1);
        }
        const auto kib = [&](const char* name) {
            return parse_integer(fields[name], 0, std::int64_t{1} << 44).value_or(0);
        };
        size_kib[fields["name"]] += kib("size");
        if (fields["replication"].find("Sync") != std::string::npos) {
            resyncs[fields["name"]].left_kib += kib("out-of-sync");
        }
    }
    for (auto& [lun, resync] : resyncs) {
        resync.size_kib = size_kib[lun];
    }
    std::erase_if(resyncs, [](const auto& each) { return each.second.size_kib == 0; });
    return resyncs;
}

std::string resync_text(const site::LunEntry& lun) {
    constexpr std::int64_t longest_in_seconds = 120;
    const std::int64_t seconds = lun.resync_seconds_left.value_or(-1);
    return fmt::format(
        "{} is resynchronizing: {}% done, {}", lun.lun->name, lun.resync_percent.value_or(0),
        seconds < 0                    ? "currently paused"
        : seconds < longest_in_seconds ? fmt::format("about {} s left", seconds)
                                       : fmt::format("about {} min left", seconds / 60));
}

} // namespace

std::map<std::string, deploy::Errand> resync_queries(const Environment& env,
                                                     const site::SiteMap& map) {
    std::map<std::string, deploy::Errand> queries;
    for (const site::LunEntry& lun : map.luns) {
        for (const site::CopyEntry& copy : lun.copies) {
            if (env.cluster.acts() && !lun.promoted_on.empty() && copy.running &&
                copy.state != site::CopyState::good && copy.node != lun.promoted_on) {
                queries[lun.promoted_on].run = {
                    .argv = {"drbdsetup", "events2", "--now", "--statistics", "all"}, .input = {}};
            }
        }
    }
    return queries;
}

Resyncs read_resyncs(Remote& remote, const std::map<std::string, deploy::Errand>& queries,
                     Milliseconds timeout) {
    Resyncs all;
    for (const auto& [node, answer] : remote.ask_each(queries, timeout)) {
        all.merge(resyncs_in(answer ? answer->output.out : ""));
    }
    return all;
}

void add_resync_progress(Environment& env, StatusReport& report) {
    const auto queries = resync_queries(env, report.map);
    const Resyncs first = read_resyncs(env.remote, queries, resync_query_timeout);
    if (first.empty()) {
        return;
    }
    const auto began = env.clock.now();
    env.clock.pause(resync_sample_interval);
    const Resyncs second = read_resyncs(env.remote, queries, resync_query_timeout);
    const std::int64_t ms = std::chrono::ceil<Milliseconds>(env.clock.now() - began).count();
    for (site::LunEntry& lun : report.map.luns) {
        const std::string& name = lun.lun->name;
        if (!first.contains(name) || !second.contains(name)) {
            continue;
        }
        const Resync& now = second.at(name);
        lun.resync_percent = now.percent();
        if (const std::int64_t copied = first.at(name).left_kib - now.left_kib; copied > 0) {
            lun.resync_seconds_left = now.left_kib * ms / copied / 1000;
        }
        for (site::Finding& finding : report.findings) {
            if (finding.code == "mirror-degraded" && finding.where == site::mirror_id(name)) {
                finding.problem = resync_text(lun);
                finding.remedy = fmt::format("Keep {} online until then.", lun.promoted_on);
            }
        }
    }
}

} // namespace twinsite::operations
