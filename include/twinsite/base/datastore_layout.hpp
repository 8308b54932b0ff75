// The names and paths of a datastore, on which the agents, the CIB and the commands agree.
#pragma once

#include <string>
#include <string_view>

namespace twinsite::datastore {

inline constexpr std::string_view mount_root = "/srv/twinsite/";
/// The part of the file system that is exported.
inline constexpr const char* export_directory = "images";
/// Carries the floating address in the server's network namespace.
inline constexpr const char* server_interface = "nfs0";
inline constexpr int server_port = 2049;

/// Where the compute hosts see it.
inline std::string mount_point(std::string_view name) {
    return std::string(mount_root).append(name);
}

/// Where the serving node mounts the file system.
inline std::string server_directory(std::string_view name) {
    return std::string(mount_root).append(".server/").append(name);
}

inline std::string network_namespace(std::string_view name) {
    return std::string("twinsite-").append(name);
}

/// Node attribute: the percentage in use. Only the value of the serving node is current.
inline std::string usage_attribute(std::string_view name) {
    return std::string("twinsite-datastore-").append(name);
}

/// Node attribute: "unmounted" or "unresponsive". A host with a working mount has none.
inline std::string mount_attribute(std::string_view name) {
    return std::string("twinsite-mount-").append(name);
}

/// The private node attribute that a host has while the server responds to it.
inline std::string reachable_attribute(std::string_view name) {
    return std::string("twinsite-reachable-").append(name);
}

/// The private node attribute of a host that has cancelled requests, so that the server may hold
/// locks that no process owns. The serving node deletes it when they are gone.
inline std::string stale_locks_attribute(std::string_view name) {
    return std::string("twinsite-stale-locks-").append(name);
}

} // namespace twinsite::datastore
