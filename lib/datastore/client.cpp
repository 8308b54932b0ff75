#include <twinsite/base/canonical.hpp>
#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/port_probe.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/datastore/client.hpp>

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace twinsite::datastore {

namespace {

/// Hosts look for files that others have just created.
constexpr const char* nfs_options =
    "vers=4.2,hard,timeo=10,retrans=2,retry=0,lookupcache=positive,nosuid,nodev,noexec";
constexpr Milliseconds longest_ping{3000};
/// A third of the grace period. The server may only be busy, but the host cannot tell.
constexpr Milliseconds longest_silence{10000};
constexpr Milliseconds exit_time{1500};

std::string bracketed(const std::string& ip) {
    return ip.find(':') == std::string::npos ? ip : "[" + ip + "]";
}

/// The attribute "dstaddr" of each RPC transport to IP. Writing it makes the kernel reconnect.
std::vector<std::filesystem::path> transports_to(const std::string& ip) {
    namespace fs = std::filesystem;
    std::vector<fs::path> found;
    std::error_code error;
    for (fs::recursive_directory_iterator entry("/sys/kernel/sunrpc/xprt-switches", error);
         !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
        if (entry->path().filename() == "dstaddr" &&
            canonical_address(std::string(trim(read_file(entry->path()).value_or("")))) == ip) {
            found.push_back(entry->path());
        }
    }
    return found;
}

/// Applies ACTION to the sockets to the server at IP which are in STATE.
process::Command ss(const char* action, const char* state, const std::string& ip) {
    return {{"ss", "--tcp", "--numeric", action, "state", state, "dst",
             fmt::format("{}:{}", bracketed(ip), server_port)},
            {},
            {}};
}

Result<bool> is_stalled(const char* state, const std::string& ip, process::CommandRunner& runner,
                        const Deadline& deadline) {
    const std::string sockets = TRY(runner.run_ok(ss("--info", state, ip), deadline));
    return std::ranges::any_of(split(sockets, " \t\n"), [](const std::string& word) {
        constexpr std::string_view label = "lastack:";
        return word.starts_with(label) &&
               parse_integer(word.substr(label.size()), longest_silence.count(), INT64_MAX);
    });
}

bool is_reachable(const std::string& ip, const Deadline& deadline) {
    const SystemClock clock;
    const Milliseconds wait = std::min(longest_ping, deadline.left(clock) * 3 / 4);
    return probe_ports({{ip, server_port}}, deadline.within(clock, wait)) ==
           std::vector{Passage::open};
}

Status replace_connection(const std::string& ip, process::CommandRunner& runner,
                          const Deadline& deadline) {
    const auto transports = transports_to(ip);
    if (transports.empty()) {
        return fail(ErrorKind::not_found, "sysfs lists no RPC transport to " + ip);
    }
    for (const auto& attribute : transports) { // the write can block
        TRY(runner.run_ok({{"tee", attribute.string()}, ip + "\n", {}}, deadline));
    }
    return {};
}

/// Without a neighbor entry, a connection attempt fails within seconds instead of slowing down, and
/// the kernel starts the next.
Status forget_hardware_address(const std::string& ip, process::CommandRunner& runner,
                               const Deadline& deadline) {
    std::vector<std::string> argv{"ip", "neighbor", "flush", "to", ip};
    for (const char* state : {"reachable", "stale", "delay", "probe"}) {
        argv.insert(argv.end(), {"nud", state});
    }
    return runner.run_ok({std::move(argv), {}, {}}, deadline).map([](const std::string&) {});
}

Status force_unmount(const std::string& name, process::CommandRunner& runner,
                     const Deadline& deadline, const std::filesystem::path& table) {
    // The kernel fails the requests first, and only then finds out whether the mount is busy.
    const auto is_gone = [&] {
        const auto mounts = mounted_datastores(table);
        return mounts && !mounts->contains(name);
    };
    const auto output = runner.run(
        {{"umount", "--force", "--no-canonicalize", "--internal-only", mount_point(name)},
         {},
         {{"LC_ALL", "C"}},
         is_gone},
        deadline);
    if ((output && (output->ok() || output->err.find("is busy") != std::string::npos)) ||
        is_gone()) {
        return {};
    }
    return fail(ErrorKind::unreachable,
                fmt::format("cannot cancel the pending writes to datastore {}: {}", name,
                            output ? output->error_text() : output.error().message));
}

/// An exiting process waits for its writes, and may then wait for each unlock and close. The
/// open directory keeps the mount in place for all of them; opening it sends no request.
Status fail_pending_requests(const std::string& name, process::CommandRunner& runner,
                             const Deadline& deadline, const std::filesystem::path& table) {
    const FileDescriptor busy(::open(mount_point(name).c_str(), O_PATH | O_CLOEXEC));
    TRY(force_unmount(name, runner, deadline, table));
    SystemClock clock;
    poll_until(clock, deadline.within(clock, exit_time), Milliseconds(20),
               [&] { return !busy.valid() || !force_unmount(name, runner, deadline, table); });
    return {};
}

} // namespace

Result<std::map<std::string, std::string>> mounted_datastores(const std::filesystem::path& table) {
    const std::string text = TRY(read_file(table, 16 * default_file_limit));
    std::map<std::string, std::string> servers;
    for (const std::string_view line : lines(text)) {
        const auto fields = split(line);
        if (fields.size() > 2 && fields[2] == "nfs4" && fields[1].starts_with(mount_root)) {
            const std::string host = fields[0].substr(0, fields[0].rfind(":/"));
            servers[fields[1].substr(mount_root.size())] =
                canonical_address(join(split(host, "[]"), ""));
        }
    }
    return servers;
}

Status mount_datastore(const std::string& name, const std::string& ip,
                       process::CommandRunner& runner, const Deadline& deadline) {
    const std::string source = bracketed(ip) + ":/";
    const auto output = TRY(runner.run(
        {{"mount", "--mkdir", "-t", "nfs4", "-o", nfs_options, source, mount_point(name)}, {}, {}},
        deadline));
    return output.ok() ? Status() : fail(ErrorKind::unreachable, output.error_text());
}

Status ping_server(const std::string& name, process::CommandRunner& runner,
                   const Deadline& deadline) {
    return runner.run_ok({{"stat", "--file-system", mount_point(name)}, {}, {}}, deadline)
        .map([](const std::string&) {});
}

Status reconnect_if_stalled(const std::string& name, process::CommandRunner& runner,
                            const Deadline& deadline) {
    const auto mounts = TRY(mounted_datastores());
    const auto mount = mounts.find(name);
    if (mount == mounts.end()) {
        return {};
    }
    const std::string& ip = mount->second;
    if (!TRY(is_stalled("connected", ip, runner, deadline))) {
        return {};
    }
    Status forgotten = forget_hardware_address(ip, runner, deadline);
    // Not any sooner: the new attempt would slow down too, and only some kernels can end it.
    if (is_reachable(ip, deadline)) {
        if (TRY(is_stalled("established", ip, runner, deadline))) {
            TRY(replace_connection(ip, runner, deadline));
        } else if (TRY(is_stalled("syn-sent", ip, runner, deadline))) {
            TRY(runner.run_ok(ss("--kill", "syn-sent", ip), deadline));
        }
    }
    return forgotten;
}

Status cancel_pending_writes(const std::vector<std::string>& disk_paths,
                             process::CommandRunner& runner, const Deadline& deadline,
                             const std::filesystem::path& table) {
    std::vector<std::string> cancelled;
    return cancel_pending_writes(disk_paths, runner, deadline, table, cancelled);
}

Status cancel_pending_writes(const std::vector<std::string>& disk_paths,
                             process::CommandRunner& runner, const Deadline& deadline,
                             const std::filesystem::path& table,
                             std::vector<std::string>& cancelled) {
    const SystemClock clock;
    const auto mounts = TRY(mounted_datastores(table));
    for (const auto& mount : mounts) {
        const std::string& name = mount.first;
        const auto is_on_it = [&](const std::string& path) {
            return canonical_path(path).starts_with(mount_point(name) + "/");
        };
        // While the server responds, the kernel keeps the locks until the writes have completed.
        const Milliseconds wait = std::min(longest_ping, deadline.left(clock) / 2);
        if ((disk_paths.empty() || std::ranges::any_of(disk_paths, is_on_it)) &&
            !ping_server(name, runner, deadline.within(clock, wait))) {
            cancelled.push_back(name);
            TRY(fail_pending_requests(name, runner, deadline, table));
        }
    }
    return {};
}

} // namespace twinsite::datastore
