// The kinds of storage that a guest reaches through this host's kernel.
#pragma once

#include "agents/vm/host_disks.hpp"

#include <array>

namespace twinsite::vm {

inline constexpr Milliseconds host_disk_timeout{2000};

class HostStorage {
public:
    HostStorage() = default;
    HostStorage(const HostStorage&) = delete;
    HostStorage& operator=(const HostStorage&) = delete;
    virtual ~HostStorage() = default;

    /// The name of what serves PATH; "" if PATH is not of this kind.
    [[nodiscard]] virtual std::string server_of(const Context& context,
                                                const std::string& path) const = 0;
    /// A trial domain would hang in the other host's libvirt, so the hosts' own reports are used.
    virtual Result<std::vector<std::string>> hosts_reaching(const Context& context,
                                                            const std::string& server,
                                                            const Deadline& deadline) const = 0;
    /// Whether its server withdraws the locks of a host that it cannot reach.
    [[nodiscard]] virtual bool has_expiring_locks() const { return false; }

    // As the functions of host_disks.hpp, for the disks of this kind.

    [[nodiscard]] virtual std::optional<Status>
    probe_unattached(const Context& /*context*/, const std::string& /*path*/, bool /*starting*/,
                     const Deadline& /*deadline*/) const {
        return std::nullopt;
    }
    virtual Status attach(const Context& /*context*/, const Definition& /*definition*/,
                          const Deadline& /*deadline*/) const {
        return {};
    }
    virtual Status restore_paths(const Context& /*context*/, const std::string& /*server*/,
                                 const Deadline& /*deadline*/) const {
        return {};
    }
    [[nodiscard]] virtual bool has_outstanding_writes(const Context& context,
                                                      const DomainIdentity& identity,
                                                      const Definition* definition) const = 0;
    virtual void unblock(const Context& context, const StoppingGuest& guest, bool killed) const = 0;
    virtual Status release(const Context& context, const StoppingGuest& guest,
                           bool cleanly) const = 0;
};

const HostStorage& multipath_storage();
const HostStorage& datastore_storage();

inline std::array<const HostStorage*, 2> host_storage() {
    return {&multipath_storage(), &datastore_storage()};
}

} // namespace twinsite::vm
