#include "agents/nfs/server.hpp"

#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>
#include <twinsite/mirror/stop_guard.hpp>
#include <twinsite/process/background.hpp>
#include <twinsite/process/background_service.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <utility>

namespace twinsite::nfs {

namespace {

namespace fs = std::filesystem;

/// An upper bound: it ends when all recorded clients have returned.
constexpr std::chrono::seconds grace_time{30};
constexpr Milliseconds lease_poll{1000};
constexpr Milliseconds address_poll{20};
/// Then the monitor fails, and Pacemaker restarts the server.
constexpr std::chrono::hours longest_address_wait{24};
constexpr Milliseconds helper_poll{10};
constexpr Milliseconds helper_timeout{15000};
constexpr Milliseconds membership_timeout{5000};
constexpr std::uint64_t records_reserve_bytes = std::uint64_t{2} << 20;

fs::path runtime_directory(const std::string& name) {
    return fs::path(runtime_root) / name;
}

/// On the mirror, but not exported.
fs::path records_directory(const Server& server) {
    return fs::path(server.directory) / "clients";
}

/// The running instances of PROGRAM that belong to the datastore NAME.
std::vector<pid_t> helper_processes(const std::string& name, std::string_view program) {
    const std::string argument = runtime_directory(name).string() + "/";
    std::vector<pid_t> found;
    for (const fs::path& entry : directory_entries("/proc")) {
        const auto id = parse_integer(entry.filename().string(), 2, INT32_MAX);
        if (id && trim(read_file(entry / "comm").value_or("")) == program &&
            read_file(entry / "cmdline").value_or("").find(argument) != std::string::npos) {
            found.push_back(static_cast<pid_t>(*id));
        }
    }
    return found;
}

/// The daemon detaches before it is ready, which it is once it has opened a file named LAST_OPENED.
Status ensure_helper(const Server& server, const Host& host, const std::vector<std::string>& argv,
                     std::string_view last_opened) {
    if (!helper_processes(server.name, argv.front()).empty()) {
        return {};
    }
    TRY(in_server_namespaces(server, [&] { return host.run(argv); }));
    const auto running = helper_processes(server.name, argv.front());
    bool ready = false;
    poll_until(host.clock, host.deadline.within(host.clock, helper_timeout), helper_poll, [&] {
        if (running.empty()) {
            return true;
        }
        const auto files = directory_entries(fmt::format("/proc/{}/fd", running.front()));
        ready = std::ranges::any_of(files, [&](const fs::path& file) {
            std::error_code closed;
            return fs::read_symlink(file, closed).string().ends_with(last_opened);
        });
        return ready || files.empty();
    });
    return ready ? Status()
                 : fail(ErrorKind::internal, argv.front() + " did not start; see the system log");
}

Status ensure_helpers(const Server& server, const Host& host) {
    const fs::path runtime = runtime_directory(server.name);
    TRY(ensure_helper(server, host,
                      {"nfsdcld", "-p", runtime / "pipes", "-s", records_directory(server)},
                      "inotify"));
    return ensure_helper(server, host,
                         {"rpc.mountd", "-N", "2", "-N", "3", "-t", "1", "-s", runtime / "exports"},
                         "nfsd.fh/channel");
}

/// Without room for the client records, a full datastore would lose all locks when it moves.
void keep_room_for_records(const fs::path& reserve, std::uint64_t free_bytes) {
    if (free_bytes < records_reserve_bytes) {
        ::unlink(reserve.c_str());
    } else if (free_bytes > 2 * records_reserve_bytes) {
        const FileDescriptor file(::open(reserve.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
        static_cast<void>(::posix_fallocate(file.get(), 0, off_t{records_reserve_bytes}));
    }
}

Status prepare_records(const Server& server, const Host& host) {
    const auto usage = TRY(examine_file_system(server.directory));
    TRY(check_layout_version(server.directory));
    const fs::path records = records_directory(server);
    for (const fs::path& each : {records, records.parent_path() / datastore::export_directory}) {
        if (::mkdir(each.c_str(), 0755) != 0 && errno != EEXIST) {
            return fail(error_from_errno(errno, each.string()));
        }
    }
    keep_room_for_records(records / "reserve", usage.f_bfree * usage.f_frsize);
    const fs::path database = records / "main.sqlite";
    const bool was_stopped = ::unlink((records / "stopped").c_str()) == 0;
    if (!was_stopped && ::access(database.c_str(), F_OK) == 0) {
        const Host brief{host.runner, host.clock,
                         host.deadline.within(host.clock, membership_timeout)};
        if (const Status done = forget_lost_hosts(database, brief); !done) {
            log::warning("the grace period may wait for failed hosts: {}", done.error().message);
        }
    }
    return {};
}

Status write_export_table(const Server& server) {
    std::string table;
    for (const std::string& client : server.clients) {
        // For a subnet, mountd never queries the DNS.
        table +=
            fmt::format("{}/{}\t{}/{}(rw,sync,no_wdelay,no_root_squash,no_subtree_check,fsid=0)\n",
                        server.directory, datastore::export_directory, client,
                        client.find(':') == std::string::npos ? 32 : 128);
    }
    return replace_file(runtime_directory(server.name) / "exports/etab", table);
}

/// These file systems belong to the network namespace in which they are mounted.
Status mount_control_files(const fs::path& runtime) {
    for (const auto& [type, name] : {std::pair{"nfsd", "nfsd"}, {"rpc_pipefs", "pipes"}}) {
        TRY(make_state_folder(runtime / name));
        if (::mount(type, (runtime / name).c_str(), type, 0, nullptr) != 0) {
            return fail(error_from_errno(errno, fmt::format("mounting {}", type)));
        }
    }
    return {};
}

/// In a child process, because it waits for the disk.
Status end_server_threads(const std::string& name, const Host& host) {
    return host.run({"tee", runtime_directory(name) / "nfsd/threads"}, "0\n");
}

bool has_server_threads(const std::string& name) {
    const std::string count = read_file(runtime_directory(name) / "nfsd/threads").value_or("");
    return parse_integer(trim(count), 1, INT32_MAX).has_value();
}

Status end_helper(const std::string& name, const std::string& program, const Host& host) {
    const auto running = helper_processes(name, program);
    for (const pid_t id : running) {
        ::kill(id, SIGKILL);
    }
    const bool ended = poll_until(host.clock, host.deadline, helper_poll, [&] {
        return std::ranges::all_of(running, [](pid_t id) {
            return directory_entries(fmt::format("/proc/{}/fd", id)).empty();
        });
    });
    return ended ? Status() : fail(ErrorKind::timeout, program + " does not exit");
}

process::LockedBackground lease_watcher(const std::string& name, const Host& host) {
    return {runtime_directory(name) / "lease-watcher", host.clock};
}

/// Until the server stops, or its threads do.
void watch_leases(const std::string& name, const Host& host) {
    const Status began = lease_watcher(name, host).begin([&] {
        const process::BackgroundService service(fmt::format("nfs-server({})", name),
                                                 {CAP_DAC_OVERRIDE}); // for Pacemaker's sockets
        std::string reported;
        while (has_server_threads(name)) {
            const Status done = expire_silent_hosts(
                name, runtime_directory(name) / "nfsd/clients",
                {host.runner, host.clock, Deadline::after(host.clock, membership_timeout)});
            if (!done && std::exchange(reported, done.error().message) != done.error().message) {
                log::warning("cannot release the locks of failed hosts: {}", reported);
            }
            host.clock.pause(lease_poll);
        }
    });
    if (!began && began.error().kind != ErrorKind::conflict) {
        log::warning("the locks of failed hosts may expire late: {}", began.error().message);
    }
}

/// Connections then queue until there are threads: a client that is refused waits 3 s.
Status open_server_port(const std::string& name) {
    return write_attribute(runtime_directory(name) / "nfsd/portlist", "tcp 2049\n");
}

process::LockedBackground address_watcher(const std::string& name, const Host& host) {
    return {runtime_directory(name) / "address-watcher", host.clock};
}

/// A delegation that a host does not return blocks the file for a whole lease. The kernel grants
/// each as a file lease, and has no switch for one server or export.
void disable_delegations() {
    if (const Status done = write_attribute("/proc/sys/fs/leases-enable", "0\n"); !done) {
        log::warning("an unreachable host may block other hosts' images: {}", done.error().message);
    }
}

/// Writes from this process, so that no write is left once it has been killed.
Status restart_threads_at_address(const Server& server, Clock& clock) {
    const fs::path threads = runtime_directory(server.name) / "nfsd/threads";
    if (has_server_threads(server.name)) {
        TRY(write_attribute(threads, "0\n"));
        TRY(open_server_port(server.name));
    }
    if (!poll_until(clock, Deadline::after(clock, longest_address_wait), address_poll,
                    [&] { return has_address(server).value_or(false); })) {
        return fail(ErrorKind::timeout, server.ip + " has not been started");
    }
    return write_attribute(threads, fmt::format("{}\n", server.threads));
}

/// The grace period and the leases run out while there are threads, so there are none while no host
/// can connect. Any number of other actions may come between the server's and the address's.
Status serve_once_reachable(const Server& server, const Host& host) {
    TRY(lease_watcher(server.name, host).end(host.deadline, Milliseconds(0)));
    disable_delegations();
    return address_watcher(server.name, host).begin([&] {
        const Status serving = in_server_namespaces(
            server, [&] { return restart_threads_at_address(server, host.clock); });
        if (serving) {
            watch_leases(server.name, host);
        } else {
            log::error("cannot start the NFS server: {}", serving.error().message);
        }
    });
}

Status suspend_without_address(const Server& server, const Host& host) {
    bool reachable = true;
    TRY(in_server_namespaces(
        server, [&] { return has_address(server).map([&](bool has) { reachable = has; }); }));
    if (!reachable) {
        return serve_once_reachable(server, host);
    }
    disable_delegations(); // an earlier release may have started the server
    if (const auto watcher = lease_watcher(server.name, host); watcher.outdated()) {
        TRY(watcher.end(host.deadline, Milliseconds(0)));
    }
    watch_leases(server.name, host);
    return {};
}

} // namespace

Result<bool> server_exists(const std::string& name) {
    std::error_code error;
    const bool exists = fs::exists(runtime_directory(name), error);
    return error ? fail(error_from_errno(error.value(), runtime_directory(name).string()))
                 : Result<bool>(exists);
}

Status start_server(const Server& server, const Host& host) {
    if (TRY(server_exists(server.name))) {
        if (monitor_server(server, host)) {
            return reload_exports(server);
        }
        TRY(stop_server(server, host));
    }
    const fs::path runtime = runtime_directory(server.name);
    TRY(make_state_folder(runtime / "exports"));
    TRY(mount_file_system(server, host));
    TRY(prepare_records(server, host));
    TRY(write_export_table(server));
    TRY(create_network(server, host));
    TRY(in_server_namespaces(server, [&] { return mount_control_files(runtime); }));
    TRY(ensure_helpers(server, host));
    const auto configure = [&]() -> Status {
        TRY(write_attribute(runtime / "nfsd/versions", "-2 -3 +4 -4.0\n"));
        TRY(write_attribute(runtime / "nfsd/nfsv4leasetime",
                            fmt::format("{}\n", lease_time.count())));
        TRY(write_attribute(runtime / "nfsd/nfsv4gracetime",
                            fmt::format("{}\n", grace_time.count())));
        return open_server_port(server.name);
    };
    TRY(in_server_namespaces(server, configure));
    return serve_once_reachable(server, host);
}

Status stop_server(const Server& server, const Host& host) {
    if (!TRY(server_exists(server.name))) {
        return {};
    }
    const mirror::StopGuard guard(
        {server.device},
        [&](process::CommandRunner& runner, const TimeLimit& limit) {
            return disconnect_network(server.name, {runner, limit.clock, limit.deadline});
        },
        host.deadline);
    const fs::path runtime = runtime_directory(server.name);
    const bool waited = address_watcher(server.name, host).alive();
    TRY(address_watcher(server.name, host).end(host.deadline, Milliseconds(0)));
    TRY(lease_watcher(server.name, host).end(host.deadline, Milliseconds(0)));
    const bool served = has_server_threads(server.name);
    if (::access((runtime / "nfsd/threads").c_str(), F_OK) == 0) {
        const Status ended = end_server_threads(server.name, host);
        TRY(served ? ended : Status());
    }
    TRY(end_helper(server.name, "rpc.mountd", host));
    TRY(end_helper(server.name, "nfsdcld", host));
    if ((served || waited) && examine_file_system(server.directory)) {
        static_cast<void>(write_note(records_directory(server) / "stopped", ""));
    }
    for (const char* name : {"nfsd", "pipes"}) {
        if (::umount2((runtime / name).c_str(), MNT_DETACH) != 0 && errno != EINVAL &&
            errno != ENOENT) {
            return fail(error_from_errno(errno, (runtime / name).string()));
        }
    }
    TRY(unmount_file_system(server, host));
    TRY(remove_network(server.name, host));
    std::error_code error;
    fs::remove_all(runtime, error);
    return error ? fail(error_from_errno(error.value(), runtime.string())) : Status();
}

Result<int> monitor_server(const Server& server, const Host& host) {
    const bool waits = address_watcher(server.name, host).alive();
    if (!waits && !has_server_threads(server.name)) {
        return fail(ErrorKind::internal, "the NFS server has no threads");
    }
    const auto usage = TRY(examine_file_system(server.directory));
    TRY(ensure_helpers(server, host));
    if (const Status done = waits ? Status() : suspend_without_address(server, host); !done) {
        log::warning("locks may expire while the address is stopped: {}", done.error().message);
    }
    const std::uint64_t used = usage.f_blocks - usage.f_bfree;
    const std::uint64_t usable = std::max<std::uint64_t>(1, used + usage.f_bavail);
    return static_cast<int>((used * 100 + usable - 1) / usable); // as df(1) does
}

Status remove_stale_locks(const Server& server, const Host& host) {
    if (address_watcher(server.name, host).alive()) {
        return {};
    }
    const auto nodes = TRY(
        hosts_with_stale_locks(server.name, runtime_directory(server.name) / "nfsd/clients", host));
    if (nodes.empty()) {
        return {};
    }
    log::notice("restarting the server to remove the locks of guests that were killed on {}",
                join(nodes, ", "));
    TRY(serve_once_reachable(server, host));
    for (const std::string& node : nodes) {
        TRY(clear_stale_lock_report(server.name, node, host));
    }
    return {};
}

Status reload_exports(const Server& server) {
    TRY(write_export_table(server));
    return in_server_namespaces(server, []() -> Status {
        for (const char* cache : {"auth.unix.ip", "nfsd.fh", "nfsd.export"}) {
            TRY(write_attribute(fmt::format("/proc/net/rpc/{}/flush", cache), "1\n"));
        }
        return {};
    });
}

} // namespace twinsite::nfs
