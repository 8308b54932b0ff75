// The NFS mounts of a compute host. Only child processes touch a mount, because it can hang.
#pragma once

#include <twinsite/process/command.hpp>

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace twinsite::datastore {

inline constexpr const char* mount_table = "/proc/self/mounts";

/// The address of the server of each mounted datastore, by name.
Result<std::map<std::string, std::string>>
mounted_datastores(const std::filesystem::path& table = mount_table);

Status mount_datastore(const std::string& name, const std::string& ip,
                       process::CommandRunner& runner, const Deadline& deadline);

/// Sends a request that the client never answers from its cache.
Status ping_server(const std::string& name, process::CommandRunner& runner,
                   const Deadline& deadline);

/// Replaces a connection that has fallen silent, if the server can be reached. The kernel would
/// keep it for three minutes whatever the mount options are, and send too rarely to find the
/// server's successor within its grace period.
Status reconnect_if_stalled(const std::string& name, process::CommandRunner& runner,
                            const Deadline& deadline);

/// The direct writes of a killed process stay queued in the kernel. If its locks expire meanwhile,
/// they would overwrite the data of the image's next owner. So this fails all pending requests to
/// those datastores of DISK_PATHS (empty: to all) that do not respond, including other guests'.
Status cancel_pending_writes(const std::vector<std::string>& disk_paths,
                             process::CommandRunner& runner, const Deadline& deadline,
                             const std::filesystem::path& table = mount_table);
/// The same. Adds their names to CANCELLED, because unlock requests are lost, too.
Status cancel_pending_writes(const std::vector<std::string>& disk_paths,
                             process::CommandRunner& runner, const Deadline& deadline,
                             const std::filesystem::path& table,
                             std::vector<std::string>& cancelled);

} // namespace twinsite::datastore
