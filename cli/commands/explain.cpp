#include "cli/commands/status.hpp"
#include "cli/frontend/output.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/finding.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

void print_kind(const site::FindingKind& kind) {
    constexpr std::size_t terminal = 79;
    fmt::print("{}: {}\n\n{}\n\nWhat to do:\n{}\n", kind.code, kind.title,
               wrapped(kind.cause, terminal), wrapped(kind.remedy, terminal));
}

void print_kinds(bool colour) {
    std::vector<Row> rows;
    for (const site::FindingKind& kind : site::finding_kinds()) {
        rows.push_back({{std::string(kind.code)}, {std::string(kind.title)}});
    }
    for (const std::string& line : table_lines(rows, colour)) {
        fmt::print("{}\n", line);
    }
}

std::string_view source_heading(site::FindingSource source) {
    switch (source) {
    case site::FindingSource::file:
        return "Topology findings: `twinsite check`";
    case site::FindingSource::cluster:
        return "Cluster findings: `twinsite check --live`, `twinsite status`";
    case site::FindingSource::imported:
        return "Import findings: `twinsite import`";
    }
    return {};
}

void print_kinds_page() {
    constexpr std::size_t page = 100;
    fmt::print("# Findings\n\n{}\n",
               wrapped("`twinsite check` prints each finding with its severity, location, code (in "
                       "brackets) and remedy. `twinsite explain CODE` prints an entry of this "
                       "page. Codes are never renamed.",
                       page));
    for (const auto source :
         {site::FindingSource::file, site::FindingSource::cluster, site::FindingSource::imported}) {
        fmt::print("\n## {}\n", source_heading(source));
        for (const site::FindingKind& kind : site::finding_kinds()) {
            if (kind.source == source) {
                fmt::print("\n### {}\n\n{}\n\n{}\n", kind.code,
                           wrapped(fmt::format("**{}.** {}", kind.title, kind.cause), page),
                           wrapped(fmt::format("*Fix:* {}", kind.remedy), page));
            }
        }
    }
}

Json finding_kind_json(const site::FindingKind& kind) {
    return {{"code", std::string(kind.code)},
            {"source", std::string(site::to_string(kind.source))},
            {"title", std::string(kind.title)},
            {"cause", std::string(kind.cause)},
            {"remedy", std::string(kind.remedy)}};
}

std::string unknown_finding(const std::string& code) {
    std::vector<std::string> known;
    for (const site::FindingKind& kind : site::finding_kinds()) {
        known.emplace_back(kind.code);
    }
    return no_such("finding", code, known);
}

Result<Exit> explain_findings(const Context& context, const std::string& code, bool markdown) {
    const site::FindingKind* one = site::finding_kind(code);
    if (one == nullptr && !code.empty()) {
        return operations::bad_request(unknown_finding(code));
    }
    if (context.json) {
        Json list = Json::array();
        for (const site::FindingKind& kind : site::finding_kinds()) {
            if (one == nullptr || one == &kind) {
                list.push_back(finding_kind_json(kind));
            }
        }
        print_json({{"findings", std::move(list)}});
    } else if (markdown) {
        print_kinds_page();
    } else if (one != nullptr) {
        print_kind(*one);
    } else {
        print_kinds(context.colour);
    }
    return Exit::fine;
}

} // namespace

void add_explain_command(Command& root) {
    Command& command = root.command("explain", "Explain a finding and how to fix it");
    auto& code = command.values<std::string>();
    auto& markdown = command.values<bool>();
    command.options = {
        {"CODE", &code, "The code in brackets after a finding (default: list all codes)"},
        {"--markdown", &markdown, "Print all codes as a Markdown page"}};
    command.action = [&code, &markdown](Context& context) {
        return explain_findings(context, code, markdown);
    };
}

} // namespace twinsite::cli
