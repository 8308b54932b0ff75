#include "cli/commands.hpp"
#include "cli/output.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/finding.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

void print_one(const site::FindingKind& kind) {
    constexpr std::size_t terminal = 79;
    fmt::print("{}: {}\n\n{}\n\nWhat to do:\n{}\n", kind.code, kind.title,
               wrapped(kind.cause, terminal), wrapped(kind.remedy, terminal));
}

void print_list(bool colour) {
    std::vector<Row> rows;
    for (const site::FindingKind& kind : site::finding_kinds()) {
        rows.push_back({{std::string(kind.code)}, {std::string(kind.title)}});
    }
    for (const std::string& line : table_lines(rows, colour)) {
        fmt::print("{}\n", line);
    }
}

std::string_view heading(site::FindingSource source) {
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

void print_page() {
    constexpr std::size_t page = 100;
    fmt::print("# Findings\n\n{}\n",
               wrapped("`twinsite check` prints each finding with its severity, location, code (in "
                       "brackets) and remedy. `twinsite explain CODE` prints an entry of this "
                       "page. Codes are never renamed.",
                       page));
    for (const auto source :
         {site::FindingSource::file, site::FindingSource::cluster, site::FindingSource::imported}) {
        fmt::print("\n## {}\n", heading(source));
        for (const site::FindingKind& kind : site::finding_kinds()) {
            if (kind.source == source) {
                fmt::print("\n### {}\n\n{}\n\n{}\n", kind.code,
                           wrapped(fmt::format("**{}.** {}", kind.title, kind.cause), page),
                           wrapped(fmt::format("*Fix:* {}", kind.remedy), page));
            }
        }
    }
}

Json to_json(const site::FindingKind& kind) {
    return {{"code", std::string(kind.code)},
            {"source", std::string(site::to_string(kind.source))},
            {"title", std::string(kind.title)},
            {"cause", std::string(kind.cause)},
            {"remedy", std::string(kind.remedy)}};
}

Exit not_there(const Options& options, const std::string& code) {
    std::vector<std::string> known;
    for (const site::FindingKind& kind : site::finding_kinds()) {
        known.emplace_back(kind.code);
    }
    return report(options, {ErrorKind::not_found, no_such("finding", code, known)}, Exit::usage);
}

} // namespace

Exit run_explain(const Options& options, const ExplainOptions& explain) {
    const site::FindingKind* one = site::finding_kind(explain.code);
    if (one == nullptr && !explain.code.empty()) {
        return not_there(options, explain.code);
    }
    if (options.json) {
        Json list = Json::array();
        for (const site::FindingKind& kind : site::finding_kinds()) {
            if (one == nullptr || one == &kind) {
                list.push_back(to_json(kind));
            }
        }
        print_json({{"findings", std::move(list)}});
    } else if (explain.markdown) {
        print_page();
    } else if (one != nullptr) {
        print_one(*one);
    } else {
        print_list(options.colour);
    }
    return Exit::fine;
}

} // namespace twinsite::cli
