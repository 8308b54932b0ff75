#include "cli/output.hpp"

#include <twinsite/base/table.hpp>

#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

struct Word {
    const char* text;
    Tone tone;
};

Word word_for(deploy::Verdict verdict) {
    switch (verdict) {
    case deploy::Verdict::fine:
        return {"ok", Tone::good};
    case deploy::Verdict::warning:
        return {"WARNING", Tone::warning};
    case deploy::Verdict::error:
        return {"ERROR", Tone::bad};
    }
    return {"?", Tone::bad};
}

} // namespace

Json to_json(const std::vector<site::Finding>& findings) {
    Json list = Json::array();
    for (const site::Finding& finding : findings) {
        list.push_back({{"code", finding.code},
                        {"severity", std::string(site::to_string(finding.severity))},
                        {"where", finding.where},
                        {"problem", finding.problem},
                        {"remedy", finding.remedy}});
    }
    return list;
}

Json to_json(const std::vector<site::Movement>& movements) {
    Json list = Json::array();
    for (const site::Movement& movement : movements) {
        list.push_back({{"resource", movement.resource},
                        {"kind", std::string(site::to_string(movement.kind))},
                        {"from", movement.from},
                        {"to", movement.to},
                        {"reason", movement.reason}});
    }
    return list;
}

void print_json(const Json& json, bool one_line) {
    const int indent = one_line ? -1 : 2;
    fmt::print("{}\n", json.dump(indent, ' ', false, Json::error_handler_t::replace));
}

Exit report(const Options& options, const Error& error, Exit exit, Json document) {
    if (options.json) {
        document["error"] = {{"kind", std::string(to_string(error.kind))},
                             {"message", error.message}};
        print_json(document, options.one_line);
    }
    fmt::print(stderr, "twinsite: {}\n", error.message);
    return exit;
}

void Progress::show(const std::vector<deploy::Check>& checks) const {
    if (options_.json) {
        Json all = Json::array();
        for (const deploy::Check& check : checks) {
            all.push_back({{"node", check.node},
                           {"subject", check.subject},
                           {"verdict", word_for(check.verdict).text},
                           {"text", check.text}});
        }
        print_json({{"preflight", std::move(all)}}, true);
        return;
    }
    std::vector<Row> rows;
    for (const deploy::Check& check : checks) {
        const Word word = word_for(check.verdict);
        rows.push_back({{check.node}, {word.text, word.tone}, {check.subject}, {check.text}});
    }
    for (const std::string& line : table_lines(rows, options_.colour)) {
        fmt::print("{}\n", line);
    }
    std::fflush(stdout);
}

void Progress::would(const std::string& node, const std::string& command) const {
    if (options_.json) {
        print_json({{"node", node}, {"would", command}}, true);
    } else {
        fmt::print("{}$ {}\n", node, command);
    }
}

void Progress::doing(const std::string& node, const std::string& what) const {
    if (options_.json) {
        print_json({{"node", node}, {"step", what}}, true);
    } else {
        fmt::print("{}: {}\n", node, what);
    }
    std::fflush(stdout);
}

void Progress::end(const std::string& sentence) const {
    if (!options_.json) {
        fmt::print("{}\n", sentence);
    }
}

} // namespace twinsite::cli
