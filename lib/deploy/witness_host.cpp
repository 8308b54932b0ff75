// Reads and changes the witness host, which does not have twinsite installed.
#include "lib/deploy/witness_layout.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace twinsite::deploy {

namespace {

Result<std::string> output_through(const WitnessShell& shell, const Program& program) {
    const process::Output output = TRY(shell(program));
    if (!output.ok()) {
        return fail(ErrorKind::internal,
                    fmt::format("\"{}\" failed: {}", join(program.argv, " "), output.error_text()));
    }
    return output.out;
}

/// The output of ARGV, or nothing if its last argument does not exist.
Result<std::optional<std::string>> unless_absent(const WitnessShell& shell,
                                                 std::vector<std::string> argv) {
    argv.insert(argv.begin(), {"env", "LC_ALL=C"});
    const process::Output output = TRY(shell({argv, {}}));
    if (output.ok()) {
        return output.out;
    }
    if (output.exit_code <= 2 && output.error_text().ends_with("No such file or directory")) {
        return std::nullopt;
    }
    return fail(ErrorKind::internal,
                fmt::format("cannot read {}: {}", argv.back(), output.error_text()));
}

Result<std::string> find_other_etcd(const site::Topology& topology, const WitnessShell& shell) {
    // An interrupted run can leave the draft of the drop-in.
    const std::string draft = std::filesystem::path(etcd::drop_in).filename().string() + ".new";
    for (const char* path : {"/var/lib/etcd", "/etc/etcd", "/etc/systemd/system/etcd.service",
                             "/etc/systemd/system/etcd.service.d"}) {
        const auto entries =
            TRY(unless_absent(shell, {"ls", "--ignore=lost+found", "--ignore=" + draft, path}));
        if (!entries.value_or("").empty()) {
            return fmt::format("{} is in use", path);
        }
    }
    const std::string defaults =
        TRY(unless_absent(shell, {"cat", "/etc/default/etcd"})).value_or("");
    if (std::ranges::any_of(lines(defaults), [](std::string_view line) {
            return !trim(line).empty() && !trim(line).starts_with('#');
        })) {
        return "/etc/default/etcd has settings";
    }
    auto listener = TRY(etcd::listener_of(topology.arbitration));
    listener.ports.insert(etcd::peer_port);
    const std::string sockets = TRY(output_through(shell, {{"ss", "-Hltn"}, {}}));
    for (const std::int64_t port : listener.ports) {
        if (sockets.find(fmt::format(":{} ", port)) != std::string::npos) {
            return fmt::format("port {} is in use", port);
        }
    }
    return "";
}

} // namespace

Result<FileContents> read_files_through(const WitnessShell& shell,
                                        const std::vector<std::string>& paths) {
    FileContents files;
    for (const std::string& path : paths) {
        if (auto content = TRY(unless_absent(shell, {"cat", path}))) {
            files[path] = std::move(*content);
        }
    }
    return files;
}

Result<WitnessHost> probe_witness_host(const site::Topology& topology, const WitnessShell& shell) {
    if (trim(TRY(output_through(shell, {{"id", "-u"}, {}}))) != "0") {
        return fail(ErrorKind::permission, "ssh must log in as root");
    }
    const process::Output package = TRY(shell({{"dpkg-query", "--status", "etcd-server"}, {}}));
    if (package.exit_code > 1) {
        return fail(ErrorKind::not_installed,
                    "the witness host must run Debian: " + package.error_text());
    }
    WitnessHost host;
    host.installed = package.out.find(" ok installed\n") != std::string::npos;
    host.enabled = TRY(shell({{"systemctl", "is-enabled", "etcd.service"}, {}})).ok();
    host.active = TRY(shell({{"systemctl", "is-active", "etcd.service"}, {}})).ok();
    host.files = TRY(read_files_through(shell, {etcd::drop_in, etcd::ca_file, etcd::key_file,
                                                etcd::certificate_file, etcd::applied_file}));
    if (!host.files.contains(etcd::drop_in)) {
        host.other_etcd = TRY(find_other_etcd(topology, shell));
        if (host.other_etcd.empty() && host.active) {
            host.other_etcd = "etcd.service is running";
        }
    }
    return host;
}

Status run_on_witness_host(const Step& step, const WitnessShell& shell) {
    std::vector<Program> programs;
    for (const NodeFile& file : step.files) {
        const std::string draft = file.path + ".new";
        programs.push_back(
            {{"install", "-D", fmt::format("--mode={:o}", file.mode),
              "--group=" + (file.group.empty() ? "root" : file.group), "/dev/null", draft},
             {}});
        programs.push_back({{"dd", "of=" + draft, "conv=fsync", "status=none"}, file.content});
        programs.push_back({{"mv", "-T", draft, file.path}, {}});
    }
    if (!step.program.argv.empty()) {
        programs.push_back(step.program);
    }
    for (const Program& program : programs) {
        TRY(output_through(shell, program).map([](const std::string&) {}));
    }
    return {};
}

} // namespace twinsite::deploy
