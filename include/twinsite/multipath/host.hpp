// What a VM host knows about multipath LUNs. All of it is kept in /run, and so ends together with
// the kernel's sessions.
#pragma once

#include <twinsite/grant/client.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::multipath {

struct Host {
    process::CommandRunner& runner;
    Clock& clock;
    std::filesystem::path root = "/"; ///< of /sys, /dev, /run and open-iscsi's database
    grant::Client* grants = nullptr;  ///< null: the network

    [[nodiscard]] std::filesystem::path state_directory() const {
        return root / "run/twinsite/multipath";
    }
};

struct Portal {
    std::string address{}; ///< in its shortest form; IPv6 without brackets
    std::uint16_t port = 3260;
    unsigned group = 1; ///< the portal group tag, which identifies the storage node
};

struct Chap {
    std::string user{};
    std::string password_file{};
};

/// The parameters of an ocf:twinsite:iscsi-initiator resource on this host.
struct Target {
    std::string iqn{};
    std::vector<Portal> portals{}; ///< at least one
    std::string node{};            ///< this host's name in the cluster
    Chap incoming{};
    Chap outgoing{};
    bool grants = false;
    std::uint16_t grant_port = grant::default_port;
    std::string grant_key_file = grant::default_key_file;
    std::string attribute{}; ///< the private node attribute with the path states

    [[nodiscard]] grant::Endpoint endpoint() const;
};

Status register_target(const Host& host, const Target& target);
void unregister_target(const Host& host, const std::string& iqn);
/// Error not_found: it is not registered.
Result<Target> registered_target(const Host& host, const std::string& iqn);

inline constexpr std::string_view device_prefix = "/dev/disk/by-id/dm-uuid-mpath-";
/// Of every LIO target.
inline constexpr std::string_view wwid_prefix = "36001405";

struct Volume {
    std::string iqn{};
    std::uint64_t lun = 0;

    [[nodiscard]] std::string wwid() const;
    [[nodiscard]] std::string device() const { return std::string(device_prefix) + wwid(); }
};

/// The volume of a registered target whose device() is DEVICE, whether or not that exists.
[[nodiscard]] std::optional<Volume> volume_of(const Host& host, std::string_view device);

/// A volume's sessions and map, which belong to one instance of a VM.
struct Attachment {
    Volume volume{};
    std::string owner{}; ///< the domain name
    grant::Claim claim{};
    std::string issued{};    ///< the name of the grant; "" without one
    std::string initiator{}; ///< the name of the sessions; "" for the host's own
    TimePoint since{};
    bool closing = false; ///< its removal has begun, so it must never get another path
    std::optional<TimePoint> idle_since{};
};

/// Sorted by WWID.
Result<std::vector<Attachment>> attachments(const Host& host);
Result<std::optional<Attachment>> attachment_of(const Host& host, const Volume& volume);
Status record_attachment(const Host& host, const Attachment& attachment);
void forget_attachment(const Host& host, const Volume& volume);

} // namespace twinsite::multipath
