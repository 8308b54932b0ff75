// A support archive: crm_report's files and twinsite's own state, with secrets masked.
#include "lib/operations/guest/commands.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/deploy/session.hpp>
#include <twinsite/grant/grant.hpp>
#include <twinsite/operations/history.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

namespace fs = std::filesystem;

constexpr Milliseconds report_tool_timeout = std::chrono::minutes(30);
constexpr Milliseconds report_query_timeout = std::chrono::minutes(2);

class SupportReport {
public:
    SupportReport(Environment& env, site::Topology topology, std::int64_t since_ms,
                  std::string name)
        : env_(env)
        , topology_(std::move(topology))
        , since_ms_(since_ms)
        , name_(std::move(name)) {}
    SupportReport(const SupportReport&) = delete;
    SupportReport& operator=(const SupportReport&) = delete;
    ~SupportReport() {
        if (std::error_code ignored; started_) {
            fs::remove_all(scratch_, ignored);
        }
    }

    Status collect_state() {
        started_ = true;
        std::error_code error;
        fs::remove_all(scratch_, error); // left by a run that was killed
        TRY(make_state_folder(top_));
        fs::permissions(scratch_, fs::perms::owner_all, error);
        if (error) {
            return fail(error_from_errno(error.value(), scratch_.string()));
        }
        for (const site::Node& node : topology_.nodes) {
            nodes_.push_back(node.name);
        }
        TRY(collect("version.txt", {"twinsite", "--version"}));
        TRY(collect("topology.json", {"cat", default_topology_file}));
        TRY(collect("status.txt", {"twinsite", "status"}));
        TRY(collect("plan.txt", {"twinsite", "plan"}));
        TRY(collect("mirrors.txt", {"grep", "-r", "", "/var/lib/twinsite/mirror"}));
        TRY(collect("lvm.txt", {"lvs", "--all"}));
        TRY(collect("domains.txt", DomainCommands::overview()));
        TRY(collect("kernel.txt", {"dmesg"}));
        if (site::any_lun_has(topology_, &site::Capabilities::several_paths)) {
            TRY(collect("multipath.txt", {"multipathd", "show", "topology"}));
            TRY(collect("iscsi-sessions.txt", {"iscsiadm", "--mode", "session", "--print", "1"}));
        }
        TRY(make_state_folder(top_ / "domains"));
        for (const site::Vm& vm : topology_.vms) {
            const auto xml = read_file(vm.config);
            TRY(write_note(top_ / "domains" / (vm.name + ".xml"),
                           xml ? *xml : xml.error().message));
        }
        return write_note(top_ / "history.json",
                          to_json(cluster_history(env_, topology_, since_ms_))
                              .dump(2, ' ', false, Json::error_handler_t::replace));
    }

    Status run_crm_report() {
        // crm_report creates and deletes a directory of this name in root's home on other nodes.
        const fs::path destination = scratch_ / (name_ + "-pacemaker");
        auto ssh = deploy::ssh_to("", {});
        ssh.erase(std::ranges::find(ssh, "--"), ssh.end());
        const Status done =
            tool({"crm_report", "--from", local_time(std::max<std::int64_t>(since_ms_ / 1000, 60)),
                  "--nodes", join(nodes_, " "), "--rsh", join(ssh, " "), "--as-directory", "--dest",
                  destination});
        std::error_code error;
        fs::rename(destination, top_ / "crm_report", error);
        if (!done || error) {
            omit(done ? "crm_report wrote no files" : done.error().message);
        }
        return {};
    }

    Status mask_secrets() {
        auto files = deploy::fencing_secrets(topology_);
        files.emplace(grant::default_key_file);
        for (const site::Lun& lun : topology_.luns) {
            files.insert({lun.mirror.secret_file, lun.target.chap_secret_file});
            for (const site::Client& client : lun.target.clients) {
                files.insert(client.chap_secret_file);
            }
        }
        for (const std::string& file : files) {
            const std::string text = read_file(env_.path(file)).value_or("");
            redactor_.add_secret(text.substr(0, text.find('\n')));
        }
        // crm_report masks some values in its copy of the CIB, but not in the logs.
        if (const auto cib = env_.cluster.read()) {
            redactor_.learn(site::to_text(*cib));
        }
        std::vector<fs::path> paths;
        for (const auto& entry : fs::recursive_directory_iterator(top_)) {
            if (entry.is_regular_file() && !entry.is_symlink()) {
                paths.push_back(entry.path());
                if (const auto type = entry.path().extension(); type == ".xml" || type == ".res") {
                    redactor_.learn(read_file(entry.path(), 64 * default_file_limit).value_or(""));
                }
            }
        }
        for (const fs::path& path : paths) {
            TRY(mask_or_remove(path));
        }
        return write_note(top_ / "omitted.txt", redactor_.redact(omitted_));
    }

