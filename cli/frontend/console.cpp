#include "cli/frontend/console.hpp"

#include "cli/frontend/output.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/table.hpp>
#include <twinsite/deploy/preflight.hpp>
#include <twinsite/operations/progress.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <mutex>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

using operations::Effect;
using operations::Step;

/// Never throws: a full log must not interrupt an operation. main() checks the stream at the end.
void write_text(std::FILE* stream, const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stream);
    std::fflush(stream);
}

std::string json_text(const Json& json, bool one_line) {
    return json.dump(one_line ? -1 : 2, ' ', false, Json::error_handler_t::replace) + "\n";
}

Json error_json(const Error& error) {
    return {{"kind", std::string(to_string(error.kind))},
            {"message", error.message},
            {"code", std::string(code_of(error))}};
}

std::string on_node(const std::string& node, const std::string& text) {
    return node.empty() ? text : node + ": " + text;
}

/// So that the next update replaces the whole line.
std::string unwrapped(const std::string& text) {
    return "\x1b[?7l" + text + "\x1b[?7h";
}

std::string findings_text(std::vector<site::Finding> findings, bool colour) {
    std::erase_if(findings, [](const site::Finding& each) { return !each.caused_by.empty(); });
    std::vector<Row> rows;
    for (const site::Finding& finding : findings) {
        const Tone tone = finding.severity == site::Severity::error ? Tone::bad : Tone::warning;
        rows.push_back({{fmt::format("{}:", site::to_string(finding.severity)),
                         finding.severity == site::Severity::notice ? Tone::plain : tone},
                        {finding.where + ":"},
                        {fmt::format("{} [{}]", finding.problem, finding.code)}});
    }
    const auto table = table_lines(rows, colour);
    std::string text;
    for (std::size_t i = 0; i < findings.size(); ++i) {
        text += table[i] + (findings[i].remedy.empty() ? "" : "\n    ") + findings[i].remedy + "\n";
    }
    return text;
}

class StreamConsole final : public Console {
public:
    void note(const std::string& text) override {
        append("messages", text);
        emit(text + "\n", {{"message", text}});
    }

    void warning(const std::string& text) override {
        append("warnings", text);
        remark(remarks_.warnings, text);
        to_stderr(text + "\n", {{"warning", text}});
    }

    void activity(const std::string& node, const std::string& what) override {
        if (options.brief) {
            show_transient(on_node(node, what.substr(0, what.find('\n'))));
        } else {
            emit(on_node(node, what) + "\n", {{"node", node}, {"activity", what}});
        }
    }

    void effects(const std::vector<operations::PlanEffect>& all,
                 const std::vector<std::string>& details) override {
        for (const auto& [text, risk] : all) {
            append("effects", {{"text", text}, {"risk", risk}});
            remark(remarks_.effects, text);
            if (options.brief) {
                emit((risk ? painted("warning: ", Tone::warning, options.colour) : "") + text +
                         "\n",
                     {});
            }
        }
        for (const std::string& line : details) {
            append("details", line);
            if (!options.brief) {
                note(line);
            }
        }
    }

    void begin_plan(bool hold) override {
        const std::scoped_lock guard(mutex_);
        remarks_ = {};
        holding_ = hold;
        planned_ = false;
    }

    PlanRemarks end_plan(bool show) override {
        const std::scoped_lock guard(mutex_);
        holding_ = false;
        planned_ = true;
        for (const auto& [stream, text] : std::exchange(held_, {})) {
            write_text(stream, show ? text : "");
        }
        return std::exchange(remarks_, {});
    }

    void step_started(const Step& step) override {
        emit(step.quiet ? "" : on_node(step.node, step.name) + "\n",
             {{"node", step.node}, {"step", step.name}});
    }

    void progress(const operations::Progress& now) override {
        const std::scoped_lock guard(mutex_);
        const bool frequent = terminal_ || options.progress == "json";
        const auto rate =
            meter_.update(now, SystemClock().now(), std::chrono::seconds(frequent ? 1 : 30));
        if (!rate || options.progress == "none") {
            return;
        }
        const std::string text = on_node(now.node, to_text(now, *rate));
        to_stderr(terminal_ ? unwrapped(text) : text + "\n",
                  {{"node", now.node},
                   {"transfer", now.what},
                   {"done_bytes", now.done_bytes},
                   {"total_bytes", now.total_bytes},
                   {"bytes_per_second", rate->bytes_per_second},
                   {"seconds_left", rate->seconds_left ? Json(*rate->seconds_left) : Json()}});
        line_open_ = terminal_ && options.progress != "json";
    }

    void findings(const std::vector<site::Finding>& all) override {
        for (const Json& finding : to_json(all)) {
            append("findings", finding);
        }
        for (const site::Finding& finding : all) {
            remark(remarks_.warnings, finding.code + " " + finding.where);
        }
        std::vector<site::Finding> shown = all;
        const auto is_minor = [](const site::Finding& each) {
            return each.severity != site::Severity::error;
        };
        // After a change, they are about the whole cluster.
        const bool folds = options.brief && planned_ && std::ranges::count_if(all, is_minor) > 1;
        const auto folded = folds ? std::erase_if(shown, is_minor) : 0;
        emit(findings_text(shown, options.colour), {});
        if (folds) {
            emit(fmt::format("\"twinsite status\" shows {} warnings or notices.\n", folded), {});
        }
    }

