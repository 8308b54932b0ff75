// Errands and answers as JSON.
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/errand.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::deploy {

using Json = nlohmann::json;

namespace {

/// Keys and other people's XML are any bytes.
std::string to_hex(std::string_view bytes) {
    std::string hex;
    hex.reserve(bytes.size() * 2);
    for (const char byte : bytes) {
        hex += fmt::format("{:02x}", static_cast<unsigned char>(byte));
    }
    return hex;
}

std::string from_hex(const std::string& hex) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string bytes;
    bytes.reserve(hex.size() / 2);
    for (std::size_t i = 0; i + 1 < hex.size(); i += 2) {
        const auto high = digits.find(hex[i]);
        const auto low = digits.find(hex[i + 1]);
        if (high == std::string_view::npos || low == std::string_view::npos) {
            break;
        }
        bytes += static_cast<char>(high << 4U | low);
    }
    if (bytes.size() * 2 != hex.size()) {
        throw Json::other_error::create(501, "a file's content is damaged", nullptr);
    }
    return bytes;
}

constexpr std::array<std::string_view, 9> error_kinds{
    "invalid-config", "not-installed", "permission", "not-found", "unreachable",
    "timeout",        "conflict",      "protocol",   "internal"};

std::string dumped(const Json& json) {
    return json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

/// READ on TEXT as JSON. The library says by exceptions what is wrong.
template <typename T, typename Function>
Result<T> parsed(std::string_view text, const Function& read) {
    try {
        return read(Json::parse(text));
    } catch (const Json::exception& error) {
        return fail(ErrorKind::protocol,
                    fmt::format("the answer makes no sense: {}", printable(error.what(), 200)));
    }
}

} // namespace

// The library finds these by the namespace of their argument.

void to_json(Json& json, const NodeFile& file) {
    json = {{"path", file.path},
            {"mode", file.mode},
            {"group", file.group},
            {"content", to_hex(file.content)}};
}
void from_json(const Json& json, NodeFile& file) {
    json.at("path").get_to(file.path);
    json.at("mode").get_to(file.mode);
    file.group = json.value("group", "");
    file.content = from_hex(json.at("content"));
}

void to_json(Json& json, const Program& program) {
    json = {{"argv", program.argv},
            {"input", to_hex(program.input)},
            {"timeout_ms", program.timeout.count()}};
}
void from_json(const Json& json, Program& program) {
    json.at("argv").get_to(program.argv);
    program.input = from_hex(json.at("input"));
    program.timeout = Milliseconds(json.at("timeout_ms").get<std::int64_t>());
}

NLOHMANN_JSON_SERIALIZE_ENUM(Copy, {{Copy::unknown, "unknown"},
                                    {Copy::not_configured, "not-configured"},
                                    {Copy::none, "none"},
                                    {Copy::fresh, "fresh"},
                                    {Copy::data, "data"}})
NLOHMANN_JSON_SERIALIZE_ENUM(Promoted, {{Promoted::no, "no"},
                                        {Promoted::partly, "partly"},
                                        {Promoted::yes, "yes"}})
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Questions, disks, mirrors, addresses, files, watchdog,
                                   hypervisors)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DiskReport, device, size_mib, holds, blank, missing, error)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MirrorReport, name, copy, promoted, error)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReachReport, address, error)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NodeReport, name, system, versions, time_ms, zone, memory_mib,
                                   watchdog, cluster_runs, sample_cluster, cluster, cluster_error,
                                   connected, qdevice_certificates, disks, mirrors, reach,
                                   migration_error, differing)

std::string to_text(const Errand& errand, std::string_view version) {
    Json json{{"twinsite", version}, {"write", errand.write}};
    if (errand.run) {
        json["run"] = *errand.run;
    }
    if (errand.look) {
        json["look"] = *errand.look;
    }
    return dumped(json);
}

Result<Errand> parse_errand(std::string_view text, std::string_view version) {
    return parsed<Errand>(text, [&](const Json& json) -> Result<Errand> {
        if (const std::string other = json.at("twinsite"); other != version) {
            return fail(ErrorKind::conflict,
                        fmt::format("it has twinsite {}, and this host {}: install the same "
                                    "packages on both",
                                    version, printable(other)));
        }
        Errand errand{.write = json.at("write"), .run = {}, .look = {}};
        if (json.contains("run")) {
            errand.run = json.at("run").get<Program>();
        }
        if (json.contains("look")) {
            errand.look = json.at("look").get<Questions>();
        }
        return errand;
    });
}

std::string to_text(const Result<Answer>& answer) {
    if (!answer) {
        return dumped({{"error",
                        {{"kind", error_kinds.at(static_cast<std::size_t>(answer.error().kind))},
                         {"message", answer.error().message}}}});
    }
    return dumped({{"exit", answer->output.exit_code},
                   {"out", answer->output.out},
                   {"err", answer->output.err},
                   {"report", answer->report}});
}

Result<Answer> parse_answer(std::string_view text) {
    return parsed<Answer>(text, [](const Json& json) -> Result<Answer> {
        if (json.contains("error")) {
            const Json& error = json.at("error");
            const auto* kind = std::find(error_kinds.begin(), error_kinds.end(),
                                         error.at("kind").get<std::string>());
            return fail(kind == error_kinds.end()
                            ? ErrorKind::internal
                            : static_cast<ErrorKind>(kind - error_kinds.begin()),
                        error.at("message"));
        }
        return Answer{
            .output = {.exit_code = json.at("exit"), .out = json.at("out"), .err = json.at("err")},
            .report = json.at("report")};
    });
}

} // namespace twinsite::deploy
