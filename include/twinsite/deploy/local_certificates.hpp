// The certificates for live migration, as a host sees its own.
#pragma once

#include <twinsite/deploy/host_report.hpp>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace twinsite::deploy {

/// Those of libvirt and of QEMU. ROOT is "/" except in tests.
std::vector<TlsCredentials> read_tls_credentials(const std::filesystem::path& root);

struct CertificateExpiry {
    std::string path;
    bool managed = false;
    std::int64_t expires = 0; ///< seconds since 1970; 0: it or its key is missing or unreadable
};

/// Of the certificates that a migration is certain to need, the one that is first to expire.
CertificateExpiry first_expiry(const TlsCredentials& credentials);

} // namespace twinsite::deploy