    void checks(const std::vector<deploy::Check>& all) override {
        const std::array<Cell, 3> verdicts{
            {{"ok", Tone::good}, {"WARNING", Tone::warning}, {"ERROR", Tone::bad}}};
        std::vector<Row> rows;
        for (const deploy::Check& check : all) {
            const Cell& verdict = verdicts.at(static_cast<std::size_t>(check.verdict));
            if (verdict.tone != Tone::good) {
                remark(remarks_.warnings, check.node + " " + check.subject);
            }
            if (verdict.tone != Tone::good || !options.brief) {
                rows.push_back({{check.node}, verdict, {check.subject}, {check.text}});
            }
            append("preflight", {{"node", check.node},
                                 {"subject", check.subject},
                                 {"verdict", verdict.text},
                                 {"text", check.text}});
        }
        for (const std::string& line : table_lines(rows, options.colour)) {
            emit(line + "\n", {});
        }
        if (rows.size() < all.size()) {
            emit(fmt::format("{} checks have passed.\n", all.size() - rows.size()), {});
        }
    }

    void result(const std::string& key, const Json& value) override {
        const std::scoped_lock guard(mutex_);
        document_[key] = value;
    }

    void preview(const operations::Plan& plan) override {
        if (!plan.changes_anything() || std::ranges::all_of(plan.steps, [](const Step& step) {
                return step.quiet && step.effect != Effect::destructive;
            })) {
            return;
        }
        std::string text = "Steps:\n";
        int number = 0;
        for (const Step& step : plan.steps) {
            text += fmt::format("{:3}. {}{}\n", ++number, on_node(step.node, step.name),
                                step.effect == Effect::destructive
                                    ? painted(" [DESTRUCTIVE]", Tone::bad, options.colour)
                                    : "");
            for (const std::string& detail : step.details) {
                if (!options.brief || step.effect == Effect::destructive) {
                    text += fmt::format("       {}\n", detail);
                }
            }
        }
        emit(text, {});
    }

    Exit finish(const operations::Outcome& outcome) override {
        constexpr std::array states{"planned", "skipped", "done", "failed"};
        document_["steps"] = Json::array();
        for (const auto& [step, state] : outcome.steps) {
            append("steps", {{"node", step.node},
                             {"step", step.name},
                             {"destructive", step.effect == Effect::destructive},
                             {"would", step.details},
                             {"state", states.at(static_cast<std::size_t>(state))}});
        }
        document_["applied"] = outcome.applied ? Json(*outcome.applied) : Json();
        document_["resumed"] = outcome.resumed;
        if (outcome.error) {
            return finish(*outcome.error);
        }
        print_document();
        return outcome.findings_remain ? Exit::findings : Exit::fine;
    }

    Exit finish(const Error& error) override {
        document_["error"] = error_json(error);
        print_document();
        to_stderr("twinsite: " + error.message + "\n", {{"error", error_json(error)}});
        return exit_for(error);
    }

private:
    std::recursive_mutex mutex_;
    Json document_ = Json::object();
    operations::ProgressMeter meter_;
    bool terminal_ = colour_wanted(::isatty(STDERR_FILENO) == 1, nullptr, std::getenv("TERM"));
    bool line_open_ = false;
    PlanRemarks remarks_;
    bool holding_ = false;
    bool planned_ = false;
    std::vector<std::pair<std::FILE*, std::string>> held_;

    void remark(std::vector<std::string>& list, const std::string& text) {
        const std::scoped_lock guard(mutex_);
        list.push_back(text);
    }

    void write(std::FILE* stream, const std::string& text) {
        if (holding_) {
            held_.emplace_back(stream, text);
        } else {
            write_text(stream, text);
        }
    }

    void show_transient(const std::string& text) {
        const std::scoped_lock guard(mutex_);
        if (terminal_ && options.progress == "auto" && !holding_) {
            to_stderr(unwrapped("    " + text), {});
            line_open_ = true;
        }
    }

    void append(const char* key, const Json& value) {
        const std::scoped_lock guard(mutex_);
        document_[key].push_back(value);
    }

    void to_stderr(const std::string& text, const Json& event) {
        const std::scoped_lock guard(mutex_);
        if (options.progress != "json") {
            write(stderr, (std::exchange(line_open_, false) ? "\r\x1b[K" : "") + text);
        } else if (!event.is_null()) {
            write_text(stderr, json_text(event, true));
        }
    }

    void emit(const std::string& text, const Json& event) {
        const std::scoped_lock guard(mutex_);
        to_stderr(options.use_stderr && !options.json ? text : "", event);
        if (!options.use_stderr && !options.json) {
            write(stdout, text);
        }
    }

    void print_document() {
        to_stderr("", {});
        if (options.json) {
            write_text(options.use_stderr ? stderr : stdout,
                       json_text(document_, options.use_stderr));
        }
    }
};

} // namespace

std::unique_ptr<Console> make_console() {
    return std::make_unique<StreamConsole>();
}

void print_json(const Json& json, bool one_line) {
    write_text(stdout, json_text(json, one_line));
}

void print_findings(const Context& context, const std::vector<site::Finding>& findings) {
    write_text(stdout, context.json ? json_text({{"findings", to_json(findings)}}, false)
                                    : findings_text(findings, context.colour));
}

Exit exit_for(const std::vector<site::Finding>& findings) {
    const auto notices =
        std::ranges::count(findings, site::Severity::notice, &site::Finding::severity);
    return notices == std::ssize(findings) ? Exit::fine : Exit::findings;
}

Exit exit_for(const Error& error) {
    if (error.source == ErrorSource::operation) {
        return Exit::findings;
    }
    return error.source == ErrorSource::request ? Exit::usage : Exit::cluster;
}

Exit report(const Context& context, const Error& error, Exit exit, Json document) {
    if (context.json) {
        document["error"] = error_json(error);
        print_json(document, context.one_line);
    }
    write_text(stderr, "twinsite: " + error.message + "\n");
    return exit;
}

Exit report(const Context& context, const Error& error, Exit exit) {
    return report(context, error, exit, Json::object());
}

} // namespace twinsite::cli