    Status pack(const fs::path& file) {
        const fs::path partial = file.string() + ".new";
        std::error_code error;
        const ScopeExit clean_up([&] { fs::remove(partial, error); });
        TRY(write_note(partial, "")); // only its owner may read it
        TRY(tool({"tar", "--create", "--gzip", "--force-local", "--file", partial, "--directory",
                  scratch_, name_}));
        fs::rename(partial, file, error);
        return error ? fail(error_from_errno(error.value(), file.string())) : Status();
    }

private:
    Environment& env_;
    site::Topology topology_;
    std::int64_t since_ms_;
    std::string name_;
    fs::path scratch_ = env_.path("/var/lib/twinsite/report");
    fs::path top_ = scratch_ / name_;
    std::vector<std::string> nodes_; ///< those that are reachable
    std::string omitted_;
    Redactor redactor_;
    bool started_ = false;

    Status tool(std::vector<std::string> argv) {
        return env_.commands.run_ok({std::move(argv), {}, {}}, env_.deadline(report_tool_timeout))
            .map([](const std::string&) {});
    }

    void omit(const std::string& reason) {
        env_.reporter.warning("Missing from the report: " + reason);
        env_.findings_remain = true;
        omitted_ += reason + "\n";
    }

    Status collect(const char* file, const std::vector<std::string>& argv) {
        std::map<std::string, deploy::Errand> requests;
        for (const std::string& node : nodes_) {
            requests[node].run = {.argv = argv, .input = {}, .timeout = report_query_timeout};
        }
        for (const auto& [node, answer] : env_.remote.ask_each(requests, report_query_timeout)) {
            if (!answer && answer.error().kind == ErrorKind::unreachable) {
                omit(answer.error().in(node).message);
                std::erase(nodes_, node);
                continue;
            }
            TRY(make_state_folder(top_ / "nodes" / node));
            TRY(write_note(top_ / "nodes" / node / file,
                           answer ? answer->output.out + answer->output.err
                                  : answer.error().message));
        }
        return {};
    }

    Status mask_file(const fs::path& path) {
        const fs::path masked = scratch_ / "masked";
        std::ifstream input(path, std::ios::binary);
        std::ofstream output(masked, std::ios::binary);
        for (std::string line; std::getline(input, line);) {
            output << redactor_.redact(line) << '\n';
        }
        output.close();
        std::error_code error;
        fs::rename(masked, path, error);
        return input.eof() && output && !error
                   ? Status()
                   : fail(
                         ErrorKind::internal,
                         fmt::format("cannot rewrite {}; is the file system full?", path.string()));
    }

    /// Keys, backtraces and files that cannot be searched stay out of the archive.
    Status mask_or_remove(const fs::path& path) {
        const fs::path plain = fs::path(path).replace_extension();
        if (path.extension() == ".bz2" && tool({"bzip2", "--decompress", "--force", path})) {
            TRY(mask_file(plain));
            return tool({"bzip2", plain});
        }
        std::string start(64, ' ');
        std::ifstream(path, std::ios::binary).read(start.data(), std::ssize(start));
        const std::string name = path.filename();
        const bool binary = start.find('\0') != std::string::npos && path.extension() != ".txt";
        if (!binary && !start.starts_with("-----BEGIN") && !name.ends_with(".bz2") &&
            !name.ends_with("key") && !name.ends_with("secret") && name != "backtraces.txt") {
            return mask_file(path);
        }
        omitted_ += path.lexically_relative(top_).string() + ": may contain secrets\n";
        std::error_code error;
        return fs::remove(path, error) ? Status()
                                       : fail(error_from_errno(error.value(), path.string()));
    }
};

} // namespace

Result<Locks> locks(Environment& /*env*/, const ReportRequest& /*request*/) {
    return Locks{Locks::Mode::none, {"a report"}, true};
}

Result<Plan> plan(Environment& env, const ReportRequest& request) {
    const std::int64_t since_ms = TRY(parse_since(request.since, env.unix_time_ms()));
    const std::string name =
        fmt::format("twinsite-report-{:%Y%m%d-%H%M%S}", fmt::localtime(env.unix_time_ms() / 1000));
    std::error_code error;
    fs::path file =
        fs::absolute(request.file.empty() ? "." : request.file, error).lexically_normal();
    if (fs::is_directory(file, error)) {
        file /= name + ".tar.gz";
    }
    if (fs::exists(file, error)) {
        return bad_request(file.string() + " already exists");
    }
    if (!fs::is_directory(file.parent_path(), error)) {
        return bad_request(file.parent_path().string() + " is not a directory");
    }
    auto topology = TRY(load_topology(env));
    const auto report = std::make_shared<SupportReport>(env, std::move(topology), since_ms, name);
    env.reporter.result("file", file.string());
    Plan result{.summary = "Known secrets are masked. The archive contains host names, addresses "
                           "and system logs: review it before you share it."};
    result.add({.name = "collect twinsite's state from all nodes",
                .run = [report] { return report->collect_state(); }});
    result.add({.name = "run crm_report", .run = [report] { return report->run_crm_report(); }});
    result.add({.name = "mask secrets", .run = [report] { return report->mask_secrets(); }});
    result.add(
        {.name = "write " + file.string(), .run = [report, file] { return report->pack(file); }});
    return result;
}

} // namespace twinsite::operations
