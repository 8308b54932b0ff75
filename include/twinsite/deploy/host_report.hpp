// The optional parts of a node's report: its hardware, and its libvirt's identity.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::deploy {

struct Interface {
    std::string name;
    bool bridge = false;
    std::vector<std::string> addresses{}; ///< global ones, like "192.0.2.1/24"
    std::vector<std::string> alternative_names{};
    std::vector<std::string> expiring_addresses{}; ///< those from DHCP or a router advertisement
    bool operator==(const Interface&) const = default;
};

/// A volume group ("vg0") or a thin pool ("vg0/thin").
struct StoragePool {
    std::string name;
    std::int64_t free_mib = 0;
    bool operator==(const StoragePool&) const = default;
};

struct Inventory {
    std::int64_t cpus = 0; ///< 0: the inventory was not taken
    bool kvm = false;
    bool lacks_qemu_iscsi = false;
    bool lacks_tgt = false;
    std::vector<Interface> interfaces{};
    std::string interface_error{}; ///< not "": the interfaces are unknown
    std::vector<StoragePool> pools{};
    std::string pool_error{}; ///< not "": the pools are unknown
    bool operator==(const Inventory&) const = default;
};

struct XenReport {
    bool dom0 = false;
    std::int64_t dom0_mib = 0;  ///< 0: its size is not fixed
    bool saves_domains = false; ///< xendomains saves them at shutdown and restores them at boot
    std::string default_uri{};  ///< of virsh; "" if it cannot connect
    std::string error{};        ///< why Xen could not be queried
    bool operator==(const XenReport&) const = default;
};

/// A certificate or private key. A private key is never part of a report.
struct TlsFile {
    std::string path{};
    bool present = false;
    bool foreign = false; ///< the administrator installed it, or configured its path
    std::string pem{};    ///< the certificates, or the public part of the key
    bool operator==(const TlsFile&) const = default;
};

struct TlsIdentity {
    TlsFile key{};
    TlsFile certificate{};
    bool operator==(const TlsIdentity&) const = default;
};

/// The files of libvirt's connections, or of QEMU's memory stream.
struct TlsCredentials {
    std::string service{}; ///< "libvirt" or "qemu"
    TlsFile authority{};
    TlsIdentity server{};
    TlsIdentity client{};
    std::string key_group{}; ///< the group that must be able to read the keys; "" for root only
    bool operator==(const TlsCredentials&) const = default;
};

struct LibvirtReport {
    std::vector<TlsCredentials> credentials{}; ///< empty: libvirt was not examined
    std::string host_name{};                   ///< fully qualified
    std::string host_uuid{};                   ///< "": libvirt chooses a random one
    bool host_uuid_configured = false;
    std::string socket_state{};     ///< ActiveState of the TLS socket
    std::string socket_unit_file{}; ///< its UnitFileState; "" if there is no such unit
    bool modular = false;           ///< virtqemud and virtproxyd run instead of libvirtd
    bool operator==(const LibvirtReport&) const = default;
};

} // namespace twinsite::deploy
