#include "lib/deploy/look.hpp"
#include "lib/deploy/protocol.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/errand.hpp>
#include <twinsite/deploy/generations.hpp>
#include <twinsite/deploy/session.hpp>
#include <twinsite/deploy/trust.hpp>

#include <fmt/format.h>
#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <nlohmann/json.hpp>

namespace twinsite {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Port, address, number, udp)
NLOHMANN_JSON_SERIALIZE_ENUM(Passage, {{Passage::silent, "silent"},
                                       {Passage::rejected, "rejected"},
                                       {Passage::open, "open"}})

} // namespace twinsite

namespace twinsite::deploy {

using Json = nlohmann::json;

namespace {

/// ssh(1): its own exit code, beside those of the program.
constexpr int ssh_failed = 255;
constexpr int not_found = 127;
constexpr int wrong_usage = 2;

/// The content comes last, so that a run which is killed leaves a file that still differs.
Status write_for_group(const NodeFile& file) {
    const group* found = ::getgrnam(file.group.c_str()); // NOLINT(concurrency-mt-unsafe)
    if (found == nullptr) {
        return fail(
            ErrorKind::not_installed,
            fmt::format("{} needs the group {}, which does not exist", file.path, file.group));
    }
    const gid_t id = found->gr_gid;
    if (std::error_code unknown; !std::filesystem::exists(file.path, unknown)) {
        TRY(replace_file(file.path, "", file.mode));
    }
    if (::chown(file.path.c_str(), ::geteuid(), id) != 0 ||
        ::chmod(file.path.c_str(), file.mode) != 0) {
        return fail(error_from_errno(errno, file.path));
    }
    return rewrite_file(file.path, file.content);
}

Status write(const NodeFile& file) {
    const std::filesystem::path path(file.path);
    if (!path.is_absolute()) {
        return fail(ErrorKind::invalid_config, file.path + " is not an absolute path");
    }
    if (std::error_code ignored; !std::filesystem::exists(path.parent_path(), ignored)) {
        TRY(make_state_folder(path.parent_path())); // whatever the umask, QEMU must get through
    }
    TRY(file.origin == Origin::other ? Status() : keep_earlier_version(file.path));
    if (std::error_code ignored;
        file.origin == Origin::copied && is_symlink(path, ignored) && exists(path, ignored)) {
        return rewrite_file(path, file.content);
    }
    return file.group.empty() ? replace_file(path, file.content, file.mode) : write_for_group(file);
}

/// What a person does about it, for the three mistakes that everybody makes once.
std::string advice(std::string_view said, const std::string& node) {
    if (said.find("HOST IDENTIFICATION HAS CHANGED") != std::string_view::npos) {
        return fmt::format("its host key has changed: if it was reinstalled, run \"ssh-keygen -R "
                           "{0}\", then \"ssh {0}\" once and verify the fingerprint",
                           node);
    }
    if (said.find("Host key verification failed") != std::string_view::npos) {
        return fmt::format(
            "its host key is unknown: run \"ssh {}\" once and verify the fingerprint", node);
    }
    if (said.find("Permission denied") != std::string_view::npos) {
        return fmt::format(
            "ssh key authentication failed: run \"ssh-copy-id {}root@{}\" first",
            ::access(node_key_file, R_OK) == 0 ? fmt::format("-i {} ", node_key_file) : "", node);
    }
    const auto all = lines(said);
    return all.empty() ? "ssh failed without an error message" : printable(all.back(), 200);
}

Error what_ssh_says(const process::Output& output, const std::string& node) {
    switch (output.exit_code) {
    case ssh_failed:
        return {ErrorKind::unreachable, advice(trim(output.err), node)};
    case not_found:
        return {ErrorKind::not_installed, "the package twinsite is not installed on it"};
    case wrong_usage:
        return {ErrorKind::conflict, "its twinsite is older: install the same packages everywhere"};
    default:
        return {ErrorKind::internal, printable(output.error_text(), 200)};
    }
}

/// drbdadm quotes the drbdsetup command lines that fail, or that it would run.
void hide_shared_secrets(std::string& text) {
    constexpr std::string_view option = "--shared-secret=";
    for (auto at = text.find(option); at != std::string::npos; at = text.find(option, at)) {
        at += option.size();
        text.replace(at, text.find_first_of(" '\n", at) - at, "***");
    }
}

/// Keys and other people's XML are any bytes.
std::string to_hex(std::string_view bytes) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string hex;
    hex.reserve(bytes.size() * 2);
    for (const char byte : bytes) {
        hex += digits[static_cast<unsigned char>(byte) >> 4U];
        hex += digits[static_cast<unsigned char>(byte) & 15U];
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
Result<T> parsed(std::string_view text, std::size_t limit, const Function& read) {
    try {
        return read(parse_json<Json>(text, limit));
    } catch (const Json::exception& error) {
        return fail(ErrorKind::protocol,
                    fmt::format("the message cannot be parsed: {}", printable(error.what(), 200)));
    }
}

} // namespace

Result<Answer> carry_out(const Errand& errand, process::CommandRunner& runner, Clock& clock) {
    Answer answer;
    for (NodeFile file : errand.write) {
        file.path = path_on_this_host(file.path);
        TRY(write(file));
    }
    if (errand.run) {
        answer.output = TRY(
            runner.run({.argv = errand.run->argv, .input = errand.run->input, .environment = {}},
                       Deadline::after(clock, errand.run->timeout)));
        hide_shared_secrets(answer.output.out);
        hide_shared_secrets(answer.output.err);
    }
    if (errand.look && answer.output.ok()) {
        answer.report = look(*errand.look, runner, clock);
    }
    answer.report.protocol = newest_protocol;
    return answer;
}

Result<Answer> send(const Errand& errand, const std::string& node, const std::string& self,
                    std::string_view version, process::CommandRunner& runner, Clock& clock,
                    const Deadline& deadline) {
    if (node == self) {
        return carry_out(errand, runner, clock);
    }
    const auto output = TRY(runner.run(
        {.argv = over_ssh(node, "on-node"), .input = to_text(errand, version), .environment = {}},
        deadline));
    return output.ok() ? parse_answer(output.out) : fail(what_ssh_says(output, node));
}

// Errands and answers as JSON.

// The library finds these by the namespace of their argument.

NLOHMANN_JSON_SERIALIZE_ENUM(Origin, {{Origin::other, "other"},
                                      {Origin::rendered, "rendered"},
                                      {Origin::copied, "copied"}})

void to_json(Json& json, const NodeFile& file) {
    json = {{"path", file.path},
            {"mode", file.mode},
            {"group", file.group},
            {"origin", file.origin},
            {"content", to_hex(file.content)}};
}
void from_json(const Json& json, NodeFile& file) {
    json.at("path").get_to(file.path);
    json.at("mode").get_to(file.mode);
    file.group = json.value("group", "");
    file.origin = json.value("origin", Origin::other);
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
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Interface, name, bridge, addresses,
                                                alternative_names, expiring_addresses)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StoragePool, name, free_mib)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Inventory, cpus, kvm, lacks_qemu_iscsi, lacks_tgt, interfaces,
                                   interface_error, pools, pool_error)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(XenReport, dom0, dom0_mib, saves_domains, default_uri, error)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(TlsFile, path, present, foreign, pem)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(TlsIdentity, key, certificate)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(TlsCredentials, service, authority, server, client, key_group)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(LibvirtReport, credentials, host_name, host_uuid,
                                                host_uuid_configured, socket_state,
                                                socket_unit_file, modular)
