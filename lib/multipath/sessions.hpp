// The adapter for open-iscsi. Each attachment has an iface of its own, named after its WWID.
#pragma once

#include <twinsite/multipath/host.hpp>

namespace twinsite::multipath {

struct Session {
    std::string id{};
    std::string wwid{};
    std::string address{};
    std::uint64_t port = 0;
    bool up = false;
    std::string disk{}; ///< "sdb"; "" until it has been scanned
    std::uint64_t sectors = 0;
    bool mapped = false; ///< the disk is a path of a map
    bool drops_flushes = false;

    [[nodiscard]] bool leads_to(const Portal& portal) const {
        return address == portal.address && port == portal.port;
    }
};

/// Those of the volume with this WWID; with "", those of all volumes. Never the administrator's.
Result<std::vector<Session>> sessions_of(const Host& host, const std::string& wwid);

/// Asks iscsid to log in wherever a session is missing, and does not wait for the result.
Status request_logins(const Host& host, const Target& target, const Attachment& attachment,
                      const Deadline& deadline);

/// Whether SESSION belongs to an earlier attachment, or is retrying with settings that have
/// changed.
[[nodiscard]] bool is_outdated(const Host& host, const Target& target, const Attachment& attachment,
                               const Session& session);

Status log_out(const Host& host, const Session& session, const Deadline& deadline);
/// Of all sessions at once.
Status log_out(const Host& host, const Volume& volume, const Deadline& deadline);
void remove_node_records(const Host& host, const Volume& volume);

/// Creates the session's disk.
Status scan(const Host& host, const Session& session, std::uint64_t lun);
/// Reads the disk's size and cache mode again.
Status rescan(const Host& host, const Session& session);

} // namespace twinsite::multipath
