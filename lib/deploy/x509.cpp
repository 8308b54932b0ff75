#include "lib/deploy/x509.hpp"

#include "lib/deploy/subnet.hpp"

#include <gnutls/abstract.h>
#include <gnutls/crypto.h>
#include <gnutls/x509.h>

#include <algorithm>
#include <array>
#include <memory>

namespace twinsite::deploy::x509 {

namespace {

template <typename Object>
using Owned = std::unique_ptr<Object, void (*)(Object*)>;
using Certificate = Owned<gnutls_x509_crt_int>;

constexpr auto as_pem = GNUTLS_X509_FMT_PEM;
constexpr std::int64_t authority_lifetime_s = day_s * 365 * 50;
constexpr std::size_t longest_common_name = 64; // RFC 5280

Status checked(int code) {
    return code >= 0 ? Status()
                     : fail(ErrorKind::internal, std::string("GnuTLS: ") + gnutls_strerror(code));
}

template <typename Object>
Result<Owned<Object>> create(int (*init)(Object**), void (*deinit)(Object*)) {
    Object* object = nullptr;
    TRY(checked(init(&object)));
    return Owned<Object>(object, deinit);
}

/// GnuTLS does not write to what it imports.
gnutls_datum_t datum_of(std::string_view text) {
    return {reinterpret_cast<unsigned char*>(const_cast<char*>(text.data())),
            static_cast<unsigned>(text.size())};
}

template <typename Object>
Result<std::string> exported(const Owned<Object>& object,
                             int (*write)(Object*, gnutls_x509_crt_fmt_t, gnutls_datum_t*)) {
    gnutls_datum_t out{};
    TRY(checked(write(object.get(), as_pem, &out)));
    const Owned<void> memory(out.data, gnutls_free);
    return std::string(reinterpret_cast<const char*>(out.data), out.size);
}

Result<Certificate> read_certificate(std::string_view pem) {
    auto certificate = TRY(create(gnutls_x509_crt_init, gnutls_x509_crt_deinit));
    const auto data = datum_of(pem);
    TRY(checked(gnutls_x509_crt_import(certificate.get(), &data, as_pem)));
    return certificate;
}

std::vector<Certificate> read_certificates(std::string_view pem) {
    constexpr std::string_view header = "-----BEGIN CERTIFICATE-----";
    std::vector<Certificate> all;
    for (auto at = pem.find(header); at != std::string_view::npos; at = pem.find(header, at + 1)) {
        if (auto certificate = read_certificate(pem.substr(at))) {
            all.push_back(*std::move(certificate));
        }
    }
    return all;
}

Result<Owned<gnutls_privkey_st>> read_key(const std::string& pem) {
    auto key = TRY(create(gnutls_privkey_init, gnutls_privkey_deinit));
    const auto data = datum_of(pem);
    TRY(checked(gnutls_privkey_import_x509_raw(key.get(), &data, as_pem, nullptr, 0)));
    return key;
}

Result<std::string> public_key_of(const std::string& private_key) {
    const auto secret = TRY(read_key(private_key));
    const auto key = TRY(create(gnutls_pubkey_init, gnutls_pubkey_deinit));
    TRY(checked(gnutls_pubkey_import_privkey(key.get(), secret.get(), 0, 0)));
    return exported(key, gnutls_pubkey_export2);
}

Result<std::string> public_key_of(const Certificate& certificate) {
    const auto key = TRY(create(gnutls_pubkey_init, gnutls_pubkey_deinit));
    TRY(checked(gnutls_pubkey_import_x509(key.get(), certificate.get(), 0)));
    return exported(key, gnutls_pubkey_export2);
}

/// Valid from a day before NOW, because the nodes' clocks may differ.
Result<Certificate> unsigned_certificate(const std::string& name, const std::string& public_key,
                                         std::int64_t now, std::int64_t expires) {
    const auto key = TRY(create(gnutls_pubkey_init, gnutls_pubkey_deinit));
    const auto data = datum_of(public_key);
    TRY(checked(gnutls_pubkey_import(key.get(), &data, as_pem)));
    std::array<unsigned char, 17> serial{1}; // the first byte keeps it positive
    TRY(checked(gnutls_rnd(GNUTLS_RND_NONCE, &serial[1], serial.size() - 1)));
    auto certificate = TRY(create(gnutls_x509_crt_init, gnutls_x509_crt_deinit));
    auto* const raw = certificate.get();
    TRY(checked(gnutls_x509_crt_set_version(raw, 3)));
    TRY(checked(gnutls_x509_crt_set_serial(raw, serial.data(), serial.size())));
    TRY(checked(gnutls_x509_crt_set_dn_by_oid(
        raw, GNUTLS_OID_X520_COMMON_NAME, 0, name.data(),
        static_cast<unsigned>(std::min(name.size(), longest_common_name)))));
    TRY(checked(gnutls_x509_crt_set_pubkey(raw, key.get())));
    TRY(checked(gnutls_x509_crt_set_activation_time(raw, now - day_s)));
    TRY(checked(gnutls_x509_crt_set_expiration_time(raw, expires)));
    return certificate;
}

Result<std::string> sign(const Certificate& certificate, const Certificate& issuer,
                         const std::string& issuer_key) {
    const auto key = TRY(read_key(issuer_key));
    TRY(checked(gnutls_x509_crt_privkey_sign(certificate.get(), issuer.get(), key.get(),
                                             GNUTLS_DIG_SHA256, 0)));
    return exported(certificate, gnutls_x509_crt_export2);
}

} // namespace

Result<std::string> new_private_key() {
    constexpr unsigned p256_bits = 256;
    const auto key = TRY(create(gnutls_x509_privkey_init, gnutls_x509_privkey_deinit));
    TRY(checked(gnutls_x509_privkey_generate(key.get(), GNUTLS_PK_ECDSA, p256_bits, 0)));
    return exported(key, gnutls_x509_privkey_export2);
}

std::string public_part(const std::string& pem) {
    std::string certificates;
    for (const Certificate& certificate : read_certificates(pem)) {
        certificates += exported(certificate, gnutls_x509_crt_export2).value_or("");
    }
    return certificates.empty() && !pem.empty() ? public_key_of(pem).value_or("") : certificates;
}

Result<std::string> new_authority(const std::string& name, std::int64_t now) {
    const std::string key = TRY(new_private_key());
    const std::string public_key = TRY(public_key_of(key));
    const auto certificate =
        TRY(unsigned_certificate(name, public_key, now, now + authority_lifetime_s));
    TRY(checked(gnutls_x509_crt_set_basic_constraints(certificate.get(), 1, 0)));
    TRY(checked(gnutls_x509_crt_set_key_usage(certificate.get(), GNUTLS_KEY_KEY_CERT_SIGN)));
    return TRY(sign(certificate, certificate, key)) + key;
}

Result<std::string> issue(const std::string& authority, const Subject& subject, std::int64_t now,
                          std::int64_t expires) {
    const auto issuer = TRY(read_certificate(authority));
    const auto certificate =
        TRY(unsigned_certificate(subject.names.front(), subject.public_key, now, expires));
    // No key usage: libvirt and QEMU would demand key encipherment, which ECDSA does not offer.
    TRY(checked(gnutls_x509_crt_set_basic_constraints(certificate.get(), 0, -1)));
    TRY(checked(gnutls_x509_crt_set_key_purpose_oid(
        certificate.get(), subject.server ? GNUTLS_KP_TLS_WWW_SERVER : GNUTLS_KP_TLS_WWW_CLIENT,
        0)));
    if (subject.server && subject.also_client) {
        TRY(checked(
            gnutls_x509_crt_set_key_purpose_oid(certificate.get(), GNUTLS_KP_TLS_WWW_CLIENT, 0)));
    }
    for (const std::string& name : subject.names) {
        const std::string ip = packed_ip(name);
        const auto data = datum_of(ip.empty() ? name : ip);
        TRY(checked(gnutls_x509_crt_set_subject_alt_name(
            certificate.get(), ip.empty() ? GNUTLS_SAN_DNSNAME : GNUTLS_SAN_IPADDRESS, data.data,
            data.size, GNUTLS_FSAN_APPEND)));
    }
    return sign(certificate, issuer, authority);
}

bool is_authority(const std::string& pem) {
    const auto certificate = read_certificate(pem);
    const auto key = certificate ? public_key_of(*certificate) : fail(certificate.error());
    return key && public_key_of(pem) == *key;
}

bool certifies(const std::string& certificate, const std::string& authority,
               const Subject& subject) {
    const auto chain = read_certificates(certificate);
    const auto trusted = read_certificates(authority);
    if (chain.empty() || trusted.empty() || public_key_of(chain.front()) != subject.public_key) {
        return false;
    }
    const auto handles = [](const std::vector<Certificate>& all) {
        std::vector<gnutls_x509_crt_t> raw(all.size());
        std::ranges::transform(all, raw.begin(),
                               [](const Certificate& each) { return each.get(); });
        return raw;
    };
    unsigned problems = 0;
    const int code =
        gnutls_x509_crt_list_verify(handles(chain).data(), static_cast<unsigned>(chain.size()),
                                    handles(trusted).data(), static_cast<unsigned>(trusted.size()),
                                    nullptr, 0, GNUTLS_VERIFY_DISABLE_TIME_CHECKS, &problems);
    return code == 0 && problems == 0 &&
           std::ranges::all_of(subject.names, [&](const std::string& name) {
               return gnutls_x509_crt_check_hostname(chain.front().get(), name.c_str()) != 0;
           });
}

std::vector<std::int64_t> expiry_times(const std::string& pem) {
    std::vector<std::int64_t> times;
    for (const Certificate& certificate : read_certificates(pem)) {
        times.push_back(gnutls_x509_crt_get_expiration_time(certificate.get()));
    }
    return times;
}

} // namespace twinsite::deploy::x509