// A question that an older caller does not know is not asked.
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Questions, disks, mirrors, addresses, files,
                                                watchdog, hypervisors, inventory, pools, libvirt,
                                                only_files, versions, ports)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DiskReport, device, size_mib, holds, blank, missing, error)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(MirrorReport, name, copy, promoted, error,
                                                unpromoted)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FileState, digest, modified_ms)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReachReport, address, error)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NodeReport, name, system, versions, time_ms, zone, memory_mib,
                                   watchdog, cluster_runs, sample_cluster, cluster, cluster_error,
                                   connected, qdevice_certificates, disks, mirrors, reach,
                                   migration_error, differing, inventory, libvirt, protocol, files,
                                   generations, xen, ports)

std::string to_text(const Errand& errand, std::string_view version) {
    Json json{{"twinsite", protocol_1_version},
              {"protocol",
               {{"oldest", oldest_protocol}, {"newest", newest_protocol}, {"release", version}}},
              {"write", errand.write}};
    if (errand.run) {
        json["run"] = *errand.run;
    }
    if (errand.look) {
        json["look"] = *errand.look;
    }
    return dumped(json);
}

Result<Errand> parse_errand(std::string_view text, std::string_view version) {
    return parsed<Errand>(text, json_request_limit, [&](const Json& json) -> Result<Errand> {
        const Json offer = json.value("protocol", Json::object());
        TRY(negotiate({offer.value("oldest", 1), offer.value("newest", 1),
                       offer.value("release", json.at("twinsite").get<std::string>())},
                      version));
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
    return parsed<Answer>(text, json_size_limit, [](const Json& json) -> Result<Answer> {
        if (json.contains("error")) {
            const Json& error = json.at("error");
            const auto* kind = std::find(error_kinds.begin(), error_kinds.end(),
                                         error.at("kind").get<std::string>());
            return fail(kind == error_kinds.end()
                            ? ErrorKind::internal
                            : static_cast<ErrorKind>(kind - error_kinds.begin()),
                        error.at("message"));
        }
        Json report{{"inventory", Inventory()}, {"libvirt", LibvirtReport()}, {"protocol", 1},
                    {"files", Json::object()},  {"generations", ""},          {"xen", XenReport()},
                    {"ports", Json::array()}};
        report.update(json.at("report")); // earlier releases lack these
        report["protocol"] = std::min(report["protocol"].get<int>(), newest_protocol);
        return Answer{
            .output = {.exit_code = json.at("exit"), .out = json.at("out"), .err = json.at("err")},
            .report = report};
    });
}

} // namespace twinsite::deploy
