// One instance of the kernel's NFS server. The kernel has one for each network namespace, with its
// own clients and grace period, so datastores can arrive on a node and leave it independently.
#pragma once

#include <twinsite/process/command.hpp>

#include <sys/statvfs.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace twinsite::nfs {

inline constexpr const char* runtime_root = "/run/twinsite-nfs";
/// The kernel discards the locks of an expired client whenever it reclaims memory, so a lease must
/// outlast an outage. Hosts that no longer need their locks are expired explicitly.
inline constexpr std::chrono::seconds lease_time{600};

struct Server {
    std::string name;
    std::string directory; ///< the mount point of its file system
    std::string ip;
    std::string nic;
    std::vector<std::string> clients;
    unsigned threads = 0;
    std::string device; ///< "" if another resource mounts the file system
};

struct Host {
    process::CommandRunner& runner;
    Clock& clock;
    Deadline deadline;

    [[nodiscard]] Result<std::string> output_of(std::vector<std::string> argv,
                                                std::string input = {}) const {
        return runner.run_ok({std::move(argv), std::move(input), {}}, deadline);
    }
    [[nodiscard]] Status run(std::vector<std::string> argv, std::string input = {}) const {
        return output_of(std::move(argv), std::move(input)).map([](const std::string&) {});
    }
};

/// It begins to serve, and its grace period with it, as soon as its address has been added.
Status start_server(const Server& server, const Host& host);
/// Also removes what an interrupted start has left, and copes with a mirror that suspends I/O.
Status stop_server(const Server& server, const Host& host);
/// Whether any part of it exists on this node.
Result<bool> server_exists(const std::string& name);
/// Restarts helper daemons that have died, and suspends a server that has lost its address. Returns
/// the percentage of the file system in use.
Result<int> monitor_server(const Server& server, const Host& host);
/// Restarts the server in place if hosts_with_stale_locks() has any. Running guests reclaim theirs.
Status remove_stale_locks(const Server& server, const Host& host);
Status reload_exports(const Server& server);

/// Both do nothing without a device.
Status mount_file_system(const Server& server, const Host& host);
Status unmount_file_system(const Server& server, const Host& host);
/// Error: no writable file system is mounted on DIRECTORY.
Result<struct statvfs> examine_file_system(const std::string& directory);
/// Refuses a file system with a newer layout, and marks one that has no version yet.
Status check_layout_version(const std::filesystem::path& directory);
/// Empty if it cannot be read.
std::vector<std::filesystem::path> directory_entries(const std::filesystem::path& directory);

/// A namespace with an interface on the storage network and a link to this host, but no address.
Status create_network(const Server& server, const Host& host);
Status remove_network(const std::string& name, const Host& host);
/// Removes only the interfaces, so that no reply leaves the server any more.
Status disconnect_network(const std::string& name, const Host& host);
/// Runs WORK in that namespace, and under a host name that is the same on every node: clients
/// reclaim their locks only from a server with the same name.
Status in_server_namespaces(const Server& server, const std::function<Status()>& work);
/// Whether the caller's network namespace has the server's address.
Result<bool> has_address(const Server& server);

/// Removes the nodes that have left the cluster from the DATABASE of nfsdcld, so that the grace
/// period ends as soon as the others have reclaimed their locks.
Status forget_lost_hosts(const std::filesystem::path& database, const Host& host);
/// Releases the locks of the silent hosts that are known to be down or have given up a guest, and
/// forgets those without locks. CLIENTS is that directory of nfsd(7).
Status expire_silent_hosts(const std::string& name, const std::filesystem::path& clients,
                           const Host& host);
/// The hosts that have reconnected with locks that no process may own; only a restart of the server
/// removes those. None while a restart would cost a silent host its locks.
Result<std::vector<std::string>> hosts_with_stale_locks(const std::string& name,
                                                        const std::filesystem::path& clients,
                                                        const Host& host);
Status clear_stale_lock_report(const std::string& name, const std::string& node, const Host& host);

} // namespace twinsite::nfs
