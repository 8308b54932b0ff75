#include "lab/rehearsal/report.hpp"

#include <twinsite/base/markup.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::lab {

namespace {

// Each state has a shape of its own too: for print, and for who cannot tell the colours apart.
constexpr std::string_view style = R"(
:root{color-scheme:light dark;--bg:#fff;--fg:#1b1f24;--box:#f3f5f8;--line:#c8d0da;
--ok:#1a6e38;--wait:#b26a00;--move:#1f5fbf;--bad:#b3261e}
@media(prefers-color-scheme:dark){:root{--bg:#14171b;--fg:#e6e9ee;--box:#1e242b;--line:#3a4450;
--ok:#7bd89a;--wait:#ffc46b;--move:#82b1ff;--bad:#ff8a80}}
body{background:var(--bg);color:var(--fg);font:16px/1.4 system-ui,sans-serif;margin:1rem auto;
padding:0 1rem;max-width:60rem;overflow-wrap:break-word;print-color-adjust:exact}
h1{font-size:1.5rem}h2{font-size:1.2rem;margin-top:2rem}h3{font-size:1rem;margin:0}a{color:inherit}
section{background:var(--box);border-radius:.5rem;padding:.75rem;margin:1rem 0;break-inside:avoid}
table{border-collapse:collapse;width:100%;table-layout:fixed}
caption{text-align:left;padding:.8rem .4rem 0;font-style:italic}
td,th{border-bottom:1px solid var(--line);padding:.25rem .4rem;text-align:left;vertical-align:top}
.bad{color:var(--bad);font-weight:600}.ok{color:var(--ok);font-weight:600}
.lanes{display:grid;grid-template-columns:fit-content(25%) 1fr auto;gap:.2rem .6rem;
align-items:center;overflow-wrap:anywhere}
.lane{position:relative;height:1.2rem;display:block}.lane *{position:absolute;top:0;height:100%}
.key{display:inline-block;width:1.5rem;vertical-align:middle;margin-right:.3rem}
.legend>span{white-space:nowrap;margin-right:1rem}
.lane .writing{background:var(--ok);top:35%;height:30%}
.paused{background:repeating-linear-gradient(135deg,var(--wait) 0 3px,transparent 3px 5px)}
.moved{background:var(--move);min-width:.5rem;border-radius:.5rem;z-index:1}
.restarted{background:var(--bad)}.repair{border-left:2px dotted var(--fg);z-index:2}
.lane small{white-space:nowrap;line-height:1.2rem}
@media(max-width:34rem){body{font-size:14px;padding:0 .5rem}}
)";

std::string element(std::string_view tag, std::string_view text, std::string_view css = {}) {
    return fmt::format("<{0}{1}>{2}</{0}>", tag,
                       css.empty() ? "" : fmt::format(" class=\"{}\"", css), escape_markup(text));
}

template <typename Sentences>
std::string list(const Sentences& sentences, std::string_view css = {}) {
    std::string items;
    for (const std::string& sentence : sentences) {
        items += element("li", sentence, css);
    }
    return items.empty() ? "" : "<ul>" + items + "</ul>\n";
}

std::string anchor(const Report::Policy& policy, const PlayedEvent& event) {
    return fmt::format("{}-{}", escape_markup(policy.name), &event - policy.events.data() + 1);
}

/// A column for each policy. CELL gives HTML.
template <typename Cell>
std::string by_policy(const Report& report, std::string_view heading,
                      const std::vector<std::string>& rows, const Cell& cell) {
    std::string html = "<table><tr>" + element("th", heading);
    for (const Report::Policy& policy : report.policies) {
        html += element("th", policy.name);
    }
    for (const std::string& row : rows) {
        html += "</tr>\n<tr>" + element("td", row);
        for (const Report::Policy& policy : report.policies) {
            html += "<td>" + cell(policy, row) + "</td>";
        }
    }
    return html + "</tr></table>\n";
}

std::string outcome(const Report::Policy& policy, const std::string& title) {
    std::string html;
    for (const PlayedEvent& event : policy.events) {
        if (event.title == title) {
            html += fmt::format("<div><a href=\"#{}\">{}</a> {}</div>", anchor(policy, event),
                                escape_markup(event.summary()),
                                event.findings.empty() ? "" : element("span", "findings", "bad"));
        }
    }
    return html.empty() ? "not played" : html;
}

std::string worst_pause(const Report::Policy& policy, const std::string& vm) {
    const auto pause = [&](const PlayedEvent& event) {
        return event.guests.at(vm).report.longest_pause;
    };
    const auto worst = std::ranges::max_element(policy.events, {}, pause);
    return worst == policy.events.end()
               ? "not played"
               : fmt::format("<b>{:.1f} s</b>: <a href=\"#{}\">{}</a>", pause(*worst),
                             anchor(policy, *worst), escape_markup(worst->title));
}

std::string overview(const Report& report) {
    std::vector<std::string> titles;
    std::set<std::string> vms;
    for (const Report::Policy& policy : report.policies) {
        for (const PlayedEvent& event : policy.events) {
            if (std::ranges::find(titles, event.title) == titles.end()) {
                titles.push_back(event.title);
            }
            for (const auto& [name, guest] : event.guests) {
                vms.insert(name);
            }
        }
    }
    return "<h2>Impact of each event</h2>" + by_policy(report, "event", titles, outcome) +
           "<h2>The worst pause of each VM</h2><p>Here operators and repairs come within "
           "seconds. Add the time that yours take.</p>" +
           by_policy(report, "VM", {vms.begin(), vms.end()}, worst_pause);
}

std::string legend() {
    std::string html = "<p class=\"legend\">";
    for (const char* state : {"writing", "paused", "moved", "restarted", "repair"}) {
        html += fmt::format(R"(<span><span class="lane key"><i class="{0}" style="width:100%">)"
                            "</i></span>{0}</span> ",
                            state);
    }
    return html + "Beside each line: seconds without service.</p>\n";
}

std::string lanes(const PlayedEvent& event) {
    const auto share = [&](double seconds) { return 100 * seconds / std::max(event.seconds, 1.0); };
    std::string html = "<div class=\"lanes\">";
    for (const auto& [name, guest] : event.guests) {
        std::string bars;
        std::string spoken;
        for (const Span& span : guest.timeline) {
            const std::string words =
                fmt::format("{:.0f} to {:.0f} s: {}, {}", span.from, span.until, name_of(span.kind),
                            escape_markup(span.node));
            bars += fmt::format(
                R"(<i class="{}" style="left:{:.2f}%;width:{:.2f}%" title="{}"></i>)",
                name_of(span.kind), share(span.from), share(span.until - span.from), words);
            spoken += words + ". ";
        }
        html += fmt::format(R"({}<span class="lane" role="img" aria-label="{}">{})"
                            R"(<i class="repair" style="left:{:.2f}%"></i></span>)"
                            "<span>{:.0f} s</span>\n",
                            element("span", name), spoken, bars, share(event.repaired_at),
                            guest.report.without_service);
    }
    return html + fmt::format(R"(<span></span><span class="lane"><small>failure</small>)"
                              R"(<small style="right:0">{:.0f} s</small></span></div>)",
                              event.seconds);
}

std::string table(std::string_view caption, const std::vector<Comparison>& rows) {
    if (rows.empty()) {
        return {};
    }
    std::string html = "<table>" + element("caption", caption) +
                       "<tr><td></td><th>predicted</th><th>happened</th></tr>\n";
    for (const Comparison& row : rows) {
        html += fmt::format(
            "<tr>{}{}{}</tr>\n", element("td", row.subject), element("td", row.predicted),
            element("td", row.happened, row.match == Comparison::Match::same ? "" : "bad"));
    }
    return html + "</table>\n";
}

std::string section(const Report::Policy& policy, const PlayedEvent& event) {
    std::string html = fmt::format("<section id=\"{}\">{}{}{}{}", anchor(policy, event),
                                   element("h3", event.title), element("p", event.summary()),
                                   list(event.findings, "bad"), lanes(event));
    for (const auto& [at, command] : event.interventions) {
        html += fmt::format("<p>After {:.0f} s the operator typed {}</p>\n", at,
                            element("code", command));
    }
    return html + table("By itself", event.by_itself) +
           table("After go-live", event.after_go_live) + list(event.remarks) + "</section>\n";
}

} // namespace

std::string to_html(const Report& report) {
    const std::string title = "Disaster rehearsal of " + report.cluster;
    std::string html =
        fmt::format(R"(<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">)"
                    R"(<meta name="viewport" content="width=device-width,initial-scale=1">)"
                    "{}<style>{}</style></head><body><main>{}{}"
                    "<p>Run on {} in {:.0f} minutes, on a small copy of the cluster.</p>\n{}",
                    element("title", title), style, element("h1", title),
                    element("p", report.verdict(), report.passed() ? "ok" : "bad"),
                    escape_markup(report.date), report.seconds / 60, overview(report));
    for (const Report::Policy& policy : report.policies) {
        html += element("h2", "The events under " + policy.name) + legend();
        for (const PlayedEvent& event : policy.events) {
            html += section(policy, event);
        }
    }
    return html + "<h2>How the copy differs from the cluster</h2>" + list(report.stand_ins) +
           "<h2>Versions</h2>" + list(report.versions) + "</main></body></html>\n";
}

} // namespace twinsite::lab
