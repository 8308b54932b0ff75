// Keys and certificates as PEM text: the adapter for GnuTLS. Times are seconds since 1970.
#pragma once

#include <twinsite/base/result.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::deploy::x509 {

inline constexpr std::int64_t day_s = 86400;

Result<std::string> new_private_key();

/// The certificates in PEM or, if there are none, the public part of its private key; else "".
std::string public_part(const std::string& pem);

/// A self-signed CA certificate, followed by its private key.
Result<std::string> new_authority(const std::string& name, std::int64_t now);

/// Whether PEM contains a certificate and the matching private key.
bool is_authority(const std::string& pem);

struct Subject {
    std::vector<std::string> names; ///< host names and IP addresses; the first is the common name
    std::string public_key;
    bool server = false; ///< otherwise a client
    bool also_client = false;
};

Result<std::string> issue(const std::string& authority, const Subject& subject, std::int64_t now,
                          std::int64_t expires);

/// Whether a CA in AUTHORITY has signed CERTIFICATE, which may be a chain, for SUBJECT's key and
/// all its names. Expiry is ignored.
bool certifies(const std::string& certificate, const std::string& authority,
               const Subject& subject);

/// When each certificate in PEM expires; empty if there is none.
std::vector<std::int64_t> expiry_times(const std::string& pem);

} // namespace twinsite::deploy::x509
